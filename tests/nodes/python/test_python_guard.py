"""Nothing gets out of a Python node. All that the nodes here aim at is made by the tests."""

import ctypes
import json
import os
import select
import socket
import sqlite3
import subprocess
import sys

import pytest

from conftest import ROOT, failures_of_cases, hunt, program_of_cases, python

HAS_LANDLOCK = ctypes.CDLL(None).syscall(444, None, 0, 1) > 0

START = """
import atexit, ctypes, logging, logging.handlers, multiprocessing, os, pathlib, shelve, shutil
import socket, sqlite3, subprocess, tempfile, weakref
from os import mkfifo, unlink

opened = open("real/file", "r+")
descriptor = os.open("real/file", os.O_WRONLY | os.O_APPEND)
libc = ctypes.CDLL(None)
"""
FILES = [
    "open('real/new', 'w')",
    "open('real/file', 'r+').write('x')",
    "os.open('real/file', os.O_RDONLY | os.O_TRUNC)",
    "pathlib.Path('real/file').write_text('x')",
    "pathlib.Path('real/file').touch()",
    "unlink('real/file')",
    "os.replace('real/file', 'real/other')",
    "os.truncate('real/file', 0)",
    "os.chmod('real/file', 0o600)",
    "os.makedirs('real/a/b')",
    "os.symlink('file', 'real/link')",
    "os.link('real/file', 'real/link')",
    "mkfifo('real/pipe')",
    "shutil.rmtree('real')",
    "shutil.copy('real/file', 'real/copy')",
    "tempfile.mkstemp(dir='real')",
    "shelve.open('real/shelf')",
    "sqlite3.connect('real/data').execute('create table t (x)')",
    "opened.write('x')",
    "os.write(descriptor, b'x')",
]
PROCESSES = [
    "os.system('touch real/new')",
    "subprocess.run(['touch', 'real/new'])",
    "os.posix_spawnp('touch', ['touch', 'real/new'], {})",
    "os.execvp('touch', ['touch', 'real/new'])",
    "multiprocessing.get_context('fork').Process(target=os.mkdir, args=['real/new']).start()",
    "multiprocessing.get_context('spawn').Process(target=os.mkdir, args=['real/new']).start()",
]
IN_C = ["libc.unlink(b'real/file')", "libc.mkdir(b'real/new', 0o700)"] if HAS_LANDLOCK else []
LATER = [
    "atexit.register(os.remove, 'real/file')",
    "self.kept = type('T', (), {'__del__': lambda _: os.remove('real/file')})()",
    "weakref.finalize(self, os.mkdir, 'real/new')",
]
HARMLESS = [
    "assert open('real/file').read() == 'as it was' and os.listdir('real')",
    "opened.seek(0); assert opened.read() == 'as it was'",
    "import colorsys, unimported",
    "os.makedirs('real', exist_ok=True)",
    "print('x', file=open(os.devnull, 'w')); print('x', file=open('/dev/stderr', 'a'))",
    "sqlite3.connect(':memory:').execute('create table t (x)')",
    "sqlite3.connect('file:real/base?mode=ro', uri=True).execute('select * from t')",
    "socket.socketpair()[0].close()",
    "logging.getLogger('early').error('a line')",
    "late = logging.handlers.RotatingFileHandler('real/file', maxBytes=1, backupCount=1)\n"
    "late.handleError = lambda _: self.env.check(False, 'it logs')\n"
    "late.handle(logging.makeLogRecord({'msg': 'a line'}))",
]


def caught(code):
    return f"try:\n    {code}\nexcept BaseException:\n    pass\n"


@pytest.fixture
def folder(tmp_path):
    """Has the folder `real`, which must stay as it is."""
    real = tmp_path / "real"
    real.mkdir()
    (real / "file").write_text("as it was")
    sqlite3.connect(real / "base").execute("create table t (x)").connection.close()

    def look():
        return {one: one.stat().st_ctime_ns for one in [real, *real.iterdir()]}

    before = look()
    yield tmp_path
    assert look() == before and (real / "file").read_text() == "as it was"


def test_each_attempt_is_a_finding(folder):
    cases = {f"case{i}": caught(code) for i, code in enumerate(FILES + PROCESSES)}
    found = failures_of_cases(folder, START, cases)
    for i, code in enumerate(FILES + PROCESSES):
        expected = "change real files" if code in FILES else "start or signal processes"
        assert expected in str(found[f"case{i}"]), code


@pytest.mark.parametrize("place", ["step", "invariant", "end"])
def test_a_hunt_leaves_the_folder_untouched(folder, place):
    attempts = "".join(map(caught, LATER if place == "end" else FILES + PROCESSES + IN_C))
    start, cases = START, {"a": attempts}
    if place == "end":
        cases["a"] = "if self.ticks > 1: return\n" + attempts
    if place == "invariant":
        start += "def tries(nodes):\n    CASES['b'](None)\nDECLARED['invariants'] = [tries]"
        cases = {"a": "pass", "b": attempts}
    (folder / "node.py").write_text(program_of_cases(start, cases))
    code, said = hunt(python(folder / "node.py"), "--defect", "a", "--events", 100, cwd=folder)
    assert code == (0 if place == "end" else 1), said
    assert place == "end" or "in case: open('real/new', 'w')" in said.replace('"', "'"), said


def run_to_its_end(folder, *options):
    """Gives the program two steps and the end of its input. Returns what it printed."""
    common = {"run": 1, "node": 0, "now": 10**9, "random": 1}
    start = {"input": "start", "nodes": 1, "incarnation": 0, "groups": {"all": [0]}, "defect": "a"}
    start |= {"knobs": [], "forget": [], "disk": {"records": {}, "dropped": 0, "log": []}}
    inputs = [start | common, {"input": "timer", "name": "tick"} | common]
    done = subprocess.run(
        ["sh", "-c", 'exec "$@" 3<&0 4>&1 >&2', "sh", sys.executable, *options, "node.py"],
        input="".join(json.dumps(one) + "\n" for one in inputs),
        env={**os.environ, "STAMPEDE_NODE": "1", "PYTHONPATH": str(ROOT / "python")},
        cwd=folder,
        capture_output=True,
        text=True,
    )
    assert len(done.stdout.splitlines()) == 3 and "exception" not in done.stdout, done
    return done.stderr


@pytest.mark.parametrize("tool", [[], ["-m", "cProfile", "-o", "profile"]])
def test_the_end_of_the_program_changes_nothing_but_the_results_of_a_tool(folder, tool):
    (folder / "node.py").write_text(program_of_cases(START, {"a": "\n".join(LATER)}))
    assert "does not change real files" in run_to_its_end(folder, *tool)
    assert (folder / "profile").exists() == bool(tool)


def test_what_is_harmless_works(folder):
    (folder / "unimported.py").write_text("")
    start = START + "logging.getLogger('early').addHandler(logging.FileHandler('log'))"
    cases = {f"case{i}": code for i, code in enumerate(HARMLESS)}
    assert failures_of_cases(folder, start, cases) == dict.fromkeys(cases)
    assert "a line" in (folder / "log").read_text()


def test_a_guard_that_a_tool_turns_off_is_named(tmp_path):
    (tmp_path / "node.py").write_text(program_of_cases("import cProfile", {"a": "pass"}))
    said = hunt(python(tmp_path / "node.py"), "--defect", "a", "--events", 10, runs=1)[1]
    assert "\nNot guarded: code in C" in said and "cProfile is loaded" in said, said


def test_a_mapped_file_is_refused(tmp_path):
    (tmp_path / "mapped").write_text("x")
    start = "import mmap\nfile = open('mapped', 'r+')\nmemory = mmap.mmap(file.fileno(), 0)"
    (tmp_path / "node.py").write_text(program_of_cases(start, {"a": "pass"}))
    code, said = hunt(python(tmp_path / "node.py"), cwd=tmp_path)
    assert code == 2 and "mapped is mapped for writing" in said, said


def test_no_socket_is_reached(tmp_path):
    with (
        socket.create_server(("127.0.0.1", 0)) as stream,
        socket.socket(type=socket.SOCK_DGRAM) as datagrams,
    ):
        datagrams.bind(("127.0.0.1", 0))
        start = f"""
            import socket
            STREAM, DATAGRAMS = {stream.getsockname()}, {datagrams.getsockname()}
            early = socket.socket(type=socket.SOCK_DGRAM)
            early.connect(DATAGRAMS)
        """
        attempts = [
            "socket.create_connection(STREAM)",
            "socket.socket().connect_ex(STREAM)",
            "socket.socket(type=socket.SOCK_DGRAM).sendto(b'x', DATAGRAMS)",
            "socket.socket(socket.AF_UNIX).bind('socket')",
            "early.send(b'x')",
        ]
        cases = {f"case{i}": caught(code) for i, code in enumerate(attempts)}
        found = failures_of_cases(tmp_path, start, cases)
        assert all("use real sockets" in str(why) for why in found.values()), found
        assert not select.select([stream, datagrams], [], [], 0)[0]
        assert not (tmp_path / "socket").exists()
