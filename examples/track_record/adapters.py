"""Downloads each library, and builds its adapter in target/track_record."""

import functools
import os
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
TARGET = Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")).resolve()
BUILT = TARGET / "track_record"
# For each library in Python, its adapter and further arguments of pip.
PYTHON = {
    "PySyncObj": ["pysyncobj_adapter.py"],
    "pycrdt": ["pycrdt_adapter.py"],
    "raftos": ["test_raftos.py", "--no-deps", "msgpack==1.2.4"],
}
# These adapters are tests with a kit.
TESTS = ["hashicorp/raft", "openraft", "async-raft"]

Command = list[str | Path]


@functools.cache
def adapter(library: str, version: str, is_quick: bool) -> Command:
    if library in PYTHON:
        return in_python(library, version)
    if library == "liferaft":
        folder = BUILT / f"liferaft-{version}"
        if not (folder / "node_modules").exists():
            options = ["--silent", "--no-save", "--ignore-scripts", "--no-audit", "--no-fund"]
            run("npm", "install", *options, "--prefix", folder, f"liferaft@{version}", "memdown@1.4.1")
        return ["env", f"NODE_PATH={folder / 'node_modules'}", "node", HERE / "liferaft_adapter.cjs"]
    if library == "etcd's raft":
        run("go", "build", "-o", BUILT / "etcd", "./etcd", GO111MODULE="off", GOPATH="/usr/share/gocode")
        return [BUILT / "etcd"]
    if library == "hashicorp/raft":
        return [run("hashicorp/build", version, "--overlay").strip(), "-test.run=TestVariant"]
    if library == "TiKV's raft" and is_quick:
        run("cargo", "test", "--no-run", "--quiet", "--locked", "--release")
        return [TARGET / "release/examples/tikv"]
    if library == "TiKV's raft":
        run("cargo", "rustc", "--quiet", "--locked", "--release", "--example", "tikv", "--", "-C", "opt-level=2")
        return [TARGET / "release/examples/tikv"]
    # Short searches take less time than optimising their adapters would, and openraft has debug assertions.
    return in_rust(library, version, is_optimised=not is_quick and library not in TESTS)


def in_python(library: str, version: str) -> Command:
    file, *further = PYTHON[library]
    folder = BUILT / f"{library.lower()}-{version}"
    if not folder.exists():
        run(sys.executable, "-m", "pip", "install", "--quiet", "--target", folder, f"{library}=={version}", *further)
    return ["env", f"PYTHONPATH={folder}:{ROOT / 'kits/python'}", "PYTHONHASHSEED=0", sys.executable, HERE / file]


def in_rust(library: str, version: str, is_optimised: bool) -> Command:
    package, built, flags = f"{library}/{version}", BUILT, {}
    if library == "async-raft":  # Its `select!` has frequent ties.
        package, built, flags = library, BUILT / "unstable", {"RUSTFLAGS": "--cfg tokio_unstable"}
    elif library == "openraft":  # Shares its dependencies with the tests of the kit.
        built = TARGET / "kits/rust"
    options = ["--quiet", "--locked", f"--manifest-path={package}/Cargo.toml", f"--target-dir={built}"]
    run("cargo", "build", *options, *["--release"] * is_optimised, **flags)
    return [built / ("release" if is_optimised else "debug") / f"{library}-{version.replace('.', '-')}"]


def run(*command: str | Path, **environment: str) -> str:
    tools = {"PATH": f"{TARGET / 'tools/bin'}:{os.environ['PATH']}"}  # `.ci/install` puts Go there.
    return subprocess.check_output(command, cwd=HERE, env=os.environ | tools | environment, text=True)
