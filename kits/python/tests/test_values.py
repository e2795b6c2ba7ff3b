"""Python's values stay Python's values, in designs and in the invariants of a `Server`."""

import dataclasses
import enum
import json
import subprocess
import sys
import typing
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

import quorate
from quorate._compared import compared
from quorate._designs.values import Values
from quorate._judging import Judge, with_values
from quorate._messages import Codec
from quorate._sandbox import Refusal

Lock = enum.Enum("Lock", "FREE HELD")
Door = enum.Enum("Door", "FREE")
Rank = enum.IntEnum("Rank", "FIRST")


@dataclasses.dataclass(frozen=True)
class Commit:
    transaction: object


@dataclasses.dataclass(frozen=True, slots=True)
class Abort:
    transaction: object


@dataclasses.dataclass
class Noted:
    transaction: object
    note: str = dataclasses.field(compare=False)


class Pair(typing.NamedTuple):
    transaction: object


class Node(quorate.Server):
    pass


# Each of these can be mistaken for another, by `==` or in JSON.
LEAVES = [0, 1, 8, True, 1.0, 0.0, -0.0, "1", "FREE", b"1", None, 2**70, Lock.FREE, Lock.HELD, Door.FREE, Rank.FIRST]


def wrapped(inner):
    return st.one_of(*(inner.map(kind) for kind in (Commit, Abort, Pair)), st.lists(inner, max_size=2).map(tuple))


keys = st.recursive(st.sampled_from(LEAVES), lambda one: wrapped(one) | st.frozensets(one, max_size=2), max_leaves=3)
values = st.recursive(
    keys | st.sets(keys, max_size=2),
    lambda one: wrapped(one) | st.lists(one, max_size=2) | st.dictionaries(keys, one, max_size=2),
    max_leaves=4,
)
repeatable = settings(derandomize=True, database=None, deadline=None, max_examples=200)


def observed(value, order=sorted):
    """All that code can learn about a value. A copy of a set may have another order, as in Python."""
    if isinstance(value, dict):
        parts = [observed(item, order) for item in value.items()]
    elif isinstance(value, set | frozenset):
        parts = order(observed(item, order) for item in value)
    elif isinstance(value, Commit | Abort):
        parts = [observed(value.transaction, order)]
    else:
        parts = [observed(item, order) for item in value] if isinstance(value, list | tuple) else [repr(value)]
    return f"{type(value).__name__}({', '.join(parts)})"


def relatives(value):
    """Yields values that differ in one place."""
    if isinstance(value, Commit | Abort | Pair):
        yield from (kind(value.transaction) for kind in (Commit, Abort, Pair))
        yield from map(type(value), relatives(value.transaction))
    elif isinstance(value, dict):
        yield dict(reversed(value.items()))
        yield from (value | {key: other} for key in value for other in relatives(value[key]))
    elif isinstance(value, list | tuple | set | frozenset):
        items = list(value)
        yield from (tuple(items), type(value)(items[::-1]))
        yield from (type(value)([other, *items[1:]]) for first in items[:1] for other in relatives(first))
    else:
        yield from LEAVES


def judge(*states):
    shown = {f"S{number}": with_values(Node, {"x": one}) for number, one in enumerate(states, 1)}
    return Judge(Node, list(shown), json.loads(json.dumps(shown, sort_keys=True)))


@repeatable
@given(values)
def test_a_value_arrives_as_it_is(value):
    kept = Values([])
    assert observed(kept.copy(kept.keep(value))) == observed(value)
    assert observed(judge(value).values()["S1"]["x"]) == observed(value)
    assert judge(value).verdict("equal", lambda states: states["S1"]["x"] == value)
    message = json.loads(json.dumps(Codec(Node).encode_message(value)))
    assert observed(Codec(Node).decode_message(message)) == observed(value)


@repeatable
@given(values)
def test_a_design_merges_two_values_only_if_no_code_can_tell_them_apart(value):
    kept = Values([])
    for other in relatives(value):
        assert (kept.keep(value) == kept.keep(other)) == (observed(value, list) == observed(other, list)), other


def test_identities_count():
    one, sentinel, constant = [], object(), Commit(0)
    kept = Values([constant])
    pairs = [([one, one], [[], []]), (sentinel, object()), (constant, Commit(0))]
    for first, second in [*pairs, (Lock.FREE, enum.Enum("Lock", "FREE").FREE), (set([0, 8]), set([8, 0]))]:
        assert kept.keep(first) != kept.keep(second)
    copy = kept.copy(kept.keep([one, one, sentinel, constant]))
    assert copy[0] is copy[1] is not one and copy[2] is sentinel and copy[3] is constant


@repeatable
@given(values)
def test_two_values_are_the_same_fact_only_if_they_are_equal(value):
    for other in relatives(value):
        if compared(value) == compared(other):
            assert value == other


@pytest.mark.parametrize(
    "one, other",
    [
        ({1: "a", 2: "b"}, {2: "b", 1: "a"}),
        (({"a": 1, "b": 2},), ({"b": 2, "a": 1.0},)),
        ({0, 8}, frozenset([8, 0])),
        (Rank.FIRST, 1),
        (Noted("t", note="mine"), Noted("t", note="yours")),
    ],
)
def test_equal_values_are_the_same_fact(one, other):
    assert compared(one) == compared(other)


def test_an_invariant_gets_an_enum_and_not_its_name():
    assert judge(Lock.HELD).verdict("it", lambda states: states["S1"]["x"] is Lock.HELD)
    with pytest.raises(ValueError, match="remove `values`"):
        quorate.check(Node, values="json")


@pytest.mark.parametrize("result", [None, iter([]), [False], (False, "why"), len])
def test_a_result_that_says_nothing_is_refused(result):
    with pytest.raises(Refusal, match="has to return True or False"):
        judge(1).verdict("it", lambda _: result)


@pytest.mark.parametrize(
    "command, servers, code, words",
    [
        ("enum_in_invariant.py", 2, 1, "`one holder` is violated"),
        ("subset_in_invariant.py", 2, 0, "holds"),
        ("commit_or_abort.py", 2, 1, "class Abort"),
        ("class_of_fact.py", 2, 1, "`same decisions` is violated"),
        ("none_is_true.py", 2, 2, "`has a lease` is None"),
        ("forgotten_all.py", 2, 2, "has returned a generator"),
        ("dict_order_lost.py", 2, 1, "`near comes first` is violated"),
        ("dict_order.py", 3, 1, "`same choice` is violated"),
        ("random_vote.py", 2, 3, "draw random numbers"),
        ("action_never_taken.py", 2, 0, "no timeout of `Delete` or `Switch`"),
        ("applied_keys.py", 2, 1, "the name `applied` switches built-in invariants on; rename"),
        ("two_roles.py", 3, 0, "holds"),
        ("store_is_down.py", 2, 2, "no server that is down"),
        ("global_history.py", 2, 2, "`quorate.Design`"),
        ("saga.py no-tombstone", None, 1, "`all or nothing` is violated after 8 steps"),
    ],
)
def test_servers_get_their_verdicts(command, servers, code, words):
    options = [f"--set=servers={servers}"] if servers else []
    command = [quorate._program.program(), "check", "--threads=1", *options, "--", sys.executable, *command.split()]
    result = subprocess.run(command, cwd=Path(__file__).with_name("servers"), capture_output=True, text=True)
    assert result.returncode == code and words in " ".join((result.stdout + result.stderr).split()), result
