"""Stand-ins that get their content only when a property reads it, so that its result cannot depend on anything else."""

from collections import UserList
from collections.abc import Callable
from typing import Any

from .role import FETCH, Role
from .step import running
from .values import Values


class Reads:
    """The places that one evaluation of a property has read, in the form of `harness/designs/src/verdicts.rs`."""

    def __init__(self) -> None:
        self.all: list[Any] = []

    def note(self, read: Any) -> None:
        if read not in self.all:
            self.all.append(read)

    def node(self, index: int, copy: Callable[[], Role]) -> Role:
        """Returns a node without attributes, which takes each from a `copy` at its first use."""
        node: Role = object.__new__(list(running.nodes.values())[index])
        fields, left = vars(node), {}
        fetched: set[str] = set()

        def fetch(name: str) -> None:
            if name in fetched or name == "__class__":
                return
            if not fetched:
                left.update(vars(copy()))
            fetched.add(name)
            if name.startswith("__"):  # `__dict__` and `__reduce_ex__`, for example, show all attributes.
                self.note({"Part": index})
                del fields[FETCH]
                whole = left | fields
                fields.clear()
                fields.update(whole)
                return
            self.note({"Attribute": (index, name)})
            if name in left:
                fields.setdefault(name, left[name])
            else:  # The error for a missing attribute depends on this one.
                fetch("_quorate_is_up")

        fields[FETCH] = fetch
        return node


class Messages(UserList[Any]):
    """The messages in flight. All methods of the base class reach them through `data`."""

    def __init__(self, reads: Reads, copy: Callable[[], list[Any]]) -> None:
        self._reads, self._copy = reads, copy

    def __getattr__(self, name: str) -> Any:
        if name != "data":
            raise AttributeError(name)
        self._reads.note("Messages")
        self.data = self._copy()
        return self.data

    @property  # type: ignore[misc]
    def __class__(self) -> type:
        return list


def attribute_keys(values: Values, node: Role) -> dict[str, str] | None:
    """Returns the key of each attribute, or `None` if a stand-in could behave otherwise than the node."""
    kind = type(node)
    if (
        kind is not running.nodes.get(vars(node).get("_quorate_name", ""))
        or kind.__getattribute__ is not Role.__getattribute__
    ):
        return None
    return values.keys_of_parts(node)
