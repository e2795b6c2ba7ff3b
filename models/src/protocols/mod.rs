//! The protocols, one folder for each. The folder `shared` has what several of them use.

pub mod basic_paxos;
pub mod byzantine_generals;
pub mod fast_paxos;
pub mod gossip;
pub mod multi_paxos;
pub mod omni_paxos;
pub mod quorum_register;
pub mod raft;
pub mod redis_cluster;
mod shared;
pub mod tla_mirrors;
pub mod totem;
pub mod two_phase_commit;
pub mod zab;
