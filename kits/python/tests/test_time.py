"""Short sleeps and fast timers cost neither elections nor verdicts."""

import asyncio
import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

import quorate
from quorate._program import program

RAFT = Path(__file__).parent / "servers" / "async_raft.py"


def simulate(runs, words):
    options = [runs, "--threads=1", "--format=json"]
    command = [program(), "simulate", *options, "--", sys.executable, "-B", RAFT, *words.split()]
    environment = os.environ | {"PYTHONPATH": str(Path(quorate.__file__).parents[1])}
    return json.loads(subprocess.run(command, env=environment, stdout=subprocess.PIPE).stdout)


def test_naps_and_pings_change_no_verdict_and_at_most_double_the_requests():
    plain, busy = simulate("--runs=16", ""), simulate("--runs=16", "naps gossips")
    for report in (plain, busy):
        assert (report["verdict"], report["recovery"]["recovered"]) == ("no-violation", 2)
    assert busy["requests"] <= 2 * plain["requests"]


@pytest.mark.parametrize("words", ["naps tick", "naps gossips tick"])
def test_naps_end_between_ticks(words):
    assert simulate("--runs=24", words)["verdict"] == "no-violation"


def test_a_voter_that_naps_does_not_tie_with_every_candidate():
    recovery = simulate("--run=40", "naps tick")["recovery"]
    assert (recovery["recovered"], recovery["suspected"]) == (1, 0)


class Pinging(quorate.AsyncServer):
    async def start(self):
        self.failed = 0
        asyncio.create_task(self.ping())

    async def ping(self):
        for count in range(1000):
            await asyncio.sleep(0.01)
            self.send("S2", {"type": "Ping", "count": count})
            asyncio.create_task(self.ask(count))

    async def ask(self, count):
        try:
            await self.call("S2", count)
        except (TimeoutError, asyncio.TimeoutError):
            self.failed += 1

    async def handle(self, sender, request):
        return request

    def state(self):
        return {"failed": self.failed}


def test_a_long_wait_keeps_the_last_of_each_repeated_message(cluster):
    answer = cluster(Pinging)("wait", at_least=105)
    assert [item["message"] for item in answer["sent"]] == [{"type": "Ping", "count": 9}, 9]
    assert (answer["waited"], answer["state"]) == (105, {"failed": 9})


def test_an_ordered_network_loses_no_repetition(cluster):
    assert len(cluster(Pinging, ordered=True)("wait", at_least=105)["sent"]) == 20


@pytest.mark.parametrize(("most", "waited", "messages"), [(4, 4, 0), (50, 10, 2)])
def test_a_short_wait_ends_at_its_limit_or_at_the_first_message(cluster, most, waited, messages):
    answer = cluster(Pinging)("wait", at_most=most)
    assert (round(answer["waited"]), len(answer["sent"])) == (waited, messages)


def test_waits_between_ticks_take_nothing_from_the_next_tick(cluster):
    ask = cluster(Pinging, tick=0.05)
    waits = [ask("wait", at_most=4).get("waited", 0) for _ in range(3)]
    assert [*waits, ask("timeout", timer="Tick")["waited"]] == [4, 1, 0, 45]
