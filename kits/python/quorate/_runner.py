"""Runs the program `quorate` from a test, which the program then starts again as its adapter."""

from __future__ import annotations

import contextlib
import json
import os
import shlex
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING

from . import _caller, _serving
from ._declaration import declaration
from ._options import Options
from ._process import cleaning_up_at_sigterm, run_to_end
from ._program import SetupError, conclude, program
from ._server import AsyncServer, BaseServer, Server

if TYPE_CHECKING:
    from typing import Unpack

__tracebackhide__ = True  # Tells pytest to show the user's line, and not these.

RUNS = 300
ANSWERS = 3
OUTCOMES = "QUORATE_EARLIER_CALLS"
REACHED = "reached"
NONDETERMINISM = """\
In Python, the usual causes are a variable of a module or a class, which all servers share; a set of objects that are
hashed by their address; `id`; a clock in C; and a generator of random numbers that was made before `start`."""


def check(
    server: type[Server],
    *,
    exactly: bool = False,
    skip: Sequence[str] = (),
    args: Sequence[str] = (),
    **options: Unpack[Options],
) -> str:
    """Explores every order of events. Prints and returns the report of a pass, and raises any other.

    It samples long runs, and then lets all but your `bounds` grow, equally far on every machine. If that takes more
    than ten minutes, it is inconclusive. With `exactly`, it only exhausts your bounds and the defaults of the others,
    without a time limit.

    `skip` switches invariants off. `args` go to `quorate check`, such as `["--time-limit", "30s"]`.
    """
    words = ["--set=servers=3", *pinned_bounds(server, options)] if exactly else []
    return run("check", server, options, [*words, *skipping(skip), "--then", *args])


def simulate(
    server: type[Server | AsyncServer],
    *,
    runs: int = RUNS,
    skip: Sequence[str] = (),
    args: Sequence[str] = (),
    **options: Unpack[Options],
) -> str:
    """Like `check`, but only tries random runs, which are the same each time."""
    words = [f"--runs={runs}", *pinned_bounds(server, options), *skipping(skip)]
    return run("simulate", server, options, [*words, "--then", *args])


def serve(server: type[Server | AsyncServer], **options: Unpack[Options]) -> None:
    """Makes a script an adapter for the command line: `quorate check -- python3 script.py`."""
    declaration(server, options)
    if sys.flags.hash_randomization and os.environ.get("PYTHONHASHSEED") != "0":
        # The order of a set of texts would differ between processes.
        os.execve(sys.executable, [sys.executable, *sys.orig_argv[1:]], os.environ | {"PYTHONHASHSEED": "0"})
    answers = os.dup(1)
    os.dup2(2, 1)
    _serving.answer_all(server, options, answers)


def run(verb: str, server: type[BaseServer], options: Options, words: list[str]) -> str:
    declaration(server, options)
    caller = _caller.find()
    if not caller:
        raise SetupError("Quorate has to start this code again, so put it into a test or a script")
    folder = caller.folder()
    if OUTCOMES in os.environ:
        earlier = json.loads(Path(os.environ[OUTCOMES]).read_text())
        if len(caller.outcomes) == len(earlier):
            Path(os.environ[OUTCOMES]).with_name(REACHED).touch()
            _serving.answer_all(server, options, ANSWERS)
            with contextlib.suppress(Exception):
                caller.tear_down()
            os._exit(0)  # The runner must neither go on nor write its reports.
        code, report = earlier[len(caller.outcomes)]
    elif (saved := caller.directory / os.environ.get("QUORATE_REPLAY", "")).name == folder.name:
        _serving.replay(server, options, saved / "requests.jsonl")
        code, report = run_program(caller, saved, ["replay", str(saved / "counterexample.json"), *words])
    else:
        code, report = run_program(caller, folder, [verb, *words])
    caller.outcomes.append((code, report))
    return conclude(code, report)


def run_program(caller: _caller.Caller, folder: Path, words: list[str]) -> tuple[int, str]:
    # Takes the temporary files of the adapters too, which may be killed.
    with cleaning_up_at_sigterm(), tempfile.TemporaryDirectory(prefix="quorate-") as scratch:
        outcomes = Path(scratch, "outcomes.json")
        outcomes.write_text(json.dumps(caller.outcomes))
        own = {OUTCOMES: str(outcomes), "TMPDIR": scratch, "PYTHONHASHSEED": "0", "PYTHONBREAKPOINT": "0"}
        line = f"QUORATE_REPLAY={shlex.quote(str(folder))} PYTHONHASHSEED=0 {shlex.join(caller.debugger)}"
        kit = [f"--kit={folder}", f"--kit-debugger={line}", f"--kit-nondeterminism={NONDETERMINISM}"]
        command = [program(), *words, *kit, "--", *caller.command]
        code, report = run_to_end(command, os.environ | caller.environment | own, caller.directory)
        is_reached = outcomes.with_name(REACHED).exists()
    if take_cause(folder) == "no-start" and not is_reached:
        report += "\nQuorate starts the test again, which has to keep its name, and reach this call in its main thread."
    return code, report


def take_cause(folder: Path) -> str:
    """Returns the cause of the program's error, or an empty text if it has named none."""
    path = folder / "cause.json"
    if not path.exists():
        return ""
    cause = json.loads(path.read_text())["cause"]
    path.unlink()
    return str(cause)


def pinned_bounds(server: type[BaseServer], options: Options) -> list[str]:
    return [f"--set={name}={value}" for name, value in declaration(server, options)["bounds"].items()]


def skipping(invariants: Sequence[str]) -> list[str]:
    return [f"--skip={name}" for name in ([invariants] if isinstance(invariants, str) else invariants)]
