"""Compares `check` on random designs with a brute force that shares no code with the kit or the program."""

import collections
import heapq
import itertools
import json
import os
import subprocess

import pytest
import random_design
from random_design import ACTIONS, tables

from quorate._runner import program

SEEDS = range(1000 if os.environ.get("QUORATE_TESTS") == "all" else 16)
# On the way to a goal, nodes stop acting while so many messages are in flight.
CROWDED = 4
# The same for the few designs that reach their goal only with more messages.
VERY_CROWDED = 8

# A node is (kept, lost), with `None` for the second while it is down. A message is (sender, receiver, number).
State = collections.namedtuple("State", "nodes network is_marked")


class BruteForce:
    def __init__(self, spec, crowded=CROWDED):
        self.spec = spec
        self.crowded = crowded
        self.was_crowded = False
        self.hopeful, self.hopeless, self.happened = set(), set(), set()
        self.first = State(((0, 0),) * len(spec.names), (), False)
        for at in range(len(spec.names)):
            [self.first] = self.results(self.first, at, "start")

    def changed(self, state, at, node, network):
        network = sorted(network, key=lambda message: message[: 2 if self.spec.ordered else 3])
        return state._replace(nodes=(*state.nodes[:at], node, *state.nodes[at + 1 :]), network=tuple(network))

    def outcomes(self, state, at, event):
        kept, lost = state.nodes[at]
        return set(self.spec.steps[self.spec.names[at][0], (kept, lost or 0), event])

    def results(self, state, at, event):
        for node, sent, marks in self.outcomes(state, at, event):
            network = [*state.network, *((at, self.spec.names.index(to), number) for to, number in sent)]
            yield self.changed(state, at, node, network)._replace(is_marked=state.is_marked or marks)

    def events(self, state):
        """Yields the budget that each event uses, with its results."""
        spec = self.spec
        for index, (sender, at, number) in enumerate(state.network):
            if spec.ordered and index and state.network[index - 1][:2] == (sender, at):
                continue
            rest = state._replace(network=state.network[:index] + state.network[index + 1 :])
            yield "losses", [rest]
            if state.nodes[at][1] is not None:
                yield None, list(self.results(rest, at, number))
                yield "duplicates", list(self.results(state, at, number))
        for at, (name, node) in enumerate(zip(spec.names, state.nodes, strict=True)):
            if node[1] is None and spec.crash[name[0]] == "restarts":
                yield None, list(self.results(state, at, "start"))
            if node[1] is not None and spec.crash[name[0]] != "never":
                network = [one for one in state.network if not spec.ordered or at not in one[:2]]
                yield "crashes", [self.changed(state, at, (node[0], None), network)]
            for action in ACTIONS:
                if node in spec.guards[name[0], action] and self.outcomes(state, at, action) != {(node, (), False)}:
                    yield f"{name}.{action}", list(self.results(state, at, action))

    def distances(self, cost_of_choice):
        """Returns the number of steps to each state with its spent budgets."""
        found, order = {}, itertools.count()
        waiting = [(0, next(order), self.first, ())]
        while waiting:
            steps, _, state, spent = heapq.heappop(waiting)
            if (state, spent) in found:
                continue
            found[state, spent] = steps
            for budget, results in self.events(state):
                kind = budget and (budget[0], budget[3:])
                if not budget or spent.count(budget) < self.spec.faults.get(budget, self.spec.times.get(kind)):
                    self.happened.add(kind)
                    after = tuple(sorted([*spent, budget])) if budget else spent
                    for result in results:
                        cost = 1 + cost_of_choice * (len(results) > 1)
                        heapq.heappush(waiting, (steps + cost, next(order), result, after))
        return found

    def is_hopeless(self, start):
        seen, waiting = {start}, collections.deque([start])
        while waiting:
            state = waiting.popleft()
            if state in self.hopeful or any(lost is not None and kept != self.spec.goal for kept, lost in state.nodes):
                self.hopeful.add(start)
                return False
            self.was_crowded |= len(state.network) >= self.crowded
            for budget, results in self.events(state):
                if not budget or budget.endswith("work") and len(state.network) < self.crowded:
                    waiting += set(results) - seen - self.hopeless
                    seen.update(results)
        self.hopeless |= seen
        return True


def shortest(distances, is_wanted):
    return next((steps for (state, _), steps in distances.items() if is_wanted(state)), None)


@pytest.mark.parametrize("seed", SEEDS)
def test_verdicts_and_shortest_paths_are_those_of_a_brute_force(seed, monkeypatch):
    monkeypatch.setenv("SEED", str(seed))
    command = [program(), "check", random_design.__file__, "--keep-going", "--format=json"]
    report = json.loads(subprocess.run(command, capture_output=True).stdout)
    found = {one["name"]: (one["verdict"], one.get("steps")) for one in report["properties"]}
    spec = tables(seed)
    oracle = BruteForce(spec)
    distances = oracle.distances(cost_of_choice=1)

    bad = shortest(distances, lambda state: (state.nodes[0][0], state.nodes[-1][0], state.is_marked) == spec.bad)
    assert found["safe"] == ("holds" if bad is None else "violated", bad)
    wanted = shortest(distances, lambda state: (state.nodes[0][0], state.nodes[-1][0]) == spec.wanted)
    assert found["wanted"] == ("inconclusive" if wanted is None else "reached", wanted)
    idle = {"action " + ".".join(kind) for kind, times in spec.times.items() if times and kind not in oracle.happened}
    assert {name for name in found if name.startswith("action")} == idle
    if spec.goal is None:
        return
    verdict, steps = found["goal: done"]
    stuck = shortest(distances, oracle.is_hopeless)
    if stuck is None:
        assert verdict == "holds"
    elif oracle.was_crowded:
        # Endless states may follow, so the program may fail to prove that there is no way. A pass needs a way.
        assert verdict != "holds" or shortest(distances, BruteForce(spec, VERY_CROWDED).is_hopeless) is None
    else:
        # A path ends before a choice if no outcome helps.
        assert verdict == "violated" and shortest(oracle.distances(0), oracle.is_hopeless) <= steps <= stuck
    if all(len(outcomes) == 1 for outcomes in spec.steps.values()):
        assert report["distinct_states"] == len(distances)
