"""Cuts the power of a process that commits to SQLite, and counts lost commits and damaged files."""

import contextlib
import itertools
import json
import os
import random
import shutil
import sqlite3
import sys
import time
from pathlib import Path

synchronous, journal, rounds = sys.argv[1:]
data = Path("data").resolve()


def order(**what):
    Path("/tmp/.supervisor/control").write_text(json.dumps(what).replace("_", "-"))


def commit_for_ever(acknowledged, pipe):
    """Recovers, compares with what was acknowledged, and goes on. The power may fail during any of this."""
    base = sqlite3.connect(data / "base", isolation_level=None)
    base.executescript(f"pragma synchronous={synchronous}; pragma journal_mode={journal}; pragma wal_autocheckpoint=20")
    base.execute("create table if not exists items (place integer primary key, number, filler)")
    last, count = base.execute("select coalesce(max(number), 0), count(*) from items").fetchone()
    if last < acknowledged or count != min(last, 20) or base.execute("pragma integrity_check").fetchone() != ("ok",):
        return
    for number in itertools.count(last + 1):
        base.execute("replace into items values (?, ?, randomblob(3000))", (number % 20, number))
        os.write(pipe, b"%d " % number)
        time.sleep(0.001)


acknowledged = failures = 0
for _ in range(int(rounds)):
    data.mkdir(exist_ok=True)
    reader, writer = os.pipe()
    order(start={"node": 0, "directory": str(data)})
    if not os.fork():
        with contextlib.suppress(sqlite3.DatabaseError):
            commit_for_ever(acknowledged, writer)
        os._exit(1)
    os.close(writer)
    time.sleep(random.uniform(0.001, 0.012))
    order(power_loss={"node": 0})
    with open(reader) as numbers:
        acknowledged = max([acknowledged, *map(int, numbers.read().split())])
    if os.WIFEXITED(os.wait()[1]):
        acknowledged, failures = 0, failures + 1
        shutil.rmtree(data)
print(failures, acknowledged)
