"""Connects the servers of `small_raft.py` to Quorate. An argument names one of their mistakes.

    quorate drive raft --scope small -- python3 examples/small_raft_adapter.py [MISTAKE]
"""

import json
import sys

sys.dont_write_bytecode = True
from small_raft import MISTAKES, Server

mistake = sys.argv[1] if len(sys.argv) > 1 else None
if mistake not in (None, *MISTAKES):
    sys.exit(f"there is no mistake {mistake}; available: {', '.join(MISTAKES)}")


class Cluster:
    def __init__(self, names):
        self.names, self.messages = names, []
        self.disks = {name: {} for name in names}
        self.servers = {name: Server(name, names, self.disks[name], mistake) for name in names}

    def answer(self, question):
        do, name = question["do"], question["at"]
        if do == "crash":
            del self.servers[name]
            return {}
        if do == "restart":
            self.servers[name] = Server(name, self.names, self.disks[name], mistake)
        server = self.servers[name]
        if do == "timeout" and question["timer"] == "Election":
            server.start_election()
        elif do == "command":
            server.propose(question["message"]["ClientCommand"]["command"])
        elif do == "deliver":
            server.receive(question["from"], *self.messages[question["id"]])

        sent = []
        for to, kind, fields in server.outbox:
            sent.append({"to": to, "id": len(self.messages), "message": {kind: fields}})
            self.messages.append((kind, fields))
        server.outbox.clear()
        state = {"current_term": server.term, "voted_for": server.voted_for, "log": server.log}
        return {"sent": sent, "state": {**state, "role": server.role, "commit_index": server.commit_index}}


for line in sys.stdin:
    question = json.loads(line)
    if question["do"] == "begin":
        cluster, answer = Cluster(question["servers"]), {}
    else:
        answer = cluster.answer(question)
    print(json.dumps(answer), flush=True)
