//! Chooses between the judges of single operations and the judge of transactions.

use std::time::Instant;

use checker::linearize::Level;
use models::isolation::Verdict;
use models::judge::Answer;
use traces::History;

use super::judging;
use super::plan::Plan;
use super::reasoning::{self, Reasoned};
use super::transactions::{self, Isolated};
use crate::runtime::error::Failure;

/// A recording with its verdict and the reason.
pub(super) enum Decided {
    Operations(Box<Reasoned>),
    Transactions(Box<Isolated>),
}

/// Judges a recording, and explains the verdict. `is_in_full` says that the report will have more than one line.
pub(super) fn decide(
    plan: &Plan<'_>,
    history: History,
    is_in_full: bool,
) -> Result<Decided, Failure> {
    if transactions::are_wanted(plan, &history)? {
        return Ok(Decided::Transactions(Box::new(transactions::judge(
            plan,
            history,
            plan.time_limit,
        )?)));
    }
    let began = Instant::now();
    let is_usual = plan.object.is_none() && plan.level == Level::Linearizable;
    let whole = (is_usual && history.has_split_transactions()).then(|| history.clone());
    let judged = judging::judge(plan, history)?;
    // A report of etcd is judged key by key first, which also covers failed conditions. If that finds no violation,
    // its transactions over several keys are judged as a whole.
    let answer = &judged.decision.judgement.answer;
    if let (Some(whole), Answer::Linearizable(_) | Answer::Weakened) = (whole, answer) {
        let left = plan.time_limit.map(|time| time.saturating_sub(began.elapsed()));
        let isolated = transactions::judge(plan, whole, left)?;
        let is_broken = isolated.report.verdict(isolated.options.level) == Verdict::Broken;
        if is_broken || matches!(answer, Answer::Weakened) {
            return Ok(Decided::Transactions(Box::new(isolated)));
        }
    }
    Ok(Decided::Operations(Box::new(reasoning::explain(plan, judged, is_in_full))))
}
