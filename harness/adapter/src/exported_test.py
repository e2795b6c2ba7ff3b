"""Exported by `quorate check`: a schedule in which the servers violated an invariant.

The test fails as long as the servers show the same terms, roles, logs, applied values and replies in these steps.
Run this file with `python3` or `pytest`, in the directory in which COMMAND starts the adapter. Quorate is not needed.
"""

import json
import subprocess
import threading
import unittest
from typing import Any

COMMAND: list[str] = []
BEGIN: dict[str, Any] = {}
STEPS: list[dict[str, Any]] = []
SECONDS = 30


def words(message: Any) -> set[str]:
    return set(json.dumps(message).replace("{", ",").replace("}", ",").split(","))


def respelled(fields: dict[str, Any]) -> dict[str, Any]:
    return {name.lower().replace("_", "").replace("-", ""): value for name, value in fields.items()}


def is_as_before(answer: dict[str, Any], shown: dict[str, Any]) -> bool:
    state, before = respelled(answer.get("state") or {}), respelled(shown.get("state", {}))
    missing = [name for name in before if name not in state]
    missing += [name for name in shown.get("invariants") or {} if name not in (answer.get("invariants") or {})]
    if missing:
        raise AssertionError(f"the answer lacks {missing}, so it cannot show that the violation is gone: {answer}")
    state["role"], before["role"] = (str(one.get("role")).lower() for one in (state, state | before))
    replies = [sent["message"] for sent in answer["sent"] if sent["to"] == "client"]
    now = {"error": answer.get("error"), "invariants": answer.get("invariants"), "replies": replies}
    return state | before == state and all(now[part] == shown[part] for part in shown if part != "state")


def before_crash(sent: list[dict[str, Any]], later: list[dict[str, Any]], at: str) -> list[dict[str, Any]]:
    """Returns the messages of a step, up to the sync before which the server crashes in the `later` steps."""
    lost = next((step["question"].get("lost_syncs", 0) for step in later if step["question"].get("at") == at), 0)
    syncs = [index for index, one in enumerate(sent) if not one.get("to")]
    if lost > len(syncs):
        raise unittest.SkipTest("the step in which the server crashed has fewer syncs now; run `quorate check` again")
    return [one for one in sent[: syncs[-lost] if lost else None] if one.get("to")]


def has_durations(answer: dict[str, Any], before: list[Any]) -> bool:
    started, now = answer.get("startedtimers") or [], []
    for timer, duration in started.items() if isinstance(started, dict) else started:
        ends = duration if isinstance(duration, list) else [duration, duration]
        now.append([timer, *(int(end * 1000 + 0.5) for end in ends)])
    return len(now) == len(before) and all(one in before for one in now)


class Counterexample(unittest.TestCase):
    def setUp(self) -> None:
        self.adapter = subprocess.Popen(COMMAND, stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8")
        watchdog = threading.Timer(SECONDS, self.adapter.kill)
        watchdog.start()
        self.addCleanup(self.adapter.communicate)
        self.addCleanup(self.adapter.kill)
        self.addCleanup(watchdog.cancel)

    def ask(self, question: dict[str, Any]) -> dict[str, Any]:
        print(json.dumps(question), file=self.adapter.stdin, flush=True)
        line = next((line for line in self.adapter.stdout or [] if line.strip()), None)
        answer = respelled(json.loads(line.lstrip("\ufeff")) if line else {"error": "the adapter has ended, or hangs"})
        self.assertFalse(answer.get("adaptererror"), question)
        return answer | {"sent": [respelled(one) for one in answer.get("sent") or []]}

    def test_the_violation_is_gone(self) -> None:
        declared = self.ask(BEGIN)
        self.assertFalse(declared.get("error"))
        links: dict[tuple[str, str, bool], list[Any]] = {}
        states: dict[str, Any] = {}
        for number, step in enumerate(STEPS, 1):
            question = dict(step["question"])
            if question["do"] == "judge":
                question["states"] = {name: state for name, state in states.items() if state is not None}
                self.assertTrue(self.ask(question)["invariants"][step["invariant"]], question)
                return
            if question["do"] == "deliver":
                sent = links.get((question["from"], question["at"], "reply" in question))
                if not sent:
                    return
                # Delivers what was really sent, even if the messages have new fields.
                saved = words(question["message"])
                question["message"] = max(sent, key=lambda one: len(words(one) & saved) / len(words(one) | saved))
                if "reply" in question:
                    sent.remove(question["message"])
            answer = self.ask(question)
            self.assertFalse(answer.get("error"), question)
            answer["sent"] = before_crash(answer["sent"], STEPS[number:], question["at"])
            if not is_as_before(answer, step["shown"]):
                return
            if not has_durations(answer, step.get("durations", [])):
                self.skipTest("other durations may rule this order of events out; run `quorate check` again")
            states[question["at"]] = None if question["do"] == "crash" else answer.get("state")
            for one in answer["sent"]:
                is_reply = bool(declared.get("calls") and one.get("reply"))
                links.setdefault((question["at"], one["to"], is_reply), []).append(one["message"])
        self.fail("the servers still violate the invariant")


if __name__ == "__main__":
    unittest.main()
