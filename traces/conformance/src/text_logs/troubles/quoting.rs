//! Takes the message out of a line, for a quotation.

use std::hash::{Hash, Hasher};

use formats::passwords::Passwords;
use serde_json::{Map, Value};

use super::levels::{self, Level};
use crate::input::timestamps;
use crate::text_logs::key_order::MESSAGES;
use crate::text_logs::sentence::field;

/// Characters that stay at each end of a long message. A chain of errors has its cause at the end.
const KEPT: usize = 130;

/// The fields that say most about a message in JSON.
const DETAILS: [&str; 6] = ["error", "err", "alarm", "signal", "took", "follower-peer-id"];

/// Number of words by which messages are compared. The kind of a message shows at its beginning, and details follow.
const WORDS_IN_FINGERPRINT: usize = 16;

pub(super) fn message(line: &str) -> String {
    let text = of_json(line).unwrap_or_else(|| of_text(line).to_owned());
    let mut passwords = Passwords::default();
    for address in text.split([' ', '"', '=']).filter(|word| word.contains("://")) {
        passwords.add_from_address(address);
    }
    let text = passwords.masked(&text).replace(char::is_control, " ");
    base::terminal::without_middle(&text, KEPT, KEPT + 1)
}

/// Returns where the time and the prefixes of a line have ended. Keys of JSON must be ordered.
pub(crate) fn position_of_message(line: &str) -> usize {
    if levels::of(line) == Level::Exception {
        return ["Exception", "Error"].iter().find_map(|word| line.find(word)).unwrap_or(0);
    }
    let in_json = MESSAGES.iter().find_map(|key| field(line, key)).filter(|_| line.ends_with('}'));
    let position = line.len() - of_text(in_json.unwrap_or(line)).len();
    match timestamps::of_line(&line[..position], position) {
        Some(_) => position,
        None => line.len(),
    }
}

fn of_json(line: &str) -> Option<String> {
    let fields: Map<String, Value> = serde_json::from_str(&line[line.find('{')?..]).ok()?;
    let text = |key: &&str| fields.get(*key)?.as_str();
    let message = MESSAGES.iter().find_map(text)?.trim();
    // A collector wraps the server's whole line.
    let mut message = of_json(message).unwrap_or_else(|| of_text(message).to_owned());
    message.extend(DETAILS.iter().filter_map(|key| Some(format!(", {key}: {}", text(key)?))));
    Some(message)
}

/// Removes the time, the level and the thread.
fn of_text(line: &str) -> &str {
    let Some((_, rest)) = levels::in_text(line) else {
        return without_prefix(line);
    };
    let rest = rest.trim_start_matches([']', ':', '|', ' ', '\t']);
    rest.split_once("] - ").filter(|_| rest.starts_with('[')).map_or(rest, |(_, message)| message)
}

/// Removes the prefix of syslog, or the time that Docker puts before a line.
fn without_prefix(line: &str) -> &str {
    let mut splits = ["]: ", "Z ", ": "].into_iter().filter_map(|end| line.split_once(end));
    splits
        .find(|(head, _)| timestamps::stamps(head).next().is_some())
        .map_or(line, |(_, rest)| rest)
}

pub(super) fn fingerprint(text: &str) -> u64 {
    let words = text.split([' ', '=']).filter(|word| !word.contains(|c: char| c.is_ascii_digit()));
    let mut hasher = rustc_hash::FxHasher::default();
    words.take(WORDS_IN_FINGERPRINT).for_each(|word| word.hash(&mut hasher));
    hasher.finish()
}
