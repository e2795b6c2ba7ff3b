//! Explains a history that is not linearizable by what the servers did. The versions that clients saw tie each
//! operation to an entry of the servers' logs, so that no common clock is needed.

use consistency::judge::{Answer, Judgement};
use diagnosis::Commit;
use history::{Function, History, Operation, Outcome};

use super::contradiction_explanation::describe;

/// Greatest number of operations that are tied to their entries. Each gets a sentence of its own.
const MOST_OPERATIONS: usize = 6;

/// The operations of a violation whose entries explain it.
pub(crate) struct Joined {
    operations: Vec<Tied>,
}

/// An operation with the version of the entry behind it.
struct Tied {
    /// The operation in a few words, with its line.
    name: String,
    node: Option<String>,
    is_read: bool,
    version: u64,
    /// The highest version on the same key that another client had seen before this operation was called, if it is
    /// higher than `version`.
    missed: Option<u64>,
}

impl Joined {
    /// Returns the operations of a violation, unless the history is linearizable or has no versions.
    pub(crate) fn of(history: &History, judgement: &Judgement) -> Option<Joined> {
        let Answer::NotLinearizable(core) = &judgement.answer else { return None };
        let version = |operation: &Operation| operation.version.map_or(0, u64::from);
        let tied = |operation: &Operation| {
            let earlier = history
                .operations
                .iter()
                .filter(|other| other.key == operation.key && other.precedes(operation));
            Tied {
                name: format!("{} in line {}", describe(history, operation), operation.line),
                node: operation.node.map(|node| history.names.text(node).to_owned()),
                is_read: operation.function == Function::Read,
                version: version(operation),
                missed: earlier.map(version).max().filter(|missed| *missed > version(operation)),
            }
        };
        let has_version = |operation: &&Operation| {
            operation.version.is_some()
                || operation.function == Function::Read && operation.outcome != Outcome::Pending
        };
        let of_core = core
            .operations
            .iter()
            .rev()
            .filter_map(|place| history.operations.get(*place as usize));
        let mut operations: Vec<_> =
            of_core.filter(has_version).take(10 * MOST_OPERATIONS).map(tied).collect();
        if operations.iter().any(|operation| operation.missed.is_some()) {
            operations.retain(|operation| operation.missed.is_some());
        }
        operations.retain(|operation| operation.version > 0 || operation.missed.is_some());
        operations.truncate(MOST_OPERATIONS);
        operations.reverse();
        (!operations.is_empty()).then_some(Joined { operations })
    }

    /// Returns the versions whose entries the explanation needs.
    pub(crate) fn versions(&self) -> Vec<u64> {
        let versions = self
            .operations
            .iter()
            .flat_map(|operation| [operation.version].into_iter().chain(operation.missed));
        let versions: std::collections::BTreeSet<_> =
            versions.filter(|version| *version > 0).collect();
        versions.into_iter().collect()
    }

    /// Returns a sentence for each operation whose entries are among `commits`. `label` names a server of the logs.
    pub(crate) fn sentences(
        &self,
        commits: &[Commit],
        label: &dyn Fn(&str) -> String,
    ) -> Vec<String> {
        let commit = |version: u64| commits.iter().find(|commit| commit.version == version);
        let place = |commit: &Commit| match commit.version == commit.index {
            true => format!("index {}", commit.index),
            false => format!("revision {} (index {})", commit.version, commit.index),
        };
        let sentence = |operation: &Tied| {
            let verb = if operation.is_read { "was answered" } else { "took effect" };
            let node = operation.node.as_ref().map_or(String::new(), |node| format!(" by {node}"));
            let at = match operation.version {
                0 => "before the first write".to_owned(),
                version => format!("at {}", place(commit(version)?)),
            };
            let other = commit(operation.missed.unwrap_or(operation.version))?;
            let first = other.known.first()?;
            let by = format!("in term {}, by {} at {}", first.term, label(&first.server), first.at);
            let own = other.known.iter().find(|known| Some(label(&known.server)) == operation.node);
            let learned = own.map_or(String::new(), |own| {
                format!("; {} learned of it at {}", label(&own.server), own.at)
            });
            let name = &operation.name;
            Some(match operation.missed {
                Some(_) => format!(
                    "{name} {verb}{} {at}; {} was already committed {by}{learned}",
                    if operation.is_read { &node } else { "" },
                    place(other)
                ),
                None => format!("{name} {verb} {at}, which was committed {by}"),
            })
        };
        self.operations.iter().filter_map(sentence).collect()
    }
}
