"""Refuses, at the start, functions that Stampede could not call or would never call."""

import contextlib
import inspect
import re
import sys
from collections.abc import Iterable, Sequence
from typing import Any

# The parameters of each method of a node, after self.
_METHODS: dict[str, list[str]] = {
    "__init__": [],
    "on_start": [],
    "on_message": ["message"],
    "on_timer": ["timer"],
    "on_request": ["request"],
    "on_synced": ["token"],
}


def check_function(name: str, function: Any, *forms: Sequence[str]) -> None:
    """Exits unless a call runs the function, with the parameters of one of the forms, if any."""
    if not callable(function):
        sys.exit(f"stampede: {name} must be a function, not {type(function).__name__}")
    kinds = (inspect.iscoroutinefunction, inspect.isgeneratorfunction, inspect.isasyncgenfunction)
    if any(kind(one) for kind in kinds for one in (function, inspect.unwrap(function))):
        sys.exit(
            f"stampede: {name} is async or yields, so a call would not run it."
            " Make it a plain function"
        )
    for form in forms:
        try:
            # A decorator may supply arguments, so only the signature of its wrapper counts.
            inspect.signature(function, follow_wrapped=False).bind(*form)
        except TypeError:
            continue
        except ValueError:  # a built-in function without a signature
            pass
        return
    if forms:
        sys.exit(f"stampede: {name} must take " + " or ".join(f"({', '.join(f)})" for f in forms))


def _stem(name: str) -> str:
    return re.sub("[-_]", "", name).lower()


def _is_only_defined(name: str, sources: Iterable[str]) -> bool:
    before: set[bytes] = set()  # each mention outside of comments: "def ", or nothing
    for file in sources:
        with contextlib.suppress(OSError), open(file, "rb") as source:
            code = re.sub(rb"(?m)(^|\s)#.*", b"", source.read())
            before.update(re.findall(rb"(def )?\b%s\b" % re.escape(name.encode()), code))
    return before == {b"def "}


def check_node(node_class: type, declared: Iterable[object], sources: Sequence[str]) -> None:
    """`declared` has the names by which the program may look up its own methods."""
    for name, parameters in _METHODS.items():
        # Whether any other descriptor passes self is not known before there is a node.
        is_plain = inspect.isfunction(inspect.getattr_static(node_class, name, None))
        forms = [["self", *parameters]] if is_plain else []
        check_function(f"{node_class.__name__}.{name}", getattr(node_class, name, None), *forms)
    # Any other handler that is missing raises an exception when it is needed.
    stems = {_stem(str(name)) for name in declared}
    for name in dir(node_class):
        stem = _stem(name)[2:]
        if name.lower().startswith("on") and name not in _METHODS and stem not in stems:
            import difflib  # most programs are spared this import

            is_near = difflib.get_close_matches(stem, ["start"], cutoff=0.8)
            if is_near and _is_only_defined(name, sources):
                sys.exit(
                    f"stampede: {node_class.__name__}.{name} is never called."
                    " Did you mean on_start?"
                )
