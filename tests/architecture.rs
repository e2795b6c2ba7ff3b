//! Checks the promises of ARCHITECTURE.md about the source tree, as far as a program can: which crate may
//! depend on which, that modules do not import each other in a cycle, that a protocol is named in one place
//! only, that libraries do not print, that files and functions stay short, and that every test runs.

mod cyclic_imports;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use serde_json::Value;

/// Each crate with the crates that it may depend on, by their names without `quorate-`. `src` is the command
/// line. A new crate needs an entry here. All crates may use `base`, and `testing` in their tests.
const MAY_KNOW: [(&str, &[&str]); 23] = [
    (
        "src",
        &[
            "bench",
            "bench-figures",
            "conformance",
            "driver",
            "explorer",
            "implementation",
            "recorder",
            "simulation",
            "models",
            "checker",
            "histories",
            "traces",
        ],
    ),
    ("base", &[]),
    ("testing", &["checker"]),
    ("examples-stateright", &["checker"]),
    ("bench", &["examples-stateright", "checker", "histories", "traces"]),
    (
        "bench-figures",
        &["bench", "bench-stateright", "models", "registry", "checker", "histories", "traces"],
    ),
    ("bench-stateright", &["bench", "checker"]),
    // `explorer` depends on `models` only in its tests.
    ("explorer", &["models", "simulation", "registry", "checker", "histories", "traces"]),
    ("conformance", &["models", "traces"]),
    // `driver` depends on `models` only in its tests.
    ("driver", &["conformance", "models", "registry", "checker"]),
    // `implementation` depends on `models` only in its tests.
    ("implementation", &["models", "simulation", "registry", "checker"]),
    // `simulation` depends on `models` only in its tests.
    ("simulation", &["models", "registry", "checker"]),
    ("models", &["registry", "checker", "histories", "traces"]),
    ("registry", &["checker"]),
    ("checker", &["histories", "traces"]),
    // These tests are crates of their own, so that they are compiled without optimisation.
    ("checker-tests", &["checker"]),
    ("conformance-tests", &["conformance", "models", "checker", "traces"]),
    ("models-tests", &["models", "registry", "checker", "histories"]),
    ("histories", &["traces"]),
    ("recorder", &["supervisor", "traces"]),
    ("supervisor", &[]),
    ("traces", &[]),
    // The tests in the browser depend on no crate: they run the program and read its page.
    ("browser", &[]),
];

/// Crates that may depend on stateright. `src` does, because the library exports stateright to its users.
const KNOW_STATERIGHT: [&str; 12] = [
    "bench",
    "bench-figures",
    "bench-stateright",
    "checker",
    "checker-tests",
    "driver",
    "implementation",
    "models",
    "models-tests",
    "registry",
    "simulation",
    "src",
];

/// Crates that only return data. Printing and exiting is left to the command line.
const SILENT: [&str; 16] = [
    "base",
    "bench",
    "bench-figures",
    "bench-stateright",
    "checker",
    "conformance",
    "driver",
    "explorer",
    "histories",
    "implementation",
    "models",
    "recorder",
    "registry",
    "simulation",
    "supervisor",
    "traces",
];

/// Greatest number of lines of a source file. Files of tests have no limit.
const MOST_LINES_OF_A_FILE: usize = 600;

/// Greatest number of lines of a function, from its signature to its closing brace.
const MOST_LINES_OF_A_FUNCTION: usize = 80;

/// Files that were longer than allowed when the limit was set, each with its own limit. New entries are not
/// allowed.
const LONGER_FILES: [(&str, usize); 0] = [];
/// Functions that were longer than allowed when the limit was set, each with its own limit. New entries are
/// not allowed.
const LONGER_FUNCTIONS: [(&str, usize); 0] = [];

fn root() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR"))
}

/// Panics unless `wrong` is empty. The message has the rule and all violations, so that one run shows all of
/// them.
fn assert_none(rule: &str, wrong: &[String]) {
    assert!(wrong.is_empty(), "{rule}:\n  {}\n", wrong.join("\n  "));
}

// ---- Crates ------------------------------------------------------------------------------------

/// The packages of the workspace, as Cargo describes them.
static PACKAGES: LazyLock<Vec<Value>> = LazyLock::new(|| {
    let output = Command::new(env!("CARGO"))
        .args(["metadata", "--no-deps", "--offline", "--format-version", "1"])
        .current_dir(root())
        .output()
        .expect("cargo runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let metadata: Value = serde_json::from_slice(&output.stdout).expect("cargo writes JSON");
    metadata["packages"].as_array().expect("packages").clone()
});

/// Returns the crates of the workspace by their short names, each with all its dependencies, including those for tests.
fn crates() -> BTreeMap<String, BTreeSet<String>> {
    PACKAGES.iter().map(|package| (short_name(package), dependencies(package))).collect()
}

/// Returns the name of a package of this workspace without `quorate-`. Other packages keep their names.
fn short_name(package: &Value) -> String {
    match package["name"].as_str().expect("a name") {
        "quorate" => "src".to_owned(),
        name => name.trim_start_matches("quorate-").to_owned(),
    }
}

/// Returns the folder with the manifest of the crate that has this short name.
fn folder_of(name: &str) -> PathBuf {
    let package = PACKAGES.iter().find(|package| short_name(package) == name).expect("a crate");
    Path::new(package["manifest_path"].as_str().expect("a path")).with_file_name("")
}

fn dependencies(package: &Value) -> BTreeSet<String> {
    let dependencies = package["dependencies"].as_array().expect("dependencies");
    dependencies.iter().map(short_name).collect()
}

/// Returns the names of all dependencies that are not part of this workspace.
fn foreign_dependencies() -> BTreeSet<String> {
    let crates = crates();
    let all: BTreeSet<_> = crates.values().flatten().cloned().collect();
    all.into_iter().filter(|name| !crates.contains_key(name)).collect()
}

#[test]
fn every_dependency_has_its_reason_in_a_manifest() {
    let mut unexplained = foreign_dependencies();
    for name in crates().keys() {
        let manifest = folder_of(name).join("Cargo.toml");
        let text = std::fs::read_to_string(manifest).expect("a manifest");
        let lines: Vec<_> = text.lines().collect();
        for pair in lines.windows(2).filter(|pair| pair[0].starts_with('#')) {
            unexplained.remove(pair[1].split_once(" = ").unwrap_or_default().0);
        }
    }
    let rule = "a comment above a dependency gives its reason, in one of the manifests";
    assert_none(rule, &Vec::from_iter(unexplained));
}

#[test]
fn crates_depend_on_each_other_only_in_the_allowed_direction() {
    let places: BTreeMap<_, _> = MAY_KNOW.into_iter().collect();
    let mut wrong = Vec::new();
    for (name, dependencies) in crates() {
        let Some(allowed) = places.get(name.as_str()) else {
            wrong.push(format!(
                "`{name}` is not in MAY_KNOW; add it there, in tests/architecture.rs"
            ));
            continue;
        };
        for known in dependencies.iter().filter(|known| places.contains_key(known.as_str())) {
            if !allowed.contains(&known.as_str()) && known != "base" && known != "testing" {
                wrong.push(format!("`{name}` depends on `{known}`"));
            }
        }
    }
    let rule = "crates depend on each other in this direction only: \
                src → models, explorer, bench → registry → checker → histories → traces; \
                src → conformance → models; recorder → supervisor, traces";
    assert_none(rule, &wrong);
}

#[test]
fn only_the_listed_crates_depend_on_stateright() {
    let crates = crates().into_iter();
    let knowing = crates.filter(|(_, dependencies)| dependencies.contains("stateright"));
    let wrong: Vec<_> =
        knowing.map(|(name, _)| name).filter(|name| !KNOW_STATERIGHT.contains(&&**name)).collect();
    assert_none("only the crates in KNOW_STATERIGHT depend on stateright", &wrong);
}

/// Names of packages that only the recorder and the explorer's server need. The crates with engines, models and
/// judges must be built without these packages. The small web server that stateright uses is not listed, because
/// every crate that depends on stateright builds it.
const LEFT_OUT: [&str; 6] = ["quorate-recorder", "raft", "protobuf", "axum", "hyper", "tokio"];

/// Returns the names of all packages that Cargo builds for a package of this workspace, with these options.
fn built_for(package: &str, options: &[&str]) -> BTreeSet<String> {
    let tree = ["tree", "--offline", "--edges", "normal,build", "--prefix", "none", "--package"];
    let output = Command::new(env!("CARGO"))
        .args(tree)
        .arg(package)
        .args(options)
        .current_dir(root())
        .output()
        .expect("cargo runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    text.lines().filter_map(|line| line.split(' ').next()).map(str::to_owned).collect()
}

#[test]
fn engines_and_judges_are_built_without_recorder_and_server() {
    let with_everything = built_for("quorate", &[]);
    let is_there = |name: &&str| with_everything.contains(*name);
    assert!(["quorate-recorder", "axum"].iter().all(is_there), "{with_everything:?}");
    let mut wrong = Vec::new();
    for (package, options) in [
        ("quorate-formats", &[][..]),
        ("quorate-consistency", &[]),
        ("quorate-checker", &[]),
        ("quorate-models", &[]),
        ("quorate", &["--no-default-features"]),
    ] {
        let built = built_for(package, options);
        let heavy = LEFT_OUT.into_iter().filter(|name| built.contains(*name));
        wrong.extend(heavy.map(|name| format!("`{package}` builds `{name}`")));
    }
    if built_for("quorate-checker", &[]).contains("quorate-formats") {
        wrong.push("`quorate-checker` builds `quorate-formats`, which reads recordings".to_owned());
    }
    assert_none(
        "the crates with engines, models and judges do not need the recorder or a server",
        &wrong,
    );
}

// ---- Sources -----------------------------------------------------------------------------------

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
        if is_example || is_own || is_figure || is_system {
            continue;
        }
        for (index, line) in source.text.lines().enumerate() {
            let named = models::PROTOCOLS.iter().find(|protocol| names(line, protocol.name()));
            // Whether this line adds a protocol to the list in `models/src/lib.rs`.
            let is_entry = is_list && line.contains("protocols::");
            if let Some(protocol) = named.filter(|_| !is_entry) {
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
    for source in SILENT.into_iter().flat_map(|name| files(&sources_of(name))) {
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
    let wrong = too_long(&lengths, MOST_LINES_OF_A_FILE, &LONGER_FILES);
    assert_none(&format!("a file has at most {MOST_LINES_OF_A_FILE} lines"), &wrong);
}

#[test]
fn no_function_has_more_lines_than_allowed() {
    let mut lengths = Vec::new();
    for source in all_files() {
        let functions = functions(&source).into_iter();
        lengths.extend(functions.map(|f| (f.lines, format!("{}: fn {}", source.path, f.name))));
    }
    let wrong = too_long(&lengths, MOST_LINES_OF_A_FUNCTION, &LONGER_FUNCTIONS);
    assert_none(&format!("a function has at most {MOST_LINES_OF_A_FUNCTION} lines"), &wrong);
}

/// Lists everything with more lines than allowed, and all exceptions that are no longer needed.
fn too_long(lengths: &[(usize, String)], most: usize, exceptions: &[(&str, usize)]) -> Vec<String> {
    let exception = |name: &str| exceptions.iter().find(|(excepted, _)| *excepted == name);
    let mut wrong = Vec::new();
    for (lines, name) in lengths {
        if *lines > exception(name).map_or(most, |(_, more)| *more) {
            wrong.push(format!("{name} has {lines} lines"));
        }
    }
    for (name, _) in exceptions {
        if !lengths.iter().any(|(lines, known)| known == name && *lines > most) {
            wrong
                .push(format!("{name} is short enough now; remove it from the list of exceptions"));
        }
    }
    wrong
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
