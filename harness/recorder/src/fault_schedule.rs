//! The schedule of faults of a recording: the kind, the time, the nodes and the duration of each fault. The
//! schedule is saved with the recording, so that another recording can repeat the same faults.

use std::fmt;
use std::path::Path;
use std::str::FromStr;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::fault_kinds::Aim;
use crate::{Error, Fault};

/// Version of the file format of schedules.
const SCHEMA: u32 = 1;

/// The nodes that a fault hits. If a role is given, such as the leader, the nodes are chosen when the fault
/// begins.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum Target {
    /// The current leader.
    Leader,
    /// A random node that is not the leader.
    Follower,
    /// A random node.
    Random,
    /// Random nodes: as many as can fail while the others still have a quorum, but at least one.
    Minority,
    /// All nodes.
    All,
    /// The next node that grants its vote in an election. The fault begins right after the node has sent its
    /// vote. Only a simulated cluster supports this target.
    Voter,
    /// The node with this index, from 0.
    Node(usize),
}

/// The targets that have names.
const ROLES: [(&str, Target); 6] = [
    ("leader", Target::Leader),
    ("follower", Target::Follower),
    ("random", Target::Random),
    ("minority", Target::Minority),
    ("all", Target::All),
    ("voter", Target::Voter),
];

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self, ROLES.iter().find(|(_, target)| target == self)) {
            (Target::Node(node), _) => write!(f, "n{}", node + 1),
            (_, Some((name, _))) => f.write_str(name),
            (_, None) => Ok(()),
        }
    }
}

impl From<Target> for String {
    fn from(target: Target) -> String {
        target.to_string()
    }
}

impl TryFrom<String> for Target {
    type Error = String;

    fn try_from(text: String) -> Result<Target, String> {
        text.parse()
    }
}

impl FromStr for Target {
    type Err = String;

    fn from_str(text: &str) -> Result<Target, String> {
        if let Some((_, target)) = ROLES.iter().find(|(name, _)| *name == text) {
            return Ok(*target);
        }
        let node = text.strip_prefix('n').and_then(|number| number.parse::<usize>().ok());
        node.and_then(|number| number.checked_sub(1)).map(Target::Node).ok_or_else(|| {
            let roles = ROLES.map(|(name, _)| name).join(", ");
            format!("there is no target `{text}`; expected {roles}, or a node such as n1")
        })
    }
}

/// One fault of a schedule.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PlannedFault {
    /// Beginning of the fault, in milliseconds since the recording began.
    pub at_ms: u64,
    /// Duration of the fault, in milliseconds.
    pub for_ms: u64,
    /// Kind of the fault.
    pub fault: Fault,
    /// Nodes that the fault hits.
    pub target: Target,
    /// Delay of each message or of each write to a slow disk, the longest stall, or the jump of a clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) by_ms: Option<u64>,
    /// The moment for which the fault waits after `at_ms`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) aim: Option<Aim>,
    /// Whether a clock jumps ahead or back. Without it, the seed decides for each node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) ahead: Option<bool>,
}

impl PlannedFault {
    /// Returns a fault that begins at the time `at_ms`, and lasts for `for_ms`.
    #[must_use]
    pub const fn new(at_ms: u64, fault: Fault, target: Target, for_ms: u64) -> PlannedFault {
        PlannedFault { at_ms, for_ms, fault, target, by_ms: None, aim: None, ahead: None }
    }

    /// Gives the fault a size in milliseconds, such as the delay of each message.
    #[must_use]
    pub const fn by(self, by_ms: u64) -> PlannedFault {
        PlannedFault { by_ms: Some(by_ms), ..self }
    }

    /// Returns a line for the terminal about the beginning of this fault at the time `at`, with the `nodes`
    /// that it hits. Says so if they are random only because the `leader` is not known.
    pub(crate) fn begun(&self, at: u64, nodes: &[usize], leader: Option<usize>) -> String {
        let (fault, length) = (self.fault.name(), self.for_ms as f64 / 1000.0);
        let by = self.by_ms.map(|by| format!(" by {by} ms")).unwrap_or_default();
        let is_guess = self.needs_leader() && leader.is_none();
        let guess = if is_guess { " (a random node, because no leader is known)" } else { "" };
        format!("{}  {fault} {}{by} for {length:.1} s{guess}", moment(at), named(nodes))
    }

    pub(crate) fn check_in_real_time(&self) -> Result<(), Error> {
        match self.aim {
            Some(_) => Err(Error::Plan("a fault with an `aim` needs --deterministic".to_owned())),
            None => self.fault.check_in_real_time(),
        }
    }

    /// Whether the nodes that this fault hits depend on which node is the leader.
    pub(crate) fn needs_leader(&self) -> bool {
        matches!(self.target, Target::Leader | Target::Follower)
            || matches!(self.fault, Fault::Network(links) if links.loses_leader())
    }
}

impl fmt::Display for PlannedFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let seconds = |ms: u64| ms as f64 / 1000.0;
        write!(
            f,
            "{:7.3} s  {:9} {:8}",
            seconds(self.at_ms),
            self.fault.name(),
            self.target.to_string()
        )?;
        if let Some(by) = self.by_ms {
            write!(f, " by {by} ms")?;
        }
        write!(f, " for {:.3} s", seconds(self.for_ms))
    }
}

/// Formats the time `at` in seconds, for lines on the terminal. `at` is in nanoseconds since the recording
/// began.
pub(crate) fn moment(at: u64) -> String {
    format!("{:6.1} s", at as f64 / 1e9)
}

/// Note in a recording about a fault that deleted the data of nodes: they returned to the cluster as new
/// members.
pub(crate) const READMITTED: &str = "removed from the cluster, and added as a new member";

/// Note in a recording about a fault that deleted the data of nodes: they had not returned when the recording
/// ended.
pub(crate) const RECORDING_ENDED: &str = "did not return to the cluster before the recording ended";

/// Note in a recording about a fault that deleted the data of nodes: another fault deleted their data again
/// before they returned.
pub(crate) const DATA_LOST_AGAIN: &str =
    "did not return to the cluster before another fault deleted the data again";

/// Note in a recording about a fault after which no node had any data left.
pub(crate) const NEW_CLUSTER: &str = "all nodes had lost their data, and started a new cluster";

/// Faults that repeat until the end of a recording, in rounds.
#[derive(Debug, Clone, Copy)]
pub struct FaultPattern {
    /// The faults of the first round, in the order of their beginnings.
    pub round: &'static [PlannedFault],
    /// Time from one round to the next, in milliseconds.
    pub period_ms: u64,
    /// Whether the last round is left out unless all its faults fit into the recording.
    pub needs_whole_rounds: bool,
}

impl FaultPattern {
    /// No faults at all.
    pub const NONE: FaultPattern = FaultPattern::every(u64::MAX, &[]);

    /// Returns a pattern whose last round may be incomplete.
    #[must_use]
    pub const fn every(period_ms: u64, round: &'static [PlannedFault]) -> FaultPattern {
        FaultPattern { round, period_ms, needs_whole_rounds: false }
    }

    /// Returns the faults of a recording of this length: all before the first one that would end too late.
    #[must_use]
    pub fn schedule(&self, duration: Duration) -> Schedule {
        let (end_ms, period_ms) = (duration.as_millis() as u64, self.period_ms.max(1));
        let rounds = end_ms / period_ms + u64::from(!self.needs_whole_rounds);
        let faults = (0..rounds).flat_map(|round| {
            self.round
                .iter()
                .map(move |one| PlannedFault { at_ms: round * period_ms + one.at_ms, ..*one })
        });
        faults.take_while(|one| one.at_ms + one.for_ms <= end_ms).collect()
    }
}

/// The faults of a recording, as its file `schedule.json` has them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Schedule {
    schema: u32,
    /// In the order of their beginnings.
    #[serde(rename = "steps")]
    faults: Vec<PlannedFault>,
}

impl Default for Schedule {
    fn default() -> Schedule {
        Schedule { schema: SCHEMA, faults: Vec::new() }
    }
}

impl FromIterator<PlannedFault> for Schedule {
    fn from_iter<I: IntoIterator<Item = PlannedFault>>(faults: I) -> Schedule {
        let mut faults = Vec::from_iter(faults);
        faults.sort_by_key(|fault| fault.at_ms);
        Schedule { schema: SCHEMA, faults }
    }
}

/// Maximum of the time, the duration and the delay of a fault: a year. No recording takes longer, and the
/// limit keeps sums of these numbers from overflowing.
const LATEST_MS: u64 = 366 * 24 * 3600 * 1000;

impl Schedule {
    /// Inserts a fault after all that begin no later.
    pub(crate) fn add(&mut self, fault: PlannedFault) {
        let place = self.faults.partition_point(|other| other.at_ms <= fault.at_ms);
        self.faults.insert(place, fault);
    }

    /// Returns the faults, in the order of their beginnings.
    #[must_use]
    pub fn faults(&self) -> &[PlannedFault] {
        &self.faults
    }

    /// Whether a fault of this kind is planned.
    #[must_use]
    pub fn has(&self, fault: Fault) -> bool {
        self.faults.iter().any(|planned| planned.fault == fault)
    }

    /// Reads a schedule from a file, which may list its faults in any order.
    ///
    /// # Errors
    /// The file cannot be read, or does not contain a schedule.
    pub fn read(path: &Path) -> Result<Schedule, Error> {
        let text = base::text::read(path)
            .map_err(|error| Error::file(path, format!("cannot be read: {error}")))?;
        let schedule: Schedule = serde_json::from_str(&text)
            .map_err(|error| Error::file(path, format!("is not a schedule of faults: {error}")))?;
        if schedule.schema != SCHEMA {
            let what =
                format!("has the schema {}, but only schema {SCHEMA} can be read", schedule.schema);
            return Err(Error::file(path, what));
        }
        Ok(schedule.faults.into_iter().collect())
    }

    /// Writes the schedule to a file.
    ///
    /// # Errors
    /// The file cannot be written.
    pub fn write(&self, path: &Path) -> Result<(), Error> {
        let text = serde_json::to_string_pretty(self).map_err(|error| Error::file(path, error))?;
        std::fs::write(path, text + "\n")
            .map_err(|error| Error::file(path, format!("cannot be written: {error}")))
    }

    pub(crate) fn check(&self, nodes: usize) -> Result<(), Error> {
        for step in self.faults() {
            if step.at_ms.max(step.for_ms).max(step.by_ms.unwrap_or(0)) > LATEST_MS {
                let what =
                    format!("the time, duration or delay of a fault is more than a year: {step}");
                return Err(Error::Plan(what));
            }
            if let Target::Node(node) = step.target
                && node >= nodes
            {
                let what =
                    format!("a fault hits the node n{}, but the last node is n{nodes}", node + 1);
                return Err(Error::Plan(what));
            }
            if step.fault.amounts().is_some() && step.by_ms.is_none() {
                return Err(Error::Plan(format!(
                    "a fault of the kind `{}` needs the field `by_ms`",
                    step.fault
                )));
            }
            if matches!(
                (step.fault, step.target),
                (Fault::Network(_), Target::All | Target::Minority)
            ) {
                return Err(Error::Plan(format!(
                    "the target of a network is one node, and not `{}`",
                    step.target
                )));
            }
            if step.fault == Fault::Corrupt && !step.fault.fits(nodes) {
                return Err(Error::Plan(format!(
                    "`corrupt` hits only a minority, so it needs 3 nodes, but there are {nodes}"
                )));
            }
            if let Fault::Network(links) = step.fault
                && !links.fits(nodes)
            {
                let needed = links.servers();
                return Err(Error::Plan(format!(
                    "the network `{links}` needs {needed} nodes, but there are {nodes}"
                )));
            }
        }
        Ok(())
    }

    /// Returns the beginnings and ends of all faults, sorted by time. If a fault begins at the time at which
    /// another one ends, the end comes first. A fault that lasts 0 ms ends after its own beginning.
    pub(crate) fn moments(&self) -> Vec<Moment> {
        let (mut moments, steps) = (Vec::new(), self.faults());
        for (step, fault) in steps.iter().enumerate() {
            moments.push(Moment { at_ms: fault.at_ms, is_begin: true, step });
            moments.push(Moment { at_ms: fault.at_ms + fault.for_ms, is_begin: false, step });
        }
        moments.sort_by_key(|moment| {
            let ends_earlier_fault = !moment.is_begin && steps[moment.step].for_ms > 0;
            (moment.at_ms, !ends_earlier_fault, moment.step, !moment.is_begin)
        });
        moments
    }
}

/// The beginning or the end of a fault.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Moment {
    pub(crate) at_ms: u64,
    pub(crate) is_begin: bool,
    pub(crate) step: usize,
}

/// Returns the nodes that `target` stands for when a fault begins. If the `leader` is not known, a random
/// node takes its place.
pub(crate) fn resolve(
    target: Target,
    nodes: usize,
    leader: Option<usize>,
    random: &mut fastrand::Rng,
) -> Vec<usize> {
    match target {
        Target::Leader => vec![leader.unwrap_or_else(|| random.usize(..nodes))],
        Target::Follower => {
            let others: Vec<usize> = (0..nodes).filter(|node| Some(*node) != leader).collect();
            vec![others.get(random.usize(..others.len().max(1))).copied().unwrap_or(0)]
        }
        Target::Random | Target::Voter => vec![random.usize(..nodes)],
        Target::Minority => {
            let mut all: Vec<usize> = (0..nodes).collect();
            random.shuffle(&mut all);
            all.truncate(((nodes - 1) / 2).max(1));
            all.sort_unstable();
            all
        }
        Target::All => (0..nodes).collect(),
        Target::Node(node) => vec![node],
    }
}

/// Formats nodes for recordings, as in `n1,n3`.
pub(crate) fn named(nodes: &[usize]) -> String {
    nodes.iter().map(|node| format!("n{}", node + 1)).collect::<Vec<_>>().join(",")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Pace;

    const KINDS: [Fault; 8] = {
        use Fault::*;
        [Kill, Wipe, Pause, Partition, Mute, Deaf, Delay, Command]
    };
    const PACE: Pace = Pace { first_ms: 500, gap_ms: (100, 900), length_ms: (200, 1500) };

    #[test]
    fn a_written_schedule_is_read_back_unchanged() {
        let schedule = Schedule::generate(&KINDS, None, PACE, Duration::from_secs(120), 11);
        assert!(schedule.faults().len() > 40);
        for kind in KINDS {
            assert!(schedule.faults().iter().any(|step| step.fault == kind), "{}", kind.name());
        }
        let directory = tempfile::tempdir().expect("a directory");
        let path = directory.path().join("schedule.json");
        schedule.write(&path).expect("it is written");
        assert_eq!(Schedule::read(&path).expect("it is read"), schedule);

        // Editors on Windows add a byte order mark, and PowerShell writes UTF-16.
        let marked = format!("\u{feff}{}", std::fs::read_to_string(&path).expect("text"));
        let wide = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
        for bytes in [wide, marked.into_bytes()] {
            std::fs::write(&path, bytes).expect("it is written");
            assert_eq!(Schedule::read(&path).expect("it is read"), schedule);
        }
        let again = Schedule::generate(&KINDS, None, PACE, Duration::from_secs(120), 11);
        assert_eq!(again, schedule);
        let other = Schedule::generate(&KINDS, None, PACE, Duration::from_secs(120), 12);
        assert_ne!(other, schedule);
    }

    #[test]
    fn a_pattern_ends_before_the_first_fault_or_round_that_does_not_fit() {
        const ROUND: &[PlannedFault] = &[
            PlannedFault::new(100, Fault::Pause, Target::Leader, 100),
            PlannedFault::new(500, Fault::Kill, Target::All, 200),
        ];
        let beginnings = |needs_whole_rounds| {
            let pattern = FaultPattern { needs_whole_rounds, ..FaultPattern::every(700, ROUND) };
            Vec::from_iter(
                pattern.schedule(Duration::from_secs(1)).faults.iter().map(|one| one.at_ms),
            )
        };
        assert_eq!(beginnings(false), [100, 500, 800]);
        assert_eq!(beginnings(true), [100, 500]);
    }

    #[test]
    fn invalid_schedules_are_refused() {
        let directory = tempfile::tempdir().expect("a directory");
        let path = directory.path().join("schedule.json");
        for (text, what) in [
            ("[]", "not a schedule"),
            (r#"{"schema":2,"steps":[]}"#, "has the schema 2"),
            (
                r#"{"schema":1,"steps":[{"at_ms":1,"for_ms":1,"fault":"kill","target":"boss"}]}"#,
                "no target `boss`",
            ),
            (
                r#"{"schema":1,"steps":[{"at_ms":1,"for_ms":1,"fault":"sing","target":"n1"}]}"#,
                "unknown variant `sing`",
            ),
        ] {
            std::fs::write(&path, text).expect("it is written");
            let error = Schedule::read(&path).expect_err(text).to_string();
            assert!(error.contains(what), "{error}");
        }
    }

    #[test]
    fn a_damaged_schedule_never_causes_a_panic() {
        const HUGE: [&str; 6] = ["-1", "18446744073709551615", "1e99", "\"", "[", "null"];
        let directory = tempfile::tempdir().expect("a directory");
        let path = directory.path().join("schedule.json");
        let schedule = Schedule::generate(&KINDS, None, PACE, Duration::from_secs(9), 3);
        schedule.write(&path).expect("it is written");
        let whole = std::fs::read(&path).expect("it is there");
        let mut good = 0;
        for seed in 0..2_000 {
            let mut random = fastrand::Rng::with_seed(seed);
            let mut bytes = whole.clone();
            let at = random.usize(..bytes.len());
            let to = (at + random.usize(..20)).min(bytes.len());
            match random.u8(..4) {
                0 => bytes.truncate(at),
                1 => drop(bytes.drain(at..to)),
                2 => bytes[at] = random.u8(..),
                _ => {
                    let digit = (at..to).find(|at| bytes[*at].is_ascii_digit());
                    let huge = HUGE[random.usize(..HUGE.len())].bytes();
                    let _ = digit.map(|digit| bytes.splice(digit..=digit, huge).count());
                }
            }
            std::fs::write(&path, &bytes).expect("it is written");
            match Schedule::read(&path) {
                Err(error) => assert!(error.to_string().contains("schedule.json"), "{error}"),
                Ok(schedule) if schedule.check(5).is_ok() => {
                    good += usize::from(schedule.moments().len() == 2 * schedule.faults().len());
                }
                Ok(_) => {}
            }
        }
        assert!(good > 100, "most are refused: {good}");
    }

    #[test]
    fn every_fault_begins_before_it_ends() {
        let lasting = |at_ms, for_ms| PlannedFault::new(at_ms, Fault::Kill, Target::Leader, for_ms);
        let schedule = Schedule::from_iter([lasting(0, 5), lasting(5, 0), lasting(5, 1)]);
        let moments = schedule.moments();
        let moments: Vec<_> = moments.iter().map(|moment| (moment.step, moment.is_begin)).collect();
        assert_eq!(moments, [(0, true), (0, false), (1, true), (1, false), (2, true), (2, false)]);
    }

    #[test]
    fn a_schedule_that_lasts_more_than_a_year_is_refused() {
        let huge =
            Schedule::from_iter([PlannedFault::new(u64::MAX, Fault::Pause, Target::Leader, 1)]);
        let error = huge.check(3).expect_err("it is too late").to_string();
        assert!(error.contains("more than a year"), "{error}");
    }

    #[test]
    fn targets_are_parsed_from_the_names_that_are_shown() {
        for target in ROLES.map(|(_, target)| target).into_iter().chain([Target::Node(4)]) {
            assert_eq!(target.to_string().parse(), Ok(target));
        }
        assert!("n0".parse::<Target>().is_err() && "".parse::<Target>().is_err());
    }
}
