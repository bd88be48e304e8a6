"""What a node gets, and what it can do."""

import base64
import contextlib
import marshal
import math
from collections.abc import Callable, Iterable, Iterator
from typing import Any, Final, Literal, NamedTuple, TypedDict

from stampede._step import Process, step
from stampede._values import decode, encode, encode_with_sets, exact

_UNCHANGED: Any = object()

# List it in `messages`, and a node on an ordered network receives a message of this type from a
# peer when their connection breaks.
CONNECTION_BROKE: Final = "ConnectionBroke"


def _encode(value: Any, encoder: Callable[[Any], str] = encode) -> str:
    try:
        return encoder(value)
    except (TypeError, ValueError, RecursionError) as error:
        step.refuse(type(error)(str(error)))


def _exact(value: Any, name: str) -> Any:
    try:
        return exact(value, name)
    except (TypeError, ValueError) as error:
        step.refuse(type(error)(str(error)))


def _declared(names: dict[str, bool], name: str) -> bool:
    if name not in names:
        step.refuse(KeyError(name), f"serve() declares only {list(names)}")
    return names[name]


class Message(NamedTuple):
    """A message from another node. Its body has been through JSON, unless it is bytes."""

    sender: int
    type: str
    body: Any


class Timer(NamedTuple):
    """A timer that has expired."""

    name: str
    key: Any


# `from` is a keyword, so the class syntax cannot name it.
_Operands = TypedDict(
    "_Operands",
    {
        "key": str,
        "value": int,
        "from": int,
        "to": int,
        "delta": int,
        "element": int,
        "message": int,
        "msg": int,
        "token": int,
        "offsets": dict[str, int],
        "keys": list[str],
        "txn": list[list[Any]],
        "operands": Any,
    },
    total=False,
)


class Request(_Operands):
    """A client's operation. It is plain JSON, so it can go into messages, logs and the disk."""

    client: int
    id: int  # grows with each operation of the client
    type: str  # docs/node-protocol.md lists those of each workload


Error = Literal[
    "key-does-not-exist",
    "precondition-failed",
    "empty",
    "temporarily-unavailable",
    "abort",
    "txn-conflict",
    "timeout",
    "crash",
]


class Disk:
    """Keyed records and one log. A crash may lose the writes that no sync has covered."""

    def __init__(self, env: "Env", content: dict[str, Any]) -> None:
        self._emit = env._emit
        self._records = {key: _encode(value) for key, value in content["records"].items()}
        self._log: list[Any] = content["log"]
        self.dropped: int = content["dropped"]  # entries before those of `entries()`
        self._batch: list[tuple[str, Callable[[], object]]] | None = None

    def get(self, key: str, default: Any = None) -> Any:
        return decode(self._records[key]) if key in self._records else default

    def keys(self) -> list[str]:
        return sorted(self._records)

    def entries(self) -> list[Any]:
        """Returns a copy of the log."""
        copy: list[Any] = marshal.loads(marshal.dumps(self._log))  # the fastest deep copy
        return copy

    def _write(self, effect: str, apply: Callable[[], object]) -> None:
        if self._batch is None:
            self._emit(effect)
            apply()
        else:
            self._batch.append((effect, apply))

    def put(self, key: str, value: Any) -> None:
        text = _encode(value)
        effect = f'{{"do":"put","key":{_encode(key)},"value":{text}}}'
        self._write(effect, lambda: self._records.update({key: text}))

    def erase(self, key: str) -> None:
        self._write(f'{{"do":"erase","key":{_encode(key)}}}', lambda: self._records.pop(key, None))

    def append(self, entry: Any) -> None:
        text = _encode(entry)
        self._write(f'{{"do":"append","value":{text}}}', lambda: self._log.append(decode(text)))

    def truncate(self, size: int) -> None:
        """Keeps the first `size` entries of the log. Dropped entries count."""

        def apply() -> None:
            del self._log[max(0, size - self.dropped) :]

        self._write(f'{{"do":"truncate","size":{size:d}}}', apply)

    def drop(self, count: int) -> None:
        """Lets go of the first `count` entries of the log. Dropped entries count."""

        def apply() -> None:
            more = max(0, min(count - self.dropped, len(self._log)))
            del self._log[:more]
            self.dropped += more

        self._write(f'{{"do":"drop","count":{count:d}}}', apply)

    @contextlib.contextmanager
    def batch(self) -> Iterator[None]:
        """Makes one write of all in the block. A crash keeps the whole of it, or nothing.

        As with a WriteBatch of RocksDB, reads see the writes only after the block, and an exception
        discards them.
        """
        outer, writes = self._batch, list[tuple[str, Callable[[], object]]]()
        self._batch = writes
        try:
            yield
        finally:
            self._batch = outer
        if outer is not None:
            return outer.extend(writes)
        self._emit(f'{{"do":"batch","writes":[{",".join(effect for effect, _ in writes)}]}}')
        for _, apply in writes:
            apply()

    def sync(self, token: Any = None) -> None:
        """Makes all writes so far durable. Later messages and replies wait for that.

        With a token, `on_synced` gets it when the sync is done.
        """
        if self._batch is not None:
            step.refuse(RuntimeError("a sync would not cover its batch: call it after the block"))
        self._emit(_encode({"do": "sync", "token": token}))
        step.has_synced = True


class Env:
    """The world of one node, from its start to its crash."""

    def __init__(self, process: Process, hello: dict[str, Any], start: dict[str, Any]) -> None:
        self._process = process
        self._knobs = {name: name in start["knobs"] for name in hello["knobs"]}
        self._defects: dict[str, bool] = {
            one["name"]: one["name"] == start.get("defect") for one in hello["defects"]
        }
        self._reported = ""
        self.id: int = start["node"]
        self.nodes: list[int] = list(range(start["nodes"]))
        self.groups: dict[str, list[int]] = start["groups"]
        self.group: str = next(name for name, ids in self.groups.items() if self.id in ids)
        self.peers: list[int] = [node for node in self.groups[self.group] if node != self.id]
        self.incarnation: int = start["incarnation"]  # counts the node's starts from 0
        self.version: int = start.get("version", 1)  # of this start
        self.disk = Disk(self, start["disk"])

    def _emit(self, effect: str) -> None:
        if step.node is not self:
            step.refuse(
                RuntimeError(f"the Env of node {self.id} is used outside of that node's step")
            )
        step.effects.append(effect)

    @property
    def now(self) -> float:
        """The node's clock, in seconds. It stands still during a step.

        An invariant reads the clock of each node as it is at the same moment.
        """
        if step.clocks is None:
            return step.now / 1e6
        step.has_read_moment = True
        if self.id not in step.clocks:
            step.refuse(RuntimeError("this version of the command gives invariants no clocks"))
        return step.clocks[self.id] / 1e6

    @property
    def syncing(self) -> bool:
        """For invariants: whether the node waits for a sync, so that a crash may set it back."""
        if step.waiting is None:
            step.refuse(RuntimeError("env.syncing is for invariants: a step gives sync() a token"))
        step.has_read_moment = True
        return self.id in step.waiting

    @property
    def verbose(self) -> bool:
        """Whether somebody reads the log lines of this step. Use it for nothing else."""
        return step.verbose

    def is_on(self, knob: str) -> bool:
        """Whether this run has the knob on. Raises KeyError unless it is declared."""
        return _declared(self._knobs, knob)

    def is_planted(self, defect: str) -> bool:
        """Whether this run has the defect. Raises KeyError unless it is declared."""
        return _declared(self._defects, defect)

    def send(
        self,
        to: int,
        type: str,
        body: Any = None,
        *,
        at_once: bool = False,
        describe: Callable[[], Any] | None = None,
    ) -> None:
        """Sends JSON or bytes. With `at_once` the message does not wait for a sync.

        Reports show the result of `describe` in place of bytes. It is called only in verbose steps.
        """
        if type == CONNECTION_BROKE:
            step.refuse(ValueError(f"only Stampede sends {type}"))
        effect: dict[str, Any] = {"do": "send", "to": to, "type": type}
        if isinstance(body, (bytes, bytearray, memoryview)):
            effect["bytes"] = base64.b64encode(body).decode()
            if describe is not None and step.verbose:
                effect["body"] = describe()
        else:
            effect["body"] = body
        if at_once:
            effect["at_once"] = True
        self._emit(_encode(effect))

    def broadcast(self, type: str, body: Any = None) -> None:
        """Sends to the other nodes of this node's group."""
        for peer in self.peers:
            self.send(peer, type, body)

    def set_timer(self, name: str, seconds: float, key: Any = None) -> None:
        """Sets a timer, in place of one with the same name and key. `math.inf` never expires."""
        if seconds > 2**53 / 1e6:  # the node protocol has no larger number of microseconds
            return self.cancel_timer(name, key)
        # Rounding down would wake the node before its deadline. round() drops the error of floats.
        after = 0 if seconds <= 0 else max(1, math.ceil(round(seconds * 1e6, 6)))
        self._emit(_encode({"do": "set-timer", "name": name, "after": after, "key": key}))

    def cancel_timer(self, name: str, key: Any = None) -> None:
        self._emit(_encode({"do": "cancel-timer", "name": name, "key": key}))

    def reply(self, request: Request, value: Any = None) -> None:
        """Answers ok, with the value that the workload asks for. A set is sent as a sorted list.

        None says that a key was never written, or that a queue is empty.
        """
        effect = {"do": "reply", "client": request["client"], "id": request["id"], "value": value}
        self._emit(_encode(effect, encode_with_sets))

    def reply_error(self, request: Request, error: Error = "temporarily-unavailable") -> None:
        """Answers that the operation had no effect, or with "timeout" and "crash" perhaps."""
        self._emit(
            _encode(
                {"do": "reply", "client": request["client"], "id": request["id"], "error": error}
            )
        )

    def report(
        self,
        *,
        term: int | tuple[int, int] | None = None,
        leading: bool | None = None,
        serving: bool | None = None,
        recovering: bool | None = None,
        last: int | None = None,
        committed: int | None = None,
        epoch: int | None = None,
        voters: Iterable[int] | None = None,
        pending_voters: Iterable[int] | None = _UNCHANGED,
        vote: int | None = _UNCHANGED,
        state: Any = _UNCHANGED,
        data: Any = _UNCHANGED,
    ) -> None:
        """Tells checks, strategies and reports about this node. What is left out stays as it was.

        `state` is only shown. `data` must become the same at all nodes of a group, and is compared
        as a command of `execute` is. For these two, None is a value like any other. None also
        clears `vote` and `pending_voters`. A Paxos ballot is `term=(round, node)`.
        docs/node-reports.md says what each report is used for.
        """
        given = {
            "do": "report",
            "term": term,
            "leading": leading,
            "serving": serving,
            "recovering": recovering,
            "last": last,
            "committed": committed,
            "epoch": epoch,
            "voters": None if voters is None else sorted(voters),
        }
        told: dict[str, Any] = {key: value for key, value in given.items() if value is not None}
        if pending_voters is not _UNCHANGED:
            told["pending_voters"] = sorted(pending_voters or ())
        if vote is not _UNCHANGED:
            told["vote"] = vote
        if state is not _UNCHANGED:
            told["state"] = state
        if data is not _UNCHANGED:
            told["data"] = _exact(data, "data")
        effect = _encode(told)
        if effect != self._reported:
            self._reported = effect
            self._emit(effect)

    def execute(self, index: int, command: Any) -> None:
        """Says that this node executes `command` at place `index` of its log.

        It is made of None, numbers, strings, bytes, lists, tuples, deques, sets and dicts. Commands
        are compared as by `==`, but a tuple equals a list, True is not 1, and NaN equals itself.
        """
        command = _exact(command, "command")
        self._emit(_encode({"do": "execute", "index": index, "command": command}))

    def mark(self, name: str) -> None:
        """Says that the run has reached this point. Hunts list the marks that no run reached."""
        self._emit(_encode({"do": "mark", "name": name}))

    def check(self, condition: object, claim: str) -> None:
        """Makes a finding with the name `claim`, unless the condition holds."""
        if not condition:
            self._emit(_encode({"do": "fail", "claim": claim}))

    def log(self, text: str) -> None:
        """Adds a line to this step in timelines and reports, as `print` does."""
        if step.verbose:
            self._emit(_encode({"do": "log", "text": text}))
