//! Values of those options of `validate` that say how to interpret a recording, such as the meaning of nil.

use clap::ValueEnum;

/// Meaning of a read that returned nil.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum NilReadArg {
    /// The register may have had any value, so the read proves nothing
    Wildcard,
    /// The register had no value
    Value,
}

/// Meaning of a failed compare-and-set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum FailedCasArg {
    /// The register may have had any value, even the expected one, so the failure proves nothing
    Absent,
    /// At some moment between call and return, the register did not have the expected value
    Observed,
}

/// Meaning of the answer to a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum PutReturnsArg {
    /// The value that the key had before, as with Java's maps and Redis' GETSET
    Old,
    /// The answer says nothing about the value
    Nothing,
}

/// Whether the values in a recording of Jepsen contain keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum KeysArg {
    /// Every value is a tuple of a key and the actual value
    Tuples,
    /// Values have no keys, even if they look like tuples of a key and a value
    None,
}

/// The data from which the order of calls and returns is derived.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum ClockArg {
    /// The order of the lines that record the calls and returns
    Order,
    /// The field `:time` of the lines that record the calls and returns
    Time,
    /// Nothing but the order within each process, in any format; real time is not checked
    None,
}
