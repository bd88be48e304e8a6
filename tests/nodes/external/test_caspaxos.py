"""Walks find the bugs of a protocol in which any node proposes."""

import re

import pytest

from conftest import count, hunt, python

NODE = python("caspaxos.py")


@pytest.mark.parametrize("defect", ["promise-not-synced", "accepts-below-promise"])
def test_two_proposers_race(defect, tmp_path):
    options = ["--defect", defect, "--strategy", "walks", "--no-shrink", "--keep-going"]
    code, said = hunt(NODE, *options, runs=1_000, cwd=tmp_path)
    assert code == 1 and "VIOLATION linearizability" in said, said
    # One run in some thousands does without the habit.
    assert int(re.search(r"(\d+) runs? violates? an invariant", said)[1]) >= 4, said


@pytest.mark.parametrize("runs", [count(200, 5_000)])
def test_the_correct_protocol_passes(runs):
    code, said = hunt(NODE, "--strategy", "walks", runs=runs)
    assert code == 0, said
