//! The measurements of `bench --tlc`, as JSON and as text.

use std::fmt;

use serde::Serialize;

use crate::commands::output::{self, SpreadJson};
use crate::commands::statistics::Spread;
use quorate::shared::output::formatting::{paragraph, seconds, table, thousands, width};

const EXPLANATION: &str = "Times are those of whole processes, with one worker and without symmetry reduction. The \
                           ratio is TLC's time divided by Quorate's in the same round, in which both have counted the \
                           same states. TLC interprets a mirror of the model; a specification that is written for TLC \
                           can be much cheaper.";

/// The measurements of this comparison, as they are printed in JSON.
#[derive(Serialize)]
pub(super) struct Report {
    pub(super) schema: u32,
    pub(super) interrupted: bool,
    pub(super) tlc_version: Option<String>,
    /// TLC's time for a model with one state.
    pub(super) tlc_start_seconds: f64,
    pub(super) mirrors: Vec<Row>,
}

/// The rounds on one mirror.
#[derive(Serialize)]
pub(super) struct Row {
    name: &'static str,
    command: String,
    runs: Vec<Round>,
    time_ratio: Option<SpreadJson>,
    /// Why rounds are missing.
    pub(super) error: Option<String>,
}

/// Two searches with equal counts.
#[derive(Serialize)]
pub(super) struct Round {
    #[serde(flatten)]
    pub(super) counts: Counts,
    pub(super) seconds: f64,
    pub(super) tlc_seconds: f64,
}

/// A complete search by either program.
pub(super) struct Search {
    pub(super) counts: Counts,
    pub(super) seconds: f64,
}

/// The numbers of states on which both programs must agree.
#[derive(PartialEq, Serialize)]
pub(super) struct Counts {
    pub(super) distinct_states: u64,
    pub(super) generated_states: u64,
}

impl fmt::Display for Counts {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [distinct, generated] = [self.distinct_states, self.generated_states].map(thousands);
        write!(formatter, "{distinct} distinct and {generated} generated states")
    }
}

impl Report {
    pub(super) fn human(&self) -> String {
        let head = ["mirror", "states", "generated", "Quorate", "TLC", "time ratio"];
        let mut rows = vec![head.map(str::to_owned).to_vec()];
        rows.extend(self.mirrors.iter().filter_map(Row::cells));
        let has_figures = rows.len() > 1;
        let mut text = if has_figures { table(&rows) + "\n" } else { String::new() };
        for row in &self.mirrors {
            if let Some(error) = &row.error {
                text += &format!("{}: {error}\n", row.name);
            }
        }
        if has_figures {
            let version = self.tlc_version.as_deref().unwrap_or("of an unknown version");
            let start = format!(
                "TLC {version} takes {} for a single state.",
                seconds(self.tlc_start_seconds)
            );
            text += &paragraph("", &format!("{EXPLANATION} {start}"), width());
        }
        text
    }
}

impl Row {
    pub(super) fn new(name: &'static str, command: String) -> Row {
        Row { name, command, runs: Vec::new(), time_ratio: None, error: None }
    }

    pub(super) fn add(&mut self, round: Round) {
        self.runs.push(round);
        self.time_ratio = self.ratio().map(SpreadJson::from);
    }

    fn ratio(&self) -> Option<Spread> {
        Spread::of(self.runs.iter().map(|round| round.tlc_seconds / round.seconds))
    }

    fn cells(&self) -> Option<Vec<String>> {
        let counts = &self.runs.first()?.counts;
        Some(vec![
            self.name.to_owned(),
            thousands(counts.distinct_states),
            thousands(counts.generated_states),
            seconds(Spread::of(self.runs.iter().map(|round| round.seconds))?.median),
            seconds(Spread::of(self.runs.iter().map(|round| round.tlc_seconds))?.median),
            output::spread(self.ratio(), |ratio| format!("{ratio:.2}")),
        ])
    }
}
