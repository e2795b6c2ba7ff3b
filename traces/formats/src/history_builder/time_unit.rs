//! Converts times to nanoseconds. The first fraction shows that all times are seconds, even those read before it.

use super::HistoryBuilder;
use crate::error::{Problem, ProblemAtLine};
use crate::event_fields::moment;
use crate::syntax::edn::Raw;
use crate::syntax::json_scalar::Scalar;
use crate::syntax::time::Time;
use history::Outcome;

impl HistoryBuilder<'_> {
    /// Returns the time in a field. A caller that holds an earlier time must first [`Self::learn_unit`] from this one.
    #[inline(always)]
    pub fn time(
        &mut self,
        written: &Scalar<'_>,
        field: &'static str,
        line: u32,
    ) -> Result<u64, ProblemAtLine> {
        match written {
            Scalar::Fraction(time) => {
                self.learn_unit(written, line)?;
                from_seconds(*time, line)
            }
            _ if self.is_in_seconds => from_seconds(written.moment(field, line)?.into(), line),
            _ => written.moment(field, line),
        }
    }

    /// Returns the `time` of a call or a return. `earlier` has the times that the caller holds.
    #[inline(always)]
    pub fn time_of_event(
        &mut self,
        written: Raw<'_>,
        earlier: &mut [u64],
    ) -> Result<u64, ProblemAtLine> {
        let line = written.line;
        let time = match moment("time", written) {
            Ok(whole) => Time::from(whole),
            Err(error) => {
                Time::parse(&written.text()).filter(|time| time.whole < u64::MAX).ok_or(error)?
            }
        };
        if time.has_fraction() && !self.is_in_seconds {
            rescale(earlier, line)?;
            self.change_to_seconds(line)?;
        }
        if self.is_in_seconds { from_seconds(time, line) } else { Ok(time.whole) }
    }

    #[inline(always)]
    pub fn learn_unit(&mut self, written: &Scalar<'_>, line: u32) -> Result<(), ProblemAtLine> {
        match written {
            Scalar::Fraction(_) if !self.is_in_seconds => self.change_to_seconds(line),
            _ => Ok(()),
        }
    }

    #[cold]
    fn change_to_seconds(&mut self, line: u32) -> Result<(), ProblemAtLine> {
        self.is_in_seconds = true;
        let history = &mut self.history;
        for operation in history.operations.iter_mut().chain(self.calls.operations()) {
            rescale([&mut operation.call], line)?;
            if let Outcome::Ok { at } | Outcome::Failed { at } = &mut operation.outcome {
                rescale([at], line)?;
            }
        }
        for fault in &mut history.faults {
            rescale(fault.until.iter_mut().chain([&mut fault.at]), line)?;
        }
        rescale(history.events.iter_mut().map(|event| &mut event.at), line)?;
        rescale(&mut history.workload_end, line)?;
        for ((process, mut call), mut at) in std::mem::take(&mut history.given_up) {
            rescale([&mut call, &mut at], line)?;
            history.given_up.insert((process, call), at);
        }
        let answers = self.revisions.answers.iter_mut().map(|answer| &mut answer.origin);
        let responses = self.revisions.watches.iter_mut().flat_map(|watch| &mut watch.responses);
        for origin in answers.chain(responses.map(|response| &mut response.origin)) {
            rescale([&mut origin.call, &mut origin.end], line)?;
        }
        rescale(self.sequences.times(), line)
    }
}

/// Converts whole times that have turned out to be seconds.
pub(crate) fn rescale<'a>(
    times: impl IntoIterator<Item = &'a mut u64>,
    line: u32,
) -> Result<(), ProblemAtLine> {
    for time in times {
        *time = from_seconds(Time::from(*time), line)?;
    }
    Ok(())
}

pub(crate) fn from_seconds(time: Time, line: u32) -> Result<u64, ProblemAtLine> {
    time.seconds_to_nanoseconds().ok_or_else(|| {
        let text = format!(
            "a time has a fraction, so all times are seconds, but {} seconds are too many; write all \
             times as seconds, or all as whole nanoseconds",
            time.whole
        );
        Problem::syntax(text).at(line)
    })
}
