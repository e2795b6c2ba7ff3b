//! `check --network all` and `check all --network …`: judges the variants of protocols in several networks.

mod json;
mod report;
mod text;

use checker::Verdict;
use checker::search::Cut;
use registry::{Listed, NetworkError, NetworkGroup, Request, Variant, find, group_by_scope};
use serde::Serialize;

use self::report::{Cell, NetworkTableReport, TableRow};
use super::liveness::{instance_and_network, judge};
use super::outcome::checks_of_goals;
use super::plan::Plan;
use super::without_purge;
use crate::shared::output::formatting::counted;
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::progress;
use crate::shared::runtime::error::{Exit, Failure};
use crate::shared::runtime::interrupt::Watches;
use crate::shared::telling::{Overruled, Report};

pub(super) fn run(
    plan: &Plan<'_>,
    protocols: &[&'static dyn Listed],
    networks: Vec<&str>,
) -> Result<Exit, Failure> {
    let teller = plan.teller()?;
    let (mut planned, mut refused) = (Vec::new(), Vec::new());
    for protocol in protocols {
        for (title, request) in rows(*protocol, plan) {
            match groups(*protocol, (&request, &networks), plan) {
                Ok(groups) => planned.push((title, groups)),
                Err(error) => refused.push((title, error)),
            }
        }
    }
    if planned.is_empty() && !refused.is_empty() {
        return Err(refused.swap_remove(0).1.into());
    }
    let (watches, mut rows) = (Watches::new()?, Vec::new());
    let mut is_interrupted = false;
    for (title, groups) in planned {
        let mut cells: Vec<Option<Cell>> = networks.iter().map(|_| None).collect();
        for group in groups {
            for (column, cell) in judge_group(group, plan, (&watches, &mut is_interrupted))? {
                cells[column] = Some(cell);
            }
        }
        rows.push(TableRow { title, cells });
    }
    // Nobody misses the row of a protocol without such a network, but the user's options can remove others.
    refused.retain(|(_, error)| !matches!(error, NetworkError::Undefined(_)));
    Ok(teller.tell(&NetworkTableReport {
        program: plan.context.program(),
        asked: &plan.asked,
        networks,
        rows,
        refused: refused.iter().map(|(title, error)| format!("{title}: {error}")).collect(),
        seconds: plan.context.began.elapsed().as_secs_f64(),
    }))
}

impl Report for NetworkTableReport<'_> {
    /// Each goal of each cell is a check. A cell whose safety is not shown is one check.
    fn outcome(&self) -> Outcome {
        let (details, not_checked) = (text::details(self), self.refused.clone());
        let mut outcome = Outcome { details, not_checked, ..Outcome::default() };
        for row in &self.rows {
            for cell in row.cells.iter().flatten() {
                let class = format!("{}.{}", cell.protocol, cell.scope);
                match &cell.run {
                    Some(judged) => {
                        outcome.checks.extend(checks_of_goals(judged, &row.title, &class))
                    }
                    None => outcome.checks.push(Check {
                        summary: text::word(cell),
                        ..Check::new(&row.title, "", &class, Some(cell.safety.into()))
                    }),
                }
            }
        }
        let worst = outcome.exit();
        let count = self.cells().filter(|cell| worst == cell.verdict().into()).count();
        let all = counted(self.cells().count() as u64, "case");
        Outcome { headline: format!("liveness: {} in {count} of {all}", worst.name()), ..outcome }
    }

    fn json(&self, overruled: Overruled) -> impl Serialize {
        json::report(self, overruled.or(self.outcome().exit().name()))
    }
}

/// Returns the title and the request of each row of a protocol. If the user chooses a scope, bounds or a bug, this
/// choice is the only row.
fn rows(protocol: &dyn Listed, plan: &Plan<'_>) -> Vec<(String, Request)> {
    let chosen = plan.asked.request.clone();
    if chosen != Request::default() || protocol.variants().is_empty() {
        return vec![(protocol.name().to_owned(), chosen)];
    }
    let row = |Variant { title, scope, set }: &Variant| {
        let set =
            set.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
        ((*title).to_owned(), Request { scope: scope.map(str::to_owned), set, bug: None })
    };
    protocol.variants().iter().map(row).collect()
}

/// Groups the networks that are defined for a request by their scopes, so that each scope is explored once.
fn groups(
    protocol: &'static dyn Listed,
    (request, networks): (&Request, &[&str]),
    plan: &Plan<'_>,
) -> Result<Vec<NetworkGroup>, NetworkError> {
    let (mut columns, mut refusal) = (Vec::new(), None);
    for (column, name) in networks.iter().enumerate() {
        match instance_and_network(protocol, (request, name), plan) {
            Ok(defined) => columns.push((column, defined)),
            Err(error) => refusal = refusal.or(Some(error)),
        }
    }
    let groups = group_by_scope(columns);
    let undefined = || NetworkError::Undefined(format!("`{}` has no leader", protocol.name()));
    if groups.is_empty() { Err(refusal.unwrap_or_else(undefined)) } else { Ok(groups) }
}

/// Checks the safety of an instance, and then judges it in its networks. After Ctrl-C, every search ends at once.
fn judge_group(
    (instance, networks): NetworkGroup,
    plan: &Plan<'_>,
    (watches, is_interrupted): (&Watches, &mut bool),
) -> Result<Vec<(usize, Cell)>, Failure> {
    let (watch, mut options) = (watches.next(), plan.options.clone());
    options.limits.time =
        options.limits.time.map(|time| time.saturating_sub(plan.context.began.elapsed()));
    if *is_interrupted {
        watch.interrupt();
    }
    let began = std::time::Instant::now();
    let checked = match progress::searching(&watch, &options.limits, || {
        instance.check(&options, &watch)
    }) {
        Ok(checked) => checked,
        Err(error) => {
            let protocol = find(plan.context.registry, instance.protocol())?;
            let other =
                without_purge::instead(plan, (protocol, Request::of(&*instance)), (&error, &watch));
            return judge_group((other.ok_or(error)?, networks), plan, (watches, is_interrupted));
        }
    };
    let (columns, networks): (Vec<_>, Vec<_>) = networks.into_iter().unzip();
    let safety = instance.judge(&checked).verdict;
    let mut runs = match safety {
        Verdict::Holds => judge(&*instance, networks, plan, (&options, &watch, began))?.into_iter(),
        _ => Vec::new().into_iter(),
    };
    *is_interrupted = watch.stopped() == Some(Cut::Interrupt);
    let (protocol, scope) = (instance.protocol(), instance.scope());
    let changed = instance.changed_bounds();
    let set: Vec<_> = instance
        .bounds()
        .into_iter()
        .filter(|(name, _)| changed.iter().any(|(other, _)| name == other))
        .collect();
    Ok(columns
        .into_iter()
        .map(|column| {
            (column, Cell { protocol, scope, set: set.clone(), safety, run: runs.next() })
        })
        .collect())
}
