//! The process of a user's own model.

use std::ffi::OsString;
use std::io;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use base::line_process::LineProcess;
use consistency::judge::JudgeOptions;
use consistency::judge::own_model::{Model, ModelJudge, Unfit};
use history::History;

use crate::shared::runtime::error::{Failure, Kind};
use crate::traces::output::why_stopped;

/// Time that a model has to end by itself. Its work is done, so it only has to clean up.
const GRACE: Duration = Duration::from_secs(1);

/// A running model. Dropping it ends its process.
pub(crate) struct OwnModel {
    model: Arc<Model>,
    is_of_kit: bool,
    /// The judge of the history before, whose steps are no longer needed.
    last: Mutex<Option<&'static ModelJudge>>,
}

impl OwnModel {
    /// Returns `None` without a command. The command `-` is a kit, at the other end of standard input.
    pub(crate) fn start(
        command: &[OsString],
        answer_time: Duration,
    ) -> Result<Option<Arc<OwnModel>>, Failure> {
        let Some(program) = command.first() else { return Ok(None) };
        let is_of_kit = program == "-";
        let process =
            if is_of_kit { of_kit() } else { LineProcess::start_quoted(command, false, GRACE) };
        let process = process.map_err(|error| {
            let message = format!("the model `{}` cannot be started: {error}", program.display());
            Failure::new(Kind::Model, message)
                .hint("a script needs its interpreter, or `./` before its name; histories stand before `--`")
        })?;
        let model = Arc::new(Model::new(process, answer_time));
        Ok(Some(Arc::new(OwnModel { model, is_of_kit, last: Mutex::default() })))
    }

    /// Fails if the model has made a mistake, even after the verdict, which may rest on it.
    pub(super) fn check(&self) -> Result<(), Failure> {
        let Some(failure) = self.model.failure() else { return Ok(()) };
        let request = failure.request.as_ref().filter(|_| !self.is_of_kit);
        let hint = request.map(|request| format!("the request was {request}"));
        Err(Failure { hint, ..Failure::new(Kind::Model, &failure.message) })
    }

    /// Gives these operations of the last history the user's values, if a kit has sent numbers for them.
    pub(super) fn restore_values(&self, history: &mut History, places: &[u32]) {
        let last = *self.last.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(judge) = last.filter(|_| self.is_of_kit) {
            judge.ask_for_originals(history, places);
        }
    }

    pub(super) fn judge_of(
        &self,
        history: &mut History,
        options: &JudgeOptions<'_>,
    ) -> Result<&'static ModelJudge, Failure> {
        let mut last = self.last.lock().unwrap_or_else(PoisonError::into_inner);
        last.inspect(|judge| judge.forget());
        let judge = ModelJudge::new(&self.model, history, options);
        self.check()?;
        match judge {
            // Reports and the explorer hold their judge for ever.
            Ok(judge) => Ok(*last.insert(Box::leak(Box::new(judge)))),
            Err(Unfit::Refused(message)) => Err(Failure::new(Kind::Model, message)),
            Err(Unfit::Stopped(reason)) => {
                let name = history.file_of(0).unwrap_or_default();
                Err(Failure::new(
                    Kind::Stopped,
                    format!("{name}: unknown, {}", why_stopped(reason)),
                ))
            }
        }
    }
}

impl Drop for OwnModel {
    fn drop(&mut self) {
        self.model.close();
    }
}

fn of_kit() -> io::Result<LineProcess> {
    #[cfg(unix)]
    return LineProcess::of_socket(std::os::fd::AsFd::as_fd(&io::stdin()));
    #[cfg(not(unix))]
    Err(io::ErrorKind::Unsupported.into())
}
