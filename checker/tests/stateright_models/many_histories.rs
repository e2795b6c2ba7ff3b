//! A search keeps few of many histories in memory, and computes the others again.

use std::borrow::Cow;

use checker::Quorate;
use stateright::actor::{Actor, ActorModel, Id, Network, Out};
use stateright::{Checker, Expectation};

/// Counts to three, by messages to itself.
struct Counter;

impl Actor for Counter {
    type Msg = u8;
    type State = u8;
    type Timer = ();
    type Storage = ();
    type Random = ();

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> u8 {
        out.send(id, 1);
        0
    }

    fn on_msg(&self, id: Id, count: &mut Cow<u8>, _: Id, next: u8, out: &mut Out<Self>) {
        *count.to_mut() = next;
        if next < 3 {
            out.send(id, next + 1);
        }
    }
}

/// The history has the order in which the first three counters have counted. The others multiply the states with each
/// history, so that it is needed often.
fn counters() -> ActorModel<Counter, (), Vec<usize>> {
    ActorModel::new((), Vec::new())
        .actors((0..5).map(|_| Counter))
        .init_network(Network::new_unordered_nonduplicating([]))
        .record_msg_in(|_, order, arrived| {
            let slot = usize::from(arrived.dst);
            (slot < 3).then(|| [&order[..], &[slot]].concat())
        })
        .property(Expectation::Always, "the history fits the counts", |_, state| {
            let count = |slot| state.history.iter().filter(|known| **known == slot).count();
            (0..3).all(|slot| count(slot) == usize::from(*state.actor_states[slot]))
        })
        .property(Expectation::Sometimes, "one order", |_, state| {
            state.history == [2, 0, 1, 1, 0, 2, 2, 1, 0]
        })
}

#[test]
fn each_state_has_its_own_history() {
    // The number of lists in which each of three values occurs at most three times.
    const ORDERS: u64 = 5_248;
    for threads in [1, 3] {
        let search = counters().quorate().threads(threads).keep_going().spawn().join();
        search.assert_properties();
        assert_eq!(search.unique_state_count() as u64, ORDERS * 4 * 4);
        assert_eq!(search.assert_any_discovery("one order").into_actions().len(), 9);
        assert_eq!(search.remarks(), Vec::<String>::new());
    }
}
