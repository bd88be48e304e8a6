"""Default hunts do what is ordinary in life, and go on until the damage shows."""

import json
import os
import shlex
import subprocess
import sys

import pytest

from conftest import ROOT, count, hunt, program_of_cases, python, stampede

ALONE = ["--replicas", 1]
THREE = ["--replicas", 3]
LOSSES = ["--strategy", "losses"]
CALM = [*THREE, "--faults", "none"]
# The system, its bug, the violation, what the finding says, the runs that find it, and options.
BUGS = [
    ("mutex", "never-expires", "progress", "never granted again", 100, ALONE),
    ("leaseless-mutex", "never-releases", "progress", "has released it", 200, ALONE),
    ("mutex", "never-writes", "progress", "each write is refused", 200, ALONE),
    ("mutex", "never-releases", "progress", "each release is refused", 200, ALONE),
    ("bag", "rebuilds", "convergence", "then lose a write again", 200, THREE),
    ("counter", "wraps", "linearizability", "is not linearizable", 30, ALONE),
    ("cell", "first-wins", "convergence", "still has", 30, THREE),
    ("cell", "version-stops", "convergence", "still has", 100, THREE),
    ("bag", "answers-alone", "convergence", "will never run again", 100, THREE),
    ("bag", "copy-in-memory", "convergence", "will never run again", 400, THREE),
    ("bag", "acknowledges-first", "convergence", "will never run again", 100, [*THREE, *LOSSES]),
    ("bag-of-five", "", "convergence", "will never run again", 100, ["--replicas", 5, *LOSSES]),
    ("bag", "expires", "convergence", "lacks", 200, THREE),
    ("queue", "never-deletes", "progress", "never drains", 30, ALONE),
    ("ids", "wraps", "unique-ids", "repeats an id", 150, THREE),
    ("ids", "trusts-clock", "unique-ids", "repeats an id", 150, THREE),
    ("shards", "one-is-stuck", "progress", "cas k1", 60, THREE),
    ("shards", "skips-known-values", "linearizability", " returned ", 60, THREE),
    ("shards", "executes-and-refuses", "failed-operations", "refused by every", 30, THREE),
    ("idle", "elects", "stability", "no fault is being injected", 30, CALM),
    ("idle", "differs", "convergence", "agree only for a while", 30, CALM),
    ("idle", "flaps", "all-are-well", "does not stay true", 30, CALM),
    ("terms", "tells-first", "durable-term", "starts again in term", 100, THREE),
    ("terms", "tells-first-in-a-term", "durable-term", "starts again in term", 100, THREE),
    ("terms", "tells-first-in-a-view", "durable-term", "starts again in term", 100, THREE),
    ("formats", "reads-only-the-previous", "exception", "format of the disk", 200, THREE),
]


def system(*words):
    return python("exam.py", *words)


def hunt_until(node, runs, *options):
    return hunt(node, "--no-shrink", "--repeat-every", 0, *options, runs=runs)


@pytest.mark.parametrize(("name", "bug", "violation", "text", "runs", "options"), BUGS)
@pytest.mark.nightly(keep=10)
def test_a_default_hunt_finds(name, bug, violation, text, runs, options, tmp_path):
    node = system(name, bug)
    code, said = hunt_until(node, runs, *options)
    assert code == 1 and f"VIOLATION {violation}\n" in said and text in said, said
    # Both files of the finding repeat it.
    scenario, trace = tmp_path / "found.json", tmp_path / "found.jsonl"
    replay = shlex.split(said.split("Replay it:")[1].splitlines()[0])[1:]
    assert stampede(*replay, "--scenario", scenario, "--trace", trace)[0] == 1
    code, said = stampede("run", scenario, node=node)
    assert code == 0, said
    code, said = stampede("replay", trace, node=node)
    assert code == 1 and text in said, said


@pytest.mark.parametrize(
    ("words", "options"),
    [
        (["mutex"], ALONE),
        (["mutex", "hears-late"], ALONE),
        (["mutex", "releases-first"], ALONE),
        (["bag", "reloads-once"], ["--replicas", 5, "--faults", "none"]),
        (["slow-mutex"], ALONE),
        (["leaseless-mutex"], ALONE),
        (["cell"], THREE),
        (["cell", "by-clock"], THREE),
        (["bag"], THREE),
        (["queue"], ALONE),
        (["ids"], THREE),
        (["ids-without-jumps", "trusts-clock"], THREE),
        (["shards"], THREE),
        (["distinct-shards", "skips-known-values"], THREE),
        (["idle"], THREE),
        (["terms"], THREE),
        (["terms", "reports-last"], THREE),
        (["terms", "greets-first-with-its-term"], THREE),
        (["formats"], THREE),
    ],
)
def test_a_correct_system_passes(words, options):
    code, said = hunt_until(system(*words), count(60, 1000), *options)
    assert code == 0, said


@pytest.mark.parametrize(
    "variant",
    [
        "greets-first",
        "greets-first-with-a-number",
        "tells-first-in-a-number",
        "tells-first-in-a-ballot",
        "tells-first-in-bytes",
        "tells-first-in-described-bytes",
        "tells-first-and-reports-last",
    ],
)
def test_durable_term_is_undecided_if_it_depends_on_the_term_of_a_message(variant):
    node = system("terms", variant)
    code, said = hunt_until(node, 40, *THREE)
    assert code == 4 and "durable-term cannot tell the term of" in said, said
    replay = shlex.split(said.split("Replay it:")[1].splitlines()[0])[1:]
    assert stampede(*replay, "--log=debug")[0] == 4
    # Without a restart, both terms give the same result.
    code, said = hunt_until(node, 3, *CALM)
    assert code == 0 and "cannot tell" not in said, said


def test_rerun_is_undecided_if_the_term_of_a_message_has_become_unclear(tmp_path):
    assert hunt_until(system("terms", "tells-first-in-a-term"), 100, *THREE, "-o", tmp_path)[0] == 1
    code, said = stampede("rerun", tmp_path, node=system("terms", "tells-first-in-a-ballot"))
    assert code == 4 and "cannot tell the term" in said, said


@pytest.mark.parametrize(
    ("words", "part", "options"),
    [
        (["cell", "first-wins"], "exam-writes", THREE),
        (["idle", "differs"], "exam-rest", CALM),
        (["idle", "flaps"], "exam", CALM),
        (["idle", "differs"], "post-recovery-idle", CALM),
        (["idle", "flaps"], "post-recovery", CALM),
        (["mutex", "never-expires"], "exam-answers", ALONE),
    ],
)
def test_a_part_of_the_exam_can_be_disabled_and_the_summary_says_so(words, part, options):
    code, said = hunt_until(system(*words), 30, *options, "--disable", part)
    assert code == 0 and f"Not checked: {part}." in said and "has no effect" not in said, said


def test_a_shrunk_scenario_upgrades_as_hunts_do(tmp_path):
    options = *ALONE, "--shrink-for", "60s", "--out", tmp_path / "out"
    assert hunt(system("migrating"), *options, runs=200)[0] == 1
    (story,) = tmp_path.glob("out/groups/*/story.json")
    steps = json.loads(story.read_text())["steps"]
    assert [step["version"] for step in steps if step.get("upgrade") == "r0"] == [2, 3], steps


def test_clients_rest_in_some_outages():
    code, said = hunt_until(
        system("bag"), 12, *THREE, "--strategy", "outages", "--require", "pause"
    )
    assert code == 0, said


def test_the_exam_asks_only_for_the_operations_of_a_chosen_mix():
    node = system("shards", "one-is-stuck")
    code, said = hunt_until(node, 60, *THREE, "--mix", "read=1,write=1")
    assert code == 0, said


@pytest.mark.parametrize(
    ("keys", "holds"),
    [
        ({"expect": "pass"}, True),
        ({"expect": "pass", "post_recovery": True}, False),
        ({"expect": "pass", "post_recovery": {"operations": ["read", "write"]}}, True),
        ({"expect": {"violation": "progress"}}, True),
        ({"expect": {"violation": "progress"}, "post_recovery": False}, False),
    ],
)
def test_a_scenario_has_the_exam_if_it_asks_or_expects_a_violation(keys, holds, tmp_path):
    steps = [{"crash": "r0", "for": "50ms"}, {"settle": True}]
    scenario = {"version": 2, "protocol": "t", "cluster": {"replicas": 2}, "steps": steps}
    (tmp_path / "s.json").write_text(json.dumps(scenario | keys))
    code, said = stampede("run", tmp_path / "s.json", node=system("shards", "one-is-stuck"))
    assert code == (0 if holds else 1), said


@pytest.mark.parametrize(("timeouts", "code"), [(10, 0), (250, 1)])
def test_the_writes_of_the_exam_do_not_hide_a_value_that_has_expired(timeouts, code, tmp_path):
    steps = [{"invoke": {"type": "write", "value": 7}}, {"settle": True}]
    scenario = {
        "version": 2,
        "protocol": "t",
        "steps": steps,
        "post_recovery": {"timeouts": timeouts},
    }
    (tmp_path / "s.json").write_text(json.dumps(scenario | {"expect": "pass"}))
    outcome = stampede("run", tmp_path / "s.json", node=system("cell", "expires"))
    assert outcome[0] == code, outcome[1]


def test_a_hunt_from_given_disks_says_that_it_cannot_judge_answers(tmp_path):
    disks = {"r0": {"records": {"kept": json.dumps([["k0", 7777]])}}}
    scenario = {"version": 2, "protocol": "t", "cluster": {"replicas": 2}, "disks": disks}
    scenario |= {"steps": [{"run": "10ms"}], "expect": "pass"}
    (tmp_path / "s.json").write_text(json.dumps(scenario))
    code, said = hunt(system("shards"), tmp_path / "s.json", "--no-shrink")
    assert code == 0 and "Not checked: linearizability." in said, said


def test_find_refuses_a_defect_that_its_finding_does_not_need(tmp_path):
    (tmp_path / "node.py").write_text(
        program_of_cases("", {"idle": "assert self.ticks < 3"}).replace(
            "if self.env.is_planted(name)", ""
        )
    )
    test = "import stampede; stampede.find('node.py', '--no-shrink', defect='idle', runs=5)"
    package = {**os.environ, "PYTHONPATH": str(ROOT / "python")}
    done = subprocess.run(
        [sys.executable, "-c", test], cwd=tmp_path, env=package, capture_output=True, text=True
    )
    assert "does not need the planted defect" in done.stderr, done.stderr


def test_a_shrunk_scenario_shows_the_operations_that_the_exam_made(tmp_path):
    steps = [{"crash": "r0"}, {"restart": "r0"}, {"settle": True}]
    scenario = {
        "version": 3,
        "protocol": "t",
        "post_recovery": True,
        "steps": steps,
        "expect": "pass",
    }
    file, shrunk = tmp_path / "exam.json", tmp_path / "shrunk.json"
    file.write_text(json.dumps(scenario))
    code, said = stampede("shrink", file, "-o", shrunk, node=system("shards", "one-is-stuck"))
    assert code == 1, said
    (asked,) = (step for step in json.loads(shrunk.read_text())["steps"] if "invoke" in step)
    assert "cas" in str(asked) and "k1" in str(asked)
