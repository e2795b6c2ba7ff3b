#!/usr/bin/env python3
"""A small store of registers, as a system for `quorate record`: docs/recording-your-system.md.

The node n1 has all data. The other nodes forward each command to n1. A command is a line of text:

    GET key               is answered with OK and the value, or with OK alone
    SET key value         is answered with OK
    CAS key old new       is answered with OK, or with OTHER and the value that the key has

`--cache` plants a mistake: a node that cannot reach n1 answers a GET with the last value that it has seen.
"""

import os
import socket
import socketserver
import sys
import threading

NUMBER = int(os.environ["QUORATE_NODE"][1:]) - 1
PEERS = os.environ["QUORATE_PEERS"].split(",")
values, lock = {}, threading.Lock()
DATA = os.environ["QUORATE_DATA"]
log = open(os.path.join(DATA, "log"), "a+", buffering=1)


def host_and_port(address):
    host, port = address.rsplit(":", 1)
    return host, int(port)


def recover():
    log.seek(0)
    # A loss of power can leave the beginning of a last line, which was never acknowledged.
    lines = [line for line in log if line.endswith("\n")]
    values.update(line.split() for line in lines)
    log.truncate(sum(map(len, lines)))
    # Clients will see all these lines, so they must be on the disk, and so must the name of the file.
    os.fsync(log.fileno())
    os.fsync(os.open(DATA, os.O_RDONLY))


def execute(command, key, *arguments):
    with lock:
        found = values.get(key, "")
        if command == "GET":
            return f"OK {found}"
        if command == "CAS" and found != arguments[0]:
            return f"OTHER {found}"
        print(key, arguments[-1], file=log)
        os.fsync(log.fileno())
        values[key] = arguments[-1]
        return "OK"


def forward(command, key, *arguments):
    try:
        with socket.create_connection(host_and_port(PEERS[0]), timeout=0.2) as primary:
            primary.sendall(" ".join([command, key, *arguments, "\n"]).encode())
            answer = primary.makefile().readline().strip()
    except OSError:
        answer = ""
    if command == "GET" and answer:
        values[key] = answer
    elif command == "GET" and "--cache" in sys.argv:
        answer = values.get(key)  # The mistake: n1 may have a newer value.
    return answer or "UNKNOWN n1 does not answer"


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            answer = (forward if NUMBER else execute)(*line.decode().split())
            self.wfile.write(f"{answer}\n".encode())


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    request_queue_size = 128


recover()
threading.Thread(target=Server(host_and_port(PEERS[NUMBER]), Handler).serve_forever).start()
Server(host_and_port(os.environ["QUORATE_ADDRESS"]), Handler).serve_forever()
