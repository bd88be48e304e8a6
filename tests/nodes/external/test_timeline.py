"""What the timeline of a finding shows of nodes that hide their state."""

import json
import re
import shlex
import sys

import pytest

from conftest import hunt, stampede

STORE = """
import os, stampede
BUG = os.environ["BUG"]

class Node(stampede.Node):
    def on_start(self):
        self.objects = {}
        self.env.report(data=0)
        if self.env.id == 1:
            self.env.set_timer("poll", 0.04)

    def on_timer(self, timer):
        self.env.send(0, "List")
        self.env.set_timer("poll", 0.04)

    def on_request(self, request):
        if request["type"] == "write":
            self.objects["blob"] = request["value"]
            self.env.report(state=self.objects)
        self.env.reply(request, None if request["type"] == "write" else self.objects.get("blob"))

    def on_message(self, message):
        if message.type == "List" and BUG == "sweeps" and self.env.now > 0.3 and self.objects:
            self.env.log("sweeps \\x1b[2J")
            self.objects = {}
            self.env.report(state=self.objects)
        if message.type == "List" and BUG == "aborts" and self.env.now > 0.3:
            os.abort()
        if message.type == "List" and BUG == "diverges":
            self.env.report(data={"same": 1, "apples": 2})
            self.env.send(1, "Listed")
        if message.type == "Listed":
            self.env.report(data={"same": 1, "apples": 3})

stampede.serve(Node, name="t", workload="register", messages=["List", "Listed"], timers=["poll"],
               checks=["convergence"], progress="whole-network")
"""
SYNCS = """
import stampede

class Node(stampede.Node):
    def on_start(self):
        if self.env.id == 0:
            self.env.send(1, "Append")
        if self.env.id == 2:
            self.on_timer("noise")

    def on_timer(self, timer):
        self.env.set_timer("noise", 0.00007)

    def on_message(self, message):
        assert message.type == "Append", "nobody answers"
        for key in "term", "vote", "entry":
            self.env.disk.put(key, 1)
            self.env.disk.sync()
        self.env.report(committed=77)
        self.env.send(0, "Appended")

stampede.serve(Node, name="t", messages=["Append", "Appended"], timers=["noise"])
"""
LATE_READ = [
    {"invoke": {"type": "write", "value": 987654}, "to": "r0"},
    {"run": "900ms"},
    {"invoke": {"type": "read"}, "to": "r0"},
    {"until": "clients done"},
]


def failing_run(folder, source, steps, *options, bug="", cluster=None):
    (folder / "node.py").write_text(source)
    cluster = cluster or {"replicas": 2, "clients": 1}
    scenario = {"version": 2, "protocol": "t", "cluster": cluster, "steps": steps, "expect": "pass"}
    (folder / "s.json").write_text(json.dumps(scenario))
    node = shlex.join([sys.executable, "node.py"])
    code, said = stampede("run", "s.json", *options, node=node, cwd=folder, env={"BUG": bug})
    assert code == 1, said
    return said


def row_with(text, said):
    """The row that has this text, with the lines that continue it."""
    rows = re.findall(r"^  [ !x] +\d+ .*\n(?: {12,}.*\n)*", said, re.MULTILINE)
    return next((row for row in rows if text in row), said + "has no such row")


def test_a_lost_value_is_followed_and_idle_polls_are_folded(tmp_path):
    said = failing_run(tmp_path, STORE, LATE_READ, bug="sweeps")
    assert "c0: read returned key-does-not-exist, expected 987654" in said
    assert re.match(r"[ \d.]+r0 +List from r1 ", row_with("blob 987654 -> none", said)), said
    assert said.count("poll timer ->") <= 3 and "other steps" in said, said
    assert "sweeps \\x1b[2J" in said and "\x1b" not in said
    assert "reports its data" not in said


def test_run_whole_has_every_step(tmp_path):
    said = failing_run(tmp_path, STORE, LATE_READ, "--whole", bug="sweeps")
    steps = [
        int(step) for step in re.findall(r"^  [ !x] +(\d+) +[\d.]+ [rc]\d", said, re.MULTILINE)
    ]
    assert len(steps) > 40 and steps == list(range(1, len(steps) + 1)), said
    assert f"seen after step {len(steps)} " in said


def test_a_step_that_ends_the_process_has_a_timeline(tmp_path):
    said = failing_run(tmp_path, STORE, LATE_READ, bug="aborts")
    assert re.search(r"^  x +\d+ +[\d.]+ r0 +List from r1", said, re.MULTILINE), said
    assert "write 987654" in said


def test_a_convergence_finding_names_the_field_that_differs(tmp_path):
    said = failing_run(tmp_path, STORE, [{"run": "200ms"}, {"settle": True}], bug="diverges")
    assert "r0 and r1 differ in: data.apples 2 | 3" in said, said


def test_what_waits_for_several_syncs_belongs_to_the_step_that_made_it(tmp_path):
    said = failing_run(tmp_path, SYNCS, [{"run": "1s"}], cluster={"replicas": 3})
    row = row_with("committed 77", said)
    assert re.match(r"[ \d.]+r1 +Append from r0 ", row), said
    assert "up to step" not in row


def test_each_clock_jump_is_shown(tmp_path):
    jumps = [{"clock-jump": node, "by": by} for node, by in (("r1", "60ms"), ("r0", "70ms"))]
    steps = [{"run": "1ms"}, *jumps, *LATE_READ]
    said = failing_run(tmp_path, STORE, steps, "--whole", bug="sweeps")
    assert said.count("r1 +60ms") == 1 and said.count("r0 +70ms") == 1, said


def test_a_batch_shows_what_it_changes_on_the_disk(tmp_path):
    source = STORE.replace(
        "self.env.report(state=self.objects)",
        "self.store()",
    ).replace(
        "    def on_timer(",
        "    def store(self):\n"
        "        with self.env.disk.batch():\n"
        '            self.env.disk.put("index", ["blob"])\n'
        '            self.env.disk.put("blobs", self.objects)\n\n'
        "    def on_timer(",
    )
    said = failing_run(tmp_path, source, LATE_READ, bug="sweeps")
    assert "List from r1" in row_with("records.blobs.blob 987654 -> none", said), said


@pytest.mark.parametrize("file", ["story.txt", None])
def test_control_characters_are_escaped(tmp_path, file):
    source = SYNCS.replace('"nobody answers"', r'"a\x1b]0;b\rVIOLATION c"')
    (tmp_path / "node.py").write_text(source.replace("0.00007", "0.1"))
    node = shlex.join([sys.executable, "node.py"])
    code, said = hunt(node, "--out", "found", "--replicas", 2, cwd=tmp_path)
    if file:
        said = next(tmp_path.glob(f"found/groups/*/{file}")).read_bytes().decode()
    finding = said[said.index("VIOLATION") : said.index("Replay it")]
    assert code == 1 and r"a\x1b]0;b" in finding, said
    assert not re.search("[\x00-\x09\x0b-\x1f]", finding), finding


# A value goes from the source through the relay, which syncs twice, to the sink.
RELAY = """
import os, stampede

class Node(stampede.Node):
    def on_start(self):
        self.sent = 0
        if self.env.id == 0:
            self.env.set_timer("next", 0.01)

    def on_timer(self, timer):
        self.sent += 1
        self.env.send(1, "Pass", {"batch": {"items": [self.sent], "padding": "x" * 200}})
        if self.sent < 40:
            self.env.set_timer("next", 0.01)

    def on_message(self, message):
        item = message.body["batch"]["items"][0]
        if self.env.id == 1:
            for key in "a", "b":
                self.env.disk.put(key, 0)
                self.env.disk.sync()
            self.env.send(2, "Pass", message.body)
            if item == 3:
                self.env.report(state={"owner": "nobody"})
        assert self.env.id == 1 or item != int(os.environ.get("BUG") or 0), "the sink refuses"

roles = [stampede.Role(name) for name in ("source", "relay", "sink")]
stampede.serve(Node, name="t", messages=["Pass"], timers=["next"], layout=roles)
"""


def replay_relay(folder, *options, bug="40"):
    (folder / "node.py").write_text(RELAY)
    scenario = {"version": 3, "protocol": "t", "steps": [{"run": "500ms"}], "expect": "pass"}
    (folder / "s.json").write_text(json.dumps(scenario))
    node = shlex.join([sys.executable, "node.py"])
    code, said = stampede("replay", "s.json", *options, node=node, cwd=folder, env={"BUG": bug})
    rows = re.findall(r"^ *[!x]? +(\d+) +[\d.]+ (source|relay|sink) ", said, re.MULTILINE)
    return code, said, [(int(step), node) for step, node in rows]


def test_an_early_rare_step_has_a_row_with_its_nested_field(tmp_path):
    code, said, rows = replay_relay(tmp_path)
    assert code == 1 and len(rows) < 40 and rows[-1][0] > 200, said
    assert "items [3]" in " ".join(row_with("nobody", said).split()), said


@pytest.mark.parametrize("bug", ["40", ""])
def test_follow_prints_the_steps_that_hold_a_value_in_failing_and_passing_runs(tmp_path, bug):
    code, said, rows = replay_relay(tmp_path, "--follow", 3, bug=bug)
    assert code == bool(bug) and [node for _, node in rows] == ["source", "relay", "sink"], said
    assert said.count("x" * 200) == 4, said


def test_follow_and_why_say_what_the_run_lacks(tmp_path):
    code, said, rows = replay_relay(tmp_path, "--follow", 41)
    assert (code, rows) == (1, []) and "No step holds 41" in said, said
    code, said, _ = replay_relay(tmp_path, "--why", 9999, bug="")
    assert code == 2 and "--why: the run ended after step" in said, said


def test_why_and_the_trace_lead_past_syncs_to_the_sender_and_name_its_role(tmp_path):
    _, said, rows = replay_relay(tmp_path, "--trace", "t.jsonl", bug="2")
    lines = [json.loads(line) for line in (tmp_path / "t.jsonl").read_text().splitlines()]
    steps = {line["step"]: line for line in lines if "input" in line}
    last = steps[rows[-1][0]]
    sender = steps[last["because"]]
    assert (last["from_name"], sender["from_name"]) == ("relay", "source")
    assert [one["to_name"] for one in sender["effects"] if "send" in one] == ["sink"]
    assert lines[0]["node_names"]["r2"] == lines[-2]["node_name"] == "sink"
    _, said, rows = replay_relay(tmp_path, "--why", last["step"], bug="2")
    assert [node for _, node in rows] == ["source"] * 3 + ["relay", "sink"], said
    assert [step for step, _ in rows[-2:]] == [sender["step"], last["step"]]
