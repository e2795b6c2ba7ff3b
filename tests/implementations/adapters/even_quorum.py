"""Correct: among four servers, two commit and three elect, so the quorums intersect.

With `flexible`, two of five commit and four elect.
"""

import sys

from plain_raft import Raft, serve


class Server(Raft):
    def commit_quorum(self):
        return 2 if len(self.peers) == 3 or "flexible" in sys.argv else self.majority()

    def majority(self):
        return len(self.peers) if "flexible" in sys.argv else super().majority()


serve(Server)
