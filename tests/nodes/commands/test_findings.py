"""Each bug gets one small finding, and a finding shows the step that went wrong."""

import json
import re
import shlex
import sys

import pytest

from conftest import ROOT, stampede

# r0 hands out credit, and takes it back in two ways. Each has a bug that overdraws.
CREDIT = """
import os, stampede
BUGS = os.environ["BUGS"].split()

class Node(stampede.Node):
    def on_start(self):
        self.credit = 0
        if self.env.id == 0:
            for type in "Grant", "Spend", "Grant", "Revoke":
                self.env.broadcast(type)

    def on_message(self, message):
        if message.type == "Grant":
            self.credit += 1
        elif self.credit > 0 or message.type in BUGS:
            self.credit -= 1

def solvent(nodes):
    for id, node in nodes.items():
        if node.credit < 0:
            return stampede.Violation(os.environ.get("SAYS", "overdrawn"), "debt", nodes=[id])

stampede.serve(Node, name="t", messages=["Grant", "Spend", "Revoke"], invariants=[solvent],
               faults=stampede.Faults(crashes=0, restarts=False))
"""

# Two nodes each take the lock at a message, and report that only after a sync.
LOCK = """
import os, stampede

class Node(stampede.Node):
    def on_start(self):
        self.holds = False
        self.env.report(state={"holds": False})
        self.env.set_timer("tick", 0.001)
        if self.env.id == 0:
            self.env.send(1, "Take")
            self.env.set_timer("later", 0.1)

    def on_timer(self, timer):
        if timer.name == "later":
            self.env.send(2, "Take")
        elif "NOISE" in os.environ:
            self.env.set_timer("tick", 0.001)

    def on_message(self, message):
        self.holds = True
        self.env.disk.put("holds", True)
        self.env.disk.sync()
        self.env.report(state={"holds": True})

def exclusive(nodes, run):
    if sum(node.holds for node in nodes.values()) > 1:
        return stampede.Violation("two hold it", steps=[run.step - 40] if run.step > 40 else [])

stampede.serve(Node, name="t", messages=["Take"], timers=["tick", "later"],
               invariants=[exclusive], **%s)
"""


def command(folder, source):
    (folder / "node.py").write_text(source)
    node = shlex.join([sys.executable, "node.py"])
    return lambda *words, **env: stampede(*words, node=node, cwd=folder, env=env)


def stories(folder):
    return [json.loads(file.read_text()) for file in folder.glob("groups/*/story.json")]


def groups(folder):
    return [json.loads(file.read_text()) for file in folder.glob("groups/*/group.json")]


def steps_in(said):
    return [int(number) for number in re.findall(r"^  [ !x] +(\d+) ", said, re.MULTILINE)]


HUNT = "hunt", "--replicas=3", "--no-faults=duplicate", "--runs=40", "--jobs=1"


ALL_FINDINGS = *HUNT, "--seed=1", "--keep-going", "-o", "found"


def test_two_handlers_are_two_places_of_one_row(tmp_path):
    code, said = command(tmp_path, CREDIT)(*ALL_FINDINGS, BUGS="Spend Revoke")
    assert code == 1 and said.count("VIOLATION") == 1, said
    assert re.search(r"replica, on Spend +seed", said) and "replica, on Revoke" in said, said


def test_a_directory_names_a_placeholder_for_its_nodes(tmp_path):
    command(tmp_path, CREDIT)(*ALL_FINDINGS, BUGS="Spend Revoke")
    assert "replay SEED --shrunk --node COMMAND" in stampede("status", tmp_path / "found")[1]


@pytest.mark.parametrize(
    ("defect", "seed", "actions"),
    [("transfer-truncates-log", 5, 6), ("accepts-older-view", 1, 9)],
)
def test_a_run_of_many_replicas_shrinks_to_three(tmp_path, defect, seed, actions):
    stampede("hunt", "vsr", "--defect", defect, "--seed", seed, "--jobs=1", "-o", tmp_path / "h")
    ((story,), (group,)) = stories(tmp_path / "h"), groups(tmp_path / "h")
    assert story["cluster"]["replicas"] == 3
    assert len(story["steps"]) < group["actions"] <= actions


@pytest.mark.parametrize(
    ("expect", "code"),
    [
        ({"kind": "not-linearizable"}, 0),
        ({"kind": "stale-write"}, 1),
        ({"says": "c2 got an answer that no order of the operations gives"}, 0),
        ({"says": "c1 got an answer"}, 1),
    ],
)
def test_a_scenario_expects_a_kind_or_the_earlier_wording(expect, code):
    scenario = json.loads((ROOT / "scenarios/abd/new-old-inversion.json").read_text())
    scenario["expect"] |= expect
    assert stampede("run", "-", stdin=json.dumps(scenario))[0] == code


def run_lock(folder, declared="{}", **env):
    scenario = {"version": 3, "protocol": "t", "steps": [{"run": "1s"}], "expect": "pass"}
    (folder / "lock.json").write_text(json.dumps(scenario))
    code, said = command(folder, LOCK % declared)("run", "lock.json", "-o", "trace.jsonl", **env)
    assert code == 1 and said.count("two hold it") == 1, said
    return said


def test_a_failing_scenario_shows_a_short_run_whole_with_each_change_at_its_step(tmp_path):
    said = run_lock(tmp_path)
    shown, routine = steps_in(said), re.search(r"Not shown: (\d+) boots and syncs\. ", said)
    assert routine and len(shown) + int(routine[1]) == max(shown), said
    assert len(re.findall(r"Take from r0.*  holds true", said)) == 2, said


def test_a_long_run_shows_the_causes_at_nodes_that_the_message_does_not_name(tmp_path):
    said = run_lock(tmp_path, NOISE="1")
    lines = map(json.loads, (tmp_path / "trace.jsonl").read_text().splitlines())
    (named,) = next(line for line in lines if "violation" in line)["violation"]["steps"]
    assert "r1   Take from r0" in said and named in steps_in(said), said
    assert len(said.splitlines()) <= 60 < max(steps_in(said))


def test_a_node_of_a_layout_has_one_name(tmp_path):
    said = run_lock(tmp_path, 'dict(layout=[stampede.Role("a"), stampede.Role("store", 1, 2)])')
    assert "taken by store.r1" in said and not re.search(r"(?<!\.)\br\d", said), said
    assert '"node":"r2","node_name":"store.r1"' in (tmp_path / "trace.jsonl").read_text()


def test_a_long_finding_has_its_faults_and_the_size_of_its_scenario():
    hunt = (
        "hunt",
        "vsr",
        "--defect=recovers-from-lower-view",
        "--replicas=5",
        "--seed=1",
        "--jobs=1",
    )
    said = stampede(*hunt)[1]
    assert "Its scenario has" in said and re.search(r"! +r\d +crashes", said), said


@pytest.mark.nightly
def test_a_stuck_run_of_gossip_has_few_actions_and_lines():
    node = shlex.join([sys.executable, str(ROOT / "tools/bench/findings/subjects/gossip.py")])
    words = ("--defect", "ack-covers-log", "--seed", 1, "--runs", 50, "--jobs", 1)
    code, said = stampede("hunt", *words, node=node)
    finding = said[said.index("VIOLATION") : said.index("Found by")]
    assert code == 1 and len(finding.splitlines()) <= 80, said
    whole = stampede("hunt", *words, "--whole", node=node)[1]
    scenario = json.JSONDecoder().raw_decode(whole[whole.index('{"version"') :])[0]
    assert "delivery" not in scenario.get("network", {}) and len(scenario["steps"]) <= 9, said


def test_a_walk_shows_early_timers_and_all_changes_of_its_last_step():
    said = stampede("replay", 6315769506026197127, "--defect=transfer-truncates-log")[1]
    assert "early (clock jump: c0" in said and "clock-jump" not in said, said
    last = " ".join(said[said.index("\n  x   84 ") :].partition("unchanged:")[0].split())
    assert "log.size 1 -> 0" in last and not re.search(r"\+\d+ field", last), said
