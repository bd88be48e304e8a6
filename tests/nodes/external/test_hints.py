"""Hints name what the node's language has, and nothing of C++."""

import json
import re
import shlex

import pytest

from conftest import stampede

OF_CPP = re.compile(
    r"STAMPEDE_FIELDS|\bk[A-Z]\w+|::|\.h\b|gdb|C\+\+|static var|fsanitize|stampede_add|Budget"
    r"|HistoryOf|InvariantsOf|Summarize|Concerns|WithinFaultModel|CanProgress|BoundsOfLeaders"
)
PLACES = {
    "python-1": "serve({}=...)",
    "go-1": "Protocol.{}",
    "rust-1": "`{}` in the handshake or cluster file",
}
CHANCE = """printf '[{"do":"set-timer","name":"tick","after":%s}]\\n' $(($$ % 9000 + 90000))"""


def node(build, answer="echo []", **own):
    """A node in the shell that claims to be of another language."""
    hello = json.dumps({"version": 1, "name": "t", "timers": ["tick"], "build": build} | own)
    return f"echo {shlex.quote(hello)} >&4; while read -r line <&3; do {answer} >&4; done"


def said_to(program, words):
    said = stampede(*words.split(), node=program)[1].replace(shlex.quote(program), "")
    assert not OF_CPP.search(said), said
    return said


HUNT = "hunt --runs 1 --seed 1 --jobs 1 --events 50 --no-shrink"


@pytest.mark.parametrize("build", PLACES)
@pytest.mark.parametrize(
    ("words", "hello", "key"),
    [
        (HUNT, {}, "invariants"),
        (HUNT + " --faults restart", {"faults": {"restarts": False}}, "faults"),
        (HUNT + " --clock-jump 10s", {}, "clocks"),
        (HUNT + " --latency 50ms..60ms", {"workload": "kv"}, "timeout"),
        (HUNT.replace("runs 1", "runs 20"), {"workload": "kv"}, "progress"),
        ("bench hunting", {}, "defects"),
    ],
)
def test_a_hint_names_the_declaration(build, words, hello, key):
    place = PLACES[build].format(key.title() if build == "go-1" else key)
    assert place in said_to(node(build, **hello), words)


@pytest.mark.parametrize(
    ("build", "chance", "debugger"),
    [
        ("python-1", "no id()", "breakpoint()"),
        ("go-1", "goroutines", "dlv"),
        ("", "threads", "Att"),
    ],
)
def test_a_hint_knows_the_habits_of_the_language(build, chance, debugger):
    assert chance in said_to(node(build, CHANCE), HUNT + " --repeat-every 1")
    assert debugger in said_to(node(build), "replay 1 --break 2")


@pytest.mark.parametrize(
    "words",
    [
        *(f"{one} --help-all" for one in ["hunt", "replay", "run", "debug", "shrink", "bench"]),
        *(f"list {one}" for one in ["models", "invariants", "settings", "faults", "defects"]),
        HUNT + " --outstanding 2",
        HUNT + " --faults sync-errors",
        "replay 1 --until 5 --history -",
    ],
)
def test_other_texts_have_no_word_of_cpp(words):
    assert said_to(node("python-1"), words)
