"""A reentrant lock with fencing tokens, in the lines that any language can answer. It needs no kit.

quorate validate examples/own_models/fenced_lock.jsonl -- python3 examples/own_models/fenced_lock.py
"""

import json
import sys
from typing import Any

Object = dict[str, Any]

# After a pending acquire, `fence` is only the least token that the owner can have.
INITIAL = {"owner": None, "holds": 0, "fence": 0, "exact": True}


def step(lock: Object, input: Object, output: Object | None) -> tuple[bool, Object]:
    """`acquire` returns a token, or null if another client has the lock. `release` returns whether it had it."""
    client = input["process"]
    is_owner = lock["owner"] == client
    if input["f"] == "release":
        released = lock | {"holds": lock["holds"] - 1, "owner": client if lock["holds"] > 1 else None}
        return output is None or output["result"] == is_owner, released if is_owner else lock
    if lock["holds"] and not is_owner:
        return output is None or output["result"] is None, lock
    held = lock | {"owner": client, "holds": lock["holds"] + 1}
    if not is_owner:
        held |= {"fence": lock["fence"] + 1, "exact": False}
    if output is None:
        return True, held
    token = output["result"]
    fits = token is not None and (token == held["fence"] if held["exact"] else token >= held["fence"])
    return fits, held | {"fence": token, "exact": True}


for line in sys.stdin:
    request = json.loads(line)
    answer: Object = {}
    if request["do"] == "begin":
        answer = {"state": INITIAL, "pending": True}
    elif request["do"] == "step":
        ok, state = step(request["state"], request["input"], request.get("output"))
        answer = {"ok": ok, "state": state}
    print(json.dumps(answer), flush=True)
