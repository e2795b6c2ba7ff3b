"""Runs `quorate validate` with a model that lives in this process."""

import contextlib
import ctypes
import os
import socket
import sys
import tempfile
import threading
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any

from . import _caller
from ._history import UNKNOWN, Operation
from ._model import Answerer, Numbered
from ._process import cleaning_up_at_sigterm, run_to_end
from ._program import SetupError, conclude, program

__tracebackhide__ = True


def validate(history: Iterable[Operation] | str | os.PathLike[str], model: Any, *, args: Sequence[str] = ()) -> str:
    """Checks that a history, or a file, is linearizable. Prints and returns the report of a pass, and raises any other.

    The model is a class, an object or a module with:

    - `initial`: the first state.
    - `step(state, input, output)`: whether that output is possible, and the next state. It changes no argument. The
      output of a pending operation is `UNKNOWN`.
    - optionally `key(input)`: operations with different keys are independent, and each key has its own state.
    - optionally `describe(input, output)`: words for the report.
    - optionally `dict_order`: False if no step depends on the order of a dict in the state, which is faster.
    - optionally `failed(state, input, output)`: whether an operation that a file records as `fail` can fail.

    `args` go to `quorate validate`, such as `["--time-limit", "30s"]`.
    """
    caller = _caller.find()
    words = [*args, *(["--kit", str(caller.folder())] if caller else [])]
    if isinstance(history, str | os.PathLike):
        with cleaning_up_at_sigterm():
            return conclude(*run_program([os.fspath(history), *words], Answerer(model)))
    with cleaning_up_at_sigterm(), tempfile.TemporaryDirectory(prefix="quorate-") as folder:
        calls = Numbered()
        path = Path(folder, "history")
        path.write_text("".join(line_of(operation, calls) for operation in list(history)))
        if not calls.values:
            raise SetupError("the history has no operations")
        return conclude(*run_program([str(path), "--hide-folder", folder, *words], Answerer(model, calls.values)))


def serve_model(model: Any) -> None:
    """Makes a script a model for the command line: `quorate validate FILE -- python3 script.py`."""
    answers = os.fdopen(os.dup(1), "wb")
    os.dup2(2, 1)
    Answerer(model).answer_all(sys.stdin.buffer, answers)


def line_of(operation: Operation, calls: Numbered) -> str:
    if not isinstance(operation, Operation):
        raise TypeError(f"a history consists of `quorate.Operation`, and not of {operation!r}")
    output = UNKNOWN if operation.is_pending else operation.output
    return operation.line(input=calls.number((operation.input, output)))


def run_program(words: list[str], answerer: Answerer) -> tuple[int, str]:
    command = [program(), "validate", *words, "--", "-"]
    ours, theirs = socket.socketpair()

    def serve() -> None:
        with contextlib.suppress(OSError, SystemExit), ours, ours.makefile("rb") as requests, ours.makefile("wb") as to:
            answerer.answer_all(requests, to)

    # The model has a thread of its own, because it may hang.
    thread = threading.Thread(target=serve, name="quorate-model", daemon=True)
    thread.start()
    with theirs:
        result = run_to_end(command, source=theirs.fileno())
    thread.join(0.1)
    if thread.is_alive() and hasattr(ctypes, "pythonapi"):
        # An endless loop would slow all later tests.
        ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(thread.ident or 0), ctypes.py_object(SystemExit))
    return result
