"""The loop that the adapters in this folder share. A server has the methods `boot`, `on` and `show`."""

import copy
import itertools
import json
import sys


class Base:
    def __init__(self, name, names, disk):
        self.name, self.peers, self.disk, self.sent = name, [one for one in names if one != name], disk, []
        self.earlier_disks, self.started, self.ids, self.request = [], {}, itertools.count(70001), {}
        self.boot()

    def send(self, receivers, kind, **fields):
        self.sent += [{"to": to, "message": {kind: fields}} for to in receivers]

    def call(self, receivers, kind, **fields):
        self.sent += [{"to": to, "message": {kind: fields}, "call": next(self.ids)} for to in receivers]

    def reply(self, kind, **fields):
        self.sent.append({"to": self.request["from"], "message": {kind: fields}, "reply": self.request["call"]})

    def sync(self, key, value):
        self.earlier_disks.append(self.disk)
        self.disk = self.disk | {key: copy.deepcopy(value)}
        self.sent.append({"sync": key})

    def step(self, request):
        self.request, self.sent, self.started = request, [], {}
        name = request.get("timer", request.get("event", request["do"]))
        [(kind, fields)] = request.get("message", {name: {}}).items()
        self.on(kind, fields, request.get("from", request.get("peer")))


def serve(new_server, declaration, judge=None):
    servers = {}
    for line in sys.stdin:
        request = json.loads(line)
        do, at = request["do"], request.get("at")
        if do == "begin":
            names, answer = request["servers"], declaration
        elif do == "judge":
            answer = judge(request["states"])
        elif do == "crash":
            if "lost_syncs" in request:
                servers[at].disk = servers[at].earlier_disks[-request["lost_syncs"]]
            answer = {"dump": servers[at].disk}
        else:
            if do in ("start", "restart"):
                servers[at] = new_server(at, names, servers[at].disk if do == "restart" else {})
            else:
                servers[at].step(request)
            answer = dict(servers[at].show(), sent=servers[at].sent, started_timers=servers[at].started)
        print(json.dumps(answer), flush=True)
