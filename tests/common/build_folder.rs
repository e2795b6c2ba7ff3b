//! Finds compiled libraries in Cargo's build folder, which has a `PACKAGE/HASH/out` for each way that a package was built.

use std::cmp::Reverse;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// Returns when a file was written, if it exists.
pub fn written(path: &Path) -> Option<SystemTime> {
    path.metadata().and_then(|data| data.modified()).ok()
}

fn entries(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    std::fs::read_dir(folder).into_iter().flatten().map(|entry| entry.expect("an entry").path())
}

/// Returns the folders with the outputs of all packages.
pub fn outputs() -> impl Iterator<Item = PathBuf> {
    let packages = entries(&super::quorate().with_file_name("build"));
    packages.flat_map(|package| entries(&package)).map(|unit| unit.join("out"))
}

/// Returns the compiled libraries of a crate, the latest first.
pub fn libraries(name: &str) -> Vec<PathBuf> {
    let prefix = format!("lib{name}-");
    let is_library = |path: &PathBuf| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        name.starts_with(&prefix) && name.ends_with(".rlib")
    };
    let mut all = Vec::from_iter(outputs().flat_map(|out| entries(&out)).filter(is_library));
    all.sort_by_key(|path| Reverse(written(path)));
    all
}
