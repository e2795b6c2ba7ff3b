"""Runs an adapter, and delays one answer: `delayed.py N HOW ADAPTER...`. The file `count` numbers all requests.

HOW is a number of seconds, or `interrupt`, which sends Quorate a Ctrl-C in place of the answer.
"""

import os
import runpy
import signal
import sys
import time

_, number, how, *sys.argv = sys.argv


def delayed(lines):
    with open("count", "ab", buffering=0) as count:
        for line in lines:
            count.write(b".")
            if count.tell() == int(number):
                if how == "interrupt":
                    os.kill(os.getppid(), signal.SIGINT)
                time.sleep(60 if how == "interrupt" else float(how))
            yield line


sys.stdin = delayed(sys.stdin)
runpy.run_path(sys.argv[0], run_name="__main__")
