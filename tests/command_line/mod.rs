//! What all commands share: help, output, files, limits and interrupts.

pub mod explore;
mod guesses;
pub mod help_and_completions;
pub mod interrupts_and_pipes;
mod json;
mod junit;
mod limits;
mod next_steps;
mod outcomes;
mod output_files;
mod transcripts;
mod waits;
