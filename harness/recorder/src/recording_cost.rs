//! Measures how much recording disturbs the recorded clients: the time that it takes to write an operation,
//! and the resolution of the clock. The call is written after its time was taken and before the request is
//! sent, so writing it makes the operation a little longer. The result is written after the time of the
//! return was taken, and only delays the next call of the client.

use std::path::Path;
use std::time::Duration;

use crate::journal::{Called, Header};
use crate::live::Clock;
use crate::{Call, Error, Journal, Outcome, Progress, Request, Returned};

/// Number of readings of the clock from which its speed and resolution are computed.
const READINGS: usize = 1_000_000;

/// Number of operations that each client writes.
const RECORDS: usize = if cfg!(test) { 200 } else { 20_000 };

/// Numbers of clients that write at the same time: one client alone, and as many as a recording has by
/// default.
const CLIENTS: [usize; 2] = [1, 9];

/// Result of [`cost()`].
#[derive(Debug, Clone, PartialEq, serde::Serialize)]
pub struct Cost {
    /// Properties of the clock.
    pub clock: ClockCost,
    /// Time to write an operation, with and without a buffer, for each number of clients.
    pub records: Vec<RecordCost>,
}

/// Speed and resolution of the clock.
#[derive(Debug, Clone, Copy, PartialEq, serde::Serialize)]
pub struct ClockCost {
    /// Time that one reading takes, in nanoseconds.
    pub reading_ns: f64,
    /// Smallest difference between two successive readings that were not equal, in nanoseconds.
    pub step_ns: u64,
    /// Number of successive readings of the clock, per thousand, that returned the same time as the reading
    /// before them.
    pub equal_per_thousand: f64,
}

/// Time that it takes to write an operation, in nanoseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
pub struct RecordCost {
    /// Number of clients that wrote at the same time.
    pub clients: usize,
    /// Whether lines were collected in a buffer before they were written, as for a simulated cluster.
    /// Otherwise, each line is passed to the operating system before the client continues.
    pub buffered: bool,
    /// Number of operations that were written.
    pub records: usize,
    /// Median of the times.
    pub median_ns: u64,
    /// 99th percentile of the times: one in a hundred is longer.
    pub p99_ns: u64,
    /// Longest of the times.
    pub most_ns: u64,
}

/// Measures how long it takes to write an operation and to read the clock. Writes its files into `directory`,
/// which must exist.
///
/// # Errors
/// A file cannot be written.
pub fn cost(directory: &Path) -> Result<Cost, Error> {
    let clock = Clock::start();
    let mut records = Vec::new();
    for buffered in [false, true] {
        for clients in CLIENTS {
            records.push(records_of(directory, clock, clients, buffered)?);
        }
    }
    Ok(Cost { clock: clock_cost(clock), records })
}

fn clock_cost(clock: Clock) -> ClockCost {
    let began = clock.now();
    let (mut last, mut step_ns, mut equal) = (clock.now(), u64::MAX, 0_usize);
    for _ in 0..READINGS {
        let now = clock.now();
        match now - last {
            0 => equal += 1,
            step => step_ns = step_ns.min(step),
        }
        last = now;
    }
    ClockCost {
        reading_ns: (last - began) as f64 / READINGS as f64,
        step_ns,
        equal_per_thousand: equal as f64 * 1000.0 / READINGS as f64,
    }
}

fn records_of(
    directory: &Path,
    clock: Clock,
    clients: usize,
    buffered: bool,
) -> Result<RecordCost, Error> {
    let progress = std::sync::Arc::default();
    let journal = Journal::open(directory, Header::default(), buffered, &progress)?;
    let mut times: Vec<u64> = std::thread::scope(|scope| {
        let of = |_| scope.spawn(|| write(&journal, &progress, clock));
        let all: Vec<_> = (0..clients).map(of).collect();
        all.into_iter().flat_map(|client| client.join().unwrap_or_default()).collect()
    });
    journal.finish(directory)?;
    times.sort_unstable();
    let at = |share: f64| {
        let place = (times.len() as f64 * share) as usize;
        times.get(place.min(times.len().saturating_sub(1))).copied().unwrap_or(0)
    };
    Ok(RecordCost {
        clients,
        buffered,
        records: times.len(),
        median_ns: at(0.5),
        p99_ns: at(0.99),
        most_ns: at(1.0),
    })
}

/// Writes `RECORDS` operations as one client would. Returns the time that each operation took, for the line
/// of its call and the line of its result together.
fn write(journal: &Journal, progress: &Progress, clock: Clock) -> Vec<u64> {
    let process = journal.process();
    let outcome = Outcome::Ok(Returned::Nothing, Some(1_234_567));
    let mut times = Vec::with_capacity(RECORDS);
    for value in 0..RECORDS {
        let request = Request { key: value as u64 / 200, call: Call::Write(value as i64) };
        let called = Called { process, node: 1, request, at: clock.now(), revision: None };
        journal.called(&called);
        journal.returned(&called, called.at, &outcome, progress);
        times.push(clock.now() - called.at);
        // A short pause, because real clients also wait for their cluster between two operations.
        std::thread::sleep(Duration::from_micros(20));
    }
    times
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn measuring_the_cost_writes_a_complete_recording() {
        let directory = tempfile::tempdir().expect("a directory");
        let cost = cost(directory.path()).expect("it is measured");
        let kinds: Vec<_> =
            cost.records.iter().map(|one| (one.clients, one.buffered, one.records)).collect();
        let of = |clients, buffered| (clients, buffered, clients * RECORDS);
        assert_eq!(kinds, [of(1, false), of(9, false), of(1, true), of(9, true)]);
        for one in cost.records {
            assert!(0 < one.median_ns && one.median_ns <= one.p99_ns && one.p99_ns <= one.most_ns);
        }
        assert!(cost.clock.step_ns > 0 && cost.clock.reading_ns > 0.0);
        // The file with the operations was written completely: it has every operation of the last
        // measurement.
        let source = formats::Source::open(&directory.path().join(crate::HISTORY)).expect("a file");
        let history = formats::read([source], &formats::Options::default()).expect("a history");
        assert_eq!(history.operations.len(), 9 * RECORDS);
    }
}
