"""Default hunts find bugs for which no strategy has a script."""

import pytest

from conftest import ROOT, count, expect_finding, hunt, python, violates

SEEDS = range(1, 1 + count(1, 3))
# The fixture does not resend, so it promises safety only.
CONTROLLER = ["--replicas=4", "--strategy=walks", "--disable=progress"]


@pytest.mark.parametrize("seed", SEEDS)
def test_an_acceptor_that_does_not_raise_its_promise(seed):
    node = "BUG=accept-keeps-promise " + python(ROOT / "tools/bench/regressions/synod.py")
    expect_finding("synod", violates("same-commands"), "--node", node, runs=6000, seed=seed)


@pytest.mark.parametrize("seed", SEEDS)
def test_a_node_that_a_controller_makes_the_leader_twice(seed):
    options = ["--node", python("controller.py"), "--defect=trusts-first-term", *CONTROLLER]
    expect_finding("controller", violates("linearizability"), *options, runs=600, seed=seed)


def test_that_protocol_is_clean_without_its_defect():
    code, said = hunt(python("controller.py"), *CONTROLLER, runs=count(150, 3000))
    assert code == 0, said
