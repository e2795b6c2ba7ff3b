//! Reads the value of `--until`, and finds that moment in the files of a recording.

use std::iter::once;
use std::path::Path;

use formats::directory::{histories_of_test, zero_of_clock};
use recorder::seeded::{Halt, Recipe, SDK_OUTPUT, SdkLine, Timeline};

use crate::harness::record::node_symptoms::CRASH;
use crate::harness::record::symptoms::{Symptom, lines, time_of};
use crate::shared::output::formatting::counted;
use crate::shared::runtime::error::{Failure, Kind};

/// The word for the moment at which the finding of a recording shows.
pub(super) const FINDING: &str = "finding";

/// A moment of a run.
pub(super) struct Moment {
    pub(super) halt: Halt,
    /// Its time on the clock of the history.
    pub(super) at_ns: i64,
    /// The line or the crash, unless it is only a time.
    pub(super) place: Option<String>,
}

/// The files of a recording, in which moments are looked up.
pub(super) struct Moments<'a> {
    pub(super) directory: &'a Path,
    pub(super) recipe: &'a Recipe,
    pub(super) timeline: &'a Timeline,
}

impl Moments<'_> {
    /// Returns the moment that a time or a place names. A place may begin with the directory, as in a report.
    pub(super) fn named(&self, text: &str) -> Result<Moment, Failure> {
        let moment = match text.rsplit_once(':').map(|(file, number)| (file, number.parse())) {
            Some((file, Ok(number @ 1..))) => {
                let file = Path::new(file)
                    .strip_prefix(self.directory)
                    .map_or(file, |rest| rest.to_str().unwrap_or(file));
                self.place(file, number)
            }
            _ => nanoseconds(text).ok_or("is no moment".to_owned()).and_then(|at| self.time(at)),
        };
        moment.map_err(|why| {
            Failure::new(Kind::Usage, format!("--until {text} {why}")).hint(
                "name a time such as 2.14s, a line such as n1/log:46 or history.jsonl:90, crash:1, or `finding`",
            )
        })
    }

    /// Returns the moment at which a symptom shows, while its process still lives.
    pub(super) fn of_symptom(&self, symptom: &Symptom) -> Result<Moment, Failure> {
        let moment = match (&symptom.place, symptom.at) {
            (Some((file, line)), _) => self.place(file, *line),
            (None, Some(at)) => self.time(at.cast_signed()),
            (None, None) => Err("has no single moment".to_owned()),
        };
        moment.map_err(|why| {
            let failure = Failure::new(Kind::Usage, format!("the finding {} {why}", symptom.name));
            failure.hint("its page gives the command for any other moment")
        })
    }

    fn time(&self, at_ns: i64) -> Result<Moment, String> {
        let Timeline { from_ns, to_ns, zero_unix_ns, .. } = *self.timeline;
        if !(from_ns..to_ns).contains(&at_ns) {
            let [from, to] = [from_ns, to_ns].map(|time| time as f64 / 1e9);
            return Err(format!("is not within the run, which lasts from {from:.3} to {to:.3} s"));
        }
        Ok(Moment { halt: Halt::Time(zero_unix_ns + at_ns), at_ns, place: None })
    }

    fn place(&self, file: &str, number: usize) -> Result<Moment, String> {
        let zero = self.timeline.zero_unix_ns;
        let lacking = |count: usize, what: &str| {
            format!("is not there: the run has {}", counted(count as u64, what))
        };
        let (halt, at_ns) = match file {
            CRASH => {
                let crashes = &self.timeline.crashes;
                let (_, at) = crashes
                    .get(number - 1)
                    .ok_or_else(|| lacking(crashes.len(), "fatal signal"))?;
                (Halt::Crash(zero + at), *at)
            }
            SDK_OUTPUT => {
                let all = || lines(&self.directory.join(file));
                let line = all()
                    .nth(number - 1)
                    .and_then(|text| serde_json::from_str::<SdkLine>(&text).ok());
                (
                    Halt::Letter(number),
                    line.ok_or_else(|| lacking(all().count(), "such line"))?.at_ns,
                )
            }
            _ if self.recipe.logs().any(|log| log == file) => {
                let last = self.timeline.logs.get(file).and_then(|growth| growth.last());
                let (count, number) = (last.map_or(0, |(lines, _)| *lines), number as u64);
                let at = self.timeline.time_of_line(file, number).filter(|_| number <= count);
                let at = at.ok_or_else(|| lacking(count as usize, "such line"))?;
                (Halt::Line { log: file.to_owned(), number, unix_ns: zero + at }, at)
            }
            _ => {
                let Moment { halt, at_ns, .. } =
                    self.time(self.time_of_operation(file, number)?)?;
                (halt, at_ns)
            }
        };
        Ok(Moment { halt, at_ns, place: Some(format!("{file}:{number}")) })
    }

    fn time_of_operation(&self, file: &str, line: usize) -> Result<i64, String> {
        let of_test = histories_of_test(self.directory).iter().any(|one| one == file);
        if !of_test && ![recorder::HISTORY, recorder::WATCHES].contains(&file) {
            return Err("names neither a log nor the history of the recording".to_owned());
        }
        let time =
            u32::try_from(line).ok().and_then(|line| time_of(&self.directory.join(file), line));
        let time = time.ok_or("is no line with the time of an operation")?;
        let zero = if of_test { zero_of_clock(self.directory, once(time)) } else { Some(0) };
        let zero = zero.ok_or("has a time on a clock of the test's own")?;
        Ok(time.cast_signed() - zero.cast_signed())
    }
}

/// Reads a time such as `2.14s`, `2140ms` or `-0.5`.
fn nanoseconds(text: &str) -> Option<i64> {
    let units = [("ms", 1e6), ("us", 1e3), ("ns", 1.0), ("s", 1e9), ("", 1e9)];
    let (number, size) =
        units.iter().find_map(|(unit, size)| Some((text.strip_suffix(unit)?, size)))?;
    let number = number.trim().parse::<f64>().ok().filter(|number| number.is_finite())?;
    Some((number * size).round() as i64)
}
