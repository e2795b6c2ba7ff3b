//! The numbers of the streams of random choices that one seed gives.
//!
//! Each concern has its own stream, so that a change in one does not shift the draws of another. The values are
//! arbitrary, but stored runs replay only with these.

/// The schedule of faults.
pub(crate) const SCHEDULE: u64 = 1;
/// The other parameters of a run in a search.
pub(crate) const RECIPE: u64 = 2;
/// The nodes that faults hit.
pub(crate) const TARGETS: u64 = 3;
/// The pauses between compactions, and between defragmentations.
pub(crate) const MAINTENANCE: u64 = 4;
/// The liberties of a run in a search.
pub(crate) const LIBERTIES: u64 = 5;
/// The kind of an error of a disk.
pub(crate) const DISK_ERRORS: u64 = 6;
/// The commands of a test in a run of a search, and the moment of its first fault.
pub(crate) const TEST: u64 = 7;
/// Plus the number of a thread: the commands of a test that it runs.
pub(crate) const TEST_LANES: u64 = 100;
/// Plus the number of a client: its operations.
pub(crate) const WORKLOADS: u64 = 1000;
/// Plus the number of a client: the times and the nodes of its calls.
pub(crate) const CLIENTS: u64 = 5000;
/// Plus the number of a client: its moves to other nodes.
pub(crate) const FAILOVER: u64 = 6000;
/// Plus the index of a node: the direction and the drift of its wrong clock.
pub(crate) const CLOCKS: u64 = 7000;
/// Plus ten times the number of a watcher, and the index of its node: its watches.
pub(crate) const WATCHERS: u64 = 9000;
/// Plus the millisecond at which a fault of a search begins: its target and its exact moment.
pub(crate) const FAULTS: u64 = 20_000;
