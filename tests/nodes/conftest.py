"""The command with nodes in other processes, as its users run it. `make test-nodes` runs these."""

import os
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

HERE = Path(__file__).parent
ROOT = HERE.parent.parent


def stampede(*words, node=None, cwd=None, stdin="", env=None):
    """Returns the exit code, and all that the command printed."""
    command = [os.environ["STAMPEDE"], *map(str, words), *(["--node", node] if node else [])]
    done = subprocess.run(
        command,
        cwd=cwd,
        input=stdin,
        env={**os.environ, **(env or {})},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=7200,
    )
    return done.returncode, done.stdout


def hunt(node, *options, runs=10, cwd=None):
    usual = ["--runs", runs, "--seed", 1, "--jobs", 1]
    if "--shrink-for" not in options:
        usual += ["--shrink-for", "100ms"]
    return stampede("hunt", *usual, *options, node=node, cwd=cwd)


def python(script, *words):
    return shlex.join([sys.executable, str(HERE / script), *words])


def new_project(folder, language):
    code, said = stampede("new", "my-store", "--language", language, cwd=folder)
    assert code == 0, said
    return folder / "my-store"


@pytest.fixture(scope="session")
def python_project(tmp_path_factory):
    return new_project(tmp_path_factory.mktemp("python"), "python")


@pytest.fixture(scope="session")
def go_project(tmp_path_factory):
    return new_project(tmp_path_factory.mktemp("go"), "go")
