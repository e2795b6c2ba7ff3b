"""The kit imports a part of itself only when that is used."""

import subprocess
import sys

import pytest

DESIGN = """
import sys
import quorate

design = quorate.Design()

@design.role()
class Node(quorate.Role):
    @quorate.action(times=1)
    def look(self):
        self.has_looked = quorate.UNKNOWN is not None
        assert "quorate._adapter" not in sys.modules and "asyncio" not in sys.modules

@design.invariant
def anything(world):
    return True
"""


def test_a_design_does_not_wait_for_the_parts_that_run_servers(run_design):
    assert run_design("check design.py", DESIGN).startswith("0 ")


def test_a_step_that_uses_such_a_part_is_refused_and_not_accused(run_design):
    report = run_design("check design.py", DESIGN.replace("UNKNOWN", "validate"))
    assert report.startswith("2 ") and "`quorate.validate` is for tests" in report


@pytest.mark.parametrize(
    "script",
    [
        "from quorate import *; assert issubclass(Server, object) and callable(validate)",
        "import pydoc, quorate; assert 'class AsyncServer' in pydoc.plain(pydoc.render_doc(quorate))",
        "import quorate; assert not hasattr(quorate, 'Sever')",
    ],
)
def test_a_new_process_sees_exactly_the_public_names(script):
    subprocess.run([sys.executable, "-c", script], check=True)
