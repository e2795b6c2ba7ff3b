"""Lets Quorate check that copies of a text converge under pycrdt's sync protocol.

    quorate simulate --set servers=2 --set commands=2 -- python3 examples/track_record/pycrdt_adapter.py [trusts-vector]

Like pycrdt's `Provider`, a peer asks for what it lacks when a connection opens, and then passes every change on.
`trusts-vector` plants a bug: a peer with an equal state vector gets no answer, although deletions do not show in it.
"""

import json
import sys
from typing import Any

import pycrdt  # type: ignore

TRUSTS_VECTOR = "trusts-vector" in sys.argv
Json = dict[str, Any]


class Peer:
    def __init__(self, name: str, names: list[str], life: int, disk: list[bytes]) -> None:
        self.others = [other for other in names if other != name]
        self.life, self.disk = life, disk
        self.sent: list[Json] = []
        # An update that comes too early waits unseen in the document, so the dump needs all that have come.
        self.received: set[str] = set()
        # pycrdt would draw a random id for each life, and runs could not be repeated.
        self.doc = pycrdt.Doc(client_id=life * len(names) + names.index(name))
        self.text = self.doc.get("text", type=pycrdt.Text)
        for update in disk:
            self.doc.apply_update(update)
        self.doc.observe(self.changed)
        self.send(self.others, pycrdt.create_sync_message(self.doc))

    def send(self, receivers: list[str], data: bytes) -> None:
        message = {"type": pycrdt.YSyncMessageType(data[1]).name, "data": data.hex()}
        self.sent += [{"to": to, "message": message} for to in receivers]

    def changed(self, event: Any) -> None:
        self.disk.append(event.update)
        self.send(self.others, pycrdt.create_update_message(event.update))

    def edit(self, command: int) -> None:
        # All edits are in the middle, so that concurrent ones collide.
        middle = len(self.text) // 2
        if command % 2 == 0 and len(self.text) > 0:
            del self.text[middle]
        else:
            self.text.insert(middle, chr(ord("a") + command % 26) + str(command))

    def receive(self, sender: str, data: bytes) -> None:
        if TRUSTS_VECTOR and data == pycrdt.create_sync_message(self.doc):
            return
        if reply := pycrdt.handle_sync_message(data[1:], self.doc):
            self.send([sender], reply)
        else:
            self.received.add(data.hex())

    def step(self, request: Json) -> Json:
        if request["do"] == "command":
            self.edit(request["message"]["ClientCommand"]["command"])
        elif request["do"] == "deliver":
            self.receive(request["from"], bytes.fromhex(request["message"]["data"]))
        elif request["do"] == "reconnect":
            self.send([request["peer"]], pycrdt.create_sync_message(self.doc))
        sent, self.sent = self.sent, []
        dump = {"life": self.life, "disk": [update.hex() for update in self.disk]}
        if request["do"] == "crash":
            return {"dump": dump}
        dump["received"] = sorted(self.received)
        return {"sent": sent, "timers": [], "state": {"text": str(self.text)}, "dump": dump}


names: list[str] = []
peers: dict[str, Peer] = {}
for line in sys.stdin:
    request = json.loads(line)
    do, name = request["do"], request.get("at")
    answer: Json
    if do == "begin":
        names = request["servers"]
        answer = {"network": "ordered", "reconnects": True, "judges": True}
    elif do == "judge":
        answer = {"goals": {"convergence": len({state["text"] for state in request["states"].values()}) <= 1}}
    else:
        if do == "start":
            peers[name] = Peer(name, names, 0, [])
        elif do == "restart":
            peers[name] = Peer(name, names, peers[name].life + 1, peers[name].disk)
        answer = peers[name].step(request)
    print(json.dumps(answer), flush=True)
