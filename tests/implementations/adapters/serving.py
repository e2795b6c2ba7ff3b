"""The loop that the adapters in this folder share. A server has the methods `boot`, `on` and `show`."""

import json
import sys


class Base:
    def __init__(self, name, names, disk):
        self.name, self.peers, self.disk, self.sent = name, [one for one in names if one != name], disk, []
        self.boot()

    def send(self, receivers, kind, **fields):
        self.sent += [{"to": to, "message": {kind: fields}} for to in receivers]


def serve(new_server, declaration):
    servers = {}
    for line in sys.stdin:
        request = json.loads(line)
        do, at = request["do"], request.get("at")
        if do == "begin":
            names, answer = request["servers"], declaration
        elif do == "crash":
            answer = {"dump": servers[at].disk}
        else:
            if do in ("start", "restart"):
                servers[at] = new_server(at, names, servers[at].disk if do == "restart" else {})
            else:
                [(kind, fields)] = request.get("message", {request.get("timer", request.get("event")): {}}).items()
                servers[at].on(kind, fields, request.get("from"))
            answer, servers[at].sent = dict(servers[at].show(), sent=servers[at].sent), []
        print(json.dumps(answer), flush=True)
