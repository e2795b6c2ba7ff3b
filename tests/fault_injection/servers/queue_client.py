"""Passes each request to queues.py, with a process for each connection."""

import json
import socket
import sys

for line in sys.stdin:
    question = json.loads(line)
    try:
        if question["f"] == "open":
            wire = socket.create_connection(tuple(question["address"].split(":"))).makefile("rw")
            reply = {"type": "ok"}
        else:
            print(line, end="", file=wire, flush=True)
            reply = json.loads(wire.readline())
    except (OSError, ValueError) as error:
        reply = {"type": "info", "error": str(error)}
    print(json.dumps(reply), flush=True)
