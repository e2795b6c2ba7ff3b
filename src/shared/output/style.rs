//! Colours, and the last step of all text on its way to the terminal.
//!
//! Reports mix our colours with text from files and adapters. Our escape sequences therefore contain a random number,
//! which no input can know. All other control characters are escaped.

use std::fmt;
use std::hash::{BuildHasher, RandomState};
use std::sync::LazyLock;

use base::terminal::escaped;

const SEQUENCE: &str = "\x1b[";

/// The beginning of our own sequences. They stay well-formed, so that wrapping gives them no width.
static OWN: LazyLock<String> =
    LazyLock::new(|| format!("{SEQUENCE}{};", RandomState::new().hash_one(())));

/// `{style}` begins a style, and `{style:#}` ends it.
#[derive(Clone, Copy, Default)]
pub struct Style(pub(super) anstyle::Style);

impl fmt::Display for Style {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let codes = if f.alternate() { format!("{:#}", self.0) } else { self.0.to_string() };
        f.write_str(&trusted(&codes))
    }
}

/// Marks the colours of a text, such as the help, as our own.
pub(crate) fn trusted(text: &str) -> String {
    text.replace(SEQUENCE, &OWN)
}

/// Escapes all control characters except for our own colours.
pub fn for_terminal(text: &str) -> String {
    text.split(&*OWN).map(escaped).collect::<Vec<_>>().join(SEQUENCE)
}

/// Does the same, and removes the colours.
pub(crate) fn plain(text: &str) -> String {
    anstream::adapter::strip_str(&for_terminal(text)).to_string()
}

/// Escapes line breaks, with which a name could forge a line of a report.
pub(crate) fn one_line(text: &str) -> String {
    text.replace('\n', "\\n")
}
