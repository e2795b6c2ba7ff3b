"""Exported by `quorate drive`: the steps after which the servers differed from the model.

Run this file with `python3` or `pytest`, in the directory in which COMMAND starts the adapter. Quorate is not needed.
"""

import json
import re
import subprocess
import threading
import unittest

# DATA
SECONDS = 60


def kind(message):
    """Returns the name of a variant as one word, or None."""
    name = next(iter(message)) if isinstance(message, dict) and len(message) == 1 else message
    return (re.sub(r"[\s#\x00-\x1f\x7f-\x9f]", "_", name) or "_") if isinstance(name, str) else None


def get(fields, name, otherwise=None):
    """Returns a field, whatever the case of its name and the separators in it."""
    spellings = {re.sub("[-_]", "", key).lower(): value for key, value in fields.items()}
    short = {"current_term": "term", "commit_index": "commit"}.get(name)
    otherwise = spellings.get(short, otherwise)
    return fields.get(name, spellings.get(re.sub("[-_]", "", name).lower(), otherwise))


def messages(answer, to, wanted):
    """Returns the messages of an answer that can have this receiver and kind."""
    sent = [one for one in get(answer, "sent") or [] if get(one, "to") in (None, to)]
    sent = [one for one in sent if get(one, "to") or not get(one, "sync")]
    return [one for one in sent if wanted in (None, "message") or kind(get(one, "message")) in (None, wanted)]


def fits(seen, model):
    """Tells whether the fields that both values have are equal. A name matches its variant with any content."""
    if isinstance(seen, dict) and isinstance(model, dict):
        if kind(seen) and kind(model) and kind(seen) != kind(model):
            return False
        return all(fits(seen[name], model[name]) for name in seen if name in model)
    if isinstance(model, list):
        seen = [] if seen is None else seen
        return isinstance(seen, list) and len(seen) == len(model) and all(map(fits, seen, model))
    if isinstance(seen, bool) != isinstance(model, bool):
        return False
    return seen == model or kind(seen) is not None and kind(seen) == kind(model)


def field(value, path):
    """Returns the field with this name, in which dots separate nested fields."""
    try:
        for name in filter(None, path.split(".")):
            value = value[int(name)] if isinstance(value, list) else get(value, name, "(absent)")
        return value
    except (LookupError, TypeError, AttributeError, ValueError):
        return "(absent)"


class ServersFollowTheModel(unittest.TestCase):
    def ask(self, adapter, question):
        print(json.dumps(question), file=adapter.stdin, flush=True)
        line = next(filter(str.strip, adapter.stdout), None)
        self.assertIsNotNone(line, f"no answer to {question}")
        answer = json.loads(line.lstrip("\ufeff"))
        self.assertIn(get(answer, "error"), (None, "", False), question)
        return answer

    def last_answer(self):
        with subprocess.Popen(COMMAND, stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8") as adapter:
            watchdog = threading.Timer(SECONDS, adapter.kill)
            watchdog.start()
            try:
                answers = []
                for step in STEPS:
                    question = dict(step["question"])
                    if step["id"]:
                        sent = messages(answers[step["id"]["answer"]], question["at"], kind(question["message"]))
                        self.assertGreater(len(sent), step["id"]["index"], f"never sent: {question}")
                        question["id"] = get(sent[step["id"]["index"]], "id")
                    answers.append(self.ask(adapter, question))
                    if started := [self.ask(adapter, {"do": "start", "at": name}) for name in step.get("start", [])]:
                        answers[-1] = {"sent": [one for answer in started for one in get(answer, "sent") or []]}
                return answers[-1]
            finally:
                watchdog.cancel()
                adapter.kill()

    def test_last_step(self):
        answer = self.last_answer()
        for check in CHECKS:
            sent = [get(one, "message") for one in messages(answer, check["to"], check["kind"])]
            if check["topic"] == "field":
                values = [field(one, check["field"]) for one in (sent if check["to"] else [get(answer, "state")])]
                self.assertTrue(
                    any(fits(value, check["model"]) for value in values),
                    f"{check['field']} is {json.dumps(values)[1:-1]}, but {json.dumps(check['model'])} in the model",
                )
                if len(values) > 1:
                    right = [field(one, check["field"]) for one in check["messages"]]
                    self.assertLessEqual(values.count(check["seen"]), right.count(check["seen"]), check["field"])
            elif check["topic"] == "order":
                kinds = [kind(get(one, "message")) for one in messages(answer, check["to"], None)]
                shared = [name for name in check["kinds"] if name in kinds]
                self.assertEqual([name for name in kinds if name in shared], shared, f"order to {check['to']}")
            elif check["topic"] != "error":
                wanted = sum(check["kind"] in (name, "message") for name in check["kinds"])
                self.assertEqual(len(sent), wanted, f"number of {check['kind']} to {check['to']}")


if __name__ == "__main__":
    unittest.main()
