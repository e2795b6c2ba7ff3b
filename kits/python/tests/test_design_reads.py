"""A property is evaluated only for new values of what it reads. No way of reading may escape that."""

import re

import pytest

# `level` and the messages change together only in the last step, which a property that is cached too early would miss.
DESIGN = """
import copy, json, operator, pickle
from quorate import Design, Role, action
design = Design(ignored=["Done"])

@design.role(count=2)
class Node(Role):
    def __init__(self):
        self.steps, self.level, self.one, self.other = 0, 0, [], []

    @action(times=3)
    def step(self):
        self.steps += 1
        if self.steps == 3 and self.name == "node2":
            self.level, self.extra = 1, True
            self.send("node1", "Done")
            LAST

    def receive(self, sender, message):
        pass

    def is_high(self):
        return self.level == 1

class Leader(Node):
    pass

def has_level(node):
    match node:
        case Node(level=1):
            return True
    return False

@design.invariant
def unnoticed(world, messages):
    node = world["node2"]
    return not (READ)
"""


@pytest.mark.parametrize(
    "read, last",
    [
        ("node.level", ""),
        ("node.is_high()", ""),
        ("has_level(node)", ""),
        ("hasattr(node, 'extra')", ""),
        ("'extra' in dir(node)", ""),
        ("vars(node)['level']", ""),
        ("copy.copy(node).level", ""),
        ("copy.deepcopy(node).level", ""),
        ("b'extra' in pickle.dumps(node)", ""),
        ("object.__getattribute__(node, 'level')", ""),
        ("any(one.level for one in set(world.all(Node)))", ""),
        ("node.one is node.other", "self.other = self.one"),
        ("isinstance(node, Leader)", "self.__class__ = Leader"),
        ("messages", ""),
        ("[] != messages", ""),
        ("[] + messages[:1]", ""),
        ("isinstance(messages, list) and len(messages)", ""),
        ("'Done' in json.dumps(messages)", ""),
    ],
)
def test_each_way_of_reading_sees_the_last_step(run_design, read, last):
    report = run_design("check design.py", DESIGN.replace("READ", read).replace("LAST", last))
    assert re.match("1 .*`unnoticed` is violated after 3 steps", report)


def test_a_property_is_evaluated_once_for_each_value_that_it_reads(run_design):
    read = "print('evaluated', node.level)"
    report = run_design("check design.py", DESIGN.replace("READ", read).replace("LAST", ""))
    assert report.startswith("0 ") and re.findall(r"evaluated (\d)", report) == ["0", "1"]
