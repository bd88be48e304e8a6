"""The program's side of the node protocol, version 1."""

import base64
import dataclasses
import gc
import random
import sys
from collections.abc import Sequence
from typing import Any, Generic

from stampede import _world
from stampede._env import Env, Message, Timer
from stampede._guard import Guard
from stampede._questions import Questions, Record
from stampede._serve import N
from stampede._shared import SharedState
from stampede._step import Process, step
from stampede._swallowed import Swallowed
from stampede._values import decode, encode

_CHECKED = encode({"do": "checked"})


@dataclasses.dataclass
class _Run(Generic[N]):
    nodes: dict[int, N] = dataclasses.field(default_factory=dict)
    record: Record = dataclasses.field(default_factory=Record)
    inputs: int = 0
    latest: int = 0  # the node that took the latest step
    check: dict[str, Any] = dataclasses.field(default_factory=dict)  # the latest such input


class Server(Generic[N]):
    def __init__(
        self,
        node_class: type[N],
        hello: dict[str, Any],
        questions: Questions,
        shared: Sequence[str],
    ) -> None:
        self.node_class = node_class
        self.hello = hello
        self.questions = questions
        self.runs: dict[int, _Run[N]] = {}
        self.run = _Run[N]()  # of the latest input
        self.generator = step.process.generator  # as the program's start has seeded it
        self.guard = Guard()  # first, as it changes globals
        if self.guard.gap:
            hello["unguarded"] = self.guard.gap
        self.shared = SharedState((node_class, Env), [node_class, *questions.functions], shared)
        self.swallowed = Swallowed()
        step.is_serving = True

    def loop(self) -> None:
        with open(3, "rb") as inputs, open(4, "wb") as output:
            output.write(encode(self.hello).encode() + b"\n")
            output.flush()
            for line in inputs:
                self.answer(decode(line.decode()))
                effects, step.effects, step.has_failed = step.effects, [], False
                output.write(f"[{','.join(effects)}]\n".encode())
                output.flush()
        step.node, step.is_muted = None, True
        sys.unraisablehook = sys.__unraisablehook__
        # The nodes go while the guard is whole: the functions of atexit may do more.
        self.runs, self.run, step.process = {}, _Run(), Process()
        gc.collect()

    def answer(self, given: dict[str, Any]) -> None:
        step.node = step.clocks = step.waiting = None
        step.has_synced = step.has_read_moment = False
        step.verbose = "verbose" in given
        is_of_other_run = "run" in given and self.runs.get(given["run"]) is not self.run
        if given["input"] == "start" or is_of_other_run:
            self.let_go(given)
        step.set_back = given.get("clock_set_back", 0)
        try:
            if "random" in given:
                _world.chance.state, _world.chance.gauss_next = given["random"], None
            if "node" in given:
                step.now, self.run.latest = given["now"], given["node"]
                self.take(given)
            else:
                self.ask(given)
        except BaseException as error:
            step.fail(error)
        self.run_guards()
        if given["input"] == "check":
            given.pop("events", None)
            self.run.check = given
        elif "recheck" in given and not step.has_failed:
            self.recheck(given)

    def recheck(self, given: dict[str, Any]) -> None:
        """Answers the `check` that would follow this step, which saves a round trip."""
        check = self.run.check
        check["clocks"], check["waiting"] = given["clocks"], given["waiting"]
        if step.has_synced:
            check["waiting"].append(given["node"])
        of_step, step.effects = step.effects, []
        self.answer(check)
        verdicts, step.effects = step.effects, of_step
        if verdicts or step.has_read_moment:
            checked = {"do": "checked", "momentary": step.has_read_moment}
            of_step.append(encode(checked | {"verdicts": [*map(decode, verdicts)]}))
        else:
            of_step.append(_CHECKED)

    def run_guards(self) -> None:
        self.run.inputs += 1
        self.swallowed.after_step(self.run.inputs)
        self.guard.after_step()
        self.shared.after_step(self.run.inputs)

    def let_go(self, given: dict[str, Any]) -> None:
        """Frees what is over. A crash runs no finalizers, so what they do here is no finding."""
        step.is_muted = True
        step.process = Process()
        self.shared.before_step()
        before, self.run = self.run, self.runs.setdefault(given["run"], _Run())
        has_garbage = before is not self.run
        del before
        if given["input"] == "start":
            has_garbage |= self.run.nodes.pop(given["node"], None) is not None
            for run in given["forget"]:
                has_garbage |= self.runs.pop(run, None) is not None
        if has_garbage:
            gc.collect()
        step.is_muted = False

    def ask(self, given: dict[str, Any]) -> None:
        """Invariants may call a node's code, so they get a copy of its context variables."""
        node = self.run.nodes.get(self.run.latest)
        step.process = Process() if node is None else Process(node.env._process.context.copy())
        step.process.context.run(self.questions.answer, given, self.run.nodes, self.run.record)

    def take(self, given: dict[str, Any]) -> None:
        if given["input"] == "start":
            return step.process.context.run(self.start, given)
        node = self.run.nodes[given["node"]]
        step.node, step.process = node.env, node.env._process
        self.shared.before_step()
        step.process.context.run(self.handle, node, given)

    def handle(self, node: N, given: dict[str, Any]) -> None:
        kind = given["input"]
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
        if self.generator is not None:
            step.process.generator = random.Random(0)
            step.process.generator.setstate(self.generator.getstate())
        node = self.run.nodes[given["node"]] = object.__new__(self.node_class)
        step.node = node.env = Env(step.process, self.hello, given)
        self.node_class.__init__(node)
        node.on_start()
