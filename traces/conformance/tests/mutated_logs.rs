//! Changes one field in one line of a good log. The changed log must be refused, or else be possible according to a
//! simple monitor that shares no code with the kernel. The monitor needs a whole state in each line.

use std::collections::BTreeMap;

use diagnosis::Verdict;
use rayon::prelude::*;
use serde_json::{Value, json};
use testing::slow_test_sample::seeds;

use crate::judging::{kept, try_judge};
use crate::tikv_cluster::Cluster;

/// Returns the JSON pointers of all numbers, texts and flags in a value.
fn leaves(value: &Value, path: &str) -> Vec<String> {
    let below = |name: &str, inner| leaves(inner, &format!("{path}/{name}"));
    match value {
        Value::Object(fields) => {
            fields.iter().flat_map(|(name, inner)| below(name, inner)).collect()
        }
        Value::Array(items) => items.first().map(|first| below("0", first)).unwrap_or_default(),
        _ => vec![path.to_owned()],
    }
}

/// Changes a field of a line a little, and returns its JSON pointer.
fn mutate(line: &mut Value, random: &mut fastrand::Rng) -> Option<String> {
    let fields = [leaves(&line["state"], "/state"), leaves(&line["value"], "/value")].concat();
    let path = random.choice(fields)?;
    let field = line.pointer_mut(&path)?;
    *field = match &*field {
        Value::Number(number) if random.bool() => json!(number.as_u64()? + 1),
        Value::Number(number) => json!(number.as_u64()?.checked_sub(1).filter(|less| *less > 0)?),
        Value::Bool(flag) => json!(!flag),
        Value::String(role) if role == "Leader" => json!("Follower"),
        Value::String(_) => json!("Leader"),
        _ => json!(1),
    };
    Some(path)
}

fn number(object: &Value, field: &str) -> u64 {
    object[field].as_u64().unwrap_or(0)
}

/// Returns the kind and the fields of the message in a line.
fn message(line: &Value) -> Option<(&str, &Value)> {
    let (kind, fields) = line["value"].as_object()?.iter().next()?;
    kind.starts_with(char::is_uppercase).then_some((kind, fields))
}

/// Returns the rule that two consecutive states of a running server break.
fn broken_by_step(before: &Value, after: &Value) -> Option<&'static str> {
    let falls = |field| number(after, field) < number(before, field);
    let is_same_term = before["current_term"] == after["current_term"];
    let has_led = is_same_term && before["role"] == "Leader";
    let rules = [
        ("the term falls", falls("current_term")),
        ("the commit index falls", falls("commit_index")),
        (
            "a missing entry is committed",
            number(after, "commit_index") > number(after, "last_log_index"),
        ),
        (
            "an entry is of a later term",
            number(after, "last_log_term") > number(after, "current_term"),
        ),
        (
            "the vote changes",
            is_same_term
                && !before["voted_for"].is_null()
                && before["voted_for"] != after["voted_for"],
        ),
        ("a leader loses entries", has_led && after["role"] == "Leader" && falls("last_log_index")),
    ];
    rules.into_iter().find(|(_, is_broken)| *is_broken).map(|(rule, _)| rule)
}

/// Returns whether a state of the sender, with the lines that it has sent, backs a message to `to`.
fn is_backed(
    lines: &[Value],
    (from, to): (&Value, &Value),
    (kind, fields): (&str, &Value),
) -> bool {
    let own = || lines.iter().filter(|line| line["node"] == *from);
    let in_term =
        || own().map(|line| &line["state"]).filter(|state| state["current_term"] == fields["term"]);
    let last =
        number(fields, "prev_log_index") + fields["entries"].as_array().map_or(0, Vec::len) as u64;
    match kind {
        "AppendEntries" | "Heartbeat" => in_term().any(|state| {
            state["role"] == "Leader"
                && number(state, "last_log_index") >= last
                && number(state, "commit_index") >= number(fields, "leader_commit")
        }),
        "VoteReply" if fields["granted"] == true => {
            in_term().any(|state| state["voted_for"] == *to)
        }
        "AppendReply" if fields["success"] == true => {
            in_term().any(|state| number(state, "last_log_index") >= number(fields, "match_index"))
        }
        "PreVote" | "PreVoteReply" => true,
        _ => own().any(|line| number(&line["state"], "current_term") >= number(fields, "term")),
    }
}

/// Returns a rule that the lines break; `changed` is the only one whose message needs a look.
fn broken_rule(lines: &[Value], changed: &Value) -> Option<&'static str> {
    let (mut states, mut leaders, mut commands) =
        (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
    for line in lines.iter().filter(|line| line["state"].get("role").is_some()) {
        let (node, state) = (number(line, "node"), &line["state"]);
        let before = states.insert(node, state).filter(|_| line["event"] != "start");
        if let Some(rule) = broken_by_step(before.unwrap_or(state), state) {
            return Some(rule);
        }
        if state["role"] == "Leader"
            && *leaders.entry(number(state, "current_term")).or_insert(node) != node
        {
            return Some("a term has two leaders");
        }
        let sent = message(line)
            .and_then(|(_, fields)| fields["entries"].as_array())
            .into_iter()
            .flatten();
        let applied = (line["event"] == "apply").then_some(&line["value"]);
        for entry in sent.chain(applied).filter(|entry| entry.get("command").is_some()) {
            let place = (number(entry, "index"), number(entry, "term"));
            if *commands.entry(place).or_insert(&entry["command"]) != &entry["command"] {
                return Some("an entry has two commands");
            }
        }
    }
    let ends = match changed["event"] == "send" {
        true => (&changed["node"], &changed["to"]),
        false => (&changed["from"], &changed["node"]),
    };
    message(changed)
        .filter(|message| !is_backed(lines, ends, *message))
        .map(|_| "no state backs a message")
}

#[test]
#[ignore = "slow"]
fn a_log_with_one_changed_field_is_refused_or_possible() {
    let mutants =
        seeds("mutated logs", 100, 50).flat_map(|seed| (0..100).map(move |mutant| (seed, mutant)));
    let results: Vec<_> = Vec::from_iter(mutants)
        .into_par_iter()
        .filter_map(|(seed, mutant)| {
            let mut random = fastrand::Rng::with_seed(seed * 100 + mutant);
            let texts = Cluster::run(seed, 600, "").lines.into_iter().map(|line| line.text(true));
            let mut lines: Vec<Value> =
                texts.map(|text| serde_json::from_str(&text).expect("JSON")).collect();
            let changed = random.usize(10..400);
            assert_eq!(
                broken_rule(&lines, &lines[changed]),
                None,
                "seed {seed}, line {}",
                changed + 1
            );
            let field = mutate(&mut lines[changed], &mut random)?;
            let log: String = lines.iter().map(|line| format!("{line}\n")).collect();
            let report = try_judge("raft", &[&log]).ok()?.remove(0);
            let rule = broken_rule(&lines, &lines[changed])
                .filter(|_| report.verdict == Verdict::Conforms);
            let name = format!("mutant {seed} {mutant}");
            let wrong = rule.map(|rule| {
                format!("{field} of line {}: {rule}: {}", changed + 1, kept(&name, &log, &report))
            });
            Some((report.verdict, wrong))
        })
        .collect();
    let count = |verdict| results.iter().filter(|(found, _)| *found == verdict).count();
    let (refused, possible) = (count(Verdict::Refused), count(Verdict::Conforms));
    eprintln!("{} mutated logs: {refused} are refused, {possible} are possible", results.len());
    let wrong: Vec<_> = results.iter().filter_map(|(_, wrong)| wrong.clone()).collect();
    assert!(wrong.is_empty() && refused > possible, "{}", wrong.join("\n"));
}
