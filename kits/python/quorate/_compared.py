"""Writes the values that Quorate compares across servers as JSON, so that only equal values have equal forms."""

import dataclasses
import functools
import json
import math
from collections.abc import Collection, Mapping, Set
from enum import Enum
from typing import Any

from ._messages import LARGEST_EXACT
from ._shown import fields_of, shown

# The fields of a state that built-in invariants compare.
COMPARED = ("log", "applied")
# What JSON lacks becomes a text with one of these beginnings, so a text that has one itself gets quotes.
MARKS = ("(", "{", "<", "b'", 'b"', "'", '"')
# Likewise for the keys of a dict, all of which become texts.
MARKS_OF_KEYS = tuple("-0123456789")
RESERVED_KEYS = ("class", "true", "false", "null")

to_sorted_text = functools.partial(json.dumps, sort_keys=True, ensure_ascii=False)


def shown_state(state: dict[str, Any]) -> Any:
    return shown(state) | {name: compared_items(state[name]) for name in COMPARED if name in state}


def compared_items(values: Any) -> Any:
    """Like `compared`, but the class of the container itself does not count."""
    if (fields := fields_of(values)) is not None:
        return compared(fields)
    if isinstance(values, Set):
        return sorted(map(compared, values), key=to_sorted_text)
    is_sequence = isinstance(values, Collection) and not isinstance(values, str | bytes | Mapping)
    return compared(list(values) if is_sequence else values)


def compared(value: Any) -> Any:
    kind: type = type(value)
    if value is None or kind is bool:
        return value
    if isinstance(value, int) or isinstance(value, float) and value.is_integer():
        return int(value) if abs(value) < LARGEST_EXACT else f"<{int(value)}>"
    if isinstance(value, float):
        return float(value) if math.isfinite(value) else f"<{float(value)}>"
    if isinstance(value, str):
        text = str.__str__(value)
        return repr(text) if text.startswith(MARKS) else text
    if isinstance(value, bytes | bytearray):
        return repr(bytes(value))
    if isinstance(value, Enum):
        return f"<{kind.__qualname__}.{value.name}>"
    if (fields := compared_fields(value)) is not None:
        return {"class": kind.__qualname__} | compared(fields)
    if isinstance(value, Mapping):
        return {compared_key(key): compared(item) for key, item in value.items()}
    if isinstance(value, Set):
        return "{" + ", ".join(sorted(to_sorted_text(compared(item)) for item in value)) + "}"
    if isinstance(value, tuple):
        return "(" + ", ".join(to_sorted_text(compared(item)) for item in value) + ")"
    if isinstance(value, Collection):
        items = [compared(item) for item in value]
        return items if isinstance(value, list) else {"class": kind.__qualname__, "items": items}
    return f"<{kind.__qualname__} {shown(value)}>"


def compared_fields(value: Any) -> dict[str, Any] | None:
    if dataclasses.is_dataclass(type(value)):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value) if field.compare}
    return fields_of(value)


def compared_key(key: Any) -> str:
    form = compared(key)
    if not isinstance(form, str):
        return to_sorted_text(form)
    return repr(form) if form in RESERVED_KEYS or form.startswith(MARKS_OF_KEYS) else form
