"""Deterministic. The process ends, like a failed assertion in C, at its second timeout. A relay delays its output by
0.15 s, as a busy machine can."""

import os
import time

from serving import Base, serve

BEGIN = {"bounds": {"servers": 2, "crashes": 0, "commands": 0, "heartbeats": 0, "elections": 2}}

source, sink = os.pipe()
if os.fork() == 0:
    os.close(sink)
    while data := os.read(source, 65536):
        time.sleep(0.15)
        os.write(1, data)
    os._exit(0)
os.dup2(sink, 1)


class Server(Base):
    def boot(self):
        self.term = 0

    def on(self, kind, m, sender):
        self.term += kind == "Election"
        if self.term == 2:
            os._exit(134)

    def show(self):
        return {"timers": ["Election"], "state": {"current_term": self.term}, "dump": {}}


serve(Server, BEGIN)
