//! Runs the handlers of the model, whose epochs and counters are bytes, on the state of a real server. Epochs and
//! indices are replaced by their ranks among the few that occur in a step. One transaction of the model stands for all
//! real ones between two such indices.

use models::protocols::zab::single_step::{self as model, Input, Name, Question, SeededBug};
use rustc_hash::FxHashMap;

use super::line::Epoch;
use super::state::{State, Tree};
use crate::cluster::log_tree::{Index, Log};
use crate::cluster::ranks::Ranks;
use crate::cluster::servers::Server;

/// Number of results at which the cache is emptied.
const MOST_RESULTS: usize = 10_000;

/// The state of the model after a step, and the messages of the step.
pub(super) type Answer = (model::State, Vec<model::Message>);

/// The handlers, with the results of earlier calls.
pub(super) struct Handlers {
    servers: u8,
    results: FxHashMap<Question, Answer>,
}

impl Handlers {
    pub(super) fn new(servers: u8) -> Handlers {
        Handlers { servers, results: FxHashMap::default() }
    }

    /// Returns the same record of a leader for each server but itself.
    pub(super) fn learners(&self, learner: model::Learner) -> Vec<model::Learner> {
        let mut learners = vec![learner; self.servers.into()];
        learners[0] = model::Learner::Absent;
        learners
    }

    /// Iterates over the names of the other servers.
    pub(super) fn others(&self) -> impl Iterator<Item = Name> + use<> {
        (1..self.servers).map(Name)
    }

    pub(super) fn run(
        &mut self,
        before: model::State,
        inputs: Vec<Input>,
        bug: Option<SeededBug>,
    ) -> &Answer {
        if self.results.len() == MOST_RESULTS {
            self.results.clear();
        }
        self.results
            .entry(Question { servers: self.servers, bug, before, inputs })
            .or_insert_with_key(model::answer)
    }
}

/// The translation of one step of the server `me`, which the model calls S1.
pub(super) struct Numbering<'a> {
    tree: &'a Tree,
    me: Server,
    epochs: Ranks,
    indices: Ranks,
}

impl<'a> Numbering<'a> {
    /// Numbers the state of a server, and the further epochs, indices and histories of a step.
    pub(super) fn new(
        tree: &'a Tree,
        (me, state): (Server, &State),
        named: &[Epoch],
        at: &[Index],
        others: &[Log],
    ) -> Self {
        let (mut epochs, mut indices) = (Ranks::new(), Ranks::new());
        epochs.extend([state.accepted, state.current].into_iter().chain(named.iter().copied()));
        indices.extend([state.history.last, state.delivered].into_iter().chain(at.iter().copied()));
        indices.extend(
            others.iter().flat_map(|other| [other.last, tree.common(state.history, *other).last]),
        );
        for history in others.iter().chain([&state.history]) {
            epochs.extend(
                indices.numbers().iter().filter_map(|index| Some(tree.at(*history, *index)?.term)),
            );
        }
        Numbering { tree, me, epochs, indices }
    }

    /// Returns the name of a server. The servers before `me` move up by one.
    pub(super) fn name(&self, server: Server) -> Name {
        Name(if server == self.me { 0 } else { server + u8::from(server < self.me) })
    }

    pub(super) fn epoch(&self, epoch: Epoch) -> u8 {
        self.epochs.rank(epoch)
    }

    pub(super) fn real_epoch(&self, epoch: u8) -> Epoch {
        self.epochs.number(epoch)
    }

    pub(super) fn index(&self, index: Index) -> u8 {
        self.indices.rank(index)
    }

    pub(super) fn real_index(&self, index: u8) -> Index {
        self.indices.number(index)
    }

    /// Returns the model's identifier of the transaction at an index of a history.
    pub(super) fn zxid(&self, history: Log, index: Index) -> model::Zxid {
        let epoch = self.tree.branch(self.tree.prefix(history, index)).term;
        model::Zxid { epoch: self.epoch(epoch), counter: self.index(index) }
    }

    pub(super) fn history(&self, history: Log) -> Vec<model::Transaction> {
        let indices =
            self.indices.numbers()[1..].iter().take_while(|index| **index <= history.last);
        indices
            .map(|index| model::Transaction { zxid: self.zxid(history, *index), command: 0 })
            .collect()
    }

    /// Returns the model's state for a server in a role.
    pub(super) fn state(&self, state: &State, role: model::Role) -> model::State {
        let (accepted_epoch, current_epoch) =
            (self.epoch(state.accepted), self.epoch(state.current));
        let persistent = model::Persistent {
            snapshot: Default::default(),
            accepted_epoch,
            current_epoch,
            history: self.history(state.history),
        };
        model::State {
            persistent,
            delivered: self.index(state.delivered),
            role,
            election: None,
            database: Default::default(),
        }
    }
}
