//! A trouble, as a report cites it.

use serde::Serialize;

use crate::lines::location::Location;

/// An alarm or an error in a text log.
#[derive(Clone, Debug, Serialize)]
pub struct Quote {
    /// Place of the line.
    #[serde(flatten)]
    pub at: Location,
    /// The time in the line.
    pub time: Option<String>,
    /// Name of the line's server, if the logs show it.
    pub server: Option<String>,
    /// Name of the problem, such as `full-disk`, if Quorate knows it.
    pub problem: Option<&'static str>,
    /// Who reports that problem, in words.
    pub meaning: Option<String>,
    /// The meaning with the server's message.
    pub sentence: String,
    /// What to do about an alarm.
    pub advice: Option<&'static str>,
}
