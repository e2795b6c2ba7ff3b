"""A clone with the program of one commit, for `.ci/figures` and `.ci/instructions`."""

import hashlib
import json
import os
import pathlib
import shlex
import subprocess
import sys
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parent.parent


class Checkout:
    """Runs commands in a clone at one commit, and caches their output."""

    def __init__(self, revision: str, tlc_jar: pathlib.Path | None = None) -> None:
        self.commit = subprocess.check_output(["git", "rev-parse", "--short=8", revision], cwd=ROOT, text=True).strip()
        self.clone = ROOT / "target/figures/clone"
        self.outputs = ROOT / "target/figures" / self.commit
        self.outputs.mkdir(parents=True, exist_ok=True)
        path = f"{self.clone}/target/dist{os.pathsep}{os.environ['PATH']}"
        self.environment = os.environ | {"PATH": path, "CARGO_TARGET_DIR": str(self.clone.resolve() / "target")}
        self.is_built = False
        self.tlc_jar = self.copy_of(tlc_jar) if tlc_jar else None

    def copy_of(self, file: pathlib.Path) -> str:
        """Names a copy by its content, so that another file at the same path gets no cached output."""
        content = file.read_bytes()
        copy = self.outputs / f"{hashlib.sha256(content).hexdigest()[:16]}{file.suffix}"
        copy.write_bytes(content)
        return str(copy)

    def build(self) -> None:
        if not self.clone.exists():
            subprocess.run(["git", "clone", "--quiet", ROOT, self.clone], check=True)
        for command in [
            "git fetch --quiet origin HEAD",
            f"git checkout --quiet --force --detach {self.commit}",
            "cargo build --locked --profile dist -p quorate -p quorate-bench --features quorate-bench/rivals",
        ]:
            subprocess.run(shlex.split(command), cwd=self.clone, env=self.environment, check=True)
        self.is_built = True

    def text(self, command: str, run: int = 0) -> str:
        """Returns the output of a shell command. Repetitions of a command differ in `run`."""
        saved = self.outputs / f"{hashlib.sha256(command.encode()).hexdigest()[:16]}-{run}"
        if not saved.exists():
            if not self.is_built:
                self.build()
            print(command, file=sys.stderr, flush=True)
            ended = subprocess.run(command, shell=True, cwd=self.clone, env=self.environment, stdout=subprocess.PIPE)
            # 1 and 3 are verdicts, which the tables show.
            if ended.returncode not in (0, 1, 3) or not ended.stdout:
                sys.exit(f"exit code {ended.returncode}: {ended.stdout.decode()}")
            saved.write_bytes(ended.stdout)
        return saved.read_text()

    def report(self, arguments: str, run: int = 0) -> Any:
        """Returns the JSON report of a command of `quorate`, or of `quorate-bench` for the verb `bench`."""
        verb, rest = arguments.split(" ", 1)
        program = "quorate-bench" if verb == "bench" else f"quorate {verb}"
        return json.loads(self.text(f"{program} --format json {rest}", run))
