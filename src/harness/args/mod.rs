//! The arguments of `drive` and `record`. Their doc comments are the texts of `--help`.

#[cfg(feature = "record")]
mod credentials;
mod drive;
#[cfg(feature = "record")]
pub(crate) mod record;

#[cfg(feature = "record")]
pub(crate) use credentials::CredentialArgs;
pub(crate) use drive::DriveArgs;
#[cfg(feature = "record")]
pub(crate) use record::{FindingArgs, RecordArgs, all_systems, fault_names, object_names};
