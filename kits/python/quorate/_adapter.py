"""Answers Quorate's requests, as docs/adapter-format.md describes them."""

import errno
import os
import re
from typing import Any

from . import _copies
from ._async_life import AsyncLife
from ._declaration import declaration
from ._disk import Disk
from ._dump import Dump, Opaque
from ._judging import Judge
from ._life import Json, Life, PlainLife
from ._loop import FOREIGN_LOOP
from ._messages import Codec
from ._node import Node
from ._options import Options, States
from ._sandbox import Refusal, Sandbox, describe
from ._server import AsyncServer, BaseServer
from ._shared import Shared

# The events of a server since its start: the last one, and those before it.
History = tuple[Json, "History"] | None
# Libraries keep old servers and their files in global lists, so the process is replaced now and then.
MOST_LIVES = 20_000
MOST_OPEN_FILES = 150
# Full answers to repeated steps show where a server is not deterministic, but dumps take most of the time.
MOST_REPEATED_DUMPS = 500
RANDOM = 'the servers draw random numbers, of which only one was tried; if any will do, name "random" in `ignore`'


class Adapter:
    def __init__(self, server: type[BaseServer], options: Options) -> None:
        self.server = server
        self.options = options
        self.life = AsyncLife if issubclass(server, AsyncServer) else PlainLife
        self.codec = Codec(server)
        self.shared = Shared(server, options.get("ignore", ()))
        self.names: list[str] = []
        self.running: dict[str, Life] = {}
        self.crashed: dict[str, Node] = {}
        self.histories: dict[str, History] = {}
        self.copies: dict[int, tuple[bytes | None, History]] = {}
        self.remarks: list[str] = []
        self.remarked: set[str] = set()
        self.lives = 0
        self.repetitions = 0
        self.retires = False

    def answer(self, request: Json) -> Json:
        try:
            match request["do"]:
                case "begin":
                    self.names = request["servers"]
                    return declaration(self.server, self.options)
                case "judge":
                    return self.judge(request["states"])
                case "save":
                    return self.save(request["at"], request["copy"])
                case "load":
                    return self.load(request["at"], request["copy"])
            is_repeated = request.get("repeated", False)
            self.repetitions += is_repeated
            answer = self.step(request, needs_dump=not is_repeated or self.repetitions <= MOST_REPEATED_DUMPS)
            return answer and self.annotated(answer)
        except Refusal as refusal:
            shared = ", ".join(self.shared.changes()) if FOREIGN_LOOP in str(refusal) else ""
            return {"adapter_error": f"{refusal}; see {shared}" if shared else str(refusal)}
        except Exception as error:
            return {"adapter_error": describe(error)}

    def close(self) -> None:
        for name in self.names:
            self.discard(name)

    def judge(self, states: States) -> Json:
        judge = Judge(self.server, self.names, states)
        parts = {"invariants": self.options.get("invariants", {}), "goals": self.options.get("goals", {})}
        return {part: {name: judge.verdict(name, one) for name, one in named.items()} for part, named in parts.items()}

    def step(self, request: Json, needs_dump: bool) -> Json:
        do, name = request["do"], request["at"]
        self.histories[name] = (request, None if do == "start" else self.histories[name])
        if do == "crash":
            node = self.running[name].node.after_crash(request.get("lost_syncs", 0))
            has_clock = self.running[name].has_clock()
            self.discard(name)
            self.crashed[name] = node
            return {} if has_clock else self.dump(None, node)
        if do == "start":
            self.discard(name)
            disk = Disk(self.options.get("syncs", False))
            self.begin_life(Node(name, self.names, self.codec, disk, Sandbox(self.names.index(name))))
        elif do == "restart":
            self.begin_life(self.crashed.pop(name))
        life = self.running[name]
        life.node.begin_step()
        with life.node.sandbox:
            try:
                life.take(request)
            except (Exception, SystemExit) as error:
                return self.failure(error)
            answer = life.observe(do in ("start", "restart"))
        if life.node.sandbox.draws and "random" not in self.options.get("ignore", ()):
            answer["unexplored"] = RANDOM
        if self.life is AsyncLife:
            return answer
        if life.has_clock():
            return answer | {"hidden": "the servers poll a clock, which could show any time"}
        return answer | self.dump(life.server, life.node) if needs_dump else {}

    def begin_life(self, node: Node) -> None:
        server = object.__new__(self.server)
        peers = [name for name in node.names if name != node.name]
        vars(server).update(_quorate=node, name=node.name, names=list(node.names), peers=peers)
        self.running[node.name] = self.life(server, self.options, self.remarks)
        self.lives += 1
        if self.lives % 16 == 0 and len(os.listdir("/dev/fd")) > MOST_OPEN_FILES:
            self.remarks.append("crashed servers leak open files, so their process was replaced now and then")
            self.retires = True
        self.retires |= self.lives > MOST_LIVES

    def discard(self, name: str) -> None:
        if name in self.running:
            self.running.pop(name).end()
        if name in self.crashed:
            self.crashed.pop(name).disk.remove()

    def dump(self, server: Any, node: Node) -> Json:
        if ignored := self.options.get("ignore", ()):
            self.remarks.append(f"states count as equal whatever is in {', '.join(sorted(ignored))}")
        if node.sandbox.draws:
            self.remarks.append("the servers draw random numbers from a fixed seed; other values are not explored")
        if node.sandbox.reader and "clock" not in ignored:
            reads = f"{node.sandbox.reader} reads the clock"
            self.remarks.append(f"{reads}, which hardly moves without `poll_interval`")
            return {"hidden": f'{reads}; if the time influences no step, name "clock" in the option `ignore`'}
        if node.disk.path:
            return {"hidden": "the servers keep files in `directory`"}
        parts = {"self": server, "disk": node.disk.content, "synced": node.disk.durable[-1]}
        walk = Dump(ignored, self.shared.kinds)
        try:
            return {"dump": {name: walk.tree(part) for name, part in parts.items()} | {"draws": node.sandbox.draws}}
        except Opaque as error:
            return {"hidden": f"{error}; if it influences no step, name it in the option `ignore`"}
        except RecursionError:
            return {"hidden": "the objects of a server are nested too deeply"}

    def annotated(self, answer: Json) -> Json:
        """Adds what concerns the whole process."""
        self.shared.after_step()
        if self.shared.changed:
            self.remarks.append(f"all servers in a process share `{self.shared.changed}`, and change it")
            advice = "move it into the server, or if it influences no step, name it in the option `ignore`"
            advice += ". A history variable belongs into a `quorate.Design`"
            answer["hidden"] = f"all servers share `{self.shared.changed}`, and change it; {advice}"
        self.remarks[:] = [remark for remark in self.remarks if remark not in self.remarked]
        if self.remarks:
            answer["remark"] = self.remarks[0]
            self.remarked.add(self.remarks[0])
        if self.retires:
            answer["retire"] = True
        return answer

    def save(self, name: str, number: int) -> Json:
        life = self.running[name]
        life.node.begin_step()
        copy = None if life.node.disk.path else _copies.saved(life.server, self.shared.values)
        self.copies[number] = (copy, self.histories[name])
        return {}

    def load(self, name: str, number: int) -> Json:
        copy, history = self.copies[number]
        if copy and (server := _copies.loaded(copy)) is not None:
            self.discard(name)
            self.running[name] = self.life(server, self.options, self.remarks)
            self.histories[name] = history
            return {}
        requests = []
        while history:
            request, history = history
            requests.append(request)
        for request in reversed(requests):
            self.step(request, needs_dump=False)
        return {}

    def failure(self, error: BaseException) -> Json:
        is_exhausted = isinstance(error, OSError) and error.errno in (errno.EMFILE, errno.ENFILE, errno.ENOSPC)
        if is_exhausted or isinstance(error, MemoryError):
            raise Refusal(f"the machine lacks files or memory, perhaps because crashed servers leak: {describe(error)}")
        if isinstance(error, RuntimeError) and re.search("different (event )?loop", str(error)):
            raise Refusal(f"{FOREIGN_LOOP}: {describe(error)}")
        return {"error": describe(error)}
