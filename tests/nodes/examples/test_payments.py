"""examples/payments, and its tutorial."""

import shutil

import pytest

from conftest import ROOT, count, expect_finding, stampede

EXAMPLE = ROOT / "examples/payments"
BUGS = {"new-key": "charged twice", "late-outbox": "write was lost", "expired-lock": "invented"}


def with_bug(folder, bug):
    shutil.copytree(EXAMPLE, folder, dirs_exist_ok=True)
    file = folder / "cluster.json"
    file.write_text(file.read_text().replace('"BUG": "none"', f'"BUG": "{bug}"'))
    return f"--cluster={file}"


@pytest.mark.parametrize("file", ["client.py", "cluster.json"])
def test_the_tutorial_shows_the_files(file):
    assert (EXAMPLE / file).read_text() in (ROOT / "docs/your-application.md").read_text()


@pytest.mark.parametrize("bug", BUGS)
@pytest.mark.nightly(keep=1)
def test_a_saved_test_fails_with_its_bug(tmp_path, bug):
    code, said = stampede("run", with_bug(tmp_path, bug), EXAMPLE / f"scenarios/{bug}.json")
    assert code == 1 and BUGS[bug] in said, said


@pytest.mark.parametrize("bug", BUGS)
@pytest.mark.nightly
def test_a_saved_test_passes_without_it(bug):
    code, said = stampede("run", "--cluster=cluster.json", f"scenarios/{bug}.json", cwd=EXAMPLE)
    assert code == 0, said


@pytest.mark.parametrize("runs", [count(2, 200)])
def test_the_correct_application_is_clean(runs):
    options = ["--seed=1", "--jobs=1", "--no-shrink", "--repeat-every=0", f"--runs={runs}"]
    code, said = stampede("hunt", "--cluster", EXAMPLE / "cluster.json", *options)
    assert code == 0, said


@pytest.mark.parametrize("seed", range(1, 1 + count(1, 5)))
@pytest.mark.parametrize("bug", BUGS)
@pytest.mark.nightly
def test_a_hunt_finds_the_bug(tmp_path, bug, seed):
    option = with_bug(tmp_path, bug)
    name = f"payments/{bug}"
    expect_finding(name, lambda found: BUGS[bug] in str(found), option, runs=100, seed=seed)
