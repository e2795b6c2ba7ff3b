//! Checks the promises of ARCHITECTURE.md about the source tree, as far as a program can: which crate may
//! depend on which, that modules do not import each other in a cycle, that a protocol is named in one place
//! only, that libraries do not print, that files and functions stay short, and that every test runs.

mod crate_graph;
mod cyclic_imports;

use std::path::{Path, PathBuf};

use crate_graph::{crates, folder_of, libraries};

/// Greatest number of lines of a source file. Files of tests have no limit.
const MOST_LINES_OF_A_FILE: usize = 600;

/// Greatest number of lines of a function, from its signature to its closing brace.
const MOST_LINES_OF_A_FUNCTION: usize = 80;

fn root() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR"))
}

/// Panics unless `wrong` is empty. The message has the rule and all violations, so that one run shows all of
/// them.
fn assert_none(rule: &str, wrong: &[String]) {
    assert!(wrong.is_empty(), "{rule}:\n  {}\n", wrong.join("\n  "));
}

/// A Rust file: its path from the root, with `/` between folders, and its text.
struct Source {
    path: String,
    text: String,
}

impl Source {
    /// Iterates over the lines that are not comments, with their numbers.
    fn code(&self) -> impl Iterator<Item = (usize, &str)> {
        let lines = self.text.lines().enumerate().map(|(index, line)| (index + 1, line));
        lines.filter(|(_, line)| !line.trim_start().starts_with("//"))
    }

    /// Returns whether the file belongs to tests.
    fn is_test(&self) -> bool {
        let mut parts = self.path.split('/');
        parts.any(|part| part == "tests" || part == "tests.rs")
    }
}

/// Returns the folder with the sources of a crate.
fn sources_of(name: &str) -> PathBuf {
    folder_of(name).join("src")
}

/// Returns every Rust file in a folder and below it; none if the folder does not exist.
fn files(folder: &Path) -> Vec<Source> {
    let Ok(entries) = std::fs::read_dir(folder) else { return Vec::new() };
    let mut paths: Vec<_> = entries.map(|entry| entry.expect("an entry").path()).collect();
    paths.sort();
    let mut sources = Vec::new();
    for path in paths {
        if path.is_dir() {
            sources.extend(files(&path));
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            let relative = path.strip_prefix(root()).expect("it is below the root");
            let parts = relative.iter().map(|part| part.to_string_lossy().into_owned());
            let text = std::fs::read_to_string(&path).expect("sources are text");
            sources.push(Source { path: parts.collect::<Vec<_>>().join("/"), text });
        }
    }
    sources
}

/// Returns every Rust file of the workspace, including tests and examples.
fn all_files() -> Vec<Source> {
    let mut sources = Vec::new();
    for name in crates().into_keys() {
        sources.extend(files(&sources_of(&name)));
        for folder in ["tests", "examples"] {
            sources.extend(files(&folder_of(&name).join(folder)));
        }
    }
    assert!(sources.len() > 20, "this test does not find the source files");
    sources
}

/// Returns whether a text contains a name as a separate word. Upper and lower case are the same.
fn names(text: &str, name: &str) -> bool {
    let (text, name) = (text.to_lowercase(), name.to_lowercase());
    let is_border = |c: Option<char>| c.is_none_or(|c| !c.is_alphanumeric());
    text.match_indices(&name).any(|(start, _)| {
        is_border(text[..start].chars().next_back())
            && is_border(text[start + name.len()..].chars().next())
    })
}

#[test]
fn no_source_is_a_symbolic_link() {
    let is_linked =
        |path: &String| Path::new(path).ancestors().any(|part| root().join(part).is_symlink());
    let wrong: Vec<_> =
        all_files().into_iter().map(|source| source.path).filter(is_linked).collect();
    assert_none("a checkout on Windows has no symbolic links; share code by a crate", &wrong);
}

#[test]
fn modules_have_no_cyclic_imports() {
    let mut wrong = Vec::new();
    for name in crates().into_keys() {
        let sources = sources_of(&name);
        let folder = sources.strip_prefix(root()).expect("it is below the root").to_string_lossy();
        let circles = cyclic_imports::circles(&folder.replace('\\', "/"), &files(&sources));
        wrong.extend(circles.iter().map(|(place, all)| format!("{place}: {}", all.join(", "))));
    }
    assert_none("the modules of a folder import each other in one direction", &wrong);
}

/// The tests of a crate are one program, and a file that no module declares would silently not be compiled.
#[test]
fn every_file_of_tests_is_declared() {
    let mut wrong = Vec::new();
    for name in crates().into_keys() {
        let manifest = folder_of(&name).join("Cargo.toml");
        let manifest = std::fs::read_to_string(manifest).expect("a manifest");
        let sources = files(&folder_of(&name).join("tests"));
        for source in sources.iter().filter(|source| !source.path.starts_with("tests/released/")) {
            let module = source.path.trim_end_matches("/mod.rs").trim_end_matches(".rs");
            let (folder, name) = module.rsplit_once('/').expect("a folder");
            let parents = ["/main.rs", "/mod.rs", ".rs"].map(|end| format!("{folder}{end}"));
            let mut parents = sources.iter().filter(|other| parents.contains(&other.path));
            let is_module = parents.any(|parent| parent.text.contains(&format!("mod {name};")));
            let is_program = manifest.contains(&format!("[[test]]\nname = \"{name}\""));
            if !(name == "main" || is_module || is_program) {
                wrong.push(source.path.clone());
            }
        }
    }
    assert_none("`main.rs` or `mod.rs` names every file of tests beside it", &wrong);
}

#[test]
fn a_protocol_is_named_only_in_its_own_files_and_in_the_list() {
    let mut wrong = Vec::new();
    for source in crates().into_keys().flat_map(|name| files(&sources_of(&name))) {
        let is_list = source.path == "models/src/lib.rs";
        // `bench` may name protocols, because it lists those on which the program `quorate` is measured.
        let is_figure = source.path.starts_with("tools/bench/");
        // A recorded system may have the same name as its protocol. Only the files of that system contain the
        // name.
        let is_system = source.path.starts_with("harness/recorder/src/systems/");
        let is_own = ["models/src/protocols/", "traces/conformance/src/protocols/"]
            .iter()
            .any(|folder| source.path.starts_with(folder));
        // The pages of the API have examples with built-in protocols.
        let is_example = source.path.starts_with("src/api/");
        if is_example || is_list || is_own || is_figure || is_system {
            continue;
        }
        for (index, line) in source.text.lines().enumerate() {
            let named = models::PROTOCOLS.iter().find(|protocol| names(line, protocol.name()));
            if let Some(protocol) = named {
                wrong.push(format!("{}:{} names {}", source.path, index + 1, protocol.name()));
            }
        }
    }
    let rule = "a protocol is named only in the folders `protocols`, in the list in models/src/lib.rs and in bench";
    assert_none(rule, &wrong);
}

#[test]
fn libraries_neither_print_nor_exit() {
    let forbidden = ["println!", "print!", "eprintln!", "eprint!", "dbg!", "process::exit"];
    let mut wrong = Vec::new();
    for source in libraries().flat_map(|name| files(&sources_of(name))) {
        // `remarks.rs` prints how much an assertion has not checked, because an assertion has no other way to say
        // so.
        if source.path.ends_with("checker/src/library/remarks.rs") {
            continue;
        }
        for (number, line) in source.code() {
            if let Some(found) = forbidden.iter().find(|word| line.contains(**word)) {
                wrong.push(format!("{}:{number}: {found}", source.path));
            }
        }
    }
    assert_none("only the command line prints and exits", &wrong);
}

#[test]
fn every_file_begins_with_a_module_comment() {
    let sources = all_files().into_iter();
    let silent = sources.filter(|source| !source.text.trim_start().starts_with("//!"));
    let wrong: Vec<_> = silent.map(|source| source.path).collect();
    assert_none("a file begins with a `//!` that says what it is", &wrong);
}

#[test]
fn no_file_has_more_lines_than_allowed() {
    let sources = all_files().into_iter().filter(|source| !source.is_test());
    let lengths: Vec<_> =
        sources.map(|source| (source.text.lines().count(), source.path)).collect();
    let wrong = too_long(&lengths, MOST_LINES_OF_A_FILE);
    assert_none(&format!("a file has at most {MOST_LINES_OF_A_FILE} lines"), &wrong);
}

#[test]
fn no_function_has_more_lines_than_allowed() {
    let mut lengths = Vec::new();
    for source in all_files() {
        let functions = functions(&source).into_iter();
        lengths.extend(functions.map(|f| (f.lines, format!("{}: fn {}", source.path, f.name))));
    }
    let wrong = too_long(&lengths, MOST_LINES_OF_A_FUNCTION);
    assert_none(&format!("a function has at most {MOST_LINES_OF_A_FUNCTION} lines"), &wrong);
}

/// Lists everything with more than `most` lines.
fn too_long(lengths: &[(usize, String)], most: usize) -> Vec<String> {
    let long = lengths.iter().filter(|(lines, _)| *lines > most);
    long.map(|(lines, name)| format!("{name} has {lines} lines")).collect()
}

/// A function with a body.
struct Function {
    name: String,
    lines: usize,
}

/// Returns the functions of a formatted file. A function ends with the first closing brace that has the
/// indentation of its signature, or with the signature if there is no body.
fn functions(source: &Source) -> Vec<Function> {
    let lines: Vec<&str> = source.text.lines().collect();
    let mut functions = Vec::new();
    for (index, line) in lines.iter().enumerate() {
        let Some(name) = declared(line) else { continue };
        let indent = &line[..line.len() - line.trim_start().len()];
        let is_end = |line: &&str| {
            let inner = line.strip_prefix(indent).unwrap_or(" ");
            let is_outer = !inner.starts_with(' ');
            is_outer && (inner.starts_with('}') || line.ends_with([';', '}']))
        };
        let last = lines[index..].iter().position(is_end);
        functions.push(Function { name, lines: last.map_or(0, |position| position + 1) });
    }
    functions
}

/// Returns the name of the function that begins on this line, or `None` if there is none.
fn declared(line: &str) -> Option<String> {
    let modifiers = ["const", "async", "unsafe", "extern"];
    let is_modifier = |word: &&str| word.starts_with("pub") || modifiers.contains(word);
    let mut words = line.split_whitespace().skip_while(is_modifier);
    let rest = words.next().filter(|word| *word == "fn").and_then(|_| words.next())?;
    Some(rest.split(['(', '<']).next().unwrap_or(rest).to_owned())
}

#[test]
fn a_function_is_counted_from_its_signature_to_its_closing_brace() {
    let text = "fn a() {\n    if b {\n    }\n}\n\npub(crate) fn one<T>() -> u8 { 1 }\n\
                trait T {\n    fn declared(\n        x: u8,\n    ) -> u8;\n    fn last()\n    \
                where\n        T: U,\n    {\n    }\n}\n";
    let source = Source { path: String::new(), text: text.to_owned() };
    let lengths: Vec<_> = functions(&source).into_iter().map(|f| (f.name, f.lines)).collect();
    let expected = [("a", 4), ("one", 1), ("declared", 3), ("last", 5)];
    assert_eq!(lengths, expected.map(|(name, lines)| (name.to_owned(), lines)));
}

#[test]
fn names_of_protocols_are_found_only_as_whole_words() {
    assert!(
        names("of Raft, and", "raft") && names("raft-like", "raft") && names("x::raft", "raft")
    );
    assert!(!names("a craft", "raft") && !names("rafters", "raft"));
}
