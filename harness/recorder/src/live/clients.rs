//! The clients of a cluster whose nodes are processes. Each client is a thread, and opens its own connections
//! to the nodes, which are called sessions.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use super::failover::Failover;
use super::fault_injection::FaultyNodes;
use super::{Clock, Server, Session, Setup};
use crate::fault_schedule::moment;
use crate::final_reads::{self, Reader};
use crate::journal::Called;
use crate::streams;
use crate::workload::{Role, Workload, stream};
use crate::{Call, Error, Fault, Outcome, Output, Plan, Request, RequestError, Sessions};

/// Time that a client waits before it tries again to open a session.
const SESSION_RETRY_WAIT: Duration = Duration::from_millis(20);

/// The open sessions of a client: at most one for each node.
type Open = Vec<Option<Box<dyn Session>>>;

/// A client, with everything that it needs to call operations and to record their outcomes.
pub(crate) struct Client<'a> {
    pub(crate) number: usize,
    pub(crate) server: &'a dyn Server,
    pub(crate) plan: &'a Plan,
    pub(crate) output: &'a Output,
    pub(crate) clock: Clock,
    pub(crate) faulty_nodes: &'a FaultyNodes,
    pub(crate) setup: &'a Setup,
    /// For each node, a session that a client has left for the final reads.
    pub(crate) left: &'a Mutex<BTreeMap<usize, Box<dyn Session>>>,
}

impl Client<'_> {
    fn role(&self) -> Role {
        match self.plan.sessions {
            Sessions::Split if self.number % 3 == 2 => Role::Writes,
            Sessions::Split => Role::Reads,
            _ => Role::Both,
        }
    }

    fn workload(&self) -> Workload {
        let Plan { object, clients, rate, seed, .. } = *self.plan;
        let mut workload = Workload::new(object, self.role(), (self.number, clients), rate, seed);
        workload.has_cas = self.server.has_cas();
        if let Some(variation) = &self.plan.variation {
            workload.reads_in_ten = variation.reads_in_ten;
        } else if *self.plan.reads == crate::ReadMode::FINAL {
            workload.reads_in_ten = 0;
        }
        workload
    }

    /// Returns the node that this client prefers for its next operation. The option `--sessions` decides
    /// whether this is always the same node, any random node, or a random node without a fault.
    fn choose(&self, random: &mut fastrand::Rng) -> usize {
        let nodes = self.plan.nodes;
        match self.plan.sessions {
            Sessions::Pinned => self.number % nodes,
            Sessions::Roaming => random.usize(..nodes),
            Sessions::Split if self.role() == Role::Writes => {
                let well: Vec<usize> =
                    (0..nodes).filter(|node| !self.faulty_nodes.contains(*node)).collect();
                well.get(random.usize(..well.len().max(1))).copied().unwrap_or(0)
            }
            Sessions::Split => (self.number / 3 * 2 + self.number % 3) % nodes,
        }
    }

    /// Calls operations until the time is over or the recording is stopped.
    ///
    /// # Errors
    /// An operation had a fatal error.
    pub(crate) fn run(&self) -> Result<(), Error> {
        let Client { plan, output, clock, .. } = self;
        let mut workload = self.workload();
        let mut failover =
            Failover::new(plan.nodes, stream(plan.seed, streams::FAILOVER + self.number as u64));
        let mut random = stream(plan.seed, streams::CLIENTS + self.number as u64);
        let mut open: Open = (0..plan.nodes).map(|_| None).collect();
        let mut process = output.journal.process();
        let interval = 1_000_000_000 * plan.clients as u64 / u64::from(plan.rate);
        let end = plan.duration.as_nanos() as u64;
        // Deletions leave tombstones, which compaction and watches have to handle.
        let deletes = self.server.store().is_some()
            && (!plan.watchers.is_empty() || plan.may_have(Fault::Compact));
        let mut next = random.u64(0..=interval);
        // Computing takes no virtual time, so operations overlap only if they begin together.
        let tick = if output.environment.has_virtual_time() { interval } else { 1 };
        while self.wait(next.next_multiple_of(tick).min(end), &mut open) && clock.now() < end {
            let earliest = clock.now() / tick * tick;
            next = (next + interval / 2 + random.u64(0..=interval)).max(earliest);
            let preferred = self.choose(&mut random);
            let mut request = workload.next(plan.transactions, clock.now());
            if matches!(request.call, Call::Write(_)) && deletes && random.u8(..3) == 0 {
                request.call = Call::Delete;
            }
            let own = self.server.route(&request, preferred, plan);
            let node = failover.choose(&request, own);
            let answer = self.call(process, node, request, &mut open[node]);
            if plan.clients_move {
                failover.learn(&request, [own, node], answer.as_ref().err());
                let served =
                    open[node].as_ref().and_then(|one| one.redirected_to()).unwrap_or(node);
                if served != own && answer.is_ok() && !request.call.is_read() {
                    output.progress.note_writer(served);
                }
            }
            match answer {
                Ok(reply) => workload.learn(&request, &reply),
                Err(RequestError::Refused(_)) if open[node].is_some() => {}
                Err(RequestError::Refused(_)) => {
                    next = next.max(clock.now() + SESSION_RETRY_WAIT.as_nanos() as u64);
                }
                Err(RequestError::UnknownOutcome(_)) => {
                    open[node] = None;
                    process = output.journal.process();
                }
                Err(error @ RequestError::Fatal(_)) => {
                    return Err(self.setup.failure(std::iter::once(node), &error));
                }
            }
        }
        open.into_iter().enumerate().for_each(|(node, session)| self.leave(node, session));
        Ok(())
    }

    fn leave(&self, node: usize, session: Option<Box<dyn Session>>) {
        if let Some(session) = session.filter(|_| self.server.reuses_sessions()) {
            // Closing the replaced session can take time, so it happens outside of the lock.
            drop(self.left.lock().map(|mut left| left.insert(node, session)));
        }
    }

    /// Does the final reads at the node with the number of this client.
    pub(super) fn read_finally(
        &self,
        recovered: u64,
        is_needless: &AtomicBool,
    ) -> Result<(), String> {
        self.at_own_node(is_needless, |reader| {
            final_reads::read_all(reader, self.plan, self.output, recovered)
        })
    }

    /// Tries one write at that node.
    pub(super) fn write_finally(&self, write: Request) -> Result<(), String> {
        self.at_own_node(&AtomicBool::new(false), |reader| reader.attempt(write).map(drop))
    }

    fn at_own_node<T>(
        &self,
        is_needless: &AtomicBool,
        work: impl FnOnce(&mut dyn Reader) -> T,
    ) -> T {
        let session = self.left.lock().ok().and_then(|mut left| left.remove(&self.number));
        let process = self.output.journal.process();
        let mut reader = FinalReader { client: self, process, session, is_needless };
        let result = work(&mut reader);
        self.leave(self.number, reader.session);
        result
    }

    /// Calls an operation and writes its outcome. Opens a session first if there is none.
    fn call(
        &self,
        process: u32,
        node: usize,
        request: Request,
        session: &mut Option<Box<dyn Session>>,
    ) -> Result<Outcome, RequestError> {
        let Client { output: Output { journal, progress, passwords, .. }, clock, .. } = self;
        let mut called = Called { process, node, request, at: clock.now(), revision: None };
        let session = match session {
            Some(session) => session,
            None => match self.server.session(node, self.setup, self.plan) {
                Ok(opened) => session.insert(opened),
                // The session could not be opened, so the request was never sent and has no effect.
                Err(error) => {
                    let why = passwords.masked(&error.into_text());
                    journal.refused(&called, clock.now(), &why, progress);
                    return Err(RequestError::Refused(why));
                }
            },
        };
        called.at = clock.now();
        journal.called(&called);
        let answer = session.call(&request);
        let end = clock.now();
        called.node = session.redirected_to().unwrap_or(node);
        called.revision = session.revision();
        let answer = answer.map_err(|error| error.reworded(|why| passwords.masked(&why)));
        match &answer {
            Ok(reply) => journal.returned(&called, end, reply, progress),
            Err(RequestError::Refused(why)) => journal.refused(&called, end, why, progress),
            Err(RequestError::UnknownOutcome(why) | RequestError::Fatal(why)) => {
                journal.returned(&called, end, &Outcome::Unknown(why.clone()), progress);
            }
        }
        answer
    }

    /// Waits until the time `until`, and keeps the sessions alive meanwhile. Returns `false` if the
    /// recording was stopped.
    fn wait(&self, until: u64, open: &mut Open) -> bool {
        loop {
            let left = until.saturating_sub(self.clock.now());
            std::thread::sleep(
                Duration::from_nanos(left).min(self.output.environment.poll_interval(50)),
            );
            self.keep_alive(open);
            if self.output.progress.is_stopped() {
                return false;
            }
            if self.clock.now() >= until {
                return true;
            }
        }
    }

    /// Keeps the open sessions alive, and drops those that have ended. The next request to the node of a
    /// dropped session opens a new one.
    fn keep_alive(&self, open: &mut Open) {
        for (node, session) in open.iter_mut().enumerate() {
            let Some(Err(why)) = session.as_mut().map(|session| session.keep_alive()) else {
                continue;
            };
            *session = None;
            // Reports the end of a session only if its node has no fault. Nodes with a fault are expected to
            // lose their sessions.
            if !self.faulty_nodes.contains(node) {
                let (at, client) = (moment(self.clock.now()), self.number + 1);
                let node = Plan::node_name(node);
                let what = format!("{at}  the session of client {client} with {node} ended: {why}");
                self.output.progress.report(self.output.passwords.masked(&what));
            }
        }
    }
}

/// A client during the final reads, which stays at one node.
struct FinalReader<'a> {
    client: &'a Client<'a>,
    process: u32,
    session: Option<Box<dyn Session>>,
    is_needless: &'a AtomicBool,
}

impl FinalReader<'_> {
    fn call(&mut self, request: Request) -> Result<Outcome, RequestError> {
        let Client { number, server, plan, setup, .. } = *self.client;
        let node =
            if request.call.is_read() { number } else { server.route(&request, number, plan) };
        if self.session.is_none() {
            self.session = Some(server.final_session(node, setup, plan)?);
        }
        self.client.call(self.process, node, request, &mut self.session)
    }
}

impl Reader for FinalReader<'_> {
    fn now(&self) -> u64 {
        self.client.clock.now()
    }

    fn is_needless(&self) -> bool {
        self.is_needless.load(Ordering::Relaxed)
    }

    fn attempt(&mut self, request: Request) -> Result<Outcome, String> {
        self.call(request).map_err(|error| {
            let Output { journal, passwords, .. } = self.client.output;
            let keeps =
                matches!(error, RequestError::Refused(_)) && self.client.server.reuses_sessions();
            if !keeps && self.session.take().is_some() {
                self.process = journal.process();
            }
            // A search waits for minutes, so it asks ever more rarely.
            let overtime =
                Duration::from_nanos(self.now()).saturating_sub(self.client.plan.duration);
            let pause =
                if self.client.plan.variation.is_some() { overtime / 10 } else { Duration::ZERO };
            std::thread::sleep(pause.max(10 * SESSION_RETRY_WAIT));
            passwords.masked(&error.into_text())
        })
    }
}
