//! A plain model in the style of many users' tests: its states have lists, maps and strings, so that most of the time
//! of a search is spent on copying and hashing them. This is the least favourable kind of model for Quorate.

use std::collections::{BTreeMap, BTreeSet};

use checker::Quorate;
use stateright::{Checker, Model, Property};

/// Two replicas that tell each other of their writes. The field is the number of writes of the second replica; the
/// first one makes one more.
struct Replicas(usize);

/// A server with its copy of the log.
#[derive(Clone, PartialEq, Hash)]
struct Replica {
    name: String,
    log: Vec<(String, usize)>,
    /// Highest number of a write that has arrived, by the name of its writer.
    seen: BTreeMap<String, usize>,
}

/// A write on its way to another replica.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Update {
    to: usize,
    writer: String,
    number: usize,
}

/// The state of the model.
#[derive(Clone, PartialEq, Hash)]
struct Cluster {
    replicas: Vec<Replica>,
    in_flight: BTreeSet<Update>,
}

/// A replica writes, or an update arrives.
#[derive(Clone, PartialEq)]
enum Action {
    Write(usize),
    Deliver(Update),
}

impl Model for Replicas {
    type State = Cluster;
    type Action = Action;

    fn init_states(&self) -> Vec<Cluster> {
        let replica = |index| Replica {
            name: format!("replica-{index}"),
            log: Vec::new(),
            seen: BTreeMap::new(),
        };
        vec![Cluster { replicas: vec![replica(0), replica(1)], in_flight: BTreeSet::new() }]
    }

    fn actions(&self, cluster: &Cluster, actions: &mut Vec<Action>) {
        let may_write = |index: &usize| cluster.replicas[*index].log.len() + index <= self.0;
        actions.extend((0..2).filter(may_write).map(Action::Write));
        actions.extend(cluster.in_flight.iter().cloned().map(Action::Deliver));
    }

    fn next_state(&self, cluster: &Cluster, action: Action) -> Option<Cluster> {
        let mut next = cluster.clone();
        match action {
            Action::Write(index) => {
                let Replica { name, log, .. } = &mut next.replicas[index];
                let number = log.len() + 1;
                log.push((name.clone(), number));
                next.in_flight.insert(Update { to: 1 - index, writer: name.clone(), number });
            }
            Action::Deliver(update) => {
                next.in_flight.remove(&update);
                let seen = next.replicas[update.to].seen.entry(update.writer).or_default();
                *seen = update.number.max(*seen);
            }
        }
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Replicas>> {
        vec![Property::always("only real writes arrive", |_, cluster: &Cluster| {
            let written = |index: usize| cluster.replicas[1 - index].log.len();
            (0..2).all(|index| cluster.replicas[index].seen.values().all(|n| *n <= written(index)))
        })]
    }
}

/// Explores two replicas, of which the second makes this number of writes.
pub fn replicas(writes: u8, options: &crate::Options) -> crate::Counts {
    crate::explored!(Replicas(writes.into()), 0, options, quorate())
}
