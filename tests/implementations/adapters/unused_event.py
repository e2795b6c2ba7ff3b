"""S1 leads for ever. A snapshot needs two committed entries, and always fails. With one command it never happens."""

from serving import Base, serve

BEGIN = {"events": {"snapshot": 1}, "bounds": {"servers": 3}}


class Server(Base):
    def boot(self):
        self.log, self.commit, self.intact = self.disk.setdefault("log", []), 0, True

    def on(self, kind, m, sender):
        if kind == "ClientCommand" and self.name == "S1":
            self.log.append(m["command"])
            self.send(self.peers, "Append", log=self.log)
        elif kind == "Append":
            self.log += m["log"][len(self.log) :]
            self.send([sender], "Ack", length=len(self.log))
        elif kind == "Ack":
            self.commit = max(self.commit, m["length"])
        elif kind == "snapshot" and self.commit >= 2:
            self.intact = False  # BUG

    def show(self):
        log = [{"term": 1, "command": c} for c in self.log]
        role = "leader" if self.name == "S1" else "follower"
        state = {"current_term": 1, "role": role, "log": log, "commit_index": self.commit}
        return {"timers": [], "state": state, "dump": {}, "invariants": {"snapshots are intact": self.intact}}


serve(Server, BEGIN)
