"""S4 is a learner. With `counts-learner`, its confirmation is enough for a read, which can then be stale."""

import sys

import shared_round
from plain_raft import serve


class Server(shared_round.Server):
    BEGIN = {"clients": "register", "bounds": {"servers": 4}}

    def majority(self):
        return 2

    def timers(self):
        return [] if self.me == "S4" else super().timers()

    def deliver(self, peer, m):
        if peer != "S4" or m["type"] == "Probed" and "counts-learner" in sys.argv:
            super().deliver(peer, m)

    def state(self):
        return {**super().state(), "voters": ["S1", "S2", "S3"]}


serve(Server)
