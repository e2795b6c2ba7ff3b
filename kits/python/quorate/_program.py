"""Finds the program `quorate`, and turns its exit codes into exceptions."""

import os
import shutil
import sysconfig

__tracebackhide__ = True  # Tells pytest to show the user's line, and not these.


class Violation(AssertionError):
    """The servers or a history violate a property. The text has the counterexample."""


class Inconclusive(AssertionError):
    """Nothing was violated, but too little happened for a pass, or the servers seem to be stuck."""


class SetupError(Exception):
    """There is no verdict, because of a limit of the kit or a mistake in its use."""


def program() -> str:
    # The wheel puts the program beside Python, where it is also found if that environment is not activated.
    path = os.pathsep.join([sysconfig.get_path("scripts"), *os.get_exec_path()])
    name = os.environ.get("QUORATE_PROGRAM") or "quorate"
    if found := shutil.which(name, path=path):
        return os.path.abspath(found)
    raise SetupError(f"the program `{name}` was not found; docs/your-code.md says how to install it")


def conclude(code: int, report: str) -> str:
    if code != 0:
        raise {1: Violation, 3: Inconclusive}.get(code, SetupError)(report)
    print(report)
    return report
