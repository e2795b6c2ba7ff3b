//! Scopes of Raft in which `check --network` begins.

use crate::protocols::raft::Bounds;
use registry::{Scope, Variant};

/// The forms of Raft that the table of networks compares.
pub(crate) const VARIANTS: &[Variant] = &[
    Variant { title: "Raft", scope: None, set: &[] },
    Variant {
        title: "Raft, pre-vote and check-quorum",
        scope: None,
        set: &[("prevote", "1"), ("loyalty", "1"), ("checks", "1")],
    },
];

/// Returns scopes in which leaders begin with an entry of their own. Without it, the two ends of a chain would have
/// equal logs for ever, and depose each other before the server between them could ever time out.
pub(crate) fn scopes() -> Vec<Scope<Bounds>> {
    let three = Bounds { rounds: 1, rejections: 1, blank: 1, ..Bounds::default() };
    // Limits the timeouts, because a pre-vote raises no term, and each one that fails leaves another set of votes.
    let five = Bounds {
        servers: 5,
        terms: 1,
        elections: 1,
        commands: 0,
        crashes: 0,
        restarts: 0,
        ..three.clone()
    };
    let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
    vec![
        scope(
            "network-3",
            "for --network: two terms, a command and a crash with restart, in atomic rounds",
            three,
        ),
        scope(
            "network-5",
            "for --network: the first election among five servers, in atomic rounds",
            five,
        ),
    ]
}
