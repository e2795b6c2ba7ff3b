//! Embeds the files of `models/tla`, so that an installed program can hand them to TLC.

/// A TLA+ module with constants for which it has the same states as a model.
#[derive(Debug)]
pub struct Mirror {
    /// Name of the `.cfg` file, without its extension.
    pub name: &'static str,
    /// Name of the module.
    pub module: &'static str,
    /// Text of the module.
    pub specification: &'static str,
    /// Text of the `.cfg` file. Its first line has the equal command, and its second the counts of TLC.
    pub configuration: &'static str,
}

impl Mirror {
    /// Returns the arguments with which `quorate` explores the same states. The path of a design begins at the root of
    /// the repository.
    pub fn arguments(&self) -> impl Iterator<Item = &'static str> {
        let comment = self.configuration.lines().next().unwrap_or_default();
        comment.trim_start_matches(r"\* quorate").split_whitespace()
    }
}

macro_rules! mirror {
    ($name:literal, $module:literal) => {
        Mirror {
            name: $name,
            module: $module,
            specification: include_str!(concat!("../../tla/", $module, ".tla")),
            configuration: include_str!(concat!("../../tla/", $name, ".cfg")),
        }
    };
}

/// All mirrors.
pub static ALL: &[Mirror] = &[
    mirror!("raft-small", "Raft"),
    mirror!("raft-conflicts", "Raft"),
    mirror!("paxos-small", "BasicPaxos"),
    mirror!("paxos-three-numbers", "BasicPaxos"),
    mirror!("paxos-faults", "BasicPaxos"),
    mirror!("paxos-no-purge", "BasicPaxos"),
    mirror!("commit-5", "Commit"),
    mirror!("commit-7", "Commit"),
    mirror!("design-termination", "Termination"),
    mirror!("design-commit", "CommitByMessages"),
];

/// Names of the mirrors that `quorate-bench --tlc` measures by default.
pub static MEASURED: &[&str] =
    &["raft-small", "paxos-three-numbers", "commit-7", "design-termination", "design-commit"];

/// Names of the smallest mirror of each model in Rust, for `--quick`.
pub static QUICK: &[&str] = &["raft-small", "paxos-small", "commit-5"];
