"""What a check compares of a Python node is exact, or is refused by name."""

import collections
import math
import pickle
import random
from pathlib import Path

import pytest

from conftest import failures, failures_of_cases

# Neighbors look alike, in JSON or to a careless comparison.
ATOMS = [
    *(None, "null", "None", "", b"", 0, False, -0.0, 5e-324, 1, True, 1.0, "1", b"1", "true"),
    *(0.3, 0.1 + 0.2, 2**53, 2.0**53, 2**53 + 1, 2**64, 2.0**64, 2**64 + 1, 10**23, 1e23),
    *(int(1e23), -(10**400), 1 - 10**400, math.inf, -math.inf, math.nan, "nan", "NaN"),
    *("\U0001f40e", "\ud83d\udc0e", "\ud83d", "\\ud83d", "\ufffd", "\xe9", "e\u0301", b"\xe9"),
    *("\\xe9", b"\\xe9", "a", "a\0", "<keys>", "int", "<set>", "<bytes>", "<1>", '<"<1>">'),
]
HARD_PAIRS = [
    *zip(ATOMS, ATOMS[1:], strict=False),
    *(({a: 0}, {b: 0}) for a, b in zip(ATOMS, ATOMS[1:], strict=False)),
    ({1: 0}, {"1": 0, "<keys>": "int"}),
    ({1: 0, "1": 2}, {1: 2, "1": 0}),
    ({1: 0, "x": 0}, {"<1>": 0, "x": 0}),
    ({"a": None}, {}),
    ({7}, [7]),
    ({7}, {"<set>": [7]}),
    (b"a", {"<bytes>": "a"}),
    (set(), {}),
    ([], {}),
    ([0] + [1] * 500, [2] + [1] * 500),
    ({0, 8, 16}, {16, 8, 0}),
    (collections.Counter("aab"), collections.defaultdict(int, b=1, a=2)),
]


def are_equal(a, b):
    """The rule of the manual, written without JSON."""
    for kinds in (list, tuple), (set, frozenset), dict:
        if isinstance(a, kinds) and isinstance(b, kinds):
            if kinds == (list, tuple):
                return len(a) == len(b) and all(map(are_equal, a, b))
            a, b = (one.items() if kinds is dict else one for one in (a, b))
            return len(a) == len(b) and all(any(are_equal(x, y) for y in b) for x in a)
    return (a == b and isinstance(a, bool) == isinstance(b, bool)) or (a != a and b != b)


def draw(chance, depth, hashable=False):
    kinds = [None, tuple, frozenset] + ([] if hashable else [list, set, dict, dict])
    kind = chance.choice(kinds) if depth else None
    if kind is None:
        return chance.choice([one for one in ATOMS if one == one or not hashable])
    size = range(chance.randrange(4))
    if kind is dict:
        return {draw(chance, depth - 1, True): draw(chance, depth - 1) for _ in size}
    return kind(draw(chance, depth - 1, hashable or kind in (set, frozenset)) for _ in size)


def vary(chance, value, rate):
    """Builds the value again in another order. At this rate, an atom becomes its neighbor."""
    if isinstance(value, (list, tuple)):
        return tuple(vary(chance, one, rate) for one in value)
    if isinstance(value, (set, frozenset)):
        return frozenset(vary(chance, one, rate) for one in reversed(list(value)))
    if isinstance(value, dict):
        return {vary(chance, k, rate): vary(chance, v, rate) for k, v in reversed(value.items())}
    if chance.random() < rate:
        place = next(place for place, atom in enumerate(ATOMS) if atom is value)
        neighbor = ATOMS[place - chance.choice([1, 2])]
        return neighbor if neighbor == neighbor else None
    return value


COMPARES = """
import pickle
import stampede

with open("pairs.pickle", "rb") as file:
    PAIRS = pickle.load(file)

class Node(stampede.Node):
    def on_start(self):
        value = PAIRS[self.env.disk.get("pair")][self.env.id]
        if CHECK == "same-commands":
            self.env.execute(1, value)
        else:
            self.env.report(data="at first")
            self.env.report(data=value)

stampede.serve(Node, name="t", checks=[CHECK], shared=["PAIRS"])
"""


@pytest.mark.parametrize(("check", "drawn"), [("same-commands", 600), ("convergence", 100)])
def test_values_differ_for_a_check_exactly_if_they_differ(tmp_path, check, drawn):
    chance = random.Random(drawn)
    values = [draw(chance, chance.randint(1, 3)) for _ in range(drawn)]
    pairs = HARD_PAIRS + [(one, vary(chance, one, chance.choice([0, 0.2, 0.6]))) for one in values]
    (tmp_path / "pairs.pickle").write_bytes(pickle.dumps(pairs))
    scenarios = {
        str(number): {
            "disks": dict.fromkeys(["r0", "r1"], {"records": {"pair": str(number)}}),
            "steps": [{"run": "1ms"}, {"settle": True}],
            "expect": "pass" if are_equal(*pair) else {"violation": check},
        }
        for number, pair in enumerate(pairs)
    }
    assert 0.25 < sum(one["expect"] == "pass" for one in scenarios.values()) / len(pairs) < 0.75
    found = failures(tmp_path, f"CHECK = {check!r}" + COMPARES, scenarios)
    assert [ascii((pairs[int(number)], why)) for number, why in found.items() if why] == []


TYPES = """
import collections, dataclasses, decimal, enum, typing

DECLARED["checks"] = ["same-commands", "convergence"]
Color, Size = enum.Enum("Color", "RED"), enum.IntEnum("Size", "SMALL")
Word = enum.Enum("Word", {"PUT": "put"}, type=str)
Point = collections.namedtuple("Point", "x y")

@dataclasses.dataclass
class Put:
    key: str

class Private:
    def __init__(self):
        self._hidden = 1

class Slotted:
    __slots__ = ("x",)

class Stamped(dict):
    def __init__(self):
        self._stamp = 1

class Weighted(float):
    __slots__ = ("weight",)

class Caseless(str):
    def __eq__(self, other):
        return self.lower() == other.lower()

def cycle():
    ring = []
    ring.append(ring)
    return ring
"""
REFUSED = {
    "[0, {'k': Put('a')}]": "command[1]['k']: its type is Put",
    "Color.RED": "its type is Color; give its name",
    "Private()": "its type is Private",
    "Slotted()": "its type is Slotted",
    "Stamped()": "Stamped adds fields",
    "Weighted(1)": "Weighted adds fields",
    "Caseless('a')": "Caseless adds fields or __eq__",
    "decimal.Decimal(1)": "its type is Decimal",
    "{Color.RED: 1}": "its type is Color",
    "{float('nan'): 1, float('nan'): 2}": "keys are NaN",
    "cycle()": "contains itself",
}


def test_what_cannot_be_compared_is_refused_by_name_even_if_the_node_catches_that(tmp_path):
    catching = "try:\n    self.env.{}\nexcept BaseException:\n    pass"
    cases = {f"case{i}": catching.format(f"execute(1, {code})") for i, code in enumerate(REFUSED)}
    cases["data"] = catching.format("report(data={'a': Private()})")
    cases["plain"] = """
        plain = [1, "put", [3, 4], {"put": 0}, {1: 0}, {"a": 1, "b": 2}]
        named = [Size.SMALL, Word.PUT, Point(3, 4), {Word.PUT: 0}, {Size.SMALL: 0}]
        named.append(collections.OrderedDict(b=2, a=1))
        self.env.execute(1, named if self.env.id else plain)
    """
    found = failures_of_cases(tmp_path, TYPES, cases)
    for i, reason in enumerate(REFUSED.values()):
        assert "no check can compare command" in found[f"case{i}"] and reason in found[f"case{i}"]
    assert "data['a']: its type is Private" in found["data"]
    assert found["plain"] is None


def test_scenarios_still_name_the_fields_of_a_dict_with_numbers_as_keys(tmp_path):
    source = """import stampede
class Node(stampede.Node):
    def on_start(self):
        self.env.report(data={4: "four"}, state=1)
        self.env.report(state=None)
stampede.serve(Node, name="t", checks=["convergence"])"""
    steps = [{"run": "1ms"}, {"check": "r0", "is": {"data": {"4": "four"}, "state": None}}]
    assert failures(tmp_path, source, {"one": {"steps": steps}}) == {"one": None}


def test_names_may_be_a_set_and_a_body_a_bytearray(tmp_path: Path) -> None:
    start = """
        DECLARED["messages"] = {"Raw"}
        class Base(stampede.Node):
            def on_message(self, message):
                assert message.body == b"x"
    """
    case = "self.env.broadcast('Raw', bytearray(b'x'))"
    assert failures_of_cases(tmp_path, start, {"a": case}) == {"a": None}
