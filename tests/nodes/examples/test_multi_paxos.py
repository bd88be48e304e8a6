"""examples/multi-paxos does what its README says."""

import json
import re
import shutil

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


def test_the_manuals_assertion_finds_a_defect_early_and_blames_nothing_else(tmp_path):
    section = (ROOT / "docs/verdicts.md").read_text().split("## If you have a specification")[1]
    assertion = section.split("```python\n")[1].split("```")[0]
    shutil.copytree(EXAMPLE, tmp_path, dirs_exist_ok=True)
    source = (EXAMPLE / "node.py").read_text()
    body = source.index("\n", source.index("    def accept(")) + 1
    (tmp_path / "node.py").write_text(source[:body] + " " * 8 + assertion + source[body:])
    node = python(tmp_path / "node.py")

    code, said = hunt(node, "--defect", "accept-keeps-promise", "--no-shrink", runs=10)
    assert code == 1 and "does not exceed the promise" in said, said
    code, said = hunt(node, runs=count(20, 2_000))
    assert code == 0, said
