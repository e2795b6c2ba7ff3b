"""The process that the program starts for `check design.py`."""

import contextlib
import json
import os
import sys
from pathlib import Path
from types import ModuleType
from typing import Any

from .. import _patches
from .._sandbox import Refusal
from .answers import Answerer
from .design import Design
from .step import running
from .text import own_traceback

to_text = json.JSONEncoder(separators=(",", ":"), ensure_ascii=False).encode


def load(file: Path) -> Design:
    module = sys.modules["__design__"] = ModuleType("__design__")
    module.__file__ = str(file)
    sys.argv[:], sys.path[0] = [str(file)], str(file.resolve().parent)
    running.is_loading = True
    exec(compile(file.read_bytes(), file, "exec"), vars(module))
    designs = {value for value in vars(module).values() if isinstance(value, Design)}
    if not designs:
        is_test = any(name.startswith(("test", "Test")) for name in vars(module))
        advice = f"run a test by `pytest {file}`" if is_test else f"if it is an adapter, name it as `-- python3 {file}`"
        raise Refusal(f"{file} has no `quorate.Design`; {advice}")
    if len(designs) > 1:
        raise Refusal(f"{file} has several designs, but each needs a file of its own")
    return designs.pop()


def serve(file: str) -> None:
    answerer = None
    with (
        open(os.dup(0), "rb") as requests,
        open(os.dup(1), "wb") as answers,
        contextlib.ExitStack() as patches,
    ):
        # The design may print, and must not read the requests.
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        os.dup2(2, 1)
        for line in requests:
            answer: dict[str, Any]
            try:
                if not answerer:
                    design = load(Path(file))
                    patches.enter_context(_patches.installed())
                    answerer = Answerer(design)
                answer = {"Ok": answerer.answer(*json.loads(line.decode()))}
            except Refusal as refusal:
                answer = {"Err": str(refusal)}
            except BaseException as error:
                answer = {"Err": f"{file} has raised an exception:\n{own_traceback(error)}"}
            answers.write(to_text(answer).encode(errors="replace") + b"\n")
            answers.flush()
