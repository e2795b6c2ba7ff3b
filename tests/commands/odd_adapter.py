"""The example adapter with one oddity, which the first argument names. A second one names a mistake of its servers."""

import json
import os
import pathlib
import runpy
import sys
import time

oddity, count = sys.argv.pop(1), 0
EXTRA = {
    "line-break": [{"to": "S2", "message": "Ping {\n    term: 1,\n}"}],
    "odd-receiver": [{"to": 'S2\n"""', "message": "Ping #"}],
    "flood": [{"to": "S2", "message": "Ping"}] * 5000,
    "varied-flood": [{"to": "S2", "message": {"Ping": number}} for number in range(5000)],
}


def titled(fields):
    return {name.title().replace("_", ""): value for name, value in fields.items()}


def answer_oddly(line, **_):
    global count
    answer, count = json.loads(line), count + 1
    state = answer.get("state")
    if oddity in ("log-line", "banner") and count == 1:
        print('{"level":"info","msg":"started"}' if oddity == "log-line" else '{"port":80}', flush=True)
    if oddity in ("log-line", "banner"):
        time.sleep(0.02)
    if oddity == "dies-late" and count == 200:
        os._exit(9)
    if state:
        answer["sent"] += EXTRA.get(oddity, [])
        if oddity == "omitempty":
            answer["state"] = {name: value for name, value in state.items() if value}
        if state["log"] and oddity == "bare-assert" and count % 2 and not answer["sent"]:
            answer = {"error": ""}
        if oddity == "go":
            state["current_term"] = float(state["current_term"])
            answer = titled(answer | {"state": titled(state), "sent": list(map(titled, answer["sent"])), "error": ""})
        if state["role"] == "leader" and oddity in ("error", "Error", "adapter_error"):
            answer = {oddity: f"panicked in process {os.getpid()}" if oddity == "error" else "panicked"}
        if state["role"] == "leader" and oddity == "abort":
            os._exit(101)
    print(json.dumps(answer), flush=True)


examples = pathlib.Path(__file__).resolve().parents[2] / "examples"
sys.path.insert(0, str(examples))
runpy.run_path(str(examples / "small_raft_adapter.py"), {"print": answer_oddly})
