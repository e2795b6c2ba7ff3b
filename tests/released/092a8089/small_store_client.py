#!/usr/bin/env python3
"""A client of small_store.py for `quorate record command`: docs/recording-your-system.md."""

import json
import socket
import sys


def answer(question):
    global node
    if question["f"] == "open":
        host, port = question["address"].rsplit(":", 1)
        node = socket.create_connection((host, int(port))).makefile("rw")
        return {"type": "ok", "version": "small store", "leader": question["node"] == "n1"}
    match question["f"], question.get("value"):
        case "read", _:
            print("GET", question["key"], file=node, flush=True)
        case "write", value:
            print("SET", question["key"], value, file=node, flush=True)
        case "cas", [old, new]:
            print("CAS", question["key"], old, new, file=node, flush=True)
        case other, _:
            return {"type": "fail", "error": f"the store has no {other}"}
    word, _, rest = node.readline().strip().partition(" ")
    if word in ("OK", "OTHER"):
        return {"type": "ok" if word == "OK" else "fail", "result": rest or None}
    return {"type": "info", "error": rest or "the node closed the connection"}


for line in sys.stdin:
    try:
        reply = answer(json.loads(line))
    except OSError as error:
        reply = {"type": "info", "error": str(error)}
    print(json.dumps(reply), flush=True)
