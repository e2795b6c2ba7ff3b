//! The guarantees about watches. A watch may be late, and may end at any time, for example because its next revision is
//! compacted. It must not go on after a gap.

use rustc_hash::FxHashMap;
use traces::revisions::{Change, Watch};
use traces::{History, Key, Value};

use super::findings::{Evidence, Findings, Guarantee};
use super::revisions::Changes;

/// An event, with the index of its response.
#[derive(Clone, Copy)]
struct Event<'a> {
    change: &'a Change,
    response: usize,
    evidence: Evidence<'a>,
}

pub(super) fn check(history: &History, changes: &Changes<'_>, findings: &mut Findings<'_>) {
    let watches = &history.annotations.revisions.watches;
    if watches.is_empty() {
        return;
    }
    let name = |key: Key| match history.names.key(key) {
        Value::Text(text) => history.names.text(text),
        _ => "",
    };
    let mut by_name = changes.in_order();
    by_name.sort_by_key(|(_, key)| name(*key));
    // Watches of the same keys share a list, so that none of them passes over the changes of other keys.
    let mut lists = FxHashMap::default();
    for watch in watches {
        let is_watched = |key| {
            if watch.is_prefix { name(key).starts_with(&watch.key) } else { name(key) == watch.key }
        };
        let expected = lists.entry((&watch.key, watch.is_prefix)).or_insert_with(|| {
            let rest = &by_name[by_name.partition_point(|(_, key)| *name(*key) < *watch.key)..];
            let mut list: Vec<_> =
                rest.iter().copied().take_while(|(_, key)| is_watched(*key)).collect();
            list.sort_unstable();
            list
        });
        if let Some(foreign) = events(watch).find(|event| !is_watched(event.change.key)) {
            findings.broken(
                Guarantee::Reliable,
                &[foreign.evidence],
                "A is about a key that is not watched.",
            );
        }
        let received = check_sequence(watch, changes, findings);
        let progress = check_progress(watch, findings);
        // Without a first revision, a watch has begun with its first event, or right after its first notification.
        let first = watch.responses.iter().find_map(|response| {
            response
                .events
                .first()
                .map(|event| event.revision)
                .or_else(|| response.progress?.checked_add(1))
        });
        let Some(first) = watch.from.or(first) else { continue };
        let due = &expected[expected.partition_point(|(revision, _)| *revision < first)..];
        if let Some(missing) = due.iter().find(|change| !received.contains_key(change)) {
            check_missing(watch, missing.0, changes.0[missing].evidence, progress, findings);
        }
    }
}

fn events(watch: &Watch) -> impl Iterator<Item = Event<'_>> {
    watch.responses.iter().enumerate().flat_map(move |(index, response)| {
        let event = move |change| Event {
            change,
            response: index,
            evidence: Evidence::Event(watch, response, change),
        };
        response.events.iter().map(event)
    })
}

/// Checks each event against the earlier ones, and returns all of them.
fn check_sequence<'a>(
    watch: &'a Watch,
    changes: &Changes<'_>,
    findings: &mut Findings<'_>,
) -> FxHashMap<(u64, Key), Evidence<'a>> {
    let (mut received, mut last) = (FxHashMap::default(), None);
    let known = |event: Event<'_>| changes.0[&(event.change.revision, event.change.key)];
    for event in events(watch) {
        let Change { revision, key, .. } = *event.change;
        if watch.from.is_some_and(|from| revision < from) {
            let sentence = "A is older than the revision at which its watch should begin.";
            findings.broken(Guarantee::Resumable, &[event.evidence], sentence);
        }
        if let Some(first) = received.insert((revision, key), event.evidence) {
            findings.broken(
                Guarantee::Unique,
                &[first, event.evidence],
                "One watch has received the same event twice.",
            );
        }
        let Some(last) = last.replace(event) else {
            let always =
                [Guarantee::Unique, Guarantee::Ordered, Guarantee::Atomic, Guarantee::Reliable];
            always
                .into_iter()
                .chain(watch.from.and(Some(Guarantee::Resumable)))
                .for_each(|one| findings.tested(one));
            continue;
        };
        let both = [last.evidence, event.evidence];
        if revision < last.change.revision {
            findings.broken(
                Guarantee::Ordered,
                &both,
                "One watch has received B after A, although B is older.",
            );
        } else if revision == last.change.revision && key != last.change.key {
            if event.response != last.response {
                findings.broken(
                    Guarantee::Atomic,
                    &both,
                    "A and B have one revision, but came in two responses.",
                );
            }
            if known(event).step.zip(known(last).step).is_some_and(|(step, before)| step < before) {
                let sentence = "One watch has received B after A, against their order in C.";
                findings.broken(
                    Guarantee::Ordered,
                    &[both[0], both[1], known(event).evidence],
                    sentence,
                );
            }
        }
    }
    received
}

/// Checks that no event follows a notification that covers it. Returns the highest notification.
fn check_progress<'a>(
    watch: &'a Watch,
    findings: &mut Findings<'_>,
) -> Option<(u64, Evidence<'a>)> {
    let mut highest = None;
    for response in &watch.responses {
        if let Some((progress, notification)) = highest
            && let Some(late) = response.events.iter().find(|event| event.revision <= progress)
        {
            let sentence =
                "A says that all events up to its revision have arrived, but B came after it.";
            findings.broken(
                Guarantee::Bookmarkable,
                &[notification, Evidence::Event(watch, response, late)],
                sentence,
            );
        }
        if let Some(progress) =
            response.progress.filter(|new| highest.is_none_or(|(old, _)| old < *new))
        {
            findings.tested(Guarantee::Bookmarkable);
            highest = Some((progress, Evidence::Progress(watch, response)));
        }
    }
    highest
}

/// Reports the first change that a watch has not received, if the watch has gone past its revision.
fn check_missing(
    watch: &Watch,
    revision: u64,
    missing: Evidence<'_>,
    progress: Option<(u64, Evidence<'_>)>,
    findings: &mut Findings<'_>,
) {
    let before = events(watch).take_while(|event| event.change.revision < revision).last();
    match (before, events(watch).find(|event| event.change.revision >= revision), progress) {
        (_, Some(after), _) if after.change.revision == revision => {
            let sentence = "The watch of B has received only a part of the revision of A.";
            findings.broken(Guarantee::Atomic, &[missing, after.evidence], sentence);
        }
        (Some(before), Some(after), _) => {
            let sentence =
                "One watch has received A and then C, but never the change B between them.";
            findings.broken(
                Guarantee::Reliable,
                &[before.evidence, missing, after.evidence],
                sentence,
            );
        }
        (None, Some(after), _) => {
            let sentence = "B is the first event of its watch, which should have received the change A before it.";
            findings.broken(Guarantee::Resumable, &[missing, after.evidence], sentence);
        }
        (_, None, Some((progress, notification))) if progress >= revision => {
            let sentence =
                "B says that all events up to its revision have arrived, but the change A has not.";
            findings.broken(Guarantee::Bookmarkable, &[missing, notification], sentence);
        }
        _ => {}
    }
}
