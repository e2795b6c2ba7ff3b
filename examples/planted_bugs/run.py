"""Measures how many requests `quorate simulate` needs to find bugs that we have planted in public libraries.

Needs `quorate` on the PATH or in QUORATE_PROGRAM, and `.ci/install go`.
Fails unless nine bugs of ten, and every bug of Figure 8, are found within 50,000 requests.
Bugs with a `group` have their own row in the summary, and do not count for that.
With --defaults, only counts the bugs that most seeds find with default options, which depends on the machine.
With --check, fails unless plain `quorate check` finds nine bugs of ten.
With --marks, fails unless eight bugs of ten first show in a marked step, or in the violating one.
"""

import argparse
import json
import math
import os
import shlex
import statistics
import subprocess
import sys
import tempfile
from typing import Any, NamedTuple

from build import adapter
from corpus import Bug, libraries

BUDGET = 50_000
SMALL_BUDGET = 10_000
REQUIRED_PERCENT = 90
REQUIRED_PERCENT_MARKED = 80
RUNS = 1000


class Case(NamedTuple):
    library: str
    bug: Bug
    adapter: list[str]

    def planted(self) -> list[str]:
        arguments = f"{self.bug.arguments} {self.bug.mistake}".split()
        return ["env", f"PLANTED_BUG={self.bug.name}", *self.adapter, *arguments]

    def unplanted(self) -> list[str]:
        return ["env", "-u", "PLANTED_BUG", *self.adapter, *self.bug.arguments.split()]


def main() -> bool:
    options = parse_options()
    cases = build_cases(options)
    if not cases:
        sys.exit(f"no bug of this set matches {' or '.join(options.filters)}")
    if options.commands:
        for case in cases:
            print(case.library, case.bug.name, shlex.join(case.planted()), sep="\t")
        for case in configurations(cases):
            print(case.library, "-", shlex.join(case.unplanted()), sep="\t")
        return True
    if options.defaults:
        return measure_defaults(cases, options.seeds)
    if options.check:
        return measure_check(cases)
    if options.marks:
        return measure_marks(cases)
    return check_baselines(cases, options.correct) if options.correct else measure(cases, options.seeds)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("filters", nargs="*", metavar="FILTER", help="a part of LIBRARY/BUG, of a kind or of a group")
    parser.add_argument("--seeds", type=int, default=5, metavar="N", help="seeds for each bug (default: 5)")
    sets = parser.add_mutually_exclusive_group()
    sets.add_argument("--held-out", action="store_true", help="use the bugs on which the simulator is not tuned")
    sets.add_argument("--all", action="store_true", help="use the tuning set and the held-out set")
    modes = parser.add_mutually_exclusive_group()
    modes.add_argument("--correct", metavar="TIME", help="simulate each configuration without a bug for this time")
    modes.add_argument("--defaults", action="store_true", help="run `quorate simulate` without options on each bug")
    modes.add_argument("--check", action="store_true", help="run `quorate check` without options on each bug")
    modes.add_argument("--marks", action="store_true", help="compare the marked steps with where each bug shows")
    modes.add_argument("--commands", action="store_true", help="only build, and print the commands of the adapters")
    options = parser.parse_intermixed_args()
    if options.seeds < 1:
        parser.error("--seeds must be at least 1")
    return options


def build_cases(options: argparse.Namespace) -> list[Case]:
    words = [word.lower() for word in options.filters] or [""]
    cases = []
    for library in libraries():
        texts = [(bug, f"{library.name}/{bug.name} {bug.kind} {bug.group}") for bug in library.bugs]
        bugs = [bug for bug, text in texts if any(word in text for word in words)]
        if bugs and (options.all or library.is_held_out == options.held_out):
            command = adapter(library)
            cases += [Case(library.name, bug, command) for bug in bugs]
    return cases


def configurations(cases: list[Case]) -> list[Case]:
    """Returns one case for each library and arguments of its adapter."""
    return list({(case.library, case.bug.arguments): case for case in cases}.values())


def measure(cases: list[Case], seeds: int) -> bool:
    print_head("library", "bug", "kind", "violated", "requests")
    results = [(case.bug, measure_bug(case, seeds)) for case in sorted(cases, key=lambda case: case.bug.group)]
    figure_8 = [median for bug, median in results if bug.kind == "figure 8"]
    groups: dict[str, list[float]] = {}
    for bug, median in results:
        groups.setdefault(bug.group, []).append(median)
    medians = groups.pop("", [])
    print()
    print_head("bugs", f"within {BUDGET:,}", f"within {SMALL_BUDGET:,}")
    for name, group in [("main set", medians), ("Figure 8", figure_8), *groups.items()]:
        print_row(name, *(f"{within(budget, group)} of {len(group)}" for budget in (BUDGET, SMALL_BUDGET)))
    has_enough = 100 * within(BUDGET, medians) >= REQUIRED_PERCENT * len(medians)
    return has_enough and within(BUDGET, figure_8) == len(figure_8)


def measure_bug(case: Case, seeds: int) -> float:
    """Prints a row with the most frequent property, and returns the median of the requests."""
    reports = [simulate(case.planted(), f"--seed={seed}", f"--runs={RUNS}") for seed in range(seeds)]
    found = [report for report in reports if report.get("finding")]
    # Older versions of Quorate count only steps.
    requests = [float(report.get("requests", report["steps"])) for report in found]
    median = statistics.median(requests + [math.inf] * (seeds - len(found)))
    violated = statistics.mode(report["finding"]["property"] or "a suspicion" for report in found) if found else ""
    cost = "∞" if math.isinf(median) else f"{median:,.0f}"
    print_row(case.library, f"`{case.bug.name}`", case.bug.kind, violated, cost)
    return median


def measure_defaults(cases: list[Case], seeds: int) -> bool:
    print_head("library", "bug", "group", "found in run")
    found = 0
    for case in cases:
        runs = runs_until_decided(case, seeds)
        print_row(case.library, f"`{case.bug.name}`", case.bug.group, ", ".join(str(run or "-") for run in runs))
        found += 2 * (len(runs) - runs.count(None)) > seeds
    print(f"\nfound {found} of {len(cases)}")
    return True


def runs_until_decided(case: Case, seeds: int) -> list[int | None]:
    """Returns the run of each seed's finding, until most seeds have found the bug, or have missed it."""
    runs: list[int | None] = []
    while len(runs) < seeds and 2 * max(runs.count(None), len(runs) - runs.count(None)) <= seeds:
        finding = report_of(["simulate", f"--seed={len(runs)}"], case.planted()).get("finding")
        runs.append(finding and finding["run"])
    return runs


def measure_check(cases: list[Case]) -> bool:
    print_head("library", "bug", "verdict", "found after")
    found = 0
    for case in cases:
        report = report_of(["check"], case.planted())
        stages = report.get("implementation", {}).get("stages", [])
        finders = [f"{one['size']:,} {one['unit']}s, {one['bounds']}" for one in stages if one["result"] == "violated"]
        print_row(case.library, f"`{case.bug.name}`", report["outcome"]["verdict"], "".join(finders[:1]))
        found += report["outcome"]["verdict"] == "violated"
    print(f"\nfound {found} of {len(cases)}")
    return 100 * found >= REQUIRED_PERCENT * len(cases)


def measure_marks(cases: list[Case]) -> bool:
    """Counts only violated invariants, because the bug of a livelock may act after the last step."""
    print_head("library", "bug", "shows in step", "marks", "violation")
    marked, last, count = 0, 0, 0
    for case in cases:
        saved = simulate(case.planted(), f"--runs={RUNS}")["counterexample"]
        if not saved or saved["scope"] == "healed":
            continue
        step, marks = first_difference(case, saved), [mark["step"] for mark in saved["witness"].get("marks", [])]
        print_row(case.library, f"`{case.bug.name}`", str(step), str(marks), str(len(saved["steps"])))
        count += 1
        marked += step in marks
        last += step not in marks and step == len(saved["steps"])
    print(f"\nof {count} bugs, {marked} show in a marked step, and {last} more in the violating step")
    return 100 * (marked + last) >= REQUIRED_PERCENT_MARKED * count


def first_difference(case: Case, saved: dict[str, Any]) -> int:
    """Returns the first step after which the library without the bug shows or sends something else."""
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        json.dump(saved, file)
        file.flush()
        report = report_of(["replay", file.name], case.unplanted())

    def visible(step: dict[str, Any]) -> object:
        state = step["state"]
        return step["action"].get("answers"), [actor["state"] for actor in state["actors"]], state["network"]

    right = report.get("executed") or report["counterexample"]["steps"]
    same = [visible(one) == visible(other) for one, other in zip(saved["steps"], right, strict=False)]
    return [*same, False].index(False) + 1


def within(budget: int, medians: list[float]) -> int:
    return sum(median <= budget for median in medians)


def check_baselines(cases: list[Case], time: str) -> bool:
    print_head("library", "adapter's arguments", "verdict", "runs")
    verdicts = set()
    for case in configurations(cases):
        report = simulate(case.unplanted(), f"--time-limit={time}")
        arguments = f"`{case.bug.arguments}`" if case.bug.arguments else ""
        print_row(case.library, arguments, report["verdict"], f"{report['runs']:,}")
        verdicts.add(report["verdict"])
    return verdicts == {"no-violation"}


def simulate(command: list[str], *options: str) -> dict[str, Any]:
    report = report_of(["simulate", "--threads=1", *options], command)
    if "error" in report:
        sys.exit(f"{shlex.join(command)}: {report['error']['message']}")
    return report


def report_of(arguments: list[str], command: list[str]) -> dict[str, Any]:
    program = os.environ.get("QUORATE_PROGRAM", "quorate")
    command = [program, *arguments, "--format=json", "--", *command]
    output = subprocess.run(command, stdout=subprocess.PIPE).stdout
    if not output:
        sys.exit(f"{shlex.join(command)}: no report")
    report: dict[str, Any] = json.loads(output)
    return report


def print_head(*names: str) -> None:
    print_row(*names)
    print("|---" * len(names) + "|")


def print_row(*cells: str) -> None:
    print("|", " | ".join(cells), "|", flush=True)


if __name__ == "__main__":
    try:
        sys.exit(0 if main() else 1)
    except (FileNotFoundError, subprocess.CalledProcessError) as error:
        sys.exit(str(error))
