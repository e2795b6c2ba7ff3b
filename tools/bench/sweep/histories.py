"""Writes a correct history of any built-in object: `histories.py OBJECT OPERATIONS [PERCENT_UNKNOWN [VALUES]]`."""

import heapq
import json
import random
import sys
from collections import deque
from collections.abc import Callable, Iterator
from typing import Any

Line = dict[str, Any]
CLIENTS = 8
# The mean time from a call to its effect, and from there to its return.
LATENCY = 300
# Slightly more puts than takes, so that a collection grows.
PUTS = 0.52
# A read of a whole log or set is long, so a history has only this many.
WHOLE_READS = 10


class Objects:
    """Each public method executes a random operation on one object. `value` is the next one to write."""

    def __init__(self, chance: random.Random, operations: int) -> None:
        self._chance, self._operations, self._count = chance, operations, 0
        self._value = 0
        self._elements: deque[int] = deque()
        self._heap: list[int] = []
        self._members: set[int] = set()

    def register(self, value: int) -> Line:
        if self._chance.random() < 0.5:
            return {"f": "read", "result": self._value}
        self._value = value
        return {"f": "write", "value": value}

    def cas_register(self, value: int) -> Line:
        if self._chance.random() < 2 / 3:
            return self.register(value)
        before, self._value = self._value, value
        return {"f": "cas", "value": [before, value]}

    def counter(self, value: int) -> Line:
        if self._chance.random() < 0.5:
            return {"f": "read", "result": self._value}
        self._value += 1 + value % 5
        return {"f": "add", "value": 1 + value % 5}

    def set(self, value: int) -> Line:
        element, function = value % 200, self._chance.choice(["add", "remove", "contains"])
        is_there = element in self._members
        if function != "contains":
            (self._members.add if function == "add" else self._members.discard)(element)
        return {"f": function, "value": element, "result": is_there != (function == "add")}

    def growing_set(self, value: int) -> Line:
        return self._grow({"f": "add", "value": value})

    def log(self, value: int) -> Line:
        return self._grow({"f": "append", "value": value, "result": len(self._elements)})

    def queue(self, value: int) -> Line:
        return self._move(value, ("enqueue", "dequeue"), self._elements.popleft)

    def stack(self, value: int) -> Line:
        return self._move(value, ("push", "pop"), self._elements.pop)

    def priority_queue(self, value: int) -> Line:
        if self._chance.random() < PUTS:
            heapq.heappush(self._heap, value)
            return {"f": "insert", "value": value}
        return {"f": "delete-min", "result": heapq.heappop(self._heap) if self._heap else None}

    def _grow(self, addition: Line) -> Line:
        self._count += 1
        if self._count % (self._operations // WHOLE_READS) == 0:
            return {"f": "read", "result": list(self._elements)}
        self._elements.append(addition["value"])
        return addition

    def _move(self, value: int, functions: tuple[str, str], take: Callable[[], int]) -> Line:
        if self._chance.random() < PUTS:
            self._elements.append(value)
            return {"f": functions[0], "value": value}
        return {"f": functions[1], "result": take() if self._elements else None}


NAMES = [name.replace("_", "-") for name in vars(Objects) if not name.startswith("_")]


def history(name: str, operations: int, unknown: int = 0, values: int = 0, seed: int = 0) -> Iterator[Line]:
    """Without a number of `values`, all are distinct."""
    chance = random.Random(seed)
    execute = getattr(Objects(chance, operations), name.replace("-", "_"))
    written = range(1, (values or operations) + 1)

    def later(time: int) -> int:
        return time + 1 + int(chance.expovariate(1 / LATENCY))

    # The time of each client's next effect, that of its call, and its process.
    waiting = sorted((later(0), 0, process) for process in range(CLIENTS))
    for index, value in enumerate(
        chance.choices(written, k=operations) if values else chance.sample(written, operations)
    ):
        effect, call, process = heapq.heappop(waiting)
        line = {"process": process, "type": "ok", "invoke": call, "return": later(effect), **execute(value)}
        if chance.randrange(100) < unknown:
            line.pop("result", None)
            line["type"], process = "info", CLIENTS + index
        yield line
        heapq.heappush(waiting, (later(line["return"] + 1), line["return"] + 1, process))


if __name__ == "__main__":
    sys.stdout.writelines(json.dumps(line) + "\n" for line in history(sys.argv[1], *map(int, sys.argv[2:])))
