"""Python nodes live in one process, and cannot talk through it."""

import pytest

from conftest import failures_of_cases, hunt, program_of_cases, python

START = """
import collections, dataclasses, enum, functools, itertools, logging, pickle, queue, random, re
import asyncio, contextvars, threading, types, warnings
import helper

class Base(stampede.Node):
    votes = {"by": set()}
    count = 0

class Slotted:
    __slots__ = ("x",)

@dataclasses.dataclass
class Settings:
    limit: int = 3

    @functools.cached_property
    def twice(self):
        return 2 * self.limit

def remember(value, seen=[]):
    seen.append(value)

def counter():
    count = 0
    def bump():
        nonlocal count
        count += 1
    return bump

@functools.cache
def registry():
    return []

@functools.cache
def square(n):
    return n * n

Flag = enum.Flag("Flag", "A B")
total, running, empty, mailbox = 0, None, [], []
slotted, settings, bump = Slotted(), Settings(), counter()
space, inbox, ids = types.SimpleNamespace(), queue.Queue(), itertools.count()
seeded, rows, table = random.Random(1), ([0], [0]), list(range(5000))
tally, log, CACHE, calls = collections.Counter(), logging.getLogger("node"), {}, 0
local, variable = threading.local(), contextvars.ContextVar("v", default=[])
local.early = []
DECLARED["shared"] = ["CACHE", "calls", "vendored"]
"""
SHARED = {
    "Base.votes['by']": "self.votes['by'].add(self.env.id)",
    "Base.count": "Base.count += 1",
    "Node.leader": "type(self).leader = self.env.id",
    "total": "global total; total += 1",
    "fresh": "global fresh; fresh = 1",
    "empty": "global empty\nif self.ticks == 1: empty = []\nelse: empty.append(1)",
    # A comparison at the end of the run would miss this.
    "mailbox": "if self.ticks == 1: mailbox.append(1)\nif self.ticks == 2: mailbox.pop()",
    "helper.STORE": "helper.STORE['k'] = 1",
    "late.STORE": "import late; late.STORE[self.env.id] = self.ticks",
    "remember.seen": "remember(1)",
    "bump.count": "bump()",
    "registry()": "registry().append(1)",
    "slotted.x": "slotted.x = 1",
    "settings.limit": "settings.limit = 4",
    "space.x": "space.x = 1",
    "inbox.unfinished_tasks": "inbox.put(1)",
    "ids": "next(ids)",
    "seeded": "seeded.random()",
    "rows[1]": "rows[1][0] = 1",
    "table": "table[0] = -1",
    "tally": "tally['a'] += 1",
    "local.early": "local.early.append(1)",
    "variable.get()": "variable.get().append(1)",
}
HARMLESS = [
    "assert square(self.ticks) and settings.twice and Flag.A | Flag.B and table[9]",
    "log.info('x'); warnings.warn('old'); re.match('a+', 'a'); pickle.dumps(Slotted())",
    "self.count += 1; self.votes = {}",
    "global calls; calls += 1; CACHE[self.ticks] = 1",
    "import vendored; vendored.STORE[self.ticks] = 1",
    "global running; assert running is (None if self.ticks == 1 else self); running = self",
    "global current; current = self.env",
    "global current; current = self.env; current = None",
    "assert vars(local).get('x') is vars(self).get('x'); local.x = self.x = {}",
    "if self.ticks == 1: variable.set(self.env.id)\nassert variable.get() == self.env.id",
    "if self.ticks == 1: self.loop = asyncio.new_event_loop(); asyncio.set_event_loop(self.loop)\n"
    "assert asyncio.get_event_loop() is self.loop",
]


@pytest.fixture(scope="module")
def found(tmp_path_factory):
    folder = tmp_path_factory.mktemp("shared")
    for module in "helper", "late", "vendored":
        (folder / f"{module}.py").write_text("STORE = {}")
    cases = {f"s{i}": code for i, code in enumerate(SHARED.values())}
    cases |= {f"h{i}": code for i, code in enumerate(HARMLESS)}
    return failures_of_cases(folder, START, cases)


@pytest.mark.parametrize(("i", "name"), list(enumerate(SHARED)))
def test_a_change_of_what_nodes_share_is_a_finding(found, i, name):
    assert f"all nodes share {name}, and it has changed" in str(found[f"s{i}"])


@pytest.mark.parametrize("i", range(len(HARMLESS)))
def test_what_carries_nothing_between_nodes_passes(found, i):
    assert found[f"h{i}"] is None


def test_the_finding_repeats_and_shrinks(tmp_path):
    start = "class Base(stampede.Node):\n    alive = set()"
    source = program_of_cases(start, {"a": "self.alive.add(self.env.id)"})
    (tmp_path / "node.py").write_text(source)
    code, said = hunt(python(tmp_path / "node.py"), "--defect", "a", "--shrink-for", "5s")
    assert code == 1 and "Its scenario has" in said and "Base.alive" in said, said
