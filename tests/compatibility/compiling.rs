//! Compiles a user's program against the library under test, without Cargo, which would build it again.

use std::path::Path;
use std::process::Command;

use crate::common::build_folder::{libraries, outputs};

/// Compiles a file against the first libraries of `quorate` and `serde` that fit. Panics with the compiler's messages if
/// none do. Cargo keeps a library for each set of options with which it was ever built.
pub fn compile(source: &Path, options: &[&str], output: &Path) {
    let mut messages = String::new();
    let (quorates, serdes) = (libraries("quorate"), libraries("serde"));
    for (library, serde) in
        quorates.iter().flat_map(|one| serdes.iter().map(move |other| (one, other)))
    {
        let compiled = Command::new(std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()))
            .args(["--edition", "2024"])
            .args(options)
            .arg(format!("--extern=quorate={}", library.display()))
            .arg(format!("--extern=serde={}", serde.display()))
            .args(outputs().map(|folder| format!("-Ldependency={}", folder.display())))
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
