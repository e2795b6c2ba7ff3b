"""Evaluates the invariants and goals of a `Server` across all servers, on the values that these have."""

import functools
import json
from collections.abc import Callable, Collection, Mapping, Set
from enum import Enum
from typing import Any

from ._compared import shown_state
from ._designs.text import own_traceback
from ._messages import Codec
from ._options import States
from ._sandbox import Refusal
from ._shown import fields_of, shown, to_text

# The field of a `state` that only `judge` gets.
UNSHOWN = "quorate-unshown"
Condition = Callable[[States], object]


class StateCodec(Codec):
    """Keeps only data. Any other object stays the text that a report shows."""

    def encode(self, value: Any) -> Any:
        if value is None or type(value) in (str, int, bool, float, bytes, tuple) or isinstance(value, Enum):
            return super().encode(value)
        if (fields := fields_of(value)) is not None:
            return {self.name_of(type(value)): self.encode_fields(fields)}
        if isinstance(value, Mapping):
            return super().encode(dict(value))
        if isinstance(value, Set):
            return super().encode(frozenset(value) if isinstance(value, frozenset) else set(value))
        is_list = isinstance(value, Collection) and not isinstance(value, str | bytes | bytearray)
        return super().encode(list(value) if is_list else shown(value))


@functools.cache
def codec_of(server: type) -> StateCodec:
    return StateCodec(server)


def with_values(server: type, state: dict[str, Any]) -> Any:
    """Returns a state as it is shown. Adds its values as a text, unless JSON has all of them."""
    form = shown_state(state)
    if all(type(name) is str and is_json(value) for name, value in state.items()) and form == state:
        return form
    return form | {UNSHOWN: to_text(codec_of(server).encode(dict(sorted(state.items(), key=lambda one: str(one[0])))))}


def is_json(value: Any) -> bool:
    """A dict is not, because the program ignores the order of keys."""
    return all(map(is_json, value)) if type(value) is list else shown(value) is value


class Judge:
    def __init__(self, server: type, names: list[str], states: States) -> None:
        self.codec = codec_of(server)
        self.down = [name for name in names if name not in states]
        self.states = states

    def values(self) -> States:
        states = self.states.items()
        return {name: self.codec.decode(json.loads(one[UNSHOWN])) if UNSHOWN in one else one for name, one in states}

    def verdict(self, name: str, condition: Condition) -> bool:
        try:
            result = condition(self.values())
        except Exception as error:
            missing = f"\n`states` lacks {', '.join(self.down)}, because it has no server that is down."
            trace = own_traceback(error) + missing * bool(self.down)
            raise Refusal(f"`{name}` has raised an exception:\n{trace}") from None
        return truth(name, result)


def truth(name: str, result: object) -> bool:
    """Refuses what is true or false whatever the states are, as after a forgotten `return` or `all`."""
    parts = result.values() if isinstance(result, Mapping) else result if isinstance(result, Collection) else ()
    has_truth = result is not None and (hasattr(result, "__bool__") or hasattr(result, "__len__"))
    if not has_truth or any(isinstance(part, bool) for part in parts):
        what = "None" if result is None else f"a {type(result).__name__}"
        raise Refusal(f"`{name}` has returned {what}; it has to return True or False")
    return bool(result)
