//! The protocols whose logs can be judged, each with its formats, its kernel and its search.

mod raft;
mod zab;

use crate::validation::case::Listed;

/// The protocols that come with Quorate and whose logs can be judged.
// The entries generate most of the code of this crate, and no unit test uses them.
pub static PROTOCOLS: &[&dyn Listed] = if cfg!(test) { &[] } else { &[&raft::Raft, &zab::Zab] };

/// Returns the name and the meaning of the alarm in a line of any known system's log.
#[must_use]
pub fn alarm_in(line: &str) -> Option<(&'static str, &'static str)> {
    let mut dialects = raft::formats::DIALECTS.iter().chain(&zab::formats::DIALECTS);
    dialects.find_map(|dialect| dialect.alarm(line)).map(|problem| (problem.name, problem.words))
}
