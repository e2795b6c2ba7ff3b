//! Splits a history into sessions: sequences of operations whose order the weaker consistency levels keep.

use base::sort::SharedSort;
use rustc_hash::FxHashMap;

use crate::common::history::Entry;
use crate::common::sorting::sort_by_time;
use crate::preparation::equal_times::Sequences;

/// Returns the operations of each session as indices in the history, in the order of their calls. Only the
/// operations `used` are considered.
///
/// A session is what one process did. An operation comes before another of its session if it had returned
/// when the process called again; a pending operation therefore comes before no other. A process with
/// overlapping operations is split into as many sessions as necessary, which are neighbours in the result.
pub(super) fn sessions(
    history: &[Entry<u32>],
    processes: &[u32],
    sequences: &Sequences<'_>,
    used: &[u32],
) -> Vec<Vec<u32>> {
    let mut by_call: Vec<u32> = used.to_vec();
    sort_by_time(&mut by_call, |&place| history[place as usize].turn());
    let mut sessions: Vec<Vec<u32>> = Vec::new();
    // For each session, its last operation that is not pending. The next operation of the session must be
    // called after the return of this one.
    let mut last: Vec<Option<u32>> = Vec::new();
    let mut of_process: FxHashMap<u32, Vec<usize>> = FxHashMap::default();
    for place in by_call {
        let own = of_process.entry(processes[place as usize]).or_default();
        let is_free = |&&session: &&usize| {
            last[session].is_none_or(|last| sequences.is_before(history, last, place))
        };
        let session = own.iter().find(is_free).copied().unwrap_or_else(|| {
            own.push(sessions.len());
            sessions.push(Vec::new());
            last.push(None);
            sessions.len() - 1
        });
        sessions[session].push(place);
        if !history[place as usize].is_pending() {
            last[session] = Some(place);
        }
    }
    sessions.sort_cold_by_key(|session| session.first().map(|&place| processes[place as usize]));
    sessions
}
