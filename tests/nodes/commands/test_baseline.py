"""`--baseline` and `compare` tell what a change has done: docs/ci.md."""

import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest

from conftest import HERE, ROOT, count, python, stampede

COMMAND = shlex.quote(os.environ.get("STAMPEDE", ""))
NODE = python("jobs.py")
SHORT = ["--events", 150, "--seed", 1, "--jobs", 1]
HUNT = ["hunt", *SHORT, "--repeat-every=0"]


def jobs(*words, bug="", edit="", old=None, cwd=None):
    """Runs a version of jobs.py. `old` lists the bugs of the baseline, which has no edit."""
    if old is not None:
        words += ("--baseline", f"BUG={old} EDIT= {COMMAND} --node {shlex.quote(NODE)}")
    return stampede(*words, node=NODE, env={"BUG": bug, "EDIT": edit}, cwd=cwd)


def planted(defect):
    """The command of a build that has this defect."""
    return f'f() {{ {COMMAND} "$@" --defect {defect}; }}; f'


def json_of(key, said):
    return next(
        json.loads(line)[key] for line in said.splitlines() if line.startswith(f'{{"{key}"')
    )


LOTTERY = python("lottery.py")
DRAWS = ["--seed=1", "--faults=none", "--events=10"]


def lottery(rules, old, *words, runs=60, jobs=1):
    """Hunts lottery.py with these rules, against a baseline with the rules `old`."""
    words = ("hunt", *DRAWS, f"--runs={runs}", f"--jobs={jobs}", "--repeat-every=0", *words)
    if old is not None:
        words += ("--baseline", f"RULES='{old}' {COMMAND} --node {shlex.quote(LOTTERY)}")
    return stampede(*words, "--no-shrink", node=LOTTERY, env={"RULES": rules})


def verdict(rules, old, *words, **options):
    """The exit code, and the rows without their seeds."""
    code, said = lottery(rules, old, "--format=json", *words, **options)
    return code, json_of("hunt", said)["baseline"]


def failures(rules, runs):
    said = lottery(rules, None, "--format=json", "--keep-going", "--most-findings=0", runs=runs)[1]
    return json_of("hunt", said)["findings"]


@pytest.mark.parametrize(
    ("rules", "old", "code", "statuses"),
    [
        pytest.param("B:0-30@1", "A:0-30@1", 0, "old", id="renamed"),
        pytest.param("A:0-30@2", "A:0-30@1", 0, "old", id="later"),
        pytest.param("A:0-30@1", "A:30-60@1", 0, "old", id="other seeds"),
        pytest.param("5:0-30@1", "7:0-30@1", 0, "old", id="line moved"),
        pytest.param("A:0-30@1x1", "A:0-30@1x2", 4, "cannot-tell", id="as often"),
        pytest.param("B:0-30@1 B:30-40@1x1", "A:0-30@1", 4, "cannot-tell", id="renamed and more"),
        pytest.param("A:0-99@1x1", "A:0-9@1x2", 1, "new", id="far more often"),
        pytest.param("A:0-30@1 B:30-60@2", "A:0-30@1", 1, "new old", id="own row"),
        pytest.param("7:0-30@1 9:30-60@2", "5:0-30@1", 1, "new old", id="another line"),
    ],
)
def test_a_failure_is_old_new_or_in_doubt(rules, old, code, statuses):
    actual, rows = verdict(rules, old)
    assert (actual, sorted(row["status"] for row in rows)) == (code, statuses.split()), rows


def test_a_crash_at_a_new_line_is_new_although_it_is_judged_first():
    code, rows = verdict("9:0-30@2 5:60-75@1", "5:30-60@1", runs=16)
    assert (code, [row["status"] for row in rows]) == (1, ["new", "old"]), rows


def test_one_failure_is_new_only_if_the_baseline_has_none():
    rare = "B:0-3@1x1"
    assert failures(rare, 60) == 1
    assert verdict(rare, "")[0] == 1
    assert verdict(f"{rare} A:50-60@2", "A:50-60@2")[0] == 4


def test_a_doubt_shows_both_counts_in_every_command(tmp_path):
    rules, old = "A:0-30@1x1", "A:0-60@1x2"
    counts = f"in {failures(rules, 60)} of 60 runs, and the baseline in {failures(old, 60)} of 60."
    out = tmp_path / "out"
    for code, said in [
        lottery(rules, old, "-o", out),
        lottery(rules, old, "-o", out, "--resume"),
        stampede("merge", out, "-o", tmp_path / "merged"),
    ]:
        assert code == 4 and counts in said and "VIOLATION" in said, said
        assert "Fixing the open bug would settle that" in said and "examined: 1 of" in said, said
    assert lottery(rules, old, "--exit-zero")[0] == 0
    for now, expected in (rules, 1), ("", 0):
        code, said = stampede("rerun", out, "--no-shrink", node=LOTTERY, env={"RULES": now})
        assert code == expected, said


def test_a_corpus_does_not_turn_a_doubt_into_a_failure(tmp_path):
    for _ in range(2):
        code, said = lottery("A:0-30@1x1", "A:0-60@1x2", "--corpus", tmp_path, runs=20)
        assert code == 4 and "Cannot tell" in said, said


def test_a_doubt_does_not_hide_a_later_bug():
    # The hunt pauses for the first row long before the second one fails.
    code, rows = verdict("A:9-99@1x1 B:0-4@2", "A:9-99@1x2", runs=150)
    assert code == 1 and [row["status"] for row in rows if "B" in row["name"]] == ["new"], rows


def test_a_new_bug_ends_the_hunt_with_its_first_run_whatever_the_jobs():
    plain = json_of("finding", lottery("A:0-30@1", None, "--format=json")[1])
    for jobs in 1, 3:
        said = lottery("A:0-30@1", "", "--format=json", runs=100_000, jobs=jobs)[1]
        assert json_of("finding", said)["run"] == plain["run"]
        assert json_of("hunt", said)["runs"] < 1000
    code, said = lottery("A:0-30@1", "", "--format=json", "--keep-going")
    assert (code, json_of("hunt", said)["findings"]) == (1, failures("A:0-30@1", 60))


def test_only_a_sample_is_examined_and_no_limit_ends_the_hunt():
    runs = count(100, 3000)
    options = ["--keep-going", "--most-findings=5"]
    code, (row,) = verdict("A:0-45@1", "A:45-90@1", *options, runs=runs)
    assert (code, row["runs"], row["failures"]) == (0, runs, failures("A:0-45@1", runs))
    assert 0 < row["examined"] < row["failures"] / 4


def test_a_sample_does_not_excuse_a_rise():
    code, (row,) = verdict("A:0-80@1", "A:80-99@1")
    assert (code, row["status"]) == (4, "cannot-tell") and row["excused"] == row["examined"] > 0


def test_a_fix_is_not_blamed_for_the_bug_that_it_uncovers():
    code, rows = verdict("B:0-40@2x1", "A:5-99@1 B:0-40@2x1")
    assert code != 1, rows


def test_a_frequent_bug_at_varying_times_masks_both_builds_alike():
    # Both builds fail B equally often. A's first failure is early, and most of the others are late.
    rules = "B:{}-{}@1x{} A:{}-99@2 A:20-30@0"
    code, rows = verdict(rules.format(0, 20, 1, 30), rules.format(0, 20, 2, 30), runs=120)
    assert code != 1, rows


def test_the_fix_of_a_later_bug_does_not_hide_a_rise():
    code, rows = verdict("A:0-50@1", "A:97-99@1 B:5-95@2")
    assert code == 1, rows


@pytest.mark.parametrize("rules", ["A:0-80@1", "A:0-35@1"])
def test_a_rare_old_bug_does_not_excuse_a_frequent_one(rules):
    code, (row,) = verdict(rules, "A:97-99@1")
    assert (code, row["status"]) == (1, "new") and row["excused"] == row["examined"] > 0, row


def test_a_rename_with_other_timing_is_not_new(tmp_path):
    source = "import stampede\nclass Node(stampede.Node):\n    def on_start(self):\n"
    source += "        self.env.set_timer('t', 0.01)\n        self.{0}, self.ticks = {{}}, 0\n"
    source += "    def on_timer(self, timer):\n        self.ticks += 1\n"
    source += "        self.env.set_timer('t', 0.01)\n        if self.ticks == {1}:\n"
    source += "            self.{0}[0]\nstampede.serve(Node, name='t', timers=['t'])\n"
    (tmp_path / "old.py").write_text(source.format("slots", 1))
    (tmp_path / "new.py").write_text(source.format("table", 2))
    baseline = f"{COMMAND} --node {shlex.quote(python(tmp_path / 'old.py'))}"
    options = ["--runs=3", "--no-shrink", "--baseline", baseline]
    code, said = stampede(*HUNT, *options, node=python(tmp_path / "new.py"))
    assert code == 4 and "Cannot tell" in said, said

    # The failing code may have moved to any function, but it keeps the type of its exception.
    for code_of_gossip, expected in ("self.{0}[0]", 4), ("self.{0}.peers", 1):
        call = "self.gossip()\n    def gossip(self):\n        " + code_of_gossip
        (tmp_path / "new.py").write_text(source.replace("self.{0}[0]", call).format("peers", 2))
        code, said = stampede(*HUNT, *options, node=python(tmp_path / "new.py"))
        assert code == expected, said


@pytest.mark.parametrize(
    ("verdict", "expected"),
    [
        ("'the check \"log\" fails'", "old"),
        ("'the check \"vote\" fails'", "cannot-tell"),
        ("stampede.Violation('the check \"vote\" fails', kind='check')", "old"),
    ],
)
def test_without_a_kind_only_the_same_summary_excuses_a_failure(tmp_path, verdict, expected):
    source = "import stampede\nclass Node(stampede.Node):\n    ticks = 0\n"
    source += "    def on_start(self): self.env.set_timer('t', 0.01)\n"
    source += "    def on_timer(self, timer): self.ticks += 1; self.on_start()\n"
    source += "def holds(nodes): return all(one.ticks < {} for one in nodes.values()) or {}\n"
    source += "stampede.serve(Node, name='t', timers=['t'], invariants=[holds])\n"
    (tmp_path / "old.py").write_text(source.format(1, verdict.replace("vote", "log")))
    (tmp_path / "new.py").write_text(source.format(2, verdict))
    baseline = f"{COMMAND} --node {shlex.quote(python(tmp_path / 'old.py'))}"
    options = ["--runs=3", "--no-shrink", "--format=json", "--baseline", baseline]
    said = stampede(*HUNT, *options, node=python(tmp_path / "new.py"))[1]
    assert json_of("hunt", said)["baseline"][0]["status"] == expected, said


@pytest.mark.parametrize(
    ("rules", "old", "runs"),
    [
        ("A:0-30@1", "A:30-60@1", {}),
        # The old bug A ends most runs before B can fail.
        ("A:20-100@0 B:0-20@1x1", "A:20-100@0 B:0-4@1x2", {"runs": 100}),
    ],
)
@pytest.mark.nightly(keep=1)
def test_a_killed_hunt_is_undecided_until_it_is_resumed(tmp_path, rules, old, runs):
    expected = verdict(rules, old, "-o", tmp_path, **runs)
    progress = tmp_path / "progress.jsonl"
    state = json.loads(progress.read_text().splitlines()[-1]) | {"ended": False}
    state |= {"findings": 0, "recorded": 0}  # the kill came before the rows were judged
    (tmp_path / "findings.jsonl").write_text("")
    shutil.rmtree(tmp_path / "groups", ignore_errors=True)
    for row in state["conditions"]["rows"]:
        if row["failures"] > row["old_by_seed"]:
            row["status"] = "not-compared"
    progress.write_text(json.dumps(state) + "\n")
    assert json_of("hunt", stampede("status", tmp_path, "--format=json")[1])["exit_code"] == 4
    assert verdict(rules, old, "-o", tmp_path, "--resume", **runs) == expected


def test_an_interrupt_keeps_what_is_known_to_be_new():
    baseline = f"RULES= {COMMAND} --node {shlex.quote(LOTTERY)}"
    words = ["hunt", *DRAWS, "--jobs=1", "--keep-going", "--most-findings=0", "--no-shrink"]
    words += ["--for=60s", "--node", LOTTERY, "--baseline", baseline]
    env = {**os.environ, "RULES": "A:0-30@1"}
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    with subprocess.Popen([os.environ["STAMPEDE"], *words], env=env, text=True, **pipes) as hunt:
        assert "violates exception" in hunt.stderr.readline()
        hunt.send_signal(signal.SIGINT)
        said = hunt.communicate()[0]
    assert hunt.returncode == 1 and "Interrupted." in said, said


def test_rerun_can_turn_off_the_defect_of_a_start_file(tmp_path):
    usual = ["--seed=1", "--jobs=1", "--runs=8"]
    stampede("hunt", "vsr", "--defect=commit-without-quorum", *usual, "-o", tmp_path / "first")
    (story,) = tmp_path.glob("first/groups/*/story.json")
    assert stampede("hunt", story, *usual, "--no-shrink", "-o", tmp_path / "second")[0] == 1
    for words, expected in ([], 1), (["--defect=none"], 0):
        code, said = stampede("rerun", tmp_path / "second", "--no-shrink", *words)
        assert code == expected, said


def test_rerun_checks_the_fix_of_an_open_bug(tmp_path):
    rules, old = "A:0-30@1", "A:10-40@1"
    assert lottery(rules, old, "-o", tmp_path)[0] == 0
    all_, some = failures(rules, 60), failures("A:0-10@1", 60)
    for now, failing in (rules, all_), ("A:0-10@1", some), ("", 0):
        code, said = stampede("rerun", tmp_path, "--no-shrink", node=LOTTERY, env={"RULES": now})
        assert code == bool(failing) and f"had too: {failing} of {all_} still" in said, said


@pytest.mark.parametrize("command", count(["hunt"], ["hunt", "compare"]))
def test_a_baseline_must_not_load_the_sources_of_this_checkout(tmp_path, command):
    for version in "old", "new":
        (tmp_path / version / "src").mkdir(parents=True)
        (tmp_path / version / "src/rules.py").write_text("")
        source = "import rules, shared\n" + (HERE / "python/lottery.py").read_text()
        (tmp_path / version / "node.py").write_text(source)
    (tmp_path / "shared.py").write_text("")  # no version has its own
    own, of_old = (f"{tmp_path / version}/src:{tmp_path}" for version in ("new", "old"))
    for baseline, expected in [
        (f"cd ../old && {COMMAND} --node 'python3 node.py'", 2),
        (f"{COMMAND} --node 'python3 ../old/node.py'", 2),
        (f"cd ../old && PYTHONPATH={of_old} {COMMAND} --node 'python3 ../new/node.py'", 2),
        (f"cd ../old && PYTHONPATH={of_old} {COMMAND} --node 'python3 node.py'", 0),
        (f"{COMMAND} --node 'python3 node.py'", 0),
    ]:
        words = [command, *DRAWS, "--runs=1", "--jobs=1", "--baseline", baseline]
        options = {"node": "python3 node.py", "cwd": tmp_path / "new", "env": {"PYTHONPATH": own}}
        code, said = stampede(*words, **options)
        assert code == expected and ("of this checkout" in said) == (code == 2), said


@pytest.mark.parametrize(
    ("changed", "installed", "expected"),
    [
        (["src/store/rules.py"], "new", 1),
        (["src/store/rules.py", "node.py"], "new", 1),
        (["src/store/rules.py"], "old", 1),
        (["tests/rules.py", "README.md"], "new", 0),
    ],
)
def test_a_baseline_with_the_same_installed_code_excuses_nothing(
    tmp_path, changed, installed, expected
):
    source = "import store.rules\n" + (HERE / "python/lottery.py").read_text()
    for version in "old", "new":
        for name in "src/store/__init__.py", "src/store/rules.py", "tests/rules.py", "README.md":
            (tmp_path / version / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / version / name).write_text("")
        (tmp_path / version / "node.py").write_text(source)
    for name in changed:
        (tmp_path / "new" / name).write_text((tmp_path / "old" / name).read_text() + "# new\n")
    shutil.copytree(tmp_path / installed / "src", tmp_path / "site")
    baseline = f"cd ../old && {COMMAND} --node 'python3 node.py'"
    words = ["hunt", *DRAWS, "--runs=10", "--jobs=1", "--no-shrink", "--baseline", baseline]
    env = {"PYTHONPATH": str(tmp_path / "site"), "RULES": "A:0-50@1"}
    code, said = stampede(*words, node="python3 node.py", cwd=tmp_path / "new", env=env)
    assert code == expected and ("differ in store/rules.py" in said) == bool(code), said


@pytest.mark.parametrize(
    ("changed", "is_rebuilt", "expected"),
    [("log.cc", False, 1), ("log.cc", True, 0), ("README.md", False, 0), ("a_test.go", False, 0)],
)
def test_a_baseline_with_the_same_program_excuses_nothing(tmp_path, changed, is_rebuilt, expected):
    for version in "old", "new":
        (tmp_path / version).mkdir()
        shutil.copy2(os.environ["STAMPEDE"], tmp_path / version / "program")
        (tmp_path / version / changed).write_text("// " + version)
        if is_rebuilt:
            (tmp_path / version / "program").touch()
    defect = "--defect=heartbeat-truncates"
    baseline = f'f() {{ cd ../old && ./program "$@" {defect}; }}; f'
    hunt = ["hunt", "raft", defect, "--seed=1", "--runs=40", "--no-shrink", "--baseline", baseline]
    code, said = stampede(*hunt, cwd=tmp_path / "new", program=tmp_path / "new/program")
    assert code == expected and ("differ in log.cc" in said) == bool(code), said


def test_both_builds_may_share_a_copy_of_our_package(tmp_path):
    for version in "old", "new":
        shutil.copytree(ROOT / "python", tmp_path / version / "vendor")
        shutil.copy(HERE / "python/lottery.py", tmp_path / version / "node.py")
    baseline = f"cd ../old && {COMMAND} --node 'python3 node.py'"
    words = ["hunt", *DRAWS, "--runs=1", "--jobs=1", "--baseline", baseline]
    env = {"PYTHONPATH": str(tmp_path / "new/vendor")}
    code, said = stampede(*words, node="python3 node.py", cwd=tmp_path / "new", env=env)
    assert code == 0, said


def test_a_link_does_not_hide_the_sources_of_this_checkout(tmp_path):
    for version in "old", "new":
        (tmp_path / version / "src").mkdir(parents=True)
        (tmp_path / version / "src/rules.py").write_text("")
        source = "import rules\n" + (HERE / "python/lottery.py").read_text()
        (tmp_path / version / "node.py").write_text(source)
    (tmp_path / "link").symlink_to("new")
    baseline = f"cd ../old && {COMMAND} --node 'python3 node.py'"
    words = ["hunt", *DRAWS, "--runs=1", "--jobs=1", "--baseline", baseline]
    env = {"PYTHONPATH": str(tmp_path / "link/src")}
    code, said = stampede(*words, node="python3 node.py", cwd=tmp_path / "link", env=env)
    assert code == 2 and "of this checkout" in said, said


def test_old_failures_are_counted_and_named_everywhere(tmp_path):
    defect = "heartbeat-truncates"
    hunt = ["hunt", "raft", "--defect", defect, "--seed", 1, "--runs", 40, "--no-shrink"]
    failing = json_of("hunt", stampede(*hunt, "--keep-going", "--format=json")[1])["findings"]
    assert 1 < failing < 40
    for shard in 0, 1:
        options = ["--shard", f"{shard}/2", "-o", tmp_path / f"shards/{shard}"]
        code, said = stampede(*hunt, "--baseline", planted(defect), *options)
        assert code == 0 and "can mask a new bug" in said, said
    code, said = stampede(*hunt, "--baseline", COMMAND, *options, "--resume")
    assert code == 2 and "build" in said, said
    for command in ["status"], ["merge", "-o", tmp_path / "merged"]:
        code, said = stampede(*command, tmp_path / "shards")
        assert code == 0 and f"{failing} runs ({failing / 40:.0%}) ended in old failures" in said, (
            said
        )
    code, said = stampede(*hunt, "--baseline", planted(defect), "--format=junit")
    names = [case.get("name") for case in ET.fromstring(said).iter("testcase")]
    assert code == 0 and any(name.startswith("old failure copies") for name in names), said


def test_a_new_bug_is_not_excused_and_shows_the_first_difference():
    # Both bugs violate one invariant, and the old one has the shorter scenario.
    code, said = jobs(
        *HUNT, "--runs=1..2", "--shrink-runs=150", "--format=json", bug="late,twice", old="late"
    )
    assert code == 4, said  # one run says nothing about rates
    first = json_of("finding", said)["first_difference"]
    assert (first["role"], first["input_type"], first["what"]) == ("broker", "Done", "now writes")


@pytest.mark.parametrize("edit", count(["type"], ["type", "ping", "slower"]))
def test_a_harmless_edit_leaves_an_old_failure_old(edit):
    code, said = jobs(*HUNT, "--runs=3..6", "--no-shrink", bug="late", edit=edit, old="late")
    assert code == 0 and "ended in old failures" in said, said


def test_a_bug_in_place_of_a_fixed_one_is_not_old():
    code, said = jobs(*HUNT, "--runs=10", "--no-shrink", bug="skips", old="late")
    assert code in (1, 4) and "VIOLATION" in said, said


def test_a_failure_keeps_its_row_when_its_line_moves(tmp_path):
    source = "import stampede\nclass Node(stampede.Node):\n    def on_start(self):\n"
    source += "        self.env.set_timer('t', 0.01)\n        self.ticks = 0\n"
    source += "    def on_timer(self, timer):\n        self.ticks += 1\n"
    source += "        self.env.set_timer('t', 0.01)\n        {}\n"
    source += "stampede.serve(Node, name='t', timers=['t'])\n"
    for name, code in (
        ("old", "if self.ticks == 1: \n         assert 1 > 2"),
        ("moved", "pass\n        if self.ticks == 2: \n         assert 1 > 2"),
        ("other", "if self.ticks == 2: \n         assert 2 > 3"),
    ):
        (tmp_path / f"{name}.py").write_text(source.format(code))
    baseline = f"{COMMAND} --node {shlex.quote(python(tmp_path / 'old.py'))}"
    for name, expected in ("moved", "old"), ("other", "cannot-tell"):
        options = ["--runs=3", "--no-shrink", "--format=json", "--baseline", baseline]
        said = stampede(*HUNT, *options, node=python(tmp_path / f"{name}.py"))[1]
        assert json_of("hunt", said)["baseline"][0]["status"] == expected, said


def test_a_run_that_ends_its_process_can_be_old():
    hunt = [*HUNT, "--runs=3..6", "--no-shrink"]
    code, said = jobs(*hunt, bug="exits", old="exits")
    assert code == 0 and "ended in old failures" in said, said


@pytest.mark.parametrize(("rules", "runs"), [("A:0-100@1", 3), ("A:0-98@1", 60)])
def test_a_hunt_whose_runs_nearly_all_end_in_old_failures_is_undecided(rules, runs):
    code, said = lottery(rules, rules, runs=runs)
    assert code == 4 and f"ended {failures(rules, runs)} of {runs} runs" in said, said


@pytest.mark.parametrize(
    "command", [["hunt", "--runs=1"], ["compare", "--runs=1"], ["run", "x.json"]]
)
def test_a_baseline_that_cannot_be_used_is_an_error(command):
    for baseline, why in [
        ("no-such-program", "not found"),
        ("true", "exited with code 0 without an answer"),
        ("sh -c 'echo out of luck >&2; kill -9 $$'", "out of luck"),
        (f"{COMMAND} --node {shlex.quote(NODE)}", "another protocol"),
    ]:
        code, said = stampede(*command, "--baseline", baseline)
        assert code == 2 and why in said, said


def test_a_baseline_that_fails_later_excuses_nothing(tmp_path):
    once = f"mkdir {shlex.quote(str(tmp_path / 'started'))} && {planted('heartbeat-truncates')}"
    hunt = ["hunt", "raft", "--defect=heartbeat-truncates", "--seed=1", "--runs=40", "--no-shrink"]
    code, said = stampede(*hunt, "--baseline", f'g() {{ {once} "$@"; }}; g')
    assert code == 1 and "The baseline failed" in said, said


@pytest.mark.parametrize(
    "baseline",
    [
        "echo 'stampede-build 99.0' #",
        f"""f() {{ {COMMAND} "$@" | sed -u 's/requests 4/requests 3/'; }}; f""",
    ],
)
def test_another_version_excuses_nothing(baseline):
    hunt = ["hunt", "raft", "--seed=1", "--no-shrink", "--baseline", baseline]
    for options, expected in (["--runs=2"], 0), (["--runs=40", "--defect=heartbeat-truncates"], 1):
        code, said = stampede(*hunt, *options)
        assert code == expected and "No failure is suppressed" in said, said
    assert stampede("compare", "--baseline", baseline)[0] == 2


@pytest.fixture(scope="module")
def found(tmp_path_factory):
    """A directory with the finding of `twice`, as a saved test and in a corpus."""
    folder = tmp_path_factory.mktemp("found")
    hunt = [*HUNT, "--runs=10..11", "--shrink-runs=300", "--corpus=corpus", "--out=out"]
    assert jobs(*hunt, bug="twice", cwd=folder)[0] == 1
    story = next(folder.glob("out/groups/*/story.json"))
    assert jobs("save", story, "--name=twice", bug="twice", cwd=folder)[0] == 0
    return folder


def test_run_excuses_the_search_but_never_the_saved_steps(tmp_path):
    fixed, still_open = "acknowledges-whole-log", "heartbeat-truncates"  # of one invariant
    hunt = ["hunt", "raft", "--defect", fixed, "--seed=1", "--out", tmp_path]
    assert stampede(*hunt)[0] == 1
    saved = json.loads(next(tmp_path.glob("groups/*/story.json")).read_text()) | {"expect": "pass"}

    def run(defect, baseline):
        (tmp_path / "test.json").write_text(json.dumps(saved | {"defect": defect}))
        return stampede("run", tmp_path / "test.json", "--search=near", "--baseline", baseline)

    assert run(fixed, planted(fixed))[0] == 1
    assert run(still_open, COMMAND)[0] == 1
    code, said = run(still_open, planted(still_open))
    assert code == 0 and "Old failure, which the baseline has too" in said, said


def test_a_corpus_never_excuses_the_return_of_a_fixed_bug(found, tmp_path):
    corpus = shutil.copytree(found / "corpus", tmp_path / "corpus")
    hunt = [*HUNT, "--corpus", corpus, "--allow-known"]
    code, said = jobs(*hunt, "--runs=10..11", "--shrink-runs=300", bug="twice")
    assert code == 1 and "suppresses no random run" in said and "--baseline" in said, said
    assert jobs(*hunt, "--runs=0", bug="twice")[0] == 0
    code, said = jobs(*hunt, "--runs=0", bug="twice", old="twice")
    assert code == 0 and "as on the baseline" in said, said
    if count(False, True):
        assert jobs(*hunt, "--runs=0", bug="twice", old="")[0] == 1
    assert jobs(*hunt, "--runs=0")[0] == 0
    code, said = jobs(*hunt, "--runs=0", bug="twice")
    assert code == 1 and "fails again" in said, said
    assert jobs(*hunt, "--runs=0", bug="twice", old="twice")[0] == 1


def git(folder, *words):
    user = ["-c", "user.name=test", "-c", "user.email=test@example.com"]
    env = {**os.environ, "PATH": f"{Path(os.environ['STAMPEDE']).parent}:{os.environ['PATH']}"}
    return subprocess.check_output(["git", *user, *words], cwd=folder, env=env, text=True)


def bisect(folder, found, good):
    """Follows the manual, and returns the subject of the commit that it blames."""
    script = re.search(r"git bisect run sh -c '(.*?)'", (ROOT / "docs/ci.md").read_text(), re.S)[1]
    run = f"stampede run --node 'python3 jobs.py' {found}/scenarios/twice.json"
    script = re.sub(r"build/my-log run \S+json", run, script.replace("cmake --build build", "true"))
    (folder / "good.py").write_text(git(folder, "show", f"{good}:jobs.py"))
    git(folder, "bisect", "start", "HEAD", good)
    baseline = ["--baseline", "stampede --node 'python3 good.py'"]
    git(folder, "bisect", "run", "sh", "-c", script, "sh", *baseline)
    return git(folder, "log", "-1", "--format=%s", "refs/bisect/bad")


def test_git_bisect_finds_the_commit_with_the_bug(found, tmp_path):
    source = (HERE / "python/jobs.py").read_text()
    buggy = source.replace('os.environ.get("BUG", "")', '"twice"')
    git(tmp_path, "init", "-q")
    versions = [source, source + "#\n", "does not build(", source + "##\n", buggy, buggy + "#\n"]
    for number, text in enumerate(versions):
        (tmp_path / "jobs.py").write_text(text)
        git(tmp_path, "add", "jobs.py")
        git(tmp_path, "commit", "-qm", f"version {number}")
    assert bisect(tmp_path, found, "HEAD~5") == "version 4\n"


def test_git_bisect_does_not_blame_another_bug_of_the_invariant(found, tmp_path):
    source = (HERE / "python/jobs.py").read_text()
    git(tmp_path, "init", "-q")
    for number, bugs in enumerate(["skips", "skips", "skips,twice", "skips,twice"]):
        text = source.replace('os.environ.get("BUG", "")', repr(bugs)) + "#" * number
        (tmp_path / "jobs.py").write_text(text)
        git(tmp_path, "add", "jobs.py")
        git(tmp_path, "commit", "-qm", f"version {number}")
    assert bisect(tmp_path, found, "HEAD~3") == "version 2\n"


def test_compare_finds_nothing_between_equal_builds():
    code, said = stampede("compare", "vsr", "--runs=50", "--baseline", COMMAND)
    assert code == 0 and "50 runs are identical" in said and "no run has reached it" in said, said
    assert stampede("compare", "vsr", "--runs=0", "--baseline", COMMAND)[0] == 4


def test_compare_names_what_a_defect_changes(tmp_path):
    options = ["--defect=restart-forgets-the-lease", "--runs=20", "--seed=2", "-o", tmp_path]
    code, said = stampede("compare", "raft", *options, "--baseline", COMMAND)
    assert code == 1, said
    assert re.search(r"replica, on boot: no longer sets the timer `silence`; \d+ of 20 runs", said)
    assert "can hide a rare one" in said
    (scenario,) = tmp_path.glob("*.json")
    assert len(json.loads(scenario.read_text())["steps"]) <= 6
    # `diff` leads with the same difference.
    fixed = tmp_path / "fixed.json"
    fixed.write_text(json.dumps(json.loads(scenario.read_text()) | {"defect": ""}))
    for file, expected in (fixed, 1), (scenario, 0):
        assert stampede("run", file, "--trace", file.with_suffix(".jsonl"))[0] == expected
    said = stampede("diff", fixed.with_suffix(".jsonl"), scenario.with_suffix(".jsonl"))[1]
    assert said.splitlines()[2].endswith("replica, on boot: no longer sets the timer `silence`"), (
        said
    )


@pytest.mark.parametrize(("edit", "only"), [("type", []), ("field", ["Done.worker"])])
def test_a_new_type_or_field_is_no_difference(edit, only):
    code, said = jobs("compare", *SHORT, "--runs=4", "--format=json", edit=edit, old="")
    result = json_of("compare", said)
    assert (code, result["identical"], result["only_this_build"]) == (0, 4, only), said
    assert result["is_abridged"] is False


def test_compare_examines_enough_runs_of_a_group_and_still_sees_a_rare_one():
    common, rare = "A:0-70@1", "B:97-100@0"
    baseline = f"RULES= {COMMAND} --node {shlex.quote(LOTTERY)}"
    words = ["compare", *DRAWS, "--runs=150", "--jobs=1", "--scenarios=0", "--format=json"]
    said = stampede(
        *words, "--baseline", baseline, node=LOTTERY, env={"RULES": f"{common} {rare}"}
    )[1]
    groups = [(one["runs"], one["examined"]) for one in json_of("compare", said)["differences"]]
    assert groups == [(failures(common, 150), 20), (failures(rare, 150),) * 2]


def test_the_scenario_of_a_difference_fails_on_the_baseline(tmp_path):
    compare = ["compare", *SHORT, "--runs=1"]
    code, said = jobs(*compare, "-o", tmp_path, edit="ping", old="")
    assert code == 1 and "worker, on poll: now sends `Ping`; 1 of 1 run" in said, said
    assert "later commits can break it" in said and " test" not in said, said
    assert jobs("run", tmp_path, edit="ping")[0] == 0
    assert jobs("run", tmp_path, edit="type")[0] == 1
    code, said = jobs(*compare, "--ignore=Ping,Pong", edit="ping", old="")
    assert code == 0 and "--ignore Pong applied to no difference" in said, said
