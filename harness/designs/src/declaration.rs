//! What a design says about itself, and the bounds that follow from it.

use adapter::NO_ERROR;
use registry::{BoundSpec, Bug};
use rustc_hash::FxHashSet;
use serde::Deserialize;

use crate::values::Key;

/// Beginning of the name of the invariant that a goal stays within reach.
pub const GOAL: &str = "goal: ";

pub(crate) const FAULTS: [&str; 3] = ["crashes", "losses", "duplicates"];

/// A system has a fixed number of bounds, and of properties.
pub(crate) const MOST: usize = 24;

/// What a design says about itself when it is loaded.
#[derive(Deserialize)]
pub(crate) struct Declaration {
    crashes: u8,
    losses: u8,
    duplicates: u8,
    pub(crate) ordered: bool,
    pub(crate) roles: Vec<Role>,
    pub(crate) properties: Vec<Claim>,
    bugs: Vec<(String, String)>,
    pub(crate) history: Key,
}

/// A class of nodes with the same code.
#[derive(Deserialize)]
pub(crate) struct Role {
    pub(crate) name: String,
    /// `None` for a single node without a number.
    pub(crate) count: Option<u8>,
    pub(crate) crash: Crash,
    pub(crate) actions: Vec<Action>,
}

/// What the nodes of a role may do about crashes.
#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Crash {
    Never,
    Restarts,
    #[serde(rename = "stays down")]
    StaysDown,
}

/// A step that a node can take by itself.
#[derive(Deserialize)]
pub(crate) struct Action {
    pub(crate) name: String,
    /// The name after that of its role, which is also the name of its bound.
    #[serde(skip)]
    pub(crate) full_name: String,
    pub(crate) times: Option<u8>,
    pub(crate) fault: bool,
    /// The bug without which the action does not exist.
    pub(crate) only_with: Option<String>,
}

/// A property of a design.
#[derive(Deserialize)]
pub(crate) struct Claim {
    pub(crate) kind: ClaimKind,
    pub(crate) name: String,
    pub(crate) statement: String,
    /// For a goal, the name of the question whether some state leaves it undecided.
    #[serde(skip)]
    pub(crate) question: String,
}

/// Whether a property has to hold in all states, hold in some state, or stay reachable from all states.
#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum ClaimKind {
    Invariant,
    Sometimes,
    Goal,
}

impl Declaration {
    /// Derives the names for reports, or says why the design is impossible. The registry needs static names.
    pub(crate) fn completed(mut self) -> Result<&'static Declaration, String> {
        for Role { name, actions, .. } in &mut self.roles {
            actions.iter_mut().for_each(|one| one.full_name = format!("{name}.{}", one.name));
        }
        for goal in self.properties.iter_mut().filter(|one| one.kind == ClaimKind::Goal) {
            goal.question = format!("undecided {GOAL}{}", goal.name);
            goal.name.insert_str(0, GOAL);
            goal.statement
                .insert_str(0, "Without further faults, this can always still be reached: ");
        }
        let design: &Declaration = Box::leak(self.into());
        if design.actions().count().max(design.properties.len()) > MOST {
            return Err(format!("a design can have at most {MOST} actions and {MOST} properties"));
        }
        distinct("roles or bounds", design.roles.iter().map(|one| &*one.name).chain(FAULTS))?;
        distinct("properties", design.properties.iter().map(|one| &*one.name).chain([NO_ERROR]))?;
        distinct("bugs", design.bugs.iter().map(|(name, _)| &**name))?;
        Ok(design)
    }

    pub(crate) fn actions(&self) -> impl Iterator<Item = &Action> {
        self.roles.iter().flat_map(|role| &role.actions)
    }

    pub(crate) fn goals(&self) -> impl Iterator<Item = (usize, &Claim)> {
        self.properties.iter().enumerate().filter(|(_, one)| one.kind == ClaimKind::Goal)
    }

    pub(crate) fn bugs(&'static self) -> Vec<Bug> {
        let bugs = self.bugs.iter();
        bugs.map(|(name, summary)| Bug { name, summary, breaks: "", scope: "default", seen_in: "" })
            .collect()
    }

    /// Returns the bounds with their defaults.
    pub(crate) fn bounds(&'static self) -> Vec<(BoundSpec, u8)> {
        let roles = self.roles.iter();
        let sizes = roles.filter_map(|one| {
            Some((BoundSpec::count(&one.name, "nodes of this role", 1, 9), one.count?))
        });
        let actions = self.actions().filter_map(|one| {
            Some((
                BoundSpec::count(&one.full_name, "such actions of each node in a run", 0, 99),
                one.times?,
            ))
        });
        let may_crash = self.roles.iter().any(|role| role.crash != Crash::Never);
        let crashes = may_crash
            .then_some((BoundSpec::count("crashes", "crashes in a run", 0, 99), self.crashes));
        let of_network = [
            (BoundSpec::count("losses", "messages that are lost in a run", 0, 99), self.losses),
            (
                BoundSpec::count("duplicates", "messages that arrive twice in a run", 0, 99),
                self.duplicates,
            ),
        ];
        sizes.chain(actions).chain(crashes).chain(of_network).collect()
    }
}

pub(crate) fn distinct<'a>(
    things: &str,
    mut names: impl Iterator<Item = &'a str>,
) -> Result<(), String> {
    let mut seen = FxHashSet::default();
    match names.find(|name| !seen.insert(*name)) {
        Some(name) => Err(format!("two {things} have the name `{name}`")),
        None => Ok(()),
    }
}
