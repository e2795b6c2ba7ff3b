//! Decides whether a history is checked by counting, and for which level: because the user asks for it, because its
//! store names such a workload, or because its object has no other check.

use consistency::judge::fitting;
use consistency::workloads::{self, Level, Object, Options, Verdict};
use formats::directory::Store;
use history::{History, Inconclusive};
use linearize::Level as Consistency;

use super::judging::misuse_failure;
use super::plan::Plan;
use crate::shared::output::formatting::and;
use crate::shared::runtime::error::{Failure, Kind};
use crate::traces::output::{Operations, Workload};

/// What the owner of a store has meant by the name of a workload.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Meaning {
    /// One of Maelstrom's, whose clients all read once more in the end.
    Settles(Object),
    /// Jepsen's `total-queue`.
    Queue,
    /// Jepsen's `set` or `set-full`, which allows stale reads unless an option forbids them.
    Set,
    /// Quorate has no check for it.
    Unsupported,
}

fn meaning(workload: Option<&str>) -> Option<Meaning> {
    // Tests of Jepsen have names such as `tidb v3 set`.
    workload?.split(' ').find_map(|word| match word {
        "broadcast" | "g-set" => Some(Meaning::Settles(Object::Set)),
        "g-counter" | "pn-counter" => Some(Meaning::Settles(Object::Counter)),
        "queue" | "total-queue" => Some(Meaning::Queue),
        "set" | "set-full" => Some(Meaning::Set),
        "kafka" | "echo" => Some(Meaning::Unsupported),
        _ => None,
    })
}

/// Returns the error for a history that cannot be read, if its store shows that this is no mistake.
pub(super) fn refusal(file: &str, store: &Store) -> Option<Failure> {
    let name = store.workload.as_deref()?;
    (meaning(Some(name))? == Meaning::Unsupported).then(|| {
        Failure::new(Kind::File, format!("{file}: there is no check for the workload `{name}`"))
            .hint("give a model of your own: quorate validate FILE -- MODEL")
    })
}

/// Returns the question for a history that is to be checked by counting.
pub(super) fn question(plan: &Plan, history: &History) -> Result<Option<Options>, Failure> {
    let name = plan.object.as_deref().or(history.header.object.as_deref());
    let meaning = meaning(history.workload.as_deref());
    let stated = match meaning {
        Some(Meaning::Settles(object)) => Some(object),
        Some(Meaning::Queue) => Some(Object::Queue),
        _ => None,
    };
    let stated = stated.filter(|object| object.allows(history).is_ok());
    // A program may have an object of its own with such a name, or with such functions.
    let is_own = match name {
        Some(name) => plan.context.objects.iter().any(|own| own.name() == name),
        None => history.has_transactions() || !fitting(plan.context.objects, history).is_empty(),
    };
    let is_stated = stated.is_some() && plan.args.level.is_none() && name.is_none();
    if plan.counted_level.is_none() && is_own && !is_stated {
        return Ok(None);
    }
    let object = match name {
        Some(name) => Object::named(name),
        None => stated.or_else(|| Object::of(history)),
    };
    let Some(object) = object else {
        return plan.counted_level.map_or(Ok(None), |level| Err(no_object(level)));
    };
    let level = match plan.counted_level {
        None if plan.args.level.is_none() => object.levels()[0],
        Some(Level::Eventual) if object == Object::Queue => Level::AtLeastOnce,
        Some(level) if object.levels().contains(&level) => level,
        _ => return Err(other_level(plan.args.level.as_deref().unwrap_or_default(), object)),
    };
    Ok(Some(Options {
        object,
        level,
        has_final_reads: matches!(meaning, Some(Meaning::Settles(_))),
    }))
}

fn no_object(level: Level) -> Failure {
    let objects = Object::ALL.into_iter().filter(|object| object.levels().contains(&level));
    let names = and(&Vec::from_iter(objects.map(Object::name)));
    Failure::new(
        Kind::Usage,
        format!("this recording cannot be checked for the level {}", level.name()),
    )
    .hint(format!(
        "that level is about the objects {names}; with --object, the error names the line"
    ))
}

fn other_level(level: &str, object: Object) -> Failure {
    let levels = Vec::from_iter(object.levels().iter().map(|level| level.name())).join(" or ");
    Failure::new(Kind::Usage, format!("the object {} has no level {level}", object.name()))
        .hint(format!("give --level {levels}"))
}

pub(super) fn judge(plan: &Plan, history: History, options: Options) -> Result<Workload, Failure> {
    match workloads::check(&history, options) {
        Ok(report) => Ok(Workload { history, report }),
        Err(misuse) => Err(misuse_failure(&plan.context, &history, options.object.name(), &misuse)),
    }
}

/// Counts what is lost in a history that is not linearizable, if its object allows that.
pub(super) fn losses(plan: &Plan, judged: &Operations) -> Option<workloads::WorkloadReport> {
    let is_asked = judged.judgement.answer.is_explained() == Some(false)
        && plan.level == Consistency::Linearizable
        && judged.remarks.first_values == 0
        && judged.built_in_name().is_some();
    let object = Object::named(judged.object.name()).filter(|_| is_asked)?;
    workloads::check(
        &judged.history,
        Options { object, level: object.levels()[0], has_final_reads: false },
    )
    .ok()
}

/// Returns a doubt if a store of Jepsen has stale reads of a set, which its test may allow, and no proven loss.
pub(super) fn doubt_about_staleness(plan: &Plan, judged: &Operations) -> Option<Inconclusive> {
    let is_open = plan.args.level.is_none()
        && meaning(judged.history.workload.as_deref()) == Some(Meaning::Set);
    let report = is_open.then(|| losses(plan, judged)).flatten()?;
    let message = "the set is not linearizable, but Jepsen's checkers of sets allow stale reads unless a test forbids \
                   them; give --level eventual or --level linearizable";
    (report.options.object == Object::Set && report.verdict() != Verdict::Broken)
        .then(|| Inconclusive { name: "ambiguous", message: message.to_owned() })
}
