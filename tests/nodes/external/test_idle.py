"""What must converge while no client sends requests, and what needs a guarantee."""

import json
import re

import pytest

from conftest import count, hunt, python, stampede

OPTIONS = ["--replicas=3", "--faults=partition,drop"]
CASES = {"sends-once": "converges-when-idle", "counts-reads": "commits-converge"}


def test_correct_backups_keep_both_guarantees():
    node = python("backups.py", "converges-when-idle", "commits-converge")
    code, said = hunt(node, "--replicas=3", runs=count(150, 3000))
    assert code == 0 and "never checked" not in said, said


@pytest.mark.parametrize("defect", CASES)
def test_it_is_undecided_and_by_declaration_a_violation(defect, tmp_path):
    guarantee = CASES[defect]
    code, said = hunt(python("backups.py"), *OPTIONS, "--defect", defect, runs=150)
    assert code == 4 and f"{guarantee} is neither declared nor waived" in said, said

    # The run that the caveat names is one that fails with the guarantee.
    seed = re.search(r"See it: .*' (\d+) --", said)[1]
    node = python("backups.py", guarantee)
    trace = tmp_path / "run.jsonl"
    code, said = stampede("replay", seed, *OPTIONS, "--defect", defect, "--trace", trace, node=node)
    assert code == 1 and "have not converged" in said, said
    # Its trace keeps the guarantee.
    code, said = stampede("replay", trace, node=python("backups.py"))
    assert code == 1 and "have not converged" in said, said


def test_the_finding_of_an_idle_cluster_is_short_and_passes_after_the_fix(tmp_path):
    node = python("backups.py", "converges-when-idle")
    options = [*OPTIONS, "--defect=sends-once", "--shrink-for", "20s", "--out", tmp_path]
    code, said = hunt(node, *options, runs=150)
    assert code == 1 and "no client has sent a new request since healing" in said, said
    (story,) = tmp_path.glob("**/story.json")
    scenario = json.loads(story.read_text())
    assert len(scenario["steps"]) <= 5
    del scenario["defect"]
    scenario.pop("without_defect", None)
    story.write_text(json.dumps(scenario | {"expect": "pass"}))
    code, said = stampede("run", story, node=node)
    assert code == 0, said


def test_a_file_that_only_loses_a_message_needs_the_guarantee_or_settle(tmp_path):
    def run(guarantees, *more):
        write = {"invoke": {"type": "write", "value": 1}}
        steps = [{"run": "10ms"}, {"drop": "Value r0->r2"}, write]
        keys = {"version": 3, "protocol": "t", "defect": "sends-once", "expect": "pass"}
        file = tmp_path / "file.json"
        file.write_text(json.dumps(keys | {"steps": [*steps, {"run": "10ms"}, *more]}))
        return stampede("run", file, node=python("backups.py", *guarantees))

    code, said = run([])
    assert code == 4 and "converges-when-idle" in said, said
    assert run(["converges-when-idle"])[0] == run([], {"settle": True})[0] == 1
