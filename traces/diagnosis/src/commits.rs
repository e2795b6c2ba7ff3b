//! Finds the lines at which the servers learn that entries are committed. They tie what clients saw to the logs.

use conformance::{Error, Order, Place, Servers, Setup};

use crate::passes::Passes;
use crate::report::{Commit, Knowledge};

/// Finds the lines at which the servers commit some entries, which are given as pairs of version and index. Returns
/// them, and the line at which the latest of these entries is committed.
pub(crate) fn find(
    passes: &Passes<'_>,
    setup: Setup,
    entries: &[(u64, u64)],
) -> Result<(Vec<Commit>, Option<Place>), Error> {
    let commit = |&(version, index)| (Commit { version, index, known: Vec::new() }, Servers::NONE);
    let mut commits: Vec<_> = entries.iter().map(commit).collect();
    let mut latest = None;
    passes.run(setup, Order::Greedy, &mut |pass, server, place| {
        for (commit, knowing) in &mut commits {
            if !knowing.contains(server) && pass.committed(server) >= commit.index {
                latest = if knowing.is_empty() { Some(place) } else { latest };
                *knowing = knowing.with(server);
                commit.known.push(Knowledge {
                    server: passes.logs.names.of(server).to_owned(),
                    term: pass.term(server),
                    at: passes.logs.location(place),
                });
            }
        }
    })?;
    Ok((commits.into_iter().map(|(commit, _)| commit).collect(), latest))
}
