//! Lines that have been read: where they are kept, and what they show without a model.

pub(crate) mod evidence;
pub(crate) mod glossary;
pub(crate) mod location;
pub(crate) mod observation;
pub(crate) mod observed_cluster;
pub(crate) mod quote;
pub(crate) mod spool;
pub(crate) mod trouble;
