//! Options that are no bound, seed or number of runs, and so may never turn a violation into a pass.

/// For `check` and `simulate`. The first entry has all that only write something.
pub const OF_BOTH: &[&str] = &[
    "--format json --save saved.json --report page.html --junit junit.xml",
    "--threads 1",
    "--threads 3",
    "--time-limit 1ms",
    "--memory-limit 1MiB",
];

pub const OF_CHECK: &[&str] = &[
    "--keep-going",
    "--unbounded-faults",
    "--max-states 2",
    "--max-states 100000",
    "--max-depth 1",
    "--max-depth 200",
    "--engine quorate-dfs",
    "--engine stateright-bfs",
    "--engine quorate-simulation --max-states 50",
    "--coverage --exact --no-symmetry --verbose",
    "--example anything",
];

/// For `check`, which refuses them for real code.
pub const OF_MODELS: &[&str] =
    &["--checkpoint kept --trust-checkpoint", "--disk spilled", "--processes 2"];
