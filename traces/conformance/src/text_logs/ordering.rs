//! Puts the lines of a server in the order in which it wrote them, each of them once.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use base::pace::Pace;
use base::sort::SharedSort;

use crate::error::Error;
use crate::input::timestamps::{SECOND, Time};
use crate::lines::observation::{Answer, Kind, Observation};
use crate::lines::observed_cluster::{Cluster, sort_by_time};

/// Number of elections by which clocks are compared. A few would do, but the logs may begin at different times.
const MOST_COMPARED: usize = 1000;

/// Merges the lines that one server has in several files.
pub(super) fn merge(
    streams: Vec<Vec<Observation>>,
    pace: &Pace<'_>,
) -> Result<Vec<Observation>, Error> {
    let split = streams.into_iter().map(|lines| stretches(lines, pace));
    let mut stretches: Vec<_> =
        split.collect::<Result<Vec<_>, _>>()?.into_iter().flatten().collect();
    if stretches.len() == 1 {
        return Ok(stretches.remove(0));
    }
    // Of two copies, the longer one stays, which has more of its lines in their true order.
    stretches.sort_cold_by_key(|lines| Reverse(lines.len()));
    remove_copies(&mut stretches, pace);
    pace.check()?;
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
        let coarse = stretches[index]
            .iter_mut()
            .take_while(|line| line.has_whole_seconds() && line.time / SECOND == end / SECOND);
        coarse.for_each(|line| line.follow(end));
    }
    let mut by_time = pace.collect(stretches.iter().flatten())?;
    sort_by_time(&mut by_time);
    pace.check()?;
    // If a clock was set back, the terms still show the order.
    let mut by_term = Vec::from_iter(&stretches);
    by_term.sort_cold_by_key(|lines| terms(lines));
    let has_restart =
        by_time.iter().skip_while(|line| line.term <= Some(1)).any(|line| line.is_fresh());
    let is_rising = |lines: &mut dyn Iterator<Item = &Observation>| {
        lines.filter_map(|line| line.term).is_sorted()
    };
    if !has_restart
        && !is_rising(&mut by_time.iter().copied())
        && is_rising(&mut by_term.iter().copied().flatten())
    {
        by_time = pace.collect(by_term.into_iter().flatten())?;
    }
    Ok(pace.collect(by_time.into_iter().copied())?)
}

/// Splits lines where their time goes back, or their term within one tick of the clock.
fn stretches(mut lines: Vec<Observation>, pace: &Pace<'_>) -> Result<Vec<Vec<Observation>>, Error> {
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
    for (index, line) in pace.over(&mut lines).enumerate() {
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
    pace.check()?;
    let tails = starts.into_iter().rev().map(|start| pace.collect(lines.drain(start..)));
    let mut stretches = tails.collect::<Result<Vec<_>, _>>()?;
    lines.shrink_to_fit();
    stretches.push(lines);
    stretches.reverse();
    Ok(stretches)
}

/// Removes the lines that an earlier stretch has, too. Only where stretches overlap are lines remembered.
fn remove_copies(stretches: &mut Vec<Vec<Observation>>, pace: &Pace<'_>) {
    let [starts, ends] = [<[Observation]>::first, <[Observation]>::last].map(|pick| {
        let mut seconds: Vec<_> =
            stretches.iter().filter_map(|lines| Some(pick(lines)?.time / SECOND)).collect();
        seconds.sort_cold_by_key(|second| *second);
        seconds
    });
    let mut owners = BTreeMap::new();
    for (number, lines) in stretches.iter_mut().enumerate() {
        lines.retain(|line| {
            let second = line.time / SECOND;
            let covering = starts.partition_point(|start| *start <= second)
                - ends.partition_point(|end| *end < second);
            !pace.goes_on()
                || covering == 1
                || *owners.entry((second, line.kind, line.term, line.peer)).or_insert(number)
                    == number
        });
    }
    stretches.retain(|lines| !lines.is_empty());
}

/// Moves the times of servers that see the same elections hours apart, or that vote before they are asked. Returns a
/// note for each of them.
pub(super) fn align_clocks(cluster: &mut Cluster) -> Vec<String> {
    /// Nearly all time zones differ by multiples of half an hour.
    const ZONE: Time = 30 * 60 * SECOND;
    let (mut known, mut notes) = (BTreeMap::<_, (Time, bool)>::new(), Vec::new());
    let requests =
        |lines: &[Observation]| elections(lines).values().filter(|(_, asks)| *asks).count();
    let mut logs = Vec::from_iter(
        cluster.logs.iter_mut().map(|(server, lines)| (requests(lines), server, lines)),
    );
    logs.sort_cold_by_key(|(requests, ..)| Reverse(*requests));
    for (_, server, lines) in logs {
        let (mut offsets, mut is_impossible) = (Vec::new(), false);
        for (election, (time, asks)) in elections(lines) {
            let Some(&(theirs, is_asked)) = known.get(&election) else { continue };
            offsets.push(theirs - time);
            is_impossible |= asks && time - theirs > SECOND || is_asked && theirs - time > SECOND;
        }
        offsets.sort_cold_by_key(|offset| *offset);
        let median = offsets.get(offsets.len() / 2).copied().unwrap_or(0);
        let zones = (median + ZONE / 2).div_euclid(ZONE) * ZONE;
        let is_zone =
            (ZONE..=52 * ZONE).contains(&zones.abs()) && (median - zones).abs() < 15 * SECOND;
        let is_steady =
            offsets.iter().filter(|offset| (*offset - median).abs() <= SECOND).count() > 1;
        if is_zone || is_impossible && is_steady && median.abs() > SECOND {
            let shift = if is_zone { zones } else { median };
            lines.iter_mut().for_each(|line| line.time += shift);
            cluster.shifts.insert(*server, shift);
            let (name, seconds) =
                (crate::subject(cluster.glossary.name(*server)), shift as f64 / SECOND as f64);
            notes.push(format!("the clock of {name} differs from the others; its times were moved by {seconds:+.0} s"));
        }
        for (election, own) in elections(lines) {
            known
                .entry(election)
                .and_modify(|first| *first = if own.1 { own } else { *first })
                .or_insert(own);
        }
    }
    notes
}

/// Returns the first elections that a server takes part in, each with the time and whether the server asks for votes.
fn elections(lines: &[Observation]) -> BTreeMap<(u64, u64), (Time, bool)> {
    let election = |(index, line): (usize, &Observation)| match line.kind {
        _ if line.time == 0 => None,
        Kind::Candidate => Some(((line.term?, line.author.into()), (line.time, true))),
        Kind::Answers { answer: Answer::HasLeader, .. } => None,
        Kind::Answers { is_pre: false, .. } => {
            Some(((line.term?, line.peer?.into()), (line.time, false)))
        }
        Kind::Looking(last) if ends_epoch(&lines[index + 1..]) => Some((last?, (line.time, false))),
        _ => None,
    };
    let mut first = BTreeMap::new();
    first.extend(lines.iter().enumerate().filter_map(election).take(MOST_COMPARED));
    first
}

/// Returns whether the lines after the beginning of a joint election show that it made a new leader. Servers that only
/// rejoin their leader, or elect none, may have the same last entry for hours.
fn ends_epoch(later: &[Observation]) -> bool {
    let rejoins = |line: &Observation| matches!(line.kind, Kind::Notified { is_settled: true, .. });
    let mut election = later.iter().take_while(|line| !line.is_candidacy() && !rejoins(line));
    election.any(|line| line.leader().is_some())
}
