//! Support that the tests of several crates share.

#![allow(missing_docs, reason = "only tests use this crate")]

#[cfg(feature = "at-scale")]
pub mod at_scale;
pub mod http;
pub mod ports;
#[cfg(target_os = "linux")]
pub mod signals;
pub mod slow_test_sample;
#[cfg(feature = "at-scale")]
pub mod unbounded_faults;
