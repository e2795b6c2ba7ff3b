//! Compiles a user's program against the library under test, without Cargo, which would build it again.

use std::path::{Path, PathBuf};
use std::process::Command;

/// Returns the compiled libraries of a crate, the latest first. Cargo keeps one for each set of options
/// with which the library was ever built, and the generated tests can be linked only with some of them.
fn libraries(folder: &Path, name: &str) -> Vec<PathBuf> {
    let files =
        std::fs::read_dir(folder).expect("a folder").map(|file| file.expect("a file").path());
    let prefix = format!("lib{name}-");
    let is_library = |path: &PathBuf| {
        let name = path.file_name().map(|name| name.to_string_lossy().into_owned());
        name.is_some_and(|name| name.starts_with(&prefix) && name.ends_with(".rlib"))
    };
    let written = |path: &PathBuf| path.metadata().and_then(|data| data.modified()).ok();
    let mut libraries: Vec<_> = files.filter(is_library).collect();
    libraries.sort_by_key(|path| std::cmp::Reverse(written(path)));
    libraries
}

/// Compiles a file against the first libraries of `quorate` and `serde` that fit. Panics with the compiler's messages if
/// none do.
pub fn compile(source: &Path, options: &[&str], output: &Path) {
    let this = std::env::current_exe().expect("this program");
    let folder = this.parent().expect("a folder");
    let mut messages = String::new();
    let (quorates, serdes) = (libraries(folder, "quorate"), libraries(folder, "serde"));
    for (library, serde) in
        quorates.iter().flat_map(|one| serdes.iter().map(move |other| (one, other)))
    {
        let compiled = Command::new(std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()))
            .args(["--edition", "2024"])
            .args(options)
            .arg(format!("--extern=quorate={}", library.display()))
            .arg(format!("--extern=serde={}", serde.display()))
            .arg(format!("-Ldependency={}", folder.display()))
            .args([Path::new("-o"), output, source])
            .output()
            .expect("rustc runs");
        if compiled.status.success() {
            return;
        }
        messages += &String::from_utf8_lossy(&compiled.stderr);
    }
    panic!("{} does not compile:\n{messages}", source.display());
}
