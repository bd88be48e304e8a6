"""Answers the inputs that are no step of a node: check, eventually, draw and model."""

import inspect
import re
from collections.abc import Callable, Mapping
from typing import Any

from stampede._model import Model
from stampede._run import Call, Draw, Operations, Run, Violation
from stampede._step import shown, step, thrown
from stampede._values import encode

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


def _describe(verdict: object, is_condition: bool) -> dict[str, Any]:
    if isinstance(verdict, Violation):
        involved = {"nodes": list(verdict.nodes), "steps": list(verdict.steps)}
        return {"what": shown(verdict.what), "kind": verdict.kind, **involved}
    what = ("" if isinstance(verdict, str) else "it returned ") + shown(verdict)
    if is_condition and not isinstance(verdict, bool | str):
        what += ", and a condition holds only if it returns True"
    return {"what": what}


class Record:
    """What the checks know of one run."""

    def __init__(self) -> None:
        self.history: list[Call] = []
        self.answered: list[Call] = []
        self.latest: dict[int, Call] = {}  # by client
        self.shown: dict[str, int] = {}  # by check: how many answered calls it has seen
        self.memories: dict[str, dict[Any, Any]] = {}
        self.model: Model | None = None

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
            step=given.get("step", 0),
        )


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
        is_condition = given["input"] == "eventually"
        for name in given.get("names", self._checks):
            check, is_whole = self._checks[name]
            running = {node: nodes[node] for node in given["nodes"]}
            try:
                verdict = (
                    check(running, record.run_for(name, given)) if is_whole else check(running)
                )
            except AssertionError as error:
                found: dict[str, Any] = thrown(error)
                found["what"] = found["what"].removeprefix("AssertionError: ")
                if is_condition:  # its kind says when it was false, and not where
                    del found["location"]
            else:
                # None is what next(), get() and `and` give for a condition that does not hold.
                if verdict is True or (verdict is None and not is_condition):
                    continue
                found = _describe(verdict, is_condition)
            step.effects.append(encode({"do": "violate", "name": name, **found}))

    def _draw(self, given: dict[str, Any]) -> None:
        assert self._operations is not None
        recent = [Call(**call) for call in given["recent"]]
        draw = Draw(given["type"], given["client"], given["unique"], recent)
        step.effects.append(encode({"do": "return", "value": self._operations.draw(draw)}))

    def _step_model(self, given: dict[str, Any], record: Record) -> None:
        assert self._operations is not None and self._operations.step is not None
        model = record.model = record.model or Model(self._operations.step)
        is_step = "operation" in given
        place = model.after(given) if is_step else model.place_of(self._operations.initial)
        if place is not None:
            step.effects.append(encode({"do": "return", "value": place}))
