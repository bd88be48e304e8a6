"""What examples/ finds in Debian's etcd, NATS, PostgreSQL, Redis, beanstalkd and Mosquitto."""

import json
import re

import pytest

from conftest import ROOT, count, expect_finding, stampede, violates

EXAMPLES = ROOT / "examples"
# By cluster file: its scenarios, and words that show that each fails for its own reason.
SCENARIOS = {
    "etcd/serializable.json": {"scenarios/stale-read.json": "read k0: 10"},
    "etcd/cluster.json": {
        "scenarios/torn-first-start.json": "(invalid database)",
        "scenarios/hole-in-log.json": "is out of range [lastIndex",
    },
    "etcd/compaction.json": {"scenarios/falling-revision.json": "gets a higher revision"},
    "nats/cluster.json": {"scenarios/lost-messages.json": "send k0 20: 1"},
    "trophies/beanstalkd/cluster.json": {
        "killed-in-compaction.json": "read: [20",
        "removed-before-sync.json": "the crash lost the write of",
        "closed-unsynced.json": "the crash lost the write of",
        "job-of-zeros.json": "FOUND 1 500\\x0d\\x0a\\x00",
        "failed-sync.json": "fsync: Input/output error",
        "failed-read.json": "You may be missing data",
    },
    "trophies/beanstalkd/posix.json": {"lost-binlog.json": 'lost the creation of "data/binlog.1"'},
    "trophies/redis/kill.json": {
        "read-then-lost.json": "read k0: 10",
        "unread-config.json": "DENIED",
        "failed-sync.json": "Bad file format reading the append only file",
    },
    "trophies/redis/posix.json": {"lost-folder.json": 'lost the creation of "data/appendonlydir"'},
    "trophies/postgresql/cluster.json": {
        "full-shared-memory.json": "could not open shared memory segment",
        "empty-lock-file.json": '"postmaster.pid" is empty',
    },
    "trophies/mosquitto/cluster.json": {
        "failed-sync.json": "Unable to restore persistent database",
        "unread-config.json": "Starting in local only mode",
    },
}


def find(cluster, is_expected, *options, **limits):
    expect_finding(cluster, is_expected, "--cluster", EXAMPLES / cluster, *options, **limits)


def hunt(cluster, *options):
    usual = ["--seed=1", "--jobs=1", "--no-shrink"]
    return stampede("hunt", "--cluster", EXAMPLES / cluster, *usual, *options)


@pytest.mark.parametrize(
    ("cluster", "scenario"), [(file, name) for file, names in SCENARIOS.items() for name in names]
)
def test_a_scenario_keeps_its_outcome(cluster, scenario):
    file = EXAMPLES / cluster
    code, said = stampede("run", "--cluster", file, file.parent / scenario, "--log=debug")
    assert code == 0, said
    assert SCENARIOS[cluster][scenario] in said


@pytest.mark.parametrize(
    ("folder", "scenario"),
    [("etcd", "etcd-half-a-record.json"), ("trophies/beanstalkd", "beanstalkd-failed-write.json")],
)
def test_a_finding_that_needs_a_short_write_which_ext4_lacks_no_longer_fails(folder, scenario):
    file = ROOT / "tests/data/stored/kernel-1" / scenario
    code, said = stampede("run", "--cluster", EXAMPLES / folder / "cluster.json", file)
    assert code == 1 and "the scenario ended without one" in said, said
    assert "is for kernel 1, but it ran on kernel 4" in said, said


@pytest.mark.parametrize("kernel", [None, 2, 3])
def test_a_finding_of_an_older_kernel_keeps_its_outcome(tmp_path, kernel):
    file = ROOT / "tests/data/stored/kernel-1/beanstalkd-failed-sync.json"
    stored = json.loads(file.read_text())
    stored["options"] |= {"kernel": kernel} if kernel else {}
    (tmp_path / "s.json").write_text(json.dumps(stored))
    cluster = EXAMPLES / "trophies/beanstalkd/cluster.json"
    code, said = stampede("run", "--cluster", cluster, tmp_path / "s.json")
    assert code == 0 and f"is for kernel {kernel or 1}, but it ran on kernel 4" in said, said


def test_the_bug_of_the_readme():
    """Another kind of processor gives other runs, so the hunt need not print that very timeline."""
    readme = (ROOT / "README.md").read_text().partition("## A real bug")[2]
    cluster, command, printed = re.findall(r"```(?:json)?\n(.*?)```", readme, re.S)[:3]
    folder = EXAMPLES / "trophies/beanstalkd"
    assert json.loads(cluster) == json.loads((folder / "cluster.json").read_text())
    code, said = stampede(*command.split()[1:], "--no-shrink", cwd=folder)
    assert code == 1 and said.count("\n".join(printed.splitlines()[:2])) == 1, said


@pytest.mark.parametrize("runs", [count(4, 500)])
@pytest.mark.nightly
def test_etcd_is_clean_with_linearizable_reads(runs):
    code, said = hunt("etcd/cluster.json", "--runs", runs)
    assert code == 0, said


@pytest.mark.parametrize("seed", range(1, 1 + count(1, 5)))
@pytest.mark.nightly
def test_a_hunt_finds_a_stale_serializable_read(seed):
    find("etcd/serializable.json", violates("linearizability"), runs=1000, seed=seed)


@pytest.mark.parametrize("seed", range(1, 1 + count(1, 5)))
@pytest.mark.nightly
def test_a_hunt_finds_that_nats_loses_messages(seed):
    """A stream that is made twice can stop for good, which would end the hunt first."""
    loses = violates("eventual-consistency", "convergence")
    find("nats/cluster.json", loses, "--disable=progress", runs=1000, seed=seed)


def test_a_hunt_finds_that_the_revision_of_etcd_falls():
    claim = "each put gets a higher revision"
    find("etcd/compaction.json", lambda violation: claim in str(violation), runs=500)


@pytest.mark.parametrize("runs", [count(2, 200)])
def test_postgresql_is_clean_with_a_synchronous_standby(runs):
    code, said = hunt("postgresql/cluster.json", "--runs", runs, "--repeat-every=0")
    assert code == 0, said


@pytest.mark.parametrize("seed", range(1, 1 + count(1, 5)))
@pytest.mark.parametrize(
    ("file", "anomaly"), [("asynchronous", "incompatible-order"), ("repeatable-read", "G2-item")]
)
@pytest.mark.nightly
def test_a_hunt_finds_the_anomalies_of_postgresql(file, anomaly, seed):
    find(
        f"postgresql/{file}.json",
        lambda violation: anomaly in str(violation),
        runs=60,
        seed=seed,
        # A lost write can show as a cycle instead, depending on what is read after the failover.
        past=lambda violation: file == "asynchronous" and violation["details"][0].startswith("G-"),
    )
