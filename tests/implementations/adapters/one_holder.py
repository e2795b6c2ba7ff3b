"""Correct: one token goes round. With "two", a holder passes it to both of its peers."""

import sys

from serving import Base, serve

BEGIN = {"judges": True, "bounds": {"crashes": 0}}


class Server(Base):
    def boot(self):
        self.holds = self.name == "S1"

    def on(self, kind, m, sender):
        if kind == "Release":
            self.holds = False
            ring = sorted(self.peers, key=lambda peer: peer < self.name)
            self.send(ring[: 2 if "two" in sys.argv else 1], "Token")
        elif kind == "Token":
            self.holds = True

    def show(self):
        return {"timers": ["Release"] * self.holds, "state": {"holds": self.holds}, "dump": {}}


def judge(states):
    return {"invariants": {"one holder": sum(state["holds"] for state in states.values()) <= 1}}


serve(Server, BEGIN, judge)
