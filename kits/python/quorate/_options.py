"""What a user can say about the servers, beside their class."""

from collections.abc import Callable, Collection, Mapping
from difflib import get_close_matches
from typing import Any, Literal, TypedDict

States = dict[str, dict[str, Any]]
"""What each running server shows, by its name."""


class Options(TypedDict, total=False):
    """The keyword arguments that `check`, `simulate` and `serve` share."""

    servers: int
    """The size of the cluster. Without it, `check` has three servers, and `simulate` draws up to five."""
    bounds: Mapping[str, int]
    """Bounds such as `{"crashes": 0}`."""
    ordered: bool
    """Whether messages between two servers keep their order, as with TCP."""
    several_leaders: bool
    """Whether a term may have several leaders."""
    at_most_once: bool
    """Whether a command that is applied twice is a violation, and not only a remark."""
    recovers_with: Literal["majority", "all"]
    """Which servers have to be up for progress. By default, a majority if they show the fields of Raft."""
    events: Mapping[str, int]
    """Methods that can be called at any moment, each with its bound: `{"snapshot": 1}`."""
    invariants: Mapping[str, Callable[[States], object]]
    """What must always be true across servers."""
    goals: Mapping[str, Callable[[States], object]]
    """What must become true once the faults have ended."""
    values: Literal["python"]
    """Has no effect: `invariants` and `goals` always get the values that the servers have."""
    syncs: bool
    """Whether a crash, also within a step, loses what was put into `disk` after the last `sync()`."""
    poll_interval: float
    """Seconds between calls of `poll`, for a `Server` that reads the clock."""
    tick: float
    """Lets all clocks run in steps of so many seconds, within 10% of each other. Reads under a lease need that."""
    ignore: Collection[str]
    """Names of attributes and global variables that influence no step, such as statistics; or "clock" or "random"."""
    tolerate: tuple[type[Exception], ...]
    """Exceptions that the real server survives, and that are no violation."""


def validate(options: Options) -> None:
    known = list(Options.__annotations__)
    for name in options:
        if name not in known:
            choices = get_close_matches(name, known, 1) or known
            raise TypeError(f"there is no option `{name}`; did you mean {' or '.join(choices)}?")
    for name in ("bounds", "events", "invariants", "goals"):
        if not isinstance(options.get(name, {}), Mapping):
            raise TypeError(f"`{name}` has to be a dict by names")
    if options.get("values", "python") != "python":
        raise ValueError('invariants get the values of Python; remove `values`, and write `Lock.HELD` for `"HELD"`')
    if isinstance(options.get("ignore"), str):
        raise TypeError("`ignore` has to be a list of names")
    if min(options.get("poll_interval", 1), options.get("tick", 1)) <= 0:
        raise ValueError("`poll_interval` and `tick` have to be above 0")
