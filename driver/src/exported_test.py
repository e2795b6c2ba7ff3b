"""Exported by `quorate drive`: the steps after which the servers differed from the model.

Run this file with `python3` or `pytest`, in the directory in which COMMAND starts the adapter. Quorate is not needed.
"""

import json
import subprocess
import threading
import unittest

# DATA
SECONDS = 60


def kind(message):
    """Returns the name of a variant, or None."""
    if isinstance(message, dict) and len(message) == 1:
        return next(iter(message))
    return message if isinstance(message, str) else None


def messages(answer, to, wanted):
    """Returns the messages of an answer that can have this receiver and kind."""
    sent = [one for one in answer.get("sent") or [] if one.get("to") in (None, to)]
    return [one for one in sent if wanted in (None, "message") or kind(one.get("message")) in (None, wanted)]


def fits(seen, model):
    """Tells whether the fields that both values have are equal. A name matches its variant with any content."""
    if isinstance(seen, dict) and isinstance(model, dict):
        if kind(seen) and kind(model) and kind(seen) != kind(model):
            return False
        return all(fits(seen[name], model[name]) for name in seen if name in model)
    if isinstance(model, list):
        seen = [] if seen is None else seen
        return isinstance(seen, list) and len(seen) == len(model) and all(map(fits, seen, model))
    return seen == model or kind(seen) is not None and kind(seen) == kind(model)


def field(value, path):
    """Returns the field with this name, in which dots separate nested fields."""
    try:
        for name in filter(None, path.split(".")):
            value = value[int(name)] if isinstance(value, list) else value[name]
        return value
    except (LookupError, TypeError):
        return "(absent)"


class ServersFollowTheModel(unittest.TestCase):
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
                        question["id"] = sent[step["id"]["index"]]["id"]
                    print(json.dumps(question), file=adapter.stdin, flush=True)
                    line = next(filter(str.strip, adapter.stdout), None)
                    self.assertIsNotNone(line, f"no answer to {question}")
                    answers.append(json.loads(line.lstrip("\ufeff")))
                return answers[-1]
            finally:
                watchdog.cancel()
                adapter.kill()

    def test_last_step(self):
        answer = self.last_answer()
        for check in CHECKS:
            sent = [one.get("message") for one in messages(answer, check["to"], check["kind"])]
            if check["topic"] == "field":
                values = [field(one, check["field"]) for one in (sent if check["to"] else [answer.get("state")])]
                self.assertTrue(
                    any(fits(value, check["model"]) for value in values),
                    f"{check['field']} is {json.dumps(values)[1:-1]}, but {json.dumps(check['model'])} in the model",
                )
            elif check["topic"] == "order":
                kinds = [kind(one.get("message")) for one in messages(answer, check["to"], None)]
                shared = [name for name in check["kinds"] if name in kinds]
                self.assertEqual([name for name in kinds if name in shared], shared, f"order to {check['to']}")
            else:
                wanted = check["kinds"].count(check["kind"])
                self.assertEqual(len(sent), wanted, f"number of {check['kind']} to {check['to']}")


if __name__ == "__main__":
    unittest.main()
