//! Traces must describe what happened. The tests go through the seeded bugs of all protocols, and
//! compare each trace with facts that were obtained without code of the explorer.

use std::collections::BTreeMap;

use crate::common::{FOUND, FoundPath};
use explorer::trace::{KEYFRAME, Trace};
use registry::StateView;
use serde_json::{Value, json};

/// Computes all states of a trace from its patches.
fn states(trace: &Trace) -> Vec<Value> {
    let mut states = vec![trace.initial.state.clone()];
    for step in &trace.steps {
        let mut state = states.last().expect("a state").clone();
        json_patch::patch(&mut state, &step.patch).expect("the patch fits");
        states.push(state);
    }
    states
}

/// Removes the `overwritten` votes from a state. They come from earlier states of the path, so a state that
/// is converted to JSON without its path has none.
fn alone(state: &Value) -> Value {
    let mut state = state.clone();
    let rows = state.pointer_mut("/view/rows").and_then(Value::as_array_mut);
    for row in rows.into_iter().flatten() {
        for cell in row["cells"].as_array_mut().expect("cells") {
            cell.as_object_mut().expect("a cell").remove("overwritten");
        }
    }
    state
}

/// Returns the ids of the messages in flight.
fn in_flight(state: &Value) -> Vec<usize> {
    let network = state["network"].as_array().expect("a list");
    network.iter().map(|entry| entry["id"].as_u64().expect("an id") as usize).collect()
}

/// Returns the messages in flight as a sorted list without ids, to compare them with a state that has
/// none.
fn network(state: &Value) -> Vec<String> {
    let network = state["network"].as_array().expect("a list").iter();
    let mut texts: Vec<_> = network
        .map(|entry| format!("{} {} {}", entry["from"], entry["to"], entry["message"]))
        .collect();
    texts.sort();
    texts
}

fn each(check: impl Fn(&FoundPath, &Trace)) {
    for found in FOUND.iter() {
        check(found, &found.trace());
    }
}

#[test]
#[ignore = "slow"]
fn every_message_arrow_runs_from_sending_to_delivery() {
    each(|found, trace| {
        let states = states(trace);
        for message in &trace.messages {
            assert_eq!(trace.messages[message.id].id, message.id);
            let ends = message.ends.iter().filter(|end| end.how != "copied");
            let last = ends.map(|end| end.step as isize).next();
            for (index, state) in states.iter().enumerate() {
                // The state with this index is the one after step `index - 1`.
                let step = index as isize - 1;
                let flies = message.sent <= step && last.is_none_or(|last| last > step);
                let is_there = in_flight(state).contains(&message.id);
                assert_eq!(is_there, flies, "{}: {message:?} in state {index}", found.bug);
            }
            let is_there = last.is_none();
            assert_eq!(message.in_flight, is_there, "{}: {message:?}", found.bug);
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_message_arrow_ends_in_the_step_that_delivers_copies_or_drops_it() {
    let names = |trace: &Trace, lane: usize| trace.lanes[lane].name.clone();
    each(|found, trace| {
        for (index, step) in trace.steps.iter().enumerate() {
            let what = format!("{} step {index}", found.bug);
            let action = &step.action;
            let is_about_one = matches!(&*action.kind, "deliver" | "duplicate" | "drop");
            assert_eq!(step.consumes.is_some(), is_about_one, "{what}");
            assert!(step.causes.iter().all(|cause| *cause < index), "{what}");
            assert!(step.sends.iter().all(|id| trace.messages[*id].sent == index as isize));
            let Some(id) = step.consumes else { continue };
            let message = &trace.messages[id];
            assert_eq!(names(trace, message.from), *action.from.as_ref().expect("a sender"));
            assert_eq!(names(trace, message.to), action.actor, "{what}");
            assert!(action.label.contains(&message.label), "{what}");
            assert!(message.ends.iter().any(|end| Some(end.how) == step.how && end.step == index));
            let is_cause = usize::try_from(message.sent).is_ok_and(|s| step.causes.contains(&s));
            assert!(is_cause || message.sent < 0, "{what}");
        }
        let sends: usize = trace.steps.iter().map(|step| step.sends.len()).sum();
        let early = trace.messages.iter().filter(|message| message.sent < 0).count();
        assert_eq!(sends + early, trace.messages.len(), "{}", found.bug);
    });
}

#[test]
#[ignore = "slow"]
fn applying_the_patches_gives_the_states_of_the_search() {
    each(|found, trace| {
        let path = &found.path;
        let seen: Vec<&StateView> =
            std::iter::once(&path.initial).chain(path.steps.iter().map(|(_, s)| s)).collect();
        let states = states(trace);
        assert_eq!(states.len(), seen.len());
        for (index, (state, seen)) in states.iter().zip(&seen).enumerate() {
            let expected = serde_json::to_value(seen).expect("a state");
            let what = format!("{} state {index}", found.bug);
            assert_eq!(state["history"], expected["history"], "{what}");
            assert_eq!(state["spent"], expected["spent"], "{what}");
            assert_eq!(network(state), network(&expected), "{what}");
            for (actor, seen) in state["actors"].as_array().unwrap().iter().zip(&seen.actors) {
                let mut seen_json = serde_json::to_value(seen).expect("an actor");
                seen_json["fields"] = json!(seen.fields);
                assert_eq!(*actor, seen_json, "{what}");
            }
            assert_eq!(alone(state)["view"], json!(seen.view), "{what}");
        }
        for (index, state) in &trace.keyframes {
            assert_eq!(states[*index], *state, "{}", found.bug);
        }
        assert!(trace.keyframes.keys().all(|index| index.is_multiple_of(KEYFRAME)));
        for (index, step) in trace.steps.iter().enumerate() {
            let (before, after) = (&states[index]["actors"], &states[index + 1]["actors"]);
            let differ = |lane: &usize| before[*lane] != after[*lane];
            let actors = after.as_array().unwrap().len();
            assert_eq!(step.changed, (0..actors).filter(differ).collect::<Vec<_>>());
        }
    });
}

#[test]
#[ignore = "slow"]
fn patches_only_add_remove_and_replace() {
    each(|_, trace| {
        for step in &trace.steps {
            let patch = serde_json::to_value(&step.patch).expect("a patch");
            let operations = patch.as_array().expect("a list").iter();
            for operation in operations {
                let op = operation["op"].as_str().expect("a name");
                assert!(["add", "remove", "replace"].contains(&op), "{op}");
            }
        }
    });
}

#[test]
#[ignore = "slow"]
fn verdicts_along_a_path_equal_those_of_replay() {
    each(|found, trace| {
        let actions = found.actions();
        for judged in &trace.properties {
            let mut spans = judged.spans.iter().peekable();
            let mut verdict = "";
            for index in 0..=trace.steps.len() {
                if spans.peek().is_some_and(|(from, _)| *from == index) {
                    verdict = spans.next().expect("a span").1;
                }
                let Some(behind) = index.checked_sub(found.prefix_steps) else { continue };
                let is_shown = found.shows(judged.name, &actions[..behind]);
                let expected = match (judged.kind, is_shown) {
                    ("always", true) => "violated",
                    ("always", false) => "holds",
                    (_, true) => "reached",
                    (_, false) => "not reached",
                };
                let name = judged.name;
                assert_eq!(verdict, expected, "{}: {name} at {index}", found.bug);
            }
            assert!(spans.next().is_none());
        }
        assert_eq!(trace.violation, Some(trace.steps.len() as isize - 1), "{}", found.bug);
    });
}

#[test]
#[ignore = "slow"]
fn possible_events_equal_those_of_explore_and_include_the_next_step() {
    each(|found, trace| {
        let actions = found.actions();
        let states = states(trace);
        let asked = explorer::TraceRequest { with_next: true, ..found.request(&actions) };
        let with_next = explorer::trace(&asked).expect("the path").next.expect("what can happen");
        assert_eq!(with_next.len(), states.len());
        for behind in 0..=actions.len() {
            let index = found.prefix_steps + behind;
            let standing =
                explorer::explore(&*found.instance, &actions[..behind]).expect("a state");
            assert!(standing.error.is_none());
            assert_eq!(standing.step, index);
            assert_eq!(standing.state, alone(&states[index]), "{} state {index}", found.bug);
            let labels = |next: &[explorer::trace::Next]| {
                next.iter().map(|n| (n.label.clone(), n.fingerprint.clone())).collect::<Vec<_>>()
            };
            assert_eq!(labels(&standing.next), labels(&with_next[index]));
            let Some(step) = trace.steps.get(index) else { continue };
            let taken: Vec<_> = with_next[index].iter().filter(|next| next.is_taken).collect();
            let [taken] = taken.as_slice() else { panic!("{}: taken at {index}", found.bug) };
            assert_eq!((&taken.label, &taken.fingerprint), (&step.label, &step.fingerprint));
            let is_last = index + 1 == trace.steps.len();
            assert_eq!(taken.breaks.contains(&found.property), is_last, "{}", found.bug);
        }
    });
}

#[test]
#[ignore = "slow"]
fn an_edited_link_is_refused_with_the_step_that_no_longer_exists() {
    each(|found, trace| {
        let mut actions = found.actions();
        let fingerprints: Vec<_> =
            trace.steps[found.prefix_steps..].iter().map(|s| s.fingerprint.clone()).collect();
        let asked =
            explorer::TraceRequest { fingerprints: &fingerprints, ..found.request(&actions) };
        assert_eq!(explorer::trace(&asked).expect("the same").fingerprint, trace.fingerprint);

        let mut other = fingerprints.clone();
        let last = other.len() - 1;
        other[last] = "0".repeat(32);
        let asked = explorer::TraceRequest { fingerprints: &other, ..found.request(&actions) };
        let problem = explorer::trace(&asked).expect_err("another state");
        assert_eq!((problem.kind(), problem.step()), ("stale-path", Some(trace.steps.len() - 1)));

        actions[last].actor = "nobody".to_owned();
        let problem = explorer::trace(&found.request(&actions)).expect_err("no such step");
        assert_eq!((problem.kind(), problem.step()), ("stale-path", Some(trace.steps.len() - 1)));
        let standing = explorer::explore(&*found.instance, &actions).expect("a state");
        let broken = standing.error.expect("where it breaks off");
        assert_eq!((broken.step, standing.step), (trace.steps.len() - 1, trace.steps.len() - 1));
        assert!(!broken.possible.is_empty(), "{}", found.bug);
    });
}

#[test]
#[ignore = "slow"]
fn messages_of_a_round_are_sent_and_delivered_in_the_same_step() {
    let rounds: Vec<_> = FOUND
        .iter()
        .filter(|found| found.path.steps.iter().any(|(action, _)| action.kind == "round"))
        .collect();
    assert!(!rounds.is_empty(), "some bug is found in rounds");
    for found in rounds {
        let trace = found.trace();
        let mut counts = BTreeMap::new();
        for message in trace.messages.iter().filter(|message| message.sent >= 0) {
            let step = &trace.steps[message.sent as usize];
            if step.action.kind != "round" {
                continue;
            }
            assert_eq!(message.ends.len(), 1, "{message:?}");
            assert_eq!(message.ends[0].step as isize, message.sent);
            let reached = step.action.peers.clone().expect("whom it reaches");
            let to = &trace.lanes[message.to];
            let arrives = to.client || reached.contains(&to.name) || to.name == step.action.actor;
            assert_eq!(message.ends[0].how, if arrives { "delivered" } else { "lost" });
            *counts.entry(message.ends[0].how).or_insert(0) += 1;
        }
        assert!(counts.get("delivered") > Some(&0), "{}", found.bug);
    }
}

#[test]
#[ignore = "slow"]
fn the_ballots_view_still_shows_overwritten_votes() {
    let seen = std::cell::Cell::new(0);
    each(|found, trace| {
        let states = states(trace);
        let cell = |state: &Value, ballot: &Value, column: usize| {
            let mut rows = state["view"]["rows"].as_array().expect("rows").iter();
            let row = rows.find(|row| row["ballot"] == *ballot);
            row.map_or(Value::Null, |row| row["cells"][column]["accepted"].clone())
        };
        if trace.view != "ballots" {
            return;
        }
        for (index, state) in states.iter().enumerate() {
            for row in state["view"]["rows"].as_array().expect("rows") {
                for (column, now) in row["cells"].as_array().expect("cells").iter().enumerate() {
                    let before = states[..index].iter();
                    let mut votes: Vec<Value> =
                        before.map(|state| cell(state, &row["ballot"], column)).collect();
                    votes.retain(|vote| !vote.is_null() && *vote != now["accepted"]);
                    let mut known = Vec::new();
                    votes.into_iter().for_each(|vote| {
                        if !known.contains(&vote) {
                            known.push(vote);
                        }
                    });
                    let told = now["overwritten"].as_array().cloned().unwrap_or_default();
                    assert_eq!(told, known, "{} state {index}", found.bug);
                    seen.set(seen.get() + known.len());
                }
            }
        }
    });
    assert!(seen.get() > 0, "no acceptor has voted twice");
}
