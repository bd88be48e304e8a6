"""Makes findings of errors that never reach `serve`, as Python prints or a handler hides them."""

import ast
import contextlib
import ctypes
import functools
import gc
import inspect
import linecache
import logging
import sys
import threading
import traceback
import warnings
import weakref
from typing import Any

from stampede._shared import is_own_file
from stampede._step import step, thrown
from stampede._values import encode

_TASK_CLAIM = "somebody asks for the exception of a task"


def _contains(block: list[ast.stmt], *kinds: type) -> bool:
    return any(isinstance(node, kinds) for statement in block for node in ast.walk(statement))


def _jumps_out(node: ast.AST, in_loop: bool = False) -> bool:
    if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef)):
        return False
    if isinstance(node, (ast.Break, ast.Continue)):
        return not in_loop
    loop = node.body if isinstance(node, (ast.For, ast.AsyncFor, ast.While)) else []
    return isinstance(node, ast.Return) or any(
        _jumps_out(child, in_loop or child in loop) for child in ast.iter_child_nodes(node)
    )


def _handlers_of(node: ast.AST) -> list[ast.ExceptHandler]:
    """The `except` clauses that can stop an assertion: none from one that raises it again."""
    handlers: list[ast.ExceptHandler] = getattr(node, "handlers", [])
    for i, one in enumerate(handlers):
        raises_again = ast.unparse(one.body[-1]) == "raise" and not _jumps_out(one)
        if raises_again and one.type and "AssertionError" in ast.unparse(one.type):
            return handlers[:i]
    return handlers


def _stops_assertions(node: ast.AST) -> bool:
    """Whether the statement lets no failed assertion of its body reach an outer handler."""
    if any(map(_jumps_out, getattr(node, "finalbody", []))):
        return True
    return any(
        (one.type is None or ast.unparse(one.type) in ("Exception", "BaseException"))
        and not _contains(one.body, ast.Raise)
        for one in _handlers_of(node)
    )


@functools.cache
def _handlers_around(file: str, line: int) -> list[str]:
    """The `except` clauses and context managers that an assertion there can reach."""
    found: list[str] = []
    with contextlib.suppress(SyntaxError):
        for node in ast.walk(ast.parse("".join(linecache.getlines(file)))):
            heads: list[Any] = [one.type for one in _handlers_of(node)]
            heads += getattr(node, "items", [])
            body = getattr(node, "body", [])
            stops = _stops_assertions(node)
            if (heads or stops) and body[0].lineno <= line <= body[-1].end_lineno:
                if stops:  # the walk has seen the outer ones first
                    found = [""]
                found += [ast.unparse(head) if head else "" for head in heads]
    return found


def _was_swallowed(error: BaseException) -> bool:
    """Whether the assertion has ended in a task, or in a handler that does not name its type."""
    places = list(traceback.walk_tb(error.__traceback__))
    if not places or places[0][0].f_globals.get("__name__") == "stampede._server":
        return False
    if not any(is_own_file(frame.f_code.co_filename) for frame, _ in places):
        return False
    code, line = places[0][0].f_code, places[0][1]
    handlers = _handlers_around(code.co_filename, line)
    if any("AssertionError" in handler for handler in handlers):
        return False
    # Without either, code in C has asked for it, as a library does with a validator.
    return bool(handlers or code.co_flags & inspect.CO_COROUTINE)


def _set_constructor(kind: type, constructor: object) -> None:
    """Changes a type of C, in Python 3.10 and 3.11. `assert` knows its type without a name."""
    immutable = 1 << 8  # Py_TPFLAGS_IMMUTABLETYPE
    offset = object.__basicsize__ + 19 * ctypes.sizeof(ctypes.c_void_p)  # of tp_flags
    flags = ctypes.c_ulong.from_address(id(kind) + offset)
    if flags.value != kind.__flags__:
        raise RuntimeError("stampede cannot watch assertions in this Python")
    flags.value &= ~immutable
    setattr(kind, "__init__", constructor)  # noqa: B010
    flags.value |= immutable


class Swallowed:
    """Making it sets Python's hooks, for good."""

    def __init__(self) -> None:
        self._assertions: list[BaseException] = []  # of this step
        self._of_thread: BaseException | None = None
        self._watches_tasks = False
        sys.unraisablehook = self._unraisable
        threading.excepthook = self._thread_died
        # Python calls this before it asks the filters of warnings.
        vars(warnings)["_warn_unawaited_coroutine"] = self._unawaited
        for name in "asyncio", "concurrent.futures":
            logging.getLogger(name).addFilter(self._logged)
        self._watch_assertions()
        self._watch_tasks()
        # Finalizers must run at the same step in each repetition, so `after_step` collects the
        # garbage. Python does it only inside of a step that makes very much.
        gc.collect()
        gc.freeze()
        gc.set_threshold(100_000, 1 << 30, 1 << 30)

    def _unraisable(self, given: Any) -> None:
        if given.exc_value is not None:
            step.fail(given.exc_value, "Python ignores it, as it arose in a finalizer or callback")

    def _thread_died(self, given: Any) -> None:
        if not isinstance(given.exc_value, SystemExit):
            self._of_thread = given.exc_value

    def _unawaited(self, coroutine: Any) -> None:
        code = coroutine.cr_code
        step.fail(
            RuntimeWarning(f"coroutine '{coroutine.__qualname__}' was never awaited"),
            f"it is defined at {code.co_filename}:{code.co_firstlineno}",
        )

    def _logged(self, record: logging.LogRecord) -> bool:
        if record.levelno >= logging.ERROR and record.exc_info and record.exc_info[1]:
            step.fail(record.exc_info[1], f"{record.name} only logs it")
        return not step.is_muted

    def _watch_assertions(self) -> None:
        def note(error: BaseException) -> None:
            if type(error) is AssertionError and not step.is_muted:
                self._assertions.append(error)

        def initialize(error: BaseException, *arguments: object) -> None:
            Exception.__init__(error, *arguments)
            note(error)

        monitoring = getattr(sys, "monitoring", None)  # from Python 3.12 on
        if monitoring is None:
            return _set_constructor(AssertionError, initialize)
        tool = next(number for number in (4, 3, 5, 2, 1, 0) if not monitoring.get_tool(number))
        monitoring.use_tool_id(tool, "stampede")
        monitoring.register_callback(tool, monitoring.events.RAISE, lambda _, __, e: note(e))
        monitoring.set_events(tool, monitoring.events.RAISE)

    def _watch_tasks(self) -> None:
        """Waits until the program has imported asyncio, which takes as long as a run."""
        if self._watches_tasks or "asyncio" not in sys.modules:
            return
        self._watches_tasks = True
        loop = sys.modules["asyncio"].BaseEventLoop
        create, handle = loop.create_task, loop.call_exception_handler

        def create_task(*arguments: Any, **named: Any) -> Any:
            task = create(*arguments, **named)
            step.process.tasks.append(weakref.ref(task))
            return task

        def call_exception_handler(self: Any, context: dict[str, Any]) -> None:
            if context.get("exception") is not None:
                step.fail(context["exception"], "asyncio only logs it")
            handle(self, context)

        loop.create_task, loop.call_exception_handler = create_task, call_exception_handler

    def _check_tasks(self) -> None:
        """Python says nothing of a failed task for as long as the node keeps it."""
        tasks = [task for task in (one() for one in step.process.tasks) if task is not None]
        step.process.tasks = [weakref.ref(task) for task in tasks if not task.done()]
        for task in tasks:
            if getattr(task, "_log_traceback", False) and step.node is not None:
                found = thrown(task.exception())
                found["details"] = found.pop("what") + "\n" + found["details"]
                step.effects.append(encode({"do": "fail", "claim": _TASK_CLAIM, **found}))

    def after_step(self, number: int) -> None:
        """`number` counts the inputs of the run."""
        while self._assertions:
            if _was_swallowed(self._assertions[0]):
                step.fail(self._assertions[0], "a handler or a task has swallowed it")
            del self._assertions[0]
        if self._of_thread is not None:  # the thread is missing in all later runs too
            step.fail(self._of_thread, "it has ended a thread")
        gc.collect(0 if number & (number - 1) else 2)
        if step.process.tasks:
            self._check_tasks()
        self._watch_tasks()
