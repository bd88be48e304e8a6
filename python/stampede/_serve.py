"""The program's side of the node protocol, version 1."""

import base64
import contextlib
import dataclasses
import inspect
import io
import json
import os
import sys
import traceback
import zlib
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Generic, Literal, TypeVar

from stampede import _world
from stampede._declarations import Clocks, Faults, Role
from stampede._env import Env, Message, Request, Step, Timer, encode

_PACKAGE = os.path.dirname(__file__)


class Node:
    """One node, from its start to its crash. A restart makes a new object.

    All nodes live in one process, so they keep nothing in globals or in their class.
    """

    env: Env  # set before __init__ is called

    def on_start(self) -> None:
        """The node starts or restarts. `self.env.disk` holds what has survived."""

    def on_message(self, message: Message) -> None:
        raise NotImplementedError("a message has arrived, and the node has no on_message")

    def on_timer(self, timer: Timer) -> None:
        raise NotImplementedError("a timer has expired, and the node has no on_timer")

    def on_request(self, request: Request) -> None:
        """Answer with `self.env.reply` or `reply_error`, in this step or a later one."""
        raise NotImplementedError("a client asks, and the node has no on_request")

    def on_synced(self, token: Any) -> None:
        """A sync that had this token is done."""
        raise NotImplementedError("a sync with a token is done, and the node has no on_synced")


N = TypeVar("N", bound=Node)


def _thrown(error: BaseException) -> dict[str, str]:
    frames = traceback.extract_tb(error.__traceback__)
    own = [frame for frame in frames if os.path.dirname(frame.filename) != _PACKAGE]
    lines = [f"{frame.filename}:{frame.lineno} in {frame.name}: {frame.line}" for frame in own]
    what = str(error) or (own[-1].line if own else "")
    return {"what": f"{type(error).__name__}: {what}", "details": "\n".join(lines[-30:])}


def _is_deferred(function: Callable[..., object]) -> bool:
    kinds = (inspect.iscoroutinefunction, inspect.isgeneratorfunction, inspect.isasyncgenfunction)
    return any(kind(one) for kind in kinds for one in (function, inspect.unwrap(function)))


def _build() -> str:
    """A checksum of the files of all imported modules outside of the standard library."""
    checksum = 0
    for name, module in sorted(sys.modules.items()):
        # getattr() could make a lazy module load itself.
        file = inspect.getattr_static(module, "__file__", None)
        if isinstance(file, str) and name.partition(".")[0] not in sys.stdlib_module_names:
            with contextlib.suppress(OSError), open(file, "rb") as source:
                checksum = zlib.crc32(source.read(), checksum)
    return f"python-{checksum:08x}"


class _Server(Generic[N]):
    def __init__(
        self,
        node_class: type[N],
        hello: dict[str, Any],
        invariants: dict[str, Callable[[dict[int, N]], object]],
    ) -> None:
        self.node_class = node_class
        self.hello = hello
        self.invariants = invariants
        self.step = Step()
        self.runs: dict[int, dict[int, N]] = {}

    def loop(self) -> None:
        step = self.step
        chance = _world.take_over(step)
        decode = json.JSONDecoder().raw_decode
        with open(3, "rb") as inputs, open(4, "wb") as output:
            output.write(encode(self.hello).encode() + b"\n")
            output.flush()
            for line in inputs:
                given = decode(line.decode())[0]
                step.effects.clear()
                step.node = None
                try:
                    if given["input"] == "check":
                        self.check(given)
                    else:
                        step.now, step.verbose = given["now"], "verbose" in given
                        chance.state, chance.gauss_next = given["random"], None
                        self.take(given)
                except (Exception, SystemExit) as error:
                    step.effects.append(encode({"do": "exception", **_thrown(error)}))
                output.write(f"[{','.join(step.effects)}]\n".encode())
                output.flush()

    def take(self, given: dict[str, Any]) -> None:
        kind = given["input"]
        if kind == "start":
            return self.start(given)
        node = self.runs[given["run"]][given["node"]]
        self.step.node = node.env
        if kind == "message":
            body = base64.b64decode(given["bytes"]) if "bytes" in given else given.get("body")
            node.on_message(Message(given["from"], given["type"], body))
        elif kind == "timer":
            node.on_timer(Timer(given["name"], given.get("key")))
        elif kind == "request":
            node.on_request(given["request"])
        elif kind == "synced":
            node.on_synced(given["token"])

    def start(self, given: dict[str, Any]) -> None:
        for run in given["forget"]:
            self.runs.pop(run, None)
        node = self.runs.setdefault(given["run"], {})[given["node"]] = object.__new__(
            self.node_class
        )
        self.step.node = node.env = Env(self.step, self.hello, given)
        self.node_class.__init__(node)
        node.on_start()

    def check(self, given: dict[str, Any]) -> None:
        run = self.runs[given["run"]]
        for name, invariant in self.invariants.items():
            try:
                verdict = invariant({node: run[node] for node in given["nodes"]})
            except AssertionError as error:
                found = _thrown(error)
                found["what"] = found["what"].removeprefix("AssertionError: ")
            else:
                if verdict is None or verdict is True:
                    continue
                found = {"what": verdict if isinstance(verdict, str) else f"it returned {verdict}"}
            self.step.effects.append(encode({"do": "violate", "name": name, **found}))


def serve(
    node_class: type[N],
    *,
    name: str,
    messages: Sequence[str] = (),
    timers: Sequence[str] = (),
    marks: Sequence[str] = (),
    knobs: Sequence[str] = (),
    defects: Mapping[str, str] | None = None,
    workload: Literal["none", "register", "kv", "counter", "set"] = "none",
    repeats: bool = False,
    linearizable: bool = True,
    checks: Sequence[Literal["election-safety", "same-commands", "convergence"]] = (),
    invariants: Sequence[Callable[[dict[int, N]], object]] = (),
    layout: Sequence[Role] = (),
    faults: Faults = Faults(),  # noqa: B008
    clocks: Clocks = Clocks(),  # noqa: B008
    network: Literal["unordered", "ordered"] = "unordered",
    progress: Literal["connected-majority", "led-majority", "whole-network"] = "connected-majority",
    timeout: float = 0.1,
    behaviour: int = 0,
) -> None:
    """Takes the steps that Stampede asks for, until it closes the pipe.

    The arguments are the keys of the hello, which docs/node-protocol.md describes. Times are in
    seconds. `defects` maps each name to a sentence.

    An invariant gets the running nodes by number after each step. It raises AssertionError, or
    returns False or a sentence, if it does not hold. Its name and docstring describe it.
    """
    if "STAMPEDE_NODE" not in os.environ:
        sys.exit(f'This is a node. Hunt it: stampede hunt --node "python3 {sys.argv[0]}"')
    if not __debug__:
        sys.exit("stampede: Python's -O would switch off the assertions of the node")
    handlers = ("on_start", "on_message", "on_timer", "on_request", "on_synced")
    for function in (*(getattr(node_class, handler) for handler in handlers), *invariants):
        if _is_deferred(function):
            sys.exit(
                f"stampede: {function.__name__} is async or yields, so a call would not run it."
                " Make it a plain function"
            )
    _world.fix_hash_salt()
    by_name = {function.__name__.strip("_").replace("_", "-"): function for function in invariants}
    if len(by_name) < len(invariants):
        sys.exit("stampede: two invariants have the same name")
    hello = {
        "version": 1,
        "name": name,
        "messages": messages,
        "timers": timers,
        "marks": marks,
        "knobs": knobs,
        "defects": [{"name": key, "what": what} for key, what in (defects or {}).items()],
        "workload": workload,
        "repeats": repeats,
        "linearizable": linearizable,
        "checks": checks,
        "invariants": [
            {"name": key, "what": (inspect.getdoc(function) or "").partition("\n")[0]}
            for key, function in by_name.items()
        ],
        "layout": [dataclasses.asdict(role) for role in layout],
        "faults": dataclasses.asdict(faults),
        "clocks": {
            "offset": round(clocks.offset * 1e6),
            "drift_per_million": round(clocks.drift * 1e6),
            "jump": round(clocks.jump * 1e6),
        },
        "network": network,
        "progress": progress,
        "timeout": round(timeout * 1e6),
        "behaviour": behaviour,
        "build": _build(),
    }
    # Stampede shows each printed line with its step.
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(line_buffering=True)
    _Server(node_class, hello, by_name).loop()
