"""Tests `validate`, with histories in memory and in files."""

import asyncio
import collections
import dataclasses
import enum
import itertools
import json
import subprocess
import sys
import threading
from pathlib import Path

import pytest

import quorate
from quorate import UNKNOWN, Operation
from quorate._frozen import frozen
from quorate._program import program


class Counter:
    initial = 0

    def step(self, state, input, output):
        return output is UNKNOWN or output == state, state + input


def in_sequence(*calls):
    return [Operation(0, input, output, 2 * at, 2 * at + 1) for at, (input, output) in enumerate(calls)]


def report(kind, history, model, *args):
    with pytest.raises(kind) as failure:
        quorate.validate(history, model, args=args)
    return " ".join(str(failure.value).split())


def test_a_violation_has_its_core_its_states_and_a_page():
    text = report(quorate.Violation, in_sequence((1, 0), (2, 1), (4, 1)), Counter, "--explain-time=1min")
    assert text.startswith("history: not linearizable")
    assert "`4 → 1` (line 3) contradicts `2 → 1` (line 2)" in text
    assert "state 3 refused 4 → 1" in text
    [page] = [word for word in text.split() if word.endswith(".html")]
    assert "4 → 1" in Path(page).read_text()
    quorate.validate(in_sequence((1, 0)), Counter)
    assert not Path(page).exists()


@pytest.mark.parametrize("seen", [0, 5])
def test_a_cancelled_task_leaves_a_pending_operation(seen):
    history = quorate.History()

    async def add(amount, delay):
        with history.call(amount) as call:
            await asyncio.sleep(delay)
            call.output = seen

    async def main():
        lost = asyncio.create_task(add(5, 600), name="lost")
        await asyncio.create_task(add(1, 0), name="quick")
        lost.cancel()

    asyncio.run(main())
    assert [one.client for one in history] == ["lost", "quick"]
    assert "1 pending" in quorate.validate(history, Counter)


def test_the_recorder_copies_values_but_keeps_identities():
    history, items, token = quorate.History(), [1], object()
    with history.call(token) as call:
        call.output = items
    items.append(2)
    assert (call.input, call.output) == (token, [1])


def spin():
    while True:
        pass


ticks = itertools.count()


@pytest.mark.parametrize(
    ("mistake", "words"),
    [
        (lambda state, output: 1 / 0, "ZeroDivisionError: division by zero File"),
        (lambda state, output: sys.exit(0), "SystemExit"),
        (lambda state, output: spin(), "no answer within 2s"),
        (lambda state, output: (state["items"].append(1) is None, state), "changed its state"),
        (lambda state, output: (output.append(1) is None, state), "changed its input or its output"),
        (lambda state, output: (True, next(ticks)), "has to be deterministic"),
        (lambda state, output: (next(ticks) % 2 == 0, state), "once allowed and once refused"),
        (lambda state, output: (state, True), "True or False"),
        (lambda state, output: None, "returned None"),
    ],
)
def test_a_mistake_of_the_model_names_its_operation(mistake, words):
    class Model:
        initial = {"items": []}

        def key(self, input):
            return input

        def step(self, state, input, output):
            return mistake(state, output) if input == "b" else (True, state)

    limit = ["--answer-time=2s"] * ("no answer" in words)
    text = report(quorate.SetupError, in_sequence(("a", []), ("b", []), ("c", [])), Model, *limit)
    assert "at `'b' → []` (line 2 of history)" in text and words in text
    for thread in threading.enumerate():
        if thread.name == "quorate-model":
            thread.join(60)
            assert not thread.is_alive()


def test_a_model_that_forgets_pending_operations_accuses_nobody():
    class Model(Counter):
        def step(self, state, input, output):
            return output == state, state + input

    assert "quorate.UNKNOWN" in report(quorate.SetupError, in_sequence((1, UNKNOWN), (1, 1)), Model)


def test_a_violation_names_a_pending_operation_that_was_always_refused():
    class Model(Counter):
        def step(self, state, input, output):
            return output is state, state + input

    assert "history:1: the model refused" in report(quorate.Violation, in_sequence((1, UNKNOWN), (1, 1)), Model)


def test_nobody_guesses_whether_the_order_of_a_dict_matters():
    class Model:
        initial = {}

        def step(self, state, input, output):
            return output in (None, list(state)), state | {input: 1}

    def history(count, seen):
        return [*(Operation(key, key, None, 0, 1) for key in range(count)), Operation(0, 0, seen, 2, 3)]

    quorate.validate(history(3, [1, 2, 0]), Model)
    assert "dict_order = False" in report(quorate.SetupError, history(8, "nothing"), Model)
    Model.dict_order = False
    assert "'nothing'" in report(quorate.Violation, history(8, "nothing"), Model)


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux tells the memory of another process")
def test_the_memory_of_the_states_counts():
    class Model:
        initial = b""

        def step(self, state, input, output):
            return True, bytes([input]) * 2_000_000

    history = in_sequence(*((number, None) for number in range(250)))
    assert "memory" in report(quorate.Inconclusive, history, Model, "--memory-limit=150MB")[:80]


def test_a_file_with_a_failure(tmp_path):
    file = tmp_path / "history.edn"
    event = "{{:process 0 :type :{} :f :take}}\n".format
    file.write_text("".join(map(event, ["invoke", "fail", "invoke", "ok"])))

    class Semaphore:
        initial = 1

        def step(self, permits, input, output):
            return input["f"] == "take" and permits > 0, permits - 1

    class Strict(Semaphore):
        def failed(self, permits, input, output):
            return permits == 0

    assert "left out" in quorate.validate(file, Semaphore)
    assert "take, failed" in report(quorate.Violation, file, Strict)


def test_a_script_is_a_model_and_may_print(tmp_path):
    file = tmp_path / "history.jsonl"
    file.write_text('{"process":0, "type":"ok", "invoke":1, "return":2, "input":1, "output":0}')
    script = "import quorate, sys; initial = 0; step = lambda state, _, output: (output == state, print('hello'))\n"
    script += "quorate.serve_model(sys.modules[__name__])"
    subprocess.run([program(), "validate", file, "--", sys.executable, "-c", script], check=True)


def test_states_are_merged_only_if_they_look_alike():
    Box = dataclasses.make_dataclass("Box", ["value"])
    Role = enum.IntEnum("Role", "LEADER")
    tokens = [object(), object(), threading.Lock()]

    def values():
        cycle = [1]
        cycle.append(cycle)
        plain = [1, True, 1.0, Role.LEADER, "1", None, (1,), [1], {1}, {1: 0, 2: 0}, {2: 0, 1: 0}, cycle, *tokens]
        return [*plain, *map(Box, plain), *(collections.deque([one]) for one in plain)]

    first, second = list(map(frozen, values())), list(map(frozen, values()))
    assert first == second and len(set(first)) == len(first)


def test_the_json_has_the_values_of_the_user():
    class Register:
        initial = None

        def step(self, state, input, output):
            return (True, input["put"]) if "put" in input else (output == state, state)

    history = in_sequence(({"put": "apple"}, "stored"), ({"put": b"pear"}, None), ({}, "apple"))
    text = report(quorate.Violation, history, Register, "--format=json", "--explain-time=1min")
    core = json.JSONDecoder().raw_decode(text)[0]["core"]["operations"]
    assert [(one["value"], one["result"]) for one in core][-2:] == [("{'put': b'pear'}", None), ({}, "apple")]


def test_a_saved_history_grows_and_keeps_its_pending_operations(tmp_path):
    path = tmp_path / "history.jsonl"
    first, second = quorate.History(), quorate.History()
    with pytest.raises(TimeoutError), first.call(5, "a"):
        raise TimeoutError
    with second.call(1, "b") as call:
        call.output = 5
    first.save(path)
    second.save(path)
    assert "linearizable" in quorate.validate(path, Counter)
    second.save(tmp_path / "second.jsonl")
    assert "not linearizable" in report(quorate.Violation, tmp_path / "second.jsonl", Counter)
