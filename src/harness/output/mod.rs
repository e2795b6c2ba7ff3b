//! The reports of `drive` and `record`.

#[cfg(feature = "record")]
pub(crate) mod cluster_search;
pub(crate) mod drive;
#[cfg(feature = "record")]
pub(crate) mod finding;
#[cfg(feature = "record")]
pub(crate) mod record;
#[cfg(feature = "record")]
pub(crate) mod search_coverage;
