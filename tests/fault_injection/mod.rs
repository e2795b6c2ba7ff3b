//! The command `record`, on simulated and on real clusters.

mod harsh_machines;
mod looking_inside;
mod own_tests;
mod planted_servers;
mod record;
mod record_deterministically;
mod record_own_systems;
mod record_real_bugs;
mod record_running_clusters;
mod record_with_credentials;
mod recordings_end;
mod search;
mod stale_reads;
mod workshop;
mod zookeeper_lost_writes;
