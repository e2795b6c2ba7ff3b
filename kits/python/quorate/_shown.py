"""Writes what a server shows as JSON. Unlike a message, it need not be read back."""

import dataclasses
import functools
import json
import math
from collections.abc import Collection, Mapping, Set
from enum import Enum
from typing import Any

from ._messages import LARGEST_EXACT

to_text = json.JSONEncoder(separators=(",", ":"), check_circular=False).encode


def shown(value: Any) -> Any:
    kind: type = type(value)
    if kind is str or kind is bool or value is None:
        return value
    if kind is int:
        return value if abs(value) < LARGEST_EXACT else str(value)
    if kind is list or kind is tuple:
        return list(map(shown, value))
    if kind is dict or isinstance(value, Mapping):
        return {key if type(key) is str else key_of(key): shown(item) for key, item in value.items()}
    if isinstance(value, Enum):
        return value.name
    if isinstance(value, str | int | float):
        return str(value) if isinstance(value, float) and not math.isfinite(value) else value
    if isinstance(value, bytes | bytearray):
        return repr(bytes(value))
    if isinstance(value, Set):
        return sorted(map(shown, value), key=repr)
    if (fields := fields_of(value)) is not None:
        return shown({"class": kind.__name__} | fields)
    if isinstance(value, Collection):
        return [shown(item) for item in value]
    if " at 0x" in str(value):
        raise TypeError(f"a {kind.__name__} cannot be shown; let the method `state` return plain values")
    return str(value)


def key_of(key: Any) -> str:
    return str(shown(key))


@functools.cache
def field_names(kind: type) -> tuple[str, ...] | None:
    if dataclasses.is_dataclass(kind):
        return tuple(field.name for field in dataclasses.fields(kind))
    return getattr(kind, "_fields", None) if issubclass(kind, tuple) else None


def fields_of(value: Any) -> dict[str, Any] | None:
    """Returns `None` for any other value than a dataclass or a named tuple."""
    kind: type = type(value)
    names = None if isinstance(value, Enum) else field_names(kind)
    return None if names is None else {name: getattr(value, name) for name in names}
