import contextlib
import json
import subprocess
import textwrap

import pytest

from quorate import _patches
from quorate._adapter import Adapter
from quorate._program import program

pytest_plugins = ["pytester"]


@pytest.fixture
def run_design(tmp_path, monkeypatch):
    """Runs a command beside a file design.py, and returns its exit code and its output as one line."""
    monkeypatch.setenv("COLUMNS", "120")

    def run(command, text):
        (tmp_path / "design.py").write_text(textwrap.dedent(text))
        words = command.split() if isinstance(command, str) else command
        result = subprocess.run([program(), *words], cwd=tmp_path, capture_output=True, text=True)
        return f"{result.returncode} " + " ".join((result.stdout + result.stderr).split())

    return run


@pytest.fixture
def cluster():
    """Starts S1 and S2 without the program, and returns a function that asks for a step."""
    with contextlib.ExitStack() as stack:
        stack.enter_context(_patches.installed())

        def start(server, **options):
            adapter = stack.enter_context(contextlib.closing(Adapter(server, options)))

            def ask(do, at="S1", **fields):
                if do == "command":
                    fields.setdefault("message", {"ClientCommand": {"command": fields.pop("number", 1)}})
                return json.loads(json.dumps(adapter.answer({"do": do, "at": at, "from": "S2", **fields})))

            ask.declared = ask("begin", servers=["S1", "S2"])
            ask.started = ask("start")
            ask("start", "S2")
            ask.adapter = adapter
            return ask

        yield start
