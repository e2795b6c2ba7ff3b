import collections
import dataclasses
import datetime
import enum
import fractions
import json
import random
import typing

import pytest

from quorate._messages import Codec
from quorate._shown import shown


@dataclasses.dataclass(frozen=True, slots=True)
class Vote:
    term: object


class Ballot(typing.NamedTuple):
    number: object


class Role(enum.IntEnum):
    LEADER = 1


KEYS = ["a", "Vote", "dict", "tuple", "pickle", "os:path", "(1,)", "b'x'", "'", "", "\ud800", 1, None, (1, "a"), b"\0"]
LEAVES = [*KEYS, True, 1.0, float("inf"), -(2**70), Role.LEADER, datetime.date(2020, 1, 1), fractions.Fraction(1, 3)]


def any_value(draw, depth):
    if depth == 0:
        return draw.choice(LEAVES)
    items = [any_value(draw, draw.randrange(depth)) for _ in range(draw.randrange(3))]
    pairs = {draw.choice(KEYS): item for item in items}
    containers = [items, tuple(items), pairs, {draw.choice(KEYS)}, collections.OrderedDict(pairs)]
    return draw.choice([*containers, Vote(items), Ballot(pairs), collections.deque(items)])


def test_any_message_arrives_with_its_types():
    sender, receiver = Codec(Vote), Codec(Vote)
    for seed in range(5000):
        message = any_value(random.Random(seed), seed % 4)
        text = json.dumps(sender.encode_message(message), allow_nan=False)
        assert repr(receiver.decode_message(json.loads(text))) == repr(message), seed


@pytest.mark.parametrize(
    "message, expected",
    [
        (Vote((1, "S1")), {"Vote": {"term": "(1, 'S1')"}}),
        (("Prepare", 1), {"Prepare": [1]}),
        ({"type": "Ping", "role": Role.LEADER}, {"type": "Ping", "role": {"Role": "LEADER"}}),
    ],
)
def test_a_message_begins_with_its_kind(message, expected):
    assert Codec(Vote).encode_message(message) == expected


def test_a_state_is_shown_as_plain_json():
    state = {"role": Role.LEADER, "log": (Vote(1), Ballot(2)), "votes": {"b", "a"}, (1, 2): b"x"}
    assert shown(state) == {
        "role": "LEADER",
        "log": [{"class": "Vote", "term": 1}, {"class": "Ballot", "number": 2}],
        "votes": ["a", "b"],
        "[1, 2]": "b'x'",
    }
