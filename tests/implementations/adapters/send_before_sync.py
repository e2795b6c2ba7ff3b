"""S1 leads for ever, in a new term after each restart. A follower acknowledges first and syncs afterwards, so a crash
between the two loses a committed entry. "swapped" repairs that. With "early", the leader also sends before its own
sync, which is correct."""

import sys

from serving import Base, serve

BEGIN = {"bounds": {"servers": 3}}


class Server(Base):
    def boot(self):
        (self.term, self.log), self.commit = self.disk.get("log", (0, [])), 0
        if self.name == "S1":
            self.term += 1
            self.save()

    def save(self):
        self.sync("log", (self.term, self.log))

    def on(self, kind, m, sender):
        if kind == "ClientCommand" and self.name == "S1":
            self.log = [*self.log, {"term": self.term, **m}]
            self.save_and_send("early" in sys.argv, self.append)
        elif kind == "Heartbeat":
            self.append()
        elif kind == "Append" and (m["term"], len(m["log"])) >= (self.term, len(self.log)):
            self.term, self.log, self.commit = m["term"], m["log"], max(self.commit, m["commit"])
            self.save_and_send("swapped" not in sys.argv, self.acknowledge)
        elif kind == "Ack" and m["term"] == self.term:
            self.commit = max(self.commit, m["length"])

    def save_and_send(self, sends_first, send):
        for part in (send, self.save) if sends_first else (self.save, send):
            part()

    def append(self):
        self.send(self.peers, "Append", term=self.term, log=self.log, commit=self.commit)

    def acknowledge(self):
        self.send(["S1"], "Ack", term=self.term, length=len(self.log))

    def show(self):
        role = "leader" if self.name == "S1" else "follower"
        state = {"current_term": self.term, "role": role, "log": self.log, "commit_index": self.commit}
        return {"timers": ["Heartbeat"] if self.name == "S1" else [], "state": state, "dump": self.disk}


serve(Server, BEGIN)
