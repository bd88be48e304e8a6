"""Puts the simulation in place of Python's clocks and sources of chance."""

import ctypes
import datetime
import gc
import os
import random
import sys
import threading
import time
import uuid
from collections.abc import Callable, Iterator
from typing import Any

from stampede._step import is_called_by, step

_MASK = (1 << 64) - 1
_EPOCH = 1_700_000_000 * 10**6  # what time.time() adds to a node's clock, in microseconds
_WALL_CLOCKS = (0, 5, 8, 11)  # Linux's CLOCK_REALTIME, its COARSE and ALARM, and CLOCK_TAI

Function = Callable[..., Any]
Replacements = Iterator[tuple[Any, Function]]


class StepRandom(random.Random):
    """SplitMix64 from the bits of a step. Seeding Python's generator takes as long as a step."""

    state = 0
    gauss_next: float | None

    def _next(self) -> int:
        bits = self.state = (self.state + 0x9E3779B97F4A7C15) & _MASK
        bits = (bits ^ bits >> 30) * 0xBF58476D1CE4E5B9 & _MASK
        bits = (bits ^ bits >> 27) * 0x94D049BB133111EB & _MASK
        return bits ^ bits >> 31

    def random(self) -> float:
        return (self._next() >> 11) / (1 << 53)

    def getrandbits(self, k: int) -> int:
        bits = 0
        for _ in range(0, k, 64):
            bits = bits << 64 | self._next()
        return bits >> -k % 64


chance = StepRandom()


class _Builtin:
    """Like a function in C, it takes no `self` in a class, and is copied and pickled by name."""

    def __init__(self, real: Any, ours: Function) -> None:
        self._ours = ours
        self.__module__ = real.__module__
        self.__name__ = self.__qualname__ = str(real.__name__)

    def __call__(self, *arguments: Any, **named: Any) -> Any:
        return self._ours(*arguments, **named)

    def __reduce__(self) -> str:
        return self.__name__


def replace(replacements: Replacements) -> None:
    """Replaces the functions, also where a module has imported them by name."""
    pairs = list(replacements)  # keeps the real ones alive, and so their identities apart
    by_identity = {id(real): _Builtin(real, ours) for real, ours in pairs}
    for module in list(sys.modules.values()):
        names = getattr(module, "__dict__", {})
        for name, value in list(names.items()):
            if callable(value) and id(value) in by_identity and isinstance(names, dict):
                names[name] = by_identity[id(value)]


def _set_class_method(kind: type, function: Function) -> None:
    """Changes a type of C. A subclass in its place would not be the type of what C code makes."""
    gc.get_referents(vars(kind))[0][function.__name__] = classmethod(function)
    ctypes.pythonapi.PyType_Modified(ctypes.py_object(kind))
    if getattr(getattr(kind, function.__name__), "__func__", None) is not function:
        raise RuntimeError(f"stampede cannot replace the clock of {kind} in this Python")


def _now() -> int:
    """The clock of the node, in microseconds."""
    if step.clocks is None:
        return step.now
    step.has_read_moment = True
    clocks = set(step.clocks.values())
    if len(clocks) != 1 and not is_called_by(["logging"]):
        step.refuse(RuntimeError("an invariant has no clock of its own: use a node's env.now"))
    return min(clocks, default=step.now)


def _wall_microseconds() -> int:
    return _EPOCH + _now() - step.set_back


def _wall() -> float:
    return _wall_microseconds() / 1e6


def _clocks() -> Replacements:
    def of(clock: int) -> int:
        return _wall_microseconds() if clock in _WALL_CLOCKS else _now()

    def by_default_now(real: Function) -> Function:
        return lambda seconds=None: real(_wall() if seconds is None else seconds)

    def sleep(seconds: float, real: Function = time.sleep) -> None:
        if step.is_serving and threading.current_thread() is threading.main_thread():
            step.refuse(RuntimeError("a node does not sleep: set a timer"))
        real(seconds)
        if not step.is_serving:  # the program's start may wait for a deadline
            step.now += round(seconds * 1e6)

    yield time.time, _wall
    yield time.time_ns, lambda: _wall_microseconds() * 1000
    for name in "monotonic", "perf_counter", "process_time", "thread_time":
        yield getattr(time, name), lambda: _now() / 1e6
        yield getattr(time, name + "_ns"), lambda: _now() * 1000
    yield time.clock_gettime, lambda clock: of(clock) / 1e6
    yield time.clock_gettime_ns, lambda clock: of(clock) * 1000
    yield os.times, lambda: os.times_result((_now() / 1e6, 0.0, 0.0, 0.0, _now() / 1e6))
    for real in time.gmtime, time.localtime, time.ctime:
        yield real, by_default_now(real)
    asctime, strftime = time.asctime, time.strftime
    yield asctime, lambda when=None: asctime(when or time.localtime())
    yield strftime, lambda form, when=None: strftime(form, when or time.localtime())
    yield time.sleep, sleep


def _take_over_dates() -> None:
    def now(kind: Any, tz: datetime.tzinfo | None = None) -> Any:
        return kind.fromtimestamp(_wall(), tz)

    def utcnow(kind: Any) -> Any:
        return now(kind, datetime.timezone.utc).replace(tzinfo=None)

    def today(kind: Any) -> Any:
        return kind.fromtimestamp(_wall())

    _set_class_method(datetime.datetime, now)
    _set_class_method(datetime.datetime, utcnow)
    _set_class_method(datetime.date, today)
    # A finding is to repeat on a machine in another time zone.
    os.environ.setdefault("TZ", "UTC0")
    time.tzset()


def _is_time_of_start(seed: Any) -> bool:
    """Whether the program's start has taken the seed from the clock, to make processes differ."""
    if step.is_serving or not isinstance(seed, (int, float)):
        return False
    # Whole seconds do not count: real processes that start together get the same.
    units = (1e3, 1e6, 1e9) if isinstance(seed, int) else (1, 1e3, 1e6, 1e9)
    return any((_wall() - 1) * unit < seed < (_wall() + 1) * unit for unit in units)


def _random_numbers() -> Replacements:
    """The module random draws from the bits of the step, until a node gives it a state."""

    def seed(a: Any = None, version: int = 2) -> None:
        step.process.generator = None
        if a is not None and not _is_time_of_start(a):
            step.process.generator = random.Random(0)
            step.process.generator.seed(a, version)

    def with_state(name: str) -> Function:
        def call(*arguments: Any) -> Any:
            step.process.generator = step.process.generator or random.Random()
            return getattr(step.process.generator, name)(*arguments)

        return call

    def draw(name: str) -> Function:
        return lambda *given, **named: getattr(step.process.generator or chance, name)(
            *given, **named
        )

    own = {name: with_state(name) for name in ("getstate", "setstate")}
    own["seed"] = seed
    for name in random.__all__:
        if isinstance(getattr(getattr(random, name), "__self__", None), random.Random):
            yield getattr(random, name), own.get(name) or draw(name)
    yield os.urandom, chance.randbytes  # SystemRandom, secrets and uuid4 call it
    if hasattr(os, "getrandom"):
        yield os.getrandom, lambda size, flags=0: chance.randbytes(size)


def _take_over_generators() -> None:
    seed = random.Random.seed

    def seed_from_step(self: random.Random, a: Any = None, version: int = 2) -> None:
        seed(self, chance.getrandbits(64) if a is None else a, version)
        # All nodes share a generator of the program's start, so it must not have a state.
        for name in "random", "getrandbits", "gauss":
            if a is None and not step.is_serving and type(self) is random.Random:
                setattr(self, name, getattr(chance, name))
            else:
                vars(self).pop(name, None)

    setattr(random.Random, "seed", seed_from_step)  # noqa: B010
    vars(random)["_inst"] = chance


def _uuids() -> Replacements:
    """Those that hold a time and a machine's address."""
    names = vars(uuid)
    names["_generate_time_safe"] = None  # it would read the clock in C
    first = {name: value for name, value in names.items() if name.startswith("_last_")}

    def for_each_node(real: Function) -> Function:
        def call(*arguments: Any, **named: Any) -> Any:
            names.update(first | step.process.uuids)
            made = real(*arguments, **named)
            step.process.uuids = {name: names[name] for name in first}
            return made

        return call

    yield uuid.getnode, lambda: 0x02_0000_000000 + getattr(step.node, "id", 0xFFFF)
    for name in "uuid1", "uuid6", "uuid7":
        if name in names:
            yield names[name], for_each_node(names[name])


def take_over() -> None:
    """Call it before the first line of the program."""
    _take_over_dates()
    _take_over_generators()
    replace(one for part in (_clocks(), _random_numbers(), _uuids()) for one in part)
    step.is_simulated = True
