"""Turns values into JSON: plainly for messages and the disk, and without loss for checks."""

import collections
import enum
import json
import math
import re
from collections.abc import Callable
from typing import Any


def _encoder(default: Callable[[Any], Any] | None = None) -> Callable[[Any], str]:
    """JSONEncoder.encode builds a C encoder for each call, which costs more than a small value."""
    # NaN and the infinities are no JSON.
    plain = json.JSONEncoder(
        separators=(",", ":"), allow_nan=False, check_circular=False, default=default
    )
    internals = vars(json.encoder)
    try:
        quote = internals["encode_basestring_ascii"]
        chunks = internals["c_make_encoder"](
            None, plain.default, quote, None, ":", ",", False, False, False
        )
    except (KeyError, TypeError):  # they are undocumented, and another Python may lack them
        return plain.encode
    return lambda value: "".join(chunks(value, 0))


encode = _encoder()
_decode_prefix = json.JSONDecoder().raw_decode


def decode(text: str) -> Any:
    """For JSON that we or Stampede have written. json.loads would also search it for spaces."""
    return _decode_prefix(text)[0]


_canonical = json.JSONEncoder(separators=(",", ":"), sort_keys=True).encode
_has_surrogate = re.compile("[\ud800-\udfff]").search
_BASES = (int, float, str, bytes, bytearray, list, tuple, set, frozenset, dict, collections.deque)
_DEEPEST = 48  # as in the node protocol


def _elements(value: Any) -> list[Any]:
    if not isinstance(value, (set, frozenset)):
        raise TypeError(f"Object of type {type(value).__name__} is not JSON serializable")
    return sorted(value)


encode_with_sets = _encoder(_elements)


def _arrives_as(answer: Any, other: Any) -> bool:
    """Whether a reply with the value `other` would have become this list or dict."""
    if isinstance(answer, dict):
        if not isinstance(other, dict):
            return False
        names = (key if isinstance(key, str) else json.dumps(key, default=repr) for key in other)
        named = dict(zip(names, other.values(), strict=True))
        return len(named) == len(other) and dict(answer) == named
    if isinstance(other, (set, frozenset)):
        return len(answer) == len(other) and all(one in answer for one in other)
    return isinstance(other, (list, tuple)) and list(answer) == list(other)


class _Answer:
    """A list or dict in an answer. It equals the tuple, set or dict that JSON has made it from."""

    def __eq__(self, other: object) -> bool:
        return _arrives_as(self, other)

    def __ne__(self, other: object) -> bool:
        return not _arrives_as(self, other)


class _AnswerList(_Answer, list[Any]):
    pass


class _AnswerDict(_Answer, dict[str, Any]):
    pass


def as_answer(value: Any) -> Any:
    """Prepares decoded JSON for a model, which compares it with values that have not been sent."""
    if isinstance(value, list):
        return _AnswerList(map(as_answer, value))
    if isinstance(value, dict):
        return _AnswerDict({key: as_answer(part) for key, part in value.items()})
    return value


class _Inexact(Exception):
    """Its arguments are the reason, and then the path to the value from the inside out."""


def exact(value: Any, name: str) -> Any:
    """Returns JSON that has the same content as that of another value only if the two are equal.

    Equal means `==`, except that a tuple equals the list that a message makes of it, True is not
    1, and NaN equals itself. What JSON lacks becomes an object with a key in angle brackets.
    Raises TypeError, with `name` and the path, for a value that it cannot compare.
    """
    try:
        return _tree(value, 0, False)
    except _Inexact as inexact:
        reason, *path = inexact.args
        where = name + "".join(path[::-1][:8]) + "..." * (len(path) > 8)
        raise TypeError(f"no check can compare {where}: {reason}") from None


def _tree(value: Any, depth: int, as_text: bool) -> Any:
    """With `as_text`, equal values also give the same text: the result is sorted, or is a key."""
    kind = type(value)
    if kind is int or kind is bool or value is None:
        return value
    if kind not in _BASES:
        kind = _base_of(value)
    if kind is str:
        # JSON would join two halves of a pair to one letter.
        is_text = value.isascii() or not _has_surrogate(value)
        return value if is_text else {"<str>": str.encode(value, "unicode_escape").decode()}
    if kind is float:
        if not math.isfinite(value):
            return {"<float>": float.__repr__(value)}
        # The shortest digits of a large float are those of another integer.
        return int(value) if value.is_integer() and (as_text or abs(value) > 2**53) else value
    if kind is int:
        return value
    if kind is bytes or kind is bytearray:
        return {"<bytes>": repr(bytes(value))[2:-1]}
    if depth == _DEEPEST:
        raise _Inexact(f"it contains itself, or has more than {_DEEPEST} levels")
    if type(value) is dict and _is_record(value):
        return value
    if kind is set or kind is frozenset:
        return {"<set>": sorted((_tree(one, depth + 1, True) for one in value), key=_canonical)}
    parts = []
    for key, part in value.items() if kind is dict else enumerate(value):
        try:
            parts.append(part if type(part) is int else _tree(part, depth + 1, as_text))
        except _Inexact as inexact:
            inexact.args += (f"[{key!r}]" if type(key) in _BASES else "[...]",)
            raise
    if kind is collections.deque:
        return {"<deque>": parts}
    return _object(value, parts, depth) if kind is dict else parts


def _is_record(value: dict[Any, Any]) -> bool:
    """Whether it has only names, integers and plain strings, so that it is its own tree."""
    for key, part in value.items():
        if type(key) is not str or not key.isascii() or "<" in key:
            return False
        if type(part) is not int and (type(part) is not str or not part.isascii()):
            return False
    return True


def _object(keys: dict[Any, Any], parts: list[Any], depth: int) -> dict[str, Any]:
    names = [
        key if type(key) is str and key.isascii() and key[:1] != "<" else _key(key, depth)
        for key in keys
    ]
    if names and all(isinstance(name, int) for name in names):
        # Scenarios name such fields as JSON does.
        return {**dict(zip(map(str, names), parts, strict=True)), "<keys>": "int"}
    texts = [name if isinstance(name, str) else f"<{name}>" for name in names]
    members = dict(zip(texts, parts, strict=True))
    if len(members) < len(parts):
        raise _Inexact("several of its keys are NaN")
    return members


def _key(key: Any, depth: int) -> str | int:
    tree = _tree(key, depth + 1, True)
    if isinstance(tree, str) and tree[:1] != "<":
        return str.__str__(tree)
    if isinstance(tree, int) and not isinstance(tree, bool):
        return int(tree)
    return f"<{_canonical(tree)}>"


def _base_of(value: Any) -> type:
    """The built-in type that holds all of the value, as for a named tuple or an IntEnum."""
    kind = type(value)
    base = next((one for one in _BASES if issubclass(kind, one)), None)
    if base is None:
        advice = "its name" if isinstance(value, enum.Enum) else "a dict of what is to be compared"
        raise _Inexact(f"its type is {kind.__qualname__}; give {advice}")
    if kind is collections.OrderedDict:
        return dict
    has_fields = getattr(value, "__dict__", None) or any(
        vars(one).get("__slots__") for one in kind.__mro__
    )
    compares_alike = kind.__eq__ in (base.__eq__, collections.Counter.__eq__, _Answer.__eq__)
    if not compares_alike or (has_fields and not isinstance(value, enum.Enum)):
        raise _Inexact(
            f"its type {kind.__qualname__} adds fields or __eq__ to {base.__name__};"
            " give a dict of what is to be compared"
        )
    return base
