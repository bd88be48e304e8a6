"""Requests that need a retry, and what a finding says about the assumption that it rests on."""

import json
import re

import pytest

from conftest import count, hunt, python, stampede


def test_a_correct_server_keeps_both_guarantees():
    node = python("assumes.py", "batches", "lone-requests", "every-node-responds")
    code, said = hunt(node, runs=count(60, 2000))
    assert code == 0 and "lone request" not in said and "never checked" not in said, said


def test_same_states_without_its_reports_is_no_pass():
    code, said = hunt(python("assumes.py", "stateless"), "--replicas=3", runs=12)
    assert code == 5 and "both `committed` and their state" in said, said


def test_states_are_not_shown_as_different_if_one_node_has_moved_on(tmp_path):
    def said_after(wait):
        steps = [{"hold": "Count#2 r0->r1"}, {"at": wait, "deliver": "Count#2 r0->r1"}]
        scenario = {"version": 3, "protocol": "t", "cluster": {"replicas": 2}, "steps": steps}
        (tmp_path / "s.json").write_text(json.dumps(scenario | {"expect": "pass"}))
        code, said = stampede("run", tmp_path / "s.json", node=python("assumes.py", "diverges"))
        assert code == 1 and "the state of r1 after 2 entries" in said, said
        return said

    assert "differ in: data 3 | 2" in said_after("60ms")
    assert "differ in" not in said_after("100.01ms")


def assumptions(node, *options):
    code, said = hunt(node, "--replicas=3", "--format=json", *options, runs=300)
    assert code == 1, said
    finding = json.loads(re.search(r'^{"finding".*', said, re.M)[0])["finding"]
    return " ".join(finding.get("assumptions", []))


@pytest.mark.parametrize("shrinking", [["--no-shrink"], ["--shrink-for", "5s"]])
@pytest.mark.parametrize(
    ("kind", "faults", "advice", "followed"),
    [
        ("order", "duplicate", "--ordered", ["--ordered"]),
        ("order", "delay,hold", "--ordered", ["--ordered"]),
        ("progress", "lasting-cuts", "--no-faults lasting", ["--no-faults=lasting"]),
        ("progress", "crash", "--no-faults crash", ["--no-faults=crash"]),
    ],
)
def test_a_hunt_that_follows_the_advice_passes(shrinking, kind, faults, advice, followed):
    node = python("assumes.py", kind)
    said = assumptions(node, "--faults", faults, *shrinking)
    assert said.startswith("This run passes") and "but another run may not" in said
    assert f"repeat the hunt with {advice}" in said
    assert hunt(node, "--replicas=3", "--faults", faults, *followed, runs=20)[0] != 1


def test_a_finding_names_the_progress_condition_that_allows_it():
    said = assumptions(python("assumes.py", "led"), "--faults=lasting-cuts", "--no-shrink")
    assert "led-majority in serve(progress=...)" in said


def test_a_bug_that_needs_no_assumption_gets_no_advice():
    assert assumptions(python("assumes.py", "loss"), "--faults=duplicate,reorder") == ""
