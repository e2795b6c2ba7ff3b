//! Validates the files that a visitor has chosen on the page.

use std::path::{Path, PathBuf};
use std::time::Duration;

use explorer::{Page, Problem, Recording, Upload};

use super::{Plan, finding};
use crate::args::JudgingArgs;
use crate::runtime::command_context::Context;
use crate::runtime::error::Failure;

const TIME_LIMIT: Duration = Duration::from_secs(60);

pub(crate) fn validate(
    context: &Context,
    mut args: JudgingArgs,
    upload: &Upload<'_>,
) -> Result<(Page, Option<Recording>), Problem> {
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
    args.protocol = finding::protocols_with_logs(&paths).first().map(ToString::to_string);
    args.input_format.clone_from(&upload.format);
    args.time.limit.get_or_insert(TIME_LIMIT);
    if folder.path().join("run.json").exists() {
        paths = vec![folder.path().to_owned()];
    }
    let prefix = folder.path().join("").display().to_string();
    let problem = |failure: Failure| Problem::Malformed(failure.message.replace(&prefix, ""));
    let mut plan = Plan::new(context, &args, paths).map_err(problem)?;
    (plan.object, plan.is_served) = (upload.object.clone(), true);
    plan.hidden_folder = folder.path().to_owned();
    Ok(super::for_server(&plan, super::validate(&plan).map_err(problem)?))
}
