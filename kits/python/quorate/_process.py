"""Runs the program so that it ends with the test, and has the time to end its adapters."""

import contextlib
import signal
import subprocess
import threading
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

# Seconds for which the program may clean up before it is killed.
GRACE = 5


class Terminated(BaseException):
    """Unwinds the stack after `SIGTERM`."""


@contextlib.contextmanager
def cleaning_up_at_sigterm() -> Iterator[None]:
    """Lets that signal end the process only after the `with` blocks inside, unless the user handles it."""

    def unwind(*_: object) -> None:
        raise Terminated

    if threading.current_thread() is not threading.main_thread() or signal.getsignal(signal.SIGTERM) != signal.SIG_DFL:
        yield
        return
    signal.signal(signal.SIGTERM, unwind)
    try:
        yield
    except Terminated:
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        signal.raise_signal(signal.SIGTERM)
    finally:
        signal.signal(signal.SIGTERM, signal.SIG_DFL)


def run_to_end(
    command: Sequence[str],
    environment: Mapping[str, str] | None = None,
    directory: Path | None = None,
    source: int = subprocess.DEVNULL,
) -> tuple[int, str]:
    """Returns the exit code and all output. At Ctrl-C, `subprocess.run` would kill only the program."""
    with subprocess.Popen(
        command,
        cwd=directory,
        env=environment,
        stdin=source,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        errors="replace",
    ) as process:
        try:
            output, _ = process.communicate()
        except BaseException:
            process.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.communicate(timeout=GRACE)
            process.kill()
            raise
    return process.returncode, output
