//! Puts the lines of a server in the order in which it wrote them, each of them once.

use std::collections::BTreeMap;

use base::sort::SharedSort;
use rustc_hash::FxHashMap;

use crate::observation::{Cluster, Kind, Observation};
use crate::timestamps::{SECOND, Time};

/// Merges the lines that one server has in several files.
pub(super) fn merge(streams: Vec<Vec<Observation>>) -> Vec<Observation> {
    let mut stretches: Vec<_> = streams.into_iter().flat_map(stretches).collect();
    if stretches.len() == 1 {
        return stretches.remove(0);
    }
    // Of two copies, the longer one stays, which has more of its lines in their true order.
    stretches.sort_cold_by_key(|lines| std::cmp::Reverse(lines.len()));
    remove_copies(&mut stretches);
    let terms = |lines: &[Observation]| {
        (lines.iter().find_map(|line| line.term), lines.iter().rev().find_map(|line| line.term))
    };
    stretches.sort_cold_by_key(|lines| {
        (
            lines[0].time / SECOND,
            lines[lines.len() - 1].time / SECOND,
            terms(lines),
            lines[0].time,
            lines[0].place,
        )
    });
    // A line with whole seconds may follow a line with a fraction in the file before.
    for index in 1..stretches.len() {
        let end = stretches[index - 1].last().map_or(0, |line| line.time);
        let coarse = stretches[index].iter_mut().take_while(|line| line.time == end - end % SECOND);
        coarse.for_each(|line| line.time = end);
    }
    let mut by_time = stretches.concat();
    by_time.sort_by_key(|line| line.time);
    // If a clock was set back, the terms still show the order.
    stretches.sort_cold_by_key(|lines| terms(lines));
    let has_restart =
        by_time.iter().skip_while(|line| line.term <= Some(1)).any(Observation::is_fresh);
    let is_rising = |lines: &mut dyn Iterator<Item = &Observation>| {
        lines.filter_map(|line| line.term).is_sorted()
    };
    if !has_restart && !is_rising(&mut by_time.iter()) && is_rising(&mut stretches.iter().flatten())
    {
        return stretches.concat();
    }
    by_time
}

/// Splits lines where their time goes back, or their term within one tick of the clock.
fn stretches(mut lines: Vec<Observation>) -> Vec<Vec<Observation>> {
    // Two appenders write each line twice. Only the voters are said twice by the server itself.
    lines.dedup_by_key(|line| {
        (
            line.time,
            line.kind,
            line.term,
            line.peer,
            matches!(line.kind, Kind::Voters(_)).then_some(line.place),
        )
    });
    let (mut starts, mut time, mut termed) = (Vec::new(), 0, (None, 0));
    for (index, line) in lines.iter_mut().enumerate() {
        // Threads of one server take the time a moment before they write.
        if line.term.is_none() && (time - SECOND / 20..time).contains(&line.time) {
            line.time = time;
        }
        if line.time < time || line.term.is_some() && line.term < termed.0 && line.time == termed.1
        {
            starts.push(index);
        }
        time = line.time;
        termed = if line.term.is_some() { (line.term, time) } else { termed };
    }
    let mut stretches: Vec<_> =
        starts.into_iter().rev().map(|start| lines.split_off(start)).collect();
    lines.shrink_to_fit();
    stretches.push(lines);
    stretches.reverse();
    stretches
}

/// Removes the lines that an earlier stretch has, too. Only where stretches overlap are lines remembered.
fn remove_copies(stretches: &mut Vec<Vec<Observation>>) {
    let [starts, ends] = [<[Observation]>::first, <[Observation]>::last].map(|pick| {
        let mut seconds: Vec<_> =
            stretches.iter().filter_map(|lines| Some(pick(lines)?.time / SECOND)).collect();
        seconds.sort_unstable();
        seconds
    });
    let mut owners = FxHashMap::default();
    for (number, lines) in stretches.iter_mut().enumerate() {
        lines.retain(|line| {
            let second = line.time / SECOND;
            let covering = starts.partition_point(|start| *start <= second)
                - ends.partition_point(|end| *end < second);
            covering == 1
                || *owners.entry((second, line.kind, line.term, line.peer)).or_insert(number)
                    == number
        });
    }
    stretches.retain(|lines| !lines.is_empty());
}

/// Moves the times of servers that see the same elections hours apart. Returns a note for each of them.
pub(super) fn align_zones(cluster: &mut Cluster) -> Vec<String> {
    const STEP: Time = 30 * 60 * SECOND;
    let votes = |lines: &[Observation]| -> BTreeMap<_, _> {
        let vote = |line: &Observation| match line.kind {
            Kind::Candidate => Some(((line.term?, line.author.into()), line.time)),
            Kind::Answers { is_pre: false, .. } => {
                Some(((line.term?, line.peer?.into()), line.time))
            }
            Kind::Looking(last) => Some((last?, line.time)),
            _ => None,
        };
        lines.iter().filter(|line| line.time != 0).filter_map(vote).take(1000).collect()
    };
    let (mut known, mut notes) = (BTreeMap::new(), Vec::new());
    for (server, lines) in &mut cluster.logs {
        let mut offsets: Vec<Time> =
            votes(lines).iter().filter_map(|(vote, time)| Some(known.get(vote)? - time)).collect();
        offsets.sort_unstable();
        let median = offsets.get(offsets.len() / 2).copied().unwrap_or(0);
        let steps = (median + STEP / 2).div_euclid(STEP);
        if (1..=52).contains(&steps.abs()) && (median - steps * STEP).abs() < 15 * SECOND {
            lines.iter_mut().for_each(|line| line.time += steps * STEP);
            let (name, hours) =
                (crate::subject(cluster.glossary.name(*server)), steps as f64 / 2.0);
            notes.push(format!(
                "{name} seems to be in another time zone; its times were moved by {hours:+} h"
            ));
        }
        known.extend(votes(lines));
    }
    notes
}
