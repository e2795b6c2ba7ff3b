//! Finds stateright's examples among Cargo's downloads. A module of `build.rs`, which cannot have tests itself.

use std::path::PathBuf;

/// Returns the folders in which Cargo may have unpacked stateright's examples. The build searches them if
/// `cargo metadata` fails. This happens offline if Cargo has not fetched every package that the command would
/// list. Returns `None` if Cargo's own folder cannot be read.
pub(crate) fn fetched() -> Option<Vec<PathBuf>> {
    let home = std::env::var("CARGO_HOME").map(PathBuf::from).ok();
    let home = home.or_else(|| Some(std::env::home_dir()?.join(".cargo")))?;
    let sources = std::fs::read_dir(home.join("registry/src")).ok()?.flatten();
    Some(sources.map(|source| source.path().join("stateright-0.31.0/examples")).collect())
}

/// A user's first build depends on this, and no build in CI does, because CI fetches every package.
#[test]
#[ignore = "needs dependencies that are not vendored"]
fn the_examples_are_found_without_asking_cargo() {
    let folders = fetched().expect("Cargo's downloads");
    assert!(folders.iter().any(|folder| folder.join("paxos.rs").is_file()), "{folders:?}");
}
