"""No output replaces an input, and no state that a command inherits changes its verdict."""

import gzip
import json
import os
import shutil
import signal
import subprocess

import pytest

from conftest import stampede

SCENARIO = {"version": 3, "protocol": "vsr", "expect": "pass"}
SCENARIO["steps"] = [{"invoke": "put x 1"}, {"until": "clients done"}]
FAILING = "vsr --defect=stale-read --seed=1 --runs=500 --jobs=1"


@pytest.fixture(scope="module")
def inputs(tmp_path_factory):
    home = tmp_path_factory.mktemp("inputs")
    (home / "dir").mkdir()
    (home / "dir/s.json").write_text(json.dumps(SCENARIO))
    (home / "packed").mkdir()
    (home / "packed/s.json.gz").write_bytes(gzip.compress(json.dumps(SCENARIO).encode()))
    (home / "profile.json").write_text("{}")
    (home / "script").write_text("save dir/s.json\n")
    replay = "replay dir/s.json --trace=t.jsonl --history=dir/h.jsonl"
    assert stampede(*replay.split(), cwd=home)[0] == 0
    assert stampede("hunt", *FAILING.split(), "--shrink-runs=1", "-ofound", cwd=home)[0] == 1
    for name in "f.json", "f.shrunk.json":
        shutil.copy(next(home.glob("found/groups/*/story.json")), home / name)
    return home


def contents(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


@pytest.mark.parametrize(
    "line",
    [
        "check dir/h.jsonl --report=dir/h.jsonl",
        "check dir/h.jsonl --convert=./dir/../dir/h.jsonl",
        "check dir --convert=dir/h.jsonl",
        "run dir/s.json --trace=link",
        "run dir --trace=dir/s.json",
        "run packed --trace=packed/s.json.gz",
        "replay dir/s.json --history=dir/s.json",
        "replay t.jsonl --scenario=t.jsonl",
        "replay t.jsonl --trace=new --scenario=./new",
        "replay 1 --profile=profile.json --trace=profile.json",
        "report t.jsonl -o t.jsonl",
        "report found -o found/hunt.json --format=html",
        "shrink f.json -o f.json",
        "shrink f.json f.shrunk.json",
        "hunt dir/s.json --runs=1 --history=dir/s.json",
        "hunt --runs=1 --corpus=dir --history=dir/s.json",
        "debug dir/s.json --script=script",
    ],
)
def test_no_output_replaces_an_input(inputs, tmp_path, line):
    home = shutil.copytree(inputs, tmp_path / "home")
    (home / "link").symlink_to("dir/s.json")
    before = contents(home)
    code, said = stampede(*line.split(), cwd=home)
    assert code == 2 and "choose another name" in said, said
    assert contents(home) == before


def test_an_earlier_output_is_replaced(inputs, tmp_path):
    home = shutil.copytree(inputs, tmp_path / "home")
    for line in 2 * ["run dir --trace=dir/t.jsonl", "report found -o found/index.html"]:
        assert stampede(*line.split(), cwd=home)[0] == 0


INHERITED = {
    "closed-streams": lambda: (os.close(0), os.close(2)),
    "ignored-sigchld": lambda: signal.signal(signal.SIGCHLD, signal.SIG_IGN),
}


@pytest.mark.parametrize("state", INHERITED)
@pytest.mark.parametrize(("options", "code"), [(FAILING, 1), ("vsr --seed=1 --runs=20", 0)])
def test_inherited_state_does_not_change_the_verdict(state, options, code):
    command = [os.environ["STAMPEDE"], "hunt", *options.split(), "--no-shrink"]
    done = subprocess.run(command, stdout=subprocess.PIPE, preexec_fn=INHERITED[state], timeout=600)
    assert done.returncode == code, done.stdout


def test_a_run_seed_is_replayed_with_its_protocol_and_options_named():
    said = stampede("replay", 7)[1]
    assert said.startswith("Run seed 7 of vsr, with the default options.\n"), said
    assert "the options of its hunt" in said
    said = stampede("replay", 7, "--protocol=abd", "--replicas=3")[1]
    assert said.startswith("Run seed 7 of abd, with --replicas 3.\n"), said
