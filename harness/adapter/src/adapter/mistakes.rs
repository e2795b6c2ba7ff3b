//! Recognises the usual mistakes of adapters, so that they neither weaken a check unseen nor count against the servers.

use base::nearest_name::closest;
use base::spelling::{field, letters};
use serde_json::Value;

use super::shown::{Field, Shown};

const OF_ANSWER: &[&str] =
    &["sent", "timers", "started_timers", "state", "invariants", "dump", "error", "adapter_error"];
const OF_STATE: &[&str] =
    &["current_term", "role", "log", "commit_index", "applied", "snapshot_index", "voters"];
const OF_BEGIN: &[&str] = &[
    "network",
    "reconnects",
    "copies",
    "clients",
    "events",
    "bounds",
    "calls",
    "judges",
    "several_leaders",
    "at_most_once",
    "threads",
    "recovers_with",
];
const OF_BOUNDS: &[&str] = &[
    "servers",
    "elections",
    "heartbeats",
    "commands",
    "reads",
    "crashes",
    "duplicates",
    "disconnects",
    "drift",
    "down",
];

/// Other words that libraries have for a field, without separators.
const SYNONYMS: [(&str, &str); 11] = [
    ("goals", "judges"),
    ("started", "started_timers"),
    ("durations", "started_timers"),
    ("messages", "sent"),
    ("outbox", "sent"),
    ("term", "current_term"),
    ("commit", "commit_index"),
    ("committed", "commit_index"),
    ("committedindex", "commit_index"),
    ("lastincludedindex", "snapshot_index"),
    ("isleader", "role"),
];

pub(crate) const UNDECLARED_CALL: &str =
    r#"`call` in `sent` is ignored; did you mean to answer `begin` with "calls":true?"#;

/// Returns the known name that a name may stand for.
fn resembled(name: &str, known: &[&'static str]) -> Option<&'static str> {
    let plain =
        |name: &str| String::from_utf8_lossy(&letters(name).collect::<Vec<_>>()).into_owned();
    let name = plain(name);
    known.iter().copied().find(|known| {
        // Most Rafts have `votes` or `vote`, which is no slip.
        let is_slip = closest(&name, &[&plain(known)], |known| 1 + known.len() / 9).is_some()
            && name != "votes";
        is_slip || SYNONYMS.contains(&(&*name, *known))
    })
}

/// Returns each field of `object` that resembles a name which `home` lacks, with that name.
fn strays<'a>(
    object: &'a Value,
    home: &Value,
    known: &[&'static str],
) -> Vec<(&'a str, &'static str)> {
    let has = |name: &str| {
        field(home, name).is_some()
            || Field::ALL.iter().any(|one| one.name() == name && one.of(home).is_some())
    };
    let names = object.as_object().into_iter().flatten().map(|(name, _)| &**name);
    names
        .filter_map(|name| Some((name, resembled(name, known).filter(|meant| !has(meant))?)))
        .collect()
}

fn remark((name, meant): (&str, &str), found: &str, wanted: &str) -> String {
    format!("`{name}`{found} is ignored; did you mean `{meant}`{wanted}?")
}

/// Names the fields in the answer to `begin` that look misplaced or misspelt.
pub(crate) fn in_declaration(answer: &Value) -> Vec<String> {
    let (bounds, found) =
        (field(answer, "bounds").unwrap_or(&Value::Null), " in the answer to `begin`");
    let misspelt =
        strays(answer, answer, OF_BEGIN).into_iter().map(|stray| remark(stray, found, ""));
    let misplaced = strays(answer, bounds, OF_BOUNDS)
        .into_iter()
        .map(|stray| remark(stray, found, " in `bounds`"));
    misspelt.chain(misplaced).collect()
}

/// Names the fields in the answer to an event that look misplaced or misspelt. Fails if a violation would go unseen.
pub(crate) fn in_answer(answer: &Value) -> Result<Vec<String>, String> {
    let inner = |name| field(answer, name).unwrap_or(&Value::Null);
    let (state, mut remarks) = (inner("state"), Vec::new());
    let places: [(_, _, &[_], _, _); 6] = [
        (answer, answer, OF_ANSWER, "", ""),
        (answer, state, OF_STATE, "", " in `state`"),
        (answer, state, &["recovering"], "", " in `state`"),
        (state, state, OF_STATE, " in `state`", ""),
        (state, answer, &["timers", "invariants"], " in `state`", " beside it"),
        (inner("dump"), answer, &["invariants"], " in `dump`", " beside it"),
    ];
    for (object, home, known, found, wanted) in places {
        for stray @ (name, meant) in strays(object, home, known) {
            if meant == "invariants" && object[name].is_object() {
                return Err(remark(stray, found, wanted));
            }
            remarks.push(remark(stray, found, wanted));
        }
    }
    Ok(remarks)
}

/// Whether a server has cut its log without a `snapshot_index`, so that each entry would be compared with a wrong one.
pub(crate) fn hides_compaction(before: &Shown, after: &Shown) -> bool {
    let first = |shown: &Shown| field(Field::Log.of(&shown.state)?.get(0)?, "index")?.as_u64();
    after.log.is_some()
        && first(before).zip(first(after)).is_some_and(|(old, new)| old < new)
        && field(&after.state, "snapshot_index").is_none()
}

/// Whether an error says that the adapter cannot write its answer, or does not know a request with this `do`.
pub(crate) fn is_own_error(error: &str, action: &str) -> bool {
    const UNWRITABLE: [&str; 3] =
        ["is not json serializable", "json: unsupported", "circular structure to json"];
    const UNKNOWN: [&str; 4] = ["unknown", "unsupported", "unhandled", "unexpected"];
    const REQUEST: [&str; 5] = ["do", "request", "question", "action", "event"];

    let error = error.to_lowercase();
    let words: Vec<_> = error
        .split(|c: char| !c.is_alphanumeric() && c != '_')
        .filter(|word| !word.is_empty())
        .collect();
    let is_refusal = |three: &[&str]| {
        UNKNOWN.contains(&three[0]) && REQUEST.contains(&three[1]) && three[2] == action
    };
    // Servers have commands, events and timeouts of their own.
    let is_missing_key = ["restart", "reconnect", "deliver", "call_timeout"].contains(&action)
        && words.windows(2).any(|two| two == ["keyerror", action]);
    UNWRITABLE.iter().any(|text| error.contains(text))
        || words.windows(3).any(is_refusal)
        || is_missing_key
}
