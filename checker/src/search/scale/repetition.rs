//! Says why a level that an earlier run has explored cannot be restored.

use serde::{Deserialize, Serialize};

/// What one process has of a level.
#[derive(Serialize, Deserialize)]
pub(super) struct Holding {
    pub(super) directory: String,
    /// Whether the journal has a record of the level.
    pub(super) is_recorded: bool,
    /// The run that has saved the level, if it is recorded and its files are undamaged.
    pub(super) run: Option<u64>,
    /// Whether there are files of the next level, which shows that this one was once complete.
    pub(super) has_next: bool,
}

/// Returns the reason for which the processes explore a level again. Returns `None` if the level is new, can be
/// restored, or only has damaged files, which the report names.
pub(super) fn reason(level: u32, all: &[Holding]) -> Option<String> {
    let name = |index: usize| match all.len() {
        1 => all[index].directory.clone(),
        _ => format!("{} (process {})", all[index].directory, index + 1),
    };
    if !all.iter().any(|one| one.is_recorded || one.has_next) {
        return None;
    }
    let lacking = (0..all.len()).filter(|index| !all[*index].is_recorded);
    let mut causes: Vec<_> = lacking
        .map(|index| match level {
            0 if !all[index].has_next => {
                format!("{} was missing or had no checkpoint", name(index))
            }
            _ => format!("the journal in {} ends before this depth", name(index)),
        })
        .collect();
    if causes.is_empty() {
        let first = all[0].run?;
        let other = all.iter().position(|one| one.run.is_some_and(|run| run != first))?;
        causes.push(format!("{} and {} are from different runs", name(0), name(other)));
    }
    Some(format!("the search begins again at depth {level}, because {}", causes.join(", and ")))
}
