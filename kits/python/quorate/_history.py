"""Records the operations of threads and tasks."""

import contextlib
import copy
import json
import os
import sys
import threading
import time
from collections.abc import Hashable, Iterator
from dataclasses import dataclass
from typing import Any, NoReturn


class Unknown:
    """Refuses every use, because a model that took it for a wrong answer would accuse a correct system."""

    def refuse(self, *_: object) -> NoReturn:
        raise TypeError("test for a pending operation first, by `output is quorate.UNKNOWN`, and not by `==` or `in`")

    __eq__ = __ne__ = __lt__ = __le__ = __gt__ = __ge__ = __bool__ = __getitem__ = __iter__ = __hash__ = refuse

    def __repr__(self) -> str:
        return "UNKNOWN"

    def __reduce__(self) -> str:
        return "UNKNOWN"


UNKNOWN: Any = Unknown()
"""The output of a pending operation, which may take effect at any time after its call, or never."""


@dataclass(eq=False)
class Operation:
    """A call and its return, in nanoseconds or positions. It is pending if `returned` is `None`."""

    client: Hashable
    input: Any
    output: Any
    called: int
    returned: int | None

    @property
    def is_pending(self) -> bool:
        return self.returned is None or self.output is UNKNOWN

    def line(self, **values: Any) -> str:
        """Returns a line of a history with the client and the times of this operation, and with further fields."""
        process = self.client if isinstance(self.client, int | str) else repr(self.client)
        outcome = "info" if self.is_pending else "ok"
        fields = {"process": process, "type": outcome, "invoke": self.called, "return": self.returned}
        return json.dumps(fields | values) + "\n"


class History(list[Operation]):
    """A list of operations that threads and tasks can share."""

    @contextlib.contextmanager
    def call(self, input: Any, client: Hashable = None) -> Iterator[Operation]:
        """Records the block as one operation, whose `output` it sets. An exception leaves the operation pending.

        with history.call(("get", key)) as call:
            call.output = store.get(key)
        """
        operation = Operation(current_client() if client is None else client, snapshot(input), None, now(), None)
        self.append(operation)
        yield operation
        returned = now()
        operation.output = snapshot(operation.output)
        operation.returned = returned

    def save(self, path: str | os.PathLike[str]) -> None:
        """Appends the operations to a file, for `quorate validate FILE -- MODEL`. Their values must fit into JSON."""
        lines = [
            one.line(input=one.input) if one.is_pending else one.line(input=one.input, output=one.output)
            for one in list(self)
        ]
        with open(path, "a", encoding="utf-8") as file:
            file.write("".join(lines))


now = time.perf_counter_ns


def current_client() -> str:
    with contextlib.suppress(RuntimeError):
        # Without asyncio, which is slow to import, there is no task.
        if (asyncio := sys.modules.get("asyncio")) and (task := asyncio.current_task()):
            return str(task.get_name())
    return threading.current_thread().name


def snapshot(value: Any) -> Any:
    """Copies a value that the system may change later, unless it is compared by its identity or cannot be copied."""
    with contextlib.suppress(Exception):
        if (copied := copy.deepcopy(value)) == value:
            return copied
    return value
