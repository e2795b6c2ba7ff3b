"""S1 keeps a list, which the others copy. With BUG, it forgets the list in a crash."""

import os

import quorate


class List(quorate.Server):
    def start(self):
        self.list = [] if "BUG" in os.environ else self.disk.get("list", [])

    def timers(self):
        return {"Heartbeat": self.replicate} if self.name == "S1" else {}

    def replicate(self):
        for peer in self.names[1:]:
            self.send(peer, {"type": "Copy", "list": self.list})

    def receive(self, sender, message):
        self.list = max(self.list, message["list"], key=len)

    def command(self, number):
        if self.name == "S1":
            self.list = self.disk["list"] = [*self.list, number]

    def state(self):
        return {"applied": self.list}


def test_list():
    quorate.simulate(List, servers=2, runs=16, bounds={"commands": 3})
