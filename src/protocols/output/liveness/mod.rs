//! Reports on liveness: the verdicts in one network with their loop, and tables of networks.

pub(crate) mod json;
pub(crate) mod table;
pub mod text;

/// The assumption on which every verdict rests.
const FAIRNESS: &str =
    "messages are faster than timeouts, and each waiting actor times out once per round";
