"""Correct while one server at a time is down: S1 orders the commands, nobody writes a log, and a restarted server asks
both peers for theirs. With "hasty", it asks one. With "gives-up", it repeats no call that has timed out. With
"undeclared", the adapter lacks the bound `down`."""

import sys

from serving import Base, serve

BEGIN = {"network": "ordered", "calls": True, "bounds": {"servers": 3} if "undeclared" in sys.argv else {"down": 1}}


class Server(Base):
    def boot(self):
        self.log, self.commit, self.awaited = [], 0, []
        if self.disk:
            self.awaited = self.peers[: 1 if "hasty" in sys.argv else 2]
            self.call(self.awaited, "Recover")
        self.disk["has run"] = True

    def on(self, kind, m, sender):
        if kind == "Recover" and not self.awaited:
            self.reply("Log", log=self.log)
        elif kind == "Log":
            self.log = max(self.log, m["log"], key=len)
            self.awaited.remove(sender)
        elif kind == "call_timeout" and "gives-up" not in sys.argv:
            self.call([sender], "Recover")
        elif not self.awaited:
            self.replicate(kind, m)

    def replicate(self, kind, m):
        if kind in ("ClientCommand", "Heartbeat") and self.name == "S1":
            self.log = [*self.log, *m.values()]
            self.send(self.peers, "Append", log=self.log, commit=self.commit)
        elif kind == "Append":
            self.log, self.commit = max(self.log, m["log"], key=len), max(self.commit, m["commit"])
            self.send(["S1"], "Ack", length=len(m["log"]))
        elif kind == "Ack":
            self.commit = max(self.commit, m["length"])

    def show(self):
        role, log = "primary" if self.name == "S1" else "backup", [{"term": 1, "command": one} for one in self.log]
        state = {"term": 1, "role": "recovering" if self.awaited else role, "log": log, "commit_index": self.commit}
        state["recovering"] = bool(self.awaited)
        return {"timers": ["Heartbeat"] * (state["role"] == "primary"), "state": state, "dump": self.awaited}


serve(Server, BEGIN)
