//! Creates the system of actors that a request describes, with the protocol's types, for programs that know the
//! protocol by name. All other code uses [`Instance`](crate::Instance), which hides the types.

use checker::system::System;

use super::{FullScope, Request, RequestError, protocol, resolve};
use crate::protocol_description::{Bug, Describe};

/// Creates the system of actors that a request describes. The system is a [`stateright::Model`], so that
/// every engine for such models can explore it, even one that does not know systems of actors.
///
/// # Errors
/// A name does not exist, a bound is out of its range, or the bounds are impossible together.
pub fn system<D: Describe>(
    description: &D,
    request: &Request,
) -> Result<System<D::Protocol>, RequestError> {
    let (scope, bug) = resolve(description, request)?;
    build(description, &scope, bug)
}

/// Creates the system of actors with the bounds of a scope. Searches of the system begin after the scope's
/// script.
pub(crate) fn build<D: Describe>(
    description: &D,
    scope: &FullScope<D>,
    bug: Option<Bug>,
) -> Result<System<D::Protocol>, RequestError> {
    let protocol = protocol(description, &scope.bounds, bug);
    System::new(protocol.map_err(|reason| RequestError::Impossible { reason })?)
        .map(|system| if scope.bounds.keeps_obsolete { system.without_purge() } else { system })
        .and_then(|system| system.behind(&scope.script))
        .map_err(|error| RequestError::Impossible { reason: error.to_string() })
}
