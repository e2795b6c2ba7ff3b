//! The result of `validate` in the form in which it is told.

use std::borrow::Cow;

use explorer::Page;
use serde::Serialize;

use crate::shared::output::outcome::Outcome;
use crate::shared::runtime::error::Failure;
use crate::shared::telling::{Overruled, Report};
use crate::traces::output::ValidationReport;

/// All that `validate` has found, and the means to draw it.
pub(crate) struct Validated<'a> {
    pub(crate) outcome: Outcome,
    pub(crate) report: ValidationReport,
    /// Draws the page, which for a long history takes longer than the check.
    pub(crate) page: &'a dyn Fn() -> Result<Page, Failure>,
}

impl Report for Validated<'_> {
    fn outcome(&self) -> Outcome {
        self.outcome.clone()
    }

    fn json(&self, Overruled(is_overruled): Overruled) -> impl Serialize {
        if is_overruled { Cow::Owned(self.report.overruled()) } else { Cow::Borrowed(&self.report) }
    }

    fn page(&self) -> Result<Page, Failure> {
        (self.page)()
    }
}
