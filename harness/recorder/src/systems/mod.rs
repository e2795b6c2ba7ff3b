//! The systems that can be recorded, with one file or folder for each. No system uses the code of another one.

mod demonstrations;
mod etcd;
#[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
mod raft_rs;
mod redis;
mod zookeeper;

use crate::System;

/// All systems, in the order of the help text.
pub const SYSTEMS: &[&dyn System] = &[
    #[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
    &raft_rs::RaftRs,
    &etcd::Etcd,
    &zookeeper::ZooKeeper,
    &redis::Redis,
];

/// The programs that these systems look for in `PATH`.
pub(crate) const PROGRAMS: [&str; 5] = ["etcd", "java", "redis-server", "sh", "valkey-server"];
