"""Saves files of every kind that a release of Quorate writes. tests/compatibility/released.rs tests later versions with these files.

Run this script once for each release, with the short name of its commit: python3 tests/released/make.py 1aa4676
The program `quorate` of this release must be on the PATH.
"""

import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import time
import urllib.request

# The seeded bug with the smallest counterexample, for each protocol.
BUGS = {
    "raft": "quorum-too-small",
    "basic-paxos": "quorum-too-small",
    "multi-paxos": "skips-phase-1",
    "fast-paxos": "votes-for-any",
    "zab": "serves-too-early",
    "two-phase-commit": "no-presumption",
    "quorum-register": "asks-too-few",
    "byzantine-generals": "signatures-unchecked",
    "gossip": "ties-undecided",
    "redis-cluster": "takes-over",
    "totem": "two-tokens",
}

# Commands whose JSON reports are saved, each with the name of the file for the report. They run last, so they can read
# the files that this script has saved before.
REPORTS = {
    "check-violated": "check multi-paxos --bug skips-phase-1 --coverage",
    "check-holds": "check raft --set terms=1 --scope small --example 'a leader is elected'",
    "check-inconclusive": "check raft --max-states 100 --engine quorate-dfs --exact",
    "replay": "replay multi-paxos.json",
    "validate": "validate recording",
    "validate-holds": "validate killed",
    "validate-level": "validate recording --level sequential",
    "list": "list raft",
    "compare": "compare quorum-register consistent available",
    "measure": "measure gossip --runs 10",
    "record": "record raft-rs --seconds 2 --out run --validate",
    "record-costs": "record --cost",
    "check-liveness": "check raft --bug no-heartbeats",
    "drive": "drive raft --bug votes-twice",
    "validate-server-logs": "validate --protocol raft recording/servers.jsonl.gz",
    "validate-transactions": "validate transactions.jsonl",
    "check-real-code": "check -- python3 -B small_raft_adapter.py votes-twice",
    "simulate": "simulate raft --bug votes-twice",
    "validate-watches": "validate watched",
    "check-unbounded-faults": "check raft --bug votes-twice --unbounded-faults",
    "check-design": "check design.py --bug no-fence",
    "validate-own-model": "validate own-model.jsonl -- python3 -B own_model.py",
    "validate-finding": "validate finding",
    "error": "check rafd",
}


def quorate(arguments):
    # Exit code 1 means "violated" and is no failure here.
    subprocess.run(f"quorate {arguments}", shell=True, stdout=subprocess.DEVNULL)


def wait_for(path):
    while not (path.exists() and b'"ok"' in path.read_bytes()):
        time.sleep(0.002)


def save_recordings():
    short = "--rate 20 --clients 3 --seconds 10 --seed 1"
    quorate(f"record raft-rs --demo stale-reads {short} --out recording")
    quorate("record etcd --watch steady --faults none --rate 20 --seconds 2 --out watched")
    # The files of the servers are large, and not in a format of ours.
    for node in pathlib.Path("watched").glob("*/"):
        shutil.rmtree(node)
    run = pathlib.Path("watched/run.json")
    run.write_text(run.read_text().replace(os.getcwd() + "/", ""))
    # Also saves the files of a recorder that was killed, because they differ from those of one that has finished.
    endless = "record raft-rs --seconds 86400 --rate 5 --clients 2 --faults none --out killed"
    process = subprocess.Popen(["quorate", *endless.split()], stdout=subprocess.DEVNULL)
    wait_for(pathlib.Path("killed/history.jsonl"))
    process.send_signal(signal.SIGKILL)
    process.wait()


def save_searches():
    for place in ("checkpoint", "disk"):
        quorate(f"check raft --scope small --max-depth 6 --{place} {place}")
    quorate("check zab --scope small --max-depth 6 --checkpoint zab-checkpoint")
    quorate("check raft --bug no-heartbeats --save loop.json")
    adapter = "python3 -B ../../../examples/small_raft_adapter.py counts-old-votes"
    quorate(f"drive raft --scope small --save difference.json -- {adapter}")


def save_real_code():
    for name in ("small_raft.py", "small_raft_adapter.py"):
        shutil.copy(f"../../../examples/{name}", name)
    quorate("check --save real-code.json -- python3 -B small_raft_adapter.py votes-twice")


def save_design_and_model():
    shutil.copy("../../../examples/designs/fenced_lock.py", "design.py")
    quorate("check design.py --bug no-fence --save design.json")
    shutil.copy("../../../examples/own_models/fenced_lock.py", "own_model.py")
    shutil.copy("../../../examples/own_models/fenced_lock.jsonl", "own-model.jsonl")


def save_finding():
    """Saves a finding of a search without its page, and with made-up names for the directories of this machine."""
    for name in ("small_store.py", "small_store_client.py"):
        shutil.copy(f"../../../examples/{name}", name)
    program = shutil.which("quorate")
    search = "record command --search --faults partition --seconds 6 --clients 3 --rate 20 --out found"
    commands = ["--node-command", "python3 -S small_store.py --cache", "--", "python3", "-S", "small_store_client.py"]
    variables = {"PATH": "/usr/bin:/bin", "HOME": "/home/user"}
    subprocess.run([program, *search.split(), *commands], env=variables, stdout=subprocess.DEVNULL)
    os.rename("found/not-linearizable", "finding")
    os.rmdir("found")
    os.remove("finding/report.html")
    for path in pathlib.Path("finding").glob("**/*"):
        if path.is_file():
            text = path.read_text().replace(os.getcwd(), "/home/user/store")
            path.write_text(text.replace(program, "/usr/local/bin/quorate"))


def save_exported(saved, name):
    """Saves the regression test in Rust that the explorer exports for a saved counterexample."""
    process = subprocess.Popen(
        ["quorate", "explore", saved, "--port", "0"], stdout=subprocess.PIPE, text=True
    )
    address = process.stdout.readline().strip() + "api/v1/"
    with urllib.request.urlopen(address + "opened") as answer:
        trace = json.load(answer)["trace"]
    link = {name: trace[name] for name in ("protocol", "scope", "set", "bug", "property")}
    link["path"] = [step["action"] for step in trace["steps"][trace["prefix_steps"] :]]
    with urllib.request.urlopen(address + "export/rust", json.dumps(link).encode()) as answer:
        pathlib.Path(name).write_bytes(answer.read())
    process.terminate()
    process.wait()


def save_page(command, name):
    """Saves the JSON data in a page that `--report` writes, without the HTML and JavaScript that show the data."""
    quorate(f"{command} --report page.html")
    page = pathlib.Path("page.html")
    _, rest = page.read_text().split('<script type="application/json" id="report">')
    pathlib.Path(name).write_text(rest.split("</script>")[0] + "\n")
    page.unlink()


def save_reports():
    os.mkdir("reports")
    for name, arguments in REPORTS.items():
        own, dashes, adapter = arguments.partition(" -- ")
        command = f"quorate {own} --format json{dashes}{adapter}"
        printed = subprocess.run(command, shell=True, stdout=subprocess.PIPE, text=True).stdout
        pathlib.Path("reports", name + ".txt").write_text(f"$ {command}\n{printed}")
    shutil.rmtree("run")


def main():
    folder = pathlib.Path(__file__).parent / sys.argv[1]
    folder.mkdir()
    os.chdir(folder)
    for protocol, bug in BUGS.items():
        quorate(f"check {protocol} --bug {bug} --save {protocol}.json")
    example = "--scope small --example 'a leader is elected' --save example.json"
    quorate(f"check raft {example}")
    save_recordings()
    save_searches()
    save_real_code()
    save_design_and_model()
    save_finding()
    quorate("generate --object rw-register --operations 200 --keys 5 --level snapshot-isolation --save transactions.jsonl")
    save_exported("multi-paxos.json", "exported.rs")
    save_page("replay multi-paxos.json", "page-of-counterexample.json")
    save_page("validate recording", "page-of-recording.json")
    save_page("measure gossip --runs 10", "page-of-measurement.json")
    save_reports()


main()
