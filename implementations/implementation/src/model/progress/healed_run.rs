//! One fair run without faults: all messages arrive, and the servers take turns at standing for election.

use std::collections::{BTreeSet, VecDeque};
use std::ops::Range;

use checker::fingerprint::Fingerprint;
use checker::system::{Envelope, Event, Protocol, Quiesce, Restless, System, SystemState};
use stateright::actor::Id;

use crate::adapter::input::{Input, Operation};
use crate::model::actor::RealServer;
use crate::model::events::{Message, Timer};
use crate::model::protocol::RealCode;
use crate::servers::node::Node;

/// Number of election timeouts that each server gets. The last ones come in a row, to get ahead of the others' terms.
const TIMEOUTS: [usize; 5] = [1, 1, 2, 2, 3];
/// Limit on the heartbeats after an election. Some leaders go back by one entry for each.
const MOST_HEARTBEATS: usize = 40;
/// Limit on the timeouts without any message that count as one, because a timer may be the tick of a clock.
const MOST_TICKS: usize = 32;
const MOST_STEPS: usize = 5_000;
/// Limit on the timeouts that come before a timer with a long duration is due.
const LONGEST_WAIT: usize = 256;
/// How often [`TIMEOUTS`] repeats for a goal, because servers that talk to random peers take many rounds.
const CYCLES: usize = 4;
/// A state counts up to 255 commands: those within the bounds, those that a report shows, and those that judge its end.
const MOST_COMMANDS: u8 = 80;
/// A state counts up to 255 losses, and as many copies of a message.
pub(super) const MOST_IN_FLIGHT: usize = 200;

/// The way in which a run has ended.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum End {
    Progress,
    /// A limit was reached.
    Undecided,
    Violation(&'static str),
    /// The servers answer each other without end.
    Storm,
    NoLeader,
    NothingNew,
    /// This server does not follow the progress of the others.
    Behind(usize),
    /// This goal of the adapter was never true.
    Unmet(&'static str),
}

impl From<Restless> for End {
    fn from(_: Restless) -> End {
        End::Storm
    }
}

pub(super) struct Taken {
    pub(super) event: Event<RealServer>,
    /// The state of the event's server after it.
    pub(super) node: Node,
}

/// An election timeout, a command, and heartbeats.
pub(super) struct Turn {
    pub(super) steps: Range<usize>,
    /// The first step of the last round of heartbeats.
    pub(super) last_beat: usize,
    pub(super) end: End,
    /// The [looks](crate::servers::node::Content::look) of all servers afterwards.
    pub(super) looks: Vec<Fingerprint>,
}

pub(super) struct HealedRun<'a> {
    system: &'a System<RealCode>,
    pub(super) state: SystemState<RealCode>,
    pub(super) steps: Vec<Taken>,
    pub(super) turns: Vec<Turn>,
    /// The progress that the servers have to exceed.
    pub(super) before: u64,
    /// The messages of an unordered network, in the order in which they were sent.
    in_flight: VecDeque<Envelope<Message>>,
    /// Each leader with the servers to which it has written unasked in this turn. The others may have been removed.
    followers: BTreeSet<(usize, usize)>,
    reconfigurations: Vec<&'static str>,
    deliveries: usize,
    /// The steps of the last round of heartbeats.
    beat: Range<usize>,
    beats: usize,
    /// The goals that were not true yet. While there are any, the run seeks them in place of progress, without commands.
    goals: Vec<&'static str>,
    /// The timers that were not due after the [longest wait](LONGEST_WAIT). The run does not wait for them again.
    pub(super) distant: Vec<Timer>,
    /// The number of steps before the first turn.
    pub(super) revived: usize,
}

impl<'a> HealedRun<'a> {
    pub(super) fn new(system: &'a System<RealCode>, state: SystemState<RealCode>) -> Self {
        let (steps, turns, in_flight, followers) = Default::default();
        HealedRun {
            system,
            state,
            steps,
            turns,
            before: 0,
            in_flight,
            followers,
            reconfigurations: Vec::new(),
            deliveries: 0,
            beat: 0..0,
            beats: 0,
            goals: Vec::new(),
            distant: Vec::new(),
            revived: 0,
        }
    }

    /// Restarts the servers that are down, and takes turns until there is progress.
    pub(super) fn run(&mut self) -> End {
        self.revive().and_then(|()| self.take_turns(1)).unwrap_or_else(|end| end)
    }

    /// Like [`HealedRun::run`], but ends once each of these goals has been true.
    pub(super) fn seek(&mut self, goals: &[&'static str]) -> End {
        // A token that goes round for ever is no obstacle to a goal.
        if let Err(end @ (End::Undecided | End::Violation(_))) = self.revive() {
            return end;
        }
        self.goals = goals.to_vec();
        self.judge_goals().and_then(|()| self.take_turns(CYCLES)).unwrap_or_else(|end| end)
    }

    pub(super) fn nodes(&self) -> impl Iterator<Item = &Node> {
        self.state.running().map(|(_, state)| &state.node)
    }

    /// Lets all servers run, and all messages arrive.
    fn revive(&mut self) -> Result<(), End> {
        for id in (0..self.state.locals.len()).map(Id::from) {
            if self.state.state_of(id).is_none() {
                self.take(Event::Restart(id))?;
            }
            self.finish_syncs(id, false)?;
        }
        self.in_flight = self.state.network.in_flight().into();
        self.deliver()
    }

    fn take_turns(&mut self, cycles: usize) -> Result<End, End> {
        let servers = self.state.locals.len();
        (self.before, self.revived) = (super::highest_progress(&self.state), self.steps.len());
        let candidates = TIMEOUTS
            .repeat(cycles)
            .into_iter()
            .flat_map(|times| (0..servers).flat_map(move |server| vec![Some(server); times]));
        let commands = self.state.spent.commands;
        for candidate in [None].into_iter().chain(candidates) {
            if self.steps.len() > MOST_STEPS || self.state.spent.commands - commands > MOST_COMMANDS
            {
                break;
            }
            self.turn(candidate)?;
            if self.is_at_rest() {
                break;
            }
        }
        let later = self.turns.get(servers + 1..).filter(|turns| turns.len() >= servers);
        let mut ends = later.ok_or(self.at_limit())?.iter().map(|turn| turn.end);
        Ok(ends.rfind(|end| *end != End::NoLeader).unwrap_or(End::NoLeader))
    }

    /// Returns the end of a run that has used up its steps. A goal that takes so long is suspicious.
    fn at_limit(&self) -> End {
        self.goals.first().map_or(End::Undecided, |goal| End::Unmet(goal))
    }

    /// Whether no dump has changed in a whole cycle of timeouts.
    fn is_at_rest(&self) -> bool {
        let cycle = TIMEOUTS.iter().sum::<usize>() * self.state.locals.len();
        let equal = self.turns.chunk_by(|one, other| one.looks == other.looks).next_back();
        equal.is_some_and(|turns| turns.len() > cycle) && self.nodes().all(|node| node.has_dump)
    }

    fn turn(&mut self, candidate: Option<usize>) -> Result<(), End> {
        let (first, servers) = (self.steps.len(), self.state.locals.len());
        if let Some(candidate) = candidate {
            self.fire(candidate, |timer| matches!(timer, Timer::Election(_)))?;
        }
        if self.is_thorough() {
            self.settle()?;
        }
        self.followers.clear();
        let leaders = self.nodes().filter(|node| node.shown.is_leading());
        let leader = leaders.max_by_key(|node| node.shown.term).map(|node| node.server);
        let lacks_leader = leader.is_none() && self.system.protocol().server.timers.has_leaders;
        // Without roles, the leader shows only in that it takes the command.
        let tries = if leader.is_some() || lacks_leader { 1 } else { servers };
        for server in (leader.or(candidate).unwrap_or(0)..).take(tries) {
            if !self.goals.is_empty() || self.command(server % servers)? {
                break;
            }
        }
        self.settle()?;
        let end = match self.standing() {
            End::NothingNew if lacks_leader => End::NoLeader,
            end => end,
        };
        let looks = self.nodes().map(|node| node.look).collect();
        self.turns.push(Turn {
            steps: first..self.steps.len(),
            last_beat: self.beat.start,
            end,
            looks,
        });
        Ok(())
    }

    /// Whether own events happen too. They wait for each server's first turn, because few servers need them.
    fn is_thorough(&self) -> bool {
        self.turns.len() > self.state.locals.len()
    }

    fn standing(&self) -> End {
        if let Some(goal) = self.goals.first() {
            return End::Unmet(goal);
        }
        let is_ahead = |node: &Node| node.shown.progress() > Some(self.before);
        // A removed leader may still write to other removed servers.
        let follows = |node: &Node| {
            self.nodes().any(|leader| {
                is_ahead(leader) && self.followers.contains(&(leader.server, node.server))
            })
        };
        let behind = self.nodes().find(|node| follows(node) && !is_ahead(node));
        match self.nodes().any(is_ahead) {
            true => behind.map_or(End::Progress, |node| End::Behind(node.server)),
            false => End::NothingNew,
        }
    }

    fn settle(&mut self) -> Result<(), End> {
        (self.beat, self.beats, self.deliveries) = (0..0, 0, 0);
        self.quiesce()
    }

    /// Gives a server the next command, after the reads that come before it. Returns whether anything shows.
    fn command(&mut self, server: usize) -> Result<bool, End> {
        loop {
            let number = self.state.spent.commands.saturating_add(1);
            let node = self.take(Event::Client { actor: server.into(), number })?;
            if let Some(Message::Command(Operation::ClientCommand { .. })) =
                self.system.protocol().command(number)
            {
                return Ok(!node.is_silent);
            }
        }
    }

    fn timers(&self, server: usize) -> &[Timer] {
        self.state.locals[server].running.as_ref().map_or(&[], |up| &up.timers)
    }

    /// Fires the wanted timers of a server, and delivers what follows from each.
    fn fire(&mut self, server: usize, is_wanted: impl Fn(&Timer) -> bool) -> Result<(), End> {
        let mut wanted = self.timers(server).to_vec();
        wanted.retain(is_wanted);
        for timer in wanted {
            if self.is_reconfiguration(server, &timer) || self.may_get_reply(&timer) {
                continue;
            }
            for _ in 0..MOST_TICKS {
                if !self.wait_for(server, &timer)? {
                    break;
                }
                let node =
                    self.take(Event::Timeout { actor: server.into(), timer: timer.clone() })?;
                let may_tick = match timer {
                    Timer::Election(_) => node.sent().is_empty(),
                    Timer::Heartbeat(_) => node.is_silent && node.shown.is_leader != Some(false),
                    _ => false,
                };
                // A dump may hide a clock, but not for ever.
                if !may_tick || node.has_dump && node.is_idle && self.is_thorough() {
                    break;
                }
            }
            self.deliveries = 0;
            self.deliver()?;
        }
        Ok(())
    }

    /// Fires the timers that expire before this one, and returns whether it can fire then. It cannot if it is
    /// cancelled, or started again, as an election timer by a heartbeat.
    fn wait_for(&mut self, server: usize, timer: &Timer) -> Result<bool, End> {
        for _ in 0..LONGEST_WAIT {
            let is_set = self.timers(server).contains(timer);
            if !is_set || self.system.protocol().is_due(&self.state.aux, server.into(), timer) {
                return Ok(is_set);
            } else if self.distant.contains(timer) {
                return Ok(false);
            }
            let first = self.steps.len();
            self.take(
                self.most_urgent().filter(|_| first < 2 * MOST_STEPS).ok_or(self.at_limit())?,
            )?;
            self.deliveries = 0;
            self.deliver()?;
            let mut own = self.steps[first..].iter().filter(|step| step.node.server == server);
            if own.any(|step| timer.listed().is_some_and(|timer| step.node.has_started(timer))) {
                return Ok(false);
            }
        }
        self.distant.push(timer.clone());
        Ok(false)
    }

    fn most_urgent(&self) -> Option<Event<RealServer>> {
        let (server, listed) = self.state.aux.clocks.as_ref()?.most_urgent()?;
        let timer = self.timers(server).iter().find(|timer| timer.listed() == Some(listed))?;
        Some(Event::Timeout { actor: server.into(), timer: timer.clone() })
    }

    /// Whether this is the timeout of a call on which its callee may still work. Such calls time out so seldom that all
    /// timers fire in between.
    fn may_get_reply(&self, timer: &Timer) -> bool {
        let Timer::CallTimeout { ticket } = timer else { return false };
        let callee = self.state.state_of(ticket.to.into());
        let is_overdue =
            self.beats == 0 && (self.turns.len() + 1).is_multiple_of(4 * self.state.locals.len());
        !is_overdue && callee.is_some_and(|callee| callee.tickets.holds(ticket))
    }

    /// Whether an own event makes a leader propose other voters. No cluster may rely on its operator for progress.
    fn is_reconfiguration(&mut self, server: usize, timer: &Timer) -> bool {
        let Timer::Event(event) = timer else { return false };
        let end = |node: &Node| {
            node.shown.log.as_ref().map(|log| log.snapshot_index + log.entries.len() as u64)
        };
        if !self.reconfigurations.contains(event)
            && let Some(node) = self.state.state_of(server.into())
            && node.shown.is_leading()
            && !node.shown.voters.is_empty()
            && let Some(after) = self.system.protocol().server.next(node, &Input::Own(event))
            && end(&after.node) > end(node)
        {
            self.reconfigurations.push(event);
        }
        self.reconfigurations.contains(event)
    }

    /// Takes a whole step, and returns the new state of its server.
    fn take(&mut self, event: Event<RealServer>) -> Result<Node, End> {
        let (server, is_unasked) = (event.actor(), !matches!(event, Event::Deliver(_)));
        let node = self.execute(event, is_unasked)?;
        self.finish_syncs(server, is_unasked)?;
        self.judge_goals()?;
        Ok(node)
    }

    fn finish_syncs(&mut self, actor: Id, is_unasked: bool) -> Result<(), End> {
        while let Some(pause) = self.state.state_of(actor).and_then(|state| state.pause.as_ref()) {
            self.execute(
                Event::Timeout { actor, timer: Timer::Sync { of: pause.sync.clone() } },
                is_unasked,
            )?;
        }
        Ok(())
    }

    fn execute(&mut self, event: Event<RealServer>, is_unasked: bool) -> Result<Node, End> {
        let next = self.system.transition(&self.state, &event).ok_or(End::Undecided)?;
        self.state = next.state;
        let node = self.state.state_of(event.actor()).ok_or(End::Undecided)?.settled().clone();
        let replicates = node.shown.is_leading() && node.shown.commit_index.is_some() && is_unasked;
        for sent in next.sent.into_iter().filter(|sent| sent.arrives.is_none()) {
            self.followers.extend(replicates.then_some((node.server, sent.envelope.to.into())));
            self.in_flight.push_back(sent.envelope);
        }
        self.steps.push(Taken { event, node: node.clone() });
        let (code, ghost) = (self.system.protocol(), &self.state.aux);
        let denied =
            code.invariants.across_servers.iter().filter(|name| code.is_denied(name, ghost));
        ghost
            .violations
            .keys()
            .chain(denied)
            .next()
            .map_or(Ok(node), |name| Err(End::Violation(name)))
    }

    /// Ends the run if the last of its goals is true.
    fn judge_goals(&mut self) -> Result<(), End> {
        if self.goals.is_empty() {
            return Ok(());
        }
        let (code, states) =
            (self.system.protocol(), self.nodes().map(|node| Some(node.shown.whole().clone())));
        let verdicts = code
            .server
            .answered(code.servers().judge(&Vec::from_iter(states)))
            .ok_or(End::Undecided)?;
        self.goals.retain(|goal| verdicts.denies(goal));
        if self.goals.is_empty() { Err(End::Progress) } else { Ok(()) }
    }
}

impl Quiesce for HealedRun<'_> {
    type Error = End;

    const MOST_TURNS: usize = MOST_HEARTBEATS;
    const MOST_DELIVERIES: usize = 2_000;

    fn deliveries(&mut self) -> &mut usize {
        &mut self.deliveries
    }

    fn deliver_next(&mut self) -> Result<usize, End> {
        let mut next = Vec::from(std::mem::take(&mut self.in_flight));
        if self.system.protocol().bounds.is_ordered() {
            next = self.state.network.deliverable();
        }
        for envelope in &next {
            // The network has removed a reply whose call has ended.
            if matches!(envelope.message, Message::Reply { .. })
                && !self.state.network.deliverable().contains(envelope)
            {
                continue;
            }
            self.take(Event::Deliver(envelope.clone()))?;
            let copies = self.in_flight.iter().filter(|one| Some(*one) == self.in_flight.back());
            if copies.count() > MOST_IN_FLIGHT / 2 {
                return Err(End::Storm);
            }
        }
        Ok(next.len())
    }

    /// Fires all timers but those of elections. Nothing has changed if the same events follow twice.
    fn take_turn(&mut self) -> Result<bool, End> {
        let (first, is_thorough) = (self.steps.len(), self.is_thorough());
        for server in 0..self.state.locals.len() {
            self.fire(server, |timer| {
                matches!(timer, Timer::Heartbeat(_) | Timer::CallTimeout { .. })
                    || is_thorough && matches!(timer, Timer::Event(_))
            })?;
        }
        if self.standing() == End::Progress {
            return Err(End::Progress);
        }
        let last = std::mem::replace(&mut self.beat, first..self.steps.len());
        let seen = |steps: Range<usize>| {
            self.steps[steps].iter().map(|step| (&step.event, &step.node.shown.state))
        };
        let repeats = seen(last).eq(seen(self.beat.clone()));
        self.beats += 1;
        Ok(!repeats && self.beats < MOST_HEARTBEATS)
    }
}
