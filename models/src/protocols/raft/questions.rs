//! Questions about Raft: situations that users can ask to see, and that a scope need not reach.

use checker::system::{Condition, Property, View};

use super::Cluster;
use super::state::Role;

pub(super) fn questions() -> Vec<Property<Cluster>> {
    vec![Property::sometimes(
        "a vote is split",
        "all servers are candidates in the same term, so each has voted for itself and none can win",
        Condition::System(is_vote_split),
    )]
}

fn is_vote_split(view: &View<'_, Cluster>) -> bool {
    let locals = &view.state.locals;
    let running = locals.iter().filter_map(|local| Some(&local.running.as_ref()?.state));
    let candidates = running.filter(|state| matches!(state.role, Role::Candidate { .. }));
    let terms: Vec<_> = candidates.map(|state| state.persistent.current_term).collect();
    terms.len() > 1 && terms.len() == locals.len() && terms.iter().all(|term| *term == terms[0])
}
