//! Rules that depend on which servers hear each other. A server hears another one if it has received a message
//! from it during the last election timeout. While a server hears a leader, it does not vote for a candidate
//! (Ongaro 2014, 4.2.3), and a leader that does not hear a majority steps down (6.2). The first rule protects a
//! leader from servers that start needless elections, and the second one spares clients from waiting for a
//! leader that cannot commit. Neither rule is needed for safety.
//!
//! The model measures no time for these rules. An event says that a server has heard nothing for an election
//! timeout, and this event may happen at any time.

use checker::system::{Cause, Condition, Course, Property, Step, Witness};

use crate::protocols::raft::algorithm::{Handler, Server};
use crate::protocols::raft::ghost_history::{Contacts, Deposed, History, NotableEvent};
use crate::protocols::raft::state::{Contact, Message, Name, Servers, State, Timer};
use crate::protocols::raft::{Bounds, Cluster};

/// Returns whether the server has received a message from a leader of its term during the last election
/// timeout. A leader counts as hearing itself.
pub(crate) fn hears_leader(state: &State) -> bool {
    state.contact().is_some_and(|contact| contact.hears_leader || state.is_leader())
}

impl Server {
    /// Returns whether the server ignores a candidate of a later term, because it still hears a leader. Two
    /// kinds of candidates still get an answer: one that the leader has chosen as its successor, and one whose
    /// term is not later, which learns the current term from the answer.
    pub(crate) fn ignores_candidate(&self, state: &State, message: &Message) -> bool {
        let is_rival = match message {
            Message::RequestVote { term, .. } | Message::PreVote { term, .. } => {
                *term > state.persistent.current_term
            }
            _ => false,
        };
        self.parts.loyalty && is_rival && hears_leader(state)
    }
}

impl Handler<'_> {
    fn contact(&mut self) -> Option<&mut Contact> {
        self.state.parts.get_mut()?.contact.get_mut()
    }

    /// Records whether this server hears a leader of its term: whether a message from the leader has arrived
    /// during the last election timeout. Each such message restarts the timer `Silence`.
    pub(crate) fn ext_set_hears_leader(&mut self, hears_leader: bool) {
        if let Some(contact) = self.contact() {
            contact.hears_leader = hears_leader;
            self.set_or_cancel(Timer::Silence, hears_leader);
        }
    }

    /// Records that the follower `from` has answered this leader. [`Handler::check_quorum`] later counts these
    /// followers.
    pub(crate) fn ext_mark_answered(&mut self, from: Name) {
        let (leads, checks) = (self.state.is_leader(), self.server.parts.checks);
        if let Some(contact) = self.contact().filter(|_| leads && checks) {
            contact.answered = contact.answered.with(from);
        }
    }

    /// Handles the end of an election timeout at a leader. The leader steps down unless a majority has answered
    /// since the last check. If the leader has tried to hand over to a successor that has still not become
    /// leader, it gives up the transfer.
    pub(crate) fn check_quorum(&mut self) {
        let (me, checks) = (self.me, self.server.parts.checks);
        let Some(contact) = self.contact() else { return };
        contact.transferee = None;
        let answered = std::mem::take(&mut contact.answered);
        if checks && self.state.is_leader() && !self.is_majority(answered.with(me)) {
            self.become_follower();
        }
    }

    /// Starts the timer `Check` if the server has not needed it in its state `before`, and cancels `Check` and
    /// `Silence` if they can have no effect. A timer that already runs is not restarted, because it would never expire
    /// otherwise. Clears the fields of [`Contact`] that the server's present role does not use.
    pub(crate) fn update_contact_timers(&mut self, before: &State) {
        let (leads, checks) = (self.state.is_leader(), self.server.parts.checks);
        let Some(contact) = self.contact() else { return };
        if leads {
            contact.hears_leader = false;
        } else {
            (contact.answered, contact.transferee) = (Servers::default(), None);
        }
        if !contact.hears_leader {
            self.out.cancel_timer(Timer::Silence);
        }
        let hands_over =
            |state: &State| state.contact().is_some_and(|contact| contact.transferee.is_some());
        let needs_check = |state: &State| state.is_leader() && (checks || hands_over(state));
        let is_needed = needs_check(self.state);
        if !is_needed || !needs_check(before) {
            self.set_or_cancel(Timer::Check, is_needed);
        }
    }
}

/// Records from which leader each server still receives messages, and whether a leader is deposed although a
/// majority still receives its messages.
pub(crate) fn record(cluster: &Cluster, contacts: &mut Contacts, step: &Step<'_, Cluster>) {
    let server = Name::of(step.actor);
    let hears = |state: &&State| state.contact().is_some_and(|contact| contact.hears_leader);
    let heard = step.after.filter(hears).map_or(0, |state| state.persistent.current_term);
    let Some(known) = contacts.heard.get_mut(usize::from(server.0)) else { return };
    let old = std::mem::replace(known, heard);
    let (Some(before), Some(after)) = (step.before, step.after) else { return };
    let term = before.persistent.current_term;
    if after.persistent.current_term == term {
        return;
    }
    if old == term && term > 0 {
        contacts.left = contacts.left.with(server);
    }
    if before.is_leader() {
        // Servers that moved to a later term during this event heard the leader until then. Therefore they
        // count among the servers that hear it.
        let still = (0..).map(Name).zip(&contacts.heard).filter(|(_, heard)| **heard == term);
        let heard = still.map(|(name, _)| name).fold(contacts.left, Servers::with);
        let members = cluster.server().configuration(before);
        if let Cause::Message { from, .. } = step.cause
            && members.is_majority(heard.with(server), false)
        {
            let is_member = members.everybody().contains(Name::of(from));
            let by = if is_member { Deposed::ByMember } else { Deposed::ByRemoved };
            contacts.deposed = by.max(contacts.deposed);
        }
    }
}

/// Returns the properties about how a leader loses its role: another server deposes it, no majority answers it
/// any more, or it hands over to a successor.
pub(crate) fn properties(bounds: &Bounds) -> Vec<Property<Cluster>> {
    let is_whole = bounds.elections_end_in_event();
    let Bounds { prevote, loyalty, checks, transfers, .. } = *bounds;
    let can_be_deposed = bounds.terms >= 2 && bounds.initial_members() >= 3;
    let can_be_removed =
        can_be_deposed && bounds.can_change() && bounds.goal == 0 && bounds.initial_members() >= 4;
    let asked = [
        (
            is_whole && prevote == 1 && loyalty == 1 && transfers == 0,
            Property::always(
                "a leader that is heard stays",
                "no server deposes a leader while a majority still receives its messages (Ongaro 2014, 4.2.3 \
                 and 9.6)",
                Condition::Aux(|_, history: &History| deposed(history) == Deposed::No),
            ),
        ),
        (
            is_whole && prevote == 1 && loyalty == 0 && can_be_deposed,
            Property::sometimes(
                "a leader that is heard is deposed",
                "a candidate deposes a leader that a majority still hears, because pre-vote does not ask \
                 voters whether they hear a leader",
                Condition::Aux(|_, history: &History| deposed(history) != Deposed::No),
            ),
        ),
        (
            is_whole && prevote == 1 && loyalty == 0 && can_be_removed,
            Property::sometimes(
                "a removed server deposes the leader",
                "a removed server deposes a leader that a majority still hears, because the log of the \
                 removed server is still up to date (Ongaro 2014, 4.2.3)",
                Condition::Aux(|_, history: &History| deposed(history) == Deposed::ByRemoved),
            ),
        ),
        (
            checks == 1 && bounds.initial_members() >= 2,
            Property::sometimes(
                "a leader without a quorum steps down",
                "a leader steps down because no majority has answered it during an election timeout \
                 (Ongaro 2014, 6.2)",
                Condition::Aux(|_, history: &History| {
                    history.notable_event == Some(NotableEvent::LonelyLeaderStepsDown)
                }),
            ),
        ),
        (
            transfers > 0 && bounds.terms >= 2 && bounds.initial_members() >= 2,
            Property::sometimes(
                "a leader hands over",
                "a leader steps down in favour of the successor that it has chosen (Ongaro 2014, 3.10)",
                Condition::Aux(|_, history: &History| {
                    history.notable_event == Some(NotableEvent::HandedOver)
                }),
            ),
        ),
    ];
    asked.into_iter().filter(|(asked, _)| *asked).map(|(_, property)| property).collect()
}

/// Returns which kind of server has deposed a leader although a majority still received the leader's messages;
/// `Deposed::No` if none has.
fn deposed(history: &History) -> Deposed {
    let contacts = history.parts.get().and_then(|parts| parts.contacts.get());
    contacts.map_or(Deposed::No, |contacts| contacts.deposed)
}

/// Explains a violation of a property of this file: names the deposed leader and its term.
pub(crate) fn witness(property: &str, run: &Course<'_, Cluster>) -> Option<Witness> {
    if property != "a leader that is heard stays" {
        return None;
    }
    let is_deposed = |before: &State, after: &State| {
        before.is_leader() && after.persistent.current_term > before.persistent.current_term
    };
    let (place, before, _) = run.change("deposed", is_deposed)?;
    let term = before.persistent.current_term;
    Some(Witness::of(place).say(format!(
        " led term {term} and was deposed, although a majority still received its messages"
    )))
}
