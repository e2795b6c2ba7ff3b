"""Servers and a master for `chain_replication.rs`, with their adapter. With an argument, no server sends puts again.

    cargo run --release --example chain_replication -- drive chain -- python3 examples/chain_adapter.py [forgetful]
"""

import json
import sys


class Node:
    def __init__(self, index, names):
        # JSON has the index of an actor where the model has an `Id`.
        self.index, self.names, self.chain, self.log = index, names, list(range(1, len(names))), []

    def successor(self):
        return next((other for other in self.chain if other > self.index), None)

    def pass_on(self, value):
        if self.successor() is None:
            return {"to": "client", "message": {"Answer": {"to": value, "read": None}}}
        return {"to": self.names[self.successor()], "message": {"Update": value}}

    def receive(self, sender, message):
        if message == "Down":
            if self.index > 0:
                return []
            self.chain.remove(self.names.index(sender))
            return [{"to": self.names[server], "message": {"Members": self.chain}} for server in self.chain]
        [(kind, content)] = message.items()
        if kind == "Members":
            before, self.chain = self.successor(), content
            has_changed = self.successor() != before and len(sys.argv) == 1
            return [self.pass_on(value) for value in self.log if has_changed]
        if kind == "Get" and self.chain[-1:] == [self.index]:
            return [{"to": "client", "message": {"Answer": {"to": content, "read": (self.log or [None])[-1]}}}]
        is_put = kind == "Update" or kind == "Put" and self.chain[:1] == [self.index]
        if is_put and content not in self.log:
            self.log.append(content)
            return [self.pass_on(content)]
        return []


for line in sys.stdin:
    question, answer = json.loads(line), {}
    if question["do"] == "begin":
        nodes = {name: Node(index, question["servers"]) for index, name in enumerate(question["servers"])}
    elif question["do"] != "crash":
        node = nodes[question["at"]]
        sent = node.receive(question.get("from"), question["message"])
        state = {"Server": {"chain": node.chain, "log": node.log}} if node.index else {"Master": {"chain": node.chain}}
        answer = {"sent": sent, "state": state}
    print(json.dumps(answer), flush=True)
