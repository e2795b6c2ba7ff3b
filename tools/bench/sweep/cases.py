"""What the sweep measures. Commands run in an empty folder; $N is the size, and $ROOT the checkout."""

from dataclasses import dataclass

import histories


@dataclass(frozen=True)
class Case:
    """A row of the table, with the shell command that is timed for it."""

    interface: str
    work: str
    # The usual size. 0 means that the work has none.
    size: int
    command: str
    # Runs once before the command, and is not timed.
    preparation: str = "true"
    exit_code: int = 0


HELP = 'python3 "$ROOT/tools/bench/sweep/helpers.py"'
HISTORY = 'python3 "$ROOT/tools/bench/sweep/histories.py"'
ADAPTER = '-- python3 "$ROOT/examples/small_raft_adapter.py"'
RECORD = "quorate record {} --deterministic --rate 100 --faults pause,kill,partition --seconds $N --out {}"
GO_TEST = 'go -C "$ROOT/tools/bench/sweep/go" test -c -o "$PWD/test"'
RUST_TEST = 'cargo test --locked --manifest-path "$ROOT/kits/rust/Cargo.toml" --all-features --test own_machine'


def line(work: str, size: int, command: str, preparation: str = "true", exit_code: int = 0) -> Case:
    return Case("command line", work, size, command, preparation, exit_code)


def states(interface: str, work: str, size: int, search: str) -> Case:
    """A search that ends at a number of states, and is therefore inconclusive."""
    command, _, adapter = search.partition(" -- ")
    return Case(
        interface, f"{work}, states", size, f"{command} --max-states $N {adapter and '-- '}{adapter}", exit_code=3
    )


def validation(work: str, size: int, writer: str, exit_code: int = 0) -> Case:
    return line(f"validate {work}, operations", size, "quorate validate history", f"{writer} > history", exit_code)


def generated(options: str) -> str:
    return f"quorate generate --operations $N --clients 10 {options}"


PROTOCOLS = [
    line(
        "list, skeleton, completions and manual",
        0,
        "quorate list && quorate skeleton go && quorate completions bash && quorate manual",
    ),
    line("check raft", 0, "quorate check raft"),
    states("command line", "check raft without symmetry", 400_000, "quorate check raft --scope default --no-symmetry"),
    states("command line", "check zab", 2_000_000, "quorate check zab --scope large"),
    line("compare raft small default", 0, "quorate compare raft small default"),
    line("simulate raft, runs", 1_000, "quorate simulate raft --runs $N"),
    line("measure raft, runs", 100, "quorate measure raft --runs $N"),
    line(
        "replay a counterexample",
        0,
        "quorate replay found.json",
        "! quorate check raft --bug quorum-too-small --save found.json",
        1,
    ),
]

CODE = [
    states("command line", "check an adapter", 50_000, f"quorate check --set commands=2 --set elections=2 {ADAPTER}"),
    line("simulate an adapter, runs", 10, f"quorate simulate --runs $N {ADAPTER}"),
    line("drive raft, walks", 10, f"quorate drive raft --walks $N {ADAPTER}"),
]

HISTORIES = [
    line("generate, operations", 100_000, f"{generated('')} --save history"),
    *(validation(name, 30_000, f"{HISTORY} {name} $N") for name in histories.NAMES),
    *(validation(f"{name}, 1 % unknown", 30_000, f"{HISTORY} {name} $N 1") for name in histories.NAMES),
    *(validation(f"{name}, 5 values", 2_000, f"{HISTORY} {name} $N 0 5") for name in ["queue", "priority-queue"]),
    validation("a violation", 30_000, generated("--violation stale"), exit_code=1),
    validation("kv in EDN", 30_000, generated("--object kv --keys 100 --format jepsen-edn")),
    validation("list-append", 10_000, generated("--object list-append --keys 10")),
    validation("rw-register", 10_000, generated("--object rw-register --keys 10")),
    line("validate small histories, files", 500, "quorate validate many", f"{HELP} small_histories $N"),
    line("validate the same in one file, keys", 500, "quorate validate one.jsonl", f"{HELP} small_histories $N"),
    line("validate logs of etcd, elections", 200, "quorate validate --protocol raft logs", f"{HELP} logs $N"),
]

CLUSTERS = [
    *(
        line(f"record {name}, virtual seconds", 4, RECORD.format(name, "$(mktemp -d -p .)"))
        for name in ["redis", "etcd"]
    ),
    line("replay a run of redis, virtual seconds", 4, "quorate replay run --trust", RECORD.format("redis", "run")),
]

KITS = [
    states("Rust", "stateright's Paxos", 100_000, "quorate-bench workload paxos --size 3"),
    states("Rust", "a plain `Model`", 100_000, "quorate-bench workload two-phase-commit --size 9"),
    Case("Rust", "simulate with tokio, runs", 20, f'QUORATE_OPTIONS="--runs $N" {RUST_TEST}', f"{RUST_TEST} --no-run"),
    states(
        "Python", "check a design", 100_000, 'quorate check "$ROOT/examples/designs/termination.py" --set messages=3'
    ),
    states(
        "Python",
        "the same with a goal",
        10_000,
        'quorate check "$ROOT/examples/designs/saga.py" --set losses=3 --set crashes=3',
    ),
    states(
        "Python",
        "the same on one thread",
        10_000,
        'quorate check "$ROOT/examples/designs/saga.py" --set losses=3 --set crashes=3 --threads 1',
    ),
    Case("Python", "simulate a design, runs", 100, 'quorate simulate "$ROOT/examples/designs/paxos.py" --runs $N'),
    Case("Python", "check a server", 0, 'pytest -p no:cacheprovider "$ROOT/examples/test_small_raft.py"'),
    Case("Python", "validate with a model, operations", 2_000, f"{HELP} python_model $N"),
    Case("Go", "simulate, runs", 30, 'QUORATE_OPTIONS="--runs $N" ./test -test.run Simulate', GO_TEST),
    Case("Go", "validate with a model, operations", 10_000, "./test -test.run Validate", GO_TEST),
]

REPORT = "quorate validate history --report page.html"
PAGES = [
    Case("page", "write a history, operations", 5_000, REPORT, f"{generated('')} > history"),
    Case(
        "page",
        "open it, operations",
        5_000,
        f'{HELP} page "file://$PWD/page.html"',
        f"{generated('')} > history && {REPORT}",
    ),
    Case("page", "explore it, operations", 5_000, f"{HELP} served_page history", f"{generated('')} > history"),
    Case(
        "page",
        "open a counterexample",
        0,
        f'{HELP} page "file://$PWD/page.html"',
        "! quorate check raft --bug quorum-too-small --report page.html",
    ),
]

ALL = [*PROTOCOLS, *CODE, *HISTORIES, *CLUSTERS, *KITS, *PAGES]
