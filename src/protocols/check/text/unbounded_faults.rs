//! The parts of a report that say what was unbounded, and what was not.

use checker::search::PropertyVerdict;
use registry::{CheckReport, Instance};
use simulation::stages::{End, Searched, Stage};

use crate::protocols::check::report::ScopeReport;
use crate::protocols::output::instance::bounds;
use crate::shared::output::formatting::{
    GOOD, OPEN, UNBROKEN, and, bytes, counted, paragraph, seconds, width,
};

/// Returns words such as "any number of crashes and duplicates"; `None` if faults are bounded.
pub(crate) fn any_number(instance: &dyn Instance) -> Option<String> {
    let lifted = instance.unbounded_faults()?.lifted.iter().copied();
    Some(format!(
        "any number of {}",
        and(&lifted.filter(|name| *name != "restarts").collect::<Vec<_>>())
    ))
}

/// Returns the number of states, or of set-states, with its unit.
pub(crate) fn size(instance: &dyn Instance, checked: &CheckReport) -> String {
    match instance.unbounded_faults() {
        Some(_) => counted(checked.report.explored, "set-state"),
        None => counted(checked.report.distinct, "state"),
    }
}

/// Returns the line below the verdict, about a search with unbounded faults that is not the reported one.
pub(super) fn second_line(run: &ScopeReport<'_>) -> String {
    if let Some(name) = run.real.as_ref().and_then(|facts| facts.violated_by_duplicates) {
        let text = format!(
            "With unbounded faults, `{name}` is violated on a path that needs a \
             duplicate, which the adapter has not asked for. That search has ended there. `--unbounded-faults --set{UNBROKEN}duplicates=1` shows it."
        );
        return format!("{OPEN}{}{OPEN:#}\n", paragraph("", &text, width()).trim_end());
    }
    let Some((stage, Searched { instance, checked, .. })) = run.added() else {
        return String::new();
    };
    let faults = any_number(&**instance).unwrap_or_default();
    let cost = format!(
        "{}, {}",
        size(&**instance, checked),
        seconds(checked.report.elapsed.as_secs_f64())
    );
    match stage.end == End::Passed {
        true => format!("{GOOD}and with unbounded faults: {faults}{GOOD:#}\n"),
        false => {
            format!("{OPEN}the search with unbounded faults was not finished ({cost}){OPEN:#}\n")
        }
    }
}

/// Returns the lines below the bounds.
pub(super) fn scope(run: &ScopeReport<'_>) -> String {
    let Some(unbounded) = run.instance.unbounded_faults() else { return String::new() };
    let environment = run.instance.environment();
    let crashes = match environment.crashes {
        _ if unbounded.lifted.contains(&"crashes") => String::new(),
        0 => "; no crashes, because the bounds allow none".to_owned(),
        most => format!(
            "; crashes stay bounded: at most {most}, with {}",
            counted(environment.restarts.into(), "restart")
        ),
    };
    paragraph(
        "  faults  ",
        &format!("unbounded: {}, losses{crashes}", unbounded.lifted.join(", ")),
        width(),
    )
}

pub(crate) fn left_out(instance: &dyn Instance) -> &[&'static str] {
    instance.unbounded_faults().map_or(&[], |unbounded| &unbounded.left_out)
}

/// Lists the properties that need the bounded search.
pub(super) fn unchecked(run: &ScopeReport<'_>) -> String {
    match left_out(run.instance) {
        [] => String::new(),
        names => {
            let text = format!(
                "{} (only a search with bounded faults has the messages in flight)",
                names.join("; ")
            );
            let bounded = run
                .others()
                .find_map(Stage::exhausted)
                .map(|one| size(&*one.instance, &one.checked));
            let bounded =
                bounded.map(|size| format!("these hold too, in {size}")).unwrap_or_default();
            paragraph("  not checked  ", &text, width())
                + &paragraph("  with bounds  ", &bounded, width())
        }
    }
}

/// Returns the numbers of a search with unbounded faults.
pub(super) fn cost(run: &ScopeReport<'_>) -> String {
    let report = &run.checked.report;
    format!(
        "  {}, each of which stands for many states{}\n  {}, {} at the peak, {}\n",
        size(run.instance, run.checked),
        if report.renamings > 1 { ", with symmetry reduction" } else { "" },
        seconds(report.elapsed.as_secs_f64()),
        bytes(run.peak_memory),
        counted(report.threads as u64, "thread"),
    )
}

/// Returns the numbers of the search that has followed the bounded one.
pub(super) fn added_cost(Searched { instance, checked, .. }: &Searched) -> String {
    let time = seconds(checked.report.elapsed.as_secs_f64());
    format!("  with unbounded faults: {} in {time}\n", size(&**instance, checked))
}

/// Says what kind of path is shown.
pub(super) fn about_path(run: &ScopeReport<'_>) -> Option<String> {
    run.instance.unbounded_faults().and(run.shown)?;
    let mut text = "The path was shrunk, but a shorter one may exist.".to_owned();
    if let Some(within) = run.within {
        text += &format!(
            " It was executed again with the bounds {}.",
            bounds(&within.instance.bounds())
        );
    }
    if run.has_duplicates() {
        text += " It needs a duplicate: the network delivers a message twice.";
    }
    Some(text)
}

/// Says why a search has no verdict, although no limit has ended it.
pub(super) fn obstacles(run: &ScopeReport<'_>, largest_field: Option<String>) -> Vec<String> {
    let report = &run.checked.report;
    if run.real.as_ref().is_some_and(|facts| facts.violated_by_duplicates.is_some()) {
        return vec!["Other violations may lie behind that path. Without --unbounded-faults, no message arrives twice.".to_owned()];
    }
    if !report.complete && run.real.is_some() {
        // The remark would quote whole dumps. The field with the most values follows instead.
        let cure = match run.instance.environment().crashes {
            0 => "Leave",
            _ => "If the servers count their restarts, try `--set crashes=0`. Otherwise leave",
        };
        let text = format!(
            "The search gave up, because states seem to grow without end. {cure} --unbounded-faults out."
        );
        return [text].into_iter().chain(largest_field).collect();
    }
    if !report.complete {
        let remarks =
            run.remarks().iter().map(|remark| format!("The search gave up, because {remark}."));
        let advice = "`Protocol::beyond` can bound a field, and `Protocol::tolerates_any_number_of` an event.";
        return remarks.chain([advice.to_owned()]).collect();
    }
    let open = report.properties.iter().filter(|one| one.verdict == PropertyVerdict::Inconclusive);
    let names: Vec<_> = open.map(|one| format!("`{}`", one.name)).collect();
    vec![format!(
        "A condition on the whole system may read the messages in flight, which this search does not count: {}. If it \
         reads only actors and the history, let `Protocol::reads_network` return `Some(false)`. Otherwise check it \
         without --unbounded-faults.",
        names.join(", ")
    )]
}
