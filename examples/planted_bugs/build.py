"""Builds each adapter once, in target/planted_bugs, with a copy of its library that has all bugs in it."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

from corpus import HERE, Library, plant

TRACK_RECORD = HERE.parent / "track_record"
BUILT = Path(os.environ.get("CARGO_TARGET_DIR", HERE.parents[1] / "target")).resolve() / "planted_bugs"
DEBIAN_GO = Path("/usr/share/gocode")
PYSYNCOBJ_VERSION = "0.3.17"


class Switch(NamedTuple):
    """The code by which a library reads PLANTED_BUG once, and then tests it."""

    file: str
    appended: str
    condition: str


GO = Switch("planted.go", 'package raft\nimport "os"\nvar planted = os.Getenv("PLANTED_BUG")', '(planted == "{}")')
PYTHON = Switch("syncobj.py", 'PLANTED = os.environ.get("PLANTED_BUG")', '(PLANTED == "{}")')
RUST = Switch(
    "src/lib.rs",
    """mod planted {
    extern crate std;
    pub static BUG: std::sync::LazyLock<std::string::String> =
        std::sync::LazyLock::new(|| std::env::var("PLANTED_BUG").unwrap_or_default());
}""",
    '(*crate::planted::BUG == "{}")',
)


def adapter(library: Library) -> list[str]:
    """Builds what is missing or outdated, and returns the adapter's command as arguments of `env`."""
    return {"etcd": etcd, "pysyncobj": pysyncobj}.get(library.name, crate)(library)


def etcd(library: Library) -> list[str]:
    package = "src/go.etcd.io/etcd/raft"
    if not (DEBIAN_GO / package).exists():
        sys.exit(f"{DEBIAN_GO / package} is missing: install Debian's package golang-etcd-server-dev, version 3.4")
    edit_copy(library, DEBIAN_GO / package, BUILT / "go" / package, GO)
    (BUILT / "go" / package / "tracker" / GO.file).write_text(GO.appended.replace("package raft", "package tracker"))
    sources = sorted(TRACK_RECORD.glob("etcd/*.go"))
    run("go", "build", "-o", BUILT / "etcd", *sources, GO111MODULE="off", GOPATH=f"{BUILT / 'go'}:{DEBIAN_GO}")
    return [str(BUILT / "etcd")]


def pysyncobj(library: Library) -> list[str]:
    original = BUILT / f"pysyncobj-{PYSYNCOBJ_VERSION}"
    if not original.exists():
        run(sys.executable, "-m", "pip", "install", "--quiet", "--target", original, f"pysyncobj=={PYSYNCOBJ_VERSION}")
    edit_copy(library, original / "pysyncobj", BUILT / "python/pysyncobj", PYTHON)
    path = f"{BUILT / 'python'}:{HERE.parents[1] / 'kits/python'}"
    return [f"PYTHONPATH={path}", sys.executable, str(TRACK_RECORD / "pysyncobj_adapter.py")]


def crate(library: Library) -> list[str]:
    name = "raft" if library.name == "tikv" else library.name
    options = ["--quiet", "--locked", f"--manifest-path={HERE / 'adapters/Cargo.toml'}", f"--features={name}"]
    packages = json.loads(run("cargo", "metadata", "--format-version=1", *options))["packages"]
    [manifest] = [package["manifest_path"] for package in packages if package["name"] == name]
    copy = BUILT / "crates" / name
    edit_copy(library, Path(manifest).parent, copy, RUST)
    # Unlike a patch, an override of the path leaves Cargo.lock as it is.
    options += [f"--config=paths=[{json.dumps(str(copy))}]", f"--target-dir={BUILT}"]
    # Cargo takes the copy for our own code, and would show its warnings.
    run("cargo", "build", "--release", "--bin", library.name, *options, RUSTFLAGS="--cap-lints=allow")
    return [str(BUILT / "release" / library.name)]


def edit_copy(library: Library, original: Path, copy: Path, switch: Switch) -> None:
    """Leaves a copy alone that already has these edits, so that it is not compiled again."""
    stamp = copy / "planted.txt"
    recipe = ascii((original, library, switch))
    if stamp.exists() and stamp.read_text() == recipe:
        return
    shutil.rmtree(copy, ignore_errors=True)
    shutil.copytree(original, copy, copy_function=shutil.copyfile)
    plant(library, copy, switch.condition)
    with (copy / switch.file).open("a") as file:
        file.write(f"\n{switch.appended}\n")
    stamp.write_text(recipe)


def run(*command: str | Path, **environment: str) -> bytes:
    tools = {"PATH": f"{BUILT.parent / 'tools/bin'}:{os.environ['PATH']}"}  # `.ci/install` puts Go there.
    return subprocess.check_output(command, env=os.environ | tools | environment)
