"""The end of a scenario shows what came of its steps."""

import json
import random
import re
from xml.etree import ElementTree

import pytest
from test_step_effects import DONE, HEAL, PUT, SETTLE, SPLIT, run  # noqa: F401

from conftest import count, python, stampede

RANDOM = {"cluster": {"clients": 2}, "workload": {}, "random": {"steps": 5000}}
# The protocol, its defect, and steps that used to pass with it.
BLIND = {
    "unanswered": ("raft", "pre-candidate-keeps-its-leader", [PUT, DONE, {"crash": "r0"}, PUT]),
    "heal": ("vsr", "never-catches-up", [SPLIT, PUT, DONE, HEAL]),
    "heal of links": ("vsr", "never-catches-up", [{"cut": "*->r2"}, PUT, DONE, {"heal": "*->r2"}]),
    "for": ("vsr", "never-catches-up", [SPLIT | {"for": "30ms"}, PUT, DONE]),
    "check after heal": (
        "vsr",
        "never-catches-up",
        [SPLIT, PUT, DONE, HEAL, {"check": "r0 is primary"}],
    ),
}


@pytest.mark.parametrize("case", BLIND)
def test_a_bug_after_the_last_step_fails_version_3_and_warns_before(run, case, tmp_path):  # noqa: F811
    protocol, defect, steps = BLIND[case]
    assert run(steps, protocol=protocol)["passed"]
    broken = {"protocol": protocol, "defect": defect}
    assert '"stops_midway": true' in run(steps, **broken)["failure"]
    assert run(steps, **broken, stops_midway=True)["passed"]
    old = run(steps, **broken, version=2)
    assert old["passed"] and "if the run goes on" in str(old["warnings"])
    assert "if the run goes on" not in str(run(steps, protocol=protocol, version=2))
    assert '"stops_midway": false' in run(steps, **broken, version=None)["failure"]
    assert stampede("replay", tmp_path / "s.json")[0] == 1
    assert stampede("hunt", tmp_path / "s.json", "--runs=3", "--seed=1", "--no-shrink")[0] in (1, 4)
    shrunk = stampede("shrink", tmp_path / "s.json", "--shrink-runs=20", cwd=tmp_path)[1]
    assert '"expect": {"violation"' in shrunk, shrunk
    assert run(steps, **broken, version=None, stops_midway=True)["passed"]
    exact = run(steps, **broken, ends_exactly=True)
    assert exact["passed"] and exact["steps"] == old["steps"] and "warnings" not in exact


@pytest.mark.parametrize("steps", [[SETTLE], [{"run": "1ms"}]])
def test_the_end_waits_for_random_faults(run, steps):  # noqa: F811
    keys = RANDOM | {"protocol": "raft"}
    assert run(steps, **keys)["steps"] >= 5000 > run(steps, **keys, stops_midway=True)["steps"]
    assert run(steps, "--runs=50", **keys, defect="votes-without-comparing-logs")["code"] == 1


@pytest.mark.parametrize("case", ["unanswered", "heal", "for"])
def test_a_failure_after_the_last_step_survives_shrinking(run, tmp_path, case):  # noqa: F811
    protocol, defect, steps = BLIND[case]
    run(steps, protocol=protocol, defect=defect)
    stampede("shrink", "s.json", "-o", "shrunk.json", "--shrink-runs=200", cwd=tmp_path)
    code, said = stampede("replay", "shrunk.json", cwd=tmp_path)
    assert code == 1 and "VIOLATION" in said, said


def test_responses_after_the_last_step_count(run):  # noqa: F811
    def asking(expected):
        get = {"invoke": "get x", "answers": expected}
        return run([{"cut": "c0->*"}, PUT, get, {"run": "20ms"}, HEAL], protocol="raft")

    assert asking("1")["passed"] and "answer" in asking("2")["failure"]


def test_a_hunt_from_a_file_begins_before_its_ending(run, tmp_path):  # noqa: F811
    run([SPLIT, PUT, DONE, HEAL])
    said = stampede("hunt", "s.json", "--runs=20", "--seed=1", "--format=json", cwd=tmp_path)[1]
    hunt = json.loads(said[said.index("{") :])["hunt"]
    assert sum(one["runs"] for one in hunt["faults"].values()) > 20


def test_a_never_ends_with_the_file(run):  # noqa: F811
    steps = [{"never": "r1 is primary"}, PUT, DONE, {"crash": "r0"}, {"restart": "r0"}]
    assert run(steps)["passed"] and not run([*steps, SETTLE])["passed"]


def test_a_correct_protocol_passes_whatever_the_file_ends_with(tmp_path):
    draw = random.Random(1)

    def step():
        node, other = draw.sample(["r0", "r1", "r2", "c0"], 2)
        return {"optional": True} | draw.choice(
            [
                {"invoke": "put x 1"},
                {"cut": f"{node}->{other}"},
                {"partition": [[node], [other]], "for": "50ms"},
                {"pause": node},
                {"slow-node": node, "by": "2s"},
                {"crash": node, "loss": draw.choice(["unsynced", "everything"])},
                {"restart": node},
                HEAL,
            ]
        )

    for number in range(count(150, 3000)):
        steps = [PUT, DONE, *(step() for _ in range(draw.randint(1, 6)))]
        file = {"version": 3, "protocol": draw.choice(["vsr", "raft", "abd"]), "steps": steps}
        for name, more in [("ends", {}), ("stops", {"stops_midway": True})]:
            text = json.dumps(file | more | {"expect": "pass"})
            (tmp_path / f"{number}.{name}.json").write_text(text)
    said = stampede("run", tmp_path, "--format=json", "--in-process")[1]
    results = {one["file"]: one for one in map(json.loads, re.findall(r"^{.*", said, re.M))}
    pairs = [(one, results[name.replace(".ends.", ".stops.")]) for name, one in results.items()]
    assert [ends for ends, stops in pairs if stops["passed"] and not ends["passed"]] == []
    assert sum(ends["steps"] > stops["steps"] for ends, stops in pairs) > len(pairs) / 8


WRITE, READ = {"invoke": {"type": "write", "value": 7}}, {"invoke": {"type": "read"}}


def run_on_cell(folder, bug, files):
    """Returns the failure, or None, of each file."""
    folder.mkdir()
    for number, keys in enumerate(files):
        usual = {"version": 3, "protocol": "cell", "expect": "pass"}
        (folder / f"{number}.json").write_text(json.dumps(usual | keys))
    options = "--format=json", "--in-process", "--jobs=1"
    said = stampede("run", folder, *options, node=python("cell.py", bug))[1]
    results = {one["file"]: one for one in map(json.loads, re.findall(r"^{.*", said, re.M))}
    return [results[f"{folder}/{number}.json"].get("failure") for number in range(len(files))]


@pytest.mark.parametrize("bug", ["forgets", "ignores-reads", "lags"])
def test_a_step_that_repairs_nothing_leaves_a_failing_file_failing(tmp_path, bug):
    draw = random.Random(bug)

    def steps():
        faults = [{"crash": "r0", "for": "5ms"}, {"crash": "r2"}, {"run": "20ms"}]
        start = [WRITE, DONE, *draw.sample(faults, draw.randint(0, 3)), {"run": "10ms"}]
        ends = [[], [READ], [READ, {"run": "1us"}], [READ, DONE | {"within": "1s"}]]
        return start + [SETTLE] * draw.randint(0, 1) + draw.choice(ends)

    files = [{"steps": steps()} for _ in range(count(40, 400))]
    failures = run_on_cell(tmp_path / "plain", bug, files)
    failing = [file for file, failure in zip(files, failures, strict=True) if failure]
    assert len(failing) >= len(files) / 8
    longer = [
        file | more
        for file in failing
        for more in [
            {"steps": [*file["steps"], {"run": "1us"}]},
            {"steps": [*file["steps"], {"run": "1s"}]},
            {"steps": [*file["steps"], HEAL | {"optional": True}]},
            {"random": {"seed": draw.randrange(99), "steps": 100, "faults": ["clock-drift"]}},
        ]
    ]
    failures = run_on_cell(tmp_path / "longer", bug, longer)
    assert [file for file, failure in zip(longer, failures, strict=True) if not failure] == []
    assert not any(run_on_cell(tmp_path / "fixed", "", longer))


def test_an_operation_after_settle_needs_a_response(tmp_path):
    ends = [[{"run": "500ms"}], [DONE], [{"run": "1ms"}, {"check": "r0", "is": {}}]]
    files = [{"steps": [WRITE, SETTLE, READ, *end]} for end in ends]
    for failure in run_on_cell(tmp_path / "mute", "ignores-reads", files):
        assert "progress was violated" in str(failure)
    assert not any(run_on_cell(tmp_path / "fixed", "", files))


def test_an_earlier_operation_without_a_response_gets_a_remark(tmp_path):
    file = tmp_path / "file.json"
    steps = [WRITE, SETTLE, READ, {"run": "100s"}, {"invoke": {"type": "write", "value": 8}}]
    keys = {"version": 3, "protocol": "cell", "expect": "pass", "steps": steps}
    file.write_text(json.dumps(keys))
    for bug in ["ignores-reads", ""]:
        code, said = stampede("run", file, node=python("cell.py", bug))
        assert code == 0 and ("c0#2 got no response" in said) == bool(bug), said


def test_crash_and_restart_take_lists(run):  # noqa: F811
    def outcome(*steps):
        result = run([PUT, DONE, *steps, SETTLE], protocol="raft")
        assert result["passed"], result
        return result["steps"]

    down = [{"run": "100ms"}]
    each = [{"crash": "r1"}, {"crash": "r2"}, *down, {"restart": "r1"}, {"restart": "r2"}]
    both = [{"crash": ["r1", "r2"]}, *down, {"restart": ["r1", "r2"]}]
    assert outcome(*both) == outcome(*each)
    outcome({"crash": ["a follower", "the leader"], "for": "9ms"})
    outcome(
        {"name": "both", "at": "2s", "crash": ["r0", "r1"]},
        {"after": "both", "plus": "1s", "restart": ["r0", "r1"]},
    )
    twice = [{"repeat": 2, "crash": ["r1", "r2"]}]
    assert "repetition 2 failed: r1 is already down" in run(twice)["failure"]
    for wrong in [{"crash": []}, {"crash": ["r0", "r1"], "in": "boot#1 r0"}, {"restart": [1]}]:
        assert run([wrong])["code"] == 2


def test_the_name_of_a_group_is_a_list_of_nodes(run):  # noqa: F811
    steps = [{"crash": "worker"}, {"restart": "worker.r0"}, {"restart": ["worker.r1"]}]
    assert run(steps, "--node", python("jobs.py"), protocol="jobs")["passed"]


def test_an_expected_violation_names_an_invariant_or_a_claim(run):  # noqa: F811
    for name in ["linearisability", "Linearizability"]:
        result = run([PUT], expect={"violation": name})
        assert result["code"] == 2 and "did you mean 'linearizability'" in result["error"], result
    assert run([PUT], expect={"violation": "election safety"})["code"] == 2
    for name in ["linearizability", "crash", "a claim that holds now"]:
        assert run([PUT], expect={"violation": name})["code"] == 1


def test_one_part_with_an_effect_is_enough(run):  # noqa: F811
    assert run([{"cut": ["r0->r2", "r1->r2"]}, PUT, DONE, SETTLE])["passed"]
    flap = [{"cut": "r0->r2"}, {"run": "5ms"}, HEAL, {"run": "5ms"}]
    assert run([PUT, {"repeat": 10, "steps": flap}, SETTLE])["passed"]
    flap[0] = {"cut": "r1->r2"}
    assert "had no effect" in run([PUT, {"repeat": 10, "steps": flap}, SETTLE])["failure"]


def test_junit_has_what_jenkins_requires(run, tmp_path):  # noqa: F811
    run([PUT])
    suite = ElementTree.fromstring(stampede("run", tmp_path / "s.json", "--format=junit")[1])
    assert suite.get("errors") == "0" and suite[0].get("name").endswith("s.json")


def test_permanent_faults_of_disks_and_links_blame_no_correct_protocol(tmp_path):
    draw = random.Random(5)

    def scenario():
        replicas = draw.choice([3, 3, 5, 5, 7])
        nodes = [f"r{number}" for number in range(replicas)]

        def one():  # r0 is most often the leader
            return draw.choice(["r0", draw.choice(nodes)])

        faults = [
            draw.choice([{"full-disk": node}] * 3 + [{"slow-disk": node, "by": "80ms"}])
            for node in sorted({one(), one()})
        ]
        for a, b in sorted({tuple(sorted([one(), draw.choice(nodes)])) for _ in nodes}):
            if a != b:
                faults.append({"cut": draw.choice([f"{a}<->{b}", f"{a}->{b}", f"{b}->{a}"])})
        faults = [fault | {"for": "ever", "optional": True} for fault in faults]
        return {
            "version": 3,
            "protocol": draw.choice(["raft", "raft", "vsr"]),
            "cluster": {"replicas": replicas, "clients": 1},
            "steps": [{"run": "2s"}, *faults, PUT, {"run": "600ms"}],
            "expect": "pass",
        }

    files = count(150, 3000)
    for number in range(files):
        (tmp_path / f"{number}.json").write_text(json.dumps(scenario()))
    code, said = stampede("run", tmp_path, "--in-process")
    assert code == 0, said
    # Most must still make progress.
    assert 0 < said.count("The run ended with work unfinished") < files / 2
