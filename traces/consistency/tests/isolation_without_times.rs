//! Histories without times that are too long for a search through all orders.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use consistency::isolation::generate::Recipe;
use consistency::isolation::{Isolation, Level, Options, Timing, Undecided, Verdict, judge};
use fastrand::Rng;
use formats::Source;
use history::{History, Outcome};

const KEYS: usize = 12;

/// A transaction reads, and then writes its own number. Number 0 has written the initial state.
#[derive(Default)]
struct Transaction {
    session: usize,
    /// Keys with their values.
    reads: Vec<(usize, usize)>,
    writes: Vec<usize>,
}

/// Simulates replicas that exchange all they know now and then. A few reads miss something.
fn nearly_causal(random: &mut Rng) -> Vec<Transaction> {
    let mut all = vec![Transaction { writes: (0..KEYS).collect(), ..Transaction::default() }];
    let (mut known, rarity) = (vec![BTreeSet::from([0]); 8], 10 << random.u32(..8));
    for number in 1..160 {
        let (session, other) = (random.usize(..known.len()), random.usize(..known.len()));
        known[session] = &known[session] | &known[other];
        let read = |_| {
            let (key, skipped) = (random.usize(..KEYS), usize::from(random.u32(..rarity) == 0));
            let mut writers =
                known[session].iter().rev().filter(|one| all[**one].writes.contains(&key));
            (key, writers.nth(skipped).copied().unwrap_or(0))
        };
        let reads = (0..3).map(read).collect();
        all.push(Transaction { session, reads, writes: random.choose_multiple(0..KEYS, 2) });
        known[session].insert(number);
    }
    all
}

fn sorted_by_session(all: &[Transaction]) -> History {
    let mut sessions = vec![String::new(); 8];
    for (number, Transaction { session, reads, writes }) in all.iter().enumerate().skip(1) {
        sessions[*session].extend(
            reads.iter().map(|(key, value)| format!("r({key},{value},{session},{number})\n")),
        );
        sessions[*session]
            .extend(writes.iter().map(|key| format!("w({key},{number},{session},{number})\n")));
    }
    formats::read([Source::bytes("h", sessions.concat())], &formats::Options::default())
        .expect("a history")
}

/// Adds an edge from every visible writer to the source of each read, and looks for a cycle.
fn keeps(all: &[Transaction], level: Level) -> bool {
    let (mut earlier, mut pasts) = (vec![BTreeSet::new()], vec![BTreeSet::new()]);
    for (number, reader) in all.iter().enumerate().skip(1) {
        let own = (0..number).filter(|&one| {
            one == 0 || level.timing == Timing::Sessions && all[one].session == reader.session
        });
        let direct: BTreeSet<usize> = own.chain(reader.reads.iter().map(|read| read.1)).collect();
        pasts.push(direct.iter().fold(direct.clone(), |past, one| &past | &pasts[*one]));
        for (index, &(key, source)) in reader.reads.iter().enumerate() {
            let visible = match level.isolation {
                Isolation::MonotonicAtomicView => {
                    &reader.reads[..index].iter().map(|read| read.1).collect()
                }
                Isolation::ReadAtomic => &direct,
                _ => &pasts[number],
            };
            earlier[source].extend(
                visible.iter().filter(|one| **one != source && all[**one].writes.contains(&key)),
            );
        }
        earlier.push(direct);
    }
    let mut done = BTreeSet::new();
    while let Some(next) =
        (0..all.len()).find(|one| !done.contains(one) && earlier[*one].is_subset(&done))
    {
        done.insert(next);
    }
    done.len() == all.len()
}

#[test]
#[ignore = "slow"]
fn levels_of_visibility_have_the_verdicts_of_all_edges() {
    let weak = Isolation::MonotonicAtomicView..=Isolation::Causal;
    let mut seen = BTreeSet::new();
    for seed in 0..if cfg!(feature = "long") { 2_000 } else { 40 } {
        let all = nearly_causal(&mut Rng::with_seed(seed));
        let report = judge(&sorted_by_session(&all), &Options::default(), &AtomicBool::new(false));
        for level in Level::all()
            .filter(|one| weak.contains(&one.isolation) && one.timing < Timing::RealTime)
        {
            let expected = if keeps(&all, level) { Verdict::Kept } else { Verdict::Broken };
            assert_eq!(report.verdict(level), expected, "seed {seed}, {}", level.name());
            seen.insert((level, expected.name()));
        }
    }
    assert_eq!(seen.len(), 12, "each level is kept and broken: {seen:?}");
}

#[test]
fn a_history_that_is_sorted_by_process_needs_few_steps() {
    let (mut recipe, mut options) = (Recipe::default(), Options::default());
    recipe.level = Level { timing: Timing::Sessions, isolation: Isolation::Snapshot };
    (recipe.has_lists, recipe.transactions, recipe.clients, recipe.steps, recipe.keys) =
        (false, 4_000, 100, 20, 10_000);
    let mut history = recipe.generate();
    history.operations.retain(|one| matches!(one.outcome, Outcome::Ok { .. }));
    history.operations.sort_by_key(|one| one.process);
    for (one, at) in history.operations.iter_mut().zip(0..) {
        (one.call, one.outcome) = (at, Outcome::Ok { at });
    }
    (history.has_no_clock, options.level, options.limits.steps) =
        (true, recipe.level, Some(500_000));
    assert_eq!(
        judge(&history, &options, &AtomicBool::new(false)).verdict(recipe.level),
        Verdict::Kept
    );
}

#[test]
#[ignore = "slow"]
fn a_large_history_gets_stronger_levels_only_on_request() {
    let (mut recipe, mut options) = (Recipe::default(), Options::default());
    (recipe.has_lists, recipe.transactions, recipe.steps, recipe.keys) =
        (false, 26_000, 20, 10_000);
    let history = recipe.generate();
    options.level = Level { timing: Timing::Any, isolation: Isolation::ReadCommitted };
    for (time, expected) in
        [(None, Verdict::Unknown(Undecided::NotAsked)), (Some(3600), Verdict::Kept)]
    {
        options.time_for_others = time.map(std::time::Duration::from_secs);
        let report = judge(&history, &options, &AtomicBool::new(false));
        assert_eq!(
            [options.level, recipe.level].map(|level| report.verdict(level)),
            [Verdict::Kept, expected]
        );
    }
}

/// Two keys are overwritten. Each reader has a cause that has seen one of the new values, and reads the other old one.
#[test]
fn one_causality_violation_is_found_among_many_stale_readers() {
    let options = Options {
        level: Level { timing: Timing::Any, isolation: Isolation::Causal },
        time_for_others: Some(std::time::Duration::ZERO),
        ..Options::default()
    };
    for culprit in [None, Some(70), Some(515), Some(516), Some(12_999)] {
        let mut random = Rng::with_seed(1);
        let mut text =
            "w(0,1,0,0)\nw(1,1,1,1)\nr(0,1,2,2)\nw(2,1,2,2)\nr(1,1,3,3)\nw(3,1,3,3)\n".to_owned();
        for reader in 4..13_000 {
            let seen = random.u32(..2);
            let missed = if culprit == Some(reader) { seen } else { 1 - seen };
            text +=
                &format!("r({},1,{reader},{reader})\nr({missed},0,{reader},{reader})\n", seen + 2);
        }
        let history = formats::read([Source::bytes("h", text)], &formats::Options::default())
            .expect("a history");
        let report = judge(&history, &options, &AtomicBool::new(false));
        assert_eq!(
            report.verdict(options.level),
            culprit.map_or(Verdict::Kept, |_| Verdict::Broken)
        );
        assert_eq!(
            report.findings.first().and_then(|one| one.transactions.last().copied()),
            culprit
        );
    }
}
