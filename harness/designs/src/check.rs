//! The search of a design. Unlike a built-in protocol, it passes only if all that it declares has happened.

use std::sync::atomic::Ordering::Relaxed;
use std::time::Instant;

use adapter::IMPOSSIBLE;
use checker::search::{Cut, Path, PropertyReport, PropertyVerdict, guarded};
use checker::{Options, SearchError, Verdict, Watch};
use registry::{CheckReport, EventView, Instance, Listed, Request, StateView};
use serde::Serialize;
use stateright::Expectation;

use crate::code::Code;
use crate::declaration::{ClaimKind, Declaration};
use crate::description::Description;
use crate::doubts::Doubt;
use crate::hints::{cure_for_copies, hints};

/// What a search of a design has found out beside the verdicts of its properties.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Findings {
    /// The reasons why a complete search is inconclusive.
    pub doubts: Vec<Doubt>,
    /// Sentences about the design that change no verdict.
    pub hints: Vec<String>,
    /// Whether an invariant reads the messages in flight, and so can tell a lost one from a late one.
    #[serde(skip)]
    pub reads_messages: bool,
}

/// Searches an instance of this design.
pub(crate) fn check(
    design: &Description,
    instance: &dyn Instance,
    options: &Options,
    watch: &Watch,
) -> Result<(CheckReport, Findings), SearchError> {
    let (searched, result) = attempts(design, instance, options, watch);
    let code = code_of(design, instance);
    let mut checked = result.map_err(|error| explain_flood(design.declaration, code, error))?;
    guarded(|| code.finish())?;

    checked.bounds_reached.retain(|bound| ![IMPOSSIBLE, "restarts"].contains(bound));
    // The guards that read these are the design's own code, so nobody sees what they prevent.
    checked.bounds_reached.extend(design.declaration.own_bounds.iter().map(|own| &*own.name));
    for property in &mut checked.report.properties {
        if let Some(path) = &mut property.path {
            guarded(|| remove_needless_copies(instance, property.name, path))?;
        }
    }
    let mut claims = design.declaration.properties.iter();
    let reads_messages = claims.any(|one| one.kind == ClaimKind::Invariant && one.reads_messages);
    let mut findings = Findings { reads_messages, ..Findings::default() };
    if checked.report.complete {
        findings.doubts = doubts(searched, &checked, instance.questions());
        leave_open(&mut checked, &findings.doubts);
    }
    if checked.report.counterexample().is_none() {
        findings.hints = guarded(|| hints(design.declaration, code, instance, &checked))?;
    }
    Ok((checked, findings))
}

/// Searches without crashes within handlers and on all threads, and begins again if the design needs otherwise. In many
/// designs, no crash within a handler does more than one after it. Returns the design and the result of the last attempt.
fn attempts(
    design: &Description,
    instance: &dyn Instance,
    wanted: &Options,
    watch: &Watch,
) -> (&'static Description, Result<CheckReport, SearchError>) {
    let (began, mut options) = (Instant::now(), Options { coverage: true, ..wanted.clone() });
    // A question asks for a state in which a goal is undecided.
    if !instance.questions().is_empty() {
        options.threads = 1;
    }
    let mut reserves_crashes = false;
    loop {
        let searched = design.for_search(reserves_crashes);
        searched.signals.is_parallel.store(options.threads != 1, Relaxed);
        let result = search(searched, instance, &options, watch);
        if searched.signals.needs_crashes_within.load(Relaxed) && !reserves_crashes {
            reserves_crashes = true;
        } else if searched.signals.needs_one_thread.load(Relaxed) {
            options.threads = 1;
        } else {
            return (searched, result);
        }
        design.forget_prospects();
        options.limits.time = wanted.limits.time.map(|time| time.saturating_sub(began.elapsed()));
        watch.renew();
    }
}

fn code_of(design: &Description, instance: &dyn Instance) -> Code {
    let bounds = instance.bounds().into_iter();
    let bounds =
        bounds.fold(design.defaults.clone(), |all, (name, value)| all.with(name, value.number));
    design.code(&bounds, instance.bug().map(|bug| bug.name))
}

/// Searches the instance of `design` that has the bounds and the properties of `like`.
fn search(
    design: &'static Description,
    like: &dyn Instance,
    options: &Options,
    watch: &Watch,
) -> Result<CheckReport, SearchError> {
    let instance = match like.questions() {
        [] => design.instance(&Request::of(like)),
        _ => design.questioned(&Request::of(like)),
    };
    let instance = instance.expect("these bounds were possible before");
    let is_stopped = || watch.stopped().is_some_and(|cut| !matches!(cut, Cut::Depth | Cut::States));
    design.signals.until(&is_stopped, || guarded(|| instance.check(options, watch)))?
}

/// Turns each duplicate that a path does not need into a delivery. A search cannot tell, because both are one step.
fn remove_needless_copies(
    instance: &dyn Instance,
    property: &str,
    path: &mut Path<StateView, EventView>,
) {
    for index in 0..path.len() {
        if path.steps[index].0.kind == "duplicate" {
            let mut plainer = instance.save(property, 0, path);
            "deliver".clone_into(&mut plainer.steps[index].action.kind);
            if let Ok(replayed) = instance.replay(&plainer) {
                *path = replayed.path;
            }
        }
    }
}

/// Names the endless actions if the network could not count the copies of a message.
fn explain_flood(design: &Declaration, code: Code, error: SearchError) -> SearchError {
    if !error.to_string().contains("copies of one message") {
        return error;
    }
    let cure = cure_for_copies(design)
        .unwrap_or_else(|| "the nodes seem to answer each other with more and more".to_owned());
    let refusal =
        guarded(|| code.refuse(format!("ever more copies of a message are in flight; {cure}")));
    refusal.err().unwrap_or(error)
}

fn doubts(searched: &Description, checked: &CheckReport, questions: &[&str]) -> Vec<Doubt> {
    let missed = checked.report.properties.iter().filter(|one| {
        one.expectation == Expectation::Sometimes
            && one.path.is_none()
            && !questions.contains(&one.name)
    });
    let mut all = Doubt::all(searched.declaration, searched.signals, &checked.coverage);
    all.extend(missed.map(|one| Doubt::NotReached { property: one.name }));
    all.retain(|doubt| {
        checked.report.property(doubt.property()).is_none_or(|one| one.path.is_none())
    });
    all
}

/// Makes the properties of these doubts inconclusive, and the search too unless it has found a violation.
fn leave_open(checked: &mut CheckReport, doubts: &[Doubt]) {
    let report = &mut checked.report;
    for name in doubts.iter().map(Doubt::property) {
        let verdict = PropertyVerdict::Inconclusive;
        match report.properties.iter_mut().find(|one| one.name == name) {
            Some(known) => known.verdict = verdict,
            None => report.properties.push(PropertyReport {
                name,
                expectation: Expectation::Sometimes,
                verdict,
                path: None,
            }),
        }
        let is_violated = report.counterexample().is_some();
        report.verdict = if is_violated { Verdict::Violated } else { Verdict::Inconclusive };
    }
}
