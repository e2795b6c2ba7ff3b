//! Creates the system of actors that a request describes, with the protocol's types, for programs that know the
//! protocol by name. All other code uses [`Instance`](crate::Instance), which hides the types.

use checker::system::{Kind, Protocol, System};

use super::{Choices, Request, RequestError, resolve};
use crate::protocol_description::free_play::PLAY_SCOPE;
use crate::protocol_description::{Describe, Scope};

/// Creates the system of actors that a request describes. The system is a [`stateright::Model`], so that
/// every engine for such models can explore it, even one that does not know systems of actors.
///
/// # Errors
/// A name does not exist, a bound is out of its range, or the bounds are impossible together.
pub fn system<D: Describe>(
    description: &D,
    request: &Request,
) -> Result<System<D::Protocol>, RequestError> {
    let (scope, choices) = resolve(description, request)?;
    build(description, &scope, &choices)
}

/// Creates the system of actors with the bounds of a scope. Searches of the system begin after the scope's
/// script.
pub(crate) fn build<D: Describe>(
    description: &D,
    scope: &Scope<D::Bounds>,
    choices: &Choices,
) -> Result<System<D::Protocol>, RequestError> {
    let mut protocol = description.protocol(&scope.bounds, choices.bug.map(|bug| bug.name));
    if let Some(play) = description.free_play().filter(|_| scope.name == PLAY_SCOPE) {
        play.adapt(&mut protocol);
    }
    let mut system = System::new(protocol).map_err(impossible)?;
    if choices.keeps_obsolete {
        system = system.without_purge();
    }
    if choices.is_unbounded {
        system = system.with_unbounded_faults().map_err(impossible)?;
        if leaves_out_every_invariant(&system) {
            return Err(impossible(
                "unbounded faults cannot check invariants that read the messages in flight, and these all do",
            ));
        }
    }
    system.behind(&scope.script).map_err(impossible)
}

/// A pass of such a search would say nothing.
fn leaves_out_every_invariant<P: Protocol>(system: &System<P>) -> bool {
    let left_out = system.unbounded_faults().map_or(&[][..], |unbounded| &unbounded.left_out);
    let mut invariants = system.protocol().properties();
    invariants.retain(|property| property.kind == Kind::Always);
    !invariants.is_empty() && invariants.iter().all(|invariant| left_out.contains(&invariant.name))
}

fn impossible(reason: impl ToString) -> RequestError {
    RequestError::Impossible { reason: reason.to_string() }
}
