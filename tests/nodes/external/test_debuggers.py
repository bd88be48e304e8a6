"""A debugger stops a node in replay, run and debug. A breakpoint in a hunt is a finding."""

import contextlib
import json
import os
import pty
import re
import select
import subprocess
import time

import pytest

from conftest import hunt, new_project, python, stampede

NODE = """
import pdb, stampede

class Node(stampede.Node):
    def on_start(self):
        self.secret = 40 + self.env.id
        self.env.set_timer("tick", 0.01)

    def on_timer(self, timer):
        if self.env.id == 0 and self.secret == 40 and self.env.incarnation == 0:
            self.secret = 77
            STOP
        while self.env.is_planted("loops"):
            pass

stampede.serve(Node, name="t", timers=["tick"], defects={"loops": "it loops"})
"""
SHORT = ["--step-timeout", "300ms"]
LONGER = 0.8  # seconds; a person outlasts the limits
PDB = "(Pdb) "


class Terminal:
    """The command on a terminal of its own, and a person who types there."""

    def __init__(self, folder, *words):
        self.unread = self.shown = ""
        self.process, self.terminal = pty.fork()
        if self.process == 0:
            os.chdir(folder)
            own = {"TERM": "dumb", "XDG_CONFIG_HOME": str(folder), "XDG_STATE_HOME": str(folder)}
            os.execve(os.environ["STAMPEDE"], ["stampede", *map(str, words)], os.environ | own)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        os.close(self.terminal)  # hangs up on what is left

    def _read(self):
        assert select.select([self.terminal], [], [], 120)[0], self.shown
        with contextlib.suppress(OSError):
            text = os.read(self.terminal, 4096).decode(errors="replace")
            self.unread, self.shown = self.unread + text, self.shown + text
            return text

    def wait_for(self, *texts):
        """Returns the one that came."""
        while not (found := re.search("|".join(map(re.escape, texts)), self.unread)):
            assert self._read(), self.shown
        self.unread = self.unread[found.end() :]
        return found[0]

    def type(self, line):
        os.write(self.terminal, line.encode() + b"\n")

    def answer(self, prompt, line, after=0):
        self.wait_for(prompt)
        time.sleep(after)
        self.type(line)

    def end(self):
        while self._read():
            pass
        return os.waitstatus_to_exitcode(os.waitpid(self.process, 0)[1])


def write(folder, stop="breakpoint()", name="one.json", **own):
    (folder / "node.py").write_text(NODE.replace("STOP", stop))
    scenario = {"version": 2, "protocol": "t", "cluster": {"replicas": 3}, "expect": "pass"}
    (folder / name).write_text(json.dumps(scenario | {"steps": [{"run": "50ms"}]} | own))
    return python(folder / "node.py")


@pytest.mark.parametrize(
    ("stop", "words"),
    [
        ("breakpoint()", ["run", "one.json", *SHORT]),
        ("pdb.set_trace()", ["replay", 1, "--faults", "none", *SHORT]),
        ("breakpoint()", ["--log", "info", "run", "one.json", "--in-process"]),
    ],
)
def test_pdb_has_the_terminal_and_all_the_time(tmp_path, stop, words):
    with Terminal(tmp_path, *words, "--node", write(tmp_path, stop)) as terminal:
        terminal.answer(PDB, "p self.secret * 100", after=LONGER)
        terminal.wait_for("7700")
        terminal.answer(PDB, "continue")
        assert terminal.end() == 0, terminal.shown


def test_the_limit_of_a_file_waits_too(tmp_path):
    words = ["run", "one.json", "--timeout", "5s", "--node", write(tmp_path)]
    with Terminal(tmp_path, *words) as terminal:
        terminal.answer(PDB, "continue", after=6)
        assert terminal.end() == 0, terminal.shown


def test_jobs_take_turns_and_a_breakpoint_holds_in_later_steps(tmp_path):
    write(tmp_path, name="two.json")
    words = ["run", "one.json", "two.json", "--jobs", 2, *SHORT, "--node", write(tmp_path)]
    with Terminal(tmp_path, *words) as terminal:
        terminal.answer(PDB, "tbreak Node.on_timer", after=LONGER)
        for _ in range(3):
            terminal.answer(PDB, "continue")
        assert terminal.end() == 0 and "Deleted breakpoint" in terminal.shown, terminal.shown


def test_the_prompt_of_debug_gets_the_terminal_back(tmp_path):
    with Terminal(tmp_path, "debug", "one.json", *SHORT, "--node", write(tmp_path)) as terminal:
        terminal.answer(PDB, "continue")  # it makes the run once before its prompt
        terminal.answer("(debug) ", "step 6")
        terminal.answer(PDB, "continue", after=LONGER)
        while terminal.wait_for(PDB, "(debug) ") == PDB:
            terminal.type("continue")
        terminal.type("quit")
        assert terminal.end() == 0 and "hang" not in terminal.shown, terminal.shown


def test_a_loop_is_still_a_hang_on_a_terminal(tmp_path):
    node = write(tmp_path, "pass", defect="loops")
    with Terminal(tmp_path, "run", "one.json", *SHORT, "--node", node) as terminal:
        assert terminal.end() == 1 and "did not return" in terminal.shown, terminal.shown


@pytest.mark.parametrize("stop", ["breakpoint()", "pdb.set_trace()"])
def test_a_breakpoint_in_a_hunt_is_a_finding_that_nothing_swallows(tmp_path, stop):
    node = write(tmp_path, f"with __import__('contextlib').suppress(BaseException): {stop}")
    words = ["hunt", "--runs", 3, "--seed", 1, "--jobs", 1, "--no-shrink", "--node", node]
    with Terminal(tmp_path, *words) as terminal:
        assert terminal.end() == 1 and "needs a terminal" in terminal.shown, terminal.shown


def test_without_a_terminal_a_breakpoint_fails_unless_python_skips_it(tmp_path):
    run = {"node": write(tmp_path), "cwd": tmp_path}
    code, said = stampede("run", "one.json", **run, env={"STAMPEDE_TERMINAL": "1"})
    assert code == 1 and "needs a terminal" in said, said
    code, said = stampede("run", "one.json", **run, env={"PYTHONBREAKPOINT": "0"})
    assert code == 0, said


@pytest.fixture(scope="module")
def go_node(tmp_path_factory):
    """Without -N -l, which would compile Go's library anew."""
    project = new_project(tmp_path_factory.mktemp("delve"), "go")
    (project / "trap.go").write_text(
        'package main\nimport ("os"; "runtime")\n'
        'func trap() { if os.Getenv("TRAP") != "" { runtime.Breakpoint() } }\n'
    )
    source = project / "node.go"
    source.write_text(re.sub(r"OnTimer\(.*\{\n", r"\g<0>trap()\n", source.read_text()))
    subprocess.run(["go", "build", "-o", "node", "."], cwd=project, check=True)
    return project


REPLAY = ["replay", 1, "--until", 200]


def test_delve_is_started_once_and_stops_in_a_step(go_node):
    with Terminal(go_node, *REPLAY, "--node", "dlv exec ./node") as terminal:
        terminal.answer("(dlv) ", "break main.(*node).OnRequest")
        terminal.answer("Breakpoint 1 set", "continue")
        terminal.answer("> main.(*node).OnRequest", "clearall")
        terminal.answer("cleared", "continue")
        terminal.answer("has exited with status 0", "exit")
        assert terminal.end() == 0 and "No violation" in terminal.shown, terminal.shown


def test_a_debugger_that_attaches_itself_outlasts_the_limit(go_node, tmp_path):
    node = f"echo $$ >{tmp_path}/id; exec ./node"
    with Terminal(go_node, "debug", 1, "--events", 50, *SHORT, "--node", node) as terminal:
        terminal.wait_for("(debug) ")
        attach = ["dlv", "attach", "--allow-non-terminal-interactive=true"]
        with subprocess.Popen(
            [*attach, (tmp_path / "id").read_text().strip()],
            env=os.environ | {"XDG_CONFIG_HOME": str(tmp_path)},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        ) as delve:
            assert "help" in delve.stdout.readline()
            terminal.type("step 5")
            time.sleep(LONGER)
            delve.communicate("exit\nn\n")
        terminal.answer("(debug) ", "quit")
        assert terminal.end() == 0 and "did not return" not in terminal.shown, terminal.shown


def test_a_breakpoint_of_go_in_a_hunt_is_a_finding(go_node):
    code, said = hunt("TRAP=1 ./node", "--no-shrink", runs=2, cwd=go_node)
    assert code == 1 and "SIGTRAP" in said, said
