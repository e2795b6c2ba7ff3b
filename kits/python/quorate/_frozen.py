"""Makes any value hashable, so that equal states are found and changes are noticed."""

from collections import Counter, defaultdict
from collections.abc import Hashable
from enum import Enum
from types import BuiltinFunctionType, FunctionType, ModuleType
from typing import Any

PLAIN = {int, str, bytes, type(None)}


def frozen(value: Any, dict_order: bool = True, within: tuple[int, ...] = ()) -> Hashable:
    """Tells apart what `==` does not, but a model could: 1 and True, or with `dict_order` the orders of a dict."""
    kind: Any = type(value)
    if kind in PLAIN:
        return value  # type: ignore[no-any-return]
    if kind is bool or kind is float:
        return kind, repr(value)
    if id(value) in within:
        return "cycle", within.index(id(value))
    within = (*within, id(value))
    if kind is tuple or kind is list:
        return kind, *[one if type(one) in PLAIN else frozen(one, dict_order, within) for one in value]
    if kind in (dict, defaultdict, Counter):
        items = [(frozen(key, dict_order, within), frozen(one, dict_order, within)) for key, one in value.items()]
        return kind, tuple(items) if dict_order else frozenset(items)
    if kind is set or kind is frozenset:
        return kind, frozenset(frozen(one, dict_order, within) for one in value)
    if isinstance(value, type | Enum | FunctionType | BuiltinFunctionType | ModuleType):
        return kind, value
    identity = id(value) if kind.__eq__ is object.__eq__ else None
    try:
        parts = value.__reduce_ex__(4)
    except TypeError:
        return kind, id(value)
    if isinstance(parts, str):
        return kind, parts
    # After the constructor come its arguments, the attributes, and iterators over items.
    return kind, identity, frozen([*parts[1:3], *(list(items or ()) for items in parts[3:5])], dict_order, within)
