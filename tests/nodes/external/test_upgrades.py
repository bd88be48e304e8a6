"""Hunts upgrade nodes in other processes."""

import json
import re
import shlex
import sys

import pytest

from conftest import failures, hunt

# Version 2 keeps its counter under another name.
NODE = """
import stampede

class Node(stampede.Node):
    def on_start(self):
        env, disk = self.env, self.env.disk
        name = "count" if env.version == 1 else "starts"
        with disk.batch():
            migrates = env.version == 2 and not env.is_planted("skips-migration")
            assert disk.get(name) or (migrates and disk.get("count")) or not disk.keys()
            disk.put("count", 1)
            disk.put(name, 1)
        disk.sync()
        env.set_timer("tick", 0.01)

    def on_timer(self, timer):
        self.env.set_timer("tick", 0.01)

stampede.serve(Node, name="t", timers=["tick"], defects={"skips-migration": "a defect"},
               versions=stampede.Versions(1, 2, rolls_back=%s))
"""


def node(folder, rolls_back=False):
    (folder / "node.py").write_text(NODE % rolls_back)
    return shlex.join([sys.executable, str(folder / "node.py")])


def finding(said):
    return next(json.loads(line)["finding"] for line in said.splitlines() if '"finding"' in line)


def test_only_an_upgrade_shows_a_missing_migration(tmp_path):
    options = ["--defect", "skips-migration", "--format", "json"]
    code, said = hunt(node(tmp_path), *options, "--shrink-for", "10s", runs=40)
    assert code == 1, said
    scenario = finding(said)["scenario"]
    assert scenario["cluster"]["version"] == 1 and len(scenario["steps"]) <= 3
    assert sum("upgrade" in step for step in scenario["steps"]) == 1
    code, said = hunt(node(tmp_path), *options, "--no-faults", "upgrade", runs=40)
    assert code == 0, said


@pytest.mark.parametrize(("rolls_back", "expected"), [(False, 0), (True, 1)])
def test_a_node_goes_back_only_if_the_protocol_allows_it(tmp_path, rolls_back, expected):
    source = (NODE % rolls_back).replace(
        "disk.sync()", "assert env.version == 2 or not disk.get('starts')\n        disk.sync()"
    )
    command = node(tmp_path)
    (tmp_path / "node.py").write_text(source)
    code, said = hunt(command, "--require", "upgrade", "--no-shrink", runs=60)
    assert code == expected, said


@pytest.mark.parametrize(("rollbacks", "expected"), [(False, 0), (True, 1)])
def test_a_binary_is_upgraded_to_its_second_command(tmp_path, rollbacks, expected):
    role = {
        "name": "server",
        "command": "test -e new && exit 1; echo up; exec sleep 100000",
        "upgraded_command": "touch new; sync; echo up; exec sleep 100000",
        "ready": {"line": "up"},
    }
    cluster = {"name": "t", "timeout": "100ms", "roles": [role], "faults": {"rollbacks": rollbacks}}
    (tmp_path / "cluster.json").write_text(json.dumps(cluster))
    options = ["--cluster", tmp_path / "cluster.json", "--require", "upgrade", "--no-shrink"]
    code, said = hunt(None, *options, runs=40)
    assert code == expected, said


def test_the_step_restarts_only_a_node_that_runs(tmp_path):
    def case(*steps):
        rest = [{"never": "input boot#3 r0"}, {"run": "30ms"}]
        return {"cluster": {"replicas": 1, "version": 1}, "steps": [*steps, *rest]}

    cases = {
        "up": case({"upgrade": "r0"}, {"check": "input boot#2 r0"}),
        "down": case(
            {"crash": "r0"}, {"upgrade": "r0"}, {"check": "r0 is down"}, {"restart": "r0"}
        ),
        "unborn": case(
            {"at": "0ms", "upgrade": "r0"}, {"run": "1ms"}, {"check": "not input boot#2 r0"}
        ),
    }
    assert failures(tmp_path, NODE % False, cases) == dict.fromkeys(cases)


def test_a_hunt_says_so_if_it_cannot_upgrade(tmp_path):
    command = node(tmp_path)
    no_restarts = 'name="t", faults=stampede.Faults(restarts=False)'
    (tmp_path / "node.py").write_text((NODE % False).replace('name="t"', no_restarts))
    code, said = hunt(command, "--coverage")
    assert code == 0 and "Upgrades are not tested" in said, said
    assert re.search("upgrade +never", said), said
