//! Single operations that were judged against a consistency level.

use consistency::judge::{Judge, Judgement};
use explanations::ShortReason;
use history::History;

use super::remarks::Remarks;

pub(crate) struct Operations {
    /// The recording. After the recorded operations come writes that stand for assumed initial values of keys.
    pub(crate) history: History,
    /// Number of recorded operations.
    pub(crate) recorded: usize,
    pub(crate) object: &'static dyn Judge,
    pub(crate) judgement: Judgement,
    /// The reason for a violation in one sentence, if its core is too large to be read.
    pub(crate) reason: Option<ShortReason>,
    pub(crate) remarks: Remarks,
}
