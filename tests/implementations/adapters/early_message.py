"""S1 sends two slots in one step. A backup ignores a slot behind a gap, and applies a wrong value in the second."""

import json
import sys

applied = {}
for line in sys.stdin:
    request = json.loads(line)
    do, at, sent = request["do"], request.get("at"), []
    if do == "begin":
        print(json.dumps({"bounds": {"servers": 2, "crashes": 0, "commands": 1}}), flush=True)
        continue
    if do == "start":
        applied[at] = []
    elif do == "command" and at == "S1" and not applied[at]:
        applied[at] = [1, 0]
        sent = [{"to": "S2", "message": {"Prepare": {"slot": slot}}} for slot in (1, 2)]
    elif do == "deliver" and request["message"]["Prepare"]["slot"] == len(applied[at]) + 1:
        applied[at].append(1)
    print(json.dumps({"sent": sent, "state": {"applied": applied[at]}, "dump": {}}), flush=True)
