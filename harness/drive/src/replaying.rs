//! Runs the steps of a saved failure against servers.

use checker::Watch;
use registry::{EventView, Instance};

use crate::allowed::Allowed;
use crate::comparison::kind;
use crate::interface::{Adapter, Error};
use crate::result::DriveResult;
use crate::run::{Run, Session, Step};

/// Runs the steps of a saved failure again.
///
/// # Errors
/// The adapter is broken, or a step is impossible in the model.
pub fn replay(
    instance: &dyn Instance,
    adapter: &mut dyn Adapter,
    (steps, allowed): (&[EventView], &Allowed),
    watch: &Watch,
) -> Result<DriveResult, Error> {
    let mut session = Session::new(instance, adapter, allowed, watch)?;
    let mut report = DriveResult::default();
    let run = match replay_steps(&mut session, steps, &mut report) {
        Err(error) if error.is_stop() => return Ok(DriveResult { cut: watch.stopped(), ..report }),
        run => run?,
    };
    report.paths.add(run.asked.len(), !run.differences.is_empty(), run.is_ended);
    report.tally = std::mem::take(&mut session.tally);
    if !run.differences.is_empty() {
        let failure = session.failure(&run);
        report.failure = Some(session.confirm(failure)?);
    }
    Ok(DriveResult { waiting: session.waiting, ..report })
}

fn replay_steps(
    session: &mut Session<'_>,
    steps: &[EventView],
    report: &mut DriveResult,
) -> Result<Run, Error> {
    let (mut run, handlers) = (session.begin()?, session.handlers);
    for (number, view) in (1..).zip(steps) {
        if !run.differences.is_empty() || run.is_ended {
            break;
        }
        let impossible = || Error::Impossible { number, label: view.label.clone() };
        let mut events = handlers.single_events(&run.state).into_iter();
        let event =
            events.find(|event| handlers.event_view(event).is_same(view)).ok_or_else(impossible)?;
        match session.step(&mut run, &event)? {
            Step::Taken => {}
            Step::Impossible => return Err(impossible()),
            Step::NeverSent => {
                report.never_sent.extend(view.message.iter().map(|message| (kind(message), 1)));
                run.is_ended = true;
            }
        }
    }
    Ok(run)
}
