//! Short texts for messages and states, for output in a terminal.

use super::state::{Entries, Message, State, Versions, letter};

/// Describes a message in a few words.
pub(super) fn message(message: &Message) -> String {
    let text = match message {
        Message::Write { key, value: None } => format!("Delete {key}"),
        Message::Write { key, value: Some(number) } => format!("Write {key}={}", letter(*number)),
        Message::Entries { entries } => format!("Entries {}", all(entries)),
        Message::Ask => "Ask".to_owned(),
        Message::Exchange { entries } => format!("Exchange {}", all(entries)),
        Message::Digest { versions, .. } => format!("Digest {}", digest(versions)),
        Message::Reply { entries, wanted } => {
            let wanted: Vec<_> = wanted.iter().map(ToString::to_string).collect();
            let gives = if entries.is_empty() { String::new() } else { all(entries) + "; " };
            format!("Reply {gives}wants {}", wanted.join(", "))
        }
        Message::Rumour { key, entry } => format!("Rumour {key}={entry}"),
        Message::Heard { key, was_news: true, .. } => format!("News {key}"),
        Message::Heard { key, was_news: false, .. } => format!("Known {key}"),
    };
    text.trim_end().to_owned()
}

/// Describes the state of a site as pairs of a name and a short value.
pub(super) fn fields(state: &State) -> Vec<(String, String)> {
    let mut fields = vec![("has".to_owned(), all(&state.entries))];
    if let Some(rumours) = state.rumours.get() {
        let told = rumours.iter().map(|(key, rumour)| {
            let from = rumour.from.map_or(String::new(), |from| format!(" from {from}"));
            format!("{key}{from}")
        });
        fields.push(("tells".to_owned(), told.collect::<Vec<_>>().join(", ")));
    }
    fields.retain(|(_, value)| !value.is_empty());
    fields
}

/// Formats all entries of a database on one line.
pub(super) fn all(entries: &Entries) -> String {
    entries.iter().map(|(key, entry)| format!("{key}={entry}")).collect::<Vec<_>>().join(", ")
}

fn digest(versions: &Versions) -> String {
    versions.iter().map(|(key, version)| format!("{key}@{version}")).collect::<Vec<_>>().join(", ")
}
