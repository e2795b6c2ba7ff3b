#!/usr/bin/env python3
"""An ordinary test of Redis with its own driver, for `quorate record --test`: docs/searching-your-server.md."""

import os
import time

import redis

host, port = os.environ["QUORATE_ADDRESSES"].split(":")
client = redis.Redis(host, int(port))


def patiently(*command: str | int) -> object:
    """Repeats a command until the server has answered it."""
    while True:
        try:
            return client.execute_command(*command)
        except (redis.ConnectionError, redis.TimeoutError):
            time.sleep(0.1)


for order in range(100):
    patiently("SADD", "orders", order)
    time.sleep(0.1)

lost = [order for order in range(100) if not patiently("SISMEMBER", "orders", order)]
assert not lost, f"these orders were acknowledged, and are gone: {lost}"
