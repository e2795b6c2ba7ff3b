//! What collectors of logs and processes with many consensus groups put around a sentence.

use std::borrow::Cow;
use std::sync::LazyLock;

use super::sentence::{is_host, value};
use super::{Marks, columns, key_order};
use crate::input::{rotation, timestamps};

/// Fields that name a consensus group, with or without `id` at their end.
const GROUPS: [&str; 6] = ["channel", "group", "shard", "partition", "region_id", "range_id"];

/// Fields that name a host or a pod.
const HOSTS: [&str; 5] = ["_HOSTNAME", "pod_name", "pod", "hostname", "host"];

/// Old versions of TiKV, and the panics of all, write `[region 17]`.
const REGION_TAG: &str = "[region ";

static KEYS: LazyLock<Marks> =
    LazyLock::new(|| Marks::new(&[&GROUPS[..], &HOSTS, &[REGION_TAG]].concat()));

/// Puts the columns or the keys of a line into the order that the rules expect.
pub(super) fn ordered(line: &str) -> Cow<'_, str> {
    match columns::message_last(line.trim_ascii_end()) {
        Some(row) => key_order::ordered(&row).into_owned().into(),
        None => key_order::ordered(line),
    }
}

/// Returns the host and the group of a line whose sentence begins at `position`.
pub(super) fn origin(text: &str, position: usize) -> (Option<&str>, Option<String>) {
    let (mut host, mut group, mut start) = (prefix(&text[..position]), range(&text[..position]), 0);
    while let Some((key, at)) = KEYS.find(text.as_bytes(), start) {
        let rest = &text[at.end..];
        let rest = ["_id", "-id", "ID", "Id"]
            .iter()
            .find_map(|end| rest.strip_prefix(end))
            .unwrap_or(rest);
        let value = value(rest).filter(|_| text[..at.start].ends_with([' ', '"', '[', ',']));
        let name = value.and_then(|value| value.split([' ', '"', '\\', ',', ']', '}']).next());
        match GROUPS.get(key) {
            Some(key) => group = group.or(name.map(|name| format!("{key} {name}"))),
            None if text[at.start..].starts_with(REGION_TAG) => {
                group = group
                    .or(super::Sentence::number(rest, "")
                        .map(|number| format!("region_id {number}")));
            }
            None => host = host.or(name),
        }
        start = at.end;
    }
    (host, group)
}

/// Returns the program that syslog names, such as `etcd` in `Mar  4 09:00:01 host etcd[7]: …`.
pub(super) fn program(text: &str) -> Option<&str> {
    let tag = text[timestamps::stamps(text).next()?.end..].split(' ').nth(2)?;
    let (name, process) =
        tag.strip_suffix("]:").map_or(tag.split_once(':'), |tag| tag.split_once('['))?;
    (process.parse::<u32>().is_ok() || name == "kernel").then_some(name)
}

/// Returns the range in a tag of CockroachDB, such as `[n1,s1,r17/1:…]`.
fn range(text: &str) -> Option<String> {
    let number = super::Sentence::rest(text.split_once('[')?.1, ",r")?.split_once('/')?.0;
    number.parse::<u64>().ok().map(|number| format!("range {number}"))
}

/// Returns the container or host that Compose, `kubectl --prefix`, stern, `grep`, CSV or syslog has put before a line.
fn prefix(text: &str) -> Option<&str> {
    if text.starts_with('{') {
        return None;
    }
    if let Some(label) = label(text) {
        return Some(label);
    }
    let (first, _) = text.split_once(' ')?;
    let stamp = timestamps::stamps(text).next()?;
    if let Some(label) = label_after_time(&text[stamp.end..]) {
        return Some(label);
    }
    let columns = text.split(',').take(3).map(|column| column.trim_matches('"'));
    let mut words = text[stamp.end..].split(' ').skip(1);
    let of_syslog = words.next().filter(|_| {
        words.next().is_some_and(|program| program.ends_with("]:") && !program.starts_with('['))
    });
    of_syslog.or_else(|| [first].into_iter().chain(columns).find(|word| is_host(word)))
}

/// Returns the name in a prefix of Compose, `kubectl --prefix` or `grep`.
fn label(text: &str) -> Option<&str> {
    let (first, rest) = text.split_once(' ')?;
    if first.starts_with("[pod/")
        || rest.trim_ascii_start().starts_with("| ") && !first.contains(':')
    {
        return Some(first.trim_matches(['[', ']']));
    }
    first
        .split_once(':')
        .filter(|(file, _)| file.contains(".log"))
        .map(|(file, _)| rotation::family(file))
}

/// A CI job puts its own time before such a prefix. After a server's time, the same form is a level or a thread.
fn label_after_time(text: &str) -> Option<&str> {
    let (zone, rest) = text.split_once([' ', '\t'])?;
    let name = label(rest).filter(|name| name.starts_with(|c: char| c.is_ascii_lowercase()))?;
    let is_of_collector = timestamps::stamps(rest).next().is_some()
        || zone.starts_with('Z') && name.split(['/', '_']).any(is_host);
    is_of_collector.then_some(name)
}
