//! The invariants, and which of them the fields of an adapter allow to check. `ghost.rs` finds their violations.

use registry::{RequestError, nearest};
use serde::Serialize;

use crate::adapter::declaration::Declaration;
use crate::adapter::shown::Field::{self, Applied, CommitIndex, Log, Role, Term};
use crate::adapter::shown::{Claim, Shown};
use crate::adapter::verdicts::Verdicts;
use crate::error::Error;
use crate::servers::node::Node;

/// Name of the invariant that no step fails.
pub const NO_ERROR: &str = "no error";
pub(crate) const ELECTION_SAFETY: &str = "election safety";
pub(crate) const APPEND_ONLY: &str = "leader append-only";
pub(crate) const LOG_MATCHING: &str = "log matching";
pub(crate) const LEADER_COMPLETENESS: &str = "leader completeness";
pub(crate) const STATE_MACHINE_SAFETY: &str = "state machine safety";
pub(crate) const MONOTONIC_TERM: &str = "monotonic term";
pub(crate) const MONOTONIC_COMMIT: &str = "monotonic commit index";
pub(crate) const ON_A_QUORUM: &str = "committed entry on a quorum";
pub(crate) const AGREEMENT: &str = "agreement";
pub(crate) const VALIDITY: &str = "validity";
pub(crate) const STABILITY: &str = "stability";
pub(crate) const LINEARIZABILITY: &str = "linearizability";
/// Exists only if the adapter promises it. Otherwise, the name is free for an invariant of its own.
pub(crate) const AT_MOST_ONCE: &str = "at most once";
/// The only `sometimes` property that can be skipped, because some protocols have a leader for ever.
pub(crate) const LEADER_CHANGES: &str = "the leader changes";
/// The invariant that a proven livelock violates.
pub(crate) const PROGRESS: &str = "progress";
/// The property with which a suspected livelock is saved. Its violation proves nothing.
pub const PROMPT_PROGRESS: &str = "prompt progress";
/// The statement of each invariant of an adapter, of which Quorate knows only the name.
const OWN: &str = "";
/// The statement of each goal of an adapter.
pub(crate) const OF_GOAL: &str =
    "Once the faults end, some order of events reaches this goal of the adapter";

/// The invariants whose violation users would notice. The others are early warnings.
pub(crate) const HARMS: &[&str] = &[
    NO_ERROR,
    ELECTION_SAFETY,
    LEADER_COMPLETENESS,
    STATE_MACHINE_SAFETY,
    AGREEMENT,
    VALIDITY,
    AT_MOST_ONCE,
    LINEARIZABILITY,
];

/// Highest number of invariants, including those of the adapter.
pub(crate) const MOST: usize = 32;

/// Each invariant with the fields that it needs, and its statement.
const ALL: [(&str, &[Field], &str); 13] = [
    (NO_ERROR, &[], "No step ends in an exception, an abort or a hang"),
    (ELECTION_SAFETY, &[Term, Role], "At most one server leads each term"),
    (APPEND_ONLY, &[Term, Role, Log], "A leader never changes or removes an entry of its log"),
    (
        LOG_MATCHING,
        &[Term, Log],
        "If two logs have the same term at an index, they are equal up to this index",
    ),
    (
        LEADER_COMPLETENESS,
        &[Term, Role, Log, CommitIndex],
        "The leaders of all later terms have each committed entry",
    ),
    (
        STATE_MACHINE_SAFETY,
        &[Term, Log, CommitIndex],
        "At each index, only one entry is ever committed",
    ),
    (MONOTONIC_TERM, &[Term], "The term of a running server never falls"),
    (MONOTONIC_COMMIT, &[CommitIndex], "The commit index of a running server never falls"),
    (ON_A_QUORUM, &[Term, Log, CommitIndex], "A majority of the voters has each committed entry"),
    (AGREEMENT, &[Applied], "At each position, all servers apply the same value"),
    (VALIDITY, &[Applied], "Only commands that a client has sent are applied"),
    (
        STABILITY,
        &[Applied],
        "A running server never changes or removes a value that it has applied",
    ),
    (
        LINEARIZABILITY,
        &[],
        "One register could have given all replies, in an order that respects real time",
    ),
];

/// An invariant that is not checked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Unchecked {
    /// Name of the invariant.
    pub name: &'static str,
    /// The fields that the adapter would have to show; empty if the invariant is switched off.
    pub lacks: Vec<&'static str>,
    /// The field in the answer to `begin` by which the adapter has switched it off.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ruled_out_by: Option<&'static str>,
}

/// The invariants of one adapter.
#[derive(Clone, Default)]
pub(crate) struct Invariants {
    /// Whether healed runs have to apply something new.
    pub(crate) has_progress: bool,
    /// Whether a majority has to be enough for that, and the others have to catch up without further commands.
    pub(crate) recovers_with_majority: bool,
    /// The adapter's goals, which healed runs have to reach.
    pub(crate) goals: Vec<&'static str>,
    /// Those of `checked` that the adapter judges across servers.
    pub(crate) across_servers: Vec<&'static str>,
    /// Names and statements.
    pub(crate) checked: Vec<(&'static str, &'static str)>,
    pub(crate) unchecked: Vec<Unchecked>,
}

impl Invariants {
    /// Chooses the invariants for servers that show these fields, without those that are `skipped`.
    pub(crate) fn of(
        (first, judged): (&Shown, &Verdicts),
        declaration: &Declaration,
        skipped: &[String],
    ) -> Result<Invariants, Error> {
        let mut all = Invariants::built_in(first, declaration);
        for (name, _) in &first.invariants {
            all.checked.push((all.unused(name)?, OWN));
        }
        for (name, _) in &judged.invariants {
            let name = all.unused(name)?;
            all.checked.push((name, OWN));
            all.across_servers.push(name);
        }
        for (name, _) in &judged.goals {
            all.goals.push(all.unused(name)?);
        }
        if all.names().count() == 1 {
            return Err(Error::adapter(
                format!(
                    "no invariant can be checked, because the `state` of a server is {}",
                    first.state
                ),
                "show `current_term`, `role`, `log` and `commit_index`, or `applied` for a log without terms, \
                 or `invariants` of your own",
            ));
        }
        all.has_progress = first.progress().is_some() && all.names().all(|name| name != PROGRESS);
        let names: Vec<_> = all
            .names()
            .chain(all.judges_healed_runs().then_some(PROGRESS))
            .chain(first.has(Role).then_some(LEADER_CHANGES))
            .collect();
        skipped.iter().try_fold(all, |rest, wanted| Ok(rest.without(find(wanted, &names)?)))
    }

    fn built_in(first: &Shown, declaration: &Declaration) -> Invariants {
        let mut all = Invariants::default();
        let promised = (AT_MOST_ONCE, &[Applied][..], "No server applies a command twice");
        for (name, needs, statement) in
            ALL.into_iter().chain(declaration.is_at_most_once.then_some(promised))
        {
            let mut lacks: Vec<_> = needs
                .iter()
                .filter(|field| !first.has(**field))
                .map(|field| field.name())
                .collect();
            // A log is not even read without a term, so it may well be there.
            lacks.retain(|lacking| *lacking != Log.name() || Log.of(&first.state).is_none());
            lacks
                .extend((name == LINEARIZABILITY && !declaration.has_clients).then_some("clients"));
            let needs_values = [VALIDITY, STABILITY, AT_MOST_ONCE].contains(&name);
            lacks.extend((needs_values && first.machine.is_some()).then_some("applied:[…]"));
            let statement = match name {
                AGREEMENT if first.machine.is_some() => {
                    "At each applied index, all servers have the same state"
                }
                _ => statement,
            };
            // Two leaders of a term write different entries with that term.
            let needs_one_leader = [ELECTION_SAFETY, LOG_MATCHING].contains(&name);
            let ruled_out_by =
                (needs_one_leader && declaration.has_several_leaders).then_some("several_leaders");
            match lacks.is_empty() && ruled_out_by.is_none() {
                true => all.checked.push((name, statement)),
                false => all.unchecked.push(Unchecked { name, lacks, ruled_out_by }),
            }
        }
        all
    }

    fn names(&self) -> impl Iterator<Item = &'static str> {
        self.checked.iter().map(|(name, _)| name).chain(&self.goals).copied()
    }

    /// Makes a name of the adapter static, unless it is taken.
    fn unused(&self, name: &str) -> Result<&'static str, Error> {
        let mut taken = ALL.iter().map(|(known, ..)| *known).chain(self.names());
        if taken.any(|known| known == name) || self.names().count() == MOST {
            return Err(Error::adapter(
                format!(
                    "the adapter's invariant or goal `{name}` has the name of another, or is one too many"
                ),
                format!(
                    "give it another name; at most {MOST} can be checked, with those of Quorate"
                ),
            ));
        }
        Ok(name.to_owned().leak())
    }

    pub(crate) fn is_skipped(&self, name: &str) -> bool {
        self.unchecked.iter().any(|skipped| skipped.name == name)
    }

    pub(crate) fn judges_healed_runs(&self) -> bool {
        self.has_progress || !self.goals.is_empty()
    }

    /// Without [`PROGRESS`], no goal is left either.
    pub(crate) fn without(mut self, name: &'static str) -> Invariants {
        self.checked.retain(|(known, _)| *known != name);
        self.across_servers.retain(|known| *known != name);
        self.has_progress &= name != PROGRESS;
        let goals = self.goals.extract_if(.., |goal| [*goal, PROGRESS].contains(&name));
        for name in [name].into_iter().chain(goals) {
            if self.unchecked.iter().all(|known| known.name != name) {
                self.unchecked.push(Unchecked { name, lacks: Vec::new(), ruled_out_by: None });
            }
        }
        self
    }

    /// Says how a server has failed by its own account, in words that continue its name.
    pub(crate) fn failure_of(&self, node: &Node) -> Option<String> {
        let mut own = node.shown.invariants.iter().filter(|(name, _)| self.has(name));
        let denied = own.find(|(_, claim)| matches!(claim, Claim::IsTrue(false)));
        let error = node.error().filter(|_| self.has(NO_ERROR));
        let error = error.map(|error| format!("failed: {error}"));
        error.or(denied.map(|(name, _)| format!("violated `{name}`")))
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        self.named(name).is_some()
    }

    /// Returns the static name of an invariant that is checked.
    pub(crate) fn named(&self, name: &str) -> Option<&'static str> {
        self.checked.iter().map(|(known, _)| *known).find(|known| *known == name)
    }
}

/// Finds an invariant by its name, in which hyphens may replace the spaces.
fn find(wanted: &str, names: &[&'static str]) -> Result<&'static str, RequestError> {
    let found = names.iter().find(|name| name.replace(' ', "-") == wanted.replace(' ', "-"));
    found.copied().ok_or_else(|| RequestError::Unknown {
        what: "invariant",
        name: wanted.to_owned(),
        known: names.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", "),
        nearest: nearest(wanted, names.iter().copied()).map(str::to_owned),
    })
}
