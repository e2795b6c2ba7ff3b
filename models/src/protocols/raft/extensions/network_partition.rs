//! A network partition: a link that can be cut. A server behind a cut link keeps running, and its clients
//! still reach it. Messages from servers on the other side do not arrive, and messages to them wait until the
//! link heals.
//!
//! Messages that the server sent before the cut may still arrive at any time.

use checker::system::{Cause, Condition, Course, Property, Step, Witness};
use stateright::actor::Out;

use crate::protocols::raft::algorithm::{Handler, Server};
use crate::protocols::raft::ghost_history::{Commit, CutOff, History};
use crate::protocols::raft::labels::entry;
use crate::protocols::raft::state::{Entry, Index, Link, Message, Name, Servers, State, Timer};
use crate::protocols::raft::{Bounds, Cluster};
use crate::protocols::shared::ANY_TIME;

impl Link {
    /// Creates a working link, which may be cut at any time.
    pub(crate) fn connected(out: &mut Out<Server>) -> Link {
        out.set_timer(Timer::Cut, ANY_TIME);
        Link::default()
    }
}

impl Server {
    /// Returns whether messages from `me` to `to` have to wait while the link of `me` is cut.
    pub(crate) fn is_across_cut(&self, me: Name, to: Name) -> bool {
        to.0 < self.cluster && !self.are_cut_off_together(me, to)
    }

    /// Returns whether two servers still reach each other while both are cut off from the rest.
    fn are_cut_off_together(&self, one: Name, other: Name) -> bool {
        are_cut_off_together(self.parts.together, one, other)
    }

    /// Returns whether a message from `from` can arrive now. Messages from clients always can.
    pub(crate) fn is_connected(&self, me: Name, state: &State, from: Name) -> bool {
        !is_cut_off(state) || from.0 >= self.cluster || self.are_cut_off_together(me, from)
    }
}

impl Handler<'_> {
    /// Cuts the link, or heals it, and sets the timer for the opposite event.
    pub(crate) fn set_link_cut(&mut self, is_cut: bool) {
        let link = self.state.parts.get_mut().and_then(|parts| parts.link.as_mut());
        let Some(link) = link else { return };
        link.is_cut = is_cut;
        let (over, next) =
            if is_cut { (Timer::Cut, Timer::Heal) } else { (Timer::Heal, Timer::Cut) };
        self.out.cancel_timer(over);
        self.out.set_timer(next, ANY_TIME);
    }
}

/// Returns whether two servers still reach each other while both are cut off from the rest. That holds for
/// the first `together` servers.
fn are_cut_off_together(together: u8, one: Name, other: Name) -> bool {
    one.0.max(other.0) < together
}

/// Returns whether the server's link is cut now.
pub(crate) fn is_cut_off(state: &State) -> bool {
    state.link().is_some_and(|link| link.is_cut)
}

/// Records which commands leaders accept while cut links keep them from hearing a majority, and whether the
/// entries of these commands are committed later. `committed` are the commits before this step.
pub(crate) fn record(
    cluster: &Cluster,
    cut_off: &mut CutOff,
    committed: &[Commit],
    step: &Step<'_, Cluster>,
) {
    let Some(after) = step.after else { return };
    let server = Name::of(step.actor);
    if is_cut_off(after) {
        cut_off.servers = cut_off.servers.with(server);
    } else if cut_off.servers.contains(server) {
        cut_off.servers = cut_off.servers.without(server);
        cut_off.latest.clear();
    }
    let Some(before) = step.before.filter(|_| after.is_leader()) else { return };
    // Returns whether the entry at `index` is committed for the first time now, although a leader of a later
    // term has already committed an entry of its own term.
    let is_late = |index: Index| {
        let Some(entry) = after.entry(index) else { return false };
        let is_known = |old: &Commit| (old.index, old.entry) == (index, entry);
        let is_later = |old: &Commit| old.entry.term == old.term && old.term > entry.term;
        !committed.iter().any(is_known) && committed.iter().any(is_later)
    };
    cut_off.revived |= committed_of(before, after, &cut_off.taken).any(is_late);
    cut_off.committed |= commits_own(before, after, &cut_off.latest);
    if let Cause::Message { message: Message::ClientCommand { .. }, .. } = step.cause
        && !hears_majority(cluster, cut_off.servers, server)
    {
        let new = after.entry(after.last_index()).map(|entry| (after.last_index(), entry));
        cut_off.taken.extend(new);
        cut_off.latest.extend(new);
    }
}

/// Returns whether `server` is connected to a majority of the cluster, itself included, while the links of the
/// servers in `cut` are cut.
fn hears_majority(cluster: &Cluster, cut: Servers, server: Name) -> bool {
    let Bounds { servers, together, .. } = cluster.bounds;
    let hears = |other: &Name| {
        let is_cut = cut.contains(server) || cut.contains(*other);
        *other == server || !is_cut || are_cut_off_together(together, server, *other)
    };
    (0..servers).map(Name).filter(hears).count() > usize::from(servers) / 2
}

/// Iterates over the indices of those entries in `taken` that the server has committed in this step.
fn committed_of<'a>(
    before: &State,
    after: &'a State,
    taken: &'a [(Index, Entry)],
) -> impl Iterator<Item = Index> + use<'a> {
    let is_taken =
        |index: &Index| after.entry(*index).is_some_and(|entry| taken.contains(&(*index, entry)));
    (before.commit_index + 1..=after.commit_index).filter(is_taken)
}

/// Returns whether a leader has committed, in this step, an entry in `taken` that it had appended itself.
/// Entries of other leaders do not count: this leader can have received them through a server that is connected
/// to both sides of the cut, and may then commit them.
fn commits_own(before: &State, after: &State, taken: &[(Index, Entry)]) -> bool {
    let term = Some(after.persistent.current_term);
    after.is_leader()
        && committed_of(before, after, taken).any(|index| after.term_at(index) == term)
}

/// Returns the record of what leaders did while they were cut off; `None` in scopes that need no such record.
fn cut_off(history: &History) -> Option<&CutOff> {
    Some(&history.parts.get()?.cut_off)
}

/// Returns the properties about servers that can be cut off from the others.
pub(crate) fn properties(bounds: &Bounds) -> Vec<Property<Cluster>> {
    // A single server is a majority by itself, and a cut link changes nothing for it.
    if bounds.cuts == 0 || bounds.servers == 1 {
        return Vec::new();
    }
    let mut properties = vec![
        Property::always(
            "a leader that is cut off commits nothing new",
            "while cut links separate a leader from the majority, it commits no command that it accepts (§5.3)",
            Condition::Aux(|_, history: &History| !cut_off(history).is_some_and(|c| c.committed)),
        ),
        Property::always(
            "what a deposed leader took is void",
            "once a later leader has committed an entry of its own term, entries that an earlier leader \
             accepted while it was cut off can no longer be committed (§5.4)",
            Condition::Aux(|_, history: &History| !cut_off(history).is_some_and(|c| c.revived)),
        ),
    ];
    if bounds.commands >= 1 {
        properties.push(Property::sometimes(
            "a leader that is cut off takes a command",
            "a leader that reaches no majority accepts a client's command",
            Condition::Aux(|_, history: &History| {
                cut_off(history).is_some_and(|c| !c.taken.is_empty())
            }),
        ));
    }
    properties
}

/// Explains a violation of a property of this file: names the server that committed the entry.
pub(crate) fn witness(property: &str, run: &Course<'_, Cluster>) -> Option<Witness> {
    match property {
        "a leader that is cut off commits nothing new" => {
            let latest = &cut_off(run.aux())?.latest;
            let is_so = |before: &State, after: &State| commits_own(before, after, latest);
            let (place, _, after) = run.change("committed while it was cut off", is_so)?;
            let index = after.commit_index;
            Some(
                Witness::of(place)
                    .say(format!(" committed up to index {index} while it was cut off")),
            )
        }
        "what a deposed leader took is void" => {
            let commits = &run.aux().committed;
            let taken = &cut_off(run.aux())?.taken;
            let is_taken = |commit: &&Commit| taken.contains(&(commit.index, commit.entry));
            let commit = commits.iter().find(is_taken)?;
            let text = format!("committed {}", entry(commit.entry));
            let place = run.made(&text, |state| state.aux.committed.contains(commit));
            Some(Witness::of(place).say(format!(
                " {text}, which a leader had accepted while it was cut off, although a later leader had \
                 already committed an entry of its own term"
            )))
        }
        _ => None,
    }
}
