"""Real servers on loopback, with copies of their files after each procedure."""

import json
import os
import shutil
import signal
import subprocess
import time
from pathlib import Path

# An address of its own spares each run the search for free ports.
HOST = f"127.{1 + (os.getpid() >> 16)}.{os.getpid() >> 8 & 255}.{os.getpid() & 255}"


def until(attempt):
    """Repeats `attempt` until it returns something, because servers refuse requests while they settle."""
    end = time.monotonic() + 180
    while not (result := attempt()):
        assert time.monotonic() < end, "not in time"
        time.sleep(0.1)
    return result


def copy(source, target):
    """Copies a file, without most of the zeros that a server has allocated in advance."""
    with open(source, "rb") as original, open(target, "wb") as new:
        while part := original.read(1 << 16):
            new.write(part)
            if part == bytes(len(part)):
                break


class Cluster:
    def __init__(self, out):
        self.out = Path(out).resolve()
        self.live = self.out / "live"
        self.running = {}
        self.stages = []

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.kill(*self.running)
        (self.out / "stages.json").write_text(json.dumps(self.stages))

    def home(self, node):
        (self.live / f"n{node}").mkdir(parents=True, exist_ok=True)
        return self.live / f"n{node}"

    def spawn(self, node, command):
        with open(self.home(node) / "server.log", "ab") as log:
            self.running[node] = subprocess.Popen(command, cwd=self.home(node), stdout=log, stderr=log)

    def kill(self, *nodes, how=signal.SIGKILL):
        for node in nodes:
            self.running[node].send_signal(how)
            self.running.pop(node).wait()

    def signal(self, how, *nodes):
        for node in nodes:
            self.running[node].send_signal(how)

    def keep(self, name, **facts):
        """Copies all files at one moment. `facts` are what the servers themselves have answered."""
        self.signal(signal.SIGSTOP, *self.running)
        for process in self.running.values():
            os.waitid(os.P_PID, process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
        shutil.copytree(self.live, self.out / name, ignore=shutil.ignore_patterns("*.tmp", "db"), copy_function=copy)
        self.signal(signal.SIGCONT, *self.running)
        self.stages.append({"name": name, **facts})
