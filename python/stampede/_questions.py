"""Answers the inputs that are no step of a node: check, eventually, draw and model."""

import inspect
import json
import pickle
import re
from collections.abc import Callable, Mapping
from typing import Any

from stampede._run import LOST, Call, Draw, Operations, Run
from stampede._step import step, thrown
from stampede._values import as_answer, encode, exact

Check = Callable[..., object]


def sees_whole_run(function: Check) -> bool:
    """Whether the function needs a second argument, or has an optional one for a Run."""
    signature = inspect.signature(function)
    try:
        signature.bind(None)
    except TypeError:
        return True
    second = list(signature.parameters.values())[1:2]
    return any(one.name == "run" or re.search(r"\bRun\b", str(one.annotation)) for one in second)


def _shown(value: object) -> str:
    """Its text without addresses, which differ when the run is made again."""
    return re.sub(r" at 0x[0-9a-f]+", "", str(value))


class Record:
    """What the checks know of one run."""

    def __init__(self) -> None:
        self.history: list[Call] = []
        self.answered: list[Call] = []
        self.latest: dict[int, Call] = {}  # by client
        self.shown: dict[str, int] = {}  # by check: how many answered calls it has seen
        self.memories: dict[str, dict[Any, Any]] = {}
        self.states: list[bytes] = []  # of the model. Stampede knows them by their places
        self.places: dict[str, int] = {}

    def learn(self, event: dict[str, Any]) -> None:
        if "request" in event:
            self.latest[event["client"]] = Call(event["request"], invoked=event["time"] / 1e6)
            self.history.append(self.latest[event["client"]])
            return
        call = self.latest[event["client"]]
        call.outcome, call.value = event["outcome"], event.get("value")
        call.ended = event["time"] / 1e6
        if call.outcome == "ok":
            self.answered.append(call)

    def run_for(self, name: str, given: dict[str, Any]) -> Run:
        answered = self.answered[self.shown.get(name, 0) :]
        self.shown[name] = len(self.answered)
        return Run(
            time=given["time"] / 1e6,
            healed=given["healed"],
            down=frozenset(given["down"]),
            waiting=frozenset(given["waiting"]),
            history=self.history,
            answered=answered,
            memory=self.memories.setdefault(name, {}),
        )

    def place_of(self, state: Any) -> int:
        content = json.dumps(exact(state, "state"), sort_keys=True)
        if content not in self.places:
            self.places[content] = len(self.states)
            self.states.append(pickle.dumps(state))
        return self.places[content]


class Questions:
    def __init__(self, checks: Mapping[str, Check], operations: Operations | None) -> None:
        self._checks = {name: (check, sees_whole_run(check)) for name, check in checks.items()}
        self._operations = operations
        own = [operations.draw, operations.step] if operations else []
        self.functions = [*checks.values(), *filter(None, own)]

    def answer(self, given: dict[str, Any], nodes: Mapping[int, object], record: Record) -> None:
        step.clocks = {}
        if given["input"] == "draw":
            self._draw(given)
        elif given["input"] == "model":
            self._step_model(given, record)
        else:
            self._check(given, nodes, record)

    def _check(self, given: dict[str, Any], nodes: Mapping[int, object], record: Record) -> None:
        step.clocks = dict(zip(given["nodes"], given.get("clocks", []), strict=False))
        step.waiting = given.get("waiting", [])
        for event in given.get("events", ()):
            record.learn(event)
        for name in given.get("names", self._checks):
            check, is_whole = self._checks[name]
            running = {node: nodes[node] for node in given["nodes"]}
            try:
                verdict = (
                    check(running, record.run_for(name, given)) if is_whole else check(running)
                )
            except AssertionError as error:
                found = thrown(error)
                found["what"] = found["what"].removeprefix("AssertionError: ")
            else:
                # None is what next(), get() and `and` give for a condition that does not hold.
                is_condition = given["input"] == "eventually"
                if verdict is True or (verdict is None and not is_condition):
                    continue
                what = verdict if isinstance(verdict, str) else f"it returned {_shown(verdict)}"
                if is_condition and not isinstance(verdict, bool | str):
                    what += ", and a condition holds only if it returns True"
                found = {"what": what}
            step.effects.append(encode({"do": "violate", "name": name, **found}))

    def _draw(self, given: dict[str, Any]) -> None:
        assert self._operations is not None
        recent = [Call(**call) for call in given["recent"]]
        draw = Draw(given["type"], given["client"], given["unique"], recent)
        step.effects.append(encode({"do": "return", "value": self._operations.draw(draw)}))

    def _step_model(self, given: dict[str, Any], record: Record) -> None:
        assert self._operations is not None and self._operations.step is not None
        state = self._operations.initial
        if "operation" in given:
            operation = given["operation"]
            result: Any = self._operations.step(
                pickle.loads(record.states[given["state"]]),
                operation["type"],
                operation["operands"],
                as_answer(given.get("answer", LOST)),
            )
            # Any other value would pass for True.
            if not (isinstance(result, tuple) and len(result) == 2 and type(result[0]) is bool):
                raise TypeError(f"a step returns True or False, and the next state; not {result!r}")
            is_possible, state = result
            if not is_possible:
                return
        step.effects.append(encode({"do": "return", "value": record.place_of(state)}))
