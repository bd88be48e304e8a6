"""A recorded scenario repeats its run, in each adapter that `stampede` has itself.

tests/package/example.cmake does the same for hosted code, linked programs, upgrades and lies.
"""

import os
import re
import shlex
import subprocess
import sys

import pytest
from test_binaries import cluster

from conftest import HERE, ROOT, count, python, stampede

sys.path.append(str(ROOT / "tests"))
from round_trip import RoundTrips  # noqa: E402

RUNS = count(1, 20)
SHORT = "--events=200"
NOT_OF_BINARIES = {"client-crash", "lasting-slow-node"}
STUCK = ["refuses", "elects", "reads-only", "ignores"]


def check(folder, *source, options=()):
    return set(RoundTrips(os.environ["STAMPEDE"], folder, source, options).check(RUNS).injected)


@pytest.mark.parametrize(
    ("protocol", "defect"),
    [("vsr", "stale-read"), ("raft", "acknowledges-before-write"), ("abd", "no-write-back")],
)
def test_pure_steps(tmp_path, protocol, defect):
    assert check(tmp_path, options=["--protocol", protocol, "--defect", defect]) >= NOT_OF_BINARIES


def test_python(tmp_path, python_project):
    source = "--node", shlex.join([sys.executable, str(python_project / "node.py")])
    check(tmp_path, *source, options=["--defect=answers-before-sync", SHORT])


def test_go(tmp_path, go_project):
    subprocess.run(["go", "build", "-o", tmp_path / "node"], cwd=go_project, check=True)
    check(tmp_path, "--node", tmp_path / "node", options=["--defect=answers-before-sync", SHORT])


def test_maelstrom(tmp_path):
    subprocess.run(["cc", HERE / "maelstrom/echo.c", "-o", tmp_path / "echo"], check=True)
    check(tmp_path, "--maelstrom=./echo", "--workload=echo", "--node-count=3")


def test_binaries_with_every_fault_type_that_they_can_have(tmp_path):
    subprocess.run(["cc", HERE / "binaries/counter.c", "-o", tmp_path / "counter"], check=True)
    keys = {"faults": {"crashes": 1, "rots": 1}, "progress": "connected-majority"}
    keys |= {"actions": [{"name": "idle", "command": "true"}]}
    injected = check(tmp_path, cluster(tmp_path, ["./counter"], {"count": 3}, **keys))
    every = set(re.findall(r"^  (\S+)  ", stampede("list", "faults")[1], re.MULTILINE))
    # The examples upgrade, pbft and object-store have the others.
    every = {fault for fault in every if not fault.startswith("store-")}
    assert every - injected <= NOT_OF_BINARIES | {"upgrade", "twin", "lie"}


def test_a_stuck_run_that_ends_while_clients_wait_to_ask_again(tmp_path):
    source = "--node", python("server.py", "kv", "refuses")
    trips = RoundTrips(os.environ["STAMPEDE"], tmp_path, source)
    options = ["--replicas=3", "--events=300"]
    hunt = trips.hunt(0, *options)
    assert hunt["overview"][0]["failure"] == "progress: deadline"
    trips.check_run(hunt, options, max_saves=0)


@pytest.mark.parametrize("how", count(["refuses", "elects"], STUCK))
def test_stuck_runs_whose_deadline_passes_between_two_retries(tmp_path, how):
    options = ["--replicas=3", "--clients=1", "--events=50", "--faults=lasting-drift"]
    source = "--node", python("stuck.py", how)
    trips = RoundTrips(os.environ["STAMPEDE"], tmp_path, source, [*options, "--strategy=swarm"])
    # Under lasting faults, a scenario that loses the retry violates `stability` in the same step.
    both = {"progress: deadline", "progress: deadline-with-faults"}
    assert trips.check_failures(count(2, 100)) >= both


@pytest.mark.parametrize("how", count(["reads-only"], STUCK))
def test_stuck_runs_with_any_faults(tmp_path, how):
    source = "--node", python("stuck.py", how)
    options = [*count(["--replicas=3"], []), SHORT, "--strategy=swarm"]
    RoundTrips(os.environ["STAMPEDE"], tmp_path, source, options).check_failures(count(1, 200))
