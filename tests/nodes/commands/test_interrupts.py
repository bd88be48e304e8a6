"""An interrupt keeps the shortest scenario so far. It comes while a candidate's step blocks."""

import contextlib
import json
import os
import re
import signal
import subprocess
import time

import pytest

from conftest import count, python, stampede

HUNT = "--runs=1", "--seed=1", "--jobs=1"
SETUP = "--replicas=1", "--clients=2", "--events=100"


def open_when_read(pipe, command):
    while command.poll() is None:
        with contextlib.suppress(OSError):  # it has no reader yet
            return os.fdopen(os.open(pipe, os.O_WRONLY | os.O_NONBLOCK), "w")
        time.sleep(0.01)
    pytest.fail("no step has blocked:\n" + (pipe.parent / "said").read_text())


class Failure:
    """A failing run. Shrinking has made it shorter before run `block_at`, and is not done."""

    def __init__(self, folder, how, block_at):
        self.node, self.block_at = python("blocks_in_run.py", how), block_at
        words = "hunt", *HUNT, *SETUP, "--no-shrink", "--format=json"
        said = stampede(*words, node=self.node, cwd=folder)[1]
        finding = json.loads(re.search(r'^{"finding".*', said, re.MULTILINE)[0])["finding"]
        self.seed, self.invariant = finding["run_seed"], finding["violation"]["invariant"]
        stampede("replay", self.seed, *SETUP, "--scenario=whole.json", node=self.node, cwd=folder)
        self.whole = json.loads((folder / "whole.json").read_text())

    def interrupt(self, folder, *words, by=signal.SIGINT, **env):
        """Returns the exit code and all that the command printed."""
        os.mkfifo(folder / "gate")
        env |= {"BLOCK_AT": str(self.block_at), "TMPDIR": str(folder)}
        line = [os.environ["STAMPEDE"], *words, "--step-timeout=1h", "--node", self.node]
        with (folder / "said").open("w") as out:
            command = subprocess.Popen(
                line, cwd=folder, env=os.environ | env, stdout=out, stderr=subprocess.STDOUT
            )
        try:
            with open_when_read(folder / "gate", command):
                command.send_signal(by)
                return command.wait(timeout=600), (folder / "said").read_text()
        finally:
            command.kill()

    def check_kept(self, file):
        kept = json.loads(file.read_text())
        assert len(kept["steps"]) < len(self.whole["steps"])
        assert "Shrinking was interrupted" in kept["why"]
        assert kept["flexible"] and kept["finding"], "or it would pass after any edit"
        assert kept.get("liveness_bound") == self.whole.get("liveness_bound")
        code, said = stampede("replay", file, node=self.node, cwd=file.parent)
        assert code == 1 and re.search(f"VIOLATION.* {self.invariant}", said), said


@pytest.fixture(scope="module")
def failure(tmp_path_factory):
    return Failure(tmp_path_factory.mktemp("failure"), "asserts", block_at=80)


def scenario_shown(folder, said):
    assert "shrinking was interrupted" in said
    return folder / re.search(r"Scenario: +(\S+)", said)[1]


@pytest.mark.parametrize(
    ("by", "options"), [(signal.SIGINT, []), (signal.SIGTERM, ["--out=found"])]
)
def test_hunt(tmp_path, failure, by, options):
    code, said = failure.interrupt(tmp_path, "hunt", *HUNT, *SETUP, *options, by=by)
    assert code == 1, said
    failure.check_kept(scenario_shown(tmp_path, said))


def test_a_stuck_run_is_kept_with_its_whole_liveness_bound(tmp_path):
    stuck = Failure(tmp_path, "refuses", block_at=20)
    code, said = stuck.interrupt(tmp_path, "hunt", *HUNT, *SETUP)
    assert code == 1 and stuck.invariant == "progress", said
    stuck.check_kept(scenario_shown(tmp_path, said))


def test_a_corpus_gets_the_scenario(tmp_path, failure):
    failure.interrupt(tmp_path, "hunt", *HUNT, *SETUP, "--corpus=corpus")
    [file] = tmp_path.glob("corpus/*/*/story.json")
    failure.check_kept(file)


def test_what_was_shrunk_during_the_hunt_is_kept_and_resumed(tmp_path, failure):
    words = "hunt", "--seed=1", "--jobs=1", *SETUP, "--keep-going", "--out=found"
    words += ("--most-findings=0",)
    said = failure.interrupt(tmp_path, *words, "--for=1h", IN_BACKGROUND="1")[1]
    file = scenario_shown(tmp_path, said)
    failure.check_kept(file)
    said = stampede(*words, "--for=1ms", "--resume", node=failure.node, cwd=tmp_path)[1]
    assert "shrinking was interrupted" not in said and "interrupted" not in file.read_text()


def test_rerun(tmp_path, failure):
    stampede("hunt", *HUNT, *SETUP, "--no-shrink", "--out=found", node=failure.node, cwd=tmp_path)
    code, said = failure.interrupt(tmp_path, "rerun", "found")
    assert code == 1, said
    failure.check_kept(scenario_shown(tmp_path, said))


def test_replay_shrunk(tmp_path, failure):
    words = "replay", failure.seed, *SETUP, "--shrunk", "--scenario=shown.json"
    code, said = failure.interrupt(tmp_path, *words)
    assert code == 1 and "shrinking was interrupted" in said, said
    shown = json.loads((tmp_path / "shown.json").read_text())
    assert len(shown["steps"]) < len(failure.whole["steps"])


@pytest.mark.parametrize("by", count([signal.SIGTERM], [signal.SIGINT, signal.SIGTERM]))
def test_shrink(tmp_path, failure, by):
    code, said = failure.interrupt(tmp_path, "shrink", failure.seed, *SETUP, "-o", "s.json", by=by)
    assert code == 1 and "shrinking was interrupted" in said, said
    failure.check_kept(tmp_path / "s.json")


def test_save(tmp_path, failure):
    code, said = failure.interrupt(tmp_path, "save", failure.seed, *SETUP, "--name=test")
    assert code == 0 and "shrinking was interrupted" in said, said
    failure.check_kept(tmp_path / re.search(r"is also in (\S+)", said)[1])
    failure.check_kept(tmp_path / "scenarios/test.json")
    assert stampede("run", "scenarios", node=failure.node, cwd=tmp_path)[0] == 1
