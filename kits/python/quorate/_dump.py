"""Writes down all that an object reaches, so that equal dumps mean equal states."""

import functools
import hashlib
import itertools
import logging
import re
import threading
import types
import weakref
from collections.abc import Collection, Iterable
from enum import Enum
from typing import Any

from ._objects import OfTheKit, attributes, is_plain

NUMBERS = {int, bool, float, complex, range, type(None)}
SHORT_ATOMS = NUMBERS | {str}
ATOMS = SHORT_ATOMS | {bytes}
# What no step changes. `Shared` watches the variables of classes and modules.
CONSTANTS = (type, types.ModuleType, logging.Logger, Enum, re.Pattern)
LOCKS = (type(threading.Lock()), type(threading.RLock()))
LONGEST_TEXT = 300


class Opaque(Exception):
    """An object whose state cannot be read, such as a generator or an open file."""

    def __init__(self, kind: type) -> None:
        self.kind = kind
        self.path: list[str] = []

    def __str__(self) -> str:
        return f"`{'.'.join(['self', *self.path])}` holds a {self.kind.__name__}, whose state cannot be read"


class Dump:
    """One walk over objects. The order of dicts counts, and so does which objects are one and the same."""

    def __init__(self, ignored: Collection[str], kinds: set[type]) -> None:
        self.ignored = frozenset(ignored)
        # Collects the classes that occur.
        self.kinds = kinds
        # Holds each object, so that no other gets its id.
        self.seen: dict[int, tuple[int, Any]] = {}

    def tree(self, value: Any) -> Any:
        """Returns objects as dicts, so that a report can name the attribute that has too many values."""
        kind: type = type(value)
        if kind in ATOMS or not has_only_attributes(kind) or id(value) in self.seen:
            return shortened(self.text(value))
        self.seen[id(value)] = (len(self.seen), value)
        return self.fields(value)

    def fields(self, value: Any) -> dict[str, Any]:
        kind: type = type(value)
        self.kinds.add(kind)
        tree = {"class": name_of(kind)}
        fields = attributes(value)
        for name in kept(tuple(fields), self.ignored):
            field = fields[name]
            try:
                tree[name] = repr(field) if type(field) in NUMBERS else self.tree(field)
            except Opaque as error:
                error.path.insert(0, name)
                raise
        return tree

    def text(self, value: Any) -> str:
        kind: type = type(value)
        if kind in ATOMS:
            return digest(value) if kind is bytes and len(value) > LONGEST_TEXT else repr(value)
        if kind is tuple:
            return f"({', '.join(map(self.text, value))})"
        if kind is types.MethodType:
            return self.method(value)
        if is_immutable(kind):
            return self.immutable(value)
        if id(value) in self.seen:
            return f"<object {self.seen[id(value)][0]}>"
        self.seen[id(value)] = (len(self.seen), value)
        if kind is list and is_flat(value) or kind is dict and is_flat(value) and is_flat(value.values()):
            return repr(value)
        if kind is list:
            return f"[{', '.join(map(self.text, value))}]"
        if kind is dict:
            return f"{{{', '.join([f'{self.text(key)}: {self.text(item)}' for key, item in value.items()])}}}"
        if kind is set:
            return f"set({', '.join(self.members(value))})"
        return str(self.fields(value)) if is_plain(kind) else name_of(kind) + self.text(parts(value))

    def members(self, items: Iterable[Any]) -> Iterable[str]:
        return sorted(map(self.text, items))

    def method(self, value: Any) -> str:
        kind: type = type(value.__self__)
        return f"{methods(kind).get(id(value.__func__)) or self.text(value.__func__)} of {self.text(value.__self__)}"

    def immutable(self, value: Any) -> str:
        if isinstance(value, CONSTANTS):
            return repr(value)
        if isinstance(value, OfTheKit):
            return "<kit>"
        if isinstance(value, frozenset):
            return f"frozenset({', '.join(self.members(value))})"
        return type(value).__name__ + self.text(tuple(value)) if isinstance(value, tuple) else str(self.fields(value))


def is_flat(items: Iterable[Any]) -> bool:
    return SHORT_ATOMS.issuperset(map(type, items))


@functools.cache
def methods(kind: type) -> dict[int, str]:
    """Names the functions of a class by their ids."""
    members = [(base, *item) for base in kind.__mro__ for item in vars(base).items()]
    return {id(one): f"{base.__name__}.{name}" for base, name, one in members if isinstance(one, types.FunctionType)}


def parts(value: Any) -> tuple[Any, ...]:
    """Returns what an object of a class in C consists of."""
    if isinstance(value, types.FunctionType):
        code = value.__code__
        if value.__module__ == "quorate._patches":
            return (value.__name__,)
        identity = (value.__module__, value.__qualname__, code.co_firstlineno, code.co_code, code.co_names)
        constants = [one for one in code.co_consts if type(one) in ATOMS]
        return identity, constants, value.__closure__, value.__defaults__, value.__kwdefaults__, dict(vars(value))
    if isinstance(value, types.CellType):
        return () if value == types.CellType() else (value.cell_contents,)
    if isinstance(value, LOCKS):
        return (is_locked(value),)
    if isinstance(value, weakref.ref):
        return (value(),)
    if isinstance(value, itertools.count):
        return (repr(value),)
    fields = dict(attributes(value))  # Comes first, because it creates the dict that the recipe may have.
    try:
        recipe = value.__reduce_ex__(4)
    except Exception:
        raise Opaque(type(value)) from None
    if isinstance(recipe, str):
        return (recipe,)
    return *recipe[1:3], *(list(items or ()) for items in recipe[3:5]), fields


def is_locked(lock: Any) -> bool:
    return repr(lock).startswith("<locked")


@functools.cache
def is_immutable(kind: type) -> bool:
    """Whether an equal copy of such a value is as good as the original."""
    if parameters := getattr(kind, "__dataclass_params__", None):
        return bool(parameters.frozen and parameters.eq and is_plain(kind))
    return issubclass(kind, (*CONSTANTS, OfTheKit)) or issubclass(kind, tuple | frozenset) and not kind.__dictoffset__


@functools.cache
def has_only_attributes(kind: type) -> bool:
    return is_plain(kind) and not is_immutable(kind)


@functools.lru_cache(maxsize=1024)
def kept(names: tuple[str, ...], ignored: frozenset[str]) -> list[str]:
    """Sorts the names that are not ignored. `__x` stands for `_Class__x`."""
    private = tuple(name for name in ignored if name.startswith("__"))
    return sorted(name for name in names if name not in ignored and not name.endswith(private))


@functools.cache
def name_of(kind: type) -> str:
    return f"{kind.__module__}.{kind.__qualname__}"


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()[:32]


def shortened(text: str) -> str:
    return text if len(text) <= LONGEST_TEXT else f"{text[:40]}... {digest(text.encode(errors='backslashreplace'))}"
