"""An adapter between Quorate and your server. Fill in each TODO, and run:

    quorate check -- python3 adapter.py

The same events must always lead to the same answers, so use no threads, sockets, clocks or random numbers.

The kit `import quorate` makes this file unnecessary, also for code on asyncio; see docs/your-code.md.
"""

import json
import sys
import traceback
from typing import Any


class Server:
    def __init__(self, name: str, names: list[str], disk: dict[str, Any]) -> None:
        self.disk = disk  # Empty at first. Only this survives a crash.
        self.sent: list[dict[str, Any]] = []
        # TODO: Start your server `name` from `disk`, and make it send its messages with `self.send`.

    def send(self, to: str, message: Any) -> None:
        """Sends any JSON that holds the whole message, best in the form {"Kind": {...}}."""
        self.sent.append({"to": to, "message": message})

    def timeout(self, timer: str) -> None:
        """TODO: Fire this timer."""

    def deliver(self, sender: str, message: Any) -> None:
        """TODO: Hand this message to your server."""

    def command(self, number: int) -> None:
        """TODO: Propose this command of a client. A server that does not lead may ignore it."""

    def state(self) -> dict[str, Any]:
        # TODO: Show what the invariants read. An entry of the log looks like {"term": 1, "command": 7}.
        return {"current_term": 0, "role": "follower", "log": [], "commit_index": 0}

    def timers(self) -> list[str]:
        # TODO: Name the timers that are set now, such as "Heartbeat" for a leader.
        return ["Election"]

    def dump(self) -> Any:
        # TODO: Add all else that influences later steps, such as votes. Leave out statistics, and sort sets.
        return {"disk": self.disk}


def step(do: str, name: str, question: dict[str, Any]) -> None:
    if do == "start":
        servers[name] = Server(name, names, {})
    elif do == "restart":
        servers[name] = Server(name, names, servers[name].disk)
    elif do == "timeout":
        servers[name].timeout(question["timer"])
    elif do == "deliver":
        servers[name].deliver(question["from"], question["message"])
    elif do == "command":
        servers[name].command(question["message"]["ClientCommand"]["command"])


def answer(question: dict[str, Any]) -> dict[str, Any]:
    do, name = question["do"], question.get("at", "")
    if do == "begin":
        names[:] = question["servers"]
        return {}  # Code that relies on the order of TCP answers {"network": "ordered"}.
    if do == "crash":
        return {"dump": servers[name].disk}
    try:
        step(do, name, question)
    except Exception:
        return {"error": traceback.format_exc()}
    server = servers[name]
    sent, server.sent = server.sent, []
    return {"sent": sent, "timers": server.timers(), "state": server.state(), "dump": server.dump()}


names: list[str] = []
servers: dict[str, Server] = {}
# The standard output is for answers only, so `print` goes to the standard error.
answers, sys.stdout = sys.stdout, sys.stderr
for line in sys.stdin:
    try:
        text = json.dumps(answer(json.loads(line)))
    except Exception:
        text = json.dumps({"adapter_error": traceback.format_exc()})
    print(text, file=answers, flush=True)
