//! Transfer of leadership (Ongaro 2014, 3.10): a leader stops accepting commands, brings its successor up to
//! date, and tells it to stand for election at once. Voters answer the successor even if they still receive
//! messages from the old leader.

use crate::protocols::raft::algorithm::Handler;
use crate::protocols::raft::bugs::SeededBug;
use crate::protocols::raft::state::{Message, Name, Role, Term, Timer};

impl Handler<'_> {
    /// Returns whether a leader refuses new commands. A leader does so while it hands over to a successor, and
    /// after it has been removed from the cluster that it still leads.
    pub(crate) fn ext_refuses_commands(&self) -> bool {
        self.transferee().is_some()
            || self.server.ext_configures_when_applied()
                && !self.ext_members().everybody().contains(self.me)
    }

    /// Returns the successor to which this leader is handing over, if any.
    pub(crate) fn transferee(&self) -> Option<Name> {
        self.state.contact()?.transferee
    }

    /// Returns whether this leader can now start to hand over its leadership to the server `to`.
    pub(crate) fn may_transfer(&self, to: Name) -> bool {
        self.state.is_leader()
            && self.transferee().is_none()
            && to != self.me
            && self.ext_members().electors().contains(to)
    }

    /// Sets a timer for each server to which this leader could hand over now, and cancels all others.
    pub(crate) fn update_transfer_timers(&mut self) {
        if !self.server.parts.transfers {
            return;
        }
        for to in (0..self.server.cluster).map(Name) {
            self.set_or_cancel(Timer::Transfer(to), self.may_transfer(to));
        }
    }

    /// Starts to hand over the leadership to the server `to`, as an operator has asked.
    pub(crate) fn transfer(&mut self, to: Name) {
        if !self.may_transfer(to) {
            return;
        }
        if let Some(contact) = self.state.parts.get_mut().and_then(|a| a.contact.get_mut()) {
            contact.transferee = Some(to);
        }
        self.ext_hand_over(to);
    }

    /// Continues a transfer of leadership if `to` is the chosen successor. If the successor's log is complete,
    /// tells the successor to stand for election; otherwise sends the entries that are missing there.
    pub(crate) fn ext_hand_over(&mut self, to: Name) {
        let Role::Leader { match_index, .. } = &self.state.role else { return };
        if self.transferee() != Some(to) {
            return;
        }
        if match_index[usize::from(to.0)] < self.state.last_index() {
            return self.send_entries(to, true);
        }
        if !self.has(SeededBug::LeaseKeptInTransfer) {
            self.give_up_lease(to);
        }
        self.send(to, Message::TimeoutNow { term: self.term() });
    }

    /// Stands for election at once, because the leader has chosen this server as its successor.
    pub(crate) fn time_out_now(&mut self, term: Term) {
        let may_lead = self.server.may_lead(self.me, self.state);
        if term == self.term() && !self.state.is_leader() && may_lead {
            self.start_election(true);
        }
    }
}
