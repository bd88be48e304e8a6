"""The CI jobs that we generate or give as examples. No test here runs them on GitHub or GitLab."""

import os
import re
import subprocess

import pytest
import yaml

from conftest import ROOT, from_conda_forge, stampede

KINDS = ["--protocol=gossip", "--language=python", "--language=go", "--language=binary"]
KINDS += ["--library=c", "--library=rust"]


def new_project(folder, kind, name="depot"):
    code, said = stampede("new", name, kind, cwd=folder)
    assert code == 0, said
    return folder / name


def workflow(project, name):
    return yaml.safe_load((project / ".github/workflows" / name).read_text())


def run_step(step, folder, **env):
    subprocess.run(["sh", "-ec", step["run"]], cwd=folder, env=os.environ | env, check=True)


def test_go_and_rust_jobs_have_a_toolchain_that_follows_the_project(tmp_path):
    go = workflow(new_project(tmp_path, "--language=go", "one"), "pull-request.yml")
    rust = workflow(new_project(tmp_path, "--library=rust", "two"), "pull-request.yml")
    go, rust = go["jobs"]["baseline"], rust["jobs"]["baseline"]
    assert go["container"] == {"image": "golang:bookworm", "env": {"GOTOOLCHAIN": "auto"}}
    assert rust["container"] == "rust:bookworm"
    assert not re.search("golang|cargo", str(go["steps"] + rust["steps"]))


def test_the_test_job_finds_the_project_and_has_a_new_seed_each_night(tmp_path):
    test = workflow(new_project(tmp_path, "--protocol=gossip"), "test.yml")
    assert test["env"]["PROJECT"] == "."
    (tmp_path / "build").mkdir()
    for name in "cmake", "ctest", "depot":
        (tmp_path / "build" / name).write_text(f'#!/bin/sh\necho {name} "$@" >>calls\n')
        (tmp_path / "build" / name).chmod(0o755)
    path = f"{tmp_path}/build:{os.environ['PATH']}"
    for step in test["jobs"]["test"]["steps"]:
        if "build" in step.get("run", ""):
            run_step(step, tmp_path, PATH=path, PROJECT="sim/depot", GITHUB_RUN_ID="4711")
    calls = (tmp_path / "calls").read_text()
    assert "cmake -S sim/depot " in calls and re.search("depot hunt .*--seed 4711 ", calls)


def test_a_nightly_hunt_of_one_shard_is_merged(tmp_path):
    jobs = yaml.safe_load((ROOT / "examples/github-actions/nightly.yml").read_text())["jobs"]
    hunting, merging = tmp_path / "hunting", tmp_path / "merging"
    env = {"PATH": f"{os.path.dirname(os.environ['STAMPEDE'])}:{os.environ['PATH']}"}
    env |= {"PROTOCOL": "abd", "RUNS": "3", "GITHUB_RUN_NUMBER": "1"}
    for name, value in jobs["hunt"]["env"].items():
        env[name] = value.replace("${{ matrix.shard }}", "0").replace(
            "${{ strategy.job-total }}", "1"
        )

    def step(job, word):
        return next(step for step in jobs[job]["steps"] if word in str(step))

    hunting.mkdir()
    merging.mkdir()
    run_step(step("hunt", "stampede hunt"), hunting, **env)
    # A single artifact is unpacked into the path itself, and with this key several are too.
    uploaded, download = step("hunt", "upload-artifact")["with"], step("merge", "shard-*")["with"]
    (hunting / uploaded["path"]).rename(merging / download["path"])
    run_step(step("merge", "stampede merge"), merging, **env)
    assert download["merge-multiple"]


@pytest.mark.parametrize("name", ["merge-request.yml", "nightly.yml"])
def test_a_gitlab_file_leaves_the_including_pipeline_alone(name):
    text = (ROOT / "examples/gitlab" / name).read_text()
    jobs = yaml.safe_load(text)
    for key, job in jobs.items():
        assert re.match(r"\.?stampede-", key) and "stage" not in job
        assert key.startswith(".") or set(job["needs"]) <= set(jobs)
    assert "workflow:" in text


@pytest.mark.nightly
def test_actionlint_accepts_every_workflow(tmp_path):
    actionlint = from_conda_forge("actionlint", "actionlint")
    subprocess.run([actionlint, ROOT / "examples/github-actions/nightly.yml"], check=True)
    for number, kind in enumerate(KINDS):
        project = new_project(tmp_path, kind, f"depot{number}")
        subprocess.run(["git", "init", "-q"], cwd=project, check=True)
        subprocess.run([actionlint], cwd=project, check=True)


def test_a_project_may_have_a_name_that_its_client_uses(tmp_path):
    assert (new_project(tmp_path, "--language=binary", "Redis") / "cluster.json").exists()
    assert stampede("new", "node", "--language=python", cwd=tmp_path)[0] == 2
