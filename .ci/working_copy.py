"""Copies the checkout for `.ci/mutants`, and finds the lines that have changed in it."""

import collections
import os
import re
import subprocess
import sys
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parent.parent
FOLDER = Path(os.environ.get("CARGO_TARGET_DIR", CHECKOUT / "target")).resolve() / "mutants"
SOURCE = FOLDER / "source"


def git(*arguments: str) -> str:
    ended = subprocess.run(["git", *arguments], cwd=CHECKOUT, stdout=subprocess.PIPE, text=True, check=False)
    if ended.returncode != 0:
        sys.exit(2)
    return ended.stdout


def files(*options: str) -> list[str]:
    names = git("ls-files", "-z", "--exclude-standard", *options).split("\0")
    return [name for name in names if (CHECKOUT / name).is_file()]


def update() -> None:
    """Makes the copy equal to the checkout. Leaves equal files alone, so that Cargo does not compile them again."""
    originals = {SOURCE / name: CHECKOUT / name for name in files("--cached", "--others")}
    for copy in list(SOURCE.rglob("*")):
        if copy.is_file() and copy not in originals:
            copy.unlink()
    for copy, original in originals.items():
        content = original.read_bytes()
        if not copy.exists() or copy.read_bytes() != content:
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_bytes(content)


def changed_lines(commit: str) -> dict[str, set[int]]:
    """Returns the numbers of the lines of each Rust file that differ from `commit`, or border on a deletion."""
    changed: dict[str, set[int]] = collections.defaultdict(set)
    options = ["--unified=0", "--find-renames", "--no-prefix", "--no-color", "--no-ext-diff"]
    file = ""
    for line in git("diff", *options, commit, "--", "*.rs").splitlines():
        if line.startswith("+++ "):
            file = line.removeprefix("+++ ")
        elif hunk := re.match(r"@@ \S+ \+(\d+)(?:,(\d+))?", line):
            first, count = int(hunk[1]), int(hunk[2] or 1)
            changed[file].update(range(first, first + count) if count else [first, first + 1])
    for file in files("--others", "*.rs"):
        changed[file].update(range(1, len((CHECKOUT / file).read_text().splitlines()) + 1))
    return changed
