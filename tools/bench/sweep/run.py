#!/usr/bin/env python3
"""Times each command through each interface, on a usual input and on ten times that, and prints a table in Markdown.

Uses `quorate` and `quorate-bench` from the PATH, and what `.ci/install` installs. Ends with exit code 1 if some work
fails or reaches the time limit.
"""

import argparse
import os
import re
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from cases import ALL, Case

ROOT = Path(__file__).resolve().parents[3]
# A preparation may compile a test.
PREPARATION_SECONDS = 1200


class Failed(Exception):
    """The words for a cell without a time."""


def environment(program: Path, size: int) -> dict[str, str]:
    """`program` is named `quorate`."""
    target = Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")).resolve()
    return os.environ | {
        "N": str(size),
        "ROOT": str(ROOT),
        "PATH": os.pathsep.join([str(program.parent), str(target / "tools/bin"), os.environ["PATH"]]),
        "QUORATE_PROGRAM": str(program),
        "PYTHONPATH": os.pathsep.join(str(ROOT / folder) for folder in [".ci", "kits/python"]),
        "CARGO_TARGET_DIR": str(target / "kits/rust"),
    }


def seconds(command: str, exit_code: int, limit: float, folder: str, variables: dict[str, str]) -> float:
    began = time.perf_counter()
    with subprocess.Popen(
        ["bash", "-c", command],
        cwd=folder,
        env=variables,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        start_new_session=True,
    ) as shell:
        try:
            output, _ = shell.communicate(timeout=limit)
        except (subprocess.TimeoutExpired, KeyboardInterrupt) as cause:
            os.killpg(shell.pid, signal.SIGKILL)
            raise cause if isinstance(cause, KeyboardInterrupt) else Failed(f"over {limit:g} s") from None
    if shell.returncode != exit_code:
        print(f"{command}\n{output.decode(errors='replace')[-500:]}", file=sys.stderr)
        raise Failed(f"exit code {shell.returncode}")
    return time.perf_counter() - began


def measure(case: Case, size: int, programs: list[Path], args: argparse.Namespace) -> list[float | Failed]:
    """Returns the median time of each program. They take turns, so that a noisy machine slows all of them."""
    with tempfile.TemporaryDirectory() as folder:
        times: list[list[float] | Failed] = [[] for _ in programs]
        for run in range(args.runs):
            for index, (program, own) in enumerate(zip(programs, times, strict=True)):
                variables = environment(program, size)
                try:
                    if run == index == 0:
                        seconds(case.preparation, 0, PREPARATION_SECONDS, folder, variables)
                    if isinstance(own, list):
                        own.append(seconds(case.command, case.exit_code, args.time_limit, folder, variables))
                except Failed as failure:
                    times[index] = failure
    return [own if isinstance(own, Failed) else statistics.median(own) for own in times]


def duration(time: float | Failed) -> str:
    return str(time) if isinstance(time, Failed) else f"{time:.2f} s"


def ratio(time: float | Failed, base: float | Failed) -> str:
    if isinstance(time, Failed):
        return str(time)
    return "" if isinstance(base, Failed) else f"{time / base:.1f}×" if time > 3 * base else f"{time / base:.2f}×"


def row(case: Case, programs: list[Path], args: argparse.Namespace) -> tuple[list[str], bool]:
    """Also returns whether the first program has done all the work. The second runs only at the largest size."""
    usual = [measure(case, case.size, programs[:1], args)[0]] if case.size else []
    ours, *others = measure(case, 10 * case.size, programs, args)
    times = (
        [f"{case.size:,}", duration(usual[0]), duration(ours), ratio(ours, usual[0])]
        if usual
        else ["", duration(ours), "", ""]
    )
    cells = [case.interface, case.work, *times, *(ratio(other, ours) for other in others)]
    return cells, not any(isinstance(one, Failed) for one in [*usual, ours])


def main() -> bool:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", metavar="PATTERN", default="", help="measure only the rows that match this pattern")
    parser.add_argument(
        "--beside", metavar="PROGRAM", type=Path, help="add the time of another `quorate`, divided by ours"
    )
    parser.add_argument("--runs", metavar="N", type=int, default=3, help="take the median of N runs (default: 3)")
    parser.add_argument("--time-limit", metavar="SECONDS", type=float, default=60, help="for each run (default: 60)")
    args = parser.parse_args()
    programs = [Path(shutil.which("quorate") or parser.error("there is no `quorate` on the PATH")).absolute()]
    if args.beside and (args.beside.name != "quorate" or not args.beside.is_file()):
        parser.error("--beside needs a file with the name `quorate`")
    programs += [args.beside.absolute()] if args.beside else []
    cases = [case for case in ALL if re.search(args.only, f"{case.interface} {case.work}")]
    if not cases or args.runs < 1:
        parser.error("there is nothing to measure")
    head = [
        "interface",
        "work",
        "size",
        "time",
        "ten times the size",
        "growth",
        *["the other program"] * bool(args.beside),
    ]
    print(f"| {' | '.join(head)} |\n{'|---' * len(head)}|")
    is_whole = True
    for case in cases:
        cells, is_done = row(case, programs, args)
        is_whole &= is_done
        print(f"| {' | '.join(cells)} |", flush=True)
    return is_whole


if __name__ == "__main__":
    sys.exit(0 if main() else 1)
