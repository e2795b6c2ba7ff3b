//! `replay DIRECTORY`: runs a deterministic recording again, and says whether it was the same.

use recorder::Watch;
use recorder::seeded::{Replayed, SeededRun};
use serde_json::json;

use super::progress;
use crate::args::{AdapterArgs, ReplayArgs};
use crate::commands::telling::Teller;
use crate::output::formatting::counted;
use crate::output::outcome::{Check, Outcome};
use crate::runtime::command_context::Context;
use crate::runtime::error::{Exit, Failure, Kind};
use crate::runtime::{interrupt, waiting};

const MOST_INPUTS: usize = 10;
const LONGEST_LINE: usize = 300;

pub(crate) fn run(context: &Context, args: &ReplayArgs) -> Result<Exit, Failure> {
    let saved = SeededRun::read(&args.file)?;
    let AdapterArgs { command, export, transcript, .. } = &args.adapter;
    if !command.is_empty()
        || [export, transcript, &args.save, &args.reports.report].iter().any(|one| one.is_some())
    {
        return Err(misplaced_option());
    }
    let teller = Teller::new(args.output.format, &args.reports, &[])?;
    let watch = Watch::default();
    interrupt::flag()?;
    let replay = || saved.replay(&args.file, context.systems, args.trust, &watch);
    let replayed =
        progress::with_bar_only(|| waiting::why_over().is_some(), &watch, saved.duration(), replay);
    let replayed = replayed.map_err(|error| match &saved.changed_inputs()[..] {
        [] => Failure::from(error),
        changed => Failure::from(error).hint(changes(changed)),
    })?;
    let replayed = replayed
        .ok_or_else(|| Failure::new(Kind::Stopped, "the replay was stopped before its end"))?;

    let (place, operations) = (args.file.display().to_string(), watch.counts().operations);
    let (verdict, headline) = match replayed.is_same() {
        true => (
            Exit::Holds,
            format!("{place}: the replay was the same, with {}", counted(operations, "operation")),
        ),
        false => (Exit::Inconclusive, format!("{place}: the replay differs from the recording")),
    };
    let outcome = Outcome::new(headline, details(&replayed)).with(Check::new(
        &place,
        "",
        "replay",
        Some(verdict),
    ));
    let json = json!({
        "schema": 1, "directory": place, "same": replayed.is_same(), "operations": operations, "comparison": replayed,
    });
    Ok(teller.tell(outcome, &json, || Err(misplaced_option())))
}

fn misplaced_option() -> Failure {
    Failure::new(
        Kind::Usage,
        "a command, --save, --report, --export and --transcript are not for a recording",
    )
    .hint("`validate` checks a recording, and writes its page")
}

fn changes(inputs: &[String]) -> String {
    let more = if inputs.len() > MOST_INPUTS { ", and more" } else { "" };
    format!(
        "changed since the recording: {}{more}",
        inputs[..inputs.len().min(MOST_INPUTS)].join(", ")
    )
}

fn details(replayed: &Replayed) -> String {
    let mut text = String::new();
    if !replayed.changed_inputs.is_empty() {
        text += &format!("  {}\n", changes(&replayed.changed_inputs));
    }
    if !replayed.is_same() && !replayed.changed_variables.is_empty() {
        text += &format!(
            "  variables {}; --trust uses the saved ones\n",
            changes(&replayed.changed_variables)
        );
    }
    if let Some(second) = replayed.diverges_in_second {
        text += &format!(
            "  the system calls first differ {second} to {} s after the nodes were started\n",
            second.saturating_add(1)
        );
    }
    for difference in &replayed.differences {
        text += &format!("\n  {}, line {}\n", difference.file, difference.line);
        for (name, line) in [("recorded", &difference.recorded), ("replayed", &difference.replayed)]
        {
            let line = line.as_deref().unwrap_or("(the end of the file)");
            text += &format!("    {name}  {line:.LONGEST_LINE$}\n");
        }
    }
    text
}
