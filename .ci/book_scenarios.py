"""Exports the page of each scenario into the built book, and links the tables of scenarios to these pages.

The Markdown has no such links, because the pages are too large to commit. Arguments: the program and the book.
"""

import json
import pathlib
import subprocess
import sys

TABLE = "<!-- scenarios -->"


def link_scenarios(program: str, book: pathlib.Path, protocol: str, names: list[str]) -> None:
    chapter = book / "protocols" / f"{protocol}.html"
    before, table = chapter.read_text().split(TABLE)
    for name in names:
        page = f"{protocol}-{name}.html"
        command = [program, "explore", protocol, "--scenario", name, "--report", str(chapter.with_name(page))]
        subprocess.run(command, check=True)
        cell = f"<td><code>{name}</code>"
        if cell not in table:
            sys.exit(f"{chapter.name} does not list the scenario {name}")
        table = table.replace(cell, f'<td><a href="{page}"><code>{name}</code></a>', 1)
    chapter.write_text(before + TABLE + table)


def main() -> None:
    program, book = sys.argv[1:]
    for protocol in json.loads(subprocess.check_output([program, "list", "--format", "json"]))["protocols"]:
        if names := [scenario["name"] for scenario in protocol["scenarios"]]:
            link_scenarios(program, pathlib.Path(book), protocol["name"], names)


if __name__ == "__main__":
    main()
