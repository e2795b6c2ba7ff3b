//! The result of a search, without the types of its model.

use std::time::Duration;

use checker::search::Cut;
use checker::{Engine, Report, Verdict};

/// The figures of a report, without the types of the model's states and actions. Reports on different models
/// can therefore be compared.
#[derive(Clone, Debug)]
pub struct Counts {
    /// Engine that has explored the model.
    pub engine: Engine,
    /// Number of threads that the engine has used.
    pub threads: usize,
    /// Verdict on all properties together.
    pub verdict: Verdict,
    /// Distinct states, initial ones included.
    pub distinct: u64,
    /// States generated, repetitions and initial ones included.
    pub generated: u64,
    /// Greatest number of steps from an initial state to an explored state.
    pub depth: u32,
    /// Whether every reachable state was explored.
    pub complete: bool,
    /// Limit that ended the search; `None` if the search ended by itself.
    pub cut: Option<Cut>,
    /// Wall-clock time of the search.
    pub elapsed: Duration,
}

/// Copies the figures of a report, and drops its paths.
pub fn counts_of<S, A>(report: Report<S, A>) -> Counts {
    Counts {
        engine: report.engine,
        threads: report.threads,
        verdict: report.verdict,
        distinct: report.distinct,
        generated: report.generated,
        depth: report.depth,
        complete: report.complete,
        cut: report.cut,
        elapsed: report.elapsed,
    }
}
