//! Explores the same Raft as `quorate check`, but with the protocol's types, for the engines of stateright.
//! The registry hides these types, which costs the engines of stateright a quarter of their speed.

use std::sync::Arc;

use checker::system::{Event, Protocol, SystemState};
use checker::{Options, Report, SearchError, Watch};
use models::protocols::raft::{Cluster, Raft};
use registry::{Request, system};

type Found = Report<SystemState<Cluster>, Event<<Cluster as Protocol>::Actor>>;

/// Explores Raft in the scope with this name, using an engine of stateright.
///
/// # Errors
/// See [`SearchError`].
pub(super) fn check(scope: &str, options: &Options, watch: &Watch) -> Result<Found, SearchError> {
    let request = Request { scope: Some(scope.to_owned()), ..Request::default() };
    let system = system(&Raft, &request)
        .map_err(|error| SearchError::Panicked { message: error.to_string() })?;
    checker::search::search_with_stateright(&Arc::new(system), options, watch)
}
