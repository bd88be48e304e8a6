"""`go test` with stampedetest passes only for the code that is there, and for the right reason."""

import subprocess
from pathlib import Path

import pytest

from conftest import new_project

# Each of these is a place from which the node gets a "yes".
SWITCHES = """package main

import (
	_ "embed"

	"example.com/my_store/below"
	"outside"
)

//go:embed switch.txt
var embedded string

func isSound() bool { return "yes"+below.Switch+outside.Switch+embedded == "yesyesyesyes" }
"""
OPENING = "func (n *node) OnStart(env *stampede.Env) {\n"


def go_test(project, name):
    command = ["go", "test", "-vet=off", "-run", name, "./..."]
    done = subprocess.run(command, cwd=project, capture_output=True, text=True)
    return done.returncode, done.stdout + done.stderr


def edit(file, old, new):
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new, 1))


@pytest.fixture(scope="module")
def switched(tmp_path_factory):
    project = new_project(tmp_path_factory.mktemp("switched"), "go")
    files = {
        "switches.go": SWITCHES,
        "switch.txt": "yes",
        "below/below.go": 'package below\n\nvar Switch = "yes"\n',
        "../outside/go.mod": "module outside\n",
        "../outside/outside.go": 'package outside\n\nvar Switch = "yes"\n',
        "../fork/go.mod": "module outside\n",
        "../fork/outside.go": 'package outside\n\nvar Switch = "no"\n',
    }
    for name, text in files.items():
        (project / name).parent.mkdir(exist_ok=True)
        (project / name).write_text(text)
    edit(
        project / "go.mod",
        "require",
        "replace outside => ../outside\nrequire outside v0.0.0\nrequire",
    )
    edit(project / "node.go", OPENING, OPENING + 'env.Assert(isSound(), "all switches say yes")\n')
    edit(
        project / "node_test.go",
        "Hunt(t, 20)",
        'Hunt(t, 4, "--jobs", "1", "--events", "200", "--no-shrink")',
    )
    return project


@pytest.mark.parametrize(
    ("file", "old", "new"),
    [
        ("../outside/outside.go", "yes", "no"),
        ("switches.go", '"yes"', '"no"'),
        ("switch.txt", "yes", "no"),
        ("below/below.go", "yes", "no"),
        ("go.mod", "../outside", "../fork"),
    ],
)
def test_no_cached_ok_outlives_an_edit(switched, file, old, new):
    code, said = go_test(switched, "Survives")
    assert code == 0 and "(cached)" not in said, said
    before = (switched / file).read_text()
    edit(switched / file, old, new)
    code, said = go_test(switched, "Survives")
    (switched / file).write_text(before)
    assert code == 1 and "all switches say yes" in said, said


def test_a_new_project_takes_no_panic_for_its_defect(tmp_path):
    project = new_project(tmp_path, "go")
    edit(project / "node.go", "defer n.env.Disk.Sync()", 'panic("a slip")')
    edit(project / "node_test.go", '"--defect"', '"--jobs", "1", "--no-shrink", "--defect"')
    code, said = go_test(project, "PlantedDefect")
    assert code == 1 and 'the hunt found "exception", not [' in said, said


def test_expect_takes_a_claim_of_one_word(tmp_path: Path) -> None:
    project = new_project(tmp_path, "go")
    claim = 'env.Assert(!env.IsPlanted("answers-before-sync"), "sound")\n'
    edit(project / "node.go", OPENING, OPENING + claim)
    options = 'stampedetest.Expect("sound"), "--jobs", "1", "--no-shrink", "--defect"'
    edit(project / "node_test.go", '"--defect"', options)
    code, said = go_test(project, "PlantedDefect")
    assert code == 0, said
