"""One life of a server on asyncio."""

import asyncio
import contextlib
import inspect
from collections.abc import Callable, Iterator
from typing import Any

from ._life import Json, Life, tolerated
from ._loop import Loop, Task, where
from ._node import TIMEOUTS
from ._options import Options
from ._sandbox import Refusal
from ._server import overrides

# Any other exception of a task may be a result for which somebody asks later, such as a failed call.
BUGS = (AssertionError, ArithmeticError, AttributeError, LookupError, NameError, RecursionError, TypeError)

# Tasks that have survived their server. The collector would wake them up.
leaked: list[Task] = []


class AsyncLife(Life):
    def __init__(self, server: Any, options: Options, remarks: list[str]) -> None:
        super().__init__(server, options, remarks)
        self.loop = Loop(self.node)

    def take(self, request: Json) -> None:
        with self.running():
            if request["do"] in ("timeout", "wait"):
                return self.run_clock(request)
            task = self.loop.create_task(self.guarded(self.method(request)))
            self.wake()
        if request["do"] in ("start", "restart") and not task.done():
            raise Refusal(f"`start` waits{where(task)}; leave that to a task, with asyncio.create_task")

    def observe(self, is_first_step: bool) -> Json:
        with self.running():
            return super().observe(is_first_step)

    def method(self, request: Json) -> Callable[[], Any]:
        if request["do"] == "call_timeout" or "reply" in request:
            return lambda: self.end_call(request)
        if "call" in request:
            return lambda: self.reply_to(request)
        if request["do"] == "deliver" and (endpoint := self.loop.endpoint):
            if overrides(type(self.server), "receive"):
                raise Refusal("a server can have an endpoint for UDP or the method `receive`, but not both")
            return lambda: endpoint.deliver(request["from"], self.message(request))
        return super().method(request)

    async def guarded(self, method: Callable[[], Any]) -> None:
        try:
            if inspect.isawaitable(result := method()):
                await result
        except TIMEOUTS:
            pass  # The operation of a client, or a call, has failed, as it always may.
        except Exception as error:
            self.loop.errors.append(error)

    async def reply_to(self, request: Json) -> None:
        reply = await self.server.handle(request["from"], self.message(request))
        self.node.send(request["from"], reply, reply=request["call"])

    def end_call(self, request: Json) -> None:
        if "reply" not in request:
            self.node.fail_call(request["call"], request["peer"])
        elif reply := self.node.end_call(request["reply"]):
            reply.set_result(self.message(request))

    def next_deadline(self) -> float:
        return self.loop.next_deadline()

    def wake(self) -> None:
        self.loop.settle()
        for error in self.loop.unseen_failures():
            if isinstance(error, (*BUGS, Refusal)):
                self.loop.errors.append(error)
            elif not isinstance(error, TIMEOUTS):
                self.remarks.append(f"a task has ended with a {type(error).__name__}, for which nobody was waiting")
        while self.loop.errors:
            error = self.loop.errors.pop(0)
            if not isinstance(error, self.options.get("tolerate", ())):
                raise error
            self.remarks.append(tolerated(error))

    def end(self) -> None:
        with self.node.sandbox, self.running():
            for task in self.loop.end_tasks():
                leaked.append(task)
                self.remarks.append(f"a task{where(task)} leaks at a crash, because it catches every exception")
        super().end()

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        outer = asyncio._get_running_loop()
        asyncio._set_running_loop(self.loop)
        try:
            yield
        finally:
            asyncio._set_running_loop(outer)
