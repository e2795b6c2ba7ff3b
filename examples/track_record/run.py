"""Checks public libraries, unchanged and in pinned versions, and prints the results behind docs/track-record.md.

    python3 examples/track_record/run.py [--quick] [LIBRARY]

Needs `quorate` on the PATH or in QUORATE_PROGRAM, and Debian's packages golang-go and golang-etcd-server-dev.
Everything else is downloaded and built in target/track_record. Fails if a verdict is not the expected one.
"""

import functools
import json
import os
import shlex
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

HERE = Path(__file__).resolve().parent
TARGET = Path(os.environ.get("CARGO_TARGET_DIR", HERE.parents[1] / "target")).resolve()
BUILT = TARGET / "track_record"
IS_QUICK = "--quick" in sys.argv


class Row(NamedTuple):
    library: str
    version: str
    arguments: str  # Those of the adapter.
    bounds: str
    expected: str  # The violated invariant, or "holds".
    is_quick: bool = False
    options: str = ""
    runs: int = 4000  # Only for `simulate`.


ELECTIONS = "elections=3 heartbeats=0 commands=0"
BATCHES = "commands=3 heartbeats=2 crashes=0"
QUORUM = "committed entry on a quorum"
DEEPER = f"--engine quorate-dfs --skip '{QUORUM}'"
ROWS = [
    Row("PySyncObj", "0.3.11", "", "", "election safety", True),
    Row("PySyncObj", "0.3.11", "", "crashes=0", "monotonic commit index", True),
    Row("PySyncObj", "0.3.17", "", "", "holds"),
    Row("PySyncObj", "0.3.17", "large", f"elections=1 {BATCHES}", QUORUM, True),
    Row("PySyncObj", "0.3.17", "large", BATCHES, "leader completeness", False, DEEPER),
    Row("noraft", "0.4.0", "", "", "leader completeness", True),
    Row("noraft", "0.4.0", "", f"{ELECTIONS} crashes=0 stale=0", "leader completeness", True),
    Row("noraft", "0.5.0", "", f"{ELECTIONS} crashes=0 stale=0", "holds", True),
    Row("noraft", "0.5.0", "", "", "holds"),
    Row("TiKV's raft", "0.7.0", "", "", "holds"),
    Row("TiKV's raft", "0.7.0", "forgets-vote", "", "election safety", True),
    Row("TiKV's raft", "0.7.0", "pre-vote saves-with-term", f"{ELECTIONS} stale=1", "election safety"),
    Row("etcd's raft", "3.4", "", "", "holds"),
    Row("etcd's raft", "3.4", "-events", "membership=0 stale=0", "holds"),
    Row("etcd's raft", "3.4", "-events", "snapshot=0 stale=0", "holds"),
    Row("etcd's raft", "3.4", "-forget-vote", "", "election safety", True),
    Row("omnipaxos", "0.2.0", "", "", "agreement"),
    Row("omnipaxos", "0.2.1", "", "", "agreement"),
    Row("omnipaxos", "0.2.1", "", "elections=3 commands=2 reads=0", "agreement"),
]
RESTARTS = "servers=3 snapshot=0 commands=0 flush=0"
# A later insertion can repair a lost deletion, so few commands show it sooner.
TWO_EDITS = "servers=2 commands=2"
SIMULATED = [
    Row("PySyncObj", "0.3.17", "large", "", "leader completeness"),
    Row("PySyncObj", "0.3.17", "events", "servers=2 membership=0", QUORUM, False, "--skip progress"),
    Row("PySyncObj", "0.3.17", "events", "servers=3 snapshot=9 membership=0 crashes=0", "agreement"),
    Row("PySyncObj", "0.3.17", "events", RESTARTS, "state machine safety", False, "--skip progress"),
    Row("noraft", "0.4.0", "", "", "leader completeness"),
    Row("noraft", "0.5.0", "events", "servers=2", "suspicion"),
    Row("TiKV's raft", "0.7.0", "events", "", "no-violation"),
    Row("etcd's raft", "3.4", "-events", "crashes=3", "no-violation"),
    Row("etcd's raft", "3.4", "-any-member -reads", "", "linearizability"),
    Row("TiKV's raft", "0.7.0", "syncs leases", "", "no-violation", runs=1000),
    Row("TiKV's raft", "0.7.0", "leases lease-based", "", "linearizability"),
    Row("etcd's raft", "3.4", "-syncs -leases", "", "no-violation", True, runs=100),
    Row("etcd's raft", "3.4", "-leases -lease-based", "", "linearizability"),
    Row("etcd's raft", "3.4", "-leases -votes-after-restart", "", "linearizability", True, runs=200),
    Row("omnipaxos", "0.2.1", "events", "crashes=3", "agreement"),
    Row("pycrdt", "0.14.13", "", TWO_EDITS, "no-violation", True, runs=200),
    Row("pycrdt", "0.14.13", "trusts-vector", TWO_EDITS, "convergence", True, runs=200),
]


def run(*command: str | Path, **environment: str) -> None:
    subprocess.run(command, check=True, cwd=HERE, env=os.environ | environment, stdout=sys.stderr)


@functools.cache
def adapter(library: str, version: str) -> list[str | Path]:
    """Builds the adapter of a library, and returns its command."""
    if library in ("PySyncObj", "pycrdt"):
        package = library.lower()
        folder = BUILT / f"{package}-{version}"
        if not folder.exists():
            run(sys.executable, "-m", "pip", "install", "--quiet", "--target", folder, f"{package}=={version}")
        return ["env", f"PYTHONPATH={folder}", sys.executable, HERE / f"{package}_adapter.py"]
    if library == "etcd's raft":
        run("go", "build", "-o", BUILT / "etcd", "./etcd", GO111MODULE="off", GOPATH="/usr/share/gocode")
        return [BUILT / "etcd"]
    # The quick rows take less time than optimising their adapters would.
    profile, folder_name = ("dev", "debug") if IS_QUICK else ("release", "release")
    cargo = ["--quiet", "--locked", "--profile", profile]
    if library == "TiKV's raft":
        if IS_QUICK:
            run("cargo", "test", "--no-run", *cargo[:2], "--manifest-path", "../../Cargo.toml")
        else:
            run("cargo", "rustc", *cargo, "--example", "tikv", "--", "-C", "opt-level=2")
        return [TARGET / folder_name / "examples" / "tikv"]
    run("cargo", "build", *cargo, "--manifest-path", f"{library}/{version}/Cargo.toml", "--target-dir", BUILT)
    return [BUILT / folder_name / f"{library}-{version.replace('.', '-')}"]


def check(verb: str, row: Row) -> bool:
    """Prints a row of the table, and returns whether its verdict is the expected one."""
    options = [f"--set={bound}" for bound in row.bounds.split()] + shlex.split(row.options)
    quorate = [os.environ.get("QUORATE_PROGRAM", "quorate"), verb, "--format=json", *options]
    quorate += [f"--runs={row.runs}"] if verb == "simulate" else []
    command = [*quorate, "--", *adapter(row.library, row.version), *row.arguments.split()]
    report = json.loads(subprocess.run(command, stdout=subprocess.PIPE).stdout)
    if "error" in report:
        sys.exit(f"{row.library} {row.version}: {report['error']['message']}")
    found = report["counterexample"]
    verdict = found["property"] if found else "suspicion" if report.get("finding") else report["verdict"]
    result = f"`{verdict}`, {len(found['steps'])} steps" if found else verdict
    settings = [f"`{text}`" if text else "" for text in (row.arguments, f"{row.bounds} {row.options}".strip())]
    if verb == "check":
        sizes = [f"{report['distinct_states']:,}", f"{report['total_seconds']:.1f} s"]
    else:
        sizes = [f"{report['finding']['run'] if report['finding'] else report['runs']:,}"]
    print("|", " | ".join([f"{row.library} {row.version}", *settings, result, *sizes]), "|", flush=True)
    return bool(verdict == row.expected)


names = [word.lower() for word in sys.argv[1:] if word != "--quick"] or [""]
chosen = [row for row in ROWS + SIMULATED if any(name in row.library.lower() for name in names)]
chosen = [row for row in chosen if row.is_quick or not IS_QUICK]
if not chosen:
    sys.exit(__doc__)
wrong: list[Row] = []
for verb, units, rows in [("check", ["states", "time"], ROWS), ("simulate", ["runs"], SIMULATED)]:
    head = ["library", "adapter's arguments", "`--set`, options", "result", *units]
    print(f"\n| {' | '.join(head)} |\n" + "|---" * len(head) + "|")
    wrong += [row for row in rows if row in chosen and not check(verb, row)]
for row in wrong:
    sys.exit(f"{row.library} {row.version}: expected {row.expected}")
