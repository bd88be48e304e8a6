"""A program that misbehaves is a clear finding or error, and none outlives the command."""

import json
import os
import re
import shlex
import signal
import subprocess
import time
from pathlib import Path

import pytest

from conftest import hunt, python, stampede

HELLO = {"version": 1, "name": "raw", "messages": ["Ping"], "timers": ["tick"], "workload": "kv"}


def raw(answer, to="start"):
    """A node in the shell. It runs `answer` for the inputs that match `to`."""
    return (
        f"echo {shlex.quote(json.dumps(HELLO))} >&4; while read -r line <&3; do"
        f" case $line in *{shlex.quote(to)}*) {answer};; *) echo '[]';; esac >&4; done"
    )


def says(line):
    return f"printf '%s\\n' {shlex.quote(line)}"


@pytest.mark.parametrize(
    ("quirk", "expected"),
    [
        ("loops", ["VIOLATION hang", "within 100 ms of CPU time"]),
        ("blocks", ["VIOLATION hang", "waits for something outside"]),
        ("exits", ["VIOLATION exit", "exited with code 7", "| last words"]),
        ("throws", ["VIOLATION exception", "KeyError: 'missing'", "in misbehave", "in on_request"]),
        ("sleeps", ["VIOLATION exception", "does not sleep"]),
        ("threads", ["VIOLATION exception", "does not start threads"]),
    ],
)
def test_a_step_that_goes_wrong(quirk, expected):
    code, said = hunt(python("server.py", "kv", quirk), "--step-timeout", "100ms", runs=1)
    assert code == 1 and all(part in said for part in expected), said


def test_memory_counts():
    code, said = hunt(python("server.py", "kv", "grows"), "--memory", "64MiB", runs=1)
    assert code == 1 and "more memory than 64 MiB" in said, said


@pytest.mark.parametrize("where", [[], ["--in-process"]])
def test_time_counts_once(where):
    # The shell stays, so the node is a grandchild. It burns half a second in each run.
    node = python("server.py", "kv", "burns") + "; true"
    code, said = hunt(node, "--repeat-every", 0, "--events", 50, "--coverage", *where, runs=2)
    assert code == 0 and 1.0 <= float(re.search(r"It took ([0-9.]+) s", said)[1]) < 1.9, said


def test_a_print_does_no_harm_and_shows_in_its_step():
    node = python("server.py", "kv", "prints")
    code, said = hunt(node, "--events", 100, runs=2)
    assert code == 0 and "no effect" not in said, said
    assert re.search(
        r'Request#. .*\n +\| \["no effect"\]',
        stampede("debug", 1, node=node, stdin="step 40\nquit\n")[1],
    )


@pytest.mark.parametrize(
    ("answer", "expected"),
    [
        (says("garbage"), "expected a list at byte 1 of 'garbage'"),
        (says('[{"do":"log","text":"x"}'), "expected ',' or ']'"),
        ("printf '[]\\n[]\\n'", "more than one line"),
        ("head -c 17000000 /dev/zero", "more than 16 MiB"),
        (says('[{"do":"sned"}]'), "did you mean 'send'?"),
        (says('[{"to":1}]'), "it has no key 'do'"),
        (says('[{"do":"send","to":0,"type":"Ping","bodi":1}]'), "did you mean 'body'?"),
        (says('[{"do":"send","to":0,"to":0,"type":"Ping"}]'), "'to' stands twice"),
        (says('[{"do":"send","to":0,"type":"Pong"}]'), "'Pong' is no declared message"),
        (says('[{"do":"send","to":99,"type":"Ping"}]'), "'to' is a whole number from 0"),
        (says('[{"do":"send","to":0,"type":"Ping","bytes":"!"}]'), "base64"),
        (says('[{"do":"set-timer","name":"tick"}]'), "it has no key 'after'"),
        (says('[{"do":"set-timer","name":"tick","after":0.5}]'), "not '0.5'"),
        (says('[{"do":"mark","name":"x"}]'), "no declared mark; there are none"),
        (says('[{"do":"reply","client":0,"id":1}]'), "no node has got request 1"),
    ],
)
def test_a_line_that_breaks_the_protocol(answer, expected):
    code, said = hunt(raw(answer), runs=1)
    assert code == 1 and "VIOLATION wire-protocol" in said and expected in said, said


@pytest.mark.parametrize(
    ("kind", "keys", "expected"),
    [
        ("write", '"error":"precondition-failed"', "'write' is never answered with"),
        ("write", '"value":3', "the answer to 'write' has no value"),
        ("read", '"value":"3"', "'value' is a whole number"),
    ],
)
def test_an_answer_that_no_check_would_read(kind, keys, expected):
    node = raw(says(f'[{{"do":"reply","client":0,"id":1,{keys}}}]'), to='"input":"request"')
    code, said = hunt(node, "--clients", 1, "--mix", f"{kind}=1", runs=1)
    assert code == 1 and expected in said, said


@pytest.mark.parametrize(
    ("node", "expected"),
    [
        ("no-such-program", "not found"),
        ("echo '{\"version\": 1}'", "no handshake came on descriptor 4"),
        ("echo hi >&4", "its first line is not a handshake"),
        ("echo '{\"version\": 2}' >&4", "it speaks version 2"),
        ("exec sleep 60", "no whole line within 1 s"),
    ],
)
def test_a_program_without_a_hello(node, expected):
    code, said = stampede("hunt", node=node, env={"STAMPEDE_HELLO_SECONDS": "1"})
    assert code == 2 and expected in said, said


def is_alive(process):
    try:
        return Path(f"/proc/{process}/stat").read_text().rpartition(") ")[2][0] != "Z"
    except OSError:
        return False


def wait_until(condition):
    deadline = time.monotonic() + 20
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.01)
    return condition()


@pytest.mark.parametrize("ending", [None, signal.SIGINT, signal.SIGKILL])
def test_no_child_outlives_the_command(tmp_path, ending):
    ids = tmp_path / "ids"
    ids.touch()
    # The first input starts a grandchild that reads no pipe.
    node = raw(f"sleep 60 >&- 4>&- & echo $! $$ >>{ids}; {'wait' if ending else 'echo []'}")
    words = ["hunt", "--node", node, "--runs", "1", "--jobs", "1", "--shrink-for", "100ms"]
    with subprocess.Popen([os.environ["STAMPEDE"], *words], stdout=subprocess.DEVNULL) as command:
        assert wait_until(ids.read_text)
        if ending:
            assert all(map(is_alive, ids.read_text().split()))
            command.send_signal(ending)
    assert wait_until(lambda: not any(map(is_alive, ids.read_text().split())))
