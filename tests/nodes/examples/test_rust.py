"""examples/rust-tokio, built with Debian's Rust and crates."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from conftest import ROOT, count, hunt, stampede


@pytest.fixture(scope="module")
def project(tmp_path_factory):
    has_tokio = any(Path("/usr/share/cargo/registry").glob("tokio-1.*"))
    if not (has_tokio and shutil.which("/usr/bin/cargo")):
        pytest.skip("Debian's cargo or librust-tokio-dev is not installed")
    folder = tmp_path_factory.mktemp("rust") / "counter"
    built = shutil.ignore_patterns("build", "Cargo.lock")
    shutil.copytree(ROOT / "examples/rust-tokio", folder, ignore=built)
    build = ["/usr/bin/cargo", "--config=debian.toml", "build", "--offline", "--target-dir=build"]
    subprocess.run(build, cwd=folder, env=os.environ | {"RUSTC": "/usr/bin/rustc"}, check=True)
    cluster = (folder / "cluster.json").read_text()
    (folder / "bug.json").write_text(cluster.replace('"none"', '"lost-update"'))
    return folder


def test_the_saved_test_fails_with_the_bug(project):
    code, said = stampede("run", "--cluster=bug.json", "scenarios", cwd=project)
    assert code == 1 and "linearizability" in said, said


def test_the_saved_test_passes_without_it(project):
    search = f"--search={count('none', 'full')}"
    code, said = stampede("run", "--cluster=cluster.json", search, "scenarios", cwd=project)
    assert code == 0, said


def test_a_hunt_finds_the_bug(project):
    code, said = hunt(None, "--cluster=bug.json", "--no-shrink", runs=50, cwd=project)
    assert code == 1 and "linearizability" in said, said


def test_the_correct_service_passes_a_hunt(project):
    code, said = hunt(None, "--cluster=cluster.json", runs=count(3, 100), cwd=project)
    assert code == 0, said
