"""examples/raft-service does what its README says. CI runs one scenario, the nightly build all."""

import json
import re
import shutil
import subprocess
import sys

import pytest

from conftest import ROOT, count, hunt, stampede

EXAMPLE = ROOT / "examples/raft-service"
SAME_ENTRIES = "replicas apply the same entries"


def build(folder, *flags):
    shutil.copytree(EXAMPLE, folder, ignore=shutil.ignore_patterns("build"), dirs_exist_ok=True)
    subprocess.run([folder / "build.sh", *flags], check=True)
    return folder


@pytest.fixture(scope="module")
def project(tmp_path_factory):
    return build(tmp_path_factory.mktemp("service"))


def run(project, name, mistake=0, **changes):
    cluster = (project / "cluster.json").read_text()
    (project / "mistake.json").write_text(cluster.replace("--mistake=0", f"--mistake={mistake}"))
    scenario = json.loads((project / f"scenarios/{name}.json").read_text()) | changes
    (project / "scenario.json").write_text(json.dumps(scenario))
    return stampede("run", "--cluster=mistake.json", "scenario.json", "--jobs=1", cwd=project)


@pytest.mark.parametrize("mistake", count([5], range(1, 11)))
def test_a_scenario_has_its_violation_only_with_its_mistake(project, mistake):
    code, said = run(project, f"mistake-{mistake}", mistake)
    assert code == 0 and "linearizability" in said, said
    code, said = run(project, f"mistake-{mistake}", expect="pass")
    assert code == 0, said


def test_a_long_stall_holds_one_thread_of_the_leader(project):
    steps = [{"clock-drift": "r0", "rate": 2000000, "for": "200ms"}, {"run": "600ms"}]
    steps += [{"random-stalls": "r0", "salt": 1, "once": "2s"}]
    steps += [{"invoke": {"type": "write", "key": "k0", "value": 1}}, {"run": "3s"}]
    scenario = {"version": 3, "protocol": "raft-service", "steps": steps, "expect": "pass"}
    (project / "stall.json").write_text(json.dumps(scenario))
    code, said = stampede(
        "replay", "--cluster=cluster.json", "stall.json", "--log=debug", cwd=project
    )
    assert code == 0 and re.findall(r"thread \d+ stalls for (\w+)", said) == ["2s"], said


if count(False, True):

    @pytest.mark.parametrize(
        "name",
        ["hung-leader", "unreachable-leader", "stuck-follower", "failed-sync", "heartbeat-race"],
    )
    def test_a_scenario_of_the_correct_service_keeps_its_outcome(project, name):
        code, said = run(project, name)
        assert code == 0, said

    def test_the_correct_service_passes_a_hunt_that_reaches_each_mark(project):
        marks = ",".join(json.loads((project / "cluster.json").read_text())["marks"])
        options = ["--cluster=cluster.json", "--no-shrink", "--require", marks]
        options += ["--disable", SAME_ENTRIES]  # the library's own race
        code, said = hunt(None, *options, runs=300, cwd=project)
        assert code == 0, said

    def test_the_race_detector_reports_only_the_shared_snapshot(tmp_path):
        project = build(tmp_path, "-race", "-gcflags=github.com/boltdb/bolt=-d=checkptr=0")
        code, said = run(project, "mistake-3", expect="pass")
        assert code == 0, said
        code, said = run(project, "mistake-3", mistake=3, expect="pass")
        assert code == 1 and "DATA RACE" in said, said

    @pytest.mark.parametrize(("code", "found"), [(1, True), (2, False)])
    def test_the_benchmark_counts_child_processes(tmp_path, code, found):
        """The stand-in for stampede sleeps, and lets a child compute for one CPU second."""
        command = tmp_path / "stampede"
        lines = {"finding": {"violation": {"invariant": "linearizability"}}}, {"hunt": {"runs": 7}}
        announce = "".join(f"echo '{json.dumps(line)}'\n" for line in lines) if found else ""
        command.write_text(
            f"#!/bin/sh\n(ulimit -t 1; while :; do :; done)\nsleep 1\n{announce}\nexit {code}\n"
        )
        command.chmod(0o755)
        words = [ROOT / "tools/bench/service_hunts.py", command, "--half=untuned", "--seeds=1"]
        done = subprocess.run([sys.executable, *words], capture_output=True, text=True)
        if found:
            mistake, seed, runs, seconds, _ = done.stdout.splitlines()[1].split()
            assert (mistake, seed, runs) == ("2", "1", "7") and 0.8 < float(seconds) < 1.5
        else:
            assert done.returncode == 1 and "exited with 2" in done.stderr
