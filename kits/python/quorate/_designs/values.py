"""Keeps the states, messages and histories of a design. The program knows each only by a digest of its content."""

from collections.abc import Iterable
from typing import Any

from .. import _copies
from .._dump import ATOMS, CONSTANTS, Dump, Opaque, digest, name_of, shortened
from .._objects import is_plain
from .._sandbox import refuse
from .plain import Plain, plain

CONTAINERS = {tuple, list, dict, set, frozenset}


class Exact(Dump):
    """Also tells apart the orders of a set, classes of the same name, and the objects of global variables."""

    def __init__(self, values: "Values", sorts_sets: bool) -> None:
        super().__init__((), set())
        self.values = values
        self.sorts_sets = sorts_sets

    def key(self, value: Any) -> str:
        return digest(self.text(value).encode(errors="backslashreplace"))

    def tree(self, value: Any) -> Any:
        return shortened(self.text(value))

    def text(self, value: Any) -> str:
        kind: type = type(value)
        if kind in ATOMS or kind in CONTAINERS:
            return super().text(value)
        if kind is object or isinstance(value, CONSTANTS) or id(value) in self.values.shared:
            return self.values.identity(value, super().text(value))
        return self.values.identity(kind, name_of(kind)) + super().text(value)

    def members(self, items: Iterable[Any]) -> Iterable[str]:
        texts = []
        for item in items:
            kind: Any = type(item)
            is_copied = item is not None and is_plain(kind) and id(item) not in self.values.shared
            if is_copied and kind.__hash__ is object.__hash__:
                refuse(f"a set has a {kind.__name__}, which is hashed by its address; use a frozen dataclass")
            texts.append(self.text(item))
        return sorted(texts) if self.sorts_sets else texts


class Values:
    def __init__(self, variables: Iterable[Any]) -> None:
        """The objects among the global `variables` are never copied, because code may compare with them by `is`."""
        self.shared = {id(one): one for one in variables if is_plain(one.__class__)}
        self.copies: dict[str, bytes | Plain] = {}
        # Most values occur again and again, and their keys take long to compute.
        self.keys: dict[tuple[Plain, bool], str] = {}
        self.namesakes: dict[str, dict[int, Any]] = {}

    def identity(self, value: Any, name: str) -> str:
        namesakes = self.namesakes.setdefault(name, {})
        namesakes[id(value)] = value
        return f"<{name} {list(namesakes).index(id(value))}>"

    def key_of(self, value: Any, sorts_sets: bool = False) -> str:
        try:
            return Exact(self, sorts_sets).key(value)
        except Opaque as error:
            refuse(f"a {type(value).__name__} cannot be kept: {error}")
        except RecursionError:
            refuse(f"a {type(value).__name__} is nested too deeply")

    def keys_of_parts(self, value: Any) -> dict[str, str] | None:
        """Returns the key of each attribute of a value that was kept, or `None` if two of them share an object."""
        keys, seen = {}, {id(value)}
        for name, part in vars(value).items():
            dump = Exact(self, sorts_sets=False)
            keys[name] = dump.key(part)
            if not seen.isdisjoint(dump.seen):
                return None
            seen.update(dump.seen)
        return keys

    def keep_history(self, value: Any) -> str:
        """No node reads the history, so the order of its sets changes no step."""
        return self.keep(value, sorts_sets=True)

    def keep(self, value: Any, sorts_sets: bool = False) -> str:
        if id(value) not in self.shared and (data := plain(value)):
            if (data, sorts_sets) not in self.keys:
                self.keys[data, sorts_sets] = self.key_of(value, sorts_sets)
                self.copies.setdefault(self.keys[data, sorts_sets], data)
            return self.keys[data, sorts_sets]
        key = self.key_of(value, sorts_sets)
        if key not in self.copies:
            copy = _copies.saved(value, self.shared)
            if copy is None or _copies.loaded(copy) is None and value is not None:
                refuse(f"a {type(value).__name__} cannot be copied, perhaps because it holds a closure; keep only data")
            self.copies[key] = copy
        return key

    def copy(self, key: str) -> Any:
        saved = self.copies[key]
        return saved.copy() if isinstance(saved, Plain) else _copies.loaded(saved)
