#!/usr/bin/env python3
"""A client of small_store.py for `quorate record command`: docs/recording-your-system.md."""

import json
import socket
import socketserver
import sys
import threading


class Connection(socketserver.StreamRequestHandler):
    """Answers the questions of one client of the recorder, through one connection with a node."""

    def handle(self):
        for line in self.rfile:
            try:
                reply = self.answer(json.loads(line))
            except OSError as error:
                reply = {"type": "info", "error": str(error)}
            self.wfile.write(json.dumps(reply).encode() + b"\n")

    def answer(self, question):
        if question["f"] == "open":
            host, port = question["address"].rsplit(":", 1)
            self.node = socket.create_connection((host, int(port))).makefile("rw")
            return {"type": "ok", "version": "small store", "leader": question["node"] == "n1"}
        match question["f"], question.get("value"):
            case "read", _:
                print("GET", question["key"], file=self.node, flush=True)
            case "write", value:
                print("SET", question["key"], value, file=self.node, flush=True)
            case "cas", [old, new]:
                print("CAS", question["key"], old, new, file=self.node, flush=True)
            case other, _:
                return {"type": "fail", "error": f"the store has no {other}"}
        word, _, rest = self.node.readline().strip().partition(" ")
        if word in ("OK", "OTHER"):
            return {"type": "ok" if word == "OK" else "fail", "result": rest or None}
        return {"type": "info", "error": rest or "the node closed the connection"}


class Server(socketserver.ThreadingUnixStreamServer):
    daemon_threads = True
    request_queue_size = 512


server = Server(json.loads(input())["socket"], Connection)
threading.Thread(target=server.serve_forever, daemon=True).start()
print('{"type": "listening"}', flush=True)
sys.stdin.read()  # The recorder closes the input when it ends.
