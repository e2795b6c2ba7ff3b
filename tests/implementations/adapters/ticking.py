"""`shared_round.py` in the shape of a production library: one ticker, pre-votes, followers that stick
to their leader, a leader that steps down without a quorum, and one open request per follower, which is
repeated after four `Backoff` timeouts. `faulty` is the same mistake as there."""

import shared_round
from plain_raft import serve

PATIENCE = 2


class Server(shared_round.Server):
    def boot(self):
        self.silence = PATIENCE
        self.timeout("Tick")

    def become(self, role):
        super().become(role)
        self.waits = {}

    def send(self, to, kind, **fields):
        if kind in ("Append", "Probe"):
            if self.waits.get(to):
                return
            self.waits[to] = 4
        super().send(to, kind, **fields)

    def serve_next(self, peer):
        if self.match.get(peer, 0) < len(self.log):
            self.send(peer, "Append", log=self.log, commit=self.commit)
        elif self.reads:
            self.send(peer, "Probe", round=self.round)

    def timers(self):
        return ["Tick"] + ["Backoff"] * any(self.waits.values())

    def timeout(self, timer):
        if timer == "Backoff":
            for peer in self.peers:
                self.waits[peer] = max(self.waits.get(peer, 0) - 1, 0)
                self.serve_next(peer)
            return
        self.silence = min(self.silence + 1, PATIENCE)
        if self.role == "leader":
            self.replicate() if self.silence < PATIENCE else self.become("follower")
        elif self.silence == PATIENCE:
            self.become("precandidate")
            for peer in self.peers:
                self.send(peer, "PreVote", last=self.last())

    def deliver(self, peer, m):
        if m["type"] in ("PreVote", "Vote") and self.silence < PATIENCE:
            return
        super().deliver(peer, m)
        if m["term"] == self.term and (m["type"] == "Append" or self.role == "leader"):
            self.silence = 0
            if m["type"] in ("Appended", "Probed"):
                self.waits[peer] = 0
                self.serve_next(peer)

    def on_prevote(self, peer, m):
        if m["last"] >= self.last():
            self.send(peer, "PreVoted")

    def on_prevoted(self, peer, m):
        if self.role == "precandidate":
            self.stand()


serve(Server)
