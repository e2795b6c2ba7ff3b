//! The guarantees about watches. A watch may be late, and may end at any time, for example because its next revision is
//! compacted. It must not go on after a gap.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use base::pace::Pace;
use history::revisions::{Change, Watch};
use history::{History, Key};
use rustc_hash::FxHashMap;

use super::findings::{Evidence, Findings, Guarantee};
use super::revisions::Changes;

/// An event, with the index of its response.
#[derive(Clone, Copy)]
struct Event<'a> {
    change: &'a Change,
    response: usize,
    evidence: Evidence<'a>,
}

pub(super) fn check(
    history: &History,
    changes: &Changes<'_>,
    pace: &Pace<'_>,
    findings: &mut Findings<'_>,
) {
    let watches = &history.revisions.watches;
    if watches.is_empty() {
        return;
    }
    let mut by_name = BTreeMap::<_, Vec<_>>::new();
    for &Change { revision, key, .. } in pace.over(changes.in_order()).map(|known| known.change) {
        let name = Watch::name_of(history.names.key(key), &history.names);
        by_name.entry(name).or_default().push((revision, key));
    }
    let Some(least_key) = by_name.values().flatten().map(|(_, key)| *key).min() else { return };
    // Watches of the same keys share a list, so that none of them passes over the changes of other keys.
    let mut lists = FxHashMap::default();
    for watch in pace.over(watches) {
        let expected = lists.entry((&watch.key, watch.is_prefix)).or_insert_with(|| {
            let watched =
                by_name.range(Cow::from(&watch.key)..).take_while(|(name, _)| watch.covers(name));
            let mut list = BTreeSet::<(u64, Key)>::new();
            list.extend(pace.over(watched.flat_map(|(_, changes)| changes)));
            list
        });
        let is_foreign =
            |event: &Event<'_>| !expected.contains(&(event.change.revision, event.change.key));
        if let Some(foreign) = pace.over(events(watch)).find(is_foreign) {
            findings.broken(
                Guarantee::Reliable,
                &[foreign.evidence],
                "A is about a key that is not watched.",
            );
        }
        let received = check_sequence(watch, changes, pace, findings);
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
        let due = || pace.over(expected.range((first, least_key)..));
        if let Some(&(revision, key)) = due().find(|change| !received.contains(change)) {
            check_missing(watch, revision, changes.at(revision, key).evidence, progress, findings);
        }
        if let Some((progress, _)) = progress
            && due()
                .take_while(|due| due.0 <= progress)
                .any(|due| changes.at(due.0, due.1).is_confirmed)
        {
            findings.tested(Guarantee::Bookmarkable);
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
fn check_sequence(
    watch: &Watch,
    changes: &Changes<'_>,
    pace: &Pace<'_>,
    findings: &mut Findings<'_>,
) -> BTreeSet<(u64, Key)> {
    let (mut received, mut last) = (BTreeSet::new(), None);
    let known = |event: Event<'_>| changes.at(event.change.revision, event.change.key);
    for event in pace.over(events(watch)) {
        let Change { revision, key, .. } = *event.change;
        if watch.from.is_some_and(|from| revision < from) {
            let sentence = "A is older than the revision at which its watch should begin.";
            findings.broken(Guarantee::Resumable, &[event.evidence], sentence);
        }
        let is_same =
            |other: &Event<'_>| (other.change.revision, other.change.key) == (revision, key);
        if !received.insert((revision, key))
            && !findings.is_broken(Guarantee::Unique)
            && let Some(first) = events(watch).find(is_same)
        {
            findings.broken(
                Guarantee::Unique,
                &[first.evidence, event.evidence],
                "One watch has received the same event twice.",
            );
        }
        let Some(last) = last.replace(event) else {
            if watch.from.is_some() && known(event).is_confirmed {
                findings.tested(Guarantee::Resumable);
            }
            continue;
        };
        findings.tested(Guarantee::Unique);
        findings.tested(Guarantee::Ordered);
        if !findings.is_tested(Guarantee::Reliable) && known(event).is_confirmed {
            findings.tested(Guarantee::Reliable);
        }
        let both = [last.evidence, event.evidence];
        if revision < last.change.revision {
            findings.broken(
                Guarantee::Ordered,
                &both,
                "One watch has received B after A, although B is older.",
            );
        } else if revision == last.change.revision && key != last.change.key {
            findings.tested(Guarantee::Atomic);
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
