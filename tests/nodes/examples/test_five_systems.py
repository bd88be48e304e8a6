"""examples/five-systems does what its README says."""

import pytest

from conftest import ROOT, count, hunt, python

DEFECTS = [
    ("broadcast", "sends-once", "convergence"),
    ("broadcast", "acknowledges-from-memory", "convergence"),
    ("unique_ids", "reserves-without-sync", "unique-ids"),
    ("unique_ids", "resumes-its-block", "unique-ids"),
    ("kafka", "ships-before-sync", "eventual-consistency"),
    ("kafka", "commits-go-back", "convergence"),
    ("lease", "forgets-the-lease", "linearizability"),
    ("lease", "trusts-its-clock", "linearizability"),
    ("swim", "ignores-the-dead", "knows-the-dead"),
    ("swim", "refutes-in-vain", "knows-the-dead"),
]


def system(name):
    return python(ROOT / f"examples/five-systems/{name}.py")


@pytest.mark.parametrize("runs", [count(5, 1_000)])
@pytest.mark.parametrize("name", ["broadcast", "unique_ids", "kafka", "lease", "swim"])
def test_the_correct_system_passes(name, runs):
    code, said = hunt(system(name), runs=runs)
    assert code == 0 and "had nothing to check" not in said, said


@pytest.mark.parametrize(("name", "defect", "violation"), DEFECTS)
@pytest.mark.nightly(keep=3)
def test_a_default_hunt_finds_the_defect(name, defect, violation):
    code, said = hunt(system(name), "--defect", defect, "--no-shrink", runs=1_000)
    assert code == 1 and f"VIOLATION {violation}\n" in said, said
