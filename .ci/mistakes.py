"""Compiles many mistakes into one test program. An environment variable then selects one of them.

cargo-mutants lists the mistakes. Each function gets a variant of its body for each of its mistakes:

    fn quorum(&self) -> usize {
        match *crate::MISTAKE {
            7 => { self.servers / 2 - 1 }
            _ => { crate::ran("state.rs:40", &PRINTED); self.servers / 2 + 1 }
        }
    }

Without a mistake, the program prints the place of each function that it runs. A search that does not run a function
cannot find a mistake in it.

Compiling a program for each mistake would take several times as long as all searches.
"""

import collections
import json
import pathlib
import re
import subprocess
import sys

# Reads the number of the selected mistake. Mistakes are numbered from 1, and 0 selects none.
SELECTED = """
#[doc(hidden)]
pub static MISTAKE: std::sync::LazyLock<usize> = std::sync::LazyLock::new(|| {
    std::env::var("QUORATE_MISTAKE").map_or(0, |number| number.parse().expect("a number"))
});

// `printed` belongs to this function alone, and is false at first.
#[doc(hidden)]
pub fn ran(function: &str, printed: &std::sync::atomic::AtomicBool) {
    use std::sync::atomic::Ordering::Relaxed;
    if *MISTAKE == 0 && !printed.load(Relaxed) && !printed.swap(true, Relaxed) {
        println!("ran {function}");
    }
}
"""


def offset(lines, place):
    """Converts a line and a column, both counted from 1, to a position in the text that consists of these lines."""
    return sum(map(len, lines[: place["line"] - 1])) + place["column"] - 1


def body(text, function):
    """Returns where the body of a function begins and ends in the text, without its braces."""
    lines = text.splitlines(keepends=True)
    begin, end = (offset(lines, function["span"][side]) for side in ("start", "end"))
    name = function["function_name"].rpartition("::")[2]
    signature = re.search(rf"^[^/\n]*\bfn {re.escape(name)}\b", text[begin:end], re.MULTILINE)
    depth = 0
    for at in range(begin + signature.end(), end):
        depth += {"(": 1, "[": 1, ")": -1, "]": -1}.get(text[at], 0)
        if text[at] == "{" and depth == 0:
            return at + 1, end - 1
    raise ValueError(f"{name} has no body")


def with_variants(text, mistakes):
    """Returns the source text with a variant of a function for each of the mistakes, which are pairs of a number and
    an entry of cargo-mutants. Also returns the first and the last line of each variant, and adds to each mistake the
    `place` that the function prints.
    """
    lines = text.splitlines(keepends=True)
    functions = collections.defaultdict(list)
    for number, mistake in mistakes:
        functions[body(text, mistake["function"])].append((number, mistake))
    new, places, copied = "", {}, 0
    for (begin, end), variants in sorted(functions.items()):
        if begin < copied:
            sys.exit("a function with mistakes is inside another one")
        # Iterators of different types have to become one type.
        is_iterator = "impl Iterator" in variants[0][1]["function"]["return_type"]
        before, after = ("({", "}).collect::<Vec<_>>().into_iter()") if is_iterator else ("", "")
        new += text[copied:begin] + "\nmatch *crate::MISTAKE {\n"
        for number, mistake in variants:
            first, last = (offset(lines, mistake["span"][side]) for side in ("start", "end"))
            variant = text[begin:first] + mistake["replacement"] + text[last:end]
            line = new.count("\n") + 1
            new += f"{number} => {{ {before}{variant}\n{after}}}\n"
            places[number] = line, new.count("\n")
        place = f"{variants[0][1]['file']}:{text.count(chr(10), 0, begin) + 1}"
        for _, mistake in variants:
            mistake["place"] = place
        atomic = "std::sync::atomic::AtomicBool"
        printed = f"{{ static PRINTED: {atomic} = {atomic}::new(false); &PRINTED }}"
        new += f"_ => {{ crate::ran({json.dumps(place)}, {printed}); {before}{text[begin:end]}\n{after}}}\n}}\n"
        copied = end
    return new + text[copied:], places


def errors(messages):
    """Returns the file and line of each compiler error. An error in a macro has the lines of all its callers, too."""
    found = set()
    for message in messages:
        if message["reason"] != "compiler-message" or message["message"]["level"] != "error":
            continue
        for span in message["message"]["spans"]:
            while span is not None:
                if span["is_primary"]:
                    found.add((span["file_name"], span["line_start"]))
                span = (span["expansion"] or {}).get("span")
    return found


def compile_once(root, crate_root, target, files, numbered, arguments):
    """Compiles the program with these mistakes. Returns its path, or None and the numbers of the wrong mistakes."""
    places = {}
    for file, text in files.items():
        own = [(number, mistake) for number, mistake in numbered.items() if mistake["file"] == file]
        changed, lines = with_variants(text, own) if own else (text, {})
        places |= {number: (file, *place) for number, place in lines.items()}
        (root / file).write_text(changed + SELECTED * (file == crate_root))
    command = ["cargo", *arguments, "--locked", "--message-format=json"]
    built = subprocess.run(command, cwd=root, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    messages = [json.loads(line) for line in built.stdout.splitlines() if line.startswith("{")]
    if built.returncode == 0:
        programs = (message for message in messages if message["reason"] == "compiler-artifact")
        return next(program["executable"] for program in programs if program["target"]["name"] == target), set()
    found = errors(messages)
    wrong = {
        number
        for number, (file, first, last) in places.items()
        if any(file == other and first <= line <= last for other, line in found)
    }
    if not wrong:
        said = (message["message"]["rendered"] for message in messages if message["reason"] == "compiler-message")
        sys.exit("the source code does not compile, and none of the mistakes is the reason:\n" + "".join(said))
    return None, wrong


def build(root, crate_root, target, mistakes, arguments):
    """Compiles the program `target` with all mistakes that compile. Returns its path and the mistakes by their numbers.
    `crate_root` is the first file of the crate that has the mistakes, and `arguments` let cargo build the program.

    Changes the source files below `root`, and restores them for the next build.
    """
    numbered = dict(enumerate(mistakes, 1))
    names = {mistake["file"] for mistake in mistakes} | {crate_root}
    files = {name: (root / name).read_text() for name in names}
    try:
        program = None
        while program is None:
            program, wrong = compile_once(root, crate_root, target, files, numbered, arguments)
            if outdated := [numbered[number]["name"] for number in wrong if numbered[number]["genre"] == "Realistic"]:
                sys.exit(".ci/known_mistakes: these realistic mistakes do not compile:\n" + "\n".join(outdated))
            numbered = {number: mistake for number, mistake in numbered.items() if number not in wrong}
        return pathlib.Path(program), numbered
    finally:
        for name, text in files.items():
            (root / name).write_text(text)
