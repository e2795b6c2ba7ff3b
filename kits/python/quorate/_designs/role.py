"""The class from which the roles of a design derive."""

from collections.abc import Callable, Iterable, Set
from typing import TYPE_CHECKING, Any, TypeVar

from .._sandbox import refuse
from .history import recorder
from .step import running
from .text import title, written
from .timers import TIMERS, Seconds, microseconds, set_running, timer_of

Option = TypeVar("Option")

# The kit's own attributes in a node.
OWN = ("_quorate_name", "_quorate_is_up", TIMERS)
# Only a stand-in for a node has this attribute: a function that brings in another attribute before it is read.
FETCH = "_quorate_fetch"
# The properties and methods that a node gets from the kit.
RESERVED = ("name", "is_up", "history", "names", "start", "receive", "send", "choose")


class Role:
    """The code of a kind of node. All its attributes are its state, and only a crash can interrupt a handler."""

    _quorate_name: str
    _quorate_is_up: bool

    @property
    def name(self) -> str:
        """Such as "store", or "client1" in a role with a `count`."""
        return self._quorate_name

    @property
    def is_up(self) -> bool:
        """False between a crash and the restart. The node then has only the attributes of its `disk`."""
        return self._quorate_is_up

    @property
    def history(self) -> Any:
        """The design's history, which a node can change, but not read: `self.history.append(value)`."""
        return recorder(())

    @classmethod
    def names(cls) -> list[str]:
        """Returns the names of all nodes of this role."""
        return running.names(cls)

    def start(self) -> None:
        """Runs after `__init__`. In a restart, the attributes of the `disk` have their old values by then."""

    def receive(self, sender: str, message: Any, /) -> None:
        """Handles a message."""
        refuse(f"{sender} sends {written(message)} to {self.name}, which has no method `receive`")

    def send(self, to: str | Iterable[str], message: Any) -> None:
        """Sends a copy of any value to a node, or to several."""
        step, names = running.require_step("send"), list(running.nodes)
        key = step.values.keep(message)
        receivers = list(to) if isinstance(to, Iterable) and not isinstance(to, str) else [to]
        for name in receivers:
            if name not in names:
                refuse(f"a message is sent to {name!r}, but the nodes are {', '.join(names)}")
        if step.crash_points and receivers:
            _, text = title(message)
            texts = [f"{text} to {name}" for name in receivers]
            step.crash_points.note_messages(texts, len(step.sent), len(step.recorded), ", ".join(step.chosen))
        step.sent += [(names.index(name), key) for name in receivers]

    def start_timer(self, seconds: Seconds, method: Callable[..., object], /, *arguments: Any) -> None:
        """Calls a `@timer` of this node after so many seconds of its clock, or at any time within a pair of them.

        Each method has one timer for the same `arguments`, which begins again if it is running.
        """
        step = running.require_step("start_timer")
        timer = timer_of(self, method, arguments, step.values)
        step.started[timer] = microseconds(seconds)
        set_running(self, timer, True)

    def cancel_timer(self, method: Callable[..., object], /, *arguments: Any) -> None:
        """Stops the timer of this method and these arguments, if it is running."""
        step = running.require_step("cancel_timer")
        timer = timer_of(self, method, arguments, step.values)
        step.started.pop(timer, None)
        set_running(self, timer, False)

    def choose(self, options: Iterable[Option]) -> Option:
        """Returns one of the options. A search tries each."""
        listed = sorted(options, key=written) if isinstance(options, Set) else list(options)
        option: Option = running.require_step("choose").choose(listed)
        return option

    # A type checker would accept any misspelt attribute if it saw these.
    if not TYPE_CHECKING:

        def __setattr__(self, name, value):
            if name in RESERVED:
                refuse(f"`self.{name}` belongs to the kit, and cannot be assigned")
            super().__setattr__(name, value)

        def __getattribute__(self, name):
            fields = object.__getattribute__(self, "__dict__")
            if FETCH in fields:
                fields[FETCH](name)
            is_lost = name not in fields and fields.get("_quorate_is_up") is False and is_variable(type(self), name)
            if is_lost:
                raise AttributeError(f"{self.name} is down, and `{name}` is not on its disk; test `is_up` first")
            return object.__getattribute__(self, name)


def is_variable(role: type, name: str) -> bool:
    """Whether a node would have this attribute itself. The class may have a default, as a dataclass does."""
    return not hasattr(role, name) or name in getattr(role, "__dataclass_fields__", ())


def state_of(node: Role) -> dict[str, Any]:
    return {name: value for name, value in vars(node).items() if name not in OWN}
