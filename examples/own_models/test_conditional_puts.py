"""Checks a store with conditional puts, such as S3 with If-Match. The store chooses the ETags."""

import itertools
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
import quorate


class ConditionalPuts:
    initial = (None, None)  # The value and its ETag.

    def key(self, input):
        return input["key"]

    def step(self, state, input, output):
        value, etag = state
        if input["f"] == "get":
            if output is quorate.UNKNOWN:
                return True, state
            return output[0] == value and etag in (output[1], "unseen"), output
        if input["if_match"] != etag:
            return output is quorate.UNKNOWN or output == "refused", state
        if output is quorate.UNKNOWN:
            return True, (input["value"], "unseen")  # The next get shows the ETag.
        return output != "refused", (input["value"], output)


class Store:
    def __init__(self):
        self.objects = {}
        self.lock = threading.Lock()
        self.numbers = itertools.count(1)

    def get(self, key):
        return self.objects.get(key, (None, None))

    def matches(self, key, etag):
        return self.get(key)[1] == etag

    def put(self, key, value, if_match):
        with self.lock:
            if not self.matches(key, if_match):
                return "refused"
            number = next(self.numbers)
            self.objects[key] = value, f"e{number}"
        if number % 7 == 0:
            raise TimeoutError("the put has happened, but its answer is lost")
        return f"e{number}"


def record(store):
    history = quorate.History()
    all_have_read = threading.Barrier(3)

    def client(name):
        for turn, key in enumerate("xy" * 10):
            with history.call({"f": "get", "key": key}, name) as call:
                call.output = _, etag = store.get(key)
            all_have_read.wait()
            put = {"key": key, "value": f"{name}{turn}", "if_match": etag}
            try:
                with history.call({"f": "put", **put}, name) as call:
                    call.output = store.put(**put)
            except TimeoutError:
                pass  # The operation stays pending.

    with ThreadPoolExecutor(3) as threads:
        list(threads.map(client, "abc"))
    return history


def test_store():
    quorate.validate(record(Store()), ConditionalPuts)


def test_two_puts_must_not_win_on_one_etag():
    class Careless(Store):
        def matches(self, key, etag):
            return (key in self.objects) == (etag is not None)

    with pytest.raises(quorate.Violation, match="if_match"):
        quorate.validate(record(Careless()), ConditionalPuts)
