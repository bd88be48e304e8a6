"""The states of the model of own operations, in one run. Stampede knows them by their places."""

import copy
import functools
import json
import pickle
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from stampede._run import LOST
from stampede._values import as_answer, encode, exact

_MOST_ORDERS = 4  # of one state. Each costs a call of the model for each step from that state

_Copier = Callable[[], Any]
_Step = tuple[dict[str, Any], int | None]  # an input, and the place of the next state


def _copier(state: Any) -> _Copier:
    try:
        return functools.partial(pickle.loads, pickle.dumps(state))
    except (pickle.PicklingError, AttributeError):  # as for a defaultdict with a lambda
        return functools.partial(copy.deepcopy, copy.deepcopy(state))


@dataclass
class _State:
    orders: dict[str, _Copier] = field(default_factory=dict)  # by JSON with unsorted keys
    steps: list[_Step] = field(default_factory=list)


class Model:
    """Dicts that differ only in their order are one state, or the search would grow exponentially.

    A model that reads that order would blame correct nodes. So its steps are repeated for the other
    orders in which it has returned a state.
    """

    def __init__(self, step: Callable[..., Any]) -> None:
        self._step = step
        self._states: list[_State] = []
        self._places: dict[str, int] = {}
        self._to_repeat: list[tuple[_Copier, _Step]] = []

    def place_of(self, value: Any) -> int:
        tree = exact(value, "state")
        place = self._places.setdefault(json.dumps(tree, sort_keys=True), len(self._states))
        if place == len(self._states):
            self._states.append(_State())
        state = self._states[place]
        if len(state.orders) < _MOST_ORDERS and (order := encode(tree)) not in state.orders:
            state.orders[order] = _copier(value)
            self._to_repeat += [(state.orders[order], step) for step in state.steps]
        return place

    def after(self, given: dict[str, Any]) -> int | None:
        """Returns the place of the next state, or None if the answer is impossible."""
        state = self._states[given["state"]]
        place = self._take(next(iter(state.orders.values())), given)
        state.steps.append((given, place))
        self._to_repeat += [(other, (given, place)) for other in list(state.orders.values())[1:]]
        while self._to_repeat:
            other, (earlier, expected) = self._to_repeat.pop()
            if self._take(other, earlier) != expected:
                raise ValueError(
                    f"its step {earlier['operation']['type']} depends on the order of a dict,"
                    " which is no part of a state: keep a list of the items"
                )
        return place

    def _take(self, state: _Copier, given: dict[str, Any]) -> int | None:
        operation = given["operation"]
        operands = copy.deepcopy(operation["operands"])  # the step may change them
        answer = as_answer(given.get("answer", LOST))
        result = self._step(state(), operation["type"], operands, answer)
        # Any other value would pass for True.
        if not (isinstance(result, tuple) and len(result) == 2 and type(result[0]) is bool):
            raise TypeError(f"a step returns True or False, and the next state; not {result!r}")
        return self.place_of(result[1]) if result[0] else None
