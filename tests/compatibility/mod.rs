//! The files and programs of released versions keep working.

mod exported_regression_tests;
mod released;
