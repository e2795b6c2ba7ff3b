//! Includes the files of Raft a second time, under the module paths that they use to import each other. The
//! modules are symbolic links to folders in `models`, so that the package of this crate contains
//! them, too.

pub(crate) mod raft;
mod shared;
