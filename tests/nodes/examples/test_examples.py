"""examples/etcd-raft and examples/pysyncobj do what their READMEs say."""

import re
import shlex
import shutil
import subprocess
import sys

import pytest

from conftest import ROOT, count, expect_finding, hunt, stampede, violates

ETCD, PYSYNCOBJ = ROOT / "examples/etcd-raft", ROOT / "examples/pysyncobj"
SYNCOBJ = shlex.join([sys.executable, str(PYSYNCOBJ / "node.py")])


@pytest.fixture(scope="module")
def etcd(tmp_path_factory):
    program = tmp_path_factory.mktemp("etcd") / "node"
    copy = shutil.copytree(ETCD, program.with_name("copy"))  # as users begin
    subprocess.run([copy / "build.sh", program], check=True)
    return shlex.quote(str(program))


def test_the_scenarios_of_etcd(etcd):
    code, said = stampede("run", ETCD / "scenarios", "--jobs", 1, node=etcd)
    assert code == 0, said


def test_the_scenarios_of_pysyncobj_fail_unless_it_is_mended():
    code, said = stampede(
        "run", PYSYNCOBJ / "scenarios", "--jobs", 1, node=SYNCOBJ + " --small-batches"
    )
    assert code == 0, said
    said = stampede("run", PYSYNCOBJ / "scenarios", "--jobs", 1, node=SYNCOBJ + " --mended")[1]
    assert said.count("the scenario ended without one") == 2, said


@pytest.mark.parametrize("runs", [count(30, 10_000)])
def test_etcd_is_clean(etcd, runs):
    code, said = hunt(etcd, runs=runs)
    assert code == 0, said


@pytest.mark.parametrize("runs", [count(60, 10_000)])
def test_etcd_changes_its_members_with_liveness_on(etcd, runs):
    code, said = hunt(etcd + " --change-members", "--require", "the voters change", runs=runs)
    assert code == 0 and "no majority of the committed or pending voters" in said, said


def test_a_reported_vote_shows_that_etcd_has_not_saved_it(etcd):
    options = "--defect", "vote-not-saved", "--no-shrink"
    code, said = hunt(etcd + " --change-members", *options, runs=30)
    assert code == 1 and "and has forgotten it" in said, said


@pytest.mark.parametrize("runs", [count(10, 10_000)])
def test_mended_pysyncobj_is_clean(runs):
    code, said = hunt(SYNCOBJ + " --mended", runs=runs)
    assert code == 0, said


# The rows of the README's table: the defect, perhaps options, and the violation.
MISUSES = re.findall(
    r"^\| `([a-z-]+)`(?:, with `(.*)`)? \| `([a-z-]+)`", (ETCD / "README.md").read_text(), re.M
)
assert len(MISUSES) >= 10


@pytest.mark.parametrize(("misuse", "options", "violation"), MISUSES)
def test_hunts_find_the_misuse(etcd, misuse, options, violation):
    words = ["--node", etcd, "--defect", misuse, *options.split()]
    expect_finding(f"etcd-raft/{misuse}", violates(violation), *words, runs=10_000)


@pytest.mark.nightly
def test_the_bugs_of_pysyncobj_need_no_stampede():
    subprocess.run([sys.executable, PYSYNCOBJ / "without_stampede.py"], check=True)
