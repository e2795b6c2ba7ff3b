"""Copies values quickly if they have only Python's own data, such as numbers, texts, lists and dicts."""

import functools
import io
import pickle
from types import SimpleNamespace
from typing import Any, NamedTuple, NoReturn

from .._dump import CONSTANTS
from .._objects import is_plain, slots


class OnlyData(pickle.Pickler):
    """A pickler that refuses everything but Python's own data."""

    def reducer_override(self, value: Any) -> NoReturn:
        """`pickle` asks this about each value but Python's own data."""
        raise pickle.PicklingError


class Plain(NamedTuple):
    """Such a value, or an object with such attributes. Equal ones have the same contents, orders and shared parts."""

    # The class of the object, if `data` has its attributes.
    kind: type | None
    data: bytes

    def copy(self) -> Any:
        content = pickle.loads(self.data)
        if self.kind is None:
            return content
        value: Any = object.__new__(self.kind)
        object.__setattr__(value, "__dict__", content)
        return value


def plain(value: Any) -> Plain | None:
    """Returns `None` if the value has anything else."""
    kind: type = type(value)
    is_object, file = has_only_dict(kind), io.BytesIO()
    try:
        OnlyData(file).dump(vars(value) if is_object else value)
    except (pickle.PicklingError, RecursionError):
        return None
    return Plain(kind if is_object else None, file.getvalue())


@functools.cache
def has_only_dict(kind: type) -> bool:
    """Whether a new object of a class can stand for another one, given a copy of its `__dict__`."""
    is_special = issubclass(kind, (*CONSTANTS, SimpleNamespace))
    return bool(kind.__dictoffset__) and is_plain(kind) and not slots(kind) and not is_special
