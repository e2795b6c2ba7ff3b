"""Answers the program's requests with a user's model. The states stay here, and numbers stand for them."""

import contextlib
import json
import traceback
from collections import Counter
from collections.abc import Hashable, Iterable, Sequence
from typing import IO, Any

from ._frozen import frozen
from ._history import UNKNOWN

LONGEST_TEXT = 10_000
MOST_ORDERS = 200
Fields = dict[str, Any]


class ModelError(Exception):
    """The model breaks a rule, and no traceback would help."""


class Numbered:
    """Distinct values, each with what it was when it came."""

    def __init__(self, dict_order: bool | None = True) -> None:
        """With `None`, nobody has said whether the order of a dict matters, so it counts while that is cheap."""
        self.dict_order = dict_order is not False
        self.orders: Counter[int] | None = Counter() if dict_order is None else None
        self.values: list[tuple[Any, Hashable]] = []
        self.numbers: dict[Hashable, int] = {}

    def number(self, value: Any) -> int:
        content = frozen(value, self.dict_order)
        number = self.numbers.setdefault(content, len(self.values))
        if number == len(self.values):
            self.values.append((value, content))
            if self.orders is not None and content is not value:
                self.orders[alike := hash(frozen(value, dict_order=False))] += 1
                if self.orders[alike] > MOST_ORDERS:
                    raise ModelError(
                        "many states differ only in the order of a dict, which makes the search slow. Give the model "
                        "`dict_order = False` if no step depends on that order, and otherwise `dict_order = True`"
                    )
        return number


class Answerer:
    def __init__(self, model: Any, calls: Sequence[tuple[Any, Hashable]] | None = None) -> None:
        """`calls` has the inputs and outputs of a history in memory. Those of a file come with the requests."""
        self.model = model() if isinstance(model, type) else model
        if not hasattr(self.model, "initial") or not hasattr(self.model, "step"):
            raise TypeError("a model needs `initial` and `step(state, input, output)`")
        self.calls = calls
        self.states = Numbered(getattr(self.model, "dict_order", None))
        self.keys: dict[Hashable, Any] = {}

    def answer_all(self, requests: Iterable[bytes], answers: IO[bytes]) -> None:
        verbs = {
            "begin": self.begin,
            "operation": self.introduce,
            "step": self.step,
            "describe": self.describe,
            "original": self.original,
        }
        for line in requests:
            try:
                request = json.loads(line.decode())
                answer = verbs[request["do"]](request) if request["do"] in verbs else {}
            except ModelError as error:
                answer = {"error": printable(str(error))}
            except BaseException as error:
                frames = traceback.extract_tb(error.__traceback__)
                own = traceback.format_list([frame for frame in frames if frame.filename != __file__])
                answer = {"error": printable("".join([*traceback.format_exception_only(error), *own]).rstrip())}
            answers.write(json.dumps(answer).encode() + b"\n")
            answers.flush()

    def begin(self, _: Fields) -> Fields:
        initial = self.model.initial() if callable(self.model.initial) else self.model.initial
        return {"state": self.states.number(initial), "pending": True, "failed": hasattr(self.model, "failed")}

    def introduce(self, request: Fields) -> Fields:
        (input, output), _ = self.call(request)
        answer: Fields = {"key": self.key_name(self.model.key(input))} if hasattr(self.model, "key") else {}
        if hasattr(self.model, "describe"):
            answer["text"] = printable(self.model.describe(input, output))
        elif self.calls is not None:
            answer["text"] = printable(repr(input) if output is UNKNOWN else f"{input!r} → {output!r}")
        return answer

    def step(self, request: Fields) -> Fields:
        state, old_state = self.states.values[request["state"]]
        call, old_call = self.call(request)
        result = (self.model.failed(state, *call), state) if request.get("failed") else self.model.step(state, *call)
        if frozen(state, self.states.dict_order) != old_state:
            raise ModelError(f"`step` has changed its state, to {state!r}; it has to return a changed copy")
        if frozen(call) != old_call:
            raise ModelError("`step` has changed its input or its output; it has to copy them first")
        if not (isinstance(result, tuple) and len(result) == 2 and isinstance(result[0], bool)):
            raise ModelError(f"`step` has to return True or False, and the next state, but returned {result!r}")
        is_allowed, after = result
        if not is_allowed:
            return {"ok": False}
        number: int = request["state"] if after is state else self.states.number(after)
        earlier = int(request.get("earlier", number))
        if earlier != number and (first := self.states.values[earlier][0]) != after:
            raise ModelError(
                f"the same step has led to {first!r}, and then to {after!r}. It has to be deterministic, "
                "and the classes in a state need `__eq__`, as dataclasses have"
            )
        return {"ok": True, "state": earlier}

    def describe(self, request: Fields) -> Fields:
        return {"text": printable(repr(self.states.values[request["state"]][0]))}

    def original(self, request: Fields) -> Fields:
        if self.calls is None:
            return {}
        (input, output), _ = self.call(request)
        return {"original": {"input": for_json(input), "output": None if output is UNKNOWN else for_json(output)}}

    def call(self, request: Fields) -> tuple[Any, Hashable]:
        if self.calls is not None:
            return self.calls[int(request["input"])]
        call = request["input"], request.get("output", UNKNOWN)
        return call, frozen(call)

    def key_name(self, key: Any) -> Any:
        """Gives equal keys, and only those, the same name in JSON."""
        if key not in self.keys:
            is_plain = key is None or type(key) is int or type(key) is str and printable(key) == key
            self.keys[key] = key if is_plain else [len(self.keys), printable(repr(key))]
        return self.keys[key]


def printable(text: str) -> str:
    return text[:LONGEST_TEXT].encode(errors="backslashreplace").decode()


def for_json(value: Any) -> Any:
    """Returns a value as JSON has it, or its `repr` if it has no such form or is too long for an answer."""
    with contextlib.suppress(TypeError, ValueError, RecursionError):
        if len(json.dumps(value, allow_nan=False, ensure_ascii=False).encode()) <= LONGEST_TEXT:
            return value
    return printable(repr(value))
