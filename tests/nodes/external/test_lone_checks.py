"""Each shipped check catches a broken system while all other checks are off."""

import pytest

from conftest import python, stampede

# By check, the words that choose a broken system.
OF_PROTOCOLS = {
    "votes": "raft repeated-request-refused",
    "healthy-leader": "raft votes-without-comparing-logs",
    "log-matching": "raft previous-zero-always-matches",
    "copies": "raft match-index-falls",
    "leader-completeness": "raft conflict-drops-all-uncommitted",
    "one-winner": "raft two-changes-at-once",
    "current-reads": "raft reads-without-quorum",
    "log-agreement": "vsr appends-over-gap",
    "normal-view": "vsr last-normal-view-late",
    "election-safety": "vsr primary-disagreed",
    "epochs": "vsr normal-before-epoch-state",
    "durable-term": "vsr restarts-empty",
    "promise": "vsr accepts-older-view",
    "recovered": "vsr transfer-truncates-log",
    "at-most-once": "vsr no-duplicate-suppression",
    "log-match": "vsr transfer-keeps-tail",
    "quorum-durability": "vsr primary-keeps-own-log",
    "monotone-numbers": "vsr start-view-of-lower-view",
    "state-agreement": "vsr applies-twice",
    "client-table": "vsr client-table-reset",
    "checkpoints": "vsr checkpoint-omits-clients",
    "lone-view-change": "vsr climbs-alone",
    "answers": "vsr reply-before-commit",
    "commit-order": "vsr reply-before-commit",
    "linearizability": "vsr stale-read",
    "progress": "vsr paper-vote",
    "convergence": "vsr never-catches-up",
    "stability": "vsr heartbeats-ignored",
    "duties": "vsr never-checkpoints",
    "leader-stays": "vsr heartbeats-ignored",
}
OF_NODES = {
    "failover": "exam.py sole-leader",
    "leaderless": "exam.py sole-leader",
    "same-commands": "exam.py commands executes-its-number",
    "assertions": "exam.py commands asserts",
    "failed-operations": "exam.py shards executes-and-refuses",
    "linearizability": "workloads.py queue default forgets",
    "consistency": "workloads.py register sequential forgets",
    "unique-ids": "workloads.py unique-ids default forgets",
    "eventual-consistency": "exam.py bag invents",
    "convergence": "workloads.py counter eventual forgets",
    "model-linearizability": "own.py overdraws",
}


def checks_of(*system):
    said = stampede("list", "invariants", *system)[1]
    return {line.split()[0] for line in said.splitlines() if line.startswith("  ")}


def assert_found_alone(check, system, *options):
    off = [word for other in checks_of(*system) - {check} for word in ("--disable", other)]
    quick = ["--runs", 5000, "--seed", 1, "--jobs", 1, "--no-shrink", "--repeat-every", 0]
    code, said = stampede("hunt", *system, *options, *off, *quick)
    headline = "VIOLATION by" if check == "assertions" else f"VIOLATION {check}\n"
    assert code == 1 and headline in said, said


@pytest.mark.parametrize("check", OF_PROTOCOLS)
def test_a_check_of_a_shipped_protocol(check):
    protocol, defect = OF_PROTOCOLS[check].split()
    assert_found_alone(check, [protocol], "--defect", defect)


@pytest.mark.parametrize("check", OF_NODES)
def test_a_check_of_nodes(check):
    assert_found_alone(check, ["--node", python(*OF_NODES[check].split())], "--replicas", 3)


def test_no_check_of_a_shipped_protocol_is_left_out():
    assert checks_of("raft") | checks_of("vsr") | checks_of("abd") <= {*OF_PROTOCOLS, *OF_NODES}
