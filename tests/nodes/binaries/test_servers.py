"""Servers as Debian and conda-forge ship them, with their usual settings for storage.

Each serves its own client library through a restart. ../servers/ has their cluster files. The night
runs all; test_kernel.py has a short twin for each thing that they need.
"""

import json
import re
import shutil

import pytest

from conftest import HERE, count, from_conda_forge, stampede

# By name: the number of nodes, the one that restarts, and how it crashes.
SERVERS = {
    "nginx": (1, "r0", "killed"),
    "postgresql": (2, "r0", "unsynced"),
    "seaweedfs": (1, "r0", "killed"),
    "zookeeper": (3, "r0", "killed"),  # the last test shows what a power failure does
    "galera": (3, "r0", "unsynced"),
    "rabbitmq": (3, "r0", "unsynced"),
    "mongodb": (3, "r0", "unsynced"),
}
FROM_CONDA_FORGE = {"seaweedfs": "weed", "mongodb": "mongod"}


def ask(operation):
    return [
        {"invoke": operation, "client": "c0"},
        {"run": "1s"},
        {"until": "c0 is not waiting", "within": "300s"},
    ]


def scenario_of(name, seed):
    nodes, node, loss = SERVERS[name]
    steps = [
        *ask({"type": "add", "element": 1}),
        {"crash": node, "loss": loss, "for": "8s"},
        {"run": "90s"},
        *ask({"type": "add", "element": 2}),
        *ask({"type": "read"}),
    ]
    cluster = {"replicas": nodes, "clients": 1}
    keys = {"cluster": cluster, "options": {"processors": 2}, "entropy": seed, "expect": "pass"}
    return {"version": 2, "protocol": name, "steps": steps} | keys


@pytest.mark.parametrize("seed", range(1, 1 + count(1, 3)))
@pytest.mark.parametrize("name", list(SERVERS)[: count(2, len(SERVERS))])
@pytest.mark.nightly(keep=1)
def test_a_server_serves_through_a_restart_and_repeats(name, seed, tmp_path):
    shutil.copytree(HERE / "servers", tmp_path, dirs_exist_ok=True)
    cluster = tmp_path / f"{name}.json"
    if name in FROM_CONDA_FORGE:
        prefix = str(from_conda_forge(FROM_CONDA_FORGE[name], name).parent.parent)
        cluster.write_text(cluster.read_text().replace(f"/opt/{name}", prefix))
    (tmp_path / "scenario.json").write_text(json.dumps(scenario_of(name, seed)))
    options = ["--cluster", cluster, "--step-timeout=120s", "--memory=8GiB"]
    trace = tmp_path / "run.trace.jsonl"
    code, said = stampede(
        "run", *options, tmp_path / "scenario.json", "--trace", trace, "--timeout=1h"
    )
    assert code == 0, said
    assert "lacks" not in said and "does not implement" not in said, said
    # A replay compares the hash of all calls and their results in each step.
    code, said = stampede("replay", *options, trace, "--log=debug")
    assert code == 0, said[-3000:]
    assert re.search(r"\| read: \[(1, ?2|2, ?1)\]", said), said[-3000:]


if count(False, True):

    @pytest.mark.parametrize(
        ("name", "expected"),
        [
            ("first-snapshot", "No snapshot found, but there are log entries"),
            ("hole-in-log", "read: [1, 3]"),
        ],
    )
    def test_zookeeper_keeps_its_bugs(name, expected):
        cluster, scenario = (HERE / f"servers/zookeeper{end}.json" for end in ("", f"-{name}"))
        options = ["--step-timeout=120s", "--memory=8GiB", "--timeout=1h", "--log=debug"]
        code, said = stampede("run", "--cluster", cluster, scenario, *options)
        assert code == 0 and expected in said, said[-3000:]

    def test_galera_loses_a_member_if_all_start_at_once(tmp_path):
        shutil.copytree(HERE / "servers", tmp_path, dirs_exist_ok=True)
        cluster, scenario = (tmp_path / f"galera{end}.json" for end in ("", "-joining-together"))
        keys = json.loads(cluster.read_text())
        founder, others = keys["roles"]
        others["command"] = founder["command"]
        cluster.write_text(json.dumps(keys))
        options = ["--step-timeout=120s", "--memory=8GiB", "--timeout=1h", "--log=debug"]
        code, said = stampede("run", "--cluster", cluster, scenario, *options)
        assert code == 0 and "failed to reach primary view" in said, said[-3000:]
