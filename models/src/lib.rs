//! The protocols that come with Quorate, and the list [`PROTOCOLS`].
//!
//! A protocol is one folder under `protocols/` and one line in [`PROTOCOLS`]. The command line, its help, and the tests
//! that every protocol must pass all read that list. This crate has no search engine and reads no files: the crate
//! `registry` defines how a protocol describes itself, and the crate `checker` searches it.
//!
//! # Reading order
//!
//! `protocols/omni_paxos/` is the smallest protocol. In `protocols/raft/`, for example:
//!
//! - `state.rs` and `algorithm.rs` follow the paper, and contain nothing about properties.
//! - `properties/` does not depend on how messages are handled. `ghost_history.rs` records what they need of the past.
//! - Only `scopes/` has concrete values for the bounds of a search. All bounds of a protocol are one struct `Bounds`. A
//!   new bound comes last, and 0 has to mean the earlier behaviour, because older saved files lack it.
//! - `bugs.rs` lists the seeded bugs, and `mod.rs` describes all this to the registry.
//! - `extensions/` has what Figure 2 of the paper leaves open, such as disks, snapshots and clients. The methods by
//!   which `algorithm.rs` calls them begin with `ext_`.
//! - `scenarios.txt` has the paths that teach the protocol, and `play.rs` says how it runs in the explorer.
//!
//! # Invariants
//!
//! - Each protocol behaves as it is described. A seeded bug first violates the property that it names, in the scope
//!   that it names. Each declared event has an effect in some scope. The numbers of states are those in
//!   `models/tests/golden/`. Tested by `contract.rs`, `long.rs` and `first_levels.rs` in `models/tests/`.
//! - No bounds make a correct protocol violated. Tested by `models/tests/random_bounds.rs`.
//! - In small scopes, each step of Raft, ZAB and Multi-Paxos maps to steps of a published specification, or to a
//!   difference that the protocol's page names. Tested by `models/tests/refinement/`.
//! - A model has the states that TLC counted in its mirror in `models/tla/`. Tested by `models/tests/tla_mirrors.rs`.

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
