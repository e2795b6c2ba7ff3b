//! Reads the errors, warnings and alarms in text logs, including sentences that no table has.

mod floods;
mod keeping;
mod levels;
mod phrases;
mod quoting;
mod reporting;

use crate::input::timestamps::Slack;
use crate::lines::spool::Place;
use crate::lines::trouble::{Owner, Problem, Trouble, Weight};
pub(super) use floods::Floods;
pub(super) use keeping::Kept;
use levels::Level;
pub(super) use levels::{is_crash, is_in_stack_trace};
pub(super) use quoting::position_of_message;
pub(super) use reporting::by_cluster;

/// Words that must all be in a line, and what they mean. The first ones are searched for, and should begin unusually.
pub(crate) type Complaint = (&'static [&'static str], &'static Problem);

pub(super) fn complaint(complaints: &[Complaint], line: &str) -> Option<&'static Problem> {
    let fits = |(words, _): &&Complaint| words.iter().all(|word| line.contains(word));
    complaints.iter().find(fits).map(|(_, problem)| *problem)
}

/// Words that mark trouble in the log of any system.
pub(super) const MARKS: [&str; 4] = ["error", "ERRO", "FATAL", "Killed process"];

/// Returns the trouble in a line, still without its place, time and owner.
pub(super) fn parse(complaints: &[Complaint], line: &str) -> Option<Trouble> {
    let level = levels::of(line);
    let own = complaint(complaints, line);
    if own.is_none() && level == Level::Noise {
        return None;
    }
    let lowercase = line.to_ascii_lowercase();
    let common = phrases::problem(&lowercase);
    let weight = match (level, own.into_iter().chain(common).map(|one| one.weight).max()) {
        (_, Some(Weight::Alarm)) => Weight::Alarm,
        (Level::Fatal, _) => Weight::Fatal,
        (_, Some(weight)) => weight,
        (Level::Noise | Level::Info, None) => return None,
        _ if phrases::is_symptom(&lowercase) => Weight::Symptom,
        (Level::Warning, None) => Weight::Warning,
        (Level::Error | Level::Exception, None) => Weight::Error,
    };
    let problem = match own {
        Some(own) if own != Problem::EXIT => Some(own),
        _ => common.or((weight == Weight::Fatal).then_some(Problem::EXIT)),
    };
    let exits = || complaints.chunks(1).any(|one| complaint(one, line) == Some(Problem::EXIT));
    let text = quoting::message(line);
    Some(Trouble {
        problem,
        weight,
        is_fatal: weight == Weight::Fatal
            || level == Level::Fatal
            || weight == Weight::Alarm && exits(),
        fingerprint: quoting::fingerprint(&text),
        text,
        owner: Owner::Host,
        group: None,
        place: Place::default(),
        time: 0,
        slack: Slack::UNKNOWN,
    })
}

/// Returns the message of a line with a fatal error, a panic of Go or an exception of Java.
#[must_use]
pub fn crash_in(line: &str) -> Option<String> {
    matches!(levels::of(line), Level::Fatal | Level::Exception).then(|| quoting::message(line))
}
