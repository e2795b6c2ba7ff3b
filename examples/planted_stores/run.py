"""Searches tiny stores, each with one mistake or none, and prints the results behind docs/benchmarks.md.

Needs a C compiler, Debian's postgresql and python3-psycopg, and `quorate` on the PATH or in QUORATE_PROGRAM.
Fails unless a search finds nine mistakes of ten. With --correct, fails if a store without a mistake has a finding.
"""

import argparse
import json
import os
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path
from typing import Any, NamedTuple

HERE = Path(__file__).resolve().parent
REQUIRED_PERCENT = 90
LOSSES_OF_POWER = 500
# A run with no other faults has about 28 of them on one node, and 11 on three.
RUNS_PER_NODE = 32
DATABASES = {"sqlite", "postgres"}


class Case(NamedTuple):
    """See stores.toml."""

    store: str
    mistake: str
    what: str = ""
    nodes: int = 1
    faults: str = ""


def main() -> bool:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("filters", nargs="*", metavar="FILTER", help="a part of STORE/MISTAKE")
    parser.add_argument("--correct", action="store_true", help="search the stores without their mistakes")
    parser.add_argument("--seed", type=int, default=0)
    options = parser.parse_args()
    stores = tomllib.loads((HERE / "stores.toml").read_text())
    cases = [Case(store, mistake, **fields) for store in stores for mistake, fields in stores[store].items()]
    cases = [case for case in cases if any(word in f"{case.store}/{case.mistake}" for word in options.filters or [""])]
    if not cases:
        sys.exit(f"no mistake matches {' or '.join(options.filters)}")
    with tempfile.TemporaryDirectory() as folder:
        for store in {case.store for case in cases} - DATABASES:
            subprocess.run(["cc", "-O1", "-w", "-pthread", "-o", store, HERE / f"{store}.c"], cwd=folder, check=True)
        return (check_twins if options.correct else find_mistakes)(cases, folder, f"--seed={options.seed}")


def find_mistakes(cases: list[Case], folder: str, seed: str) -> bool:
    print("| store | mistake | finding | run | needs | liberties |\n|---|---|---|---|---|---|")
    found = 0
    for case in cases:
        cells = ["missed", "", "", ""]
        for finding in search(case, folder, seed)["findings"]:
            needs = ", ".join(need["fault"] for need in finding["needs"] or [])
            cells = [f"`{finding['name']}`", str(finding["run"]), needs, ", ".join(finding["liberties"] or [])]
            found += 1
        print("|", " | ".join([case.store, f"`{case.mistake}`", *cells]), "|", flush=True)
    print(f"\nfound {found} of {len(cases)}")
    return 100 * found >= REQUIRED_PERCENT * len(cases)


def check_twins(cases: list[Case], folder: str, seed: str) -> bool:
    """Searches each store with each set of faults that its mistakes need, and with losses of power alone."""
    print("| store | faults | verdict | losses of power |\n|---|---|---|---|")
    twins = {Case(case.store, "", nodes=case.nodes, faults=it) for case in cases for it in (case.faults, "power-loss")}
    all_pass = True
    for twin in sorted(twins):
        runs = [f"--runs={RUNS_PER_NODE * twin.nodes}"] if twin.faults == "power-loss" else []
        report = search(twin, folder, seed, *runs)
        losses = report["faults"].get("power-loss", 0)
        print(f"| {twin.store} | {twin.faults or 'default'} | {report['outcome']['headline']} | {losses} |", flush=True)
        all_pass &= report["outcome"]["verdict"] == "holds"
        all_pass &= twin.faults != "power-loss" or losses >= LOSSES_OF_POWER
    return all_pass


def search(case: Case, folder: str, *options: str) -> dict[str, Any]:
    program = os.environ.get("QUORATE_PROGRAM", "quorate")
    start = f"/usr/bin/python3 '{HERE}/sql.py' " if case.store in DATABASES else f"{folder}/"
    node = f"{start}{case.store} {case.mistake}"
    command = [program, "record", "redis", "--search", f"--nodes={case.nodes}", "--node-command", node, *options]
    command += ["--faults", case.faults] if case.faults else []
    with tempfile.TemporaryDirectory() as out:
        result = subprocess.run([*command, "--out", out, "--format=json"], capture_output=True)
    report: dict[str, Any] = json.loads(result.stdout)
    if "error" in report:
        sys.exit(f"{case.store} {case.mistake}: {report['error']['message']}")
    return report


if __name__ == "__main__":
    sys.exit(0 if main() else 1)
