//! Holds the graph of the crates that ARCHITECTURE.md draws.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use serde_json::Value;

use super::{assert_none, root};

/// Each library with the crates that it may depend on, by their names without `quorate-`. All may use `base`.
const MAY_USE: &[(&str, &[&str])] = &[
    ("base", &[]),
    // Checking a protocol.
    ("checker", &[]),
    ("registry", &["checker"]),
    ("simulation", &["checker", "registry"]),
    ("models", &["checker", "linearize", "registry"]),
    // Checking what a cluster did.
    ("history", &[]),
    ("linearize", &[]),
    ("formats", &["history"]),
    ("consistency", &["history", "linearize"]),
    ("explanations", &["consistency", "history", "linearize"]),
    ("conformance", &["formats", "models", "registry"]),
    ("diagnosis", &["conformance", "registry"]),
    // Running real code.
    ("adapter", &["checker", "registry", "simulation"]),
    ("designs", &["adapter", "checker", "registry", "simulation"]),
    ("drive", &["adapter", "checker", "registry"]),
    ("supervisor", &[]),
    ("recorder", &["formats", "history", "supervisor"]),
    // The page shows the results of all three.
    (
        "explorer",
        &[
            "checker",
            "consistency",
            "explanations",
            "formats",
            "history",
            "linearize",
            "registry",
            "simulation",
        ],
    ),
];

/// The crates with engines or protocols.
const ENGINES_AND_PROTOCOLS: [&str; 6] =
    ["checker", "consistency", "linearize", "models", "registry", "simulation"];

/// Packages that only the recorder and the explorer's server need. stateright has a small web server of its own.
const ONLY_WITH_FEATURES: [&str; 6] =
    ["quorate-recorder", "raft", "protobuf", "axum", "hyper", "tokio"];

/// Iterates over the short names of the libraries of the three products.
pub fn libraries() -> impl Iterator<Item = &'static str> {
    MAY_USE.iter().map(|(name, _)| *name)
}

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
pub fn crates() -> BTreeMap<String, BTreeSet<String>> {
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
pub fn folder_of(name: &str) -> PathBuf {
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

/// Returns the output of `cargo tree` with these options, without indentation.
fn tree(options: &[&str]) -> String {
    let mut command = Command::new(env!("CARGO"));
    command.args(["tree", "--offline", "--prefix", "none"]).args(options).current_dir(root());
    let output = command.output().expect("cargo runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// Returns the names of all packages that Cargo builds for a package of this workspace, with these options.
fn built_for(package: &str, options: &[&str]) -> BTreeSet<String> {
    let tree = tree(&[&["--edges", "normal,build", "--package", package], options].concat());
    tree.lines().filter_map(|line| line.split(' ').next()).map(str::to_owned).collect()
}

#[test]
fn libraries_depend_on_each_other_only_as_the_map_shows() {
    let (crates, mut wrong) = (crates(), Vec::new());
    for package in PACKAGES.iter() {
        let name = short_name(package);
        let all = package["dependencies"].as_array().expect("dependencies").iter();
        // Those of tests have a `kind`.
        let mut used = all
            .filter(|one| one["kind"].is_null())
            .map(short_name)
            .filter(|one| crates.contains_key(one));
        let is_exempt = name == "src" || folder_of(&name).starts_with(root().join("tools"));
        match MAY_USE.iter().find(|(known, _)| *known == name) {
            Some((_, allowed)) => {
                let forbidden = used.filter(|one| one != "base" && !allowed.contains(&&**one));
                wrong.extend(forbidden.map(|one| format!("`{name}` depends on `{one}`")));
            }
            None if is_exempt || used.all(|one| one == "testing") => {}
            None => wrong.push(format!("`{name}` is not in MAY_USE")),
        }
    }
    assert_none("crates depend on each other as ARCHITECTURE.md shows", &wrong);
}

#[test]
fn engines_and_protocols_reach_no_reader_of_files_and_no_harness() {
    let is_reader = |name: &str| ["formats", "conformance"].contains(&name);
    let is_harness = |name: &str| folder_of(name).starts_with(root().join("harness"));
    let mut wrong = Vec::new();
    for name in ENGINES_AND_PROTOCOLS {
        let built = built_for(&format!("quorate-{name}"), &[]);
        assert!(built.contains("quorate-base"), "{built:?}");
        let own = built.iter().filter_map(|package| package.strip_prefix("quorate-"));
        let forbidden = own.filter(|one| is_reader(one) || is_harness(one));
        wrong.extend(forbidden.map(|one| format!("`{name}` builds `{one}`")));
    }
    assert_none("an edit of a reader or of the harness rebuilds no engine and no protocol", &wrong);
}

#[test]
fn the_program_without_features_needs_neither_recorder_nor_server() {
    let with_all = built_for("quorate", &[]);
    assert!(with_all.contains("quorate-recorder") && with_all.contains("axum"), "{with_all:?}");
    assert!(!with_all.iter().any(|name| name.starts_with("quorate-bench")), "{with_all:?}");
    let without = built_for("quorate", &["--no-default-features"]);
    let wrong = ONLY_WITH_FEATURES.into_iter().filter(|name| without.contains(*name));
    assert_none("only features add these packages", &Vec::from_iter(wrong.map(str::to_owned)));
}

/// Returns a line for each package of the default members, with its features.
fn features(edges: &str) -> BTreeSet<String> {
    let tree = tree(&["--edges", edges, "--format", "{p} {f}"]);
    let lines = tree.lines().filter(|line| !line.starts_with("quorate-testing "));
    lines.map(|line| line.trim_end_matches(" (*)").to_owned()).collect()
}

#[test]
fn the_tests_reuse_the_build_of_the_program() {
    let (in_program, in_tests) = (features("normal"), features("normal,dev"));
    assert!(in_program.len() > 100, "{in_program:?}");
    let rule = "a dependency of tests adds no feature to a package of the program, which would be built again";
    assert_none(rule, &Vec::from_iter(in_program.difference(&in_tests).cloned()));
}
