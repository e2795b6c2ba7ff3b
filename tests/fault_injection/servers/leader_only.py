"""A store with the protocol of Redis, but no scripts. Only n2 answers, and only after JOIN. Arguments plant bugs."""

import json
import os
import socket
import sys
import threading
from pathlib import Path

file, lock = Path(os.environ["QUORATE_DATA"], "values"), threading.Lock()
is_restarted = file.exists()
values = json.loads(file.read_text()) if is_restarted else {}
if is_restarted and "alarm" in sys.argv:
    print("2030-01-01 00:00:00,000 ERROR Digests are not matching", flush=True)


def sync(path):
    descriptor = os.open(path, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


def save():
    new = file if "in-place" in sys.argv else file.with_suffix(".new")
    new.write_text(json.dumps(values))
    sync(new)
    new.rename(file)
    sync(file.parent)


def answer(name, *arguments):
    if name not in ("GET", "SET", "JOIN"):
        return "-ERR unknown command"
    if "sharded" in sys.argv and arguments:
        if (int(arguments[0][-1]) + int(os.environ["QUORATE_NODE"][1:])) % 2:
            return "-TRYAGAIN not the owner"
    elif os.environ["QUORATE_NODE"] != "n2" or name != "JOIN" and not file.exists():
        return "-TRYAGAIN not the leader"
    if is_restarted and "stuck" in sys.argv or name == "SET" and "read-only" in sys.argv:
        return "-LOADING for ever"
    if name == "GET":
        return f"+{values[arguments[0]]}" if arguments[0] in values else "$-1"
    values.update([arguments] if arguments else [])
    if "early-answer" not in sys.argv:
        save()
    return "+OK"


def serve(connection):
    lines = connection.makefile()
    for count in lines:
        words = [next(lines).strip() for _ in range(2 * int(count[1:]))][1::2]
        with lock:
            reply = answer(*words)
            connection.sendall(f"{reply}\r\n".encode())
            if reply == "+OK" and "early-answer" in sys.argv:
                save()


sync(file.parent)
listener = socket.create_server(("127.0.0.1", int(os.environ["QUORATE_ADDRESS"].split(":")[1])))
while True:
    threading.Thread(target=serve, args=listener.accept()[:1]).start()
