"""Notices a change of what all nodes share: the variables of the program's modules and classes."""

import collections
import contextlib
import contextvars
import enum
import functools
import itertools
import operator
import os
import random
import sys
import threading
import types
from collections.abc import Callable, Collection, Iterable, Iterator
from typing import Any

from stampede._step import PACKAGE, step

_MISSING: Any = object()
_ATOMS = frozenset([type(None), bool, int, float, str, bytes])
_CONTAINERS = (dict, list, set, collections.deque, bytearray)
# The objects of these modules are containers too. Other libraries have caches and locks inside.
_PLAIN_MODULES = ("types", "argparse", "collections", "queue")
_ENTRIES_FOR_A_STEP = 2000
_FOREIGN = ("<frozen ", PACKAGE + os.sep, os.path.dirname(os.__file__) + os.sep)
_in_cell = operator.attrgetter("cell_contents")
_in_copy_of_cell = operator.itemgetter("cell_contents")

Named = Iterator[tuple[str, Any]]


def is_own_file(file: str) -> bool:
    """Whether the file belongs neither to Python nor to an installed package."""
    return not (file.startswith(_FOREIGN) or "/site-packages/" in file or "/dist-packages/" in file)


def _is_special(name: object) -> bool:
    """Python adds such names by itself, as for warnings and pickles."""
    return not isinstance(name, str) or (name.startswith("__") and name.endswith("__"))


def _current_event_loop() -> Named:
    """Yields the threading.local in which asyncio keeps it, if the program uses asyncio."""
    events = sys.modules.get("asyncio.events")
    if events is not None:
        # Python 3.14 warns of the public function.
        policy = getattr(events, "_get_event_loop_policy", None) or events.get_event_loop_policy
        yield "asyncio", getattr(policy(), "_local", None)


class _View:
    """Compares like the value that `copy` returns."""

    def __init__(self, copy: Callable[[], Any]) -> None:
        self.copy = copy

    def __eq__(self, other: object) -> bool:
        return bool(self.copy() == other)


def _attributes(owner: object, names: Collection[str]) -> _View:
    def copy() -> dict[str, Any]:
        found = {}
        for name in names:
            with contextlib.suppress(AttributeError, ValueError):  # an empty slot or cell
                found[name] = object.__getattribute__(owner, name)
        return found

    return _View(copy)


def _are_equal(live: object, copy: object) -> bool:
    try:
        return bool(live == copy)
    except Exception:  # only a part that was replaced is asked, and its __eq__ may be anything
        return False


def _assign(names: dict[str, Any], key: str, value: Any) -> None:
    if value is _MISSING:
        names.pop(key, None)
    else:
        names[key] = value


class _Place:
    """Something mutable, and a shallow copy of it. With an owner, it holds that one's variables."""

    def __init__(self, name: str, live: Any, copy: Any, owner: Any = None) -> None:
        self.name, self.live, self.copy, self.owner = name, live, copy, owner

    def name_of(self, key: str) -> str:
        if isinstance(self.owner, types.CellType):
            return self.name
        return f"{self.name}.{key}" if self.name else key

    def accept(self, key: str, value: Any) -> None:
        _assign(self.copy, key, value)

    def assign(self, key: str, value: Any) -> None:
        self.accept(key, value)
        base: Any = type if isinstance(self.owner, type) else object
        if isinstance(self.live, dict):
            _assign(self.live, key, value)
        elif value is _MISSING:
            base.__delattr__(self.owner, key)
        else:
            base.__setattr__(self.owner, key, value)

    def restore(self) -> None:
        if isinstance(self.live, _View):  # a counter or a generator: its next use shows as well
            self.copy[:] = self.live.copy()
        else:
            self.live.clear()
            fill = self.live.update if isinstance(self.copy, (dict, set)) else self.live.extend
            fill(self.copy)


class _Group:
    """Places that one comparison in C checks together."""

    def __init__(self) -> None:
        self.places: list[_Place] = []
        self.entries = 0
        self._live: list[Any] = []
        self._copies: list[Any] = []
        # Each dataclass has several cells, and their _Views would be compared in Python.
        self._cells: list[types.CellType] = []
        self._copies_of_cells: list[Any] = []

    def add(self, place: _Place) -> None:
        self.places.append(place)
        self.entries += 1 + len(place.copy)
        if type(place.owner) is types.CellType and place.copy:
            self._cells.append(place.owner)
            self._copies_of_cells.append(place.copy)
        else:
            self._live.append(place.live)
            self._copies.append(place.copy)

    def changed(self) -> list[_Place]:
        try:
            if self._live == self._copies and (
                not self._cells
                or [*map(_in_cell, self._cells)] == [*map(_in_copy_of_cell, self._copies_of_cells)]
            ):
                return []
        except Exception:  # as in _are_equal, or a cell has been emptied
            pass
        return [place for place in self.places if not _are_equal(place.live, place.copy)]


class SharedState:
    """Takes a change back after it has made the finding, so that the finding repeats.

    A variable that points at a node or its Env is no finding. Each node gets its own value of it.
    The same holds for the attributes of a threading.local.
    """

    def __init__(
        self, node_types: tuple[type, ...], roots: Iterable[Any], allowed: Collection[str]
    ) -> None:
        self._node_types = node_types
        self._allowed = allowed
        self._home = node_types[0].__module__.partition(".")[0]  # own, wherever it is installed
        self._seen: dict[int, object] = {}
        self._pointers: dict[tuple[_Place, str], Any] = {}  # with their values at the start
        self._singletons: list[tuple[str, Any]] = []  # cached functions that nobody has called yet
        self._often = _Group()  # compared after each step
        self._seldom = _Group()  # large tables, which would take longer than the step
        self._locals: list[_Place] = []  # compared by identity
        self._modules = 0
        self._watch_modules((getattr(root, "__name__", ""), root) for root in roots)
        self._watch(_current_event_loop())

    def before_step(self) -> None:
        for pointer, first in self._pointers.items():
            value = step.process.variables.get(pointer, first)
            if pointer[0].copy.get(pointer[1], _MISSING) is not value:
                pointer[0].assign(pointer[1], value)

    def after_step(self, number: int) -> None:
        """`number` counts the inputs of the run."""
        for place in self._often.changed() + self._locals:
            self._judge(place)
        if self._seldom.entries and number % (2 + self._seldom.entries // _ENTRIES_FOR_A_STEP) == 1:
            for place in self._seldom.changed():
                self._judge(place)
        if len(sys.modules) != self._modules:
            self._watch_modules([])
        for name, function in self._singletons:
            if function.cache_info().currsize:
                self._singletons = [one for one in self._singletons if one[1] is not function]
                self._watch([(name + "()", function())])

    def _judge(self, place: _Place) -> None:
        if place.owner is None:
            place.restore()
            return self._fail(place.name)
        now = place.live.copy()
        for key in {**place.copy, **now}:
            old, new = place.copy.get(key, _MISSING), now.get(key, _MISSING)
            if new is old:
                continue
            first = self._pointers.get((place, key), old)
            is_cleared = new is first or (new is None and first is _MISSING)
            if self._may_change(place, key, new):
                place.accept(key, new)
            elif is_cleared or place in self._locals or issubclass(type(new), self._node_types):
                self._pointers[place, key] = first
                step.process.variables[place, key] = new
                place.accept(key, new)
            elif not _are_equal([new], [old]):
                place.assign(key, old)
                self._fail(place.name_of(key))

    def _may_change(self, place: _Place, key: str, value: object) -> bool:
        return (
            _is_special(key)
            or place.name_of(key) in self._allowed
            or issubclass(type(value), types.ModuleType)
            or isinstance(getattr(type(place.owner), key, None), functools.cached_property)
        )

    def _fail(self, name: str) -> None:
        step.fail(
            RuntimeError(f"all nodes share {name}, and it has changed: keep it in the node"),
            f"if no step depends on it, as with a cache, declare it: serve(shared=[{name!r}])",
        )

    def _is_own(self, module: object) -> bool:
        if not isinstance(module, str) or {module, module.split(".")[0]} & set(self._allowed):
            return False
        if module == "__main__" or module.partition(".")[0] == self._home:
            return True
        # getattr() could make a lazy module load itself.
        with contextlib.suppress(AttributeError, KeyError, TypeError):
            return is_own_file(object.__getattribute__(sys.modules[module], "__file__"))
        return False

    def _watch_modules(self, more: Iterable[tuple[str, Any]]) -> None:
        self._modules = len(sys.modules)
        names = sorted(filter(self._is_own, sys.modules), key=lambda name: name != "__main__")
        self._watch([*((name, sys.modules[name]) for name in names), *more])

    def _watch(self, roots: Iterable[tuple[str, Any]]) -> None:
        """Goes breadth first, so that each thing gets its shortest name."""
        waiting = collections.deque(roots)
        while waiting:
            name, value = waiting.popleft()
            if type(value) not in _ATOMS and id(value) not in self._seen:
                self._seen[id(value)] = value
                if name not in self._allowed:
                    waiting.extend(self._visit(name, value))

    def _add(self, place: _Place) -> None:
        if issubclass(type(place.owner), threading.local):
            return self._locals.append(place)
        fits = self._often.entries + len(place.copy) < _ENTRIES_FOR_A_STEP
        may_point_at_node = isinstance(place.owner, (dict, type))
        (self._often if fits or may_point_at_node else self._seldom).add(place)

    def _variables(self, name: str, live: Any, owner: object) -> Named:
        place = _Place(name, live, live.copy(), owner)
        self._add(place)
        for key, value in place.copy.items():
            if not _is_special(key) or type(value) is types.FunctionType:
                yield place.name_of(key), value

    def _globals(self, names: dict[str, Any]) -> Named:
        module = names.get("__name__")
        is_tool = module == "__main__" and not is_own_file(names.get("__file__", ""))
        if self._is_own(module) and not is_tool and id(names) not in self._seen:
            self._seen[id(names)] = names
            yield from self._variables("" if module == "__main__" else str(module), names, names)

    def _visit(self, name: str, value: Any) -> Named:
        """Watches the value if it is mutable, and yields what it holds."""
        kind = type(value)
        if issubclass(kind, types.ModuleType):
            yield from self._globals(object.__getattribute__(value, "__dict__"))
        elif issubclass(kind, type):
            if self._is_own(value.__module__) and not issubclass(value, enum.Enum):
                yield from self._variables(name, vars(value), value)
                yield from ((base.__name__, base) for base in value.__bases__)
        elif kind is types.FunctionType:
            yield from self._visit_function(name, value)
        elif kind is types.CellType:
            yield from self._variables(name, _attributes(value, ["cell_contents"]), value)
        elif issubclass(kind, threading.local):
            yield kind.__name__, kind
            yield from self._variables(name, vars(value), value)
        elif kind is contextvars.ContextVar:
            with contextlib.suppress(LookupError):
                yield name + ".get()", value.get()
        elif kind in (types.MethodType, types.BuiltinMethodType):
            yield name, value.__self__
        elif kind in (staticmethod, classmethod, property):
            yield name, value.fget if kind is property else value.__func__
        elif kind is functools.partial:
            yield from (
                (f"{name}.{key}", getattr(value, key)) for key in ("func", "args", "keywords")
            )
        elif hasattr(kind, "cache_info") and hasattr(value, "__wrapped__"):
            yield name, value.__wrapped__
            code = getattr(value.__wrapped__, "__code__", None)
            if code and is_own_file(code.co_filename) and code.co_argcount == 0:
                self._singletons.append((name, value))
        elif kind is itertools.count or kind is random.Random:
            view = _View(lambda: [repr(value) if kind is itertools.count else value.getstate()])
            self._add(_Place(name, view, view.copy()))
        else:
            yield from self._visit_object(name, value)

    def _visit_function(self, name: str, function: types.FunctionType) -> Named:
        yield name, vars(function).get("__wrapped__")
        if not self._is_own(function.__globals__.get("__name__")):
            return
        yield from self._globals(function.__globals__)
        if any(not _is_special(key) for key in vars(function)):
            yield from self._variables(name, vars(function), function)
        code = function.__code__
        parameters = reversed(code.co_varnames[: code.co_argcount])
        defaults = dict(zip(parameters, reversed(function.__defaults__ or ()), strict=False))
        cells = dict(zip(code.co_freevars, function.__closure__ or (), strict=True))
        for key, value in (defaults | (function.__kwdefaults__ or {}) | cells).items():
            if key != "__class__":
                yield f"{name}.{key}", value

    def _visit_object(self, name: str, value: Any) -> Named:
        kind = type(value)
        base = next((one for one in _CONTAINERS if issubclass(kind, one)), None)
        if base is not None:
            self._add(_Place(name, value, base(value)))
        if base is not None or issubclass(kind, (tuple, frozenset, types.MappingProxyType)):
            is_map = base is dict or kind is types.MappingProxyType
            for key, part in value.items() if is_map else enumerate(value):
                if type(part) not in _ATOMS:
                    yield f"{name}[{repr(key) if type(key) in _ATOMS else '...'}]", part
        if issubclass(kind, enum.Enum) or not (
            self._is_own(kind.__module__) or kind.__module__ in _PLAIN_MODULES
        ):
            return
        yield kind.__name__, kind
        with contextlib.suppress(AttributeError):
            yield from self._variables(name, object.__getattribute__(value, "__dict__"), value)
        slots = [
            key
            for one in kind.__mro__
            for key, member in vars(one).items()
            if isinstance(member, types.MemberDescriptorType) and "__slots__" in vars(one)
        ]
        if slots:
            yield from self._variables(name, _attributes(value, slots), value)
