"""The commands that `.ci/figures` measures, and the Markdown that it makes of their reports."""

import re
import shlex
import statistics
from collections.abc import Iterable
from typing import Any, Protocol

RUNS = 3
ADAPTER = "-- python3 examples/small_raft_adapter.py"
MODELS = {
    "stateright-paxos": "Paxos, 3 clients",
    "stateright-paxos-threads": "the same on two threads",
    "stateright-paxos-declared": "on one, with `reads_history`",
    "stateright-abd": "a replicated register",
    "stateright-single-copy": "a register on one server",
    "stateright-commit": "two-phase commit, a plain `Model`",
    "small-paxos": "Paxos, 2 clients",
    "small-commit": "two-phase commit",
    "small-abd": "a replicated register",
}
# Checks with unbounded faults, by the bounded search that they are measured beside.
UNBOUNDED = {
    **{protocol: [protocol] for protocol in ["raft", "basic-paxos", "multi-paxos"]},
    "raft --scope large": [
        "raft --scope large",
        "raft --set terms=4",
        "raft --scope default --set terms=4 --bug commits-earlier-term",
        "raft --scope large-5",
        f"--set commands=2 {ADAPTER}",
    ],
}
# The mirrors that the README names.
MIRRORS = {"raft-small": "Raft", "paxos-three-numbers": "Basic Paxos", "commit-7": "two-phase commit"}
HISTORIES = [
    *["kv", "kv-appends", "register", "register-small", "cas-violated", "cas-20", "cas-long", "cas-pending"],
    *["set-growing", "queue", "queue-repeating", "stack"],
]


class Runner(Protocol):
    commit: str
    tlc_jar: str | None

    def text(self, command: str, run: int = 0) -> str: ...

    def report(self, arguments: str, run: int = 0) -> Any: ...


def table(head: str, rows: Iterable[list[Any]]) -> str:
    lines = [f"| {head} |", "|---" * (head.count("|") + 1) + "|"]
    cells = ([f"{cell:,}" if isinstance(cell, int) else cell for cell in row] for row in rows)
    return "\n".join(lines + [f"| {' | '.join(row)} |" for row in cells])


def rounded(value: float) -> str:
    """Keeps two significant digits; a third one would be noise."""
    value = float(f"{value:.2g}")
    return f"{value:,.0f}" if value >= 10 else f"{value:#.2g}"


def duration(seconds: float) -> str:
    return f"{rounded(seconds)} s" if seconds >= 0.1 else f"{rounded(seconds * 1000)} ms"


def memory(size: float) -> str:
    return f"{size / 2**20:,.0f} MiB"


def median(reports: list[Any], field: str) -> float:
    return float(statistics.median(report[field] for report in reports))


def ratio(peer: Any, ours: Any, field: str = "seconds") -> str:
    """Returns the median over the rounds of the peer's figure divided by ours."""
    if stopped := peer.get("unfinished"):
        return f">{rounded(stopped['time_ratio_more_than'])}×"
    if peer["error"]:
        return "fails"
    if any(peer.get(result) != ours.get(result) for result in ["distinct_states", "linearizable"]):
        raise SystemExit(f"two checkers disagree: {peer}, {ours}")
    rounds = zip(peer["runs"], ours["runs"], strict=True)
    return rounded(statistics.median(theirs[field] / own[field] for theirs, own in rounds)) + "×"


def engines(runner: Runner, name: str) -> Any:
    # The memory of `stateright-abd` is hardly more than the noise.
    runs = 15 if name.startswith("small-") or name == "stateright-abd" else RUNS
    return runner.report(f"bench --only {name} --runs {runs}")["models"][0]["engines"]


def history(runner: Runner, name: str) -> Any:
    return runner.report(f"bench --only {name} --runs {RUNS} --time-limit 5s")["histories"][0]


def repeated(runner: Runner, arguments: str) -> list[Any]:
    return [runner.report(arguments, run) for run in range(RUNS)]


def machine(runner: Runner) -> str:
    processor = runner.text("grep -m 1 'model name' /proc/cpuinfo").partition(":")[2].strip().replace("(R)", "")
    cores, rust = runner.text("nproc").strip(), runner.text("rustc --version").split()[1]
    return f"Measured by `.ci/figures` at commit {runner.commit}: {processor}, {cores} cores, Rust {rust}."


def headline(runner: Runner) -> str:
    _, plain, peer = engines(runner, "raft")
    rows: list[Any] = [
        (f"Raft, {plain['distinct_states']:,} states, one thread", "stateright", plain, peer),
        ("stateright's Paxos example, breadth-first", "stateright", *engines(runner, "stateright-paxos")[:2]),
        ("linearizability of a million operations on 1,000 keys", "porcupine-rs", *history(runner, "kv")["judges"][:2]),
    ]
    cells = ([task, duration(ours["seconds"]), f"{name}: {ratio(theirs, ours)}"] for task, name, ours, theirs in rows)
    return table("task | Quorate | time of the peer", cells)


def raft(runner: Runner) -> str:
    *ours, peer = engines(runner, "raft")
    rows = (
        [title, duration(one["seconds"]), round(one["bytes_per_state"]), ratio(peer, one), ratio(peer, one, "bytes")]
        for title, one in zip(["with symmetry reduction", "with `--no-symmetry`"], ours, strict=True)
    )
    two, one = engines(runner, "scaling")
    scaling = f"With {two['distinct_states']:,} states, one thread takes {ratio(one, two)} the time of two."
    return table("Quorate | time | bytes per state | stateright: time | memory", rows) + "\n\n" + scaling


def models(runner: Runner) -> str:
    rows = []
    for name, title in MODELS.items():
        ours, *others = engines(runner, name)
        named = {one["engine"]: one for one in others}
        pairs = [(named["stateright-bfs"], ours), (named["stateright-dfs"], ours)]
        if "quorate-dfs" in named:
            pairs.append((named["stateright-dfs"], named["quorate-dfs"]))
        # The memory of a small model is lost in that of the process.
        fields = ["seconds"] if name.startswith("small-") else ["seconds", "bytes"]
        ratios = [", ".join(ratio(peer, own, field) for field in fields) for peer, own in pairs] + [""]
        rows.append([f"`{name}`: {title}", ours["distinct_states"], duration(ours["seconds"]), *ratios[:3]])
    head = "comparison | states | Quorate | `spawn_bfs`: time, memory | `spawn_dfs` | both depth-first"
    return table(head, rows)


def tlc_report(runner: Runner) -> Any:
    assert runner.tlc_jar
    report = runner.report(f"bench --tlc {shlex.quote(runner.tlc_jar)} --runs {RUNS}")
    if report["interrupted"] or any(mirror["error"] for mirror in report["mirrors"]):
        raise SystemExit(f"the comparison with TLC is incomplete: {report}")
    return report


def tlc(runner: Runner) -> str:
    report, rows = tlc_report(runner), []
    for mirror in report["mirrors"]:
        times = [duration(median(mirror["runs"], field)) for field in ["seconds", "tlc_seconds"]]
        factor = rounded(mirror["time_ratio"]["median"]) + "×"
        rows.append([f"`{mirror['name']}`", mirror["runs"][0]["distinct_states"], *times, factor])
    java = runner.text("java --version").splitlines()[0]
    # Builds between releases print this in place of their date.
    version = report["tlc_version"].replace(" of Day Month 20??", "")
    start = f"TLC {version} on {java} takes {duration(report['tlc_start_seconds'])} for a single state."
    return table("mirror | states | Quorate | TLC | TLC: time", rows) + "\n\n" + start


def tlc_headline(runner: Runner) -> str:
    mirrors = [one for one in tlc_report(runner)["mirrors"] if one["name"] in MIRRORS]
    *others, last = (f"{rounded(one['time_ratio']['median'])}× for {MIRRORS[one['name']]}" for one in mirrors)
    return f"{', '.join(others)} and {last}"


def five_servers(runner: Runner) -> str:
    rows = []
    for protocol in ["raft", "zab", "multi-paxos"]:
        reports = repeated(runner, f"check {protocol} --scope large-5")
        time, peak = duration(median(reports, "seconds")), memory(median(reports, "peak_memory_bytes"))
        rows.append([protocol, reports[0]["verdict"], reports[0]["distinct_states"], time, peak])
    return table("protocol | verdict | states | time | memory", rows)


def unbounded_faults(runner: Runner) -> str:
    rows = []
    for beside, checks in UNBOUNDED.items():
        options = " ".join(f"--unbounded-faults '{check}'" for check in checks)
        for check in runner.report(f"bench --protocol {beside} {options}")["checks"][1:]:
            runs, first = check["runs"], check["runs"][0]
            threads = statistics.median(run["seconds_on_two_threads"] / run["seconds"] for run in runs)
            time, peak = duration(median(runs, "seconds")), memory(median(runs, "peak_memory_bytes"))
            ratio = f"{rounded(check['ratio']['median'])} of `{beside}`"
            result = [f"`{check['check']}`", first["verdict"], first["set_states"]]
            rows.append([*result, time, peak, ratio, rounded(threads)])
    head = "`check --unbounded-faults` | verdict | set-states | time | memory | beside a bounded search | two threads"
    return table(head, rows)


def scale(runner: Runner) -> str:
    rows = []
    for way in runner.report("bench --scale --protocol raft --scope large --memory-limit 400MiB")["ways"]:
        runs = way["runs"]
        disk = round(runs[0]["disk_bytes"] / runs[0]["explored_states"])
        time, peak = duration(median(runs, "seconds")), memory(median(runs, "peak_memory_bytes"))
        rows.append([way["way"], time, rounded(way["speed"]["median"]), peak, disk])
    return table("way | time | relative speed | memory | bytes on disk per explored state", rows)


def histories(runner: Runner) -> str:
    rows = []
    for name in HISTORIES:
        comparison = history(runner, name)
        ours, *peers = comparison["judges"]
        rows.append([f"`{name}`", ours["operations"], duration(ours["seconds"]), *(ratio(one, ours) for one in peers)])
    return table(" | ".join(["comparison | operations | Quorate", *(peer["judge"] for peer in peers)]), rows)


def commands(runner: Runner) -> str:
    """Times whole commands that have no peer."""
    timed = []
    for workload, saved in [("register", "json-lines"), ("list-append", "jepsen-edn"), ("rw-register", "jepsen-edn")]:
        file = f"target/{runner.commit}-{workload}"
        options = f"--object {workload} --operations 1000000 --clients 10 --keys 10 --format {saved}"
        runner.text(f"quorate generate {options} > {file} && echo written")
        timed.append((f"`validate`: a million operations, `{workload}`", repeated(runner, f"validate {file}")))
    logs = f"target/{runner.commit}-logs"
    runner.text(f"rm -rf {logs} && quorate record raft-rs --seconds 103 --out {logs} 2>&1")
    reports = repeated(runner, f"validate --protocol raft {logs}/servers.jsonl.gz")
    timed.append((f"`validate --protocol raft`: {reports[0]['logs'][0]['lines']:,} lines", reports))
    reports = repeated(runner, f"drive raft {ADAPTER}")
    timed.append((f"`drive raft`: {reports[0]['questions']:,} local transitions, in Python", reports))
    rows = []
    for title, reports in timed:
        seconds = median(reports, "total_seconds" if "total_seconds" in reports[0] else "seconds")
        rows.append([title, reports[0]["verdict"], duration(seconds), memory(median(reports, "peak_memory_bytes"))])
    return table("command | verdict | time | memory", rows)


def isolation(runner: Runner) -> str:
    rows = []
    for line in runner.report("bench --isolation")["lines"]:
        figures = [duration(line["seconds"]), line["beside"], rounded(line["time_ratio"]["median"]) + "×"]
        rows.append([f"`{line['level']}`", line["transactions"], *figures])
    return table("level | transactions | time | beside | its time", rows)


def text_logs(runner: Runner) -> str:
    return runner.text("python3 .ci/log_speed.py").strip()


def sweep(runner: Runner) -> str:
    return runner.text("tools/bench/sweep/run.py").strip()


def real_code(runner: Runner) -> str:
    bounds = "--set commands=2 --set heartbeats=1 --set elections=2"
    report = runner.report(f"bench --protocol raft --scope large --threads 2 {bounds} {ADAPTER}")
    rows = (
        [name, duration(median(report[name], "seconds")), round(median(report[name], "bytes_per_state"))]
        for name in ["model", "implementation"]
    )
    return table("check of | time | bytes per state", rows)


def simulation(runner: Runner) -> str:
    rows, missed = [], []
    for row in runner.report(f"bench --simulation --runs {RUNS} --time-limit 5s")["protocols"]:
        found = [sum(times[search] is not None for _, times in row["bugs"]) for search in range(3)]
        ours, _, peer = row["steps_per_second"]
        rows.append([row["protocol"], len(row["bugs"]), *found, rounded(ours / peer) + "×"])
        if names := [f"`{name}`" for name, times in row["bugs"] if times[0] is None]:
            missed.append(f"- Missed in {row['protocol']}: {', '.join(names)}.")
    head = "protocol | seeded bugs | `simulate` | uniform walks | stateright | stateright: time per step"
    return "\n".join([table(head, rows), "", *missed])


def recording(runner: Runner) -> str:
    cost = runner.report("record --cost")["records"][1]
    demonstrations = runner.report(f"record --demonstrations {RUNS}")["demonstrations"]
    rows = []
    for version in dict.fromkeys(one["version"] for one in demonstrations):
        own = [one for one in demonstrations if one["version"] == version]
        shown, runs = (sum(one[field] for one in own) for field in ["shown", "runs"])
        missed = "".join(f"; `{one['demonstration']}` missed some" for one in own if one["shown"] < one["runs"])
        rows.append([version, len(own), f"{shown} of {runs}{missed}"])
    return (
        table("system | demonstrations | runs with the expected verdict", rows)
        + f"\n\nWith {cost['clients']} clients, writing an operation to the recording takes "
        + f"{rounded(cost['median_ns'] / 1000)} µs (99th percentile: {rounded(cost['p99_ns'] / 1000)} µs)."
    )


def deterministic(runner: Runner) -> str:
    lines = runner.report("bench --deterministic")["lines"]
    rows = ([line["system"], rounded(line["speed"]["median"])] for line in lines)
    return table("system | virtual seconds for a second of CPU", rows)


def networks(runner: Runner) -> str:
    sticky = "raft --set check-quorum=1 --set leader-stickiness=1"
    systems = [
        ("etcd --set pre-vote=false", sticky),
        ("etcd --set pre-vote=true", f"{sticky} --set pre-vote=1"),
        ("zookeeper --reads sync", "zab"),
    ]
    load = "--seconds 30 --rate 100 --clients 10 --timeout 300ms --validate --out $(mktemp -d -p target)"
    rows: dict[str, list[str]] = {}
    for system, model in systems:
        lines = runner.text(f"quorate check {model} --network all").splitlines()[2:]
        for network, verdict in zip(lines[0].split(), re.split(" {2,}", lines[1].strip())[1:], strict=True):
            reports = [runner.report(f"record {system} --network {network} --seed {run} {load}") for run in range(RUNS)]
            outages = sorted(report["validation"]["outage"]["seconds"] for report in reports)
            rows.setdefault(f"`{network}`", []).extend([verdict, f"{outages[0]:.1f} to {outages[-1]:.1f} s"])
    head = "network | Raft | etcd | Raft, pre-vote | etcd, pre-vote | ZAB | ZooKeeper"
    return table(head, ([network, *cells] for network, cells in rows.items()))


def mutants(runner: Runner) -> str:
    _, counts = runner.text(".ci/mutants").split("equivalent uncovered\n")
    rows: list[list[Any]] = [[name, *map(int, cells)] for name, *cells in map(str.split, counts.splitlines())]
    total = ["all", *(sum(row[column] for row in rows) for column in range(1, 6))]
    return table("protocol | killed | hang | survive | equivalent | uncovered", [*rows, total])


SECTIONS = [
    machine,
    sweep,
    commands,
    isolation,
    text_logs,
    histories,
    real_code,
    five_servers,
    unbounded_faults,
    scale,
    headline,
    raft,
    models,
    tlc,
    simulation,
    recording,
    deterministic,
    networks,
    mutants,
]
