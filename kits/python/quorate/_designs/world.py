"""What a property of a design sees."""

from functools import partial
from typing import Any, NamedTuple, TypeVar

from .._sandbox import refuse
from .reads import Reads
from .role import Role
from .step import running
from .values import Values

Node = TypeVar("Node", bound=Role)


class Envelope(NamedTuple):
    """A message in flight, with the names of both nodes."""

    sender: str
    receiver: str
    message: Any


class World:
    """Copies of all nodes, also of those that are down, and of the history. `world["client1"]` is a node."""

    def __init__(self, values: Values, keys: list[str], reads: Reads, is_divided: bool) -> None:
        """If it `is_divided`, the attributes of a node are read one by one."""
        self._values = values
        # Those of the nodes, and then that of the history.
        self._keys = keys
        self._reads = reads
        self._is_divided = is_divided
        self._read: dict[int, Any] = {}

    def all(self, role: type[Node]) -> list[Node]:
        """Returns the nodes of a role."""
        return [self[name] for name in running.names(role)]

    def one(self, role: type[Node]) -> Node:
        """Returns the only node of a role."""
        nodes = self.all(role)
        return nodes[0] if len(nodes) == 1 else refuse(f"{role.__name__} has several nodes; use `world.all`")

    @property
    def history(self) -> Any:
        return self._part(len(running.nodes))

    def __getitem__(self, name: str) -> Any:
        if name not in running.nodes:
            refuse(f"there is no node {name!r}, but only {', '.join(running.nodes)}")
        return self._part(list(running.nodes).index(name))

    def _part(self, index: int) -> Any:
        if index not in self._read:
            copy = partial(self._values.copy, self._keys[index])
            if self._is_divided and index < len(running.nodes):
                self._read[index] = self._reads.node(index, copy)
            else:
                self._reads.note({"Part": index})
                self._read[index] = copy()
        return self._read[index]
