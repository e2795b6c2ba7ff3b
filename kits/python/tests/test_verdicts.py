"""The kit together with the program."""

import asyncio
import os
import re
import signal
import subprocess
import sys
import textwrap
import threading
import time
from pathlib import Path

import pytest

import quorate

# The example in the documentation of the package.
LOCK = textwrap.dedent(re.search(r"^    import.*?\n\n(?=\w)", quorate.__doc__, re.S | re.M)[0])
FEW = {"servers": 2, "args": ["--threads=1"]}


def test_a_failure_has_steps_a_page_and_a_line_for_the_debugger(pytester):
    file = pytester.makepyfile(test_lock=LOCK)
    failure = pytester.runpytest_subprocess().stdout.str()
    assert "`one holder` is violated after 4 steps" in failure
    assert "one holder" in Path(re.search(r"\S+\.html", failure)[0]).read_text()
    line = re.search("QUORATE_REPLAY=.*", failure)[0]

    keys = "break Lock.receive\ncontinue\np 'stopped', self.name, message\ncontinue\n"
    debugged = subprocess.run(line, shell=True, input=keys, capture_output=True, text=True)
    assert "('stopped', 'S2', 'Token')" in debugged.stdout
    assert debugged.returncode == 1

    file.write_text(LOCK.replace('== "S1"', '== "S1" and not self.disk; self.disk["has_run"] = True'))
    assert subprocess.run(line, shell=True, input=b"continue\n").returncode == 0


def test_a_script_can_check_and_serve(pytester):
    script = pytester.makepyfile(checks=LOCK + "test_lock()")
    assert "quorate.Violation" in pytester.runpython(script).stderr.str()
    script = pytester.makepyfile(serves=LOCK.replace(".check", ".serve") + "test_lock()")
    assert pytester.run(quorate._program.program(), "check", "--", sys.executable, script).ret == 1


def test_pytest_may_end_its_options_with_two_dashes(pytester):
    result = pytester.runpytest_subprocess("--", pytester.makepyfile(test_lock=LOCK))
    assert "`one holder` is violated" in result.stdout.str()


SPINS = """
import os, quorate

class Spins(quorate.Server):
    def start(self):
        os.write(REPORT, b"%d" % os.getpid())
        while True:
            pass

REPORT = os.open("pipe", os.O_WRONLY)
quorate.check(Spins, args=["--answer-time=1h"])
"""


@pytest.mark.parametrize("send, number", [(os.killpg, signal.SIGINT), (os.kill, signal.SIGTERM)])
def test_no_process_and_no_folder_outlives_the_test(pytester, send, number):
    script, temporary = pytester.makepyfile(spins=SPINS), pytester.mkdir("temporary")
    os.mkfifo("pipe")
    test = subprocess.Popen(
        [sys.executable, script],
        env=os.environ | {"TMPDIR": str(temporary)},
        start_new_session=True,
        # A job in the background inherits an ignored Ctrl-C.
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
    )
    with open("pipe", "rb", buffering=0) as pipe:
        adapter = int(pipe.read(20))
        send(test.pid, number)
        assert test.wait() == -number
    with pytest.raises(ProcessLookupError):
        os.kill(adapter, signal.SIGKILL)
    assert not list(temporary.iterdir())


class Register(quorate.AsyncServer):
    """S1 has the value, and the others ask it."""

    syncs_first = True

    async def handle(self, sender, number):
        if number:
            self.disk["value"] = number
            asyncio.get_running_loop().call_soon(self.sync)
            if self.syncs_first:
                await asyncio.sleep(0)
        return self.disk.get("value")

    async def command(self, number):
        await self.call("S1", number)
        self.acknowledge(number)

    async def read(self, number):
        self.answer(number, await self.call("S1", None))


def test_each_call_sees_what_its_test_has_patched(monkeypatch):
    monkeypatch.setattr(Register, "syncs_first", False)
    with pytest.raises(quorate.Violation, match="`linearizability` is violated"):
        quorate.simulate(Register, syncs=True, **FEW)
    monkeypatch.undo()
    monkeypatch.setenv("QUORATE_OPTIONS", "--runs 30 --threads 1")
    report = quorate.simulate(Register, syncs=True, **FEW)
    assert "no violation in 30 runs" in report
    assert "not explored other orders of threads or tasks" in report


class Flag(quorate.Server):
    def command(self, number):
        self.value = number

    def invariants(self):
        return {"anything": True}


class Generating(Flag):
    def command(self, number):
        self._numbers = (number for _ in "abc")


class Dated(Flag):
    def command(self, number):
        self.value = time.process_time_ns()


class Blocked(Flag):
    def command(self, number):
        lock = threading.Lock()
        with lock, lock:
            pass


@pytest.mark.parametrize(
    "server, cause",
    [
        (Register, "they have threads or tasks"),
        (Generating, "`self._numbers` holds a generator"),
        (Dated, "(?s)is not deterministic.*a clock in C"),
        (Blocked, r"(?s)blocked on a lock.*test_verdicts.py:\d+"),
    ],
)
def test_nothing_holds_and_nothing_is_violated(server, cause):
    with pytest.raises(quorate.SetupError, match=cause):
        quorate.check(server, args=["--set=commands=2", "--threads=1"])


def test_a_missed_goal_is_a_violation():
    goals = {"convergence": lambda states: len({state.get("value") for state in states.values()}) == 1}
    with pytest.raises(quorate.Violation, match="`convergence` is violated"):
        quorate.simulate(Flag, goals=goals, bounds={"crashes": 0}, **FEW)


def test_durations_rule_orders_out():
    class Timed(quorate.Server):
        def start(self):
            self.running = ["Short", "Long"]
            self.timer_started("Short", 1)
            self.timer_started("Long", 2, 3)

        def timers(self):
            return {name: lambda name=name: self.running.remove(name) for name in self.running}

        def invariants(self):
            return {"in order": self.running != ["Short"]}

    assert "every property holds" in quorate.check(Timed, bounds={"drift": 10}, args=["--set=servers=2"])


def test_a_missing_program_is_named(monkeypatch):
    monkeypatch.setenv("QUORATE_PROGRAM", "no-quorate")
    with pytest.raises(quorate.SetupError, match="`no-quorate` was not found"):
        quorate.check(Flag)
