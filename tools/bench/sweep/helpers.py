"""The parts of the sweep that no single command does: `helpers.py FUNCTION ARGUMENT...`."""

import json
import os
import re
import signal
import subprocess
import sys
from pathlib import Path

import log_speed
import quorate
from histories import Line, history

# So few operations that the cost of each file shows.
SMALL_HISTORY = 20


def small_histories(count: str) -> None:
    """Writes the folder `many`, and the file `one` with a key for each history in that."""
    Path("many").mkdir()
    with open("one.jsonl", "w") as one:
        for key in range(int(count)):
            lines = list(history("register", SMALL_HISTORY, seed=key))
            Path(f"many/{key}.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines))
            one.writelines(
                json.dumps(line | {"key": key, "process": f"{key}.{line['process']}"}) + "\n" for line in lines
            )


def logs(elections: str) -> None:
    Path("logs").mkdir()
    for member in log_speed.MEMBERS:
        log_speed.write(Path(f"logs/{member}.log"), member, int(elections), others=20)


class Register:
    """A model as a user writes it. An operation without an input is a read."""

    initial = 0

    def step(self, state: int, input: int | None, output: int | None) -> tuple[bool, int]:
        return (output == state, state) if input is None else (True, input)


def python_model(operations: str) -> None:
    def operation(line: Line) -> quorate.Operation:
        return quorate.Operation(line["process"], line.get("value"), line.get("result"), line["invoke"], line["return"])

    quorate.validate(map(operation, history("register", int(operations))), Register)


def page(address: str) -> None:
    """Loads a page in a browser, and fails unless it has drawn itself."""
    options = ["--disable-background-networking", "--virtual-time-budget=5000", "--dump-dom"]
    options += ["--no-sandbox"] if os.geteuid() == 0 else []
    drawn = subprocess.run(["chromium-headless-shell", *options, address], capture_output=True, text=True, check=True)
    if not re.search('<div id="app"( aria-busy="false")?><header', drawn.stdout):
        sys.exit("the page is not drawn")


def served_page(file: str) -> None:
    command = ["quorate", "explore", file, "--port", "0", "--format", "json"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as server:
        try:
            page(next(line for line in server.stdout or () if '"address"' in line).split('"')[3])
        finally:
            server.send_signal(signal.SIGINT)


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])
