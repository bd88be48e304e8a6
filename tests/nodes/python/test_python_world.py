"""A Python node gets simulated clocks and random numbers, however it reaches them."""

import random
from pathlib import Path

import pytest

from conftest import failures, failures_of_cases, hunt, program_of_cases, python

# A module that knows nothing of Stampede, and that the program imports first.
EARLY = """
import collections, dataclasses, functools, os, random, time, uuid
from datetime import date, datetime, timezone
from time import monotonic, time_ns

def by_default(clock=time.monotonic, *, wall=time.time):
    return clock(), wall()

class Holder:
    clock = time.monotonic
    static = staticmethod(time.perf_counter)

@dataclasses.dataclass
class Stamp:
    made: float = dataclasses.field(default_factory=time.monotonic)
    day: datetime = dataclasses.field(default_factory=datetime.now)

closure = (lambda clock: lambda: clock())(time.monotonic)
partial = functools.partial(time.clock_gettime, time.CLOCK_BOOTTIME)
in_c = iter(time.monotonic, None)
BEGAN, SECRET = time.monotonic(), os.urandom(8)
generator, system = random.Random(), random.SystemRandom()

def draws(draw=random.random, bound=generator.random, bits=os.urandom):
    return [draw(), bound(), bits(4).hex(), generator.gauss(0, 1), system.random()]
"""
IMPORTS = """
import copy, os, pickle, random, secrets, time, uuid
from datetime import date, datetime, timezone
"""
MONOTONIC = [
    "early.by_default()[0]",
    "early.Holder().clock()",
    "early.Holder().static()",
    "early.Stamp().made",
    "early.closure()",
    "early.partial()",
    "next(early.in_c)",
    "early.monotonic()",
    "copy.deepcopy([time.monotonic])[0]()",
    "pickle.loads(pickle.dumps(time.monotonic))()",
    "time.process_time()",
    "os.times().elapsed",
]
WALL = [
    "early.by_default()[1]",
    "early.time_ns() / 1e9",
    "early.Stamp().day.timestamp()",
    "datetime.now().timestamp()",
    "datetime.today().timestamp()",
    "datetime.now(timezone.utc).timestamp()",
    "datetime.utcnow().replace(tzinfo=timezone.utc).timestamp()",
    "time.mktime(time.localtime()) + self.env.now % 1",
    "int(time.strftime('%s')) + self.env.now % 1",
    "uuid.uuid1().time / 1e7 - 12219292800",
]


def test_each_way_to_a_clock_gives_that_of_the_node(tmp_path):
    (tmp_path / "early.py").write_text(EARLY)
    checks = [f"abs({one} - self.env.now) < 1e-5" for one in MONOTONIC]
    checks += [f"abs({one} - 1.7e9 - self.env.now) < 1e-5" for one in WALL]
    checks += [
        "date.today() == datetime.now().date() and date.today().year == 2023",
        "type(datetime.now()) is type(datetime.min + (datetime.min - datetime.min))",
        "time.ctime() == time.asctime() and time.gmtime().tm_year == 2023",
        "0 <= time.monotonic() - early.BEGAN < 5",
    ]
    cases = {f"case{i}": f"assert {check}" for i, check in enumerate(checks)}
    source = "import early\n" + program_of_cases(IMPORTS, cases)
    found = failures(tmp_path, source, {name: {"defect": name} for name in cases})
    assert [why for why in found.values() if why] == []


def test_each_way_to_random_numbers_repeats_and_differs_between_steps(tmp_path):
    (tmp_path / "early.py").write_text(EARLY)
    draws = """
        drawn = early.draws() + [random.Random().random(), secrets.token_hex(), os.getrandom(8)]
        drawn = [str(one) for one in [*drawn, uuid.uuid4(), uuid.uuid1(), uuid.uuid1()]]
        self.seen = getattr(self, "seen", []) + drawn
        assert len(set(self.seen)) == len(self.seen)
        self.env.disk.put("drawn", [drawn, early.SECRET.hex(), early.BEGAN])
    """
    (tmp_path / "node.py").write_text("import early\n" + program_of_cases(IMPORTS, {"d": draws}))
    options = ["--defect", "d", "--repeat-every", 1, "--events", 40, "--coverage"]
    code, said = hunt(python(tmp_path / "node.py"), *options, runs=2, cwd=tmp_path)
    assert code == 0 and "in a second process.\nAll repetitions gave the same result" in said, said


def test_a_seed_holds_for_its_node_as_in_a_process_of_its_own(tmp_path):
    real = random.Random("term 7")
    expected = [[real.randrange(1000), real.gauss(0, 1)] for _ in range(12)]
    cases = {
        "across-steps": f"""
            if self.ticks == 1:
                random.seed("term 7")
            assert [random.randrange(1000), random.gauss(0, 1)] == {expected}[self.ticks - 1]
        """,
        "not-for-others": f"""
            if self.env.id == 0:
                random.seed("term 7")
            else:
                assert [random.randrange(1000), random.gauss(0, 1)] not in {expected}
        """,
        "not-for-urandom": "random.seed(1); a = os.urandom(8); random.seed(1)\n"
        "assert a != os.urandom(8)",
        "state": "state = random.getstate(); a = random.random(); random.setstate(state)\n"
        "assert a == random.random()",
        "undone": "random.seed(1); random.seed()\n"
        "assert random.random() != random.Random(1).random()",
    }
    assert failures_of_cases(tmp_path, IMPORTS, cases) == dict.fromkeys(cases)


def test_a_seed_at_the_start_of_the_program_holds_for_each_node(tmp_path):
    real = random.Random(5)
    case = f"assert random.random() == {[real.random() for _ in range(12)]}[self.ticks - 1]"
    assert failures_of_cases(tmp_path, IMPORTS + "random.seed(5)", {"a": case}) == {"a": None}


def test_the_sitecustomize_of_the_user_still_runs(tmp_path, monkeypatch):
    (tmp_path / "site").mkdir()
    (tmp_path / "site/sitecustomize.py").write_text("MINE = True")
    monkeypatch.setenv("PYTHONPATH", str(tmp_path / "site"), prepend=":")
    found = failures_of_cases(tmp_path, "import sitecustomize", {"a": "assert sitecustomize.MINE"})
    assert found == {"a": None}


@pytest.mark.parametrize("flag", ["-S", "-R"])
def test_a_python_that_cannot_be_taken_over_is_refused(flag):
    code, said = hunt(python("server.py", "kv").replace(" ", f" {flag} ", 1), runs=1)
    assert code == 2 and "Start it without" in said, said


CLOCKS_OF_INVARIANTS = """
import logging, sys, time
import stampede

class Node(stampede.Node):
    def on_start(self):
        self.on_timer(None)

    def on_timer(self, timer):
        self.last = self.env.now
        self.env.set_timer("tick", 0.01)
        self.env.disk.sync()

def own(nodes):
    logging.warning("a log line has a time")
    return all(node.env.now >= node.last for node in nodes.values())

def goes_on(nodes):
    return all(node.env.now == node.last for node in nodes.values())

def never_syncs(nodes):
    return not any(node.env.syncing for node in nodes.values())

def nobodys(nodes):
    return time.monotonic() > 0

stampede.serve(Node, name="t", timers=["tick"], invariants=[globals()[sys.argv[1]]])
"""


@pytest.mark.parametrize(
    ("invariant", "expected"),
    [
        ("own", "Nothing found."),
        ("goes_on", "VIOLATION goes-on"),
        ("never_syncs", "VIOLATION never-syncs"),
        ("nobodys", "an invariant has no clock of its own"),
    ],
)
def test_an_invariant_sees_each_node_at_its_own_time(tmp_path, invariant, expected):
    (tmp_path / "node.py").write_text(CLOCKS_OF_INVARIANTS)
    options = ["--events", 100, "--repeat-every", 0]
    assert expected in hunt(python(tmp_path / "node.py", invariant), *options)[1]


def test_a_seed_from_the_clock_of_the_start_differs_between_nodes(tmp_path: Path) -> None:
    start = IMPORTS + "random.seed(time.time()); drawn = []; DECLARED['shared'] = ['drawn']"
    case = "drawn.append(random.random()); assert len(set(drawn)) == len(drawn)"
    assert failures_of_cases(tmp_path, start, {"a": case}) == {"a": None}


def test_a_seed_of_whole_seconds_is_the_same_for_all_nodes(tmp_path: Path) -> None:
    start = IMPORTS + "seed = int(time.time()); random.seed(seed)"
    case = "assert self.ticks > 1 or random.random() == random.Random(seed).random()"
    assert failures_of_cases(tmp_path, start, {"a": case}) == {"a": None}


def test_an_invariant_has_the_context_of_the_latest_step(tmp_path: Path) -> None:
    start = """
        import decimal
        class Base(stampede.Node):
            def __init__(self):
                decimal.getcontext().prec = 50
        def is_precise(nodes):
            assert not nodes or decimal.getcontext().prec == 50
        DECLARED["invariants"] = [is_precise]
    """
    assert failures_of_cases(tmp_path, start, {"a": "pass"}) == {"a": None}


def test_a_timer_does_not_expire_before_its_deadline(tmp_path: Path) -> None:
    case = """
        assert self.env.now >= getattr(self, "deadline", 0)
        delay = [0.1000000004, 1e-12][self.ticks % 2]
        self.deadline = self.env.now + delay
        self.env.set_timer("tick", delay)
    """
    assert failures_of_cases(tmp_path, "", {"a": case}) == {"a": None}


def test_a_timer_with_an_endless_delay_never_expires(tmp_path: Path) -> None:
    case = "assert self.ticks == 1; self.env.set_timer('tick', {})"
    cases = {"infinite": case.format("float('inf')"), "huge": case.format(2**63 - 1)}
    assert failures_of_cases(tmp_path, "", cases) == {"infinite": None, "huge": None}
