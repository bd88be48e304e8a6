"""The wheel, and new projects on another machine. `make test-wheel` tries a bare system."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from conftest import ROOT, new_project, stampede


def run(*command, cwd=None, env=None):
    done = subprocess.run(command, cwd=cwd, env=env, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_pytest_finds_the_planted_bug_with_the_wheel_alone(tmp_path):
    wheel = run(sys.executable, ROOT / "tools/make_wheel.py", os.environ["STAMPEDE"], tmp_path)
    tag = re.search(r"/stampede_sim-[\d.]+-py3-none-manylinux_2_(\d+)_\w+\.whl$", wheel)
    assert tag
    venv = tmp_path / "venv"
    run(sys.executable, "-m", "venv", "--system-site-packages", "--without-pip", venv)
    command, interpreter = venv / "bin/stampede", venv / "bin/python"
    run(interpreter, "-m", "pip", "install", "--no-index", "--no-compile", wheel.strip())
    assert run(command, "--version").split()[1] in wheel
    of_system = re.findall(rf"lib([\w+]+)\S* => (?!{re.escape(str(venv))})", run("ldd", command))
    assert set(of_system) <= {"c", "m", "z", "gcc_s", "stdc++"}
    # The tag is that of the newest symbol, not that of this system. Ubuntu 22.04 has glibc 2.35.
    symbols = run("readelf", "--dyn-syms", "-W", command, *(venv / "lib/stampede").iterdir())
    assert int(tag[1]) >= max(map(int, re.findall(r"@GLIBC_2\.(\d+)", symbols)))
    if "bookworm" in Path("/etc/os-release").read_text():
        assert int(tag[1]) == 35

    run(command, "new", "other", "--language", "go", cwd=tmp_path)
    run(command, "new", "mine", "--language", "python", cwd=tmp_path)
    test = tmp_path / "mine/test_node.py"
    test.write_text(test.read_text().replace("find(NODE,", "find(NODE, '--no-shrink', '--jobs=1',"))
    said = run(interpreter, "-m", "pytest", "-k", "planted", cwd=tmp_path / "mine", env={})
    assert "1 passed" in said


def kinds_in_cpp():
    folders = {one.name for one in (ROOT / "app/cli/templates").iterdir()}
    return sorted(folders - {"common", "python", "go"})


@pytest.mark.parametrize(
    "choice", ["--language=python", "--language=go", *(f"--protocol={k}" for k in kinds_in_cpp())]
)
def test_a_new_project_holds_no_path_of_this_machine(tmp_path, choice):
    assert stampede("new", "my-store", choice, cwd=tmp_path)[0] == 0
    prefix = Path(os.environ["STAMPEDE"]).resolve().parent.parent
    for file in tmp_path.rglob("*"):
        assert not file.is_symlink()
        for path in (prefix, ROOT, tmp_path) if file.is_file() else ():
            assert f"{path}/" not in file.read_text(), file


def test_a_project_in_go_builds_wherever_it_is_moved(tmp_path):
    moved = shutil.move(new_project(tmp_path, "go"), tmp_path / "moved")
    offline = os.environ | {"GOPROXY": "off"}
    modules = run("go", "list", "-m", "all", cwd=moved, env=offline).splitlines()
    assert modules[1:] == ["stampede.invalid/stampede v0.0.0 => ./third_party/stampede"]
    run("go", "vet", "./...", cwd=moved, env=offline)
