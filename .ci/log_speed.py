"""Times `quorate validate --protocol raft` beside `grep -c` on generated logs of etcd, and prints a table."""

import json
import pathlib
import statistics
import subprocess
import tempfile
import time
from collections.abc import Iterator

MEMBERS = ["63fef402ec99108d", "6dadafd58f4d3e27", "6ed0a4a673cf256d"]
OTHER = [
    'apply request took too long","took":"131.2ms","expected-duration":"100ms","prefix":"read-only range ",'
    '"request":"key:/registry/leases/kube-system/kube-scheduler","response":"range_response_count:1 size:481',
    'finished scheduled compaction","compact-revision":"81234567","took":"31.337ms',
]
PAIRS = 5


def election(me: str, term: int) -> Iterator[str]:
    winner, log = MEMBERS[term % 3], f"logterm: {term - 1}, index: {10 * term}"
    if me == winner:
        yield f"{me} became candidate"
        yield from (f"{me} [{log}] sent MsgVote request to {peer}" for peer in MEMBERS if peer != me)
        yield f"{me} received MsgVoteResp from {MEMBERS[term % 3 - 1]}"
        yield f"{me} became leader"
    else:
        yield f"{me} became follower"
        yield f"{me} [{log}, vote: 0] cast MsgVote for {winner} [{log}]"
    yield f"raft.node: {me} elected leader {winner}"


def write(path: pathlib.Path, me: str, elections: int, others: int) -> None:
    with path.open("w") as file:
        for term in range(2, 2 + elections):
            stamp = time.strftime("%FT%T.500Z", time.gmtime(1_772_614_800 + 60 * term))
            head = f'{{"level":"info","ts":"{stamp}","caller":"etcdserver/server.go:77","msg":"'
            file.write("".join(f'{head}{text}"}}\n' for text in OTHER) * others)
            file.writelines(f'{head}{text} at term {term}"}}\n' for text in election(me, term))


def timed(command: list[str]) -> tuple[float, bytes]:
    began = time.perf_counter()
    output = subprocess.check_output(command)
    return time.perf_counter() - began, output


def row(elections: int, others: int) -> str:
    with tempfile.TemporaryDirectory() as folder:
        paths = [pathlib.Path(folder, f"{me}.log") for me in MEMBERS]
        for path in paths:
            write(path, path.stem, elections, others)
        size = sum(path.stat().st_size for path in paths)
        ours = ["quorate", "validate", "--protocol", "raft", "--format", "json", folder]
        pairs = [(timed(ours), timed(["grep", "-rc", "became leader", folder])[0]) for _ in range(PAIRS)]
    report = json.loads(pairs[0][0][1])
    seconds = statistics.median(own for (own, _), _ in pairs)
    ratio = statistics.median(own / grep for (own, _), grep in pairs)
    lines, memory = elections * sum(len(list(election(me, 2))) for me in MEMBERS), report["peak_memory_bytes"] >> 20
    return f"| {size / 1e6:,.0f} MB | {lines:,} | {seconds:.1f} s | {ratio:.1f}× | {memory} MiB |"


if __name__ == "__main__":
    print("| text logs | relevant lines | time | against `grep -c` | memory |\n|---|---|---|---|---|")
    print(row(1000, 730))
    print(row(50_000, 0))
