"""Searches the tables of `random_design.py` in the plainest way, and shares no code with the kit or the program.

It counts every copy of a message, and lets time pass second by second.
"""

import collections
import heapq
import itertools

from random_design import ACTIONS

# A node is (kept, lost), with one of these for the second.
DOWN, CRASHING = "down", "crashing"
# A message is (sender, receiver, text). A timer is the number of seconds left, or `None`.
State = collections.namedtuple("State", "nodes network is_marked timers slow_node")
# `budgets` has the names of the bounds that the event uses, and `extra` the most steps that it needs beside one.
Event = collections.namedtuple("Event", "budgets result extra", defaults=[0])


class BruteForce:
    """Endless actions pause while `crowded` messages are in flight. Without `ties`, no two deadlines are equal."""

    def __init__(self, spec, crowded, ties=True):
        self.spec, self.crowded, self.ties = spec, crowded, ties
        self.was_crowded = False
        self.happened, self.sent, self.effective = set(), set(), set()
        self.prospects = collections.defaultdict(dict)

    def role(self, at):
        return self.spec.names[at][0]

    def changed(self, state, at, node, network, timer):
        network = sorted(network, key=lambda message: message[: 2 if self.spec.ordered else 3])
        nodes, timers = list(state.nodes), list(state.timers)
        nodes[at], timers[at] = node, timer
        return state._replace(nodes=tuple(nodes), network=tuple(network), timers=tuple(timers))

    def run(self, state, at, node, effects):
        """Returns the state after some effects of a handler, which has set its variable `lost` before."""
        kept, network, timer = state.nodes[at][0], list(state.network), state.timers[at]
        for name, *arguments in effects:
            if name == "keep":
                kept = node[0]
            elif name == "send":
                network.append((at, self.spec.names.index(arguments[0]), arguments[1]))
            elif name == "mark":
                state = state._replace(is_marked=True)
            elif name == "start":
                timer = self.spec.durations[self.role(at)] * (100 + self.spec.drift * (at == state.slow_node)) // 100
            elif name == "cancel":
                timer = None
        return self.changed(state, at, (kept, node[1]), network, None if node[1] == CRASHING else timer)

    def crash_points(self, state, at, node, effects):
        """Yields the numbers of effects after which a crash can come: each time just before the next visible one."""
        is_written = node[0] != state.nodes[at][0]
        visible = [index for index, (name, *_) in enumerate(effects) if name == "send" or name == "keep" and is_written]
        for done, following in itertools.pairwise([*visible, len(effects)]):
            if effects[done][0] == "send" or following < len(effects):
                yield following

    def handle(self, state, at, event, budgets=()):
        kept, lost = state.nodes[at]
        outcomes = self.spec.steps[self.role(at), (kept, 0 if lost == DOWN else lost), event]
        results = {self.run(state, at, node, effects) for node, effects in outcomes}
        # A choice is a step even if it only decides about a mark that the history has already.
        unmarked = {self.run(state._replace(is_marked=False), at, node, effects) for node, effects in outcomes}
        for result in results:
            yield Event(budgets, result, len(unmarked) > 1 or self.spec.flavour != "plain")
        if not self.spec.is_atomic[self.role(at)] and self.spec.crash[self.role(at)] != "never":
            for node, effects in outcomes:
                for done in self.crash_points(state, at, node, effects):
                    yield Event((*budgets, "crashes"), self.run(state, at, (node[0], CRASHING), effects[:done]), 2)

    def has_effect(self, state, at, event):
        outcomes = self.spec.steps[self.role(at), state.nodes[at], event]
        loud = {"send", "mark", "start"} | ({"cancel"} if state.timers[at] is not None else set())
        return any(node != state.nodes[at] or loud & {name for name, *_ in effects} for node, effects in outcomes)

    def events(self, state):
        if self.spec.durations and 0 not in state.timers:
            yield Event((), state._replace(timers=tuple(left and left - 1 for left in state.timers)), -1)
        for index, (sender, at, text) in enumerate(state.network):
            if self.spec.ordered and index and state.network[index - 1][:2] == (sender, at):
                continue
            rest = state._replace(network=state.network[:index] + state.network[index + 1 :])
            yield Event(("losses",), rest)
            if state.nodes[at][1] not in (DOWN, CRASHING):
                yield from self.handle(rest, at, text)
                yield from self.handle(state, at, text, ("duplicates",))
        for at in range(len(state.nodes)):
            yield from self.own_events(state, at)

    def own_events(self, state, at):
        name, node, crash = self.spec.names[at], state.nodes[at], self.spec.crash[self.role(at)]
        if node[1] == DOWN:
            yield from self.handle(state, at, "start") if crash == "restarts" else ()
            return
        if crash != "never":
            network = [one for one in state.network if not self.spec.ordered or at not in one[:2]]
            budgets = () if node[1] == CRASHING else ("crashes",)
            yield Event(budgets, self.changed(state, at, (node[0], DOWN), network, None))
        if state.timers[at] == 0:
            yield from self.handle(
                self.changed(state, at, node, state.network, None), at, "expire", (f"{name}.expire",)
            )
        for action in ACTIONS:
            if node in self.spec.guards[name[0], action] and self.has_effect(state, at, action):
                yield from self.handle(state, at, action, (f"{name}.{action}",))

    def limit(self, budget):
        """Returns `None` for an endless action."""
        return self.spec.faults.get(budget, self.spec.times.get((budget[0], budget[3:]), 1))

    def is_allowed(self, state, event, spent):
        running = [left for left in event.result.timers if left is not None]
        if not self.ties and len(set(running)) < len(running):
            return False
        if any(self.limit(budget) is None for budget in event.budgets) and len(state.network) >= self.crowded:
            self.was_crowded = True
            return False
        return all(self.limit(budget) is None or spent.count(budget) < self.limit(budget) for budget in event.budgets)

    def first_states(self):
        """Returns the states after all first starts, each with its crashes. Nodes start at different times."""
        count = len(self.spec.names)
        slow_nodes = [None, *range(count)] if self.spec.durations and self.spec.drift else [None]
        states = [(State(((0, DOWN),) * count, (), False, (None,) * count, slow), ()) for slow in slow_nodes]
        for at in range(count):
            events = [(event, spent) for state, spent in states for event in self.handle(state, at, "start")]
            states = [
                (self.changed(state, at, state.nodes[at], state.network, left), spent + budgets)
                for (budgets, state, _), spent in events
                if len(spent + budgets) <= self.spec.faults["crashes"]
                for left in ([None] if state.timers[at] is None else range(1, state.timers[at] + 1))
            ]
        return [(state, spent) for state, spent in states if self.is_allowed(state, Event((), state), ())]

    def distances(self, counts_extra_steps):
        """Returns the number of steps to each state at which properties look, with its spent budgets."""
        found, order = {}, itertools.count()
        first_steps = 0 if self.spec.flavour == "plain" else counts_extra_steps * len(self.spec.names)
        waiting = [(first_steps, next(order), *first) for first in self.first_states()]
        while waiting:
            steps, _, state, spent = heapq.heappop(waiting)
            if (state, spent) in found:
                continue
            found[state, spent] = steps
            self.note_messages(state)
            for event in self.events(state):
                if self.is_allowed(state, event, spent):
                    self.happened.update((budget[0], budget[3:]) for budget in event.budgets)
                    after = tuple(sorted([*spent, *(one for one in event.budgets if self.limit(one) is not None)]))
                    cost = 1 + (event.extra if counts_extra_steps else min(event.extra, 0))
                    heapq.heappush(waiting, (steps + cost, next(order), event.result, after))
        return {key: steps for key, steps in found.items() if all(lost != CRASHING for _, lost in key[0].nodes)}

    def note_messages(self, state):
        for index, (sender, at, text) in enumerate(state.network):
            self.sent.add(text)
            is_next = not (self.spec.ordered and index and state.network[index - 1][:2] == (sender, at))
            if is_next and state.nodes[at][1] not in (DOWN, CRASHING) and self.has_effect(state, at, text):
                self.effective.add(text)

    def without_dead_letters(self, state):
        dead = [
            at
            for at, node in enumerate(state.nodes)
            if node[1] == DOWN and self.spec.crash[self.role(at)] != "restarts"
        ]
        return state._replace(network=tuple(message for message in state.network if message[1] not in dead))

    def is_hopeless(self, start, working, pair):
        """Whether no deliveries, restarts, timers and `work` of these roles lead away from a pair."""
        known, seen, waiting = self.prospects[working, pair], {start}, collections.deque([start])
        while waiting:
            state = self.without_dead_letters(waiting.popleft())
            if known.get(state) or (state.nodes[0][0], state.nodes[-1][0]) != pair:
                known[start] = True
                return False
            is_crowded = len(state.network) >= self.crowded
            self.was_crowded |= is_crowded
            allowed = {f"{name}.expire" for name in self.spec.names if len(state.network) < 2 * self.crowded}
            allowed |= {f"{name}.work" for name in self.spec.names if name[0] in working and not is_crowded}
            for budgets, result, _ in self.events(state) if state not in known else ():
                if allowed.issuperset(budgets) and result not in seen:
                    seen.add(result)
                    waiting.append(result)
        known.update(dict.fromkeys(seen, False))
        return True
