//! The report of `drive`. `report.rs` has its data, and `text.rs` puts that into words.

mod report;
mod text;

use checker::Verdict;
use explorer::Page;
use registry::{BoundSetting, SCHEMA};
use serde::Serialize;

pub(crate) use self::report::DriveReport;
use crate::shared::files::html_report;
use crate::shared::output::json::Pairs;
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::runtime::error::{Exit, Failure};
use crate::shared::telling::{Overruled, Report};

/// The JSON of a [`DriveReport`]: what was driven, the verdict, and then the counts.
#[derive(Serialize)]
struct DriveJson<'a> {
    schema: u32,
    protocol: &'a str,
    scope: &'a str,
    bounds: &'a Pairs<&'static str, BoundSetting>,
    bug: Option<&'a str>,
    verdict: &'a str,
    #[serde(flatten)]
    counts: &'a DriveReport<'a>,
}

impl Report for DriveReport<'_> {
    fn outcome(&self) -> Outcome {
        text::outcome(self)
    }

    fn json(&self, overruled: Overruled) -> impl Serialize {
        let verdict = overruled.or(match self.verdict {
            Verdict::Holds => "same",
            Verdict::Violated => "differs",
            Verdict::Inconclusive => "inconclusive",
        });
        let DriveReport { protocol, scope, ref bounds, bug, .. } = *self;
        DriveJson { schema: SCHEMA, protocol, scope, bounds, bug, verdict, counts: self }
    }

    fn page(&self) -> Result<Page, Failure> {
        html_report::found_difference(self.registry, self.failure.as_ref())
    }
}

/// The report on a saved difference that is only shown as a page, because the user has named no adapter.
pub(crate) struct NotRunAgain<'a> {
    pub(crate) file: String,
    pub(crate) protocol: &'a str,
    pub(crate) page: Page,
}

impl Report for NotRunAgain<'_> {
    fn outcome(&self) -> Outcome {
        let outcome = Outcome::new(
            format!("{}: inconclusive, the saved difference was not run again", self.file),
            "The page shows it. To run its steps, name the adapter behind `--`.\n".to_owned(),
        );
        outcome.with(Check::new(&self.file, self.protocol, "replay", Some(Exit::Inconclusive)))
    }

    fn json(&self, overruled: Overruled) -> impl Serialize {
        /// Nothing was run, so there are no counts.
        #[derive(Serialize)]
        struct OnlyVerdict {
            schema: u32,
            verdict: &'static str,
        }
        OnlyVerdict { schema: SCHEMA, verdict: overruled.or("inconclusive") }
    }

    fn page(&self) -> Result<Page, Failure> {
        Ok(self.page.clone())
    }
}
