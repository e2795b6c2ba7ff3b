"""With `faulty`, a commit needs every server: the cluster tolerates no failure at all. With `modest`, it says so."""

import sys

from plain_raft import FAULTY, Raft, serve


class Server(Raft):
    BEGIN = {"recovers_with": "all"} if "modest" in sys.argv else {}

    def commit_quorum(self):
        return len(self.peers) + 1 if FAULTY else self.majority()


serve(Server)
