"""Checks replicated systems in Python with Quorate, from a test or a script.

    import quorate

    class Lock(quorate.Server):
        def start(self):
            self.holds = self.name == "S1"

        def timers(self):
            return {"Release": self.release} if self.holds else {}

        def release(self):
            self.holds = False
            self.send(self.peers[0], "Token")

        def receive(self, sender, message):
            self.holds = True

    def one_holder(states):
        return sum(state["holds"] for state in states.values()) <= 1

    def test_lock():
        quorate.check(Lock, invariants={"one holder": one_holder})

This test fails: S1 passes the token on, restarts, and holds it again. Quorate starts the test again in other processes
to run the servers, so the test must do the same each time, up to its call of `check` or `simulate`.

For an idea without code, write a `Design` with a `Role` for each kind of node.
`validate` checks a recorded `History` against a model of your own.
"""

import importlib
from typing import TYPE_CHECKING

from . import _sandbox
from ._designs.design import Design
from ._designs.handlers import action, atomic, timer
from ._designs.role import Role
from ._designs.world import Envelope, World
from ._history import UNKNOWN, History, Operation
from ._program import Inconclusive, SetupError, Violation

if TYPE_CHECKING:
    from ._options import Options, States
    from ._runner import check, serve, simulate
    from ._server import AsyncServer, Server
    from ._validation import serve_model, validate
else:

    def __getattr__(name: str) -> object:
        """Imports the parts for servers and models at their first use, so that a design starts sooner."""
        if name not in __all__:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        if _sandbox.active.sandbox:
            _sandbox.refuse(f"`quorate.{name}` is for tests, and not for the steps and properties of a design")
        for module in "._options", "._server", "._runner", "._validation":
            members = vars(importlib.import_module(module, __name__))
            globals().update({one: members[one] for one in __all__ if one in members})
        return globals()[name]

    def __dir__() -> list[str]:
        return __all__


__all__ = [
    "UNKNOWN",
    "AsyncServer",
    "Design",
    "Envelope",
    "History",
    "Inconclusive",
    "Operation",
    "Options",
    "Role",
    "Server",
    "SetupError",
    "States",
    "Violation",
    "World",
    "action",
    "atomic",
    "check",
    "serve",
    "serve_model",
    "simulate",
    "timer",
    "validate",
]

# Tracebacks name an exception with its module.
Inconclusive.__module__ = SetupError.__module__ = Violation.__module__ = __name__
