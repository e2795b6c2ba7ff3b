"""A correct Raft on asyncio. Words change it:

naps     each call sleeps 2 ms before it is handled, like a write to a disk; still correct
gossips  each server tells a peer every 10 ms that it is alive; still correct
length   a bug: votes compare only the lengths of logs
twice    a bug: a new leader proposes its last uncommitted command again, and nothing filters the copy
tick     sets the option of that name
"""

import asyncio
import sys

import quorate

WORDS = sys.argv[1:]


class Raft(quorate.AsyncServer):
    async def start(self):
        self.disk.setdefault("term", 0)
        self.log = self.disk.setdefault("log", [[0, 0]])
        self.role, self.commit, self.acked, self.timer = "follower", 0, {}, None
        self.rearm()
        if "gossips" in WORDS:
            self.gossip()

    def gossip(self):
        self.send(self.peers[0], "Alive")
        asyncio.get_running_loop().call_later(0.01, self.gossip)

    async def receive(self, sender, message):
        pass

    def rearm(self):
        if self.timer:
            self.timer.cancel()
        self.timer = asyncio.get_running_loop().call_later(0.05 if self.role == "leader" else 0.3, self.timeout)

    def timeout(self):
        if self.role != "leader":
            self.disk.update(term=self.disk["term"] + 1, vote=self.name)
            self.role, self.acked = "candidate", {}
        self.broadcast()

    def broadcast(self):
        self.rearm()
        for peer in self.peers:
            if self.role == "leader":
                at = self.acked.get(peer, 0)
                request = {"type": "Append", "at": at, "entries": self.log[at + 1 :], "commit": self.commit}
            else:
                request = {"type": "Vote", "last": [self.log[-1][0], len(self.log)]}
            asyncio.create_task(self.ask(peer, request | {"term": self.disk["term"]}))

    def see(self, term):
        if term > self.disk["term"]:
            self.disk.update(term=term, vote=None)
            self.role = "follower"
            self.rearm()

    async def ask(self, peer, request):
        reply = await self.call(peer, request)
        self.see(reply["term"])
        if not reply["yes"] or request["term"] != self.disk["term"]:
            return
        if request["type"] == "Append":
            index = self.acked[peer] = max(self.acked.get(peer, 0), request["at"] + len(request["entries"]))
            is_own = self.log[index][0] == request["term"]
            if is_own and sum(acked >= index for acked in self.acked.values()) >= len(self.names) // 2:
                self.commit = max(self.commit, index)
        elif self.role == "candidate":
            self.acked[peer] = 0
            if len(self.acked) >= len(self.names) // 2:
                self.role = "leader"
                if "twice" in WORDS and self.commit < len(self.log) - 1:
                    self.log.append([request["term"], self.log[-1][1]])
                self.broadcast()

    async def handle(self, sender, request):
        if "naps" in WORDS:
            await asyncio.sleep(0.002)
        self.see(request["term"])
        yes = request["term"] == self.disk["term"]
        if yes and request["type"] == "Vote":
            first = "length" in WORDS
            yes = (
                self.disk["vote"] in (None, sender)
                and request["last"][first:] >= [self.log[-1][0], len(self.log)][first:]
            )
            if yes:
                self.disk["vote"] = sender
        elif yes:
            self.role = "follower"
            for index, entry in enumerate(request["entries"], request["at"] + 1):
                if self.log[index : index + 1] != [entry]:
                    self.log[index:] = [entry]
            self.commit = max(self.commit, min(request["commit"], request["at"] + len(request["entries"])))
        if yes:
            self.rearm()
        return {"type": request["type"] + "Reply", "term": self.disk["term"], "yes": yes}

    async def command(self, number):
        if self.role == "leader":
            self.log.append([self.disk["term"], number])
            self.broadcast()

    def state(self):
        return {
            "current_term": self.disk["term"],
            "role": self.role,
            "log": [{"term": term, "command": command} for term, command in self.log[1:]],
            "commit_index": self.commit,
            "applied": [command for _, command in self.log[1 : self.commit + 1]],
        }


quorate.serve(Raft, **{"tick": 0.1} if "tick" in WORDS else {})
