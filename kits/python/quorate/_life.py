"""One life of a server, from a start to a crash: takes events, and says what the server shows."""

import abc
import functools
import time
from collections.abc import Callable, Mapping
from typing import Any

from ._compared import compared_items, shown_state
from ._judging import with_values
from ._node import Node
from ._options import Options
from ._sandbox import Refusal, describe
from ._server import overrides
from ._shown import fields_of, shown

Json = dict[str, Any]
# Virtual seconds for which a timeout waits until the server does something.
PATIENCE = 60
# Between ticks, a clock gets ahead of the others by this part of a tick at most.
MOMENTS_IN_TICK = 10
# Processor time of a timeout. After 10 s, Quorate would say that the server hangs.
MOST_SECONDS = 3
KNOWN_NAMES = ["current_term", "term", "commit_index", "commit", "applied"]
BY_NAME = "the name `{}` switches built-in invariants on; rename the attribute if it means something else"


class Life(abc.ABC):
    def __init__(self, server: Any, options: Options, remarks: list[str]) -> None:
        self.server = server
        self.node: Node = server._quorate
        self.options = options
        self.remarks = remarks
        self.last_tick: float = self.node.sandbox.now

    @abc.abstractmethod
    def take(self, request: Json) -> None:
        """Takes an event, and raises what the server raises."""

    @abc.abstractmethod
    def next_deadline(self) -> float:
        """Returns the time at which the server wakes up."""

    @abc.abstractmethod
    def wake(self) -> None:
        """Lets the server see that its clock has moved."""

    def has_clock(self) -> bool:
        return True

    def end(self) -> None:
        self.node.disk.remove()

    def method(self, request: Json) -> Callable[[], Any]:
        """Returns the call of the server's method for an event."""
        match request:
            case {"do": "deliver"}:
                return self.bound("receive", request["from"], self.message(request))
            case {"do": "command", "message": {"ClientCommand": {"command": number}}}:
                return self.bound("command", number)
            case {"do": "command", "message": {"ClientRead": {"read": number}}}:
                return self.bound("read", number)
            case {"do": "reconnect"}:
                return self.bound("reconnect", request["peer"])
            case {"do": "event"}:
                return self.bound(request["event"])
            case {"do": "start" | "restart"}:
                return self.start
        raise Refusal(f"the kit does not know the request `{request['do']}`")

    def bound(self, method: str, *arguments: Any) -> Callable[[], Any]:
        """Takes the method from the class, so that a server may have an attribute such as `state` too."""
        return functools.partial(getattr(type(self.server), method), self.server, *arguments)

    def start(self) -> Any:
        self.server.__init__()
        return self.server.start()

    def message(self, request: Json) -> Any:
        try:
            return self.node.codec.decode_message(request["message"])
        except Exception as error:
            raise Refusal(f"a message cannot be built again: {describe(error)}") from error

    def run_clock(self, request: Json) -> None:
        """Lets a tick pass, or else as much time as the server needs to send or to show something new."""
        sandbox, began = self.node.sandbox, time.process_time()
        is_tick = request["do"] == "timeout" and "tick" in self.options
        start, before = sandbox.now, None if is_tick else self.show("state")
        earliest, end = start + request.get("at_least", 0) / 1000, self.end_of(request)
        times: list[float] = []  # Of the items in `sent`.
        while self.next_deadline() <= end:
            if time.process_time() - began > MOST_SECONDS:
                raise Refusal("the server wakes up too often without doing anything; give it longer intervals")
            sandbox.now = max(sandbox.now, self.next_deadline())
            sandbox.readings = 0
            self.wake()
            new = self.node.sent[len(times) :]
            times += [sandbox.now] * len(new)
            if is_tick:
                continue
            if new and sandbox.now >= earliest or any("sync" in item for item in new) or self.show("state") != before:
                break
            end = min(end, earliest) if times else end
        else:
            sandbox.now = max(sandbox.now, end)
            self.wake()
        if earliest > start and not self.options.get("ordered") and self.node.lose_repetitions(times):
            self.wake()
        self.node.waited = sandbox.now - start

    def end_of(self, request: Json) -> float:
        """Returns the time beyond which a request may not move the clock."""
        now, tick = self.node.sandbox.now, self.options.get("tick")
        if tick and request["do"] == "timeout":
            self.last_tick += tick
            return self.last_tick
        end = now + float(request.get("at_most", PATIENCE * 1000)) / 1000
        return min(end, self.last_tick + tick / MOMENTS_IN_TICK) if tick else end

    def show(self, method: str, convert: Callable[[Any], Any] = shown) -> Any:
        """Calls a method that only looks at the server, so that its failure is no violation."""
        try:
            return convert({**self.bound(method)()})
        except Exception as error:
            raise Refusal(f"the method `{method}` has to return a dict, but: {describe(error)}") from error

    def observe(self, is_first_step: bool) -> Json:
        is_judged = self.options.get("invariants") or self.options.get("goals")
        convert: Callable[[Any], Any] = functools.partial(with_values, type(self.server)) if is_judged else shown_state
        answer = {"sent": self.node.sent, "state": self.show("state", convert)}
        if is_first_step and not overrides(type(self.server), "state"):
            self.remarks += [BY_NAME.format(name) for name in KNOWN_NAMES if name in answer["state"]]
        if not self.has_clock():
            answer["timers"] = self.show("timers", list)
        elif tick := self.options.get("tick"):
            answer["timers"] = ["Tick"]
            if is_first_step:
                answer["started_timers"] = {"Tick": tick * 1000}
        else:
            leads = str(answer["state"].get("role")).lower() in ("leader", "primary")
            answer["timers"] = ["Heartbeat" if leads else "Election"]
        if started := {name: span for name, span in self.node.started_timers.items() if name in answer["timers"]}:
            answer["started_timers"] = started
        if self.node.waited:
            answer["waited"] = round(self.node.waited * 1000, 3)
        if invariants := self.show("invariants", claims):
            answer["invariants"] = invariants
        return answer


class PlainLife(Life):
    def take(self, request: Json) -> None:
        if request["do"] in ("timeout", "wait") and self.has_clock():
            return self.run_clock(request)
        is_timeout = request["do"] == "timeout"
        method = self.show("timers", dict).get(request["timer"]) if is_timeout else self.method(request)
        if not callable(method):
            raise Refusal(f"`timers` has no function for {request['timer']}, or the server is not deterministic")
        self.tolerating(method)
        self.wake()

    def has_clock(self) -> bool:
        return "poll_interval" in self.options

    def next_deadline(self) -> float:
        return self.node.sandbox.now + self.options["poll_interval"]

    def wake(self) -> None:
        self.tolerating(self.bound("poll"))

    def tolerating(self, method: Callable[[], object]) -> None:
        try:
            method()
        except self.options.get("tolerate", ()) as error:
            self.remarks.append(tolerated(error))


def claims(invariants: Json) -> Any:
    for name, claim in invariants.items():
        if not isinstance(claim, bool | Mapping) and fields_of(claim) is None:
            what = "None" if claim is None else f"a {type(claim).__name__}"
            raise Refusal(f"the invariant `{name}` is {what}; it has to be True, False or a dict of facts")
    return {str(name): compared_items(claim) for name, claim in invariants.items()}


def tolerated(error: BaseException) -> str:
    return f"a {type(error).__name__} was tolerated"
