"""A saved finding fails with its bug, passes without it, and says when it can no longer tell."""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys

import pytest

from conftest import ROOT, count, new_project, stampede

NODE = shlex.join([sys.executable, "-B", "node.py"])
# r1 takes a lock from r0, returns it and takes it again. A late Return must not free it.
LOCK = """
import stampede

class Node(stampede.Node):
    def on_start(self):
        self.turn, self.holds, self.taken = 0, False, False
        if self.env.id == 1:
            self.env.set_timer("next", 0.01)

    def on_timer(self, timer):
        if self.holds:
            self.env.send(0, "Return", {"turn": self.turn})
        self.turn, self.holds = self.turn + 1, False
        self.env.send(0, "Take", {"turn": self.turn})

    def on_message(self, message):
        sender, kind, body = message
        if kind == "Knock":
            self.env.send(sender, "Take" if self.env.id else "Knock", body)
        elif kind == "Take" and body["turn"] > self.turn:
            self.turn, self.taken = body["turn"], True
            self.env.send(1, "Given", body)
        elif kind == "Return" and body["turn"] == self.turn:
            self.taken = False
        elif kind == "Given" and body["turn"] == self.turn and not self.holds:
            self.holds = True
            if self.turn < 3:
                self.env.set_timer("next", 0.01)

def held_is_taken(nodes):
    "r0 knows that the lock is held."
    assert len(nodes) < 2 or nodes[0].taken or not nodes[1].holds

stampede.serve(Node, name="lock", messages=["Take", "Given", "Return", "Knock"], timers=["next"],
               invariants=[held_is_taken], faults=stampede.Faults(crashes=0, restarts=False))
"""
BUG = ('"Return" and body["turn"] == self.turn', '"Return"')
OTHER_BUG = ('kind == "Return"', 'kind in ("Return", "Take")')  # it needs a duplicate
ROUND_TRIP = ('send(0, "Take"', 'send(0, "Knock"')
EDITS = [ROUND_TRIP, ("0.01", "0.015"), ('{"turn": self', '{"by": 1, "turn": self')]
NEVER_RETURNS = ("if self.holds:", "if False:")
# Only the Return of the sixth turn can come late, and the saved steps end before that.
LATER = [("if self.holds:", "if self.holds and self.turn % 5 == 0:"), ("turn < 3", "turn < 9")]
STORED = ROOT / "tests/data/stored/findings-447b0c78"
HUNT = ["hunt", "--replicas=2", "--seed=1", "--jobs=1", "--runs=60", "--no-faults=duplicate"]
SCHEDULE = {
    "protocol": "lock",
    "cluster": {"replicas": 2, "clients": 0},
    "network": {"delivery": "manual"},
    "timers": "manual",
    "steps": [{"fire": "next r1"}, {"deliver": ["Take r1->r0", "Given r0->r1"]}] * 2
    + [{"deliver": "Return r1->r0"}],
    "expect": "pass",
}
TIMED = SCHEDULE | {"network": {}, "timers": "automatic", "flexible": True}
TIMED["finding"] = {"violates": "held-is-taken"}


@pytest.fixture
def lock(tmp_path):
    def command(*words, edits=()):
        source = LOCK
        for old, new in edits:
            assert old in source
            source = source.replace(old, new)
        (tmp_path / "node.py").write_text(source)
        return stampede(*words, node=NODE, cwd=tmp_path)

    return command


def paste(label, said, folder):
    """Runs the command that was printed after the label."""
    return stampede(*shlex.split(re.search(label + "(.*)", said)[1])[1:], cwd=folder)


def save(said, folder):
    code, told = paste("Save a test: ", said, folder)
    assert code == 0, told
    return folder / re.search(r"Saved (\S+json)", told)[1]


@pytest.fixture
def saved(lock, tmp_path):
    return save(lock(*HUNT, edits=[BUG])[1], tmp_path)


@pytest.fixture
def late(lock, tmp_path):
    """The finding as an exact schedule."""
    (tmp_path / "s.json").write_text(json.dumps(SCHEDULE))
    assert lock("save", "s.json", "--name=late", edits=[BUG])[0] == 0
    return tmp_path / "scenarios/late.json"


def test_a_saved_finding_follows_its_bug_through_edits(lock, saved):
    text = saved.read_text()
    for edits in [[], *([edit] for edit in EDITS)]:
        code, said = lock("run", saved, "--update", edits=edits)
        assert code == 0 and saved.read_text() == text, said
        assert re.search(r"Skipped \d+ of .* variations, .* exchanges .* short hunt\.", said), said
        code, said = lock("run", saved, "--update", edits=[*edits, BUG])
        assert code == 1 and "held-is-taken was violated" in said, said


def test_a_fix_may_rule_the_situation_out(lock, late):
    code, said = lock("run", late, "--format=json", edits=[NEVER_RETURNS])
    assert code == 0 and json.loads(said)["skipped"] == 1, said


def test_a_test_whose_faults_cannot_be_injected_is_stale(lock, tmp_path):
    steps = [{"delay": "Return#1 r1->r0", "by": "5ms"}, {"run": "50ms"}]
    (tmp_path / "s.json").write_text(json.dumps(TIMED | {"steps": steps}))
    assert lock("run", "s.json", edits=[BUG])[0] == 1
    code, said = lock("run", "s.json", "--format=junit", edits=[NEVER_RETURNS])
    assert code == 4 and 'failures="1"' in said and "None of its faults" in said, said


@pytest.mark.parametrize(
    ("old", "new"), [("next", "turn-over"), ("Return", "Free"), ("held_is_taken", "r0_knows")]
)
def test_a_rename_makes_a_test_stale_until_the_advice_is_followed(lock, late, old, new):
    text, rename = late.read_text(), (old, new)
    old, new = old.replace("_", "-"), new.replace("_", "-")
    code, said = lock("run", late, "--update", "--search=none", edits=[rename])
    assert code == 4 and re.search(f"^STALE.*\n.*'{old}'.*{new}.*Rename", said), said
    code, said = lock("run", late, "--update", edits=[BUG, rename])
    assert code == 1 and "outdated" in said and late.read_text() == text, said
    assert lock("save", late, "--name=copy", edits=[BUG, rename])[0] == 2
    late.write_text(text.replace(old, new))
    assert lock("run", late, "--search=none", edits=[rename])[0] == 0
    assert lock("run", late, "--search=none", edits=[BUG, rename])[0] == 1


def test_a_short_hunt_finds_the_bug_that_no_variation_reaches(lock, late):
    steps = [{"delay": "Take#1 r1->r0", "by": "1ms"}, {"run": "12ms"}]
    late.write_text(json.dumps(TIMED | {"steps": steps}))
    shutil.copy(late, late.with_name("twin.json"))
    assert lock("run", late, edits=LATER)[0] == 0
    code, said = lock("run", late, "--search=near", edits=[*LATER, BUG])
    assert code == 0 and "Left out: runs of a short hunt" in said, said
    code, said = lock("run", late.parent, edits=[*LATER, BUG])
    assert code == 1 and said.count("FAIL") == 2 and said.count("this is another bug") == 1, said
    assert paste("Replay: ", said, late.parents[1])[0] == 1


def test_a_fault_follows_a_message_type_that_was_split(lock, tmp_path):
    steps = [{"delay": "Return r1->r0 with turn == 1", "by": "500ms"}, {"run": "1s"}]
    (tmp_path / "s.json").write_text(json.dumps(TIMED | {"steps": steps}))
    sends = ('send(0, "Return"', 'send(0, "Free" if self.turn == 1 else "Return"')
    receives = ('kind == "Return"', 'kind == "Free" and self.turn == 3 or kind == "Return"')
    split = [sends, receives, ('"Knock"]', '"Knock", "Free"]')]
    code, said = lock("run", "s.json", "--search=near", edits=split)
    assert code == 1 and "--search variation:" in said, said


def test_the_steps_follow_work_to_another_node(lock, late):
    late.write_text(json.dumps(json.loads(late.read_text()) | {"cluster": {"clients": 0}}))
    moved = [("id == 1", "id == 2"), ("send(1,", "send(2,"), ("[1]", "[2]"), ("< 2", "< 3")]
    code, said = lock("run", late, "--search=near", edits=[*moved, BUG])
    assert code == 1 and "--search exchange:" in said, said


def test_another_violation_in_the_search_is_undecided(lock, late, tmp_path):
    raises = ("self.holds = True", "self.holds = bool(1 / (3 - self.turn))")
    code, said = lock("run", late, edits=[raises])
    assert code == 4 and "A run of the search violates exception" in said, said
    code, said = paste("Replay: ", said, tmp_path)
    assert code == 1 and "ZeroDivisionError" in said, said
    result = json.loads(lock("run", late, "--format=json", edits=[raises])[1])
    assert (result["passed"], result["result"]) == (False, "undecided")
    assert "<failure" in lock("run", late, "--format=junit", edits=[raises])[1]
    helper = [sys.executable, "-Bc", "import stampede; stampede.run('node.py', 'scenarios')"]
    env = os.environ | {"PYTHONPATH": str(ROOT / "python")}
    done = subprocess.run(helper, cwd=tmp_path, env=env, capture_output=True, text=True)
    assert done.returncode == 1 and "exited with 4, not 0" in done.stderr


def test_the_short_hunt_has_only_the_fault_types_of_the_steps(lock, late):
    assert lock("run", late, edits=[OTHER_BUG])[0] == 0
    test = json.loads(late.read_text())
    test["steps"].append({"duplicate": "Given#1 r0->r1"})
    late.write_text(json.dumps(test))
    assert lock("run", late, edits=[OTHER_BUG])[0] == 1


def test_the_corpus_keeps_a_stale_entry_and_gets_no_short_hunt(lock, tmp_path):
    lock(*HUNT, "--corpus=corpus", edits=[BUG])
    (story,) = tmp_path.glob("corpus/*/*/story.json")
    steps = [{"delay": "Return#2 r1->r0", "by": "5ms"}, {"run": "25ms"}]
    text = json.dumps(TIMED | {"steps": steps, "expect": {"violation": "held-is-taken"}})
    story.write_text(text)
    for command in ["corpus", "list", "corpus"], [*HUNT, "--corpus=corpus"]:
        assert "still fails" in lock(*command, edits=[BUG])[1]  # only with a longer wait
    assert "still fails" not in lock("corpus", "list", "corpus", edits=[BUG, *LATER])[1]
    for action in "prune", "minimize":
        code, said = lock("corpus", action, "corpus", edits=[BUG, *LATER, ("Return", "Free")])
        assert code == 4 and "outdated" in said and story.read_text() == text, said
    story.write_text(text.replace("held-is-taken", "r0-knows"))
    code, said = lock("corpus", "list", "corpus", edits=[BUG, ("held_is_taken", "r0_knows")])
    assert code == 1 and "r0-knows: still fails" in said, said


WRITTEN = """{"version": 2, "protocol": "vsr", "expect": "pass", // a read sees the write
  "steps": [{"invoke": "put x 1"}, {"invoke": "get x", "answers": "7"}, {"run": "50ms"},
            {"check": "r0", "is": {/* no failure */ "view": 7, "status": "normal"}}]}"""


def test_update_changes_only_the_values_of_a_file_that_it_is_given(tmp_path):
    (written := tmp_path / "written.json").write_text(WRITTEN)
    shutil.copy(STORED / "updated.json", tmp_path)
    code, said = stampede("run", ".", "--update", "--search=none", cwd=tmp_path)
    assert code == 1 and written.read_text() == WRITTEN, said
    code, said = paste("name the file: ", said, tmp_path)
    assert code == 0 and '"answers": "7" -> "1"' in said and '3, "is.view": 7 -> 0' in said, said
    assert written.read_text() == WRITTEN.replace('"7"', '"1"').replace("7", "0")


def test_update_keeps_line_endings_and_the_comments_of_a_replaced_value(tmp_path):
    text = "\ufeff" + WRITTEN.replace("\n", "\r\n")
    (tmp_path / "s.json").write_bytes(text.replace('"7"', '["//", /* why */ 7]').encode())
    assert stampede("run", "s.json", "--update", cwd=tmp_path)[0] == 0
    updated = text.replace('"7"', '/* why */ "1"').replace("7", "0")
    assert (tmp_path / "s.json").read_bytes() == updated.encode()


def test_a_disabled_invariant_that_is_gone_makes_a_test_stale(lock, late):
    late.write_text(json.dumps(json.loads(late.read_text()) | {"disable": ["exam", "gone"]}))
    code, said = lock("run", late, "--search=none")
    assert code == 4 and "invariant 'gone'." in said, said


@pytest.mark.parametrize(("types", "expected"), [([], 0), (["read"], 0), (["read", "write"], 1)])
def test_the_short_hunt_has_only_the_operation_types_of_the_steps(tmp_path, types, expected):
    (tmp_path / "node.py").write_text("""
import stampede

class Node(stampede.Node):
    def on_request(self, request):
        self.env.reply(request, {"read": None}[request["type"]])

stampede.serve(Node, name="t", workload="register")
""")
    operations = {"read": {"type": "read"}, "write": {"type": "write", "value": 1}}
    steps = [{"at": "9s", "invoke": operations[type]} for type in types] + [{"run": "1ms"}]
    test = {"protocol": "t", "flexible": True, "finding": {"violates": "exception"}}
    text = json.dumps(test | {"steps": steps, "expect": "pass"})
    code, said = stampede("run", "-", stdin=text, node=NODE, cwd=tmp_path)
    assert code == expected and re.search(r"\d runs of a short hunt|search hunt:", said), said


@pytest.mark.parametrize("name", ["saved", "updated"])
def test_a_finding_of_an_earlier_release_gets_the_search(name):
    test = json.loads((STORED / f"{name}.json").read_text())
    for defect, expected, text in ("transfer-truncates-log", 1, "violated"), ("", 0, "short hunt"):
        code, said = stampede("run", "-", stdin=json.dumps(test | {"defect": defect}))
        assert code == expected and text in said, said


def test_an_isolated_replica_excuses_no_hang_without_a_leader(tmp_path):
    (tmp_path / "node.py").write_text("""
import stampede

class Node(stampede.Node):
    def on_request(self, request):
        pass

stampede.serve(Node, name="t", workload="register")
""")
    for isolated, expected in (["r0"], 1), (["r0", "c1"], 1), (["c0", "c1"], 0):
        rest = [node for node in ["r0", "r1", "r2", "c0", "c1"] if node not in isolated]
        steps = [{"partition": [isolated, rest], "for": "ever"}]
        steps += [{"invoke": {"type": "read"}, "client": client} for client in ("c0", "c1")]
        test = {"protocol": "t", "cluster": {"clients": 2}, "flexible": True, "expect": "pass"}
        test["steps"] = [*steps, {"settle": True}]
        code, said = stampede("run", "-", stdin=json.dumps(test), node=NODE, cwd=tmp_path)
        assert code == expected, said


def test_a_stall_moves_with_its_instruction(tmp_path):
    shutil.copytree(ROOT / "tools/bench/regressions/race", tmp_path, dirs_exist_ok=True)
    steps = [{"stall": "r0", "site": "Allocate+0x1000", "by": "20ms"}]
    steps += [{"at": "1s", "invoke": {"type": "generate"}, "client": one} for one in ("c0", "c1")]
    test = {"version": 2, "protocol": "ids", "cluster": {"replicas": 1, "clients": 2}}
    test |= {"steps": [*steps, {"run": "2s"}], "expect": "pass", "flexible": True}
    (tmp_path / "s.json").write_text(json.dumps(test | {"finding": {"violates": "unique-ids"}}))
    for bug, expected, text in ("no_lock", 1, "--search aimed:"), ("none", 0, "aimed faults"):
        flags = ["-O2", "-pthread", "-DEDIT_log_line", f"-DBUG_{bug}"]
        subprocess.run(["cc", *flags, "ids.c", "-o", "ids"], cwd=tmp_path, check=True)
        code, said = stampede("run", "--cluster=cluster.json", "s.json", cwd=tmp_path)
        assert code == expected and text in said, said


def test_the_corpus_keeps_a_race_whose_function_was_renamed(tmp_path):
    shutil.copytree(ROOT / "tools/bench/regressions/race", tmp_path, dirs_exist_ok=True)
    subprocess.run(["cc", "-DBUG_no_lock", "ids.c", "-o", "ids"], cwd=tmp_path, check=True)
    hunt = ["hunt", "--cluster=cluster.json", "--seed=1", "--jobs=1", "--faults=stall"]
    hunt += ["--corpus=corpus", "--shrink-runs=60"]
    assert stampede(*hunt, "--runs=100", cwd=tmp_path)[0] == 1
    (entry,) = tmp_path.glob("corpus/*/*/entry.json")
    subprocess.run(["cc", "-DAllocate=Renamed", "ids.c", "-o", "ids"], cwd=tmp_path, check=True)
    code, said = stampede("corpus", "prune", "corpus", "--cluster=cluster.json", cwd=tmp_path)
    assert code == 4 and entry.exists(), said


def test_a_crash_at_time_zero_discards_the_first_sync(lock, tmp_path):
    syncs = ("0, False, False", "0, False, False; self.env.disk.put('k', 1); self.env.disk.sync()")
    steps = [{"at": "0us", "crash": "r0", "for": "2us"}, {"run": "1ms"}]
    (tmp_path / "s.json").write_text(json.dumps(SCHEDULE | {"steps": steps}))
    code, said = lock("run", "s.json", "--log=debug", edits=[syncs])
    assert code == 0 and "sync#2 r0" in said and "sync#1 r0" not in said, said


def test_saving_shrinks_a_finding_that_is_still_long(lock, saved):
    test = json.loads(saved.read_text())
    steps = len(test["steps"])
    test["steps"] = [{"run": "1us"}] * 50 + test["steps"]
    saved.write_text(json.dumps(test))
    code, said = lock("save", saved, "--name=short", edits=[BUG])
    assert code == 0 and "Warning" not in said, said
    assert len(json.loads((saved.parent / "short.json").read_text())["steps"]) <= 2 * steps
    code, said = lock("save", saved, "--name=after-the-fix")
    assert code == 0 and "Warning: a test of" in said, said


def test_a_fault_at_time_zero_moves_behind_a_new_round_trip(lock, tmp_path):
    steps = [{"at": "0us", "slow-link": "r1->r0", "by": "50ms", "for": "1ms"}, {"run": "100ms"}]
    timed = {"network": {"latency": "1ms"}, "timers": "automatic", "steps": steps}
    record = {"flexible": True, "finding": {"violates": "exception"}}
    (tmp_path / "s.json").write_text(json.dumps(SCHEDULE | timed | record))
    at_once = ('self.env.set_timer("next", 0.01)', "self.turn or self.on_timer(None)")
    knocked = ('if kind == "Knock":', 'if kind == "Knock":\n            self.since = self.env.now')
    too_late = ('self.env.send(1, "Given", body)', "1 / (self.env.now - self.since < 0.02)")
    code, said = lock("run", "s.json", edits=[ROUND_TRIP, at_once, knocked, too_late])
    assert code == 1 and "variation" in said, said


def test_a_fault_before_a_request_moves_behind_a_new_round_trip(tmp_path):
    shutil.copytree(ROOT / "tools/bench/regressions/service", tmp_path, dirs_exist_ok=True)
    (tmp_path / "version.py").write_text('BUG, EDIT = "new-id", "round-trip"')
    steps = [
        {"at": "3.5s", "stop": "r1", "for": "4s"},
        {"at": "5s", "invoke": {"type": "add", "delta": 3}, "client": "c0"},
        {"run": "8.5s"},
        {"settle": True},
    ]
    test = {"version": 2, "protocol": "counter", "cluster": {"replicas": 2, "clients": 1}}
    test |= {"options": {"kernel": 2}, "exam": True, "steps": steps, "expect": "pass"}
    test |= {"flexible": True, "finding": {"violates": "linearizability", "fixed": True}}
    (tmp_path / "s.json").write_text(json.dumps(test))
    code, said = stampede("run", "--cluster=cluster.json", "s.json", cwd=tmp_path)
    assert code == 1 and "linearizability was violated" in said and "aimed:" in said, said


def test_deleting_a_planted_defect_is_a_fix(lock, saved):
    saved.write_text(json.dumps(json.loads(saved.read_text()) | {"defect": "gone"}))
    code, said = lock("run", saved)
    assert code == 0 and "'gone' no longer exists" in said, said


def test_saving_overwrites_no_test(lock, saved):
    assert lock("save", saved, "--name", saved.stem, edits=[BUG])[0] == 2
    assert lock("save", saved, edits=[BUG])[0] == 0
    assert len(list(saved.parent.iterdir())) == 2


def test_a_written_scenario_is_strict_unless_it_asks(lock, tmp_path):
    def run(keys, *edits):
        (tmp_path / "s.json").write_text(json.dumps(SCHEDULE | keys))
        return lock("run", "s.json", edits=[ROUND_TRIP, *edits])

    assert "no Take r1->r0 is in flight" in run({})[1]
    assert run({"flexible": True})[0] == 0
    assert run({"flexible": True}, ("Return", "Free"))[0] == 4
    assert "held-is-taken was violated" in run({"flexible": True}, BUG)[1]
    assert run({"flexible": True, "steps": [*SCHEDULE["steps"], {"check": "r0 is down"}]})[0] == 1


@pytest.mark.parametrize("shrinking", ["--shrink-runs=200", "--no-shrink"])
def test_a_fixed_entry_of_the_corpus_hides_no_new_bug(lock, tmp_path, shrinking):
    hunt = [*HUNT, "--corpus=corpus", "--allow-known", shrinking]
    assert lock(*hunt, edits=[BUG])[0] == 1
    (story,) = tmp_path.glob("corpus/*/*/story.json")
    text = story.read_text()
    code, said = lock(*hunt, edits=[BUG])
    assert code == 1 and "allowed by --allow-known" in said, said
    hunt.remove("--no-faults=duplicate")
    assert lock(*hunt, edits=[OTHER_BUG])[0] == 1
    assert story.read_text() == text and len(list(tmp_path.glob("corpus/*/*/story.json"))) == 2


def test_an_operation_that_was_built_from_a_wrong_answer_blames_no_fix(tmp_path):
    (tmp_path / "node.py").write_text("""
import stampede

class Node(stampede.Node):
    def on_start(self):
        self.issued, self.used = 0, 0

    def on_request(self, request):
        if request["type"] == "use":
            self.used = request["operands"]
        self.issued += request["type"] == "issue"
        self.env.reply(request, self.issued + self.env.is_planted("skips"))

def draw(turn):
    tickets = [0] + [call.value for call in turn.recent if call.outcome == "ok"]
    return tickets[-1] if turn.type == "use" else 0

def was_issued(nodes):
    "Only issued tickets are used."
    return all(node.used <= node.issued for node in nodes.values())

stampede.serve(Node, name="t", defects={"skips": "off by one"}, invariants=[was_issued],
               workload=stampede.Operations(draw, writes=["issue", "use"]),
               faults=stampede.Faults(restarts=False))
""")
    options = ["--replicas=1", "--seed=1", "--runs=40", "--defect=skips", "--expect-finding"]
    code, said = stampede("hunt", *options, "--out=found", node=NODE, cwd=tmp_path)
    assert code == 0, said
    expect_to_need_its_defect(save(said, tmp_path), node=NODE, cwd=tmp_path)


def expect_to_need_its_defect(test, **how):
    code, said = stampede("run", test, **how)
    assert code == 1 and "was violated" in said, said
    test.write_text(json.dumps(json.loads(test.read_text()) | {"defect": ""}))
    code, said = stampede("run", test, **how)
    assert code == 0, said


OWN_INVARIANTS = {
    "vsr": "normal-view,epochs,promise,recovered,log-match,quorum-durability,client-table,"
    "checkpoints,lone-view-change",
    "raft": "votes,healthy-leader,log-matching,copies,leader-completeness,one-winner,current-reads",
}


@pytest.mark.parametrize("only_generic", [False, True])
@pytest.mark.parametrize(
    ("protocol", "defect"),
    [
        ("vsr", "recovering-votes"),
        ("vsr", "transfer-truncates-log"),
        ("vsr", "small-view-change-quorum"),
        ("vsr", "commit-without-quorum"),
        ("vsr", "never-catches-up"),
        ("raft", "commits-beyond-match"),
        ("raft", "acknowledges-whole-log"),
        ("raft", "reads-without-quorum"),
    ],
)
@pytest.mark.nightly(keep=4)
def test_findings_of_planted_defects(tmp_path, protocol, defect, only_generic):
    options = [
        "--defect",
        defect,
        "--seed=1",
        "--runs=50000",
        f"--shrink-runs={count(500, 20_000)}",
    ]
    options += [f"--disable={name}" for name in OWN_INVARIANTS[protocol].split(",")] * only_generic
    code, said = stampede("hunt", protocol, *options, "--jobs=1", "--out", tmp_path / "found")
    assert code == 1, said
    expect_to_need_its_defect(save(said, tmp_path))


def test_a_schedule_stays_short_and_within_a_bound_on_clock_jumps():
    def scenario(bound):
        options = ["--defect=transfer-truncates-log", "--seed=3", "--shrink-runs=2000"]
        said = stampede("hunt", "vsr", *options, "--clock-jump", bound, "--format=json")[1]
        return json.loads(said.splitlines()[0])["finding"]["scenario"]

    wide, narrow = scenario("350ms"), scenario("1ms")
    assert len(wide["steps"]) <= 10 and wide["finding"]["max_clock_jump"] == "350ms"
    assert not any("fire" in step for step in narrow["steps"])


@pytest.mark.nightly
def test_the_finding_of_a_new_binary_project(tmp_path):
    project = new_project(tmp_path, "binary")
    cluster = project / "cluster.json"
    options = ["--seed=1", "--runs=30", "--jobs=1", "--shrink-runs=30", "--out", tmp_path / "found"]
    test = save(stampede("hunt", "--cluster", cluster, *options)[1], project)
    assert stampede("run", test, "--cluster", cluster)[0] == 1
    cluster.write_text(cluster.read_text().replace("everysec", "always"))
    code, said = stampede("run", test, "--cluster", cluster)
    assert code == 0 and "variations" in said, said


def test_an_old_finding_that_lost_its_exam_gets_a_warning():
    old = {"why": "Shrunk from 1", "protocol": "vsr", "steps": [{"settle": True}], "expect": "pass"}
    assert "lost its post-recovery check" in stampede("run", "-", stdin=json.dumps(old))[1]
    mended = json.dumps(old | {"exam": True})
    assert "lost its post-recovery check" not in stampede("run", "-", stdin=mended)[1]


def test_a_drop_of_every_message_ends_after_its_span():
    steps = [
        {"drop": "Request c0->*", "which": "every", "for": "100ms"},
        {"invoke": "put x 1"},
        {"never": "clients done", "for": "100ms"},
        {"until": "clients done", "within": "1s"},
    ]
    scenario = {"protocol": "vsr", "steps": steps, "expect": "pass"}
    code, said = stampede("run", "-", stdin=json.dumps(scenario))
    assert code == 0, said


# r0 sends again after PATIENCE ticks, or after a further timer. r1 must not count that twice.
TICKS = """
import os, stampede
PATIENCE = int(os.environ["PATIENCE"])

class Node(stampede.Node):
    def on_start(self):
        self.ticks = self.total = 0
        if self.env.id == 0:
            self.env.send(1, "Add")
            self.env.set_timer("tick", 0.01)

    def on_timer(self, timer):
        self.ticks += 1
        self.env.set_timer("tick", 0.01)
        if self.ticks == PATIENCE and os.environ["BACKOFF"]:
            self.env.set_timer("backoff", 0.001)
        elif self.ticks == PATIENCE or timer.name == "backoff":
            self.env.send(1, "Add")

    def on_message(self, message):
        self.total += 1
        self.env.check(self.total == 1, "it adds once")

stampede.serve(Node, name="t", messages=["Add"], timers=["tick", "backoff"],
               faults=stampede.Faults(crashes=0, restarts=False))
"""


@pytest.mark.parametrize("patience, backoff", [("5", ""), ("1", "yes")])
def test_manual_timers_follow_a_longer_timeout(tmp_path, patience, backoff):
    (tmp_path / "node.py").write_text(TICKS)
    test = SCHEDULE | {"protocol": "t", "network": {}, "version": 3, "flexible": True}
    test |= {"steps": [{"fire": "tick r0"}, {"run": "2ms"}], "ends_exactly": True}
    test["finding"] = {"violates": "it adds once"}
    (tmp_path / "test.json").write_text(json.dumps(test))
    edit = {"PATIENCE": patience, "BACKOFF": backoff}
    code, said = stampede("run", "test.json", "--search=none", node=NODE, cwd=tmp_path, env=edit)
    assert code == 0, said
    code, said = stampede("run", "test.json", "--search=near", node=NODE, cwd=tmp_path, env=edit)
    assert code == 1 and "variation:" in said, said
