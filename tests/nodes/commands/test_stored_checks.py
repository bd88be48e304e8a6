"""A stored failure that cannot be checked again says so. test_failure_matrix.py has the others."""

import json
import shlex
import sys

import pytest

from conftest import failures, hunt, python, stampede

NODE = """
import sys
import stampede

class Node(stampede.Node):
    def on_start(self):
        self.term = 0
        self.env.set_timer("tick", 0.05)
        self.fall = 3 if "late" in sys.argv else 2

    def on_timer(self, timer):
        self.term += -1 if "falls" in sys.argv and self.term == self.fall else 1
        if "grows" in sys.argv:
            bytes(b"x" * (200 << 20))
        self.env.report(term=self.term)
        self.env.broadcast("Beat", {})
        if self.term < 4:
            self.env.set_timer("tick", 0.05)

    def on_message(self, message):
        pass

stampede.serve(
    Node, name="t", messages=["Beat"], timers=["tick"], progress="whole-network",
    checks=["election-safety"] + ([] if "unchecked" in sys.argv else ["durable-term"]),
    guarantees=[word for word in sys.argv if "terms" in word and "/" not in word],
    faults=stampede.Faults(crashes=0, restarts=False),
)
"""


class Project:
    """Hunts once, and keeps the finding as a test, a trace and a corpus entry."""

    def __init__(self, folder, node, *options):
        self.folder = folder
        code, said = hunt(node, "--corpus=corpus", "-o", "found", *options, cwd=folder, runs=300)
        assert code == 1, said
        [self.story] = folder.glob("corpus/*/*/story.json")
        [self.trace] = folder.glob("found/groups/*/story.trace.jsonl")
        self.test = folder / "scenarios/test.json"
        assert self.do(node, "save", self.story, "--name=test")[0] == 0

    def do(self, node, *words):
        return stampede(*words, node=node, cwd=self.folder)

    def edit(self, change):
        for file in (self.story, self.test):
            scenario = json.loads(file.read_text())
            change(scenario)
            file.write_text(json.dumps(scenario))

    def survives_pruning(self, node):
        said = self.do(node, "corpus", "prune", "corpus")[1]
        assert "no longer fails" not in said or not self.story.exists(), said
        return self.story.exists()


def forget_guarantees(scenario):
    """Makes it a file of an earlier release."""
    del scenario["guarantees"], scenario["waives"]


@pytest.fixture
def node(tmp_path):
    (tmp_path / "node.py").write_text(NODE)
    return lambda *words: shlex.join([sys.executable, "node.py", *words])


def test_an_older_file_that_violates_an_undeclared_guarantee_is_undecided(tmp_path, node):
    project = Project(tmp_path, node("falls", "monotonic-terms"), "--replicas=2")
    project.edit(forget_guarantees)
    (project.story.parent / "story.trace.jsonl.zst").unlink()
    for words in (["run"], ["replay"], ["hunt", "--runs=2", "--faults=none"]):
        code, said = project.do(node("falls"), *words, project.test)
        assert code == 4 and "monotonic-terms is neither declared nor waived" in said, said
    assert project.survives_pruning(node("falls"))

    assert project.do(node(), "run", project.test, "--search=none")[0] == 0
    project.edit(lambda scenario: scenario.update(guarantees=[]))
    assert project.do(node("falls"), "run", project.test, "--search=none")[0] == 0
    assert not project.survives_pruning(node("falls"))


def test_an_older_finding_of_unequal_commits_is_undecided(tmp_path):
    node = python("backups.py", "commits-converge")
    project = Project(tmp_path, node, "--replicas=3", "--defect=counts-reads")
    project.edit(forget_guarantees)
    code, said = project.do(python("backups.py"), "run", project.test, "--search=none")
    assert code == 4 and "commits-converge is neither declared nor waived" in said, said


def test_an_older_file_is_also_searched_with_the_guarantee(tmp_path, node):
    project = Project(tmp_path, node("falls", "monotonic-terms"), "--replicas=2")
    project.edit(forget_guarantees)
    assert project.do(node("falls", "late"), "run", project.test, "--search=none")[0] == 0
    code, said = project.do(node("falls", "late"), "run", project.test, "--search=near")
    assert code == 4 and "monotonic-terms" in said, said


@pytest.mark.parametrize(
    ("defect", "guarantee"),
    [("never-flushes", "lone-requests"), ("one-node-is-stuck", "every-node-responds")],
)
def test_a_guarantee_of_the_post_recovery_check_is_turned_on_again(tmp_path, defect, guarantee):
    options = ["--replicas=3", "--faults=drop", "--defect", defect]
    project = Project(tmp_path, python("assumes.py", "batches", guarantee), *options)
    for words in (["run", project.test], ["replay", project.trace], ["rerun", "found"]):
        code, said = project.do(python("assumes.py", "batches"), *words)
        assert code == 1 and f"checks the guarantee {guarantee}" in said, said

    project.edit(forget_guarantees)
    code, said = project.do(python("assumes.py", "batches"), "run", project.test, "--search=none")
    assert code == 4 and f"{guarantee} is neither declared nor waived" in said, said


def test_a_stored_finding_is_checked_although_the_program_no_longer_lists_its_check(tmp_path, node):
    project = Project(tmp_path, node("falls", "monotonic-terms"), "--replicas=2")
    for words in (
        ["run", project.test, "--search=none"],
        ["replay", project.story, "--search=none"],
        ["replay", project.trace, "--tolerant"],
        ["rerun", "found"],
    ):
        assert project.do(node("falls", "unchecked"), *words)[0] == 1
        assert project.do(node("unchecked"), *words)[0] == 0


def test_a_file_whose_guarantee_the_program_now_denies_is_stale(tmp_path, node):
    project = Project(tmp_path, node("falls", "monotonic-terms"), "--replicas=2")
    project.edit(lambda scenario: scenario["guarantees"].append("terms-span-epochs"))
    code, said = project.do(node("terms-restart-with-epochs"), "run", project.test, "--search=none")
    assert code == 4 and "outdated" in said, said


def test_a_limit_cannot_be_lost(tmp_path, node):
    project = Project(tmp_path, node("grows"), "--replicas=1", "--memory=100M")
    run = ["run", project.test, "--search=none"]
    for option in "--memory=8G", "--memory=0":  # it may be meant for other files
        assert project.do(node("grows"), *run, option)[0] == 1
    for words in (
        [*run, "--in-process"],
        ["replay", project.test, "--search=none", "--memory=4GiB"],
        ["hunt", project.test, "--runs=1", "--faults=none", "--memory=0"],
    ):
        code, said = project.do(node("grows"), *words)
        assert code == 4 and "It exceeded --memory 100MiB, but" in said, said

    project.edit(lambda scenario: scenario.pop("limits"))
    (project.story.parent / "story.trace.jsonl.zst").unlink()
    code, said = project.do(node(), *run)
    assert code == 0 and "does not store that limit" in said, said
    assert project.survives_pruning(node())


@pytest.mark.parametrize(
    ("kind", "steps"),
    [
        ("answers", [{"invoke": "get x", "answers": "2"}, {"until": "clients done"}]),
        ("never", [{"never": "r0 is primary"}, {"run": "10ms"}]),
        ("until", [{"until": "r1 is primary", "within": "10ms"}]),
        ("check", [{"run": "10ms"}, {"check": "r1 is primary"}]),
        ("step", [{"run": "10ms"}, {"restart": "r1"}]),
    ],
)
def test_a_failed_step_is_a_violation_with_a_kind(tmp_path, kind, steps):
    scenario = {"version": 3, "protocol": "vsr", "steps": steps, "expect": "pass"}
    (tmp_path / "s.json").write_text(json.dumps(scenario, indent=1))
    assert stampede("run", "s.json", "--trace=s.jsonl", cwd=tmp_path)[0] == 1
    violation = json.loads((tmp_path / "s.jsonl").read_text().splitlines()[-2])["violation"]
    assert (violation["invariant"], violation["kind"]) == ("scenario", kind)
    code, said = stampede("replay", "s.jsonl", "--scenario=again.json", cwd=tmp_path)
    assert stampede("run", "again.json", cwd=tmp_path)[0] == 1
    assert code == 1 and violation["summary"] in said and "Every step matches" in said, said


WARMS_UP = """
import random, stampede
class Node(stampede.Node):
    def on_start(self):
        self.ready = False
        self.env.set_timer("tick", 0.1)
    def on_timer(self, timer):
        self.ready = True
    def on_request(self, request):
        if self.ready:
            return self.env.reply(request, random.getrandbits(50))
        self.env.reply_error(request)
stampede.serve(Node, name="t", timers=["tick"], workload="unique-ids", progress="whole-network")
"""


def test_an_operation_that_looks_like_a_retry_does_not_make_its_client_wait(tmp_path):
    def scenario(pause):
        invoke = {"invoke": {"type": "generate"}}
        steps = [{"heal": "all"}, invoke, {"run": pause}, invoke, {"run": "30s"}, invoke]
        cluster = {"cluster": {"replicas": 1, "clients": 1}, "network": {"latency": "1ms"}}
        return cluster | {"steps": [*steps, {"settle": True}]}

    # The client gives up after 52 ms, and would retry 10 ms later.
    scenarios = {pause: scenario(pause) for pause in ("61ms", "62ms", "63ms")}
    assert not any(failures(tmp_path, WARMS_UP, scenarios).values())


def test_rerun_replays_the_stories_if_an_edit_has_moved_the_seeds(tmp_path):
    assert stampede("new", "store", "--language=python", cwd=tmp_path)[0] == 0
    home, node = tmp_path / "store", f"{sys.executable} node.py"
    options = "--defect=answers-before-sync", "--shrink-runs=60", "--out=found"
    words = "hunt", "--seed=5", "--jobs=1", "--runs=30", *options
    assert stampede(*words, node=node, cwd=home)[0] == 1
    source = (home / "node.py").read_text()
    (home / "node.py").write_text(source.replace("0.05", "0.1"))
    code, said = stampede("rerun", "found", node=node, cwd=home)
    assert code == 1 and "0 of 1 still fail" in said and "story.json" in said, said

    fixed = source.replace('self.env.is_planted("answers-before-sync")', "False")
    (home / "node.py").write_text(fixed.replace("Fetch", "Pull").replace("fetch", "pull"))
    code, said = stampede("rerun", "found", node=node, cwd=home)
    assert code == 4 and "story.json: The file is outdated" in said, said


def test_a_hunt_from_a_file_that_fails_late_does_not_pass(tmp_path):
    stuck = "--defect=never-catches-up", "--seed=1", "--jobs=1", "--shrink-runs=20"
    assert stampede("hunt", "vsr", *stuck, "--out=found", cwd=tmp_path)[0] == 1
    [trace] = tmp_path.glob("found/groups/*/story.trace.jsonl")
    code, said = stampede("hunt", trace, "--runs=1", "--seed=1", "--no-shrink")
    assert code in (1, 4) and "The file itself violates" in said, said


FAILS_LATE = """
import random, stampede
class Node(stampede.Node):
    def on_request(self, request):
        if self.env.id == 0:
            return self.env.reply(request, random.getrandbits(50))
        self.env.set_timer("late", 7)
    def on_timer(self, timer):
        raise KeyError("only a client that waits gives this timer enough time")
stampede.serve(Node, name="t", timers=["late"], workload="unique-ids", progress="whole-network")
"""


def test_a_guarantee_that_changes_the_run_is_kept_whatever_fails(tmp_path):
    (tmp_path / "node.py").write_text(FAILS_LATE)
    node = f"{sys.executable} node.py"
    options = "--replicas=3", "--events=50", "--faults=none", "--guarantees=every-node-responds"
    project = Project(tmp_path, node, *options)
    for words in ["replay", project.trace], ["run", project.test, "--search=none"]:
        code, said = project.do(node, *words)
        assert code == 1 and "KeyError" in said, said


PRIMARY = """
import stampede

class Node(stampede.Node):
    def on_request(self, request):
        if self.env.id != 0:
            return
        if request["type"] == "read":
            return self.env.reply(request, self.env.disk.get("value"))
        self.env.disk.put("value", request["value"])
        self.env.reply(request)

stampede.serve(Node, name="t", workload="register", faults=stampede.Faults(crashes=0),
               progress="whole-network")
"""


def test_a_shrunk_finding_keeps_what_its_hunt_waived(tmp_path, node):
    (tmp_path / "node.py").write_text(PRIMARY)
    words = "hunt", "--seed=1", "--jobs=1", "--waive=every-node-responds", "--out=found"
    assert stampede(*words, node=node(), cwd=tmp_path)[0] == 1
    [story] = tmp_path.glob("found/groups/*/story.json")
    assert json.loads(story.read_text())["waives"] == ["every-node-responds"]


def test_a_replay_that_fails_writes_a_trace_that_fails(tmp_path):
    scenario = {"protocol": "vsr", "defect": "reply-before-commit", "expect": "pass"}
    (tmp_path / "s.json").write_text(json.dumps(scenario | {"steps": [{"invoke": "put x 1"}]}))
    assert stampede("replay", "s.json", "--trace=t.jsonl", cwd=tmp_path)[0] == 1
    assert stampede("replay", "t.jsonl", cwd=tmp_path)[0] == 1
