//! Tells a lost write from a stale read. A history cannot, if another write has soon replaced the value. But the same run
//! with an earlier end can, because its final reads then show whether the value is gone.

use explanations::Anomaly;

use crate::harness::record::examiner::{Examined, Examiner};
use crate::harness::record::symptoms::Symptom;
use crate::shared::runtime::error::Failure;

/// The name of a violation of linearizability that has no better one.
const UNNAMED: &str = "not-linearizable";

/// If a symptom is a stale read, or has no name, returns a shorter run that proves a lost write instead, if there is one.
pub(super) fn behind(
    examiner: &Examiner<'_>,
    run: &Examined,
    symptom: &Symptom,
) -> Result<Option<Examined>, Failure> {
    let may_be_loss = [Anomaly::StaleRead.name(), UNNAMED].contains(&&*symptom.name);
    let Some(at) = symptom.at.filter(|_| may_be_loss) else { return Ok(None) };
    let last_fault =
        run.diagnosis.injected().map(|fault| fault.from_ns).filter(|from| *from < at).max();
    let ends = [Some(at), last_fault].into_iter().flatten();
    let shorter = ends.filter_map(|end| run.recipe.ending_at(end.div_ceil(1_000_000)));
    examiner.runner.show(format!("looking for a loss behind {}", symptom.name));
    examiner.runner.first(shorter, |run| {
        let shows_loss =
            |run: &Examined| run.diagnosis.symptom(Anomaly::LostWrite.name()).is_some();
        Ok(examiner.examine(run).ok().filter(shows_loss))
    })
}
