"""Writes the log of a Raft server for `quorate validate --protocol raft`."""

import json
import sys
from types import SimpleNamespace


class Log:
    """The log of one server. Call each method while you hold the lock of the server."""

    def __init__(self, server, file):
        self.server, self.file = server, file

    def write(self, event, **fields):
        s = self.server
        state = {"current_term": s.term, "voted_for": s.voted_for, "role": s.role, "commit_index": s.commit_index,
                 "last_log_index": len(s.log), "last_log_term": s.log[-1]["term"] if s.log else 0}
        print(json.dumps({"event": event, "node": s.name, "state": state, **fields}), file=self.file, flush=True)

    def started(self):
        """Call this after the server has read its disk, at its first start and at each restart."""
        self.write("start")

    def changed(self):
        """Call this after a message, a timer or a client has changed the server."""
        self.write("state")

    def sending(self, to, kind, **message):
        """Call this before a message leaves the server."""
        self.write("send", to=to, value={kind: message})

    def received(self, sender, kind, **message):
        """Call this before the server handles a message."""
        self.write("receive", **{"from": sender}, value={kind: message})


def pretend():
    """Pretends to be three servers, of which one forgets its vote in a restart."""
    a, b, c = (Log(SimpleNamespace(name=name, term=0, voted_for=None, role="follower", commit_index=0, log=[]), sys.stdout)
               for name in "abc")
    for log in a, b, c:
        log.started()
    vars(a.server).update(term=1, voted_for="a", role="candidate")
    a.sending("b", "RequestVote", term=1, last_log_index=0, last_log_term=0)
    b.received("a", "RequestVote", term=1, last_log_index=0, last_log_term=0)
    vars(b.server).update(term=1, voted_for="a")
    b.sending("a", "VoteReply", term=1, granted=True)
    a.received("b", "VoteReply", term=1, granted=True)
    a.server.role = "leader"
    a.changed()
    b.server.voted_for = None
    b.started()


if __name__ == "__main__":
    pretend()
