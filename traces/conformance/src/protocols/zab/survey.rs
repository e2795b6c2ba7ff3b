//! Facts about all lines together, which are needed before the first line is judged: where the logs begin, who leads
//! each epoch, and which histories the servers will show.

use std::collections::BTreeMap;

use super::line::{Epoch, Event, Line, Message, Standing, Zxid};
use crate::cluster::servers::{Names, Server};

/// Facts about the logs of an ensemble.
#[derive(Default)]
pub(crate) struct Survey {
    pub(super) servers: Vec<ServerSurvey>,
    pub(super) epochs: BTreeMap<Epoch, EpochSurvey>,
    latest: Epoch,
    /// The last epoch whose beginning the logs do not show.
    pub(super) believed: Option<Epoch>,
    /// Whether the voters change, so that all epochs are believed.
    pub(super) is_reconfigured: bool,
}

/// Facts about one epoch.
#[derive(Clone, Copy, Default)]
pub(super) struct EpochSurvey {
    /// The server that says that it is established.
    pub leader: Option<Server>,
    /// The transaction before the first one of the epoch.
    pub before: Option<Zxid>,
    /// The highest counter in any line.
    pub counter: u64,
}

/// Facts about the log of one server.
#[derive(Clone, Default)]
pub(super) struct ServerSurvey {
    pub lines: u64,
    /// Whether the server reports its acceptedEpoch, so that it takes no step of an election unseen.
    pub shows_promises: bool,
    pub shows_proposals: bool,
    /// Whether the server reports its currentEpoch together with its last transaction.
    pub shows_history: bool,
    /// Whether the log is that of its disk, and has every transaction that the server has stored.
    pub is_disk: bool,
    /// The elections and starts, by their positions among the lines, with the last transaction and the currentEpoch.
    pub elections: Vec<(u64, (Zxid, Option<Epoch>))>,
    /// The epoch in which the log begins, if the server is not new then.
    first: Option<Option<Epoch>>,
}

impl Survey {
    pub(super) fn add(&mut self, server: Server, line: &Line) {
        if self.servers.len() <= usize::from(server) {
            self.servers.resize(usize::from(server) + 1, ServerSurvey::default());
        }
        let own = &mut self.servers[usize::from(server)];
        let is_new = match line.event {
            Event::Stored(before) => before == Some(Zxid::default()),
            _ => {
                line.epoch() == 0
                    || line.seen.accepted == Some(1)
                        && line.seen.current.is_none_or(|current| current == 0)
            }
        };
        if line.epoch() > 0 || line.seen.last.is_some() || line.seen.current.is_some() {
            own.first.get_or_insert((!is_new).then(|| line.epoch()));
        }
        let shown = line.seen.last.filter(|_| matches!(line.event, Event::Election | Event::Start));
        own.elections.extend(shown.map(|last| (own.lines, (last, line.seen.current))));
        own.lines += 1;
        self.is_reconfigured |= line.event == Event::Reconfigured;
        own.shows_promises |= line.seen.accepted.is_some();
        own.shows_history |= line.seen.current.is_some() && line.seen.last.is_some();
        self.latest = self.latest.max(line.epoch());
        own.shows_proposals |= line.in_memory().is_some();
        own.is_disk |= matches!(line.event, Event::Stored(_));
        let named = match line.event {
            Event::Snapshot(zxid)
            | Event::Send(_, Message::Ack(zxid))
            | Event::Receive(_, Message::Propose(zxid)) => Some(zxid),
            _ => line.in_memory(),
        };
        for zxid in [named, line.seen.last, line.delivered()].into_iter().flatten() {
            let epoch = self.epochs.entry(zxid.epoch).or_default();
            epoch.counter = epoch.counter.max(zxid.counter);
        }
        if let (Event::Stored(Some(before)), Some(Zxid { epoch, counter: 1 })) =
            (line.event, line.seen.last)
        {
            // Takes the lowest one, because a server that fails to truncate its history has a higher one.
            let known = &mut self.epochs.entry(epoch).or_default().before;
            *known = Some(known.map_or(before, |known| known.min(before)));
        }
        if line.seen.role == Some(Standing::Established) {
            self.epochs.entry(line.epoch()).or_default().leader.get_or_insert(server);
        }
    }

    pub(super) fn conclude(&mut self, names: &Names) {
        self.servers.resize(names.all().len(), ServerSurvey::default());
        self.believed = self.servers.iter().filter_map(|server| server.first.flatten()).max();
        if self.is_reconfigured {
            self.believed = Some(self.latest);
        }
    }

    pub(super) fn epoch(&self, epoch: Epoch) -> EpochSurvey {
        self.epochs.get(&epoch).copied().unwrap_or_default()
    }
}
