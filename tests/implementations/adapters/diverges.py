"""A last-writer-wins register without a tie-break. Two concurrent writes leave the servers different for ever.
"tie-break" repairs that."""

import sys

from serving import Base, serve

BEGIN = {"judges": True, "bounds": {"commands": 2, "crashes": 0}}


class Server(Base):
    def boot(self):
        self.clock, self.value = 0, 0

    def on(self, kind, m, sender):
        if kind == "ClientCommand":
            self.clock, self.value = self.clock + 1, m["command"]
        elif kind == "Gossip":
            self.send(self.peers, "State", clock=self.clock, value=self.value)
        elif m["clock"] > self.clock or "tie-break" in sys.argv and (m["clock"], m["value"]) > (self.clock, self.value):
            self.clock, self.value = m["clock"], m["value"]

    def show(self):
        return {"timers": ["Gossip"], "state": {"clock": self.clock, "value": self.value}, "dump": {}}


def judge(states):
    return {"goals": {"convergence": len({state["value"] for state in states.values()}) == 1}}


serve(Server, BEGIN, judge)
