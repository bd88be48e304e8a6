"""examples/multi-paxos does what its README says."""

import json
import re

import pytest

from conftest import ROOT, count, hunt, python, stampede

EXAMPLE = ROOT / "examples/multi-paxos"
NODE = python(EXAMPLE / "node.py")


def test_each_defect_has_a_scenario_that_passes_without_it():
    declared = re.findall(r'^    "([a-z-]+)": "', (EXAMPLE / "node.py").read_text(), re.MULTILINE)
    scenarios = [json.loads(file.read_text()) for file in (EXAMPLE / "scenarios").iterdir()]
    proved = [one["defect"] for one in scenarios if one["without_defect"] == "pass"]
    assert len(declared) == 16 and sorted(proved) == sorted(declared)


def test_the_scenarios_end_as_they_say():
    code, said = stampede("run", EXAMPLE / "scenarios", "--jobs", 1, node=NODE)
    assert code == 0, said


@pytest.mark.parametrize("runs", [count(80, 5_000)])
def test_the_correct_protocol_passes(runs):
    code, said = hunt(NODE, runs=runs)
    assert code == 0 and "had nothing to check" not in said, said
