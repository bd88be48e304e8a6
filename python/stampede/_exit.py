"""Calls the functions of atexit, with as much freedom as each may have.

| who runs at the end                           | may                    |
| what the program has registered before serve  | change files           |
| what a step has registered                    | open new files         |
| a finalizer, or a method of a node, in either | nothing, as in a step  |
"""

import _thread
import atexit
import os
import sys
import threading
from collections.abc import Callable
from types import FrameType
from typing import Any

from stampede import _world
from stampede._serve import Node


def _is_in_node_or_finalizer() -> bool:
    frame: FrameType | None = sys._getframe()
    while frame is not None:
        if frame.f_code.co_name == "__del__" or frame.f_globals.get("__name__") == "weakref":
            return True
        if issubclass(type(frame.f_locals.get("self")), Node):
            return True
        frame = frame.f_back
    return False


class Exit:
    """Make it before the kernel restricts the main thread, which cannot be undone."""

    def __init__(self, restrict_to_new_files: Callable[[], object] | None) -> None:
        """The argument has the kernel restrict the calling thread. None: it restricts no thread."""
        self._restrict = restrict_to_new_files
        self._of_steps: list[tuple[Callable[..., Any], tuple[Any, ...], dict[str, Any]]] = []
        self._caller: int | None = None  # the thread that calls the functions, while it does
        self._created: set[str] | None = None  # None while the program's own functions run
        self._begun, self._done = threading.Event(), threading.Event()
        if self._restrict is not None:
            _thread.start_new_thread(self._call_later, ())
        _world.replace(iter([(atexit.register, self._add), (atexit.unregister, self._remove)]))
        # Python calls this before atexit. The real one waits for threads that may never end.
        vars(threading)["_shutdown"] = self._begin

    def allows(self, event: str, arguments: tuple[Any, ...]) -> bool:
        """Whether this audit event may change a file."""
        if self._caller != threading.get_ident() or _is_in_node_or_finalizer():
            return False
        if self._created is None:
            return True
        if event != "open" or arguments[1] is None:  # os.open may mean another folder
            return False
        path = os.path.abspath(os.fsdecode(arguments[0]))
        if not os.path.lexists(path):
            self._created.add(path)
        return path in self._created

    def _add(self, function: Callable[..., Any], /, *arguments: Any, **named: Any) -> Any:
        self._of_steps.append((function, arguments, named))
        return function

    def _remove(self, function: Callable[..., Any], real: Any = atexit.unregister) -> None:
        self._of_steps = [one for one in self._of_steps if one[0] != function]
        real(function)

    def _begin(self) -> None:
        if self._restrict is None:
            return self._call()
        self._begun.set()
        self._done.wait()

    def _call_later(self) -> None:
        self._begun.wait()
        try:
            self._call()
        finally:
            self._done.set()

    def _call(self) -> None:
        self._caller = threading.get_ident()
        atexit._run_exitfuncs()
        self._created = set()
        if self._restrict is not None:
            self._restrict()
        for function, arguments, named in reversed(self._of_steps):
            try:
                function(*arguments, **named)
            except BaseException as error:
                print(f"at exit: {error!r}", file=sys.stderr)
        self._caller = None
