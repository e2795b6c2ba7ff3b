"""Reads and writes the attributes of objects, without asking the objects."""

import functools
from collections.abc import Callable
from types import MemberDescriptorType, SimpleNamespace
from typing import Any


class OfTheKit:
    """An object that a server holds, but that is no part of its state."""


@functools.cache
def slots(kind: type) -> list[str]:
    members = [item for base in kind.__mro__ if "__slots__" in vars(base) for item in vars(base).items()]
    return [name for name, member in members if isinstance(member, MemberDescriptorType)]


@functools.cache
def is_plain(kind: type) -> bool:
    """Whether the attributes are all that such an object has. A class in C can hold more."""
    if kind is SimpleNamespace:
        return True
    # Compares with a class that has the same attributes, and nothing else.
    extras = ["__dict__"] * bool(kind.__dictoffset__) + ["__weakref__"] * bool(kind.__weakrefoffset__)
    twin = type("Twin", (), {"__slots__": slots(kind) + extras})
    return kind is not object and not kind.__itemsize__ and kind.__basicsize__ <= twin.__basicsize__


def attributes(value: Any) -> dict[str, Any]:
    kind: type = type(value)
    fields: dict[str, Any] = vars(value) if kind.__dictoffset__ else {}
    if names := slots(kind):
        return fields | {name: getattr(value, name) for name in names if hasattr(value, name)}
    return fields


def blank(kind: type) -> Any:
    return SimpleNamespace() if kind is SimpleNamespace else object.__new__(kind)


def fill(value: Any, fields: dict[str, Any]) -> Any:
    kind: type = type(value)
    if kind.__dictoffset__ and not slots(kind):
        vars(value).update(fields)
    else:
        for name, field in fields.items():
            object.__setattr__(value, name, field)
    return value


def classes_in(is_wanted: Callable[[str], bool]) -> list[type]:
    """Returns the classes of some modules, also those that a function has made."""
    found: dict[int, type] = {}
    waiting: list[type] = [object]
    while waiting:
        children: list[type] = type.__subclasses__(waiting.pop())
        new = {id(one): one for one in children if id(one) not in found}
        found |= new
        waiting += new.values()
    return [one for one in found.values() if is_wanted(str(getattr(one, "__module__", "")))]
