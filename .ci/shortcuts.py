"""Remembers which search finds each slow mutant, so that `.ci/mutants` can run this search first.

A shortcut changes only the order of searches. If its search no longer finds the mutant, all others follow.
"""

import re
from pathlib import Path

FILE = Path(__file__).resolve().parent / "known_mistakes/shortcuts.txt"
# Seconds that finding a mutant has to take before it gets a line.
SLOW = 2.0


def key(name: str) -> str:
    """Returns a mutant's name without its line and column, which change with most edits of its file."""
    return " ".join(re.sub(r":\d+:\d+:", ":", name, count=1).removeprefix("models/src/protocols/").split())


def read() -> list[tuple[str, str]]:
    """Returns pairs of a key and a search."""
    rows = (line.rpartition(" | ") for line in FILE.read_text().splitlines())
    return [(mutant, search) for mutant, _, search in rows]


def searches(name: str) -> list[str]:
    """Returns the searches that have found this mutant, or another one with the same key."""
    own = key(name)
    return [search for mutant, search in read() if mutant == own]


def add(name: str, search: str) -> None:
    """Writes at once, so that an interrupted run keeps its shortcuts."""
    if search not in searches(name):
        with FILE.open("a") as file:
            file.write(f"{key(name)} | {search}\n")


def keep_only(names: list[str]) -> None:
    """Removes the shortcuts of all other mutants, and sorts the file."""
    keys = set(map(key, names))
    FILE.write_text("".join(f"{mutant} | {search}\n" for mutant, search in sorted(set(read())) if mutant in keys))
