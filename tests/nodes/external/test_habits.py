"""Hunts bring about situations that independent faults hardly ever reach."""

from conftest import count, hunt, python


def test_walks_read_from_every_replica_while_a_write_is_late():
    options = ["--replicas=3", "--strategy=walks", "--no-faults=drop", "--no-shrink"]
    code, said = hunt(python("local_reads.py"), *options, "--defect=unlocks-any-version", runs=150)
    assert code == 1 and "VIOLATION linearizability" in said, said
    code, said = hunt(python("local_reads.py"), *options, runs=count(20, 2000))
    assert code == 0, said


def test_a_backup_restarts_in_an_idle_cluster():
    """Only a restart after the last write keeps this backup empty."""
    node = python("backups.py", "converges-when-idle")
    options = ["--replicas=3", "--faults=restart", "--strategy=failovers", "--no-shrink"]
    code, said = hunt(node, *options, "--defect=backup-forgets", runs=60)
    assert code == 1 and "no client has sent a new request since healing" in said, said
    rarely = ["--replicas=3", "--faults=drop", "--fault-rate=restart=0.000001", "--no-shrink"]
    code, said = hunt(node, *rarely, "--defect=backup-forgets", runs=25)
    assert code == 0, said
