"""A guarantee is declared, waived or neither, in hunts and in scenarios."""

import json
import re

import pytest

from conftest import ROOT, count, hunt, python, stampede

OPTIONS = ["--replicas=3", "--events=300"]
FLAWS = {
    "two-leaders": "election-safety",
    "forgets-term": "durable-term",
    "lowers-term": "monotonic-terms",
    "stays-behind": "convergence",
    "stays-recovering": "finishes-recovery",
    "deaf": "every-node-responds",
    "eventual": "all-serve-reads",
}


def node(*words):
    return python("promises.py", *words)


def violated(said):
    return set(re.findall(r"The guarantee (\S+) is neither declared nor waived", said))


def test_correct_nodes_need_no_line():
    code, said = hunt(node(), "--replicas=3", runs=count(60, 2000))
    assert (code, said.splitlines()[-1]) == (0, "Nothing found."), said


@pytest.mark.parametrize("flaw", FLAWS)
@pytest.mark.nightly(keep=3)
def test_a_guarantee_has_three_states(flaw):
    guarantee = FLAWS[flaw]
    options = [*OPTIONS, "--faults=restart,drop"]
    code, said = hunt(node(flaw), *options, runs=30)
    assert code == 4 and guarantee in violated(said) and "\nVIOLATION " in said, said
    assert f'guarantees=["{guarantee}"],' in said and f'waives=["{guarantee}"],' in said, said
    assert hunt(node(flaw, "+" + guarantee), *options, runs=30)[0] == 1
    code, said = hunt(node(flaw, "-" + guarantee), *options, runs=30)
    assert code == 0 and guarantee not in said, said


def test_a_batch_that_is_never_flushed_is_no_pass():
    options = ["--replicas=3", "--faults=drop", "--defect=never-flushes"]
    code, said = hunt(python("assumes.py", "batches"), *options, runs=60)
    assert code == 4 and 'waives=["lone-requests", "every-node-responds"],' in said, said
    assert hunt(python("assumes.py", "batches", "lone-requests"), *options, runs=60)[0] == 1


def test_the_post_recovery_check_asks_every_node():
    options = ["--replicas=7", "--faults=none", "--strategy=swarm", "--format=json", "--keep-going"]

    def tally(*words):
        said = hunt(node(*words, "+every-node-responds"), *options, "--no-shrink", runs=20)[1]
        return json.loads(said.splitlines()[-1])["hunt"]

    assert tally()["findings"] == 0
    assert tally("deaf")["findings"] >= 10


def test_a_declared_guarantee_without_its_report_is_named():
    code, said = hunt(python("assumes.py", "batches", "monotonic-terms"), "--replicas=3", runs=20)
    assert code == 0 and re.search("never checked.*: monotonic-terms", said), said


def test_an_undeclared_violation_hides_no_bug_and_is_not_the_expected_finding():
    code, said = hunt(node("two-leaders", "loses-writes"), "--replicas=3", runs=30)
    assert code == 1 and "VIOLATION linearizability" in said, said
    code, said = hunt(node("two-leaders"), *OPTIONS, "--expect-finding")
    assert code == 1 and "A violation was expected, but none was found" in said, said


def test_the_example_is_shrunk_and_its_file_follows_the_line_of_the_program(tmp_path):
    code, said = hunt(node("two-leaders"), *OPTIONS, "--shrink-for", "20s", "--out", tmp_path)
    story = tmp_path / "undeclared/election-safety/story.json"
    assert code == 4 and len(json.loads(story.read_text())["steps"]) <= 2, said

    def rerun(*words):
        return stampede("rerun", tmp_path, "--no-shrink", node=node(*words))[0]

    assert [rerun("two-leaders"), rerun("two-leaders", "+election-safety"), rerun()] == [4, 1, 0]

    def run(keys, *words):
        scenario = {"version": 3, "protocol": "t", "steps": [{"run": "1s"}], "expect": "pass"}
        (tmp_path / "s.json").write_text(json.dumps(scenario | keys))
        return stampede("run", tmp_path / "s.json", node=node("two-leaders", *words))[0]

    assert [run({}), run({}, "+election-safety"), run({}, "-election-safety")] == [4, 1, 0]
    assert run({"waives": ["election-safety"]}) == 0
    assert run({"waives": ["convergence"]}) == 4
    assert run({"guarantees": ["election-safety"]}, "-election-safety") == 1
    # Alone, this key waives what nobody declares.
    assert [run({"guarantees": []}), run({"guarantees": []}, "+election-safety")] == [0, 1]


def test_declaring_a_guarantee_does_not_turn_a_saved_test_green(tmp_path):
    scenario = {"version": 3, "protocol": "t", "flexible": True}
    scenario |= {"steps": [{"crash": "r2", "for": "10ms"}, {"run": "20ms"}]}
    scenario |= {"finding": {"violates": "linearizability"}, "expect": "pass"}
    (tmp_path / "s.json").write_text(json.dumps(scenario))
    for words in [], ["+durable-term"]:
        code, said = stampede("run", tmp_path / "s.json", node=node("forgets-term", *words))
        assert code == 4 and "--search" in said and "durable-term" in said, said


@pytest.mark.parametrize("fault", ["pause", "crash"])
def test_a_node_that_is_gone_does_not_turn_off_the_check_for_lost_writes(tmp_path, fault):
    write = {"invoke": {"type": "add", "element": 1}, "to": "r0"}
    steps = [{fault: "r2", "for": "ever"}, {"run": "1s"}, write, {"run": "1s"}, {"settle": True}]
    scenario = {"version": 3, "protocol": "t", "steps": steps, "expect": "pass"}
    (tmp_path / "s.json").write_text(json.dumps(scenario))
    words = ["eventual", "may-crash", "-all-serve-reads"]
    assert stampede("run", tmp_path / "s.json", node=node(*words))[0] == 0
    code, said = stampede("run", tmp_path / "s.json", node=node(*words, "loses-writes"))
    assert code == 1 and "an acknowledged write was lost" in said, said


def test_a_directory_of_an_earlier_release_keeps_its_hints_and_its_exit_code():
    folder = ROOT / "tests/data/stored/hints-40ffd87f"
    said = stampede("status", folder, "--format=json")[1]
    summary = json.loads(said)["hunt"]
    assert (summary["exit_code"], summary["damaged"]) == (0, [])
    assert "apart-when-idle" in [caveat["name"] for caveat in summary["not_checked"]]


def test_a_guarantee_cannot_be_both_declared_and_waived():
    code, said = hunt(node("+convergence", "-convergence"))
    assert code == 2 and "convergence is both declared and waived" in said, said
