"""The answer to `begin`, which follows from a server's class and the options."""

import inspect
from typing import Any

from ._options import Options, validate
from ._server import AsyncServer, BaseServer, Server, overrides

# The methods that the kit calls, with the number of their arguments.
METHODS = {"start": 0, "receive": 2, "command": 1, "read": 1, "reconnect": 1}
DRIFT_PERCENT = 10


def declaration(server: type[BaseServer], options: Options) -> dict[str, Any]:
    """Raises `TypeError` for a mistake that would look like a failure of the server."""
    validate(options)
    validate_class(server, options)
    is_async = issubclass(server, AsyncServer)
    bounds = {} if overrides(server, "command") else {"commands": 0}
    if "tick" in options:
        bounds["drift"] = DRIFT_PERCENT
    if "servers" in options:
        bounds["servers"] = options["servers"]
    return {
        "bounds": {**bounds, **options.get("bounds", {})},
        "network": "ordered" if options.get("ordered") else "unordered",
        "events": dict(options.get("events", {})),
        "several_leaders": options.get("several_leaders", False),
        "at_most_once": options.get("at_most_once", False),
        "judges": bool(options.get("invariants") or options.get("goals")),
        "clients": "register" if overrides(server, "read") else None,
        "reconnects": overrides(server, "reconnect"),
        "calls": is_async and overrides(server, "handle"),
        "threads": is_async,
        "virtual_time": is_async or "poll_interval" in options,
        "recovers_with": options.get("recovers_with"),
        "key_order": True,
        "copies": not is_async,
    }


def validate_class(server: Any, options: Options) -> None:
    if not (isinstance(server, type) and issubclass(server, Server | AsyncServer)):
        raise TypeError(f"{server!r} is no subclass of quorate.Server or quorate.AsyncServer")
    is_async = issubclass(server, AsyncServer)
    methods = METHODS | dict.fromkeys(options.get("events", {}), 0) | ({"handle": 2} if is_async else {"poll": 0})
    for name, count in (methods | {"__init__": 0}).items():
        method: Any = getattr(server, name, None)
        try:
            inspect.signature(method).bind(server, *range(count))
        except TypeError:
            raise TypeError(f"{server.__name__} needs a method `{name}` with {count} arguments beside self") from None
        if inspect.iscoroutinefunction(method) and not is_async:
            raise TypeError(f"`{name}` is a coroutine, so derive {server.__name__} from quorate.AsyncServer")
    if is_async and not inspect.iscoroutinefunction(getattr(server, "handle", None)):
        raise TypeError("`handle` has to be a coroutine")
    if is_async and "poll_interval" in options:
        raise TypeError("`poll_interval` is for a quorate.Server; on asyncio, poll in a task")
    has_clock = is_async or "poll_interval" in options
    if has_clock and overrides(server, "timers"):
        raise TypeError("a server whose clock runs, by asyncio or `poll_interval`, cannot have `timers`")
    if "tick" in options and not has_clock:
        raise TypeError("`tick` needs asyncio or `poll_interval`; give `timers` durations with `timer_started`")
