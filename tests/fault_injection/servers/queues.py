"""One node with durable queues, which delivers some elements twice. With `forgets` in its argument, it has no disk."""

import json
import os
import socketserver
import sys
import threading

lock, queues, repeated = threading.Lock(), {}, set()
log = os.fdopen(os.open(os.environ["QUORATE_DATA"] + "/log", os.O_RDWR | os.O_CREAT | os.O_APPEND), "a+")
log.seek(0)
if "forgets" not in sys.argv[1]:
    queues.update(map(json.loads, log))


def answer(question):
    key = question["key"]
    old = queues.get(key, [])
    if question["f"] == "dequeue" and not old:
        return {"type": "ok", "result": None}
    if question["f"] == "dequeue" and old[0] % 3 == 0 and (key, old[0]) not in repeated:
        repeated.add((key, old[0]))
        return {"type": "ok", "result": old[0]}
    queues[key] = old[1:] if question["f"] == "dequeue" else [*old, question["value"]]
    print(json.dumps([key, queues[key]]), file=log, flush=True)
    return {"type": "ok", "result": old[0] if question["f"] == "dequeue" else None}


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            with lock:
                self.wfile.write(json.dumps(answer(json.loads(line))).encode() + b"\n")


socketserver.ThreadingTCPServer.allow_reuse_address = True
host, port = os.environ["QUORATE_ADDRESS"].split(":")
socketserver.ThreadingTCPServer((host, int(port)), Handler).serve_forever()
