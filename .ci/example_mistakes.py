"""Lists and tests mistakes in the protocols that are programs of their own, in the folder examples."""

import json
import os
import pathlib
import shutil
import subprocess
import tempfile

import mistakes

# Source file of each protocol. Its algorithm ends where `impl Protocol` begins.
FILES = {"chain": "examples/chain_replication.rs"}
# Exit codes of `check`.
HOLDS, INCONCLUSIVE = 0, 3


def is_in_the_algorithm(root, mutant):
    algorithm = (root / mutant["file"]).read_text().partition("\nimpl Protocol ")[0]
    return mutant["span"]["start"]["line"] <= algorithm.count("\n")


def listed(root, file):
    """Returns the mistakes that cargo-mutants lists. This tool skips examples, so it gets a package with a copy."""
    with tempfile.TemporaryDirectory() as folder:
        copy = pathlib.Path(folder, file)
        copy.parent.mkdir()
        shutil.copy(root / file, copy)
        manifest = f'[package]\nname = "copy"\nedition = "2024"\n[[bin]]\nname = "copy"\npath = "{file}"\n'
        pathlib.Path(folder, "Cargo.toml").write_text(manifest)
        return json.loads(subprocess.check_output(["cargo", "mutants", "--list", "--json"], cwd=folder))


def make(root, protocol, mutants, patience):
    """Makes each mistake that compiles. Returns those that `check --scope all` finds within `patience` seconds, and
    those that it misses.
    """
    file = FILES[protocol]
    name = pathlib.Path(file).stem
    arguments = ["build", "--release", f"--example={name}", "--config=.ci/slow_tests.toml"]
    program, numbered = mistakes.build(root, file, name, mutants, arguments)

    def exit_code(number):
        command, selected = [program, "check", protocol, "--scope=all"], {"QUORATE_MISTAKE": str(number)}
        command.append(f"--time-limit={patience}s")
        return subprocess.run(command, env=os.environ | selected, capture_output=True).returncode

    if exit_code(0) != HOLDS:
        raise SystemExit(f"{protocol}: the search fails without a mistake")
    found, missed = [], []
    for number, mutant in numbered.items():
        (missed if exit_code(number) in (HOLDS, INCONCLUSIVE) else found).append(mutant)
    for mutant in missed:
        print(f"missed: {mutant['name']}\n{mutant['diff']}", flush=True)
    return found, missed
