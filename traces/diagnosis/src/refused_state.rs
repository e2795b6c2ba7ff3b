//! Ends an excerpt with the refused line, and with the values that this line reports instead of the model's.

use registry::{Picture, compact};

use crate::report::{Excerpt, Refusal, ShownLine, Snapshot};
use base::fields::Difference;

pub(crate) fn end_with(excerpt: &mut Excerpt, refusal: &Refusal) {
    let Refusal { at, server, label, .. } = refusal.clone();
    let (message, mut after) = match excerpt.lines.pop_if(|last| last.at == at) {
        Some(last) => (last.message, last.after),
        None => (None, excerpt.lines.last().map_or(&excerpt.initial, |last| &last.after).clone()),
    };
    if let Some(lane) = excerpt.servers.iter().position(|name| *name == server) {
        refusal.fields.iter().for_each(|difference| show(&mut after, lane, difference));
    }
    excerpt.lines.push(ShownLine { at, server, label, message, is_refused: true, after });
}

fn show(state: &mut Snapshot, lane: usize, Difference { field, seen, .. }: &Difference) {
    let (text, number) = (compact(seen), seen.as_u64().unwrap_or(0));
    let name = match &**field {
        "current_term" => "term".to_owned(),
        "voted_for" => "vote".to_owned(),
        "commit_index" => "commit".to_owned(),
        "last_log_index" => "last entry".to_owned(),
        other => other.replace('_', " "),
    };
    let fields = state.fields[lane].get_or_insert_default();
    match fields.iter_mut().find(|(known, _)| *known == name) {
        Some((_, value)) => value.clone_from(&text),
        None => fields.push((name.clone(), text.clone())),
    }
    match (&mut state.picture, &*name) {
        (Picture::Logs { servers }, "term") => servers[lane].term = number,
        (Picture::Logs { servers }, "vote") => {
            servers[lane].vote = (!seen.is_null()).then_some(text)
        }
        (Picture::Logs { servers }, "role") => servers[lane].role = text,
        (Picture::Logs { servers }, "commit") => servers[lane].commit = Some(number),
        (Picture::Logs { servers }, "last entry") => {
            servers[lane].entries.retain(|entry| entry.index <= number)
        }
        (Picture::Epochs { servers }, "accepted epoch") => servers[lane].accepted_epoch = number,
        (Picture::Epochs { servers }, "current epoch") => servers[lane].current_epoch = number,
        (Picture::Epochs { servers }, "last zxid") => {
            let last = u64::from_str_radix(text.trim_start_matches("0x"), 16).unwrap_or(u64::MAX);
            servers[lane].entries.retain(|entry| entry.epoch << 32 | entry.counter <= last);
        }
        _ => {}
    }
}
