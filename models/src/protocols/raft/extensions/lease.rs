//! Reads by lease (Ongaro 2014, 6.4.1). A server that confirms that a leader still leads promises to vote for
//! no other candidate until one election timeout has passed. While a majority is bound by this promise, nobody
//! else can be elected, and the leader may answer reads without asking the others whether it still leads. This
//! time is the leader's lease.
//!
//! Each server measures this time by its own clock. The clocks need not show the same time, but they have to run at
//! almost the same rate. In the model, all clocks begin at 0, and the bound `drift` limits how far one can get ahead
//! of another. During an interval, one clock can therefore advance by twice the drift more than another: it is behind
//! by the drift at first, and ahead by the drift in the end. A lease is shorter than an election timeout by this
//! difference. If the lease were one tick longer, the scope `lease` would have a counterexample.
//!
//! Three events need care, because servers then vote before an election timeout has passed:
//!
//! - *A server restarts.* The server has forgotten its promise, and votes for nobody until the promise would have
//!   ended.
//! - *A leader hands over.* Its successor gets votes in spite of all promises. Therefore the leader gives up its lease
//!   first. The leader takes no new one in this term, because the successor may receive the message late, and stand for
//!   election at any later time.
//! - *The members change.* New members have promised nothing. Therefore the leader gives up its lease when it appends a
//!   new configuration, and takes the next one only after a majority has confirmed again that it leads.

use crate::protocols::raft::Cluster;
use crate::protocols::raft::algorithm::{Handler, Server};
use crate::protocols::raft::bugs::SeededBug;
use crate::protocols::raft::state::{Clock, Name, Persistent, State};
use crate::protocols::shared::{Optional, Stable};

/// The length of an election timeout, in ticks.
pub(crate) const ELECTION_TIMEOUT: u8 = 3;

/// Returns the time on the server's clock, in ticks; 0 if the scope has no clocks.
pub(crate) fn now(state: &State) -> u8 {
    state.clock().map_or(0, |clock| clock.now)
}

/// Returns the name of the bound `drift` if the clocks of these servers differ by more than the bound allows,
/// otherwise `None`. The search does not explore the successors of a state that exceeds a bound.
pub(crate) fn exceeded_drift(cluster: &Cluster, servers: &[&State]) -> Option<&'static str> {
    let clocks = || servers.iter().map(|state| now(state));
    let apart = clocks().max()? - clocks().min()?;
    (apart > cluster.bounds.drift).then_some("drift")
}

/// Returns whether the server is still bound by its promise to a leader. Until the promise ends, the server
/// neither votes nor stands for election (4.2.3).
pub(crate) fn is_bound(state: &State) -> bool {
    state.clock().is_some_and(|clock| clock.now < clock.bound_until)
}

/// Returns whether a leader may answer reads without asking other servers.
pub(crate) fn has_lease(state: &State) -> bool {
    state.clock().is_some_and(|clock| clock.now < clock.lease_until && clock.successor.is_absent())
}

impl Server {
    /// Creates the clock of a server that starts with `stored` on its disk. If the server has run before, it may have
    /// forgotten a promise to a leader. Therefore it behaves as if it had just made one.
    pub(crate) fn started_clock(&self, stored: &Persistent) -> Clock {
        let now = stored.clock.get().copied().unwrap_or_default();
        let has_run = stored.current_term > 0 && !self.has(SeededBug::PromiseLostByRestart);
        let bound_until = if has_run { now + ELECTION_TIMEOUT } else { 0 };
        Clock { now, bound_until, ..Clock::default() }
    }
}

impl Handler<'_> {
    fn clock(&mut self) -> Option<&mut Clock> {
        self.state.parts.get_mut()?.clock.as_mut()
    }

    /// Advances the server's clock by one tick. The clock of the machine shows the same time. Unlike other data, this
    /// time is never lost in a crash, and no disk has to write it.
    pub(crate) fn tick(&mut self) {
        let Some(clock) = self.clock() else { return };
        clock.now += 1;
        let time = Optional::when(self.server.parts.crashes, || now(self.state));
        self.state.persistent.clock = time.clone();
        if let Some(disk) = self.state.parts.get_mut().and_then(|parts| parts.disk.as_mut()) {
            disk.written.clock = time;
            self.out.save(self.server.saved(&disk.written));
        }
    }

    /// Begins or extends this server's promise to the leader whose message has just arrived: the server will
    /// vote for no other candidate until one election timeout has passed.
    pub(crate) fn promise(&mut self) {
        if let Some(clock) = self.clock() {
            clock.bound_until = clock.now + ELECTION_TIMEOUT;
        }
    }

    /// Begins or extends the leader's lease, after a majority has confirmed that it still leads. `asked_at`
    /// is the tick of the leader's clock at which it asked the other servers. The lease counts from that
    /// tick, because their promises cannot have begun earlier.
    pub(crate) fn take_lease(&mut self, asked_at: u8) {
        let drift =
            if self.has(SeededBug::LeaseOutlivesDrift) { 0 } else { self.server.parts.drift };
        let length = ELECTION_TIMEOUT.saturating_sub(2 * drift);
        if let Some(clock) = self.clock() {
            clock.lease_until = clock.lease_until.max(asked_at + length);
        }
    }

    /// Gives up the lease until the term ends, because this leader tells `successor` to stand for election.
    pub(crate) fn give_up_lease(&mut self, successor: Name) {
        if let Some(clock) = self.clock() {
            clock.successor = Optional::when(true, || successor);
        }
    }

    /// Ends the lease until a majority confirms again that this server leads, because the members change.
    pub(crate) fn ext_interrupt_lease(&mut self) {
        if let Some(clock) = self.clock() {
            clock.lease_until = 0;
        }
    }

    /// Ends the lease, because the server does not lead any more.
    pub(crate) fn end_lease(&mut self) {
        if let Some(clock) = self.clock() {
            (clock.lease_until, clock.successor) = (0, Optional::default());
        }
    }
}
