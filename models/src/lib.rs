//! The protocols that come with Quorate, and the list [`PROTOCOLS`].
//!
//! A protocol is one file or folder under `protocols/` and one line in [`PROTOCOLS`]. The command line, its
//! help, the tests that every protocol must pass, and the golden counts (files with the expected numbers of
//! states) all read that list; nothing else names a protocol. This crate contains no search engine: it
//! describes protocols, and the crate `checker` searches them.
//!
//! The crate `registry` defines how a protocol describes itself.

pub mod clients;
pub mod consistency_levels;
pub mod protocols;

/// The protocols that Quorate comes with, in the order in which users see them.
// The list generates most of the code of this crate, and no unit test uses it.
#[cfg(not(test))]
pub static PROTOCOLS: &[&dyn registry::Listed] = &[
    &protocols::raft::Raft,
    &protocols::basic_paxos::BasicPaxos,
    &protocols::multi_paxos::MultiPaxos,
    &protocols::fast_paxos::FastPaxos,
    &protocols::zab::Zab,
    &protocols::omni_paxos::OmniPaxos,
    &protocols::two_phase_commit::TwoPhaseCommit,
    &protocols::quorum_register::QuorumRegister,
    &protocols::byzantine_generals::ByzantineGenerals,
    &protocols::gossip::Gossip,
    &protocols::redis_cluster::RedisCluster,
    &protocols::totem::Totem,
];
