"""`--baseline` and `compare` tell what a change has done: docs/ci.md."""

import json
import os
import re
import shlex
import shutil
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


def test_a_new_bug_stays_new_and_shows_the_first_difference():
    # Both bugs violate one invariant, and the old one has the shorter scenario.
    code, said = jobs(
        *HUNT, "--runs=1..2", "--shrink-runs=150", "--format=json", bug="late,twice", old="late"
    )
    assert code == 1, said
    first = json_of("finding", said)["first_difference"]
    assert (first["role"], first["input_type"], first["what"]) == ("broker", "Done", "now writes")


@pytest.mark.parametrize("edit", count(["type"], ["type", "ping", "slower"]))
def test_a_harmless_edit_leaves_an_old_failure_old(edit):
    code, said = jobs(*HUNT, "--runs=3..6", "--no-shrink", bug="late", edit=edit, old="late")
    assert code == 0 and "ended in old failures" in said, said


def test_a_bug_in_place_of_a_fixed_one_is_new():
    hunt = [*HUNT, "--runs=5..6", "--no-shrink"]
    assert jobs(*hunt, bug="late")[0] == 1
    code, said = jobs(*hunt, bug="skips", old="late")
    assert code == 1, said


def test_a_failure_keeps_its_kind_when_its_line_moves(tmp_path):
    source = "import stampede\nclass Node(stampede.Node):\n    def on_start(self):\n        {}\n"
    source += "stampede.serve(Node, name='t')\n"
    for name, code in (
        ("old", "assert 1 > 2"),
        ("moved", "pass\n        assert 1 > 2"),
        ("other", "assert 2 > 3"),
    ):
        (tmp_path / f"{name}.py").write_text(source.format(code))
    baseline = f"{COMMAND} --node {shlex.quote(python(tmp_path / 'old.py'))}"
    for name, expected in ("moved", 0), ("other", 1):
        options = ["--runs=1", "--no-shrink", "--baseline", baseline]
        code, said = stampede(*HUNT, *options, node=python(tmp_path / f"{name}.py"))
        assert code == expected, said


def test_a_run_that_ends_its_process_can_be_old():
    hunt = [*HUNT, "--runs=4..5", "--no-shrink"]
    code, said = jobs(*hunt, bug="exits", old="exits")
    assert code == 0 and "ended in old failures" in said, said


def test_a_hunt_whose_runs_all_end_in_old_failures_is_undecided(tmp_path):
    (tmp_path / "node.py").write_text(
        "import stampede\n"
        "class Node(stampede.Node):\n"
        "    def on_start(self): raise KeyError\n"
        "stampede.serve(Node, name='t')\n"
    )
    node = python(tmp_path / "node.py")
    baseline = f"{COMMAND} --node {shlex.quote(node)}"
    code, said = stampede(
        "hunt", "--runs=100", "--jobs=1", "--repeat-every=0", "--baseline", baseline, node=node
    )
    assert code == 4 and "Old failures ended every run" in said, said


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
        """f() { [ "$1" = hunt ] && echo '  --keep-going'; }; f""",  # from before baselines
    ],
)
def test_another_version_excuses_nothing(baseline):
    hunt = ["hunt", "raft", "--seed=1", "--no-shrink", "--baseline", baseline]
    for options, expected in (["--runs=2"], 0), (["--runs=40", "--defect=heartbeat-truncates"], 1):
        code, said = stampede(*hunt, *options)
        assert code == expected and "No failure is excused" in said, said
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
    hunt = ["hunt", "raft", "--defect", fixed, "--seed=1", "--shrink-runs=500", "--out", tmp_path]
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
    assert code == 0 and "by a guess" in said and "--baseline" in said, said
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


def test_git_bisect_finds_the_commit_with_the_bug(found, tmp_path):
    source = (HERE / "python/jobs.py").read_text()
    buggy = source.replace('os.environ.get("BUG", "")', '"twice"')
    git(tmp_path, "init", "-q")
    versions = [source, source + "#\n", "does not build(", source + "##\n", buggy, buggy + "#\n"]
    for number, text in enumerate(versions):
        (tmp_path / "jobs.py").write_text(text)
        git(tmp_path, "add", "jobs.py")
        git(tmp_path, "commit", "-qm", f"version {number}")
    script = re.search(r"git bisect run sh -c '(.*?)'", (ROOT / "docs/ci.md").read_text(), re.S)[1]
    run = f"stampede run --search=none --node 'python3 jobs.py' {found}/scenarios/twice.json"
    script = re.sub(r"build/my-log run \S+json", run, script.replace("cmake --build build", "true"))
    git(tmp_path, "bisect", "start", "HEAD", "HEAD~5")
    git(tmp_path, "bisect", "run", "sh", "-c", script)
    assert git(tmp_path, "log", "-1", "--format=%s", "refs/bisect/bad") == "version 4\n"


def test_the_script_of_a_new_project_fails_only_for_a_new_bug(tmp_path):
    assert stampede("new", "store", "--language=python", cwd=tmp_path)[0] == 0
    project = tmp_path / "store"
    git(project, "init", "-q")
    git(project, "add", ".")
    git(project, "commit", "-qm", "first")
    env = {
        "PATH": f"{Path(os.environ['STAMPEDE']).parent}:{os.environ['PATH']}",
        "STAMPEDE_RUNS": "1",
    }

    def check():
        command = ["sh", "pull-request.sh", "HEAD"]
        return subprocess.run(command, cwd=project, env=env, capture_output=True, text=True)

    if count(False, True):
        done = check()
        assert done.returncode == 0 and "1 run is identical" in done.stdout, done.stdout
    shutil.rmtree(project / "scenarios")
    node = project / "node.py"
    node.write_text(node.read_text().replace("self.log: list[Request] = []", "raise KeyError"))
    done = check()
    assert done.returncode == 1 and "First difference from the baseline" in done.stdout, done.stdout


def test_compare_finds_nothing_between_equal_builds():
    code, said = stampede("compare", "vsr", "--runs=50", "--baseline", COMMAND)
    assert code == 0 and "50 runs are identical" in said and "no run has reached it" in said, said
    assert stampede("compare", "vsr", "--runs=0", "--baseline", COMMAND)[0] == 4


def test_compare_names_what_a_defect_changes(tmp_path):
    options = ["--defect=restart-forgets-the-lease", "--runs=20", "-o", tmp_path]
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


def test_the_scenario_of_a_difference_tests_the_new_behavior(tmp_path):
    compare = ["compare", *SHORT, "--runs=1"]
    code, said = jobs(*compare, "-o", tmp_path, edit="ping", old="")
    assert code == 1 and "worker, on poll: now sends `Ping`; 1 of 1 run" in said, said
    assert jobs("run", tmp_path, edit="ping")[0] == 0
    assert jobs("run", tmp_path, edit="type")[0] == 1
    code, said = jobs(*compare, "--ignore=Ping,Pong", edit="ping", old="")
    assert code == 0 and "--ignore Pong applied to no difference" in said, said
