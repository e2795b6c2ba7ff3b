"""The surroundings of one life of a server: its name, its disk, and what it sends."""

import asyncio
import re
from asyncio import Future
from typing import Any

from ._disk import Disk
from ._messages import Codec
from ._objects import OfTheKit
from ._sandbox import Sandbox, refuse

# They are one class only from Python 3.11 on.
TIMEOUTS = tuple(dict.fromkeys([TimeoutError, asyncio.TimeoutError]))
NoReply = type("NoReply", TIMEOUTS, {})


class Node(OfTheKit):
    def __init__(self, name: str, names: list[str], codec: Codec, disk: Disk, sandbox: Sandbox) -> None:
        self.name = name
        self.names = names
        self.codec = codec
        self.disk = disk
        self.sandbox = sandbox
        self.sent: list[dict[str, Any]] = []
        self.started_timers: dict[str, list[float]] = {}
        self.waited = 0.0
        self.calls = 0
        self.open_calls: dict[int, Future[Any]] = {}

    def begin_step(self) -> None:
        self.sent = []
        self.started_timers = {}
        self.waited = 0.0
        self.disk.begin_step()

    def send(self, to: str, message: Any, **ids: int) -> None:
        if to not in self.names:
            refuse(f"a message is sent to {to!r}, but the servers are {', '.join(self.names)}")
        try:
            self.sent.append({"to": to, "message": self.codec.encode_message(message), **ids})
        except Exception as error:
            refuse(f"a message cannot be sent to another process: {error}")

    def call(self, to: str, request: Any, reply: Future[Any]) -> None:
        self.calls += 1
        self.open_calls[self.calls] = reply
        self.send(to, request, call=self.calls)

    def end_call(self, number: int) -> Future[Any] | None:
        """Returns where the caller waits, unless it has given up."""
        reply = self.open_calls.pop(number, None)
        return None if reply is None or reply.done() else reply

    def fail_call(self, number: int, peer: str) -> None:
        if reply := self.end_call(number):
            reply.set_exception(NoReply(f"no reply from {peer}"))

    def lose_repetitions(self, times: list[float]) -> bool:
        """Loses each message that was sent again later, but for its numbers. Returns whether a call has failed so."""
        forms = [
            (item["to"], re.sub(r"\d", "", repr(item["message"])))
            if item.get("to") in self.names and "reply" not in item
            else None
            for item in self.sent
        ]
        latest = dict(zip(forms, times, strict=False))
        lost = {index for index, time in enumerate(times) if forms[index] and time < latest[forms[index]]}
        calls = [self.sent[index] for index in sorted(lost) if "call" in self.sent[index]]
        self.sent = [item for index, item in enumerate(self.sent) if index not in lost]
        for call in calls:
            self.fail_call(call["call"], call["to"])
        return bool(calls)

    def tell_client(self, reply: dict[str, Any]) -> None:
        self.sent.append({"to": "client", "message": {"ClientReply": reply}})

    def sync(self, what: str) -> None:
        self.disk.sync()
        self.sent.append({"sync": what})

    def after_crash(self, lost_syncs: int) -> "Node":
        return Node(self.name, self.names, self.codec, self.disk.after_crash(lost_syncs), self.sandbox.after_crash())
