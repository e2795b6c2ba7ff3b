"""A threaded server with a race at its first eight timeouts, each of which fails with a chance of 5 %."""

import json
import random
import sys

mode = sys.argv[1]
t = {}
e = {}
for line in sys.stdin:
    q = json.loads(line)
    d = q["do"]
    if d == "begin":
        a = {"threads": True}
    else:
        s = q["at"]
        bad = False
        if d == "start":
            t[s] = 0
            e[s] = 0
        else:
            e[s] += 1
        if d == "timeout":
            t[s] += 1
            bad = e[s] <= 8 and random.random() < 0.05
        a = {"state": {"t": t[s]}, "timers": ["Election"], "invariants": {"fine": not bad}}
        if bad:
            if mode == "error":
                a = {"error": "panic: assertion failed"}
            if mode == "die":
                print("panic: assertion failed", file=sys.stderr)
                sys.exit(2)
    print(json.dumps(a), flush=True)
