"""Correct: S2 caches the register of S1 for 5 s from its request, and S1 takes no write for 10 s from its grant. With
"long", the lease takes 9.5 s, which is too long for the drift. With "forgets", a restart of S1 ends its grant."""

import sys

from serving import Base, serve

BEGIN = {"clients": "register", "bounds": {"servers": 2, "drift": 10}}


class Server(Base):
    def boot(self):
        self.value, self.timers, self.cached = self.disk.get("value"), [], False
        self.life = self.disk["life"] = self.disk.get("life", 0) + 1
        if self.name == "S2":
            self.start("Lease", 9500 if "long" in sys.argv else 5000)
            self.send(["S1"], "Acquire", life=self.life)
        elif self.life > 1 and "forgets" not in sys.argv:
            self.start("Grant", 10000)

    def start(self, timer, milliseconds):
        self.timers, self.started = [timer], {timer: milliseconds}

    def on(self, kind, m, sender):
        if kind in self.timers:
            self.timers, self.cached = [], False
        elif kind == "Acquire":
            self.start("Grant", 10000)
            self.send([sender], "Granted", value=self.value, **m)
        elif kind == "Granted" and self.timers and m["life"] == self.life:
            self.value, self.cached = m["value"], True
        elif kind == "ClientCommand" and self.name == "S1" and not self.timers:
            self.value = self.disk["value"] = m["command"]
            self.send(["client"], "ClientReply", **m)
        elif kind == "ClientRead" and (self.cached or self.name == "S1"):
            self.send(["client"], "ClientReply", read=m["read"], value=self.value)

    def show(self):
        return {"timers": self.timers, "state": {"value": self.value, "cached": self.cached}, "dump": self.disk}


serve(Server, BEGIN)
