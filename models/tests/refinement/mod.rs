//! Checks that each step of a model is a sequence of steps of its published specification.

mod multi_paxos;
mod raft;
mod zab;
