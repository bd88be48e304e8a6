"""What invariants, conditions and own operations see of a run."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import Any, NoReturn

from stampede._env import Request


@dataclass
class Call:
    """A client's operation, and what has become of it."""

    request: Request
    # "open"; "ok" or the error that is the answer; "refused" by every node, so that it had no
    # effect; or "unknown": the client has given up or crashed.
    outcome: str = "open"
    value: Any = None  # of the answer
    invoked: float | None = None  # true times, in seconds. A draw does not see them
    ended: float | None = None


@dataclass(frozen=True)
class Violation:
    """What an invariant or condition may return in place of a string."""

    what: str
    # A stable name for the way in which it failed. Different kinds are different findings.
    kind: str = ""
    nodes: Iterable[int] = ()  # whose states are at fault
    steps: Iterable[int] = ()  # earlier values of `Run.step` that the explanation must show

    def __post_init__(self) -> None:
        if not isinstance(self.kind, str):
            raise TypeError(f"Violation: kind must be a string, not {self.kind!r}")
        for name in "nodes", "steps":
            given = getattr(self, name)
            numbers = tuple(given) if isinstance(given, Iterable) else None
            if numbers is None or not all(isinstance(one, int) for one in numbers):
                raise TypeError(f"Violation: {name} must be a list of numbers, not {given!r}")
            object.__setattr__(self, name, numbers)


@dataclass(frozen=True)
class Run:
    """The second argument of an invariant or condition. Change nothing but `memory`."""

    time: float  # true time since the run began, in seconds
    healed: bool
    down: frozenset[int]  # the nodes that the first argument lacks
    waiting: frozenset[int]  # for a sync: a crash may set them back, so remember nothing of them
    history: Sequence[Call]  # all operations so far, in the order of their invocations
    answered: Sequence[Call]  # those with "ok" since this function was last asked
    memory: dict[Any, Any]  # this function's own. It lasts for the run, also across crashes
    step: int = 0  # the number of the latest step


@dataclass(frozen=True)
class Draw:
    """A client is about to invoke an own operation. Take chance from the module `random`."""

    type: str
    client: int
    unique: int  # no other operation of the run has this number
    recent: Sequence[Call]  # the latest answered operations of all clients; the newest is last


class _Lost:
    def __eq__(self, other: object) -> bool:
        return True

    def __hash__(self) -> int:
        return 0

    def _refuse(self, *_: object) -> NoReturn:
        raise TypeError("the answer is lost: compare it with ==, or ask `answer is stampede.LOST`")

    __bool__ = __getitem__ = __iter__ = __len__ = __lt__ = __le__ = __gt__ = __ge__ = _refuse

    def __repr__(self) -> str:
        return "stampede.LOST"


LOST: Any = _Lost()
"""What a model gets as the answer if the client has heard none. It equals any value."""


@dataclass(frozen=True)
class Operations:
    """A workload of your own operations.

    `draw` returns the operands, any JSON. A node finds them in `request["operands"]`.

    The model is `initial` and `step(state, type, operands, answer)`. That returns whether the
    answer is possible in that state, and the next state. It may change the state that it gets. The
    next state must not depend on the answer, which may be `LOST`. A state is made of what
    `Env.execute` takes. Without `step`, only your invariants judge the answers.
    """

    draw: Callable[[Draw], Any]
    writes: Sequence[str] = ()  # the types of operation that may change the state
    reads: Sequence[str] = ()  # and those that never do
    initial: Any = None
    step: Callable[[Any, str, Any, Any], tuple[bool, Any]] | None = None
