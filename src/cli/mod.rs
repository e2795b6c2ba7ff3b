//! The command line as a whole: parses the arguments, writes the help, and runs the command of one product.

mod completions;
pub(crate) mod dispatch;
mod front_page;
mod guesses;
mod kit_layers;
mod manual;
mod parser_with_help_examples;
mod short_help;
mod verbs;
