//! The times of event lines that a simulated cluster has written. Other programs may mean anything by `at`.

use base::pace::Pace;
use base::sort::SharedSort;

use super::FORMAT;
use super::syntax::value_of;
use crate::input::files::File;
use crate::input::timestamps::Time;
use crate::lines::observed_cluster::Cluster;
use crate::logs::Format;

/// Gives each observation the nanoseconds in `at` of its line. Few lines are observations, so the file is read again,
/// and the others need not carry a time. If one is missing, the account has no times. Changes nothing
/// unless the logs are one file of event lines.
pub fn add_virtual_times(
    cluster: &mut Cluster,
    format: &Format,
    files: &[&File],
    pace: &Pace<'_>,
) -> Option<()> {
    let ([file], FORMAT) = (files, format.name) else { return None };
    let mut observations = Vec::from_iter(cluster.logs.values_mut().flatten());
    observations.sort_by_number(|one| u64::from(one.place.file) << 32 | u64::from(one.place.line));
    let mut lines = file.text().ok()?;
    for of_line in observations.chunk_by_mut(|one, next| one.place == next.place) {
        let nanoseconds: Time = loop {
            let (number, text, _) = lines.next_line().ok()?.filter(|_| pace.goes_on())?;
            if number == of_line[0].place.line {
                break value_of(&text, "at")?.parse().ok().filter(|at| *at >= 0)?;
            }
        };
        // The time 0 stands for none.
        of_line.iter_mut().for_each(|observation| observation.time = nanoseconds / 1000 + 1);
    }
    Some(())
}
