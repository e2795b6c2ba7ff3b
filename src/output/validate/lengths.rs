//! The text of a report in its several lengths.

/// The report on a recording, in all lengths in which it is printed.
pub(crate) struct Text {
    pub(crate) file: String,
    /// The verdict in a few words, such as `not linearizable`.
    pub(crate) verdict: String,
    /// The first line of the complete report, without a line break.
    pub(crate) headline: String,
    /// The verdict with its reason, in one line.
    pub(crate) line: String,
    /// The warnings, and the notes that could change the verdict. Their texts are equal for all recordings.
    pub(crate) remarks: Vec<String>,
    /// The complete report.
    pub(crate) whole: String,
}
