//! Tries whether real servers make progress once the faults are healed. A failure is only a suspicion: their timers have
//! no known lengths, and equal answers do not prove equal states.

use std::collections::{BTreeSet, VecDeque};

use checker::fingerprint::{Fingerprint, fingerprint};
use checker::system::{Protocol, SystemState};

use super::actor::RealServer;
use crate::adapter::input::{Input, Operation, name};
use crate::json::Json;
use crate::servers::node::{Node, Status};

/// Number of election timeouts that each server gets. The last ones come in a row, to get ahead of the others' terms.
const TURNS: [usize; 5] = [1, 1, 2, 2, 3];
/// Limit on the heartbeats after an election. Some leaders go back by one entry for each.
const MOST_HEARTBEATS: usize = 40;
/// Limit on the timeouts without any message that count as one, because a timer may be the tick of a clock.
const MOST_TICKS: usize = 32;
const MOST_STEPS: usize = 4_000;
/// Number of the first command, which is beyond the bound `commands`.
const FIRST_COMMAND: u8 = 31;

/// The result with which the attempt ends early; see `Protocol::recovers`.
type End = Option<Result<(), String>>;

struct Healed<'a> {
    server: &'a RealServer,
    is_election: &'a dyn Fn(&Json) -> bool,
    nodes: Vec<Node>,
    in_flight: VecDeque<(usize, Input)>,
    /// The servers to which a leader has written unasked in this turn. The others may have been removed.
    followers: BTreeSet<usize>,
    steps: usize,
    /// Fingerprint of the events since it was last reset.
    events: Fingerprint,
}

/// Returns the commit index, or else whether anything is applied: the servers may decide only a single value.
pub(super) fn progress(node: &Node) -> Option<u64> {
    node.shown.commit_index.or(node
        .shown
        .applied
        .as_ref()
        .map(|applied| u64::from(!applied.is_empty())))
}

pub(super) fn recovers(
    server: &RealServer,
    is_election: &dyn Fn(&Json) -> bool,
    state: &SystemState<impl Protocol<Actor = RealServer>>,
) -> End {
    let nodes = state.locals.iter().map(|local| {
        local.running.as_ref().map(|up| &up.state).or(local.storage.as_ref()).cloned()
    });
    let nodes: Vec<Node> = nodes.collect::<Option<_>>()?;
    if nodes.iter().any(|node| node.error().is_some()) {
        return None;
    }
    let in_flight = state.network.in_flight().into_iter();
    let in_flight = in_flight
        .filter_map(|sent| Some((sent.to.into(), server.input_of(sent.from, &sent.message)?)));
    let mut healed = Healed {
        server,
        is_election,
        nodes,
        in_flight: in_flight.collect(),
        followers: BTreeSet::new(),
        steps: 0,
        events: 0,
    };
    healed.run().map_or_else(|end| end, |seen| Some(Err(seen)))
}

impl Healed<'_> {
    /// Returns what was seen in place of progress.
    fn run(&mut self) -> Result<String, End> {
        let servers = self.nodes.len();
        for down in self.nodes.iter().filter(|node| node.status == Status::Down) {
            self.in_flight.push_front((down.server, Input::Restart));
        }
        self.deliver()?;
        let before =
            self.nodes.iter().filter_map(|node| node.shown.commit_index).max().unwrap_or(0);
        let turns = TURNS
            .into_iter()
            .flat_map(|times| (0..servers).flat_map(move |server| vec![server; times]));
        let is_ahead = |node: &Node| progress(node) > Some(before);
        let (mut has_led, mut behind) = (false, None);
        for (command, candidate) in (FIRST_COMMAND..).zip(turns) {
            let leader = self.nodes.iter().filter(|node| node.shown.is_leader == Some(true));
            let leader = leader.max_by_key(|node| node.shown.term).map(|node| node.server);
            has_led |= leader.is_some();
            self.followers.clear();
            self.in_flight.push_back((
                leader.unwrap_or(candidate),
                Input::Command(Operation::ClientCommand { command }),
            ));
            self.deliver()?;
            self.beat()?;
            if self.nodes.iter().any(is_ahead) {
                behind = self.followers.iter().copied().find(|one| !is_ahead(&self.nodes[*one]));
                behind.ok_or(Some(Ok(())))?;
            }
            self.elect(candidate)?;
        }
        let what = if let Some(behind) = behind {
            &format!("{} does not catch up with the leader", name(behind))
        } else if has_led || self.nodes[0].shown.term.is_none() {
            "nothing new is committed"
        } else {
            "no leader is elected"
        };
        Ok(format!(
            "{what} in {} rounds of timeouts and commands",
            TURNS.iter().sum::<usize>() * servers
        ))
    }

    /// Fires all timers but those of elections, until the same events follow twice.
    fn beat(&mut self) -> Result<(), End> {
        for _ in 0..MOST_HEARTBEATS {
            let before = std::mem::take(&mut self.events);
            (0..self.nodes.len()).try_for_each(|server| self.fire(server, false))?;
            if self.events == before {
                break;
            }
        }
        Ok(())
    }

    /// Fires the election timers of a server until it sends something.
    fn elect(&mut self, server: usize) -> Result<(), End> {
        for _ in 0..MOST_TICKS {
            let timers = self.nodes[server].timers.iter().filter(|timer| (self.is_election)(timer));
            let silent = self.steps + timers.count();
            self.fire(server, true)?;
            if self.steps > silent {
                break;
            }
        }
        Ok(())
    }

    fn fire(&mut self, server: usize, elections: bool) -> Result<(), End> {
        for timer in self.nodes[server].timers.clone() {
            if (self.is_election)(&timer) == elections && self.nodes[server].timers.contains(&timer)
            {
                self.in_flight.push_back((server, Input::Timeout(timer)));
                self.deliver()?;
            }
        }
        Ok(())
    }

    fn deliver(&mut self) -> Result<(), End> {
        let began = self.steps;
        while let Some((server, input)) = self.in_flight.pop_front() {
            let outcome = self.server.next(&self.nodes[server], &input);
            match &outcome.node.status {
                Status::Failed(error) => {
                    return Err(Some(Err(format!("{} fails: {error}", name(server)))));
                }
                Status::Running if self.steps - began > MOST_STEPS / 2 => {
                    return Err(Some(Err(format!(
                        "the servers still answer each other after {} messages",
                        MOST_STEPS / 2
                    ))));
                }
                Status::Running if self.steps < MOST_STEPS => {}
                _ => return Err(None),
            }
            let sent = outcome.sent.iter().filter(|(to, _)| *to < self.nodes.len());
            let shown = &outcome.node.shown;
            if shown.is_leader == Some(true)
                && shown.commit_index.is_some()
                && !matches!(input, Input::Deliver(..))
            {
                self.followers.extend(sent.clone().map(|(to, _)| *to));
            }
            self.in_flight
                .extend(sent.map(|(to, message)| (*to, Input::Deliver(server, message.clone()))));
            (self.nodes[server], self.steps) = (outcome.node, self.steps + 1);
            self.events = fingerprint(&(self.events, server, input));
        }
        Ok(())
    }
}
