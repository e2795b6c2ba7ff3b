//! Leads each reply to its own call, and never to a later one with the same request. A counter would do that too, but no
//! state would ever repeat.

use super::events::Ticket;
use crate::adapter::input::Call;
use crate::json::Json;

/// The tickets that concern one server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Tickets {
    /// Its calls that wait for replies, sorted by their content. Among equal calls, the oldest comes first.
    pub(super) open: Vec<Ticket>,
    /// Its calls that have ended while a reply could still come, sorted. These outlive a crash.
    void: Vec<Ticket>,
    /// The calls that it has to answer, sorted by the numbers that it knows them by.
    held: Vec<(u64, Ticket)>,
}

fn content(ticket: &Ticket) -> (usize, &Json) {
    (ticket.to, &ticket.request)
}

impl Tickets {
    pub(super) fn issue(&mut self, to: usize, request: Json) -> Ticket {
        let mut ticket = Ticket { to, request, copy: 0 };
        while self.open.contains(&ticket) || self.void.binary_search(&ticket).is_ok() {
            ticket.copy += 1;
        }
        let place = self.open.partition_point(|open| content(open) <= content(&ticket));
        self.open.insert(place, ticket.clone());
        ticket
    }

    /// Ends a call, and returns it as the adapter's layer knows it; `None` if it has ended before.
    pub(super) fn end(&mut self, ticket: &Ticket, may_get_reply: bool) -> Option<Call> {
        let index = self.open.iter().position(|open| open == ticket)?;
        let nth = self.open[..index].iter().filter(|open| content(open) == content(ticket)).count();
        let Ticket { to, request, .. } = self.open.remove(index);
        if may_get_reply {
            self.void.insert(self.void.partition_point(|void| void < ticket), ticket.clone());
        }
        Some(Call { to, request, nth })
    }

    pub(super) fn hold(&mut self, number: u64, ticket: Ticket) {
        self.held.push((number, ticket));
        self.held.sort();
    }

    pub(super) fn holds(&self, ticket: &Ticket) -> bool {
        self.held.iter().any(|(_, held)| held == ticket)
    }

    pub(super) fn release(&mut self, number: u64) -> Ticket {
        let index = self.held.iter().position(|(known, _)| *known == number);
        self.held.remove(index.expect("an answer with a reply to no call is refused")).1
    }

    pub(super) fn after_crash(&self) -> Tickets {
        let mut void = [&self.void[..], &self.open].concat();
        void.sort();
        Tickets { void, ..Tickets::default() }
    }
}
