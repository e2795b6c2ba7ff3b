"""Compares `check` on random designs with a brute force."""

import ast
import json
import os
import subprocess

import pytest
import random_design
from brute_force import BruteForce
from random_design import PAIRS, tables

from quorate._program import program

SEEDS = range(1000) if os.environ.get("QUORATE_TESTS") == "all" else range(44, 64)
# The brute force lets endless actions pause while so many messages are in flight.
CROWDED = 4
# The same for the few designs that need more messages.
VERY_CROWDED = 7
# Ends the search of the few designs in which nodes answer each other's retries with ever more messages.
MOST_STATES = 100_000
# The same for those whose queues grow by one message at a time. The finite designs have a depth of about 30.
MOST_STEPS = 100


def shortest(distances, is_wanted):
    return min((steps for (state, _), steps in distances.items() if is_wanted(state)), default=None)


def conditions(spec):
    """Returns the states that violate or reach each property."""
    wanted = {
        "safe": lambda state: (state.nodes[0][0], state.nodes[-1][0], state.is_marked) == spec.bad,
        "unsent": lambda state: any((state.nodes[one[0]][0], one[2]) == spec.unsent for one in state.network),
    }
    for pair in PAIRS:
        wanted[f"reaches {pair}"] = lambda state, pair=pair: (
            state.nodes[0] == (pair[0], 1) and state.nodes[-1][0] == pair[1]
        )
    return {name: is_shown for name, is_shown in wanted.items() if name != "unsent" or spec.unsent}


def differences(report, seen, oracle):
    """Yields what the report says and the brute force denies."""
    spec = oracle.spec
    found = {one["name"]: one for one in report["properties"]}
    fewest, most = oracle.distances(counts_extra_steps=False), oracle.distances(counts_extra_steps=True)
    for name, is_shown in conditions(spec).items():
        steps, least = found[name].get("steps"), shortest(fewest, is_shown)
        if spec.flavour == "plain":
            least = shortest(most, is_shown)
        elif spec.flavour == "retrying" and least is not None:
            least = 0  # One step sends all the copies.
        if steps is None and (least is None or not report["complete"]):
            continue
        if None in (steps, least) or not least <= steps <= shortest(most, is_shown):
            yield f"{name} takes {steps} steps, and not {least} to {shortest(most, is_shown)}"
    if not report["complete"]:
        return
    yield from differences_of_states(seen, {state for state, _ in most}, spec)
    times = spec.times | dict.fromkeys([("a", "expire"), ("b", "expire")], bool(spec.durations))
    idle = {"action " + ".".join(kind) for kind, most in times.items() if most != 0 and kind not in oracle.happened}
    idle |= {f"message {text}" for text in oracle.sent - oracle.effective}
    if idle != {name for name in found if name.startswith(("action", "message"))}:
        yield f"without effect: {idle}"
    if spec.has_goals:
        for pair in PAIRS:
            yield from differences_of_goal(report, found[f"goal: leaves {pair}"], pair, oracle, (fewest, most))
        is_deterministic = all(len(outcomes) == 1 for outcomes in spec.steps.values())
        if spec.flavour == "plain" and is_deterministic and report["distinct_states"] != len(most):
            yield f"{len(most)} states"


def differences_of_states(seen, states, spec):
    def shown(nodes, network, is_marked):
        # One message stands for all the copies from an endless action.
        copies = set(network) if spec.flavour == "retrying" else network
        return nodes, tuple(sorted(copies)) if spec.unsent else (), is_marked

    if other := {shown(*state) for state in seen} ^ {shown(*state[:3]) for state in states}:
        yield f"only one of the two reaches {next(iter(other))}"


def differences_of_goal(report, found, pair, oracle, distances):
    def stuck(working, among=distances[1]):
        return shortest(among, lambda state: oracle.is_hopeless(state, frozenset(working), pair))

    fair = {role for role, is_fair in oracle.spec.fair.items() if is_fair}
    possibly_fair = {role for role, is_fair in oracle.spec.fair.items() if is_fair is not False}
    doubts = {doubt["kind"]: doubt for doubt in report["design"]["doubts"] if doubt.get("property") == found["name"]}
    if found["verdict"] == "holds":
        is_right = stuck(fair) is None
    elif found["verdict"] == "violated":
        # A path ends before a choice if no outcome helps.
        is_right = stuck(possibly_fair) is not None and (
            oracle.spec.flavour != "plain"
            or oracle.was_crowded
            or stuck(possibly_fair, distances[0]) <= found["steps"] <= stuck(possibly_fair)
        )
    elif "undecided-goal" in doubts:
        # Endless states may follow, so the program may fail to prove that there is no way.
        is_right = stuck(fair) is not None and oracle.was_crowded
    else:
        named = {action[0] for action in doubts["undeclared-fairness"]["actions"]}
        is_enough = stuck(fair | named) is None or oracle.was_crowded
        is_right = stuck(fair) is not None and named <= possibly_fair - fair and is_enough
    if not is_right:
        yield f"the goal is {found}, but a state is stuck after {stuck(fair)} or {stuck(possibly_fair)} steps"


def check(**variables):
    options = ["--keep-going", "--format=json", f"--max-states={MOST_STATES}", f"--max-depth={MOST_STEPS}"]
    command = [program(), "check", random_design.__file__, *options]
    return json.loads(subprocess.run(command, capture_output=True, text=True, env=os.environ | variables).stdout)


def brute_forces(spec):
    """Yields ever more thorough ones. Each further message in flight multiplies the time."""
    yield BruteForce(spec, CROWDED)
    if spec.flavour == "timed":
        # In whole seconds, deadlines are equal that in real time have one order only.
        yield BruteForce(spec, CROWDED, ties=False)
    else:
        yield from (BruteForce(spec, crowded) for crowded in range(CROWDED + 1, VERY_CROWDED + 1))


@pytest.mark.parametrize("seed", SEEDS)
def test_verdicts_and_shortest_paths_are_those_of_a_brute_force(seed, monkeypatch, tmp_path):
    monkeypatch.setenv("STATES", str(tmp_path / "states"))
    monkeypatch.setenv("SEED", str(seed))
    spec, report = tables(seed), None
    if spec.flavour == "retrying":
        # Among endless states, goals take minutes, and are not compared.
        report = check(WITHOUT_GOALS="1")
        if "error" in report:
            assert "ever more copies" in report["error"]["message"]
            return
    if not report or (report["complete"] and spec.has_goals):
        (tmp_path / "states").unlink(missing_ok=True)
        report = check()
        assert report["complete"]
    seen = [ast.literal_eval(line) for line in (tmp_path / "states").read_text().splitlines()]
    for oracle in brute_forces(spec):
        if not (found := list(differences(report, seen, oracle))):
            break
    assert not found
