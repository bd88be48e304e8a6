"""examples/etcd-raft and examples/pysyncobj do what their READMEs say."""

import shlex
import shutil
import subprocess
import sys

import pytest

from conftest import ROOT, hunt, stampede

ETCD, PYSYNCOBJ = ROOT / "examples/etcd-raft", ROOT / "examples/pysyncobj"
SYNCOBJ = shlex.join([sys.executable, str(PYSYNCOBJ / "node.py")])
slow = pytest.mark.slow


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


@pytest.mark.parametrize("runs", [30, pytest.param(10_000, marks=slow)])
def test_etcd_is_clean(etcd, runs):
    code, said = hunt(etcd, runs=runs)
    assert code == 0, said


@pytest.mark.parametrize("runs", [10, pytest.param(10_000, marks=slow)])
def test_mended_pysyncobj_is_clean(runs):
    code, said = hunt(SYNCOBJ + " --mended", runs=runs)
    assert code == 0, said


@pytest.mark.parametrize(
    "misuse",
    [
        "never-sync",
        pytest.param("send-before-persist", marks=slow),
        pytest.param("sync-only-entries", marks=slow),
        pytest.param("vote-not-saved", marks=slow),
        pytest.param("apply-before-persist --replicas 1", marks=slow),
        pytest.param("read-at-leader", marks=slow),
        pytest.param("read-before-applied", marks=slow),
        pytest.param("snapshot-not-saved", marks=slow),
        pytest.param("snapshot-not-reported", marks=slow),
        pytest.param("snapshot-not-restored", marks=slow),
    ],
)
def test_hunts_find_the_misuse(etcd, misuse):
    code, said = hunt(etcd, "--defect", *misuse.split(), runs=10_000)
    assert code == 1, said


@slow
def test_the_bugs_of_pysyncobj_need_no_stampede():
    subprocess.run([sys.executable, PYSYNCOBJ / "without_stampede.py"], check=True)
