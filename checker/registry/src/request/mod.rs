//! Requests for an instance of a protocol by names, and the errors for names and values that do not exist.

pub(crate) mod system_from_request;

use base::nearest_name::has_word;
use checker::system::{CONTRADICTS_ITSELF, NeedsBounds};

use super::bounds::runtime_bounds::RuntimeBounds;
use super::bounds::{BoundSet, BoundSetting, BoundSpec, PURGE, UNBOUNDED_FAULTS};
use super::protocol_description::free_play::{PLAY_SCOPE, PlayMenu};
use super::protocol_description::naming::{Naming, SHORT_LIST};
use super::protocol_description::{Bug, Describe, LivenessBug, Scope};

/// Description of a finite instance of a protocol by names, as a user writes them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Request {
    /// Name of the scope. `None` selects the scope in which the seeded bug is found, or `default` without a
    /// bug.
    pub scope: Option<String>,
    /// Bounds to change in the scope, as pairs of name and value.
    pub set: Vec<(String, String)>,
    /// Name of the seeded bug to switch on.
    pub bug: Option<String>,
}

/// Reason why a request describes no possible instance.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RequestError {
    /// A protocol, scope, bound or bug has an unknown name.
    #[error("there is no {what} `{name}`; available: {}", shortened(what, known))]
    Unknown {
        /// Kind of thing that the name should stand for, such as `scope`.
        what: &'static str,
        /// Unknown name that the user wrote.
        name: String,
        /// Names that exist, separated by commas.
        known: String,
        /// Existing name that the user probably meant.
        nearest: Option<String>,
    },
    /// The value for a bound is not a number within the bound's range.
    #[error(
        "the bound `{name}` cannot be `{value}`; it must be a whole number from {min} to {max}"
    )]
    OutOfRange {
        /// Name of the bound.
        name: &'static str,
        /// Value that the user wrote.
        value: String,
        /// Smallest value that the bound can have.
        min: u8,
        /// Largest value that the bound can have.
        max: u8,
    },
    /// The value for a bound is not one of the bound's named values.
    #[error("the bound `{name}` cannot be `{value}`; it must be {known}")]
    NoSuchValue {
        /// Name of the bound.
        name: &'static str,
        /// Value that the user wrote.
        value: String,
        /// Names of the possible values, separated by commas and "or".
        known: String,
        /// Possible value that the user probably meant.
        nearest: Option<&'static str>,
    },
    /// A request sets one bound twice.
    #[error("the bound `{0}` is set twice")]
    Twice(&'static str),
    /// The values of the bounds are impossible together, or the protocol
    /// [contradicts itself](RequestError::is_contradiction) with them.
    #[error("{}{reason}", if self.is_contradiction() { "" } else { "these bounds are impossible: " })]
    Impossible {
        /// Reason for users why the combination is impossible.
        reason: String,
    },
}

impl RequestError {
    /// Whether the mistake is in the protocol, and not in the request.
    pub fn is_contradiction(&self) -> bool {
        matches!(self, RequestError::Impossible { reason } if reason.starts_with(CONTRADICTS_ITSELF))
    }

    /// Replaces the suggestion for an unknown name, if there is a `better` one.
    pub(crate) fn suggesting(mut self, better: Option<&str>) -> RequestError {
        if let (RequestError::Unknown { nearest, .. }, Some(better)) = (&mut self, better) {
            *nearest = Some(better.to_owned());
        }
        self
    }

    /// Suggests the name that the user probably meant.
    pub fn hint(&self) -> Option<String> {
        match self {
            RequestError::Unknown { name, known, nearest: Some(nearest), .. } => {
                // Leaves out quoted names, because they can contain commas.
                let known = known.split(", ").filter(|_| !known.contains('`'));
                let others = known.filter(|known| known != nearest && has_word(known, name));
                let names: Vec<_> = [nearest.as_str()].into_iter().chain(others).collect();
                Some(format!("did you mean {}?", alternatives(&names)))
            }
            RequestError::Impossible { reason } if *reason == NeedsBounds::Rounds.to_string() => {
                Some(
                    "choose another scope, or switch rounds off, usually with `--set rounds=0`"
                        .to_owned(),
                )
            }
            RequestError::NoSuchValue { nearest: Some(nearest), .. } => {
                Some(format!("did you mean `{nearest}`?"))
            }
            _ => None,
        }
    }
}

/// Cuts a list of scopes or bugs, of which a protocol can have over a hundred.
fn shortened(what: &str, known: &str) -> String {
    let names: Vec<_> = known.split(", ").collect();
    match (what, names.split_at_checked(SHORT_LIST)) {
        ("scope" | "bug", Some((first, rest @ [_, ..]))) => {
            format!("{} and {} more", first.join(", "), rest.len())
        }
        _ => known.to_owned(),
    }
}

/// Returns the known name that is most similar to `name`, for a hint such as "did you mean …?"; `None` if no name is
/// similar.
pub fn nearest<'a>(name: &str, names: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    base::nearest_name::nearest(name, names)
}

pub(super) fn unknown<'a>(
    what: &'static str,
    name: &str,
    names: impl Iterator<Item = &'a str> + Clone,
) -> RequestError {
    let known: Vec<_> = names.clone().collect();
    RequestError::Unknown {
        what,
        name: name.to_owned(),
        nearest: nearest(name, names).map(str::to_owned),
        known: if known.is_empty() { "none".to_owned() } else { known.join(", ") },
    }
}

fn unknown_scope(name: &str, mut names: Vec<&str>, naming: Naming) -> RequestError {
    names.sort_by_key(|scope| naming.rank(scope));
    unknown("scope", name, names.into_iter())
}

fn unknown_bound(name: &str, specs: &[BoundSpec], naming: Naming) -> RequestError {
    let names = specs.iter().map(|spec| spec.name);
    let aliases = names.clone().flat_map(|bound| naming.aliases(bound));
    unknown("bound", name, names.clone()).suggesting(nearest(name, names.chain(aliases)))
}

/// Finds a listed scope, or that of free play.
fn scope_named<D: Describe>(protocol: &D, name: &str) -> Result<Scope<D::Bounds>, RequestError> {
    if let Some(play) = protocol.free_play().filter(|_| name == PLAY_SCOPE) {
        let summary = "free play in the explorer";
        return Ok(Scope { name: PLAY_SCOPE, summary, bounds: play.bounds(), script: Vec::new() });
    }
    let mut others = Vec::new();
    for scope in protocol.scopes() {
        if scope.name == name {
            return Ok(scope);
        }
        others.push(scope.name);
    }
    Err(unknown_scope(name, others, protocol.naming_for_users()))
}

/// Returns what a player can request; `None` if the protocol has no free play.
pub(super) fn play_menu<D: Describe>(protocol: &D) -> Option<PlayMenu> {
    let play = protocol.free_play()?;
    let scopes = protocol.scopes();
    let bugs = protocol.bugs().iter().filter_map(|bug| {
        let found_in = scopes.iter().find(|scope| scope.name == bug.scope)?;
        Some((bug.name, play.settings_for(bug.name, &found_in.bounds)?))
    });
    Some(PlayMenu {
        protocol: D::NAME,
        advice: play.advice(),
        choices: play.choices(),
        bugs: bugs.collect(),
    })
}

/// What a request has chosen within a scope, without the protocol's types.
#[derive(Clone)]
pub(crate) struct Choices {
    pub(crate) bug: Option<Bug>,
    /// The bounds as the scope defines them.
    defined: RuntimeBounds,
    /// The bounds after the changes of the request.
    pub(crate) bounds: RuntimeBounds,
    /// Whether [`PURGE`] is 0, in a protocol that has no such bound.
    keeps_obsolete: bool,
    /// Whether [`UNBOUNDED_FAULTS`] is 1.
    is_unbounded: bool,
}

impl Choices {
    /// Applies the bounds that a request sets to those that its scope defines.
    fn new(
        request: &Request,
        bug: Option<Bug>,
        defined: RuntimeBounds,
        naming: Naming,
    ) -> Result<Choices, RequestError> {
        let mut choices = Choices {
            bug,
            bounds: defined.clone(),
            defined,
            keeps_obsolete: false,
            is_unbounded: false,
        };
        let (specs, mut set) = (choices.bounds.specs(), Vec::new());
        for (name, value) in &request.set {
            match (&**name, &**value, naming.bound(specs, name)) {
                (PURGE, "0", None) => choices.keeps_obsolete = true,
                (UNBOUNDED_FAULTS, "1", _) => choices.is_unbounded = true,
                (_, _, None) => return Err(unknown_bound(name, specs, naming)),
                (_, _, Some(index)) => {
                    choices.set(index, value)?;
                    if set.contains(&index) {
                        return Err(RequestError::Twice(specs[index].name));
                    }
                    set.push(index);
                }
            }
        }
        Ok(choices)
    }

    fn set(&mut self, index: usize, value: &str) -> Result<(), RequestError> {
        let spec = &self.bounds.specs()[index];
        // Accepts the scope's own value, which saved paths repeat. In free play, it can be beyond the range.
        let is_own = |number: &u8| *number == self.bounds.get(spec.name);
        let number = spec.value_of(value).or_else(|| value.parse().ok().filter(is_own));
        self.bounds.set(index, number.ok_or_else(|| no_such_value(spec, value.to_owned()))?);
        Ok(())
    }

    /// Returns the name and value of each bound. Those that every protocol has follow if they are set.
    pub(crate) fn settings(&self) -> Vec<(&'static str, BoundSetting)> {
        let mut all = self.bounds.settings();
        all.extend(self.keeps_obsolete.then_some((PURGE, BoundSetting { number: 0, name: None })));
        all.extend(
            self.is_unbounded.then_some((UNBOUNDED_FAULTS, BoundSetting { number: 1, name: None })),
        );
        all
    }

    /// Returns the bounds that the request has changed, each with its value in the scope.
    pub(crate) fn changed(&self) -> Vec<(&'static str, BoundSetting)> {
        let now = self.bounds.settings();
        self.defined.settings().into_iter().filter(|bound| !now.contains(bound)).collect()
    }
}

/// Finds the scope and the seeded bug that a request names, and sets the requested bounds in the scope.
pub(super) fn resolve<D: Describe>(
    protocol: &D,
    request: &Request,
) -> Result<(Scope<D::Bounds>, Choices), RequestError> {
    let bug = bug_of(request, protocol.bugs(), protocol.liveness_bugs())?;
    let mut scope = scope_named(protocol, scope_of(request, bug))?;
    let choices =
        Choices::new(request, bug, RuntimeBounds::of(&scope.bounds), protocol.naming_for_users())?;
    for (index, value) in choices.bounds.values().into_iter().enumerate() {
        scope.bounds.set(index, value);
    }
    match protocol.validate(&scope.bounds) {
        Ok(()) => Ok((scope, choices)),
        Err(reason) => Err(RequestError::Impossible { reason }),
    }
}

fn bug_of(
    request: &Request,
    of_safety: &[Bug],
    of_liveness: &[LivenessBug],
) -> Result<Option<Bug>, RequestError> {
    let Some(name) = &request.bug else { return Ok(None) };
    let bugs = of_safety.iter().chain(of_liveness.iter().map(|found| &found.bug));
    let found = bugs.clone().find(|bug| bug.name == name);
    found.map(|bug| Some(*bug)).ok_or_else(|| unknown("bug", name, bugs.map(|bug| bug.name)))
}

fn scope_of(request: &Request, bug: Option<Bug>) -> &str {
    request.scope.as_deref().or(bug.map(|bug| bug.scope)).unwrap_or("default")
}

fn no_such_value(spec: &BoundSpec, value: String) -> RequestError {
    let &BoundSpec { name, min, max, .. } = spec;
    let names: Vec<_> = spec.values.iter().map(|value| value.name).collect();
    match names.as_slice() {
        [] => RequestError::OutOfRange { name, value, min, max },
        names => RequestError::NoSuchValue {
            name,
            nearest: nearest(&value, names.iter().copied()),
            known: alternatives(names),
            value,
        },
    }
}

/// Quotes names, and joins them by commas and a last "or".
fn alternatives(names: &[&str]) -> String {
    let quoted: Vec<_> = names.iter().map(|name| format!("`{name}`")).collect();
    match quoted.split_last() {
        Some((last, most @ [_, ..])) => format!("{} or {last}", most.join(", ")),
        _ => quoted.concat(),
    }
}
