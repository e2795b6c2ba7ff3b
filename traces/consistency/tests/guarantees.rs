//! Tests the guarantees about revisions and watches: on made-up histories with the shapes of etcd's bugs, and on random
//! reports against an oracle that compares everything with everything.
//!
//! `record` has shown six of these bugs in real servers, but not the others:
//!
//! | issue | bug | why not |
//! |---|---|---|
//! | 13766, 14685 | a crash skips or repeats a write | only in early releases of 3.5, which our sources of packages lack |
//! | 14571 | members diverge when authentication is switched on | no client changes users |
//! | 17247 | an event appears twice | it was never released |
//! | 17529 | a starved stream loses events | each watcher has its own stream, and reads at once |
//! | 18667 | members diverge on a transaction that reads a compacted revision | no client reads old revisions |
//! | 20221 | a watch on a future revision gets old events | it must be open while its member receives a snapshot |
//! | 20418 | a stale read after a pause | it is rare, and no demonstration aims at it |

use std::cell::Cell;
use std::collections::BTreeSet;

use consistency::{guarantees, survey};
use formats::Source;
use history::revisions::{Answer, Change, Watch};
use history::{History, Timeline, Value};

fn read(text: &str) -> History {
    let history = formats::read([Source::bytes("test", text)], &formats::Options::default());
    history.unwrap_or_else(|error| panic!("{error} in {text}"))
}

fn broken(history: &History) -> Vec<&'static str> {
    guarantees::check(history).findings.iter().map(|finding| finding.guarantee.name()).collect()
}

/// Makes a history of steps that follow each other, a second apart: `put KEY VALUE REVISION`,
/// `get KEY VALUE REVISION STORE`, `lost KEY VALUE`, `refused KEY VALUE`, or `watch FROM FIELD CONTENT`.
fn history_of(steps: &str) -> History {
    let line = |(step, second): (&str, u64)| {
        let at = second * 1_000_000_000;
        let own = match step.split(' ').collect::<Vec<_>>()[..] {
            ["put", key, value, version] => {
                format!(r#""ok","f":"write","key":{key},"value":{value},"version":{version}"#)
            }
            ["lost", key, value] => format!(r#""info","f":"write","key":{key},"value":{value}"#),
            ["refused", key, value] => format!(r#""fail","f":"write","key":{key},"value":{value}"#),
            ["get", key, value, version, store] => {
                format!(
                    r#""ok","f":"read","key":{key},"result":{value},"version":{version},"revision":{store}"#
                )
            }
            ["watch", from, field, content] => {
                return format!(r#"{{"watch":1,"from":{from},"at":{at},"{field}":{content}}}"#);
            }
            _ => panic!("{step}"),
        };
        format!(r#"{{"process":{second},"invoke":{at},"return":{},"type":{own}}}"#, at + 1)
    };
    let lines: Vec<_> = steps.split("; ").zip(0..).map(line).collect();
    read(&format!("{{\"schema\":1,\"versions\":\"revision\"}}\n{}", lines.join("\n")))
}

const THREE_PUTS: &str = "put 1 10 2; put 2 20 3; put 3 30 4";

#[test]
fn made_up_histories_with_the_shapes_of_etcds_bugs_break_their_guarantees() {
    for (issue, steps, expected) in [
        ("13766, 14571, 18667: a member lacks a write", "get 3 30 3 3", "unique-revisions"),
        ("14370: the last write is lost", "put 4 40 4", "unique-revisions"),
        ("14685: a write is applied twice", "get 3 30 5 5", "unique-revisions"),
        ("15220", "watch 2 progress 4; watch 2 events [[2,1,10]]", "bookmarkable-watches"),
        ("15271", "watch 0 events [[3,2,20]]; watch 0 events [[2,1,10]]", "ordered-watches"),
        ("17247", "watch 2 events [[2,1,10],[2,1,10]]", "unique-watches"),
        ("17529", "watch 2 events [[2,1,10]]; watch 2 events [[4,3,30]]", "reliable-watches"),
        ("17780", "put 3 null 5; get 3 null 0 3", "increasing-revisions"),
        (
            "18089, 19179",
            "put 3 null 5; put 1 11 6; watch 5 events [[6,1,11]]",
            "resumable-watches",
        ),
        ("20221: old events", "watch 9 events [[4,3,30]]", "resumable-watches"),
        ("20418: stale, though the value is right", "get 1 10 2 3", "increasing-revisions"),
        (
            "a split revision",
            "watch 5 events [[5,1,11]]; watch 5 events [[5,2,21]]",
            "atomic-watches",
        ),
        (
            "a write without an answer, twice",
            "lost 1 11; watch 5 events [[5,1,11],[6,1,11]]",
            "unique-revisions",
        ),
        ("a refused write", "refused 1 11; watch 5 events [[5,1,11]]", "unique-revisions"),
        ("a notification", "watch 0 progress 9; put 1 11 5", "increasing-revisions"),
        (
            "`from` only once",
            "watch 2 events [[2,1,10]]; watch null events [[4,3,30]]",
            "reliable-watches",
        ),
        ("an old value", "put 1 11 5; get 1 10 2 5", "consistent-reads"),
    ] {
        assert_eq!(
            broken(&history_of(&format!("{THREE_PUTS}; {steps}"))).first(),
            Some(&expected),
            "{issue}"
        );
    }
}

#[test]
fn what_etcd_allows_breaks_nothing() {
    for (what, steps) in [
        ("a serializable read", "put 1 11 5; get 1 10 2 null"),
        ("writes of other users", "put 1 11 90; watch 4 events [[4,3,30],[90,1,11]]"),
        ("a write without an answer", "lost 3 30; get 3 30 5 5"),
        ("a late watch", "watch 2 events [[2,1,10]]"),
        (
            "a compaction",
            "watch 2 events [[2,1,10]]; watch 2 compacted 4; watch 4 events [[4,3,30]]",
        ),
        ("a watch from now on", "watch 0 events [[4,3,30]]"),
    ] {
        assert_eq!(broken(&history_of(&format!("{THREE_PUTS}; {steps}"))), [""; 0], "{what}");
    }
}

#[test]
fn a_guarantee_is_kept_only_if_something_was_compared() {
    use guarantees::Guarantee::*;
    for (guarantee, without, with) in [
        (UniqueRevisions, "put 1 10 2", "put 1 11 3"),
        (IncreasingRevisions, "put 1 10 2; get 1 10 2 null", "get 1 10 2 2"),
        (ConsistentReads, "put 1 10 2; get 1 10 2 null", "get 1 10 2 2"),
        (Unique, "watch 2 events [[2,1,10]]", "watch 2 events [[3,1,11]]"),
        (Ordered, "watch 2 events [[2,1,10]]", "watch 2 events [[3,1,11]]"),
        (Atomic, "watch 2 events [[2,1,10],[3,1,11]]", "watch 2 events [[4,1,12],[4,2,20]]"),
        (Reliable, "watch 2 events [[2,1,10],[4,1,11]]", "put 1 12 5; watch 2 events [[5,1,12]]"),
        (Resumable, "watch 2 events [[3,1,10]]", "get 1 10 3 3"),
        (Resumable, "put 1 10 2; watch 0 events [[2,1,10]]", "watch 2 events [[2,1,10]]"),
        (Bookmarkable, "put 1 10 2; watch 2 events [[2,1,10]]", "watch 2 progress 2"),
    ] {
        for (steps, is_tested) in [(without, false), (&format!("{without}; {with}"), true)] {
            let report = guarantees::check(&history_of(steps));
            assert_eq!(report.kept.contains(&guarantee), is_tested, "{guarantee:?}: {steps}");
            assert_eq!(report.untested.iter().all(|one| one.0 != guarantee), is_tested, "{steps}");
        }
    }
    assert_eq!(guarantees::check(&history_of("lost 1 10")).untested, []);
}

#[test]
fn the_check_can_be_stopped_at_each_of_its_questions() {
    let round = |n| format!("put 1 {n} {n}; get 1 {n} {n} {n}; watch 1 events [[{n},1,{n}]]");
    let history = history_of(&(1..3_000).map(round).collect::<Vec<_>>().join("; "));
    let is_stopped_at = |last: &u32| {
        let asked = Cell::new(0);
        let report = guarantees::check_until(&history, &|| asked.replace(asked.get() + 1) == *last);
        assert_eq!(asked.get(), last + u32::from(report.is_none()));
        report.is_none()
    };
    assert!((0..).take_while(is_stopped_at).count() > 15);
}

#[test]
fn unconfirmed_writes_and_the_longest_outage_are_counted() {
    let history =
        history_of("put 1 10 2; put 1 11 3; lost 2 20; lost 2 21; get 1 11 3 3; put 2 22 4");
    let writes = survey::writes(&history).expect("registers");
    assert_eq!((writes.acknowledged, writes.unconfirmed, writes.never_read), (3, 2, 1));
    let outage = survey::longest_outage(&history, &Timeline::of(&history));
    assert_eq!(outage, Some((1_000_000_001, 4_000_000_001)));
}

#[test]
fn the_longest_outage_is_the_first_longest_gap_between_sorted_returns() {
    for seed in 0..300 {
        let mut random = fastrand::Rng::with_seed(seed);
        let mut times: Vec<_> =
            (0..=seed % 30).map(|_| random.u64(1..seed + 2) * 1_000_003).collect();
        let line = |end| {
            format!(r#"{{"process":0,"f":"delete","type":"ok","invoke":0,"return":{end}}}"#) + "\n"
        };
        let history = read(&times.iter().map(line).collect::<String>());
        times.push(0);
        times.sort_unstable();
        let gaps = times.windows(2).rev().map(|pair| (pair[0], pair[1]));
        let expected = gaps.max_by_key(|(from, to)| to - from);
        assert_eq!(survey::longest_outage(&history, &Timeline::of(&history)), expected);
    }
}

/// The oracle knows which keys each way of writing a watch means, and shares nothing with the reader.
#[test]
fn a_watch_of_a_key_or_a_prefix_must_receive_the_changes_of_exactly_its_keys() {
    let keys = [r#""a""#, r#""ab""#, r#""b""#, "1", "12"];
    let selections: [(&str, &[usize]); 7] = [
        (r#""key":null"#, &[0, 1, 2, 3, 4]),
        (r#""key":"a""#, &[0]),
        (r#""key":1"#, &[3]),
        (r#""prefix":"a""#, &[0, 1]),
        (r#""prefix":"1""#, &[3, 4]),
        (r#""key":"a","prefix":false"#, &[0]),
        (r#""Key":"a","WithPrefix":true"#, &[0, 1]),
    ];
    let mut verdicts = BTreeSet::new();
    for seed in 0..1_000 {
        let mut random = fastrand::Rng::with_seed(seed);
        let (selection, watched) = selections[random.usize(..selections.len())];
        let from = random.u64(1..4);
        let start = ["from", "start_revision"][random.usize(..2)];
        let (mut lines, mut due, mut received) = (Vec::new(), Vec::new(), Vec::new());
        for at in 1..12 {
            let index = random.usize(..keys.len());
            let (key, is_due) = (keys[index], at >= from && watched.contains(&index));
            let write = format!(r#""f":"write","key":{key},"value":{at},"version":{at}"#);
            lines.push(format!(
                r#"{{"process":0,{write},"type":"ok","invoke":{at},"return":{at}}}"#
            ));
            due.extend(is_due.then_some(at));
            if is_due != (random.u8(..15) == 0) {
                let events = format!(r#""at":{at},"events":[[{at},{key},{at}]]"#);
                lines.push(format!(r#"{{"watch":0,{selection},"{start}":{from},{events}}}"#));
                received.push(at);
            }
        }
        random.shuffle(&mut lines);
        let text = format!("{{\"schema\":1,\"versions\":\"revision\"}}\n{}", lines.join("\n"));
        let is_kept = broken(&read(&text)).is_empty();
        assert_eq!(is_kept, due.starts_with(&received), "{text}");
        verdicts.insert((selection, is_kept));
    }
    assert_eq!(verdicts.len(), 2 * selections.len());
}

// ---- Random reports ----------------------------------------------------------------------------

const KEYS: [&str; 4] = ["a", "ab", "b", "ba"];

/// A correct store, whose answers are falsified once in `rarely` times.
struct Store {
    random: fastrand::Rng,
    rarely: u32,
    /// Revisions and keys. The value is the revision.
    changes: Vec<(u64, &'static str)>,
}

impl Store {
    fn errs(&mut self) -> bool {
        self.random.u32(..self.rarely) == 0
    }

    fn told(&mut self, revision: u64) -> u64 {
        if self.errs() {
            (revision + self.random.u64(..5)).saturating_sub(2).max(1)
        } else {
            revision
        }
    }

    fn request(&mut self, moment: u64) -> String {
        let mut keys = KEYS;
        self.random.shuffle(&mut keys);
        let mut revision = self.changes.last().map_or(1, |last| last.0);
        let (input, output) = if self.random.bool() {
            revision += 1;
            let keys = &keys[..self.random.usize(1..3)];
            self.changes.extend(keys.iter().map(|key| (revision, *key)));
            let put = |key| {
                format!(
                    r#"{{"Type":"put-operation","Put":{{"Key":"{key}","Value":{{"Hash":{revision}}}}}}}"#
                )
            };
            let (puts, results) = (
                keys.iter().map(put).collect::<Vec<_>>().join(","),
                vec!["{}"; keys.len()].join(","),
            );
            (
                format!(r#""txn","Txn":{{"OperationsOnSuccess":[{puts}]}}"#),
                format!(r#""Txn":{{"Results":[{results}]}}"#),
            )
        } else {
            let (key, old) = (keys[0], self.random.u64(..2) * self.random.u64(..=revision));
            let as_of = self.told(if old == 0 { revision } else { old });
            let last =
                self.changes.iter().rfind(|change| change.0 <= as_of && change.1 == key).copied();
            let kv = last.map(|(at, _)| {
                format!(
                    r#"{{"Key":"{key}","Value":{{"Hash":{at}}},"ModRevision":{}}}"#,
                    self.told(at)
                )
            });
            (
                format!(r#""range","Range":{{"Start":"{key}","Revision":{old}}}"#),
                format!(r#""Range":{{"KVs":[{}]}}"#, kv.unwrap_or_default()),
            )
        };
        let (call, end, revision) =
            (moment - self.random.u64(..3), moment + self.random.u64(..3), self.told(revision));
        let output = if self.random.u8(..5) == 0 { r#""Error":"lost""#.to_owned() } else { output };
        let answer = format!(r#""Output":{{{output},"Revision":{revision}}}"#);
        format!(
            r#"{{"ClientId":{moment},"Input":{{"Type":{input}}},"Call":{call},"Return":{end},{answer}}}"#
        )
    }

    fn watch(&mut self) -> String {
        let (key, is_prefix, from) =
            (KEYS[self.random.usize(..4)], self.random.bool(), self.random.u64(1..6));
        let mut events = self.changes.clone();
        events.retain(|(at, name)| {
            (*at >= from && (*name == key || is_prefix && name.starts_with(key))) != self.errs()
        });
        if events.len() > 1 && self.errs() {
            let (one, other) =
                (self.random.usize(..events.len()), self.random.usize(..events.len()));
            if self.random.bool() {
                events.swap(one, other)
            } else {
                events.insert(one, events[other])
            }
        }
        let event = |(at, key): &(u64, &str)| {
            format!(
                r#"{{"Type":"put-operation","Key":"{key}","Value":{{"Hash":{at}}},"Revision":{at}}}"#
            )
        };
        let (mut responses, splits) = (Vec::new(), self.errs());
        for group in events.chunk_by(|one, next| one.0 == next.0 && !splits) {
            responses.push(format!(
                r#"{{"Events":[{}]}}"#,
                group.iter().map(event).collect::<Vec<_>>().join(",")
            ));
            if self.random.bool() {
                responses.push(format!(
                    r#"{{"IsProgressNotify":true,"Revision":{}}}"#,
                    self.told(group[0].0)
                ));
            }
        }
        responses.truncate(self.random.usize(..9));
        let request = format!(
            r#"{{"Key":"{key}","WithPrefix":{is_prefix},"Revision":{}}}"#,
            from * self.random.u64(..2)
        );
        format!(r#"{{"Request":{request},"Responses":[{}]}}"#, responses.join(","))
    }
}

fn random_report(seed: u64, rarely: u32) -> String {
    let mut store = Store { random: fastrand::Rng::with_seed(seed), rarely, changes: Vec::new() };
    let mut lines: Vec<_> = (5..17).map(|moment| store.request(moment)).collect();
    lines.extend([store.watch(), store.watch()]);
    store.random.shuffle(&mut lines);
    lines.join("\n")
}

fn any_pair<T>(all: &[T], clash: impl Fn(&T, &T) -> bool) -> bool {
    (0..all.len())
        .any(|one| (0..all.len()).any(|other| one != other && clash(&all[one], &all[other])))
}

/// Returns whether revisions repeat, whether they go back, whether a read is wrong, and whether a watch is.
fn oracle(history: &History) -> [bool; 4] {
    let (answers, watches) = (&history.revisions.answers, &history.revisions.watches);
    let events =
        watches.iter().flat_map(|watch| &watch.responses).flat_map(|response| &response.events);
    let all: Vec<_> =
        answers.iter().flat_map(|one| one.changes.iter().chain(&one.found)).chain(events).collect();
    let writes: Vec<_> = answers.iter().filter(|one| !one.changes.is_empty()).collect();
    let first = writes.iter().map(|write| write.revision).min().unwrap_or(u64::MAX);
    let is_repeat = |one: &&Change, other: &&Change| {
        (one.key, one.value) == (other.key, other.value)
            && (first..other.revision).contains(&one.revision)
    };
    let contradicts = |write: &Answer, seen: &Change| {
        let is_again =
            write.changes.iter().any(|own| (own.key, own.value) == (seen.key, seen.value));
        seen.revision == write.revision && !is_again
    };
    let repeat = any_pair(&all, |one, other| {
        (one.revision, one.key) == (other.revision, other.key) && one != other
    }) || any_pair(&all, is_repeat)
        || writes.iter().any(|write| all.iter().any(|seen| contradicts(write, seen)));
    let go_back = any_pair(answers, |one, next| {
        let least = one.revision + u64::from(!next.changes.is_empty());
        one.origin.end < next.origin.call && next.is_current && next.revision < least
    });
    let misread = answers.iter().any(|read| {
        let known =
            |key| all.iter().filter(move |one| one.key == key && Some(one.revision) <= read.as_of);
        read.found
            .iter()
            .any(|found| known(found.key).map(|one| one.revision).max() != Some(found.revision))
    });
    [repeat, go_back, misread, watches.iter().any(|watch| is_wrong(watch, &all, &writes, history))]
}

/// Whether, after some response, a watch has not received exactly the changes up to the revision that it has reached.
fn is_wrong(watch: &Watch, all: &[&Change], writes: &[&Answer], history: &History) -> bool {
    let is_watched = |change: &Change| {
        let Value::Text(name) = history.names.key(change.key) else { panic!("keys are texts") };
        history
            .names
            .text(name)
            .strip_prefix(&watch.key)
            .is_some_and(|rest| watch.is_prefix || rest.is_empty())
    };
    let (mut received, mut reached) = (Vec::<Change>::new(), 0);
    watch.responses.iter().any(|response| {
        received.extend(&response.events);
        reached = received
            .iter()
            .map(|one| one.revision)
            .chain(response.progress)
            .fold(reached, u64::max);
        let revisions = watch.from.unwrap_or(received[0].revision)..=reached;
        let due = all.iter().filter(|one| is_watched(one) && revisions.contains(&one.revision));
        let due: BTreeSet<_> = due.map(|one| (one.revision, one.key)).collect();
        let is_swapped =
            |pair: &[Change]| writes.iter().any(|write| write.changes == [pair[1], pair[0]]);
        due != received.iter().map(|one| (one.revision, one.key)).collect()
            || due.len() != received.len()
            || received
                .windows(2)
                .any(|pair| pair[0].revision > pair[1].revision || is_swapped(pair))
    })
}

#[test]
fn a_correct_store_is_never_accused() {
    for seed in 0..1_000 {
        let text = random_report(seed, u32::MAX);
        assert_eq!(broken(&read(&text)), [""; 0], "seed {seed}:\n{text}");
    }
}

#[test]
fn a_faulty_store_gets_the_verdicts_of_the_oracle() {
    let mut seen = BTreeSet::new();
    for seed in 0..4_000 {
        let text = random_report(seed, 25);
        let history = read(&text);
        let (names, expected) = (broken(&history), oracle(&history));
        let endings = ["unique-revisions", "increasing-revisions", "consistent-reads", "-watches"];
        let found = endings.map(|ending| names.iter().any(|name| name.ends_with(ending)));
        // If two writes share a revision, the order of its steps has no meaning.
        let compared = if expected[0] { 3 } else { 4 };
        assert_eq!(found[..compared], expected[..compared], "seed {seed}, {names:?}:\n{text}");
        seen.extend(names);
    }
    assert_eq!(seen.len(), 9, "{seen:?}");
}
