"""Mistakes that engineers make in designs, each beside its repair."""

import json
import re
import shutil
from pathlib import Path

import pytest

CASES = Path(__file__).parent / "designs"
EXAMPLES = Path(__file__).parents[3] / "examples/designs"
ATOMIC = ("from quorate import ", "from quorate import atomic, ")


def design(name, *replacements):
    """Returns the text of a case or an example, with each pair of texts replaced."""
    text = next(path for path in [CASES / f"{name}.py", EXAMPLES / f"{name}.py"] if path.exists()).read_text()
    for old, new in replacements:
        assert old in text
        text = text.replace(old, new)
    return text


def declared(times, fair):
    return f"times={times})", f"times={times}, fair={fair})"


@pytest.mark.parametrize(
    "name, replacements, expected",
    [
        ("goal_rescued", [], "3 .*`goal: converges` depends on whether `primary.write` is fair.*Add `fair=True`"),
        ("goal_rescued", [declared(2, False)], "1 .*without `primary.write`, which is not fair.*version 2.*version 1"),
        ("goal_rescued", [declared(2, False), ("= version", "= max(self.version, version)")], "0 "),
        ("goal_undecided", [], "3 .*`goal: all are charged` depends on whether `shop.place` is fair"),
        ("goal_undecided", [declared(1, False)], "1 .*violated after 2 steps.*2 1 from shop to billing is lost"),
        ("lease_cache", [("is_running, times=1, fair=False", "is_running, times=1")], "0 "),
        ("saga", [(", fair=True", "")], "3 .*depends on whether `order.ask` and `order.give_up` are fair"),
        (
            "lease_cache",
            [("if self.wanted == self.version or not FORGETS_WRITE", "if not self.wanted")],
            "1 .*writes end",
        ),
    ],
)
def test_a_goal_relies_only_on_actions_that_are_declared_fair(run_design, name, replacements, expected):
    assert re.match(expected, report := run_design("check design.py", design(name, *replacements))), report


WRITE_FIRST = (
    'self.send(sender, "Stored")\n        self.value = value',
    'self.value = value; self.send(sender, "Stored")',
)
ATOMIC_STORE = ("    def receive(self, sender, value)", "    @atomic\n    def receive(self, sender, value)")
ATOMIC_SHOP = ("    @action", "    @atomic\n    @action")


@pytest.mark.parametrize("command", ["check design.py", "simulate design.py --runs 500"])
@pytest.mark.parametrize(
    "name, replacements, expected",
    [
        ("ack_before_write", [], "1 .*store crashes within its step, at design.py:27, after sending Stored.*`@atomic`"),
        ("ack_before_write", [("losses=1", "ordered=True")], "1 .*store crashes within its step"),
        ("ack_before_write", [WRITE_FIRST], "0 "),
        ("ack_before_write", [ATOMIC, ATOMIC_STORE], "0 "),
        ("crash_between", [], "1 .*shop crashes within its step, at design.py:16, after changing its disk"),
        ("crash_between", [ATOMIC, ATOMIC_SHOP, declared(1, True)], "0 "),
    ],
)
def test_a_crash_can_come_within_a_handler(run_design, command, name, replacements, expected):
    assert re.match(expected, report := run_design(command, design(name, *replacements))), report


def test_a_crash_within_a_handler_is_replayed_until_the_repair(run_design):
    assert run_design("check design.py --save saved.json", design("ack_before_write")).startswith("1 ")
    assert re.match("1 .*design.py:29", run_design("replay saved.json design.py", "\n\n" + design("ack_before_write")))
    assert run_design("replay saved.json design.py", design("ack_before_write", WRITE_FIRST)).startswith("0 ")


def test_a_node_can_crash_within_its_first_start_and_within_its_restart(run_design):
    text = """
    from quorate import Design, Role
    design = Design(crashes=2)

    @design.role(crash="restarts", disk=["has_joined"])
    class Member(Role):
        def __init__(self):
            self.has_joined = False

        def start(self):
            if not self.has_joined:
                self.send("club", "Join")
                self.has_joined = True

    @design.role()
    class Club(Role):
        def __init__(self):
            self.fees = 0

        def receive(self, sender, message):
            self.fees += 1

    @design.invariant
    def pays_at_most_twice(world):
        return world["club"].fees <= 2
    """
    assert re.match("0 ", report := run_design("check design.py --set crashes=1", text)), report
    assert re.match("1 (.*crashes within its step){2}", report := run_design("check design.py", text)), report


def test_a_broadcast_can_reach_only_some_and_the_history_goes_with_its_first_message(run_design):
    text = """
    from quorate import Design, Role, action
    design = Design(history=set())

    @design.role(crash="stays down")
    class Sender(Role):
        @action(times=1, fair=False)
        def broadcast(self):
            self.send(Member.names(), "News")
            self.history.add("News")

    @design.role(count=2)
    class Member(Role):
        news = None

        def receive(self, sender, message):
            self.news = message

    @design.invariant
    def validity(world):
        return all(member.news in {None, *world.history} for member in world.all(Member))

    @design.goal
    def agreement(world, messages):
        return not messages and world["member1"].news == world["member2"].news
    """
    report = run_design("check design.py --keep-going", text)
    assert re.match("1 .*after sending News to.*violated goal: agreement holds no error; validity", report), report


@pytest.mark.parametrize(
    "name, replacements, expected",
    [
        ("disk_without_crash", [], "2 .*a role with a `disk` has to be able to crash"),
        ("disk_without_crash", [('disk=["term"]', "")], "2 .*has `crashes`, but no role that can crash"),
        ("unmatched_message", [], r"3 .*`Write` was sent, but never had an effect.*ignored=\[\"Write\"\]"),
        ("unmatched_message", [("Design()", 'Design(ignored=["Write"])')], "0 "),
        ("unmatched_message", [('"key", ', "")], "1 "),
        (
            "ack_before_write",
            [ATOMIC, ("class Store(Role):", "class Store(Role):\n    @atomic\n    def save(self): pass")],
            "2 .*no handler",
        ),
        ("times_over_lives", [], "0 .*A restarted node could not take `voter.vote`"),
        ("times_over_lives", [("times=1", "times=2")], "1 "),
    ],
)
def test_a_slip_is_named(run_design, name, replacements, expected):
    assert re.match(expected, report := run_design("check design.py", design(name, *replacements))), report


def test_random_runs_do_not_pass_with_a_message_without_effect_or_an_undeclared_action(run_design):
    assert re.match("3 .*`Write` was sent", run_design("simulate design.py --runs 50", design("unmatched_message")))
    assert re.match("3 .*`shop.place` is fair", run_design("simulate design.py --runs 50", design("goal_undecided")))


def test_random_runs_do_not_try_all_orders_of_many_messages_for_a_goal(run_design):
    text = design(
        "goal_undecided",
        ("self.orders += 1", "self.orders += 24"),
        ('self.send("billing", self.orders)', 'for order in range(24): self.send("billing", order)'),
    )
    report = run_design("simulate design.py --runs 40 --set shop.place=1", text)
    assert re.match("3 .*`goal: all are charged`", report), report


@pytest.mark.parametrize(
    "test",
    [
        'self.history["is_taken"] is True',
        'self.history.get("is_taken") is not None',
        'isinstance(self.history["is_taken"], bool)',
        '(taken := self.history["is_taken"]) and False or taken is True',
        'is_set(self.history["is_taken"])',
        'is_set(flag=self.history["is_taken"])',
    ],
)
def test_a_node_cannot_read_the_history_by_its_identity_or_class(run_design, test):
    text = (
        design("history_is_none", ('self.history["is_taken"] is True', test)) + "def is_set(flag): return flag is True"
    )
    assert re.match(r"2 .*but not read it.*\(at design.py:(12|20)\)", report := run_design("check design.py", text)), (
        report
    )


def test_a_node_can_keep_a_part_of_the_history_in_a_variable(run_design):
    alias = ('if self.history["is_taken"] is True:', "history = self.history\n        if self.name is None:")
    assert run_design("check design.py", design("history_is_none", alias)).startswith("0 ")


@pytest.mark.parametrize(
    "name, replacements, expected",
    [
        ("retry_for_ever", [declared(None, True)], "0 .*in all 16 reachable states"),
        ("retry_for_ever", [declared(None, True), ("losses=1", "losses=1, ordered=True")], "0 "),
        ("retry_for_ever", [], "3 .*depends on whether `client.retry` is fair"),
        ("counts_retries", [], "1 .*a copy stays in flight, because.*it was sent again"),
        ("counts_retries", [("times=None", "times=2")], "0 "),
        ("counts_retries", [("self.count += 1", "self.count = 1")], "0 "),
    ],
)
def test_retries_without_end_have_finitely_many_states(run_design, name, replacements, expected):
    assert re.match(expected, report := run_design("check design.py", design(name, *replacements))), report


PAYMENTS = """
from quorate import Design, Role, action
design = Design(history=set())

@design.role()
class Payer(Role):
    left = 2

    @action(when=lambda self: self.left, times=None)
    def pay(self):
        self.left -= 1
        self.send("payee", 1)

@design.role()
class Payee(Role):
    balance = 0

    def receive(self, sender, amount):
        self.balance += amount

@design.invariant
def money_is_kept(world, messages):
    return world["payer"].left + sum(one.message for one in messages) + world["payee"].balance == 2
"""


def test_other_messages_keep_their_copies_and_properties_see_them(run_design):
    report = run_design("check design.py", PAYMENTS)
    assert re.match("0 .*in all 6 reachable states.*reads the messages in flight covers only 0 lost", report), report
    assert re.match("1 .*is lost", run_design("check design.py --set losses=1", PAYMENTS))
    assert re.match("1 .*a copy stays", run_design("check design.py --set duplicates=1", PAYMENTS))


def test_a_retry_may_change_the_history_only_in_the_same_way(run_design):
    retrying = PAYMENTS.replace("self.balance += amount", "self.balance = 1").replace("== 2", ">= 0")
    assert run_design("check design.py", retrying.replace("self.left -= 1", "self.history.add(1)")).startswith("0 ")
    counting = retrying.replace("set()", "[0]").replace("self.left -= 1", "self.history[0] += 1")
    report = run_design("check design.py", counting)
    assert re.match("2 .*ever more copies of a message.*`payer.pay` may need `times`", report), report


@pytest.mark.parametrize(
    "options, replacements, expected",
    [
        ("", [], "0 .*drift 10"),
        ("--set drift=25", [], "1 .*store: expire after 12 s, which comes first.*clock of.*25%"),
        (
            "",
            [("LEASE, self.expire)\n        self.send", "(LEASE, 13), self.expire)\n        self.send")],
            "1 .*10 to 13 s",
        ),
        ("", [("self.is_leased = True\n\n", "self.is_leased = False\n\n")], "1 .*store restarts"),
        ("", [(", drift=10", "")], r"2 .*as in `Design\(drift=1\)`"),
        ("", [("LEASE, MARGIN = 10", "LEASE, MARGIN = 0")], "2 .*a positive number of seconds"),
    ],
)
def test_a_lease_holds_only_within_its_drift(run_design, options, replacements, expected):
    report = run_design(f"check design.py {options}", design("lease_cache", *replacements))
    assert re.match(expected, report), report


def test_each_argument_has_a_timer_of_its_own(run_design):
    text = """
    from quorate import Design, Role, timer
    design = Design(drift=0, history=[])

    @design.role()
    class Clock(Role):
        def start(self):
            for seconds, name in [(1, "restarted"), (4, "restarted"), (2, "cancelled"), (3, "plain")]:
                self.start_timer(seconds, self.ring, name)
            self.cancel_timer(self.ring, "cancelled")

        @timer()
        def ring(self, name):
            self.history.append(name)

    @design.invariant
    def is_silent(world):
        return len(world.history) < 2
    """
    report = run_design("check design.py", text)
    assert re.match(r"1 .*1 clock: ring\('plain'\) after 3 s .*2 clock: ring\('restarted'\) after 4 s", report), report


def test_a_choice_in_a_timer_takes_no_time(run_design):
    text = """
    from quorate import Design, Role, timer
    design = Design(drift=0, history=[])

    @design.role()
    class Clock(Role):
        def start(self):
            self.start_timer(3, self.ring, 3)
            self.start_timer(6, self.ring, 6)

        @timer()
        def ring(self, time):
            self.history.append(time)
            if time == 3:
                delay = self.choose([2, 4])
                self.start_timer(delay, self.ring, time + delay)

    @design.invariant
    def is_in_order(world):
        return world.history == sorted(world.history)
    """
    assert re.match("0 ", report := run_design("check design.py", text)), report


@pytest.mark.parametrize("first", ["clock1", "clock2"])
def test_any_node_can_start_first_although_its_start_has_a_choice(run_design, first):
    text = f"""
    from quorate import Design, Role, timer
    design = Design(drift=0, history=[])

    @design.role(count=2)
    class Clock(Role):
        def start(self):
            self.start_timer(self.choose([5, 6]) if self.name == "{first}" else 3, self.ring)

        @timer()
        def ring(self):
            self.history.append(self.name)

    @design.invariant
    def rings_later(world):
        return world.history[:1] != ["{first}"]
    """
    assert re.match("1 .*`rings later` is violated", report := run_design("check design.py", text)), report


def test_a_design_has_bounds_of_its_own(run_design):
    one_term = run_design("check design.py --set terms=1", design("raft"))
    assert re.match("3 .*`two entries are committed` is reached in none.*bounds server 3, terms 1", one_term), one_term
    too_early = design("raft", ("times=None)\n    def command", "times=TERMS + 0)\n    def command"))
    assert re.match("2 .*the bound `terms` depends on the options", run_design("check design.py", too_early))


def test_random_runs_of_a_design_find_figure_8(run_design):
    report = run_design("simulate design.py --bug figure-8 --set terms=4 --runs 3000", design("raft"))
    assert re.match("1 .*`leader completeness` is violated", report), report


@pytest.mark.parametrize("name", ["order_of_sets", "order_of_dicts"])
def test_a_hint_names_the_value_whose_order_multiplies_the_states(run_design, name):
    # In a smaller set, the names of the nodes happen not to collide.
    command = f"check design.py --set resource={6 if name == 'order_of_sets' else 4} --format json"
    [hint] = json.loads(run_design(command, design(name))[2:])["design"]["hints"]
    assert hint.startswith("The order of a set or a dict in `Manager.yes` multiplies the states")


def test_sorted_values_get_no_hint(run_design):
    text = design(
        "order_of_dicts", ("{}", "()"), ("self.yes[sender] = True", "self.yes = tuple(sorted([*self.yes, sender]))")
    )
    report = json.loads(run_design("check design.py --set resource=5 --format json", text)[2:])
    assert (report["distinct_states"], report["design"]) == (17_863, {"doubts": [], "hints": []})


def test_a_counterexample_from_before_lasting_messages_is_confirmed(run_design, tmp_path):
    shutil.copy(CASES / "counts_retries-79bc0ada.json", tmp_path / "saved.json")
    report = run_design("replay saved.json design.py --report page.html", design("counts_retries"))
    assert re.match("1 .*confirmed", report) and "skipped" not in report, report
    assert "server starts" in (tmp_path / "page.html").read_text()


@pytest.mark.parametrize(
    "name, command, expected",
    [
        ("alternating_bit", "check", "0 "),
        ("alternating_bit", "check --bug any-ack", "1 .*`goal: all arrive` is violated"),
        ("alternating_bit", "check --bug acks-once", "1 .*`goal: all arrive` is violated"),
        ("presumed_abort", "check", "0 "),
        ("presumed_abort", "check --bug votes-first", "1 .*`outcomes agree` is violated.*after sending Yes"),
        ("presumed_abort", "check --bug tells-first", "1 .*`outcomes agree` is violated.*after sending Commit"),
        ("presumed_abort", "check --bug never-asks", "1 .*`goal: nobody is in doubt` is violated"),
        ("lease_with_timers", "check", "0 "),
        ("lease_with_timers", "check --bug counts-from-reply", "1 .*`one holder` is violated"),
        ("lease_with_timers", "check --bug no-wait", "1 .*`one holder` is violated.*granter restarts"),
        ("paxos_lease", "simulate --runs 1000", "0 "),
        ("paxos_lease", "simulate --runs 5000 --bug no-silence", "1 .*`one owner` is violated"),
        ("paxos_lease", "simulate --runs 5000 --bug late-timer", "1 .*`one owner` is violated"),
    ],
)
def test_published_protocols_pass_and_their_bugs_do_not(run_design, name, command, expected):
    assert re.match(expected, report := run_design(f"{command} design.py", design(name))), report
