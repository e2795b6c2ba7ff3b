//! Reads and writes histories: the operations that clients called, and their results.
//!
//! [`read`] recognises the [`Format`], also behind gzip. A mistake in a file is a [`ReadError`] with its line.
//!
//! ```
//! use quorate::history::{Format, ReadOptions, Source, read};
//!
//! let edn = "{:process 0, :type :invoke, :f :write, :value 1}
//!            {:process 0, :type :ok, :f :write, :value 1}";
//! let history = read([Source::bytes("history.edn", edn)], &ReadOptions::default())?;
//! assert_eq!((history.format, history.operations.len()), (Format::JepsenEdn, 1));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#[doc(inline)]
pub use formats::{
    Dialect, Options as ReadOptions, Source, read, read_with, write_jepsen_edn, write_json_lines,
};
#[doc(inline)]
pub use history::{
    Error as ReadError, Fault, FieldMeaning, Format, Function, Header, History, Key, Names,
    Operation, Outcome, OutcomeMeaning, Value, Warning,
};
