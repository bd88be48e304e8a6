"""The step that is being taken, and its finding."""

import contextvars
import os
import random
import re
import sys
import traceback
from collections.abc import Collection
from dataclasses import dataclass, field
from types import FrameType
from typing import Any, NoReturn

from stampede._values import encode

PACKAGE = os.path.dirname(__file__)


@dataclass
class Process:
    """What a node would keep in a process of its own, from its start to its crash."""

    context: contextvars.Context = field(default_factory=contextvars.copy_context)
    generator: random.Random | None = None  # of the module random, once that is seeded
    uuids: dict[str, Any] = field(default_factory=dict)  # the last timestamps of the module uuid
    variables: dict[object, object] = field(default_factory=dict)  # its own values of globals
    tasks: list[Any] = field(default_factory=list)  # weak references to unfinished ones


def shown(value: object) -> str:
    """Its text without addresses, which differ when the run is made again."""
    return re.sub(r" at 0x[0-9a-f]{6,}", "", str(value))


def _location(frames: list[traceback.FrameSummary]) -> str:
    """The innermost frame of the program itself, such as "node.py:12 in on_timer"."""
    frames = [frame for frame in frames if not frame.filename.startswith("<")]
    frames = [frame for frame in frames if "/lib/python" not in frame.filename] or frames
    if not frames:
        return ""
    # The outermost frame is a handler of the node. Libraries are in other directories.
    directory = os.path.join(os.path.dirname(frames[0].filename), "")
    frame = [frame for frame in frames if frame.filename.startswith(directory)][-1]
    return f"{os.path.basename(frame.filename)}:{frame.lineno} in {frame.name}"


def thrown(error: BaseException) -> dict[str, str]:
    """Describes the error. One that has not been raised gets the stack of this call."""
    frames = traceback.extract_tb(error.__traceback__)
    if not frames:
        frames = traceback.extract_stack()
        # The frames outside of `serve` are those of the program's start.
        del frames[: [os.path.dirname(frame.filename) for frame in frames].index(PACKAGE)]
    own = [frame for frame in frames if os.path.dirname(frame.filename) != PACKAGE][-30:]
    lines = [f"{frame.filename}:{frame.lineno} in {frame.name}: {frame.line}" for frame in own]
    what = shown(error) or (own[-1].line if own else "")
    return {
        "what": f"{type(error).__name__}: {what}",
        "details": "\n".join(lines),
        "location": _location(own),
    }


def is_called_by(packages: Collection[str]) -> bool:
    """Whether one of the packages has made this call, through the standard library at most."""
    frame: FrameType | None = sys._getframe()
    while frame is not None and frame.f_globals.get("__name__") != "stampede._server":
        name = getattr(frame.f_globals.get("__spec__"), "name", "").partition(".")[0]
        if name in packages:
            return True
        if name != "stampede" and name not in sys.stdlib_module_names:
            break
        frame = frame.f_back
    return False


class Step:
    """All nodes of the process share it."""

    def __init__(self) -> None:
        self.effects: list[str] = []
        self.now = 999 * 10**6  # microseconds; at first a time before the start of any node
        self.set_back = 0  # microseconds by which the wall clock of the node lags behind
        self.verbose = False
        self.node: object = None  # the Env that may act
        self.process = Process()
        self.is_simulated = False  # clocks and chance have been replaced
        self.is_serving = False  # the program's start is over
        self.is_muted = False  # what runs now belongs to no living node
        self.has_failed = False
        self.has_synced = False
        # In an invariant: the clock of each node that it sees, and those that wait for a sync.
        self.clocks: dict[int, int] | None = None
        self.waiting: list[int] | None = None
        self.has_read_moment = False  # an invariant has read one of these two

    def fail(self, error: BaseException, note: str = "") -> None:
        """Makes the error the finding of this step, unless it has one."""
        if not self.has_failed and not self.is_muted:
            self.has_failed = True
            found = thrown(error)
            found["details"] += "\n" + note
            self.effects.append(encode({"do": "exception", "type": type(error).__name__, **found}))

    def refuse(self, error: Exception, note: str = "") -> NoReturn:
        """Records the error before it raises it, so that no handler can swallow the finding."""
        self.fail(error, note)
        raise error


step = Step()
