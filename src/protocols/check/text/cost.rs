//! The time, the memory and the other numbers of a search.

use checker::Engine;

use super::{real_code, scale, unbounded_faults};
use crate::protocols::check::report::ScopeReport;
use crate::shared::output::formatting::{bytes, counted, probability, seconds, thousands};
use crate::shared::runtime::memory;

/// Returns the time of all stages and the memory in one line.
pub(super) fn in_short(run: &ScopeReport<'_>) -> String {
    let (time, peak) = (seconds(run.total_seconds), bytes(run.peak_memory));
    let threads = counted(run.checked.report.threads as u64, "thread");
    format!("  {time}, {peak} at the peak, {threads}{}; --verbose has more\n", seed(run))
        + &scale::cost(run)
}

fn seed(run: &ScopeReport<'_>) -> String {
    run.seed().map_or_else(String::new, |seed| format!(", seed {seed}"))
}

/// Returns the numbers of the search: states, time, memory, and the probability that a fingerprint collision
/// hid a state.
pub(super) fn in_full(run: &ScopeReport<'_>) -> String {
    let of_adapter = run.real.as_ref().map(real_code::cost).unwrap_or_default();
    if run.instance.unbounded_faults().is_some() {
        return unbounded_faults::cost(run) + &of_adapter;
    }
    let report = &run.checked.report;
    let threads = counted(report.threads as u64, "thread");
    let limit = memory::limit(run.asked.memory_limit);
    let seed = seed(run);
    [
        format!(
            "  {} distinct states, {} generated, depth {}{}\n",
            thousands(report.distinct),
            thousands(report.generated),
            report.depth,
            // The default engine reaches every state on a shortest path. The depth that other engines report
            // depends on the paths that they have taken.
            if report.engine == Engine::Quorate {
                ""
            } else {
                " (this engine does not always take shortest paths)"
            }
        ),
        match report.renamings {
            1 => String::new(),
            _ => format!(
                "  {} of them were explored: symmetry reduction covers the others\n",
                thousands(report.explored)
            ),
        },
        format!(
            "  {}, {} states/s, {} at the peak{}, {threads}, engine {}{seed}\n",
            seconds(report.elapsed.as_secs_f64()),
            thousands(run.states_per_second()),
            bytes(run.peak_memory),
            limit.map_or(String::new(), |limit| format!(" (limit {})", bytes(limit))),
            report.engine
        ),
        match report.exact {
            true => "  exact: whole states were compared, so no collision hid a state\n".to_owned(),
            false => format!(
                "  probability that a fingerprint collision hid a state: {}\n",
                probability(report.collision_probability)
            ),
        },
        scale::cost(run),
        run.added().map(|(_, added)| unbounded_faults::added_cost(added)).unwrap_or_default(),
        of_adapter,
    ]
    .concat()
}
