"""No handler and no task hides a finding of a Python node, and what Python only prints is one."""

import pytest

from conftest import ROOT, failures, failures_of_cases, program_of_cases

START = """
import asyncio, concurrent.futures, contextlib, logging, signal, threading, time, warnings, weakref
import _thread

warnings.simplefilter("ignore")
logging.disable(logging.WARNING)
loop = asyncio.new_event_loop()
loop.set_exception_handler(lambda *_: None)

def turn():
    loop.call_soon(loop.stop)
    loop.run_forever()

async def divides():
    1 / 0

async def asserts():
    assert False, "in a task"

class Brittle:
    def __del__(self):
        raise ValueError("in __del__")

class Plain:
    pass
"""


def caught(code, handler="BaseException"):
    return f"try:\n    {code}\nexcept {handler}:\n    pass"


FINDINGS = {
    "thread": (caught("threading.Thread(target=int).start()"), "does not start threads"),
    "raw-thread": (caught("_thread.start_new_thread(int, ())"), "does not start threads"),
    "sleep": (caught("time.sleep(0.001)"), "does not sleep"),
    "alarm": (caught("signal.alarm(0)"), "does not set real alarms"),
    "assertion": (caught("assert self.ticks < 3, 'too many'", "Exception"), "too many"),
    "raised": (caught("raise AssertionError('by hand')"), "by hand"),
    "suppressed": ("with contextlib.suppress(Exception):\n    assert 0, 'hushed'", "hushed"),
    "finally": ("try: assert 0, 'dropped'\nfinally: return", "dropped"),
    "inner": (caught("try: assert 0, 'deep'\n    except: pass", "AssertionError"), "deep"),
    "outer": (caught("try: assert 0, 'anew'\n    except AssertionError: raise"), "anew"),
    "address": ("raise KeyError(Plain())", "Plain object>"),
    "no-json": (caught("self.env.disk.put('k', Plain())"), "Plain is not JSON"),
    "no-knob": (caught("self.env.is_on('misspelt')"), "KeyError: 'misspelt'"),
    "cancelled": ("raise asyncio.CancelledError('no Exception')", "no Exception"),
    "dropped-task": ("loop.create_task(divides()); turn()", "ZeroDivisionError"),
    "kept-task": ("self.task = loop.create_task(divides()); turn()", "exception of a task"),
    "gathered": (
        "async def all(): await asyncio.gather(asserts(), return_exceptions=True)\n"
        "loop.run_until_complete(all())",
        "in a task",
    ),
    "callback": ("loop.call_soon(lambda: 1 / 0); turn()", "ZeroDivisionError"),
    "future": (
        "done = concurrent.futures.Future(); done.add_done_callback(lambda _: 1 / 0)\n"
        "done.set_result(0)",
        "ZeroDivisionError",
    ),
    "unawaited": ("divides()", "coroutine 'divides' was never awaited"),
    "finalizer": ("Brittle()", "in __del__"),
    "finalizer-in-a-cycle": ("one = Brittle(); one.me = one", "in __del__"),
    "finalizer-in-an-old-cycle": (
        "self.one = Brittle() if self.ticks == 1 else Plain(); self.one.me = self.one",
        "in __del__",
    ),
    "weak-callback": ("weakref.finalize(Plain(), lambda: 1 / 0)", "ZeroDivisionError"),
}
HARMLESS = {
    "own-error": caught("1 / 0", "Exception"),
    "expected-assertion": caught("assert False", "(KeyError, AssertionError)"),
    "raised-again": caught("try: assert 0\n    except Exception: raise", "AssertionError"),
    "passed-on": caught(
        "try: assert 0\n    except AssertionError: raise\n    except: pass", "AssertionError"
    ),
    "loop-in-finally": caught("try: assert 0\n    finally:\n     while 1: break", "AssertionError"),
    "def-in-finally": caught("try: assert 0\n    finally:\n     def f(): return", "AssertionError"),
    "awaited": caught("loop.run_until_complete(divides())", "ZeroDivisionError"),
    "awaited-assertion": caught("loop.run_until_complete(asserts())", "AssertionError"),
    "cancelled-task": "self.task = loop.create_task(divides()); self.task.cancel(); turn()",
}


@pytest.fixture(scope="module")
def found(tmp_path_factory):
    cases = {name: code for name, (code, _) in FINDINGS.items()} | HARMLESS
    return failures_of_cases(tmp_path_factory.mktemp("swallowed"), START, cases)


@pytest.mark.parametrize("name", FINDINGS)
def test_it_is_a_finding(found, name):
    assert FINDINGS[name][1] in str(found[name])


@pytest.mark.parametrize("name", HARMLESS)
def test_an_error_that_the_node_handles_is_none(found, name):
    assert found[name] is None


def test_a_crash_runs_no_finalizer_and_awaits_nothing(tmp_path):
    case = "if self.ticks == 1: self.kept = [Brittle(), divides(), self]"
    steps = [{"run": "300ms"}, {"crash": "r0", "for": "10ms"}, {"run": "300ms"}]
    scenarios = dict.fromkeys(["first", "second"], {"defect": "a", "steps": steps})
    found = failures(tmp_path, program_of_cases(START, {"a": case}), scenarios)
    assert found == dict.fromkeys(scenarios)


def test_the_exception_of_a_thread_from_the_start_of_the_program_is_a_finding(tmp_path):
    start = """
        import threading
        go = threading.Event()
        worker = threading.Thread(target=lambda: go.wait() / 0, daemon=True)
        worker.start()
    """
    found = failures_of_cases(tmp_path, start, {"a": "go.set(); worker.join()"})
    assert "ZeroDivisionError" in str(found["a"])


def test_find_accepts_only_the_violation_that_it_is_given(tmp_path, monkeypatch):
    monkeypatch.syspath_prepend(ROOT / "python")
    import stampede

    cases = {"typo": "self.tick += 1", "claim": "self.env.check(False, 'holds')"}
    (tmp_path / "node.py").write_text(program_of_cases("", cases))

    def find(defect, **expected):
        options = ["--jobs", "1", "--no-shrink", "--repeat-every", "0"]
        return stampede.find(tmp_path / "node.py", *options, defect=defect, runs=5, **expected)

    assert "AttributeError" in find("typo")
    assert "VIOLATION assertion holds" in find("claim", violation=["progress", "holds"])
    with pytest.raises(AssertionError, match=r"found \['exception'\], not holds"):
        find("typo", violation="holds")
