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
    Error as ReadError, Options as ReadOptions, Source, read, write_jepsen_edn, write_json_lines,
};
#[doc(inline)]
pub use history::{Format, Function, History, Key, Names, Operation, Outcome, Value};
