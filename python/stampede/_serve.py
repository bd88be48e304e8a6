"""What a program declares: its node, and the handshake."""

import contextlib
import dataclasses
import functools
import inspect
import io
import os
import sys
import zlib
from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Any, Literal, TypeVar

from stampede._contract import check_function, check_node
from stampede._declarations import Clocks, Faults, Leaders, Role, Versions
from stampede._env import Env, Message, Request, Timer
from stampede._questions import Questions, sees_whole_run
from stampede._run import Operations, Run
from stampede._step import PACKAGE, step

_STARTUP = os.path.join(PACKAGE, "_startup")


class Node:
    """One node, from its start to its crash. A restart makes a new object.

    All nodes live in one process, so a change of a global or of a class's variable is a finding.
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
Check = Callable[[dict[int, N]], object] | Callable[[dict[int, N], Run], object]
Workload = Literal[
    "none",
    "register",
    "kv",
    "counter",
    "set",
    "broadcast",
    "unique-ids",
    "queue",
    "kafka",
    "lock",
    "txn-list-append",
    "txn-rw-register",
    "echo",
    "lin-kv",
    "g-counter",
    "g-set",
]
Guarantee = Literal[
    "monotonic-terms",
    "stable-votes",
    "finishes-recovery",
    "terms-span-epochs",
    "terms-restart-with-epochs",
    "lone-requests",
    "every-node-responds",
    "converges-when-idle",
    "commits-converge",
    "all-serve-reads",
    "election-safety",
    "durable-term",
    "convergence",
]
Promise = Literal[
    "linearizable",
    "sequential",
    "causal",
    "read-your-writes",
    "monotonic",
    "eventual",
    "unchecked",
    "read-uncommitted",
    "read-committed",
    "read-atomic",
    "repeatable-read",
    "snapshot-isolation",
    "serializable",
    "strong-session-snapshot-isolation",
    "strong-session-serializable",
    "strong-snapshot-isolation",
    "strict-serializable",
]


def _name_of(check: Callable[..., object]) -> str:
    while isinstance(check, functools.partial):
        check = check.func
    name: str = getattr(check, "__name__", type(check).__name__.lower())
    if name == "<lambda>":
        sys.exit("stampede: a check needs a name, so define it with def instead of lambda")
    return name.strip("_").replace("_", "-")


def _described(check: Callable[..., object]) -> dict[str, Any]:
    return {"name": _name_of(check), "what": (inspect.getdoc(check) or "").partition("\n")[0]}


def _names(given: Collection[str]) -> Collection[str]:
    """Makes a list of the names. A string stays one, which the command refuses."""
    if isinstance(given, str) or not isinstance(given, Collection):
        return given
    return sorted(given) if isinstance(given, (set, frozenset)) else list(given)


def _keys_of_own(operations: Operations) -> dict[str, Any]:
    types = [{"name": name} for name in operations.writes]
    reads = [{"name": name, "reads": True} for name in operations.reads]
    unchecked = {"promise": "unchecked"} if operations.step is None else {}
    return {"workload": "own", "operations": [*types, *reads], **unchecked}


def _sources() -> list[str]:
    """The files of all imported modules outside of the standard library, the main program first."""
    files = []
    for name, module in sorted(sys.modules.items(), key=lambda one: (one[0] != "__main__", one[0])):
        # getattr() could make a lazy module load itself.
        file = inspect.getattr_static(module, "__file__", None)
        if isinstance(file, str) and name.partition(".")[0] not in sys.stdlib_module_names:
            files.append(file)
    return files


def _paths_of_project(sources: list[str]) -> list[str]:
    """Leaves out this package, which a baseline shares even if the repository has a copy of it."""
    package = os.path.dirname(os.path.realpath(__file__)) + os.sep
    paths = (os.path.realpath(file) for file in sources)
    # A name that is not UTF-8 has no form in JSON.
    return [path for path in paths if path.isprintable() and not path.startswith(package)]


def _build(sources: list[str]) -> str:
    """A checksum of the files."""
    checksum = 0
    for file in sources:
        with contextlib.suppress(OSError), open(file, "rb") as source:
            checksum = zlib.crc32(source.read(), checksum)
    return f"python-{checksum:08x}"


def _start_again() -> None:
    """Starts the program again unless it has begun in the simulation, without a salt of hashes.

    The salt would change the order of sets of strings.
    """
    if step.is_simulated and not sys.flags.hash_randomization:
        return
    path = os.environ.get("PYTHONPATH", "")
    if step.is_simulated or path.startswith(_STARTUP):
        sys.exit(
            "stampede: runs would not be reproducible: Python has ignored PYTHONHASHSEED or"
            " has not run our sitecustomize. Start it without -E, -I, -R and -S"
        )
    ours = {"PYTHONHASHSEED": "0", "PYTHONPATH": os.pathsep.join(filter(None, [_STARTUP, path]))}
    os.execve(sys.executable, sys.orig_argv, {**os.environ, **ours})


def serve(
    node_class: type[N],
    *,
    name: str,
    messages: Collection[str] = (),
    timers: Collection[str] = (),
    marks: Collection[str] = (),
    knobs: Collection[str] = (),
    defects: Mapping[str, str] | None = None,
    workload: Workload | Operations = "none",
    promise: Promise | None = None,
    lease: float = 0.0,
    repeats: bool = False,
    linearizable: bool = True,
    repeats_values: bool = False,
    all_serve_reads: bool = False,
    checks: Sequence[
        Literal["election-safety", "same-commands", "convergence", "durable-term", "same-states"]
    ] = (),
    guarantees: Sequence[Guarantee] = (),
    waives: Sequence[Guarantee] = (),
    invariants: Sequence[Check[N]] = (),
    eventually: Mapping[Check[N], int] | None = None,
    leaders: Leaders | None = None,
    versions: Versions | None = None,
    layout: Sequence[Role] = (),
    faults: Faults = Faults(),  # noqa: B008
    clocks: Clocks = Clocks(),  # noqa: B008
    network: Literal["unordered", "ordered"] = "unordered",
    progress: Literal["connected-majority", "led-majority", "whole-network"] = "connected-majority",
    timeout: float = 0.1,
    behaviour: int = 0,
    shared: Sequence[str] = (),
) -> None:
    """Takes the steps that Stampede asks for, until it closes the pipe.

    The arguments are the keys of the hello, which docs/node-protocol.md describes. Times are in
    seconds. `defects` maps each name to a sentence. `shared` names the variables and modules that
    steps may change although all nodes share them, such as caches.

    An invariant gets the running nodes by number after each step. It raises AssertionError, or
    returns False or a sentence, if it does not hold. Its name and docstring describe it. If it
    takes a second argument, that is the `Run`.

    `eventually` maps functions of the same kind to numbers of timeouts. Each must come true within
    that time after healing.
    """
    if "STAMPEDE_NODE" not in os.environ:
        sys.exit(f'This is a node. Hunt it: stampede hunt --node "python3 {sys.argv[0]}"')
    if not __debug__:
        sys.exit("stampede: Python's -O would disable the node's assertions")
    if node_class is Node:  # a model of binaries; the guards would watch this package
        node_class = type("Node", (node_class,), {"__module__": "__main__"})
    own = workload if isinstance(workload, Operations) else None
    for kind, functions in (("invariant", invariants), ("condition", eventually or {})):
        for check in functions:
            check_function(f"the {kind} {_name_of(check)}", check, ["nodes"], ["nodes", "run"])
    if own is not None:
        check_function("Operations.draw", own.draw, ["draw"])
        if own.step is not None:
            check_function("Operations.step", own.step, ["state", "type", "operands", "answer"])
    all_checks = [*invariants, *(eventually or {})]
    questions = Questions({_name_of(check): check for check in all_checks}, own)
    _start_again()
    from stampede._server import Server  # the first start is spared its imports

    if len(set(map(_name_of, all_checks))) < len(all_checks):
        sys.exit("stampede: two invariants have the same name")
    sources = _sources()
    types = [*own.writes, *own.reads] if own else []
    check_node(node_class, [*(messages or ()), *(timers or ()), *types], _paths_of_project(sources))
    hello: dict[str, Any] = {
        "version": 1,
        "name": name,
        "messages": _names(messages),
        "timers": _names(timers),
        "marks": _names(marks),
        "knobs": _names(knobs),
        "defects": [{"name": key, "what": what} for key, what in (defects or {}).items()],
        "workload": workload,
        "repeats": repeats,
        "linearizable": linearizable,
        "checks": checks,
        "invariants": [
            _described(check) | ({"whole_run": True} if sees_whole_run(check) else {})
            for check in invariants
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
        "build": _build(sources),
    }
    optional = {
        "rechecks": bool(invariants),
        "promise": promise,
        "guarantees": _names(guarantees),
        "waives": _names(waives),
        "lease": round(lease * 1e6),
        "repeats_values": repeats_values,
        "all_serve_reads": all_serve_reads,
        "eventually": [_described(one) | {"within": n} for one, n in (eventually or {}).items()],
        "leaders": leaders and dataclasses.asdict(leaders),
        "versions": versions and dataclasses.asdict(versions),
        "sources": _paths_of_project(sources),
    }
    hello |= {key: value for key, value in optional.items() if value}
    if own is not None:
        hello |= _keys_of_own(own)
    # Stampede shows each printed line with its step.
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(line_buffering=True)
    Server(node_class, hello, questions, [shared] if isinstance(shared, str) else shared).loop()
