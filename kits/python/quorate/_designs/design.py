"""What a design declares: its roles, faults, bounds, properties and bugs."""

import inspect
import os
import re
import sys
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any, Literal, TypeVar, cast

from .._process import cleaning_up_at_sigterm, run_to_end
from .._program import conclude, program
from .bounds import Bound
from .handlers import MOST_EVENTS, actions_of, atomic_methods, require_number
from .role import Role
from .step import Bug, running
from .text import title
from .world import Envelope, World

__tracebackhide__ = True

Class = TypeVar("Class", bound=type[Role])
Condition = TypeVar("Condition", bound=Callable[[World], bool] | Callable[[World, list[Envelope]], bool])
MOST_OF_A_ROLE = 9


@dataclass(frozen=True)
class Cast:
    """A role with its nodes."""

    kind: type[Role]
    name: str
    count: int | None
    crash: str
    disk: tuple[str, ...]


class Design:
    """Roles and properties, for `quorate check design.py`.

    A run has at most so many `crashes` of the roles that can crash, by default one, `losses` of messages, and
    `duplicates`. Unless they are `ordered`, messages overtake each other. A timer may take `drift` percent longer on
    one clock than on another. `history` is the first value of `Role.history`. `ignored` has the kinds of messages that
    are meant to have no effect.
    """

    def __init__(
        self,
        *,
        crashes: int | None = None,
        losses: int = 0,
        duplicates: int = 0,
        ordered: bool = False,
        drift: int | None = None,
        history: Any = None,
        ignored: Sequence[Any] = (),
    ) -> None:
        self._faults = {"crashes": crashes, "losses": losses, "duplicates": duplicates, "drift": drift}
        for name, number in self._faults.items():
            if number is not None or name in ("losses", "duplicates"):
                require_number(name, number, 0, MOST_EVENTS)
        if isinstance(ignored, str):
            raise TypeError("`ignored` has to be a list of kinds of messages")
        self._ignored = [kind.__name__ if isinstance(kind, type) else title(kind)[0] for kind in ignored]
        if isinstance(history, type):
            raise TypeError(f"`history` has to be a value, such as `{history.__name__}()`")
        self._is_ordered = bool(ordered)
        self._history = history
        self._casts: list[Cast] = []
        self._properties: list[tuple[str, Callable[..., bool]]] = []
        self._bounds: list[Bound] = []
        self._bugs: list[Bug] = []
        self._file = os.path.abspath(sys._getframe(1).f_code.co_filename)

    def role(
        self,
        *,
        count: int | None = None,
        crash: Literal["never", "restarts", "stays down"] = "never",
        disk: Sequence[str] = (),
    ) -> Callable[[Class], Class]:
        """Adds a node of a class, or `count` numbered ones. A crash keeps the attributes that `disk` names."""
        if count is not None:
            require_number("count", count, 1, MOST_OF_A_ROLE)
        if crash not in ("never", "restarts", "stays down"):
            raise ValueError(f'`crash` has to be "never", "restarts" or "stays down", and not {crash!r}')
        if isinstance(disk, str):
            raise TypeError("`disk` has to be a list of names")
        if disk and crash == "never":
            raise ValueError('a role with a `disk` has to be able to crash; add `crash="restarts"`, or remove the disk')

        def add(kind: Class) -> Class:
            validate_role(kind)
            name = re.sub(r"(?<=[a-z0-9])(?=[A-Z])", "_", kind.__name__).lower()
            self._casts.append(Cast(kind, name, count, crash, tuple(disk)))
            return kind

        return add

    def invariant(self, condition: Condition) -> Condition:
        """Adds a function that has to be true in every state. A second parameter gets the messages in flight."""
        self._properties.append(("invariant", condition))
        return condition

    def sometimes(self, condition: Condition) -> Condition:
        """Adds a function that has to be true in some state, or else a pass would say too little."""
        self._properties.append(("sometimes", condition))
        return condition

    def goal(self, condition: Condition) -> Condition:
        """Adds a function that deliveries, restarts and fair actions can still make true, from every state."""
        self._properties.append(("goal", condition))
        return condition

    def bound(self, name: str, default: int, summary: str = "a bound of the design") -> int:
        """Returns a number that `--set NAME=VALUE` changes. It has a value only within methods and properties."""
        if not re.fullmatch(r"[a-z][a-z0-9_-]*", name):
            raise ValueError(f'a bound needs a name in lower case, such as "terms", and not {name!r}')
        require_number(name, default, 0, MOST_EVENTS)
        self._bounds.append(Bound(name, default, str(summary)))
        return cast(int, self._bounds[-1])

    def bug(self, name: str, summary: str) -> Bug:
        """Returns a value that is true only under `--bug NAME`, to keep a mistake beside its repair."""
        self._bugs.append(Bug(str(name), str(summary)))
        return self._bugs[-1]

    def check(self, *options: str) -> str:
        """Runs `quorate check` on this design's file. Returns the report of a pass, and raises any other."""
        if running.is_loading:
            return ""
        own = {"QUORATE_PYTHON": sys.executable, "PYTHONPATH": os.pathsep.join(sys.path)}
        with cleaning_up_at_sigterm():
            code, report = run_to_end([program(), "check", os.path.relpath(self._file), *options], os.environ | own)
        return conclude(code, report)


def validate_role(kind: Any) -> None:
    """Raises `TypeError` for a mistake that would look like a failure of a node, or like a step without effect."""
    if not (isinstance(kind, type) and issubclass(kind, Role)):
        raise TypeError(f"{kind!r} is no subclass of quorate.Role")
    if getattr(kind, "__slots__", ()):
        raise TypeError("a role cannot have slots")
    actions = actions_of(kind)
    handlers = {"__init__": 0, "start": 0, "receive": 2} | dict.fromkeys(actions, 0)
    for name in sorted(atomic_methods(kind) - set(handlers)):
        raise TypeError(f"`{kind.__name__}.{name}` is no handler, so it cannot be `atomic`; mark those that call it")
    for name, count in handlers.items():
        method = getattr(kind, name)
        if inspect.iscoroutinefunction(method) or inspect.isgeneratorfunction(method):
            raise TypeError(f"`{kind.__name__}.{name}` is one step, so it can neither await nor yield")
        if name in actions and actions[name].is_timed:
            continue
        try:
            inspect.signature(method).bind(kind, *range(count))
        except TypeError:
            raise TypeError(f"`{kind.__name__}.{name}` has to take {count} arguments beside self") from None
