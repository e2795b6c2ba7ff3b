//! The data that every verb gets, such as the protocols of the program.

use std::ffi::OsString;
use std::path::Path;
use std::sync::Arc;
use std::time::Instant;

use consistency::judge::Judge;
use designs::Design;
use registry::Listed;

/// The protocols that the command line knows.
pub(crate) type Registry = &'static [&'static dyn Listed];

/// The systems of a program's own that `record` knows.
#[cfg(feature = "record")]
pub(crate) type Systems = &'static [&'static dyn recorder::System];
#[cfg(not(feature = "record"))]
pub(crate) type Systems = &'static [()];

/// The context of a verb: the protocols and objects of the program, and how the program was called.
#[derive(Clone)]
pub(crate) struct Context {
    pub(crate) registry: Registry,
    /// The design in Python that the command names. It is then the only protocol.
    pub(crate) design: Option<Arc<Design>>,
    /// The objects, such as a register or a queue, by which `validate` can judge recordings.
    pub(crate) objects: &'static [&'static dyn Judge],
    /// The systems that `record` knows beside its own.
    pub systems: Systems,
    /// Start of the process, from which total times are counted.
    pub(crate) began: Instant,
    /// The command line as it was typed, including the name of the program.
    pub(crate) command: Vec<OsString>,
}

impl Context {
    /// Returns the name of this program, for commands that a user can type.
    pub(crate) fn program(&self) -> String {
        program(&self.command)
    }
}

/// Returns the name by which the program was called, without directory and extension.
pub(crate) fn program(command: &[OsString]) -> String {
    let name = command.first().and_then(|name| Path::new(name).file_stem());
    name.map_or_else(|| "quorate".to_owned(), |name| name.to_string_lossy().into_owned())
}
