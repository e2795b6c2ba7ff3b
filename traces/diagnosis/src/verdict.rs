//! Decides between *conforms*, *refused* and *unknown*. A line without a step is refused only if nothing that the logs
//! may lack could explain it.

use conformance::{
    Blocked, Case, Contradiction, Cuts, Error, Format, Gaps, Listed, Logs, MIXED_RUNS, Place,
    Quote, Servers, Setup, Usage,
};

use crate::passes::{Ended, Passes, total};
use crate::report::{ClusterReport, Coverage, Exposed, Refusal, ServerReport, Suspect, Verdict};
use crate::suspects;

/// Returns the report, and the assumptions under which the model explains the logs without a seeded bug.
pub(crate) fn reach(
    protocol: &dyn Listed,
    format: &Format,
    passes: &Passes<'_>,
) -> Result<(ClusterReport, Setup), Error> {
    let subject = Subject { protocol, format, logs: passes.logs, hidden: passes.case.hidden() };
    let ended = passes.furthest()?;
    let setup = Setup { measures_coverage: false, ..ended.setup };
    let (refusal, suspects) =
        match ended.blocked.as_ref().filter(|(blocked, _)| subject.is_refused(blocked)) {
            Some((blocked, label)) => (
                Some(subject.refusal(passes.case, &ended, blocked, label)?),
                suspects::find(protocol, passes, &ended, blocked)?,
            ),
            None => {
                (subject.contradiction().map(|found| subject.contradicted(found)), Some(Vec::new()))
            }
        };
    Ok((subject.report(ended, refusal, suspects), setup))
}

/// Returns the report on logs whose reader had found a contradiction before it was stopped.
pub(crate) fn refused_before_stop(
    protocol: &dyn Listed,
    format: &Format,
    logs: &Logs<'_>,
) -> Option<ClusterReport> {
    let subject = Subject { protocol, format, logs, hidden: None };
    let refusal = subject.contradicted(subject.contradiction()?);
    let ended =
        Ended { explained: vec![0; logs.names.all().len()], is_stopped: true, ..Ended::default() };
    Some(subject.report(ended, Some(refusal), None))
}

/// The logs that a verdict is about.
struct Subject<'a> {
    protocol: &'a dyn Listed,
    format: &'a Format,
    logs: &'a Logs<'a>,
    /// See [`Case::hidden`].
    hidden: Option<&'static str>,
}

impl Subject<'_> {
    /// `suspects` is `None` if the search for them was stopped.
    fn report(
        &self,
        ended: Ended,
        refusal: Option<Refusal>,
        suspects: Option<Vec<Suspect>>,
    ) -> ClusterReport {
        let unknown = self.why_unknown(&ended);
        let notes = [&self.logs.notes[..], &ended.usage.notes].concat();
        let verdict = match (&refusal, &unknown) {
            (Some(_), _) => Verdict::Refused,
            (None, Some(_)) => Verdict::Unknown,
            (None, None) => Verdict::Conforms,
        };
        ClusterReport {
            format: self.format.name,
            cluster: self.logs.label.clone().filter(|label| !label.is_empty()),
            unit: self.format.unit,
            verdict,
            unknown: unknown.filter(|_| refusal.is_none()),
            alarms: self.logs.alarms.clone(),
            errors: self.logs.errors.clone(),
            lines: self.logs.servers.iter().map(|log| log.lines).sum(),
            explained: total(&ended.explained),
            skipped: self.logs.skipped,
            servers: self.servers(&ended.explained),
            refusal,
            diagnosis_stopped: suspects.is_none()
                || ended.is_stopped && verdict == Verdict::Refused,
            suspects: suspects.unwrap_or_default(),
            fields: self.logs.unchecked_fields(),
            coverage: self.coverage(ended.usage),
            notes,
            missing: self.logs.missing.clone(),
            commits: Vec::new(),
            account: None,
            excerpt: None,
        }
    }

    fn why_unknown(&self, ended: &Ended) -> Option<String> {
        let unit = self.format.unit;
        let list = |servers: Servers| self.logs.names.list(servers);
        if let Some(Quote { meaning: Some(meaning), at, .. }) = self.logs.alarms.first() {
            Some(format!("{meaning} ({at})"))
        } else if ended.is_stopped {
            Some(format!("judging was stopped before the last {unit}"))
        } else if self.logs.obstacle.is_some() {
            self.logs.obstacle.clone()
        } else if self.logs.gaps == Gaps::Origin
            && (ended.blocked.is_some() || self.logs.contradiction.is_some())
        {
            Some(MIXED_RUNS.to_owned())
        } else if let Some((blocked, label)) = &ended.blocked {
            let (at, server) =
                (self.logs.location(blocked.place), self.logs.names.subject(blocked.server));
            if blocked.lacks.is_empty() {
                let why = blocked
                    .invariant
                    .map(|_| format!(" ({})", blocked.mismatch.reason))
                    .unwrap_or_default();
                let missing = match self.logs.gaps {
                    Gaps::Quorums(missing) => missing,
                    Gaps::Lines if unit == "line" => "lines may be missing",
                    _ => "files may be missing or out of order",
                };
                let excuse = match self.hidden(blocked) {
                    _ if self.logs.cuts != Cuts::None => "a file is cut off".to_owned(),
                    Some(hidden) if self.logs.gaps == Gaps::None => {
                        format!(
                            "{hidden}, and may hide more steps than the search finds (--complete refuses it anyway)"
                        )
                    }
                    _ => format!("{missing} (if not, give --complete)"),
                };
                return Some(format!(
                    "the model has no step for {at}, where {server} {label}{why}, but {excuse}"
                ));
            }
            let lack = match blocked.lacks.except(self.logs.logged()) {
                Servers::NONE => format!("the log of {} ends too early", list(blocked.lacks)),
                missing => format!("the log of {} is needed", list(missing)),
            };
            Some(format!("{lack} to explain {at}, where {server} {label}"))
        } else if !ended.setup.believed.is_empty() {
            Some(format!(
                "there is no log of {}, whose messages had to be believed",
                list(ended.setup.believed)
            ))
        } else if ended.usage.judged_steps == 0 && !self.logs.is_compared {
            Some(format!("no {unit} shows a step that the model can judge"))
        } else {
            ended.usage.why_inconclusive.clone().or_else(|| self.logs.why_inconclusive.clone())
        }
    }

    fn contradiction(&self) -> Option<&Contradiction> {
        self.logs.contradiction.as_ref().filter(|_| self.logs.gaps != Gaps::Origin)
    }

    /// Returns the contradiction of which a line is a part.
    fn contradiction_at(&self, place: Place) -> Option<&Contradiction> {
        self.contradiction().filter(|found| found.place == place || found.earlier == Some(place))
    }

    /// Says why the search may have missed the steps before a line that breaks no invariant.
    fn hidden(&self, blocked: &Blocked) -> Option<&'static str> {
        self.hidden.filter(|_| blocked.invariant.is_none() && !self.logs.is_complete)
    }

    /// Returns whether nothing that the logs may lack could explain a line.
    fn is_refused(&self, blocked: &Blocked) -> bool {
        let is_certain = match self.logs.gaps {
            _ if self.logs.cuts == Cuts::AnyLines => false,
            Gaps::None => self.logs.is_complete || self.logs.has_all_files(),
            Gaps::Quorums(_) => self.logs.is_complete || blocked.invariant.is_some(),
            Gaps::Lines => self.logs.is_complete && self.logs.obstacle.is_none(),
            Gaps::Origin => false,
        };
        is_certain && blocked.lacks.is_empty() && self.hidden(blocked).is_none()
            || self.contradiction_at(blocked.place).is_some()
    }

    fn contradicted(&self, found: &Contradiction) -> Refusal {
        Refusal {
            at: self.logs.location(found.place),
            server: found.server.clone(),
            label: found.label.clone(),
            invariant: Some(found.invariant),
            earlier: found.earlier.map(|place| self.logs.location(place)),
            reason: found.reason.clone(),
            fields: Vec::new(),
            nearest: Vec::new(),
        }
    }

    fn refusal(
        &self,
        case: &dyn Case,
        ended: &Ended,
        blocked: &Blocked,
        label: &str,
    ) -> Result<Refusal, Error> {
        let (mismatch, found) = (blocked.mismatch.clone(), self.contradiction_at(blocked.place));
        let earlier = match found {
            Some(found) if found.place == blocked.place => found.earlier,
            Some(found) => Some(found.place),
            None => {
                case.origin(ended.setup, blocked, ended.explained[usize::from(blocked.server)])?
            }
        };
        Ok(Refusal {
            at: self.logs.location(blocked.place),
            server: self.logs.names.of(blocked.server).to_owned(),
            label: label.to_owned(),
            invariant: found.map(|found| found.invariant).or(blocked.invariant),
            earlier: earlier.map(|place| self.logs.location(place)),
            reason: found.map_or(mismatch.reason, |found| found.reason.clone()),
            fields: mismatch.fields,
            nearest: mismatch.nearest,
        })
    }

    fn servers(&self, explained: &[u64]) -> Vec<ServerReport> {
        let report = |server| {
            let log = self.logs.servers.get(usize::from(server)).cloned().unwrap_or_default();
            ServerReport {
                name: self.logs.names.of(server).to_owned(),
                files: log
                    .files
                    .iter()
                    .map(|file| self.logs.files[*file as usize].clone())
                    .collect(),
                lines: log.lines,
                explained: explained[usize::from(server)],
            }
        };
        let mut servers: Vec<_> = self.logs.names.all().iter().map(report).collect();
        servers.sort_by(|one, other| one.name.cmp(&other.name));
        servers
    }

    fn coverage(&self, usage: Usage) -> Coverage {
        let mut coverage = Coverage { actions: usage.actions, ..Coverage::default() };
        for (bug, is_in_steps) in self.protocol.bugs() {
            match usage.shown.iter().find(|(name, _)| *name == bug.name) {
                Some((bug, place)) => {
                    coverage.bugs_exposed.push(Exposed { bug, first: self.logs.location(*place) })
                }
                None if is_in_steps => coverage.bugs_not_exposed.push(bug.name),
                None => coverage.bugs_beyond_logs.push(bug.name),
            }
        }
        coverage
    }
}
