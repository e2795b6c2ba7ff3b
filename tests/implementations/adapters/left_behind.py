"""With `faulty`, a follower that has missed a committed entry refuses everything until the leader's next
snapshot. The first argument is the distance between snapshots. With `quiet`, it does not stand meanwhile."""

import sys

from plain_raft import FAULTY, Raft, serve


class Server(Raft):
    BEGIN = {"bounds": {"servers": 3}}

    def boot(self):
        self.stuck = False

    def timers(self):
        return [] if self.stuck and "quiet" in sys.argv else super().timers()

    def on_append(self, peer, m):
        snapshot = m["commit"] - m["commit"] % int(sys.argv[1])
        self.stuck = FAULTY and snapshot <= len(self.log) < m["commit"]
        if self.stuck:
            self.become("follower")
            self.send(peer, "Appended", length=0)
        else:
            super().on_append(peer, m)


serve(Server)
