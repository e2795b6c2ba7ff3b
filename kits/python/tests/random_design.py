"""A design whose roles follow random tables. `SEED` in the environment selects it.

`WITHOUT_GOALS` drops its goals.
"""

import functools
import os
import random
from types import SimpleNamespace

from quorate import Design, Role, action, atomic, timer

ACTIONS = ("work", "slip")
CRASHES = ["never", "restarts", "restarts", "stays down"]
MESSAGES = ["low", "high"]
STATES = [(kept, lost) for kept in range(3) for lost in range(2)]
# What a1 and b1 may have kept. Each pair has properties of its own, so that one wrong state shows.
PAIRS = [(first, second) for first in range(3) for second in range(3)]
# Each seed has one of these, so that a few seeds cover them all.
FLAVOURS = ["plain", "crashing", "retrying", "timed"]
# In percent. It turns the even durations into whole seconds.
DRIFT = 50


@functools.cache
def tables(seed):
    """A node has two numbers, of which a crash keeps the first. A reply is lower than its cause, so all talk ends."""
    draw, flavour = random.Random(seed), FLAVOURS[seed % len(FLAVOURS)]
    ordered = draw.random() < 0.3
    faults = dict.fromkeys(["crashes", "losses", "duplicates"], 0)
    faults[draw.choice(["crashes", "crashes", "losses", "crashes" if ordered else "duplicates"])] = 1
    if flavour == "crashing":
        faults = {"crashes": draw.choice([1, 1, 2]), "losses": 0, "duplicates": 0}
    sizes = {"a": draw.choice([1, 2]) if flavour == "plain" and not faults["crashes"] else 1, "b": 1}
    names = [f"{role}{number + 1}" for role, size in sizes.items() for number in range(size)]
    crash = {"a": draw.choice(CRASHES[1:]), "b": draw.choice(CRASHES)}
    retrying = draw.choice("ab") if flavour == "retrying" else None
    times = {("a", "work"): 1, ("a", "slip"): 0, ("b", "work"): draw.randint(1, 2), ("b", "slip"): draw.randrange(2)}
    if flavour == "timed" or faults["crashes"] > 1:
        # Keeps the states few enough for the brute force.
        times |= {("b", "work"): 1, ("b", "slip"): 0}
    steps = draw_steps(draw, flavour, names)
    if retrying:
        times[retrying, "work"] = None
        request = ("send", draw.choice(names), draw.choice(MESSAGES))
        steps |= {(retrying, state, "work"): [(state, (request,))] for state in STATES}
    return SimpleNamespace(
        flavour=flavour,
        sizes=sizes,
        names=names,
        steps=steps,
        ordered=ordered,
        faults=faults,
        crash=crash,
        is_atomic={role: flavour == "plain" or flavour != "crashing" and draw.random() < 0.5 for role in sizes},
        guards={(role, name): draw.sample(STATES, 4) for role in sizes for name in ACTIONS},
        times=times,
        fair={role: draw.choice([True, True, False, None]) for role in sizes},
        durations={"a": 2, "b": draw.choice([2, 4])} if flavour == "timed" else None,
        drift=draw.choice([0, DRIFT]),
        bad=(draw.randrange(3), draw.randrange(3), draw.random() < 0.5),
        unsent=draw.choice([None, (draw.randrange(3), draw.choice(MESSAGES))]),
        has_goals=draw.random() < 0.75,
    )


def draw_steps(draw, flavour, names):
    """Returns the outcomes of each event: the next state, and the effects in their order."""

    def outcome(state, rank):
        sends = draw.choice([0, 1, 1, 2 if flavour == "crashing" and rank == 1 else 0]) if rank else 0
        effects = [("send", draw.choice(names), draw.choice(MESSAGES[:rank])) for _ in range(sends)]
        effects += [("keep",)] + [("mark",)] * (draw.random() < 0.1)
        if flavour == "timed":
            effects += draw.choice([[], [("start",)], [("start",)], [("cancel",)]])
        draw.shuffle(effects)
        return draw.choice([state, *draw.sample(STATES, 2)]), tuple(effects)

    highest, most_outcomes = 4 - len(names) - (flavour == "timed"), draw.choice([1, 2])
    ranks = {"start": draw.choice([0, 1]), "work": draw.choice([0, highest]), "slip": 2, "expire": 1}
    return {
        (role, state, event): [outcome(state, rank) for _ in range(1 if event == "start" else most)]
        for role in "ab"
        for state in STATES
        for event, rank in (ranks | {"low": 0, "high": 1}).items()
        for most in [draw.randint(1, most_outcomes)]
    }


def add_role(design, spec, role):
    def handler(method):
        return atomic(method) if spec.is_atomic[role] else method

    def acting(name):
        guard, times = spec.guards[role, name], spec.times[role, name]
        fairness = {"fault": True} if name == "slip" else {"fair": spec.fair[role]}
        declare = action(when=lambda self: (self.kept, self.lost) in guard, times=times, **fairness)
        return declare(handler(lambda self: self.follow(name)))

    class Node(Role):
        def __init__(self):
            self.kept = self.lost = 0

        def follow(self, event):
            (kept, self.lost), effects = self.choose(spec.steps[role, (self.kept, self.lost), event])
            for effect in effects:
                match effect:
                    case ("keep",):
                        self.kept = kept
                    case ("send", to, message):
                        self.send(to, message)
                    case ("mark",):
                        self.history.add("mark")
                    case ("start",):
                        self.start_timer(spec.durations[role], self.expire)
                    case ("cancel",):
                        self.cancel_timer(self.expire)

        start = handler(lambda self: self.follow("start"))
        receive = handler(lambda self, sender, message: self.follow(message))
        work, slip = acting("work"), acting("slip")
        if spec.durations:
            expire = timer(times=1)(handler(lambda self: self.follow("expire")))

    Node.__name__ = role
    disk = [] if spec.crash[role] == "never" else ["kept"]
    design.role(count=spec.sizes[role], crash=spec.crash[role], disk=disk)(Node)


def add_properties(design, spec, pair):
    def reaches(world):
        return world["a1"].is_up and (world["a1"].kept, world["b1"].kept) == pair and world["a1"].lost == 1

    def leaves(world):
        return (world["a1"].kept, world["b1"].kept) != pair

    reaches.__name__, leaves.__name__ = f"reaches {pair}", f"leaves {pair}"
    design.sometimes(reaches)
    if spec.has_goals and "WITHOUT_GOALS" not in os.environ:
        design.goal(leaves)


def note(spec, world, messages):
    """Writes a state into the file `STATES`, so that a test can compare all that a search has reached."""
    nodes = tuple((world[name].kept, world[name].lost if world[name].is_up else "down") for name in spec.names)
    network = sorted((spec.names.index(one.sender), spec.names.index(one.receiver), one.message) for one in messages)
    with open(os.environ.get("STATES", os.devnull), "a") as file:
        print((nodes, tuple(network), bool(world.history)), file=file)
    return True


def build(spec):
    design = Design(ordered=spec.ordered, history=set(), drift=spec.durations and spec.drift, **spec.faults)
    for role in spec.sizes:
        add_role(design, spec, role)

    @design.invariant
    def safe(world):
        return world["a1"].kept != spec.bad[0] or (world["b1"].kept, bool(world.history)) != spec.bad[1:]

    def unsent(world, messages):
        return all((world[one.sender].kept, one.message) != spec.unsent for one in messages)

    def sees_nodes(world):
        return note(spec, world, [])

    def sees_messages(world, messages):
        return note(spec, world, messages)

    if spec.unsent:
        design.invariant(unsent)
    design.invariant(sees_messages if spec.unsent else sees_nodes)
    for pair in PAIRS:
        add_properties(design, spec, pair)
    return design


design = build(tables(int(os.environ.get("SEED", 0))))
