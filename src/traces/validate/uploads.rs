//! Validates the files that a visitor has chosen on the page.

use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use explorer::{Page, Problem, Recording, Upload};

use super::{Plan, finding};
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::Failure;
use crate::shared::runtime::waiting;
use crate::traces::args::JudgingArgs;

/// The limit if the user has set none, because a visitor waits for the page and cannot press Ctrl-C.
const TIME_LIMIT: Duration = Duration::from_secs(60);

pub(crate) fn validate(
    context: &Context,
    mut args: JudgingArgs,
    upload: &Upload<'_>,
) -> Result<(Page, Option<Recording>), Problem> {
    let (began, limit) = (Instant::now(), *args.time.limit.get_or_insert(TIME_LIMIT));
    let is_abandoned = || upload.is_abandoned.load(Ordering::Relaxed);
    let unwritable = |error| Problem::Internal(format!("the files cannot be stored: {error}"));
    let (folder, mut paths) = (tempfile::tempdir().map_err(unwritable)?, Vec::<PathBuf>::new());
    for (number, (name, content)) in upload.files.iter().enumerate() {
        let name = Path::new(name).file_name().unwrap_or("log".as_ref());
        let mut path = folder.path().join(name);
        if paths.contains(&path) {
            path.set_file_name(format!("{number}-{}", name.display()));
        }
        std::fs::write(&path, content).map_err(unwritable)?;
        paths.push(path);
    }
    let is_over = || is_abandoned() || began.elapsed() > limit.max(waiting::GRACE);
    args.protocol = finding::protocols_with_logs(&paths, &is_over).first().map(ToString::to_string);
    // Without this, the history would be judged as if no logs had come with it.
    if is_over() {
        let message = "--time-limit was reached while reading; nothing was checked";
        return Err(Problem::TooMuch(message.to_owned()));
    }
    args.input_format.clone_from(&upload.format);
    if folder.path().join("run.json").exists() {
        paths = vec![folder.path().to_owned()];
    }
    let prefix = folder.path().join("").display().to_string();
    let problem = |failure: Failure| Problem::Malformed(failure.message.replace(&prefix, ""));
    let mut plan = Plan::new(context, &args, paths).map_err(problem)?.since(began);
    (plan.object, plan.is_served) = (upload.object.clone(), true);
    plan.hidden_folder = folder.path().to_owned();
    let interrupt = || plan.attention.interrupt.store(is_abandoned(), Ordering::Relaxed);
    waiting::looking(interrupt, || {
        Ok(super::for_server(&plan, super::validate(&plan).map_err(problem)?))
    })
}
