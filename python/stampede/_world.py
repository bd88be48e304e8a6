"""Puts the simulation in place of Python's clocks and sources of chance."""

import os
import random
import sys
import threading
import time
from collections.abc import Callable
from typing import Any, NoReturn

from stampede._env import Step

_MASK = (1 << 64) - 1
_EPOCH = 1_700_000_000 * 10**6  # what time.time() adds to a node's clock, in microseconds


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


def fix_hash_salt() -> None:
    """Starts the program again without a salt, which would change the order of sets of strings."""
    if not sys.flags.hash_randomization:
        return
    if os.environ.get("PYTHONHASHSEED") == "0":
        sys.exit(
            "stampede: Python ignores PYTHONHASHSEED with -E, -I or -R, so runs would not repeat"
        )
    os.execve(sys.executable, sys.orig_argv, {**os.environ, "PYTHONHASHSEED": "0"})


def _refusal(what: str, instead: str) -> Callable[..., NoReturn]:
    def refuse(*_: object, **__: object) -> NoReturn:
        raise RuntimeError(f"a node does not {what}: {instead}")

    return refuse


def take_over(step: Step) -> StepRandom:
    """Replaces the functions, also where a module has imported them by name."""
    chance = StepRandom()
    seed = random.Random.seed

    def seed_from_step(self: random.Random, a: Any = None, version: int = 2) -> None:
        seed(self, chance.getrandbits(64) if a is None else a, version)

    def wall(clock: int) -> int:
        return step.now + (_EPOCH if clock == time.CLOCK_REALTIME else 0)

    replacements: list[tuple[object, object]] = [
        (time.time, lambda: (_EPOCH + step.now) / 1e6),
        (time.time_ns, lambda: (_EPOCH + step.now) * 1000),
        (time.monotonic, lambda: step.now / 1e6),
        (time.monotonic_ns, lambda: step.now * 1000),
        (time.perf_counter, lambda: step.now / 1e6),
        (time.perf_counter_ns, lambda: step.now * 1000),
        (time.clock_gettime, lambda clock: wall(clock) / 1e6),
        (time.clock_gettime_ns, lambda clock: wall(clock) * 1000),
        (time.sleep, _refusal("sleep", "set a timer")),
        (os.urandom, chance.randbytes),
    ]
    for name in random.__all__:
        if isinstance(getattr(getattr(random, name), "__self__", None), random.Random):
            replacements.append((getattr(random, name), getattr(chance, name)))
    by_identity = {id(real): ours for real, ours in replacements}
    for module in list(sys.modules.values()):
        names = getattr(module, "__dict__", {})
        for name, value in list(names.items()):
            if id(value) in by_identity and isinstance(names, dict):
                names[name] = by_identity[id(value)]
    setattr(random.Random, "seed", seed_from_step)  # noqa: B010
    setattr(threading.Thread, "start", _refusal("start threads", "its steps must repeat"))  # noqa: B010
    return chance
