//! Names the declaration without which a correct design can violate an invariant.

use registry::{EventView, WitnessView};

use crate::adapter::shown::Shown;
use crate::model::ghost::COMMITTED;
use crate::model::invariants::{ELECTION_SAFETY, Invariants, LINEARIZABILITY, ON_A_QUORUM};
use crate::servers::Servers;

/// Returns a sentence, without its full stop, for a path that violates this invariant.
pub(crate) fn advice(
    (invariant, path, witness): (&str, &[EventView], &WitnessView),
    servers: &Servers,
    invariants: &Invariants,
    first: &Shown,
) -> Option<&'static str> {
    let has = |kind: &str| path.iter().any(|event| event.kind == kind);
    let may_rest_on_lease =
        invariant == LINEARIZABILITY || invariants.across_servers.contains(&invariant);
    let may_be_diskless = !servers.has_synced() && first.is_recovering.is_none();
    // A small quorum may be a design, but the loss of a copy is none.
    let is_small_quorum = matches!(&witness.places[..], [only] if only.what.starts_with(COMMITTED));
    match invariant {
        ELECTION_SAFETY => Some(
            r#"If a term has several leaders by design, answer `begin` with `"several_leaders":true`"#,
        ),
        ON_A_QUORUM if is_small_quorum => Some(
            "With flexible quorums, a small quorum does no harm: use --skip 'committed entry on a quorum'",
        ),
        ON_A_QUORUM if has("restart") && may_be_diskless => Some(
            "If a restarted server gets its log from its peers, show `recovering`, and set the bound `down`",
        ),
        _ if has("restart")
            && first.is_recovering.is_some()
            && !servers.declaration.limits_down
            && invariants.has(invariant) =>
        {
            Some("If only some servers may be down or recovering at once, set the bound `down`")
        }
        _ if has("restart") && servers.declaration.limits_down && first.is_recovering.is_none() => {
            Some("A restarted server counts against `down` only while its `state` has `recovering`")
        }
        _ if may_rest_on_lease && has("timeout") && !servers.declaration.has_clocks => {
            Some("If the servers rely on the durations of timers, give these in `started_timers`")
        }
        _ => None,
    }
}
