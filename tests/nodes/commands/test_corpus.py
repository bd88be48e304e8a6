"""A corpus excuses only its own entries, and forgets only those that pass."""

import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

from conftest import stampede

NODE = shlex.join([sys.executable, "-B", "node.py"])
# r0 sends each node one Grant and one Spend. With the bug, a Spend that comes alone overdraws.
CREDIT = """
import os, stampede
EDITS = os.environ["EDITS"].split()

class Node(stampede.Node):
    def on_start(self):
        self.credit = 0
        while "spins" in EDITS:
            pass
        if "undeclared" in EDITS:
            self.env.report(leading=True, term=1)
        if self.env.id == 0:
            self.env.broadcast("Grant")
            self.env.broadcast("Spend")

    def on_message(self, message):
        assert "throws" not in EDITS
        if message.type == "Grant":
            self.credit += 1
        elif self.credit > 0 or "bug" in EDITS:
            self.credit -= 1

def solvent(nodes):
    if any(node.credit < 0 for node in nodes.values()):
        return stampede.Violation("overdrawn", "debt")

stampede.serve(Node, name="t", messages=["Grant", "Spend"], invariants=[solvent],
               faults=stampede.Faults(crashes=0, restarts=False))
"""
HUNT = "hunt", "--jobs=1", "--corpus=corpus", "--shrink-runs=20"
COMMANDS = {
    "list": ("corpus", "list", "corpus"),
    "prune": ("corpus", "prune", "corpus"),
    "minimize": ("corpus", "minimize", "corpus", "--shrink-runs=20"),
    "hunt": (*HUNT, "--runs=0", "--allow-known"),
}


def call(folder, *words, edits=""):
    return stampede(*words, node=NODE, cwd=folder, env={"EDITS": edits})


def files(folder):
    return {file: file.read_bytes() for file in folder.glob("corpus/*/*/*")}


@pytest.fixture(scope="module")
def original(tmp_path_factory):
    folder = tmp_path_factory.mktemp("corpus")
    (folder / "node.py").write_text(CREDIT)
    code, said = call(folder, *HUNT, "--replicas=2", "--seed=1", "--out=found", edits="bug")
    assert code == 1, said
    return folder


@pytest.fixture
def project(original, tmp_path):
    """A directory whose corpus has one entry, with a trace."""
    return shutil.copytree(original, tmp_path / "project")


def test_allow_known_excuses_the_entry_and_no_random_run(project):
    before = files(project)
    hunt = *HUNT, "--allow-known", "--seed=2", "--runs=10"
    assert call(project, *hunt, "--replicas=1", edits="bug")[0] == 0
    code, said = call(project, *hunt, "--replicas=2", "--keep-going", edits="bug")
    assert code == 1 and "--baseline" in said, said
    assert files(project) == before, "a group has one entry while its bug is open"


@pytest.mark.parametrize("command", COMMANDS)
@pytest.mark.parametrize(
    ("edits", "codes", "text"),
    [
        ("undeclared", (4, 4, 4, 4), "is undecided. The guarantee"),
        ("throws", (1, 0, 0, 1), "now violates"),
        ("torn-trace", (4, 4, 4, 4), "cannot be replayed"),
    ],
)
def test_an_entry_that_does_not_pass_stays_as_it_is(project, command, edits, codes, text):
    if edits == "torn-trace":
        (trace,) = project.glob("corpus/*/*/*.zst")
        trace.write_bytes(trace.read_bytes()[:40])
    before = files(project)
    code, said = call(project, *COMMANDS[command], edits=edits)
    assert code == dict(zip(COMMANDS, codes, strict=True))[command] and text in said, said
    assert files(project) == before


def test_an_entry_whose_trace_still_fails_is_not_fixed(project):
    (story,) = project.glob("corpus/*/*/story.json")
    harmless = {"protocol": "t", "cluster": {"replicas": 1, "clients": 0}, "expect": "pass"}
    story.write_text(json.dumps(harmless | {"steps": [{"run": "1ms"}]}))
    before = files(project)
    for words in COMMANDS.values():
        assert "still fails" in call(project, *words, edits="bug")[1]
    assert files(project) == before


def test_an_entry_that_cannot_be_run_keeps_no_new_finding_out(project):
    (story,) = project.glob("corpus/*/*/story.json")
    story.write_text("{")
    for trace in project.glob("corpus/*/*/*.zst"):
        trace.unlink()
    said = call(project, *HUNT, "--replicas=2", "--seed=1", edits="bug")[1]
    assert len(list(project.glob("corpus/*/*/story.json"))) == 2, said


def test_an_entry_that_passes_is_marked_and_then_pruned(project):
    (entry,) = project.glob("corpus/*/*/entry.json")
    assert call(project, *COMMANDS["hunt"])[0] == 0 and json.loads(entry.read_text())["fixed"]
    assert call(project, *COMMANDS["hunt"], edits="undeclared")[0] == 4
    assert call(project, *COMMANDS["prune"])[0] == 0 and not files(project)


REGISTER = """
import os, stampede
EDITS = os.environ["EDITS"].split()

class Node(stampede.Node):
    def on_start(self):
        self.value = None

    def on_request(self, request):
        if "silent" in EDITS:
            return
        if "throws-later" in EDITS:
            return self.env.set_timer("later", 0.3)
        if request["type"] == "write" and "bug" not in EDITS:
            self.value = request["value"]
        self.env.reply(request, self.value if request["type"] == "read" else None)

    def on_timer(self, timer):
        raise KeyError

stampede.serve(Node, name="t", workload="register", messages=[], timers=["later"],
               faults=stampede.Faults(crashes=0, restarts=False))
"""


def test_code_that_answers_no_request_fixes_no_entry(tmp_path):
    (tmp_path / "node.py").write_text(REGISTER)
    hunt = *HUNT, "--replicas=1", "--seed=1", "--faults=none", "--strategy=swarm"
    code, said = call(tmp_path, *hunt, edits="bug")
    assert code == 1 and "linearizability" in said, said
    before = files(tmp_path)
    for command in "prune", "hunt":
        code, said = call(tmp_path, *COMMANDS[command], edits="silent")
        assert code == 4 and "violates progress" in said, said
        assert call(tmp_path, *COMMANDS[command], edits="throws-later")[0] == 4
    assert files(tmp_path) == before
    assert call(tmp_path, *COMMANDS["prune"])[0] == 0 and not files(tmp_path)


def catches_interrupts(process):
    caught = re.search(r"SigCgt:\s*(\w+)", Path(f"/proc/{process.pid}/status").read_text())[1]
    return int(caught, 16) >> (signal.SIGINT - 1) & 1


@pytest.mark.parametrize("command", COMMANDS)
def test_an_interrupt_during_the_last_entry_is_no_pass(project, command):
    before = files(project)
    words = [os.environ["STAMPEDE"], *COMMANDS[command], "--step-timeout=60s", "--node", NODE]
    with subprocess.Popen(words, cwd=project, env={**os.environ, "EDITS": "spins"}) as process:
        while process.poll() is None and not catches_interrupts(process):
            time.sleep(0.01)
        time.sleep(0.5)  # most likely the entry is running then
        process.send_signal(signal.SIGINT)
    assert process.returncode == 130 and files(project) == before
