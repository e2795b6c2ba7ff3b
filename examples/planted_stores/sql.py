"""A node that keeps its values in SQLite or PostgreSQL, and speaks GET and SET of Redis: sql.py STORE [MISTAKE]."""

import itertools
import os
import socketserver
import sqlite3
import subprocess
import sys
import threading
import time
from pathlib import Path
from typing import Any

TABLE = "CREATE TABLE IF NOT EXISTS registers (key text PRIMARY KEY, value bigint)"
GET = "SELECT value FROM registers WHERE key = '{}'"
SET = "INSERT INTO registers VALUES ('{}', {}) ON CONFLICT (key) DO UPDATE SET value = excluded.value"


def open_sqlite(mistake: str) -> Any:
    base = sqlite3.connect("base", isolation_level=None, check_same_thread=False)
    base.execute(f"PRAGMA synchronous = {'FULL' if mistake == 'synchronous-full' else 'EXTRA'}")
    return base


def open_postgres(mistake: str) -> Any:
    import psycopg

    programs = max(Path("/usr/lib/postgresql").glob("*/bin"))
    if not Path("base").exists():
        subprocess.run(
            f"rm -rf new && {programs}/initdb --no-locale new && mv new base && sync", shell=True, check=True
        )
    # A crash within its start leaves an empty lock file, which PostgreSQL asks its operator to remove.
    for path in [Path("base/postmaster.pid"), Path(".s.PGSQL.5432.lock")]:
        if path.exists() and not path.read_bytes().strip(b"\0"):
            path.unlink()
    settings = {"asynchronous-commit": ["--synchronous_commit=off"], "no-full-page-writes": ["--full_page_writes=off"]}
    server = subprocess.Popen([programs / "postgres", "-Dbase", "-k", Path.cwd(), "-h", "", *settings.get(mistake, [])])
    while server.poll() is None:
        try:
            return psycopg.connect(host=str(Path.cwd()), dbname="postgres", autocommit=True)
        except psycopg.OperationalError:
            time.sleep(0.2)
    sys.exit(server.returncode)


def answer(words: list[str]) -> str:
    with lock:
        match words:
            case ["PING"]:
                return "+PONG"
            case ["SET", key, value]:
                base.execute(SET.format(key, int(value)))
                return "+OK"
            case ["GET", key]:
                row = base.execute(GET.format(key)).fetchone()
                return f":{row[0]}" if row else "$-1"
        return "-ERR unknown command"


class Session(socketserver.StreamRequestHandler):
    """A connection, on which each command is a count of words, and then each word behind its length."""

    def handle(self) -> None:
        for count in self.rfile:
            words = [line.decode().strip() for line in itertools.islice(self.rfile, 1, 2 * int(count[1:]), 2)]
            self.wfile.write(f"{answer(words)}\r\n".encode())


os.chdir(os.environ["QUORATE_DATA"])
lock, base = threading.Lock(), {"sqlite": open_sqlite, "postgres": open_postgres}[sys.argv[1]]("".join(sys.argv[2:]))
base.execute(TABLE)
host, port = os.environ["QUORATE_ADDRESS"].split(":")
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer((host, int(port)), Session).serve_forever()
