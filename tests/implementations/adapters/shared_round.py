"""Reads wait for a round of probes. With `faulty`, a read joins a round that has begun before it.

S1 leads and gets read 1. S2 confirms, and that message is slow. S2 is elected and commits a write.
S1 gets read 2, then the old confirmation, and answers read 2 without the write.
"""

from plain_raft import FAULTY, Raft, serve


class Server(Raft):
    BEGIN = {"clients": "register", "bounds": {"servers": 3}}

    def become(self, role):
        super().become(role)
        self.round, self.reads = 0, []

    def read(self, read):
        if self.role == "leader" and self.commit and self.log[self.commit - 1]["term"] == self.term:
            if not (FAULTY and self.reads):
                self.round += 1
                for peer in self.peers:
                    self.send(peer, "Probe", round=self.round)
            self.reads.append(read)

    def on_probe(self, peer, m):
        self.send(peer, "Probed", round=m["round"])

    def on_probed(self, peer, m):
        if m["round"] == self.round:
            values = [None] + [e["command"] for e in self.log[: self.commit] if e["command"]]
            for read in self.reads:
                self.reply(read=read, value=values[-1])
            self.reads = []


if __name__ == "__main__":
    serve(Server)
