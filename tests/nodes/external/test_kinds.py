"""An exception is one kind of finding for each type and place, whatever its text."""

import json
import shlex
import sys

import pytest

from conftest import hunt

NODE = """
import random
import stampede


class Shelf(stampede.Node):
    def on_start(self):
        self.env.set_timer(random.choice(["dust", "sort"]), 0.02)

    def on_timer(self, timer):
        title = " ".join(random.sample(["of", "mice", "war", "and", "men"], random.randint(1, 4)))
        if random.random() < 0.5:
            raise LookupError(title)
        raise LookupError(title)


stampede.serve(Shelf, name="shelf", timers=["dust", "sort"])
"""


def test_two_places_are_two_kinds(tmp_path):
    (tmp_path / "shelf.py").write_text(NODE)
    node = shlex.join([sys.executable, "shelf.py"])
    options = ["--replicas", 1, "--faults", "none", "--keep-going"]
    code, said = hunt(node, *options, runs=24, cwd=tmp_path)
    assert code == 1 and said.count("VIOLATION exception") == 2, said
    assert "more groups of findings" not in said


LOCATED = """
import asyncio, json
import stampede
def parse(): json.loads("{{")
async def work(): parse()
def holds(nodes): assert {holds}
class Node(stampede.Node):
    def on_start(self):
        {start}
stampede.serve(Node, name="t", invariants=[holds])
"""
TASK = "loop = asyncio.new_event_loop(); loop.run_until_complete(asyncio.wait([self.keep(loop)]))"
TASK += "\n    def keep(self, loop): self.task = loop.create_task(work()); return self.task"


@pytest.mark.parametrize(
    ("start", "holds", "kind"),
    [
        ("parse()", True, "JSONDecodeError: at node.py:4 in parse"),
        ("pass", False, "at node.py:6 in holds"),
        (TASK, True, "at node.py:4 in parse"),
    ],
    ids=["exception", "invariant", "task"],
)
def test_the_kind_has_the_innermost_frame_of_the_program(tmp_path, start, holds, kind):
    (tmp_path / "node.py").write_text(LOCATED.format(start=start, holds=holds))
    node = shlex.join([sys.executable, "node.py"])
    said = hunt(node, "--no-shrink", "--format=json", runs=1, cwd=tmp_path)[1]
    line = next(line for line in said.splitlines() if line.startswith('{"finding"'))
    finding = json.loads(line)["finding"]
    assert finding["violation"]["kind"] == kind and finding["signature"].endswith(": " + kind)
