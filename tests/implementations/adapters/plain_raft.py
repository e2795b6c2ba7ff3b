"""A small correct Raft with its adapter. The other files change one thing in it."""

import json
import sys

FAULTY = "faulty" in sys.argv


class Raft:
    BEGIN = {}
    DISK = ("term", "vote", "log")

    def __init__(self, me, servers):
        self.me, self.peers, self.out = me, [s for s in servers if s != me], []
        self.term, self.vote, self.log, self.commit = 0, None, [], 0
        self.become("follower")

    def become(self, role):
        self.role, self.votes, self.match = role, [], {}

    def boot(self):
        pass

    def send(self, to, kind, **fields):
        self.out.append({"to": to, "message": {"type": kind, "term": self.term, **fields}})

    def reply(self, **fields):
        self.out.append({"to": "client", "message": {"ClientReply": fields}})

    def majority(self):
        return (len(self.peers) + 1) // 2 + 1

    def commit_quorum(self):
        return self.majority()

    def last(self):
        return [self.log[-1]["term"] if self.log else 0, len(self.log)]

    def timers(self):
        return ["Heartbeat" if self.role == "leader" else "Election"]

    def timeout(self, timer):
        self.replicate() if self.role == "leader" else self.stand()

    def stand(self):
        self.become("candidate")
        self.term, self.vote = self.term + 1, self.me
        for peer in self.peers:
            self.send(peer, "Vote", last=self.last())

    def replicate(self):
        for peer in self.peers:
            self.send(peer, "Append", log=self.log, commit=self.commit)

    def write(self, command):
        if self.role == "leader":
            self.log = self.log + [{"term": self.term, "command": command}]
            self.replicate()

    def deliver(self, peer, m):
        if m["term"] > self.term:
            self.term, self.vote = m["term"], None
            self.become("follower")
        if m["term"] == self.term:
            getattr(self, "on_" + m["type"].lower())(peer, m)
        elif m["type"] == "Append":
            self.send(peer, "Appended", length=0)

    def on_vote(self, peer, m):
        if self.vote is None and m["last"] >= self.last():
            self.vote = peer
            self.send(peer, "Voted")

    def on_voted(self, peer, m):
        if self.role == "candidate":
            self.votes = sorted({*self.votes, peer})
            if len(self.votes) + 1 >= self.majority():
                self.become("leader")
                self.write(0)

    def on_append(self, peer, m):
        self.become("follower")
        if self.log[: len(m["log"])] != m["log"]:
            self.log = m["log"]
        self.commit = max(self.commit, m["commit"])
        self.send(peer, "Appended", length=len(m["log"]))

    def on_appended(self, peer, m):
        n = m["length"]
        if self.role == "leader" and n > self.match.get(peer, 0):
            self.match[peer] = n
            if n > self.commit and 1 + sum(k >= n for k in self.match.values()) >= self.commit_quorum():
                for entry in self.log[self.commit : n]:
                    if "clients" in self.BEGIN and entry["command"] and entry["term"] == self.term:
                        self.reply(command=entry["command"])
                self.commit = n

    def state(self):
        return {"current_term": self.term, "role": self.role, "log": self.log, "commit_index": self.commit}


def serve(kind):
    nodes = {}
    for q in map(json.loads, sys.stdin):
        do, me = q["do"], q.get("at")
        if do == "begin":
            servers, answer = q["servers"], kind.BEGIN
        elif do == "crash":
            answer = {"dump": {key: getattr(nodes[me], key) for key in kind.DISK}}
            nodes[me] = kind(me, servers)
            vars(nodes[me]).update(answer["dump"])
        else:
            n = nodes[me] = kind(me, servers) if do == "start" else nodes[me]
            n.out = []
            if do in ("start", "restart"):
                n.boot()
            elif do == "timeout":
                n.timeout(q["timer"])
            elif do == "event":
                n.event(q["event"])
            elif do == "deliver":
                n.deliver(q["from"], q["message"])
            elif "ClientRead" in q["message"]:
                n.read(q["message"]["ClientRead"]["read"])
            else:
                n.write(q["message"]["ClientCommand"]["command"])
            dump = {k: v for k, v in vars(n).items() if k not in ("out", "log", "peers", "me")}
            answer = {"sent": n.out, "timers": n.timers(), "state": n.state(), "dump": dump}
        print(json.dumps(answer), flush=True)


if __name__ == "__main__":
    serve(Raft)
