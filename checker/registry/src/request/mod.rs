//! Requests for an instance of a protocol by names, and the errors for names and values that do not exist.

pub(crate) mod system_from_request;

use base::nearest_name::has_word;
use checker::system::{CONTRADICTS_ITSELF, NeedsBounds};

use super::bounds::added_bounds::{AllBounds, PURGE, UNBOUNDED_FAULTS};
use super::bounds::{BoundSet, BoundSpec};
use super::protocol_description::free_play::{PLAY_SCOPE, PlayMenu};
use super::protocol_description::naming::{Naming, SHORT_LIST};
use super::protocol_description::{Bug, Describe, Scope};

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

/// A scope with the added bounds of its protocol.
pub(super) type FullScope<D> = Scope<AllBounds<<D as Describe>::Bounds>>;

pub(super) fn scopes<D: Describe>(protocol: &D) -> Vec<FullScope<D>> {
    let full = |Scope { name, summary, bounds, script }| {
        let bounds = AllBounds::new(bounds, protocol.added_bounds(name));
        Scope { name, summary, bounds, script }
    };
    protocol.scopes().into_iter().map(full).collect()
}

/// Finds a listed scope, or that of free play.
pub(super) fn scope_named<D: Describe>(protocol: &D, name: &str) -> Option<FullScope<D>> {
    let Some(play) = protocol.free_play().filter(|_| name == PLAY_SCOPE) else {
        return scopes(protocol).into_iter().find(|scope| scope.name == name);
    };
    Some(Scope {
        name: PLAY_SCOPE,
        summary: "free play in the explorer",
        bounds: AllBounds::new(play.bounds(), protocol.added_bounds(PLAY_SCOPE)),
        script: Vec::new(),
    })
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

/// Creates the algorithm with these bounds, or says why they are impossible together.
pub(super) fn protocol<D: Describe>(
    description: &D,
    bounds: &AllBounds<D::Bounds>,
    bug: Option<Bug>,
) -> Result<D::Protocol, String> {
    let mut protocol = description.protocol(&bounds.released, bug.map(|bug| bug.name));
    description.apply_added_bounds(&mut protocol, &bounds.added)?;
    Ok(protocol)
}

/// Finds the scope and the seeded bug that a request names, and sets the requested bounds in the scope.
pub(super) fn resolve<D: Describe>(
    protocol: &D,
    request: &Request,
) -> Result<(FullScope<D>, Option<Bug>), RequestError> {
    let of_liveness = Describe::liveness_bugs(protocol).iter().map(|found| &found.bug);
    let bugs: Vec<Bug> = Describe::bugs(protocol).iter().chain(of_liveness).copied().collect();
    let bug = match &request.bug {
        None => None,
        Some(name) => {
            let found = bugs.iter().find(|bug| bug.name == name).copied();
            Some(found.ok_or_else(|| unknown("bug", name, bugs.iter().map(|bug| bug.name)))?)
        }
    };
    let name = request.scope.as_deref().or(bug.map(|bug| bug.scope)).unwrap_or("default");
    let naming = protocol.naming_for_users();
    let mut scope = scope_named(protocol, name).ok_or_else(|| {
        unknown_scope(name, protocol.scopes().iter().map(|scope| scope.name).collect(), naming)
    })?;
    let mut set = Vec::new();
    for (name, value) in &request.set {
        if (&**name, &**value) == (PURGE, "0") && naming.bound(scope.bounds.specs(), name).is_none()
        {
            scope.bounds.keeps_obsolete = true;
            continue;
        }
        if (&**name, &**value) == (UNBOUNDED_FAULTS, "1") {
            scope.bounds.is_unbounded = true;
            continue;
        }
        let index = set_bound(&mut scope.bounds, naming, name, value)?;
        if set.contains(&index) {
            return Err(RequestError::Twice(scope.bounds.specs()[index].name));
        }
        set.push(index);
    }
    protocol
        .validate(&scope.bounds.released)
        .map_err(|reason| RequestError::Impossible { reason })?;
    Ok((scope, bug))
}

fn set_bound<B: BoundSet>(
    bounds: &mut AllBounds<B>,
    naming: Naming,
    name: &str,
    value: &str,
) -> Result<usize, RequestError> {
    let specs = bounds.specs();
    let index = naming.bound(specs, name).ok_or_else(|| unknown_bound(name, specs, naming))?;
    let spec = &specs[index];
    // Accepts the scope's own value, which saved paths repeat. In free play, it can be beyond the range.
    let is_own = |number: &u8| *number == bounds.named_settings()[index].1.number;
    let number = spec.value_of(value).or_else(|| value.parse().ok().filter(is_own));
    let number = number.ok_or_else(|| no_such_value(spec, value.to_owned()))?;
    bounds.set(index, number);
    Ok(index)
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
