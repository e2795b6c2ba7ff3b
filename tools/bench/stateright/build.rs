//! Generates a module from each of stateright's examples, so that `bench` can explore them with Quorate. The
//! code is changed as a user of Quorate would change it: it calls `.quorate()` instead of `.checker()`.

#[path = "src/cargo_home.rs"]
mod cargo_home;

use std::env::var;
use std::error::Error;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use cargo_home::fetched;

/// Examples that `bench` measures, each with the expression that creates its model. Everything from `main` on
/// is cut off, because the generated function `explore` replaces it.
const MEASURED: [(&str, &str); 5] = [
    ("2pc", "TwoPhaseSys { rms: 0..size }"),
    (
        "paxos",
        "PaxosModelCfg { client_count: size, server_count: 3, network: crate::none() }.into_model()",
    ),
    (
        "linearizable-register",
        "AbdModelCfg { client_count: size, server_count: 2, network: crate::none() }.into_model()",
    ),
    (
        "single-copy-register",
        "SingleCopyModelCfg { client_count: size, server_count: 1, network: crate::none() }.into_model()",
    ),
    ("raft", "RaftModelCfg { server_count: 3, network: crate::none() }.into_model()"),
];

/// What a user calls in place of `quorate()` to declare what the invariant of Paxos reads.
const DECLARED: &str = r#"quorate_actors()
    .reads_history("linearizable", |tester| tester.serialized_history().is_some())"#;

/// Examples that are only tested, as a whole, and never measured.
const OTHERS: [&str; 5] = ["increment", "increment_lock", "interaction", "lww-register", "timers"];

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=build.rs");
    let (examples, out) = (examples()?, PathBuf::from(var("OUT_DIR")?));
    let (mut measured, mut whole) = (String::new(), String::new());
    for (name, model) in MEASURED {
        let text = changed(&fs::read_to_string(examples.join(name).with_extension("rs"))?);
        whole += &module(&out, "whole", name, &text)?;
        let (before, _) = text
            .split_once("\nfn main()")
            .ok_or("cannot find the function `main` in an example of stateright")?;
        // Removes the tests of the example. They run in the module `whole`, which has the complete file.
        let before = before.split("\n#[cfg(test)]").next().unwrap_or(before);
        let mut text = before.to_owned() + &explorer("explore", model, "quorate()");
        if name == "paxos" {
            text += &explorer("explore_declared", model, DECLARED);
        }
        measured += &module(&out, "measured", name, &text)?;
    }
    for name in OTHERS {
        let text = changed(&fs::read_to_string(examples.join(name).with_extension("rs"))?);
        whole += &module(&out, "whole", name, &text)?;
    }
    fs::write(out.join("measured.rs"), measured)?;
    fs::write(out.join("whole.rs"), whole)?;
    Ok(())
}

/// Returns a function of this name that explores `model`. The engines of Quorate begin with the method `call`.
fn explorer(name: &str, model: &str, call: &str) -> String {
    format!(
        "\npub(crate) fn {name}(size: usize, depth: usize, options: &crate::Options) \
         -> crate::Counts {{\n    use checker::QuorateActors;\n    \
         crate::explored!({model}, depth, options, {call})\n}}\n"
    )
}

/// Replaces `.checker()` by `.quorate()`, and adds the import that this call needs.
fn changed(text: &str) -> String {
    let text = text.replace(".checker()", ".quorate()");
    let (comment, code) = text.split_at(text.find("\nuse ").map_or(0, |place| place + 1));
    let builder = if code.contains("CheckerBuilder") { "CheckerBuilder, " } else { "" };
    let code = code.replacen("CheckerBuilder, ", "", 1);
    format!("{comment}use checker::{{{builder}Quorate}};\n{code}")
}

/// Writes `text` to a file of its own, and returns the declaration of a module with that file.
fn module(out: &Path, folder: &str, name: &str, text: &str) -> Result<String, Box<dyn Error>> {
    let name = name.replace('-', "_").replace("2pc", "two_phase_commit");
    fs::create_dir_all(out.join(folder))?;
    let path = out.join(folder).join(&name).with_extension("rs");
    fs::write(&path, text)?;
    Ok(format!("#[allow(warnings, clippy::all)]\n#[path = {path:?}]\nmod {name};\n"))
}

/// Returns the folder of stateright's examples, in the package that Cargo has fetched.
fn examples() -> Result<PathBuf, Box<dyn Error>> {
    let manifest = Path::new(&var("CARGO_MANIFEST_DIR")?).join("Cargo.toml");
    let metadata = Command::new(var("CARGO")?)
        .args(["metadata", "--format-version", "1", "--offline", "--filter-platform"])
        .arg(var("TARGET")?)
        .arg("--manifest-path")
        .arg(manifest)
        .output()?;
    let text = String::from_utf8(metadata.stdout)?;
    let paths =
        text.split("\"manifest_path\":\"").skip(1).filter_map(|rest| rest.split('"').next());
    let is_theirs = |path: &&str| path.contains("stateright-") && !path.contains("quorate");
    let found =
        paths.filter(is_theirs).filter_map(|path| Some(Path::new(path).parent()?.join("examples")));
    let found = found.chain(fetched().into_iter().flatten()).find(|folder| folder.is_dir());
    found.ok_or_else(|| {
        "cannot find the examples of stateright; run `cargo fetch` to download them".into()
    })
}
