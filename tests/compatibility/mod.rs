//! The files and programs of released versions keep working.

mod compiling;
mod exported_regression_tests;
mod released;
#[cfg(unix)]
mod released_manual;
