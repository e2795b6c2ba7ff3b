"""Designs on the command line."""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[3]
EXAMPLES = ROOT / "examples/designs"

# Tests replace its parts in capitals.
COUNTER = """
import os, random, time
from quorate import Design, Role, action
design, seen = Design(OPTIONS), []

@design.role(crash="restarts", disk=["count"])
class Counter(Role):
    def __init__(self):
        self.count, self.cache = 0, []

    @action(ACTION)
    def add(self):
        self.count += 1
        STEP

@design.KIND
def fine(world):
    return RESULT
"""
USUAL = {"OPTIONS": "", "ACTION": "times=2", "STEP": "pass", "KIND": "invariant", "RESULT": "True"}
COUNT = "world['counter'].count"
FAIR = "times=2, fair=True"


@pytest.fixture
def run(run_design):
    """Without a text, the design is `COUNTER` with these parts."""

    def run(command, text=None, **parts):
        return run_design(command, text or re.sub("|".join(USUAL), lambda name: (USUAL | parts)[name[0]], COUNTER))

    return run


@pytest.mark.parametrize(
    "name, bug",
    [
        ("saga", "no-tombstone"),
        ("paxos", "no-promise"),
        ("lease_cache", "counts-from-reply"),
        ("two_phase_commit", "hasty"),
        ("termination", "no-colour"),
    ],
)
def test_an_example_has_its_bug_and_its_repair_within_the_same_bounds(run, name, bug):
    text = (EXAMPLES / f"{name}.py").read_text()
    assert len(text.splitlines()) <= 75
    assert re.match("1 .*The bug shows in step", run(f"check design.py --bug {bug}", text))
    report = run("check design.py", text)
    assert report.startswith("0 ") and not re.search("(?i)raft|election|heartbeat|adapter|S1", report)


def test_the_tutorial_prints_what_it_shows(run):
    page = (ROOT / "docs/designs-in-python.md").read_text()
    text = "\n\n".join(re.findall(r"```python\n(.*?)```", page, re.S))
    assert (EXAMPLES / "fenced_lock.py").read_text().endswith(text)
    undeclared, endless = text.replace(", fair=True", ""), text.replace("self.start_timer(10, self.expire)", "")
    variants = [("--bug no-fence", text), ("", text), ("", undeclared), ("--set client=1", endless)]
    for (options, design), shown in zip(variants, re.findall(r"```text\n(.*?)```", page, re.S), strict=True):
        report = run(f"check design.py {options}", design).replace("design.py", "fenced_lock.py")
        for line in set(shown.splitlines()) - {"..."}:
            assert " ".join(line.split()) in report


@pytest.mark.parametrize(
    "parts, expected",
    [
        ({"RESULT": "None"}, "2 .*`fine` has returned None"),
        ({"RESULT": "(False for _ in 'a')"}, "2 .*has returned <generator"),
        ({"RESULT": "world['counter'].cache == []"}, r'2 .*Traceback.*"design.py", line 18, in fine.*counter is down'),
        ({"RESULT": f"world['counter'].is_up or {COUNT} < 2"}, "1 .*after 3 steps.*counter crashes"),
        ({"STEP": "self.cache[0]"}, r"1 .*`no error` is violated.*IndexError.*at design.py:14"),
        ({"STEP": "random.choice([1, 2])"}, "2 .*use `self.choose`"),
        ({"STEP": "assert time.time() < 0"}, "2 .*reads a clock"),
        ({"STEP": "seen.append(1)"}, "2 .*changes `seen`.*history="),
        ({"STEP": "self.cache = time.process_time_ns()"}, "2 .*not deterministic"),
        ({"STEP": "self.cache = (one for one in 'a')"}, "2 .*`self.cache` holds a generator"),
        ({"STEP": "self.send('store', 1)"}, "2 .*the nodes are counter"),
        ({"STEP": "os._exit(7)"}, "2 .*exit code 7 in a step of counter"),
        ({"STEP": "self.term = self.applied = self.role = -self.count; print(1)"}, "0 "),
        ({"STEP": "assert self.choose('ab') + self.choose('cd') != 'bc'"}, "1 .*counter chooses 'b', 'c'"),
        ({"OPTIONS": "history={0: 0}", "STEP": "self.history[0] += 1", "RESULT": "world.history[0] < 2"}, "1 .*{0: 2}"),
        ({"OPTIONS": "history=[]", "STEP": "self.cache = self.history.copy()"}, "2 .*but not read it"),
        ({"OPTIONS": "history=[]", "STEP": "assert 1 in self.history"}, "2 .*but not read it"),
        ({"ACTION": "times=1, when=lambda self: self.count"}, "3 .*the action `counter.add` never happened"),
        ({"ACTION": ""}, "2 .*line 11.*'times'"),
        ({"KIND": "sometimes", "RESULT": f"{COUNT} == 3"}, "3 .*`fine` is reached in none"),
        ({"KIND": "goal", "RESULT": f"{COUNT} > 9"}, "3 .*depends on whether `counter.add` is fair"),
        (
            {"KIND": "goal", "RESULT": f"{COUNT} > 9", "ACTION": FAIR},
            "0 .*livelock.*Goals assume that no message is lost",
        ),
        ({"ACTION": "times=1, fault=True, fair=True"}, "2 .*a `fault` cannot be `fair`"),
        ({"OPTIONS": "drift=1"}, "2 .*has a `drift`, but no `@timer"),
        ({"STEP": "self.start_timer(1, self.add)"}, "2 .*a timer needs a method of this node with `@timer"),
        ({"KIND": "goal", "RESULT": f"{COUNT} > 0", "ACTION": "times=1, fault=True"}, "1 .*after 0 steps"),
    ],
)
def test_each_design_gets_its_verdict_or_the_reason_why_it_has_none(run, parts, expected):
    assert re.match(expected, report := run("check design.py", **parts)), report


def test_a_pass_without_properties_says_so(run):
    text = re.sub("@design.invariant|@design.goal", "", (EXAMPLES / "fenced_lock.py").read_text())
    assert re.match("0 .*only exceptions were looked for", run("check design.py --bug no-fence", text))


def test_an_action_of_a_bug_is_not_missed_without_it(run):
    parts = {"ACTION": "times=1, only_with=design.bug('adds', 'It adds.')", "RESULT": f"{COUNT} == 0"}
    assert re.match("0 ", run("check design.py", **parts))
    assert re.match("1 .*counter: add", run("check design.py --bug adds", **parts))


def test_a_goal_that_no_search_decides_accuses_nobody(run):
    parts = {"KIND": "goal", "RESULT": f"{COUNT} % 5 == 4", "STEP": "assert self.count < 4", "ACTION": FAIR}
    report = run(["check", "design.py", "--example", "undecided goal: fine"], **parts)
    assert re.match("3 .*`goal: fine` is undecided.*is reached at the beginning", report), report


def test_a_deadlock_is_proved_although_retries_never_end(run):
    text = """
    from quorate import Design, Role, action
    design, FATAL = Design(), [3, 0, 1, 2]

    @design.role()
    class Sender(Role):
        @action(times=1)
        def repeat(self):
            for part in FATAL:
                self.send("receiver", part)

    @design.role()
    class Receiver(Role):
        parts = ()

        def receive(self, sender, part):
            self.parts += (part,) * (part not in self.parts)

    @design.goal
    def completes(world):
        parts = list(world["receiver"].parts)
        return len(parts) == len(FATAL) and parts != FATAL
    """
    assert re.match("1 .*`goal: completes` is violated after 4 steps", run("check design.py", text))
    assert re.match("1 .*`goal: completes` is violated", run("simulate design.py --runs 2000", text))


def test_random_runs_go_beyond_the_bounds_and_their_finding_is_replayed_until_the_repair(run, tmp_path):
    parts = {"RESULT": f"{COUNT} < 5"}
    assert re.match("1 .*replay saved.json design.py", run("simulate design.py --save saved.json", **parts))
    assert re.match("2 .*never runs one.*`replay saved.json design.py`", run("replay saved.json"))
    assert re.match("1 .*confirmed", run("replay saved.json ./design.py --report page.html", **parts))
    assert "counter: add" in (tmp_path / "page.html").read_text()
    assert re.match("0 .*any more", run("replay saved.json design.py"))
    idle = run("simulate design.py --runs 9", ACTION="times=1, when=lambda self: False")
    assert re.match("3 .*`counter.add` never happened", idle), idle


@pytest.mark.parametrize(
    "options, parts, expected",
    [
        ("--time-limit 1s", {"STEP": "while True: pass"}, "3 .*stopped while waiting"),
        ("--memory-limit 100MB", {"ACTION": "times=None", "STEP": "self.cache = 'x' * 50_000"}, "3 .*memory-limit"),
        ("--unbounded-faults", {}, "2 .*no unbounded faults"),
        ("", {"text": "def"}, "2 .*SyntaxError"),
        ("", {"text": "pass"}, "2 .*has no `quorate.Design`"),
        ("", {"text": "def test_it(): pass"}, "2 .*run a test by `pytest "),
    ],
)
def test_limits_hold_and_bad_input_is_named(run, options, parts, expected):
    assert re.match(expected, report := run(f"check design.py {options}", **parts)), report


def test_a_design_can_check_itself_in_a_test(pytester):
    text = (EXAMPLES / "fenced_lock.py").read_text() + "def test_it(): design.check('--bug', 'no-fence')"
    assert "quorate.Violation" in pytester.runpytest_subprocess(pytester.makepyfile(test_lock=text)).stdout.str()
