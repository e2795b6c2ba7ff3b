//! Statements that must be true of every protocol, and that searches verify. `contract.rs` verifies them with
//! the fast searches, and `long.rs` with all other searches.

use checker::oracle::Exploration;
use checker::search::PropertyVerdict;
use checker::{Engine, Limits, Options, Verdict, Watch};
use rayon::prelude::*;
use registry::{
    Bug, CheckReport, Covered, Instance, Listed, ReplayError, SavedCounterexample, ScopeInfo,
    never_fired,
};
use stateright::Expectation;
use testing::slow_test_sample;

use super::golden_counts::{Golden, Key};
use super::reductions::smaller;
use super::{Judged, LARGE, Protocol, SMALL, Selection, check, explored, instance, steps};

/// Fails if there are any error messages, and shows all of them, so that one run reports every mistake.
pub fn assert_none(wrong: &[String]) {
    assert!(wrong.is_empty(), "\n{}\n", wrong.join("\n"));
}

/// Verifies that every scope is explored completely, that every `always` property holds, and that every
/// `sometimes` property is reached.
pub fn scopes_hold(selection: Selection) {
    let mut wrong = Vec::new();
    for (protocol, scope) in selection.scopes() {
        let found = explored(protocol, scope.name, None, selection);
        let name = format!("{} {}", protocol.name(), scope.name);
        if !found.report.complete {
            wrong.push(format!(
                "{name}: more than {} states; if this is intended, update the golden counts with \
                 the tests of `long.rs`",
                selection.most()
            ));
            continue;
        }
        wrong.extend(wrong_verdicts(&name, &found));
    }
    assert_none(&wrong);
}

/// Returns an error message for each `always` property that does not hold, and for each `sometimes` property
/// that is not reached.
pub fn wrong_verdicts(name: &str, found: &CheckReport) -> Vec<String> {
    let is_wrong = |property: &&Judged| {
        let expected = match property.expectation {
            Expectation::Sometimes => PropertyVerdict::Reached,
            _ => PropertyVerdict::Holds,
        };
        property.verdict != expected
    };
    let wrong = found.report.properties.iter().filter(is_wrong);
    wrong.map(|property| format!("{name}: `{}` is {:?}", property.name, property.verdict)).collect()
}

/// Verifies that every seeded bug violates the property that it names, in the scope that it names, and that
/// it violates no other property on a shorter path.
pub fn bugs_are_found(selection: Selection) {
    let mut wrong = Vec::new();
    for (protocol, bug) in selection.bugs() {
        let found = explored(protocol, bug.scope, Some(bug.name), selection);
        if let Err(reason) = is_found(&bug, &found) {
            wrong.push(format!("{} {}: {reason}", protocol.name(), bug.name));
        }
    }
    assert_none(&wrong);
}

fn is_found(bug: &Bug, found: &CheckReport) -> Result<(), String> {
    let broken = found.report.property(bug.breaks);
    let broken = broken.ok_or_else(|| format!("there is no property `{}`", bug.breaks))?;
    if (found.report.verdict, broken.verdict) != (Verdict::Violated, PropertyVerdict::Violated) {
        let (cut, verdict) = (found.report.cut, broken.verdict);
        return Err(format!("`{}` is {verdict:?} in {} (cut: {cut:?})", bug.breaks, bug.scope));
    }
    let length = steps(found, broken).ok_or("the violation has no counterexample")?;
    for other in &found.report.properties {
        let is_violated = other.verdict == PropertyVerdict::Violated;
        if let Some(shorter) = steps(found, other).filter(|other| is_violated && *other < length) {
            return Err(format!(
                "it breaks `{}` after {shorter} steps, `{}` only after {length}",
                other.name, bug.breaks
            ));
        }
    }
    // Users see the first counterexample, so it has to be the one for the property that the bug names.
    match found.report.counterexample() {
        Some((name, _)) if name == bug.breaks => Ok(()),
        other => Err(format!("the counterexample shown is that of {:?}", other.map(|o| o.0))),
    }
}

/// Saves the counterexample of a bug as text, and reads this text again.
fn saved_and_read(
    protocol: Protocol,
    bug: &Bug,
    found: &CheckReport,
) -> Result<SavedCounterexample, String> {
    let (property, path) = found.report.counterexample().ok_or("there is no counterexample")?;
    let buggy = instance(protocol, bug.scope, Some(bug.name), &[]);
    let saved = buggy.save(property, found.prefix_steps, path);
    let text = serde_json::to_string_pretty(&saved).map_err(|error| error.to_string())?;
    let read: SavedCounterexample =
        serde_json::from_str(&text).map_err(|error| error.to_string())?;
    if read == saved { Ok(read) } else { Err("it changes when it is saved and read".to_owned()) }
}

/// Verifies that the counterexample of every seeded bug can be saved as text and replayed. A new instance
/// with the bug has to reach the same violation. In an instance without the bug, a step has to be impossible,
/// or the last state must not violate the property.
pub fn counterexamples_replay_only_with_their_bug(selection: Selection) {
    let mut wrong = Vec::new();
    for (protocol, bug) in selection.bugs() {
        let found = explored(protocol, bug.scope, Some(bug.name), selection);
        let result = saved_and_read(protocol, &bug, &found).and_then(|saved| {
            replays(&*instance(protocol, bug.scope, Some(bug.name), &[]), &saved, &found)?;
            is_refuted(&*instance(protocol, bug.scope, None, &[]), &saved)
        });
        if let Err(reason) = result {
            wrong.push(format!("{} {}: {reason}", protocol.name(), bug.name));
        }
    }
    assert_none(&wrong);
}

fn replays(
    buggy: &dyn Instance,
    saved: &SavedCounterexample,
    found: &CheckReport,
) -> Result<(), String> {
    let replayed = buggy.replay(saved).map_err(|error| format!("no replay: {error}"))?;
    let (property, path) = found.report.counterexample().ok_or("there is no counterexample")?;
    let same = replayed.property.name == property
        && replayed.prefix_steps == found.prefix_steps
        && replayed.path == *path;
    if same { Ok(()) } else { Err("the replay differs from what was found".to_owned()) }
}

fn is_refuted(correct: &dyn Instance, saved: &SavedCounterexample) -> Result<(), String> {
    match correct.replay(saved) {
        Err(ReplayError::Impossible { .. } | ReplayError::NotShown { .. }) => Ok(()),
        Err(error) => Err(format!("without the bug: {error}")),
        Ok(_) => Err("its counterexample replays without the bug as well".to_owned()),
    }
}

/// One in `SHARE` fast searches belongs to a sample. Tests repeat the searches of a sample in another way,
/// for example on more threads.
const SHARE: u64 = 12;

/// A search that tests repeat: its protocol, scope and seeded bug.
pub type RepeatedSearch = (Protocol, &'static str, Option<&'static str>);

/// Returns the searches of a selection that a test repeats. `test` names the test, because each test repeats a
/// sample of its own. The sample is taken from the searches for which `is_suitable` returns true.
pub fn repeated_searches(
    test: &str,
    selection: Selection,
    is_suitable: impl Fn(&RepeatedSearch) -> bool,
) -> Vec<RepeatedSearch> {
    let scopes = selection.scopes().into_iter().map(|(p, scope)| (p, scope.name, None));
    let bugs = selection.bugs().into_iter().map(|(p, bug)| (p, bug.scope, Some(bug.name)));
    let share = if selection == Selection::Fast { SHARE } else { 1 };
    let is_in_sample = |(protocol, scope, bug): &RepeatedSearch| {
        Golden::read(protocol.name()).is_in_sample(&bug.map_or(Key::scope(scope), Key::bug))
    };
    let suitable = scopes.chain(bugs).filter(is_in_sample).filter(is_suitable);
    let searches = slow_test_sample::part(suitable, share, |(protocol, scope, bug)| {
        (test.to_owned(), protocol.name(), *scope, *bug)
    });
    if searches.is_empty() {
        slow_test_sample::say_left_out(&format!("{test}, {selection:?} searches"));
    }
    searches
}

/// Verifies that counts and verdicts are the same on every number of threads and in every run. Scopes are
/// explored completely. Searches for bugs explore all states up to the depth at which the bug is found.
pub fn counts_do_not_depend_on_threads(selection: Selection) {
    let mut wrong = Vec::new();
    for (protocol, scope, bug) in repeated_searches("threads", selection, |_| true) {
        let first = explored(protocol, scope, bug, selection);
        // Skips searches that were cut by the limit on the number of states. Their counts can differ, because
        // threads notice the limit at different times.
        if first.report.cut.is_some() {
            continue;
        }
        for threads in [1, 2] {
            let fresh = instance(protocol, scope, bug, &[]);
            let again = check(&*fresh, Engine::Quorate, threads, selection.most());
            if counts(&first) != counts(&again) {
                wrong.push(format!(
                    "{} {scope} {bug:?}: {:?} on 2 threads, then {:?} on {threads}",
                    protocol.name(),
                    counts(&first),
                    counts(&again)
                ));
            }
        }
    }
    assert_none(&wrong);
}

/// Results that must be equal in two runs: distinct states, generated states and depth, and for each property
/// the verdict and the length of its path.
type Counts = (u64, u64, u32, Vec<(&'static str, PropertyVerdict, Option<usize>)>);

fn counts(found: &CheckReport) -> Counts {
    let report = &found.report;
    let judged = report.properties.iter();
    let verdicts = judged.map(|property| (property.name, property.verdict, steps(found, property)));
    (report.distinct, report.generated, report.depth, verdicts.collect())
}

/// Largest number of generated states of a scope that the oracle and stateright explore. Both are slow, because they
/// reuse no results: they execute each event anew in every state, with all messages that the event delivers.
const MOST_EVENTS: u64 = 600_000;

/// Scopes that would take the oracle and stateright minutes although they are small. In these scopes, a single event
/// delivers all messages that follow from a timeout, command or random choice. There are very many such events, and
/// most of them change nothing, but both searches execute them all.
const TOO_SLOW: [(&str, &str); 3] =
    [("gossip", "fanout"), ("redis-cluster", "detection"), ("redis-cluster", "old-masters")];

/// Returns a sample of the scopes that are small enough for the oracle and every engine, with the default
/// engine's report. `search` names the search to compare with, because each search has a sample of its own.
fn small_scopes(search: &str) -> Vec<(Protocol, ScopeInfo, std::sync::Arc<CheckReport>)> {
    let explored = Selection::Fast.scopes().into_iter().map(|(protocol, scope)| {
        let found = explored(protocol, scope.name, None, Selection::Fast);
        (protocol, scope, found)
    });
    // The searches to compare with are slow. Unless everything is tested, this function therefore returns only
    // scopes with at most a sixth of the usual limits on states.
    let part = if slow_test_sample::is_everything() { 1 } else { 6 };
    let is_small = |found: &CheckReport| {
        found.report.distinct <= SMALL / part && found.report.generated <= MOST_EVENTS / part
    };
    let is_slow = |protocol: Protocol, scope: &str| TOO_SLOW.contains(&(protocol.name(), scope));
    let small = explored
        .filter(|(protocol, scope, found)| is_small(found) && !is_slow(*protocol, scope.name));
    slow_test_sample::part(small, SHARE, |(protocol, scope, _)| {
        (search.to_owned(), protocol.name(), scope.name)
    })
}

/// Compares the default engine's reports on small scopes with another search, on all cores. `wrong` runs the
/// other search and returns the differences.
fn compare_small_scopes(
    search: &str,
    wrong: impl Fn(Protocol, &ScopeInfo, &CheckReport) -> Vec<String> + Sync + Send,
) {
    let scopes = small_scopes(search).into_par_iter();
    let wrong = scopes.flat_map_iter(|(protocol, scope, found)| wrong(protocol, &scope, &found));
    assert_none(&wrong.collect::<Vec<_>>());
}

/// Verifies that the oracle finds the same number of states and equally long shortest paths as the default
/// engine. The oracle is a plain exploration with a set of whole states, while the engine identifies states
/// by their fingerprints.
pub fn counts_agree_with_the_oracle() {
    compare_small_scopes("oracle", |protocol, scope, found| {
        let name = format!("{} {}", protocol.name(), scope.name);
        let Some(exact) = instance(protocol, scope.name, None, &[]).oracle(SMALL) else {
            return vec![format!("{name}: the oracle finds more than {SMALL} states")];
        };
        let mut wrong = Vec::new();
        let report = &found.report;
        let counts = (report.distinct, report.generated, report.depth);
        if counts != (exact.distinct, exact.generated, exact.depth) {
            wrong.push(format!("{name}: {counts:?} but exactly {exact:?}"));
        }
        let shown = report.properties.iter().map(|p| {
            let steps = steps(found, p).and_then(|steps| u32::try_from(steps).ok());
            (p.name, steps)
        });
        let shown: Vec<_> = shown.collect();
        if shown != exact.shown {
            wrong.push(format!("{name}: shortest {shown:?} but exactly {:?}", exact.shown));
        }
        wrong
    });
}

/// Largest number of distinct states of a scope that is explored with every combination of options.
const TINY: u64 = 2_500;

/// Verifies that the search finds the same as the oracle with every combination of options: on one, two and
/// four threads, by fingerprints and by whole states. Covers small scopes of every protocol, without a bug and
/// with each seeded bug. The searches continue after a violation, so that they explore all states.
pub fn all_options_agree_with_the_oracle() {
    let mut wrong = Vec::new();
    for protocol in models::PROTOCOLS.iter().copied() {
        let mut compared = 0;
        let bugs = protocol.bugs().iter().map(|bug| Some(bug.name));
        for bug in [None].into_iter().chain(bugs) {
            for set in smaller(protocol) {
                let is_selected = slow_test_sample::selects(&(protocol.name(), bug, &set), SHARE);
                // Compares at least one scope of each protocol, even if the sample selects none.
                if compared > 0 && !is_selected {
                    continue;
                }
                let fresh = || instance(protocol, "small", bug, &set);
                let Some(exact) = fresh().oracle(TINY) else { continue };
                compared += 1;
                for (threads, is_exact) in
                    [1, 2, 4].into_iter().flat_map(|n| [(n, false), (n, true)])
                {
                    let found = explored_to_the_end(&*fresh(), threads, is_exact);
                    if found != exact {
                        let name = protocol.name();
                        wrong.push(format!(
                            "{name} {bug:?} {set:?}, {threads} threads, exact: {is_exact}: \
                             {found:?} and not {exact:?}"
                        ));
                    }
                }
            }
        }
        println!("{}: {compared} spaces", protocol.name());
        if compared == 0 {
            wrong.push(format!("{}: no space is small enough to compare", protocol.name()));
        }
    }
    assert_none(&wrong);
}

fn explored_to_the_end(instance: &dyn Instance, threads: usize, exact: bool) -> Exploration {
    let options = Options { threads, exact, keep_going: true, ..Options::default() };
    let found = instance.check(&options, &Watch::new()).expect("a report");
    let report = &found.report;
    assert!(report.complete, "{} {:?}", instance.protocol(), instance.bug());
    let steps = |p| steps(&found, p).and_then(|steps| u32::try_from(steps).ok());
    Exploration {
        distinct: report.distinct,
        generated: report.generated,
        depth: report.depth,
        shown: report.properties.iter().map(|p| (p.name, steps(p))).collect(),
    }
}

/// Verifies that an engine of stateright finds the same number of distinct states as the default engine.
/// Engines of stateright stop when every property is decided, so they explore all states only if no property
/// is violated.
pub fn counts_agree_with_engine(engine: Engine) {
    compare_small_scopes(engine.name(), |protocol, scope, found| {
        let fresh = instance(protocol, scope.name, None, &[]);
        let theirs = check(&*fresh, engine, 1, SMALL).report;
        let (ours, theirs) =
            ((found.report.verdict, found.report.distinct), (theirs.verdict, theirs.distinct));
        let name = protocol.name();
        let differs = || format!("{name} {}: {engine} {theirs:?}, ours {ours:?}", scope.name);
        (ours != theirs).then(differs).into_iter().collect()
    });
}

/// Verifies that exact searches, which compare whole states, and depth-first searches find the same as the
/// default search, in small scopes and with every seeded bug.
pub fn exact_and_depth_first_searches_agree() {
    let mut wrong = Vec::new();
    for (protocol, scope, bug) in repeated_searches("other searches", Selection::Fast, |_| true) {
        let usual = explored(protocol, scope, bug, Selection::Fast);
        if usual.report.distinct > SMALL {
            continue;
        }
        let name = format!("{} {scope} {bug:?}", protocol.name());
        let limits = Limits { states: Some(SMALL), ..Limits::default() };
        let options = Options { limits, threads: 1, exact: true, ..Options::default() };
        let run = |options: &Options| {
            let fresh = instance(protocol, scope, bug, &[]);
            fresh.check(options, &Watch::new()).expect("a report")
        };
        let exact = run(&options);
        if counts(&exact) != counts(&usual) || !exact.report.exact {
            wrong.push(format!("{name}: {:?}, exactly {:?}", counts(&usual), counts(&exact)));
        }
        let deep = run(&Options { engine: Engine::QuorateDfs, exact: false, ..options });
        let found = |found: &CheckReport| {
            let report = &found.report;
            (report.verdict, report.complete.then_some((report.distinct, report.generated)))
        };
        // The two searches explore states in different orders, so the depth-first search may reach the limit
        // on the number of states before it finds the bug.
        let has_strayed = bug.is_some() && deep.report.cut.is_some();
        if found(&deep) != found(&usual) && !has_strayed {
            wrong.push(format!("{name}: {:?}, depth-first {:?}", found(&usual), found(&deep)));
        }
    }
    assert_none(&wrong);
}

/// Verifies that the counts of all events add up to the number of generated states, and that protocols
/// declare all messages and timers that occur.
pub fn coverage_adds_up() {
    let mut wrong = Vec::new();
    for (protocol, scope) in Selection::Fast.scopes() {
        let found = explored(protocol, scope.name, None, Selection::Fast);
        let name = format!("{} {}", protocol.name(), scope.name);
        let fired: u64 = found.coverage.iter().map(|covered| covered.fired).sum();
        // The initial state is counted as generated, but no event leads to it.
        if fired + 1 != found.report.generated {
            wrong.push(format!("{name}: {fired} events, {} states", found.report.generated));
        }
        let shown: Vec<_> = found.coverage.iter().map(|c| (c.kind, c.subject())).collect();
        let repeated = shown.iter().enumerate().filter(|(i, kind)| shown[..*i].contains(kind));
        wrong.extend(repeated.map(|(_, kind)| format!("{name}: {kind:?} is listed twice")));
        let undeclared = undeclared(protocol, scope.name, &found);
        wrong.extend(undeclared.iter().map(|what| format!("{name}: {what} is not declared")));
    }
    assert_none(&wrong);
}

/// Returns the messages and timers that occur in a scope although the protocol does not declare them. If a
/// protocol declares none for a kind of event, all are accepted. To find the declared ones, the function runs
/// a search that stops at depth 0, and whose report lists all of them as never fired.
fn undeclared(protocol: Protocol, scope: &str, found: &CheckReport) -> Vec<String> {
    let at_once = Limits { depth: Some(0), ..Limits::default() };
    let options = Options { limits: at_once, threads: 1, coverage: true, ..Options::default() };
    let fresh = instance(protocol, scope, None, &[]);
    let declared = fresh.check(&options, &Watch::new()).expect("a report").coverage;
    let is_declared = |covered: &Covered| {
        let mut of_kind = declared.iter().filter(|other| other.kind == covered.kind).peekable();
        // Random choices are always accepted, because protocols do not declare them.
        covered.choice.is_some()
            || of_kind.peek().is_none()
            || of_kind.any(|other| other.subject() == covered.subject())
    };
    let strange = found.coverage.iter().filter(|covered| !is_declared(covered));
    strange.map(|covered| format!("{} {:?}", covered.kind, covered.subject())).collect()
}

/// Limits on the distinct states of the searches that look for declared events. Few states are enough for most events.
const UNTIL_FIRED: [u64; 3] = [2_000, 100_000, 20_000_000];

/// Verifies that every message, timer, command and fault that a protocol declares has an effect in at least one scope.
/// Otherwise a mistake could prevent this effect, and no scope would reveal the mistake.
pub fn every_event_fires_in_some_scope() {
    let mut wrong = Vec::new();
    for protocol in models::PROTOCOLS {
        let mut scopes: Vec<(&str, Vec<Covered>)> =
            protocol.scopes().iter().map(|scope| (scope.name, Vec::new())).collect();
        scopes.retain(|(scope, _)| !scope.starts_with(LARGE));
        let missing = |scopes: &[(&str, Vec<Covered>)]| {
            never_fired(scopes.iter().flat_map(|(_, covered)| covered.iter().cloned()))
        };
        for most in UNTIL_FIRED {
            for index in 0..scopes.len() {
                let (scope, covered) = &scopes[index];
                let missing_here = never_fired(covered.iter().cloned());
                let all_missing = missing(&scopes);
                if covered.is_empty()
                    || missing_here.iter().any(|event| all_missing.contains(event))
                {
                    let instance = instance(*protocol, scope, None, &[]);
                    let checked = check(&*instance, Engine::Quorate, 2, most);
                    scopes[index].1 = instance.coverage_with_script(&checked);
                }
            }
        }
        let missing = missing(&scopes);
        wrong.extend(missing.iter().map(|event| format!("{}: {event:?}", protocol.name())));
    }
    assert_none(&wrong);
}

/// Whether a name consists of lower-case letters, digits and hyphens, as all names that users type should.
pub fn is_kebab_case(name: &str) -> bool {
    let is_word = |word: &str| {
        !word.is_empty() && word.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit())
    };
    name.split('-').all(is_word)
}

/// Returns the names that occur more than once.
pub fn repeated<'a>(names: impl IntoIterator<Item = &'a str>) -> Vec<&'a str> {
    let mut names: Vec<_> = names.into_iter().collect();
    names.sort_unstable();
    let repeated = names.windows(2).filter(|pair| pair[0] == pair[1]).map(|pair| pair[0]);
    let mut repeated: Vec<_> = repeated.collect();
    repeated.dedup();
    repeated
}

/// Returns the names that a protocol defines, in a separate list for each kind of thing, such as `scope` or
/// `bug`.
pub fn names(protocol: &dyn Listed) -> Vec<(&'static str, Vec<&'static str>)> {
    let values = protocol
        .bounds()
        .iter()
        .map(|bound| ("value of a bound", bound.values.iter().map(|value| value.name).collect()));
    let lists = [
        ("scope", protocol.scopes().iter().map(|scope| scope.name).collect()),
        ("bug", protocol.bugs().iter().map(|bug| bug.name).collect()),
        ("bound", protocol.bounds().iter().map(|bound| bound.name).collect()),
        ("property", protocol.properties().iter().map(|property| property.name).collect()),
    ];
    lists.into_iter().chain(values).collect()
}
