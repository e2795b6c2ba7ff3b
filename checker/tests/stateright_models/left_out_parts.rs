//! Models whose `==` or `Hash` leaves out a part of a state. No wrong model may pass, and no right one may fail.

use std::borrow::Cow;
use std::collections::{BTreeSet, HashSet};
use std::hash::{Hash, Hasher};

use crate::common::expected_panics::{ON_PURPOSE, expect_panics};
use crate::common::left_out::LeftOut;
use checker::{Checking, Quorate, Verdict};
use stateright::actor::{Actor, ActorModel, Id, Network, Out, model_timeout};
use stateright::{Checker, Expectation, Model, Property};
use testing::slow_test_sample;

// ---- A reader who gets two pages in any order ---------------------------------------------------

#[derive(Clone, Debug, PartialEq, Hash)]
struct Reader {
    read: u8,
    /// 1 if the second page came before the first. The network shows this, because the page is no longer there.
    waiting: LeftOut,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Letter {
    Page(u8),
    /// The writer takes some steps until the pages are written.
    Step(u8),
    /// Letters that nobody reads. Each of them doubles the number of states.
    Other(u8),
}

use Letter::{Other, Page, Step};

#[derive(Clone, Copy)]
struct Party {
    has_bug: bool,
    /// Whether the reader panics on a third page. Only states that do not exist have one.
    is_strict: bool,
    is_printed: bool,
    others: u8,
}

impl Actor for Party {
    type Msg = Letter;
    type State = Reader;
    type Timer = ();
    type Storage = ();
    type Random = ();

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> Reader {
        if id == Id::from(0) {
            out.send(id, Step(0));
            (0..self.others).for_each(|n| out.send(id, Other(n)));
        }
        Reader { read: 0, waiting: LeftOut::new(self.is_printed) }
    }

    fn on_msg(&self, id: Id, reader: &mut Cow<Reader>, _: Id, letter: Letter, out: &mut Out<Self>) {
        let reader = reader.to_mut();
        match letter {
            Other(_) => {}
            Step(8) => (1..=2).for_each(|page| out.send(Id::from(1), Page(page))),
            Step(n) => out.send(id, Step(n + 1)),
            Page(1) if reader.waiting.value == 1 => reader.read = if self.has_bug { 9 } else { 2 },
            Page(1) => reader.read = 1,
            Page(2) if reader.read == 0 => {
                reader.waiting = reader.waiting.with(1);
                self.is_strict.then(|| out.send(id, Page(3)));
            }
            Page(2) => reader.read = 2,
            Page(_) => assert!(reader.read != 1, "{}", ON_PURPOSE),
        }
    }
}

const PARTY: Party = Party { has_bug: false, is_strict: false, is_printed: true, others: 12 };

fn book(party: Party) -> ActorModel<Party> {
    let book = ActorModel::new((), ())
        .actors([party, party])
        .init_network(Network::new_unordered_nonduplicating([]));
    if party.has_bug {
        return book.property(Expectation::Always, "no ninth page", |_, state| {
            state.actor_states[1].read != 9
        });
    }
    book.property(Expectation::Always, "both pages are read", |_, state| {
        state.network.iter_all().any(|sent| !matches!(sent.msg, Other(_)))
            || state.actor_states[1].read == 2
    })
}

fn only_remark<M: Model>(checking: &Checking<M>) -> String {
    let remarks = checking.remarks();
    assert_eq!(remarks.len(), 1, "{remarks:?}");
    remarks[0].clone()
}

#[test]
fn a_wrong_system_whose_actor_leaves_out_a_part_is_violated() {
    let found = book(Party { has_bug: true, ..PARTY }).quorate().spawn_bfs().join();
    assert_eq!(found.assert_any_discovery("no ninth page").into_actions().len(), 11);
    assert_eq!(
        only_remark(&found),
        "two states of actor 1 are equal by `==` and `Hash`, but differ: `Reader { read: 0, waiting: 0 }` \
         and `Reader { read: 0, waiting: 1 }`; the search began again with whole states, which is slower"
    );
}

#[test]
#[ignore = "slow"]
fn a_right_system_whose_actor_leaves_out_a_part_holds() {
    let checking = book(PARTY).quorate().spawn_bfs().join();
    checking.assert_properties();
    // Expects nine steps of the writer and four states of the pages, with each set of other letters.
    assert_eq!(checking.unique_state_count(), (9 + 4) << 12);
    assert!(only_remark(&checking).contains("two states of actor 1"));
}

#[test]
fn every_kind_of_search_notices_a_part_that_debug_leaves_out_too() {
    for has_bug in [false, true] {
        // Has enough states that each search divides them into components.
        let party = Party { has_bug, is_printed: false, others: 11, ..PARTY };
        let verdict = if has_bug { Verdict::Violated } else { Verdict::Holds };
        let small = || book(Party { others: 4, ..party }).quorate();
        assert_eq!(small().report().expect("a report").verdict, verdict);
        assert_eq!(small().exact().report().expect("a report").verdict, verdict);
        let searches: [&dyn Fn() -> Checking<_>; 4] = [
            &|| small().spawn(),
            &|| small().max_depth(30).spawn_bfs(),
            &|| book(party).quorate().spawn_bfs(),
            &|| book(party).quorate().threads(1).coverage().spawn_dfs(),
        ];
        for (number, search) in searches.into_iter().enumerate() {
            if number < 2
                || slow_test_sample::selects(&format!("left-out pages {number} {has_bug}"), 4)
            {
                let checking = search().join();
                assert_eq!(checking.discoveries().len(), usize::from(has_bug), "search {number}");
                assert!(checking.is_done() && only_remark(&checking).contains("whole states"));
            }
        }
    }
}

#[test]
fn a_panic_in_a_state_that_does_not_exist_is_no_error() {
    expect_panics();
    let party = Party { is_strict: true, is_printed: false, others: 2, ..PARTY };
    let checking = book(party).quorate().keep_going().spawn().join();
    checking.assert_properties();
    assert!(only_remark(&checking).contains("has panicked in a state that does not exist"));
}

// ---- Actors that count their timeouts -----------------------------------------------------------

/// State that changes with each timeout, in a way that its type decides.
trait Dial: Clone + std::fmt::Debug + Default + PartialEq + Hash + Send + Sync + 'static {
    fn turn(&mut self, timer: u8);
}

struct Turner<D>(std::marker::PhantomData<D>);

impl<D: Dial> Actor for Turner<D> {
    type Msg = ();
    type State = D;
    type Timer = u8;
    type Storage = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> D {
        (0..4).for_each(|timer| out.set_timer(timer, model_timeout()));
        D::default()
    }

    fn on_timeout(&self, _: Id, dial: &mut Cow<D>, timer: &u8, out: &mut Out<Self>) {
        dial.to_mut().turn(*timer);
        out.set_timer(*timer, model_timeout());
    }
}

fn turners<D: Dial>(actors: usize) -> ActorModel<Turner<D>> {
    ActorModel::new((), ()).actors((0..actors).map(|_| Turner(std::marker::PhantomData))).property(
        Expectation::Always,
        "true",
        |_, _| true,
    )
}

/// Timers that have fired. Equal sets print their elements in different orders.
#[derive(Clone, Debug, Default, PartialEq)]
struct Fired(HashSet<u8>);

impl Hash for Fired {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        BTreeSet::from_iter(&self.0).hash(hasher);
    }
}

impl Dial for Fired {
    fn turn(&mut self, timer: u8) {
        self.0 = self.0.iter().copied().chain([timer]).collect();
    }
}

#[test]
fn the_order_of_a_hash_set_is_no_reason_to_begin_again() {
    let checking = turners::<Fired>(2).quorate().spawn().join();
    assert_eq!((checking.unique_state_count(), checking.remarks()), (16 * 16, Vec::new()));
}

/// One of 64 positions of a switch, and the number of steps so far. The hash omits the steps on purpose.
#[derive(Clone, Debug, Default, PartialEq)]
struct Switch {
    position: u8,
    steps: u64,
}

impl Hash for Switch {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.position.hash(hasher);
    }
}

impl Dial for Switch {
    fn turn(&mut self, timer: u8) {
        self.position = (self.position * 4 + timer) % 64;
        self.steps += 1;
    }
}

#[test]
#[ignore = "slow"]
fn a_search_ends_although_only_the_hash_of_an_actor_omits_its_steps() {
    let checking = turners::<Switch>(1).quorate().spawn_bfs().join();
    assert!(!checking.is_done() && checking.discoveries().is_empty());
    let remarks = checking.remarks();
    assert!(remarks.len() == 2 && remarks[1].contains("leave it out of `==` too"), "{remarks:?}");
}

/// Number of turns up to 300, and a flag that only the last turn can set. The hash omits the flag by mistake.
#[derive(Clone, Debug, Default, PartialEq)]
struct Late {
    turns: u16,
    is_marked: bool,
}

impl Hash for Late {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.turns.hash(hasher);
    }
}

impl Dial for Late {
    fn turn(&mut self, timer: u8) {
        if self.turns < 300 {
            self.turns += 1;
            self.is_marked = self.turns == 300 && timer == 3;
        }
    }
}

#[test]
fn a_single_late_pair_of_actor_states_with_the_same_hash_is_noticed() {
    let search = || turners::<Late>(1).quorate();
    for checking in [search().spawn_bfs(), search().spawn_dfs()] {
        assert_eq!(checking.join().unique_state_count(), 302);
    }
}

// ---- Models without actors ----------------------------------------------------------------------

/// A counter whose `==` compares nothing, although its `Hash` is complete.
#[derive(Clone, Debug)]
struct Careless(u32);

impl PartialEq for Careless {
    fn eq(&self, _: &Careless) -> bool {
        true
    }
}

impl Hash for Careless {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.0.hash(hasher);
    }
}

struct CountsUp;

impl Model for CountsUp {
    type State = Careless;
    type Action = ();

    fn init_states(&self) -> Vec<Careless> {
        vec![Careless(0)]
    }

    fn actions(&self, _: &Careless, actions: &mut Vec<()>) {
        actions.push(());
    }

    fn next_state(&self, count: &Careless, (): ()) -> Option<Careless> {
        Some(Careless(count.0 + 1))
    }

    fn properties(&self) -> Vec<Property<CountsUp>> {
        vec![Property::always("small", |_, count: &Careless| count.0 < 2_000)]
    }
}

#[test]
fn states_that_only_the_hash_distinguishes_are_explored() {
    let search = || CountsUp.quorate();
    for checking in [search().spawn_bfs(), search().spawn_dfs(), search().spawn()] {
        assert_eq!(checking.join().assert_any_discovery("small").last_state().0, 2_000);
    }
}

/// Walk on a square grid, which counts its turns in a part that `==` and `Hash` leave out. Equal states have made
/// different numbers of turns, so most paths to a state do not lead to the one that a search has seen.
struct Turns;

impl Model for Turns {
    /// Coordinates, and twice the number of turns plus the latest direction.
    type State = (u8, u8, LeftOut);
    type Action = bool;

    fn init_states(&self) -> Vec<Self::State> {
        vec![(0, 0, LeftOut::new(true))]
    }

    fn actions(&self, _: &Self::State, actions: &mut Vec<bool>) {
        actions.extend([false, true]);
    }

    fn next_state(&self, &(x, y, turns): &Self::State, is_up: bool) -> Option<Self::State> {
        let (x, y) = if is_up { (x, y + 1) } else { (x + 1, y) };
        let count = turns.value / 2 + u32::from(turns.value % 2 != u32::from(is_up));
        (x.max(y) <= 40).then_some((x, y, turns.with(2 * count + u32::from(is_up))))
    }

    fn properties(&self) -> Vec<Property<Turns>> {
        vec![Property::always("many turns", |_, &(x, y, turns): &Self::State| {
            (x, y) != (40, 40) || turns.value / 2 > 5
        })]
    }
}

#[test]
fn a_path_through_states_that_equal_others_is_the_one_that_stateright_finds() {
    let theirs = Turns.checker().spawn_bfs().join().assert_any_discovery("many turns");
    let ours = Turns.quorate().threads(1).spawn_bfs().join();
    assert_eq!(ours.assert_any_discovery("many turns").into_actions(), theirs.into_actions());
    assert!(only_remark(&ours).contains("began again on one thread"));
}
