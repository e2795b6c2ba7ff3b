//! Models whose `Hash` omits where one container ends and the next begins, so that different states
//! have the same hash. A search must distinguish these states nevertheless.

use std::hash::{Hash, Hasher};

use checker::{Engine, Quorate, Verdict};
use stateright::util::HashableHashSet;
use stateright::{Checker, Model, Property};
use testing::slow_test_sample;

/// Model of tokens that each move from the first bag to the second, and from there to the third. A
/// state records only which tokens are in each bag.
#[derive(Clone)]
struct Tokens {
    tokens: u8,
    /// Number of steps that a counter makes before the first token moves. After many such steps, states with
    /// the same hash appear late in the search, when the search compares only a sample of the states as a
    /// whole.
    warm_up: u32,
}

#[derive(Clone, Debug, PartialEq)]
struct Bags<B> {
    counter: u32,
    bags: [B; 3],
}

/// Container for tokens.
trait Bag: Clone + PartialEq + Send + Sync + 'static {
    fn with(tokens: u8) -> Self;
    fn has(&self, token: u8) -> bool;
    fn toggle(&mut self, token: u8);
    fn write<H: Hasher>(&self, hasher: &mut H);
}

impl Bag for HashableHashSet<u8> {
    fn with(tokens: u8) -> Self {
        (0..tokens).collect()
    }

    fn has(&self, token: u8) -> bool {
        self.contains(&token)
    }

    fn toggle(&mut self, token: u8) {
        if !self.remove(&token) {
            self.insert(token);
        }
    }

    fn write<H: Hasher>(&self, hasher: &mut H) {
        self.hash(hasher);
    }
}

/// Bag whose hash consists of the elements but not of their number, as in a careless `Hash` written by
/// hand.
impl Bag for Vec<u8> {
    fn with(tokens: u8) -> Self {
        (0..tokens).collect()
    }

    fn has(&self, token: u8) -> bool {
        self.contains(&token)
    }

    fn toggle(&mut self, token: u8) {
        match self.binary_search(&token) {
            Ok(place) => _ = self.remove(place),
            Err(place) => self.insert(place, token),
        }
    }

    fn write<H: Hasher>(&self, hasher: &mut H) {
        self.iter().for_each(|token| token.hash(hasher));
    }
}

impl<B: Bag> Hash for Bags<B> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.counter.hash(hasher);
        self.bags.iter().for_each(|bag| bag.write(hasher));
    }
}

/// Model of tokens that move through bags of type `B`.
#[derive(Clone)]
struct In<B>(Tokens, std::marker::PhantomData<B>);

impl<B: Bag> Model for In<B> {
    type State = Bags<B>;
    type Action = u8;

    fn init_states(&self) -> Vec<Bags<B>> {
        vec![Bags { counter: 0, bags: [B::with(self.0.tokens), B::with(0), B::with(0)] }]
    }

    fn actions(&self, _: &Bags<B>, actions: &mut Vec<u8>) {
        actions.extend(0..self.0.tokens);
    }

    fn next_state(&self, state: &Bags<B>, token: u8) -> Option<Bags<B>> {
        let mut next = state.clone();
        if state.counter < self.0.warm_up {
            next.counter += 1;
            return Some(next);
        }
        let from = state.bags.iter().position(|bag| bag.has(token)).filter(|from| *from < 2)?;
        next.bags[from].toggle(token);
        next.bags[from + 1].toggle(token);
        Some(next)
    }

    fn properties(&self) -> Vec<Property<In<B>>> {
        vec![
            Property::always("not all in the middle", |model: &In<B>, state: &Bags<B>| {
                !(0..model.0.tokens).all(|token| state.bags[1].has(token))
            }),
            Property::always("somewhere", |_, _| true),
        ]
    }
}

fn is_explored<B: Bag>(tokens: u8, warm_up: u32) {
    let model = || In::<B>(Tokens { tokens, warm_up }, std::marker::PhantomData);
    let states = 3usize.pow(tokens.into()) + warm_up as usize;
    for threads in [1, 2] {
        let plain = || model().quorate().threads(threads);
        for checking in [plain().spawn_bfs(), plain().spawn_dfs(), plain().spawn()] {
            let checking = checking.join();
            assert_eq!(checking.unique_state_count(), states, "{threads} threads");
            assert_eq!(checking.discoveries().len(), 1);
        }
    }
    let deep = model().quorate().engine(Engine::QuorateDfs).spawn().join();
    assert_eq!(deep.unique_state_count(), states);
}

#[test]
fn moving_an_element_to_the_next_container_makes_another_state() {
    let few = In::<HashableHashSet<u8>>(Tokens { tokens: 2, warm_up: 0 }, std::marker::PhantomData);
    let theirs = few.checker().spawn_bfs().join();
    assert!(theirs.unique_state_count() < 9, "stateright alone counts different states as one");
    is_explored::<HashableHashSet<u8>>(2, 0);
    is_explored::<Vec<u8>>(3, 0);
}

#[test]
#[ignore = "slow"]
fn moving_an_element_makes_another_state_in_large_models_too() {
    for case in slow_test_sample::seeds("equal hashes in a large space", 4, 4) {
        match case {
            0 => is_explored::<HashableHashSet<u8>>(9, 0),
            1 => is_explored::<Vec<u8>>(9, 0),
            2 => is_explored::<HashableHashSet<u8>>(7, 40_000),
            _ => is_explored::<Vec<u8>>(7, 40_000),
        }
    }
}

/// Place on a circle, and the number of steps so far, which the hash omits.
#[derive(Clone, Debug, PartialEq)]
struct At {
    place: u8,
    steps: u64,
}

impl Hash for At {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.place.hash(hasher);
    }
}

/// Model of an endless walk around a circle of 50 places.
#[derive(Clone)]
struct Walk {
    /// Number of steps that violates an invariant.
    too_many: u64,
}

impl Model for Walk {
    type State = At;
    type Action = u8;

    fn init_states(&self) -> Vec<At> {
        vec![At { place: 0, steps: 0 }]
    }

    fn actions(&self, _: &At, actions: &mut Vec<u8>) {
        actions.extend([1, 49]);
    }

    fn next_state(&self, at: &At, by: u8) -> Option<At> {
        Some(At { place: (at.place + by) % 50, steps: at.steps + 1 })
    }

    fn properties(&self) -> Vec<Property<Walk>> {
        vec![
            Property::always("in the circle", |_, at: &At| at.place < 50),
            Property::always("few steps", |walk: &Walk, at: &At| at.steps < walk.too_many),
        ]
    }
}

#[test]
fn a_hash_that_hides_too_many_states_gives_no_pass() {
    let ours = || Walk { too_many: u64::MAX }.quorate();
    let seen = |_: stateright::Path<At, u8>| {};
    for checking in [ours().spawn_bfs(), ours().spawn(), ours().visitor(seen).spawn_bfs()] {
        let checking = checking.join();
        assert!(!checking.is_done() && checking.discoveries().is_empty());
        assert!(checking.remarks()[0].contains("have the same `Hash`"));
    }
    assert_eq!(ours().report().expect("a report").verdict, Verdict::Inconclusive);
}

#[test]
fn a_violation_that_only_the_second_search_sees_is_reported() {
    let walk = Walk { too_many: 100 };
    walk.clone().checker().spawn_bfs().join().assert_properties();
    let found = walk.quorate().spawn_bfs().join().assert_any_discovery("few steps");
    assert_eq!(found.last_state().steps, 100);
}
