"""A program gets time to exit, so that tools can write. What its nodes leave stays guarded."""

import json
import subprocess
import sys

import pytest
from test_misbehaving import is_alive, raw, wait_until
from test_python_guard import HAS_LANDLOCK

from conftest import hunt, new_project, program_of_cases, python, stampede

BRIEF = ["--defect", "a", "--events", 50]

START = """
import atexit, ctypes, functools, os, pathlib, socket, subprocess, threading, weakref

def write(name, mode="w"):
    with open(name, mode) as file:
        file.write("new")

class Finalized:
    def __init__(self, name):
        self.name = name

    def __del__(self):
        write(self.name)

Base = type("Base", (Base,), {"save": lambda self, name: write(name)})
NODES = []
DECLARED["shared"] = ["NODES"]

atexit.register(write, "of-program")
atexit.register(os.remove, "temporary")
atexit.register(lambda: [node.save("no-node-of-program") for node in NODES[:1]])
atexit.register(lambda _: None, Finalized("no-finalizer-of-program"))
atexit.register(subprocess.run, ["touch", "no-process"])
threading.Thread(target=threading.Event().wait).start()  # it never ends
"""
OF_A_STEP = """
if NODES: return
NODES.append(self)
atexit.register(write, "of-step")
for mode in "w", "a", "r+":
    atexit.register(write, "kept", mode)
atexit.register(os.remove, "kept")
atexit.register(os.replace, "of-program", "kept")
atexit.register(os.mkdir, "no-folder")
atexit.register(self.save, "no-method")
atexit.register(lambda _: None, Finalized("no-finalizer-of-argument"))
self.held = Finalized("no-finalizer")
weakref.finalize(self, write, "no-weak-finalizer")
atexit.unregister(atexit.register(functools.partial(write, "no-unregistered")))
"""


def test_what_may_write_at_the_end(tmp_path):
    for name in "kept", "of-program", "temporary":
        (tmp_path / name).write_text("old")
    in_c = "atexit.register(ctypes.CDLL(None).unlink, b'kept')" if HAS_LANDLOCK else ""
    # The first start of Python ends with exec, and runs none of these.
    (tmp_path / "node.py").write_text(program_of_cases(START, {"a": OF_A_STEP + in_c}))
    code, said = hunt(python(tmp_path / "node.py"), *BRIEF, runs=1, cwd=tmp_path)
    assert code == 0 and "did not exit" not in said, said
    files = {one.name: one.read_text() for one in tmp_path.iterdir() if one.name != "node.py"}
    assert files == {"kept": "old", "of-program": "new", "of-step": "new"}


@pytest.mark.parametrize("end", [["--runs", 2], ["--runs", 2, "--in-process"], ["--for", "1s"]])
def test_coverage_sees_the_steps(tmp_path, end):
    (tmp_path / "node.py").write_text(program_of_cases("", {"a": "self.covered = True"}))
    node = f"{sys.executable} -m coverage run -p --include node.py node.py"
    words = ["hunt", *BRIEF, *end, "--jobs", 1, "--repeat-every", 0]
    code, said = stampede(*words, node=node, cwd=tmp_path)
    assert code == 0, said
    for word in "combine", "json":
        subprocess.run([sys.executable, "-m", "coverage", word, "-q"], cwd=tmp_path, check=True)
    assert json.loads((tmp_path / "coverage.json").read_text())["totals"]["missing_lines"] == 0


PROFILED = """package main

import ("fmt"; "os"; "runtime/pprof"; "time")

func profile() func() {
	file, _ := os.Create(fmt.Sprint("cpu.", os.Getpid()))
	pprof.StartCPUProfile(file)
	return func() { time.Sleep(time.Millisecond); pprof.StopCPUProfile() }
}
"""


def test_go_writes_a_profile_after_serve(tmp_path):
    project = new_project(tmp_path, "go")
    (project / "profile.go").write_text(PROFILED)
    source = project / "node.go"
    source.write_text(source.read_text().replace("main() {", "main() { defer profile()()"))
    subprocess.run(["go", "build", "-o", "node", "."], cwd=project, check=True)
    code, said = hunt("./node", runs=10, cwd=project)
    assert code == 0 and "did not exit" not in said, said
    sizes = [file.stat().st_size for file in project.glob("cpu.*")]
    assert len(sizes) > 1 and all(sizes)


@pytest.mark.parametrize(("last", "complaints"), [("wait", 1), ("exit", 0)])
def test_nothing_stays_behind(tmp_path, last, complaints):
    node = raw("echo []").replace('"kv"', '"none"') + f"; sleep 600 & echo $! $$ >>ids; {last}"
    words = ["hunt", "--runs", 1, "--jobs", 1, "--repeat-every", 0]
    code, said = stampede(*words, node=node, cwd=tmp_path, env={"STAMPEDE_EXIT_SECONDS": "2"})
    assert code == 0 and said.count("did not exit within 2 s") == complaints, said
    # A process that has got SIGKILL ends only when it next gets a core.
    assert wait_until(lambda: not any(map(is_alive, (tmp_path / "ids").read_text().split())))
