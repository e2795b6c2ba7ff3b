//! Models on which engines are compared: the example programs that users read.

use std::sync::Arc;

use checker::search::search_with_stateright;
use checker::{Options, SearchError, Watch};

use theirs::{Counts, counts_of};

#[expect(dead_code, reason = "the file is a program, whose `main` is not called here")]
#[path = "../../../../examples/stateright/paxos.rs"]
mod paxos;
#[expect(dead_code, reason = "the file is a program, whose `main` is not called here")]
#[path = "../../../../examples/stateright/two_phase_commit.rs"]
mod two_phase_commit;

/// Explores single-decree Paxos on stateright's `ActorModel`, with three servers and this number of clients.
///
/// # Errors
/// See [`SearchError`].
pub fn paxos(clients: u8, options: &Options, watch: &Watch) -> Result<Counts, SearchError> {
    // `search_actors` hides the types of the model, which would slow stateright's engines down.
    if !options.engine.is_ours() {
        return search_with_stateright(&Arc::new(paxos::system(clients.into())), options, watch)
            .map(counts_of);
    }
    paxos::check(clients.into(), options, watch).map(counts_of)
}

/// Explores two-phase commit as a model without actors, with this number of resource managers.
///
/// # Errors
/// See [`SearchError`].
pub fn two_phase_commit(
    managers: u8,
    options: &Options,
    watch: &Watch,
) -> Result<Counts, SearchError> {
    checker::search(&Arc::new(two_phase_commit::Transaction { managers }), options, watch)
        .map(counts_of)
}
