//! Judges the logs of one cluster: passes over them with the correct model, and after a refusal once more with each
//! seeded bug.

use std::cmp::Reverse;

use base::pace::{Pace, STEPS_BETWEEN_STOPS};
use base::sort::SharedSort;
use rayon::prelude::*;

use crate::cluster::servers::Servers;
use crate::error::Error;
use crate::lines::evidence::{Contradiction, Cuts, Gaps};
use crate::lines::location::Location;
use crate::lines::observed_cluster::Cluster;
use crate::lines::spool::Place;
use crate::logs::{Format, Logs, Stop};
use crate::report::{Coverage, Exposed, Quote, Refusal, Report, ServerReport, Suspect, Verdict};
use crate::validation::protocol::{Protocol, Run, Setup, Usage};
use crate::validation::schedule::{Blocked, Observer, Order, Pass};

/// Logs that were read and surveyed.
pub(crate) struct Case<'a, P: Protocol> {
    pub(crate) logs: &'a Logs<'a, P::Line>,
    pub(crate) stop: Stop<'a>,
    survey: P::Survey,
    /// The roles and votes in the lines, if the reader has not observed them itself.
    pub(crate) observed: Cluster,
    variants: usize,
}

/// The end of one pass.
struct Ended {
    setup: Setup,
    explained: Vec<u64>,
    blocked: Option<(Blocked, String)>,
    usage: Usage,
    is_stopped: bool,
}

impl<'a, P: Protocol> Case<'a, P> {
    pub(crate) fn new(
        logs: &'a Logs<'a, P::Line>,
        format: &str,
        stop: Stop<'a>,
    ) -> Result<Self, Error> {
        let (mut survey, mut observed) = (P::Survey::default(), Cluster::named(&logs.names));
        for server in logs.logged().iter() {
            let mut lines = logs.spool.cursor(server);
            let (mut count, mut role) = (0_u64, None);
            while let Some((place, line)) = lines.next()? {
                count += 1;
                if count.is_multiple_of(STEPS_BETWEEN_STOPS) && stop() {
                    return Err(Error::Stopped);
                }
                P::survey(&mut survey, server, place, &line);
                if matches!(logs.gaps, Gaps::None | Gaps::Quorums(_)) {
                    observed.add((server, place), P::observe(&line), &mut role);
                }
            }
        }
        let variants = P::conclude(&mut survey, format, &logs.names).map_err(Error::Logs)?;
        Ok(Case { logs, stop, survey, observed, variants })
    }

    pub(crate) fn begin(&self, setup: Setup) -> P::Run<'_> {
        P::begin(&self.survey, &self.logs.names, setup)
    }

    pub(crate) fn pass<'b>(
        &'b self,
        (setup, order): (Setup, Order),
        observer: Observer<'_, P::Run<'b>, P::Line>,
    ) -> Result<Pass<'b, P::Run<'b>, P::Line>, Error> {
        Ok(Pass::over(self.logs, self.begin(setup), (order, self.stop), observer)?)
    }

    pub(crate) fn location(&self, place: Place) -> Location {
        self.logs.location(place)
    }

    /// Returns the pass whose assumptions explain the most lines.
    fn furthest(&self) -> Result<Ended, Error> {
        let first = Setup { measures_coverage: true, ..Setup::default() };
        let mut ended = self.ended(first)?;
        for variant in 1..self.variants {
            if ended.blocked.is_some() {
                let other = self.ended(Setup { variant, ..first })?;
                if other.is_stopped || total(&other.explained) > total(&ended.explained) {
                    ended = other;
                }
            }
        }
        let believed = self.logs.names.all().except(self.logs.logged());
        if ended
            .blocked
            .as_ref()
            .is_some_and(|(blocked, _)| !blocked.lacks.common(believed).is_empty())
        {
            ended = self.ended(Setup { believed, ..ended.setup })?;
        }
        Ok(ended)
    }

    /// Returns the report, and the assumptions under which the model explains the logs without a seeded bug.
    pub(crate) fn judge(&self, format: &Format<P::Line>) -> Result<(Report, Setup), Error> {
        self.report(format, self.furthest()?)
    }

    /// Returns the report on logs whose reader had found a contradiction before it was stopped.
    pub(crate) fn refused_before_stop(
        logs: &'a Logs<'a, P::Line>,
        format: &Format<P::Line>,
    ) -> Option<Report> {
        let case = Self {
            logs,
            stop: logs.stop,
            survey: P::Survey::default(),
            observed: Cluster::default(),
            variants: 0,
        };
        case.contradiction()?;
        let ended = Ended {
            setup: Setup::default(),
            explained: vec![0; logs.names.all().len()],
            blocked: None,
            usage: Usage::default(),
            is_stopped: true,
        };
        case.report(format, ended).ok().map(|(report, _)| report)
    }

    fn report(&self, format: &Format<P::Line>, ended: Ended) -> Result<(Report, Setup), Error> {
        let unknown = self.why_unknown(&ended, format.unit);
        let refused = ended.blocked.as_ref().filter(|(blocked, _)| self.is_refused(blocked));
        let refusal = match refused {
            Some((blocked, label)) => Some(self.refusal(&ended, blocked, label)?),
            None => self.contradiction().map(|found| self.contradicted(found)),
        };
        let notes = [&self.logs.notes[..], &ended.usage.notes].concat();
        let suspects =
            refused.map_or(Ok(Some(Vec::new())), |(blocked, _)| self.diagnose(&ended, blocked))?;
        let verdict = match (&refusal, &unknown) {
            (Some(_), _) => Verdict::Refused,
            (None, Some(_)) => Verdict::Unknown,
            (None, None) => Verdict::Conforms,
        };
        let report = Report {
            format: format.name,
            cluster: self.logs.label.clone().filter(|label| !label.is_empty()),
            unit: format.unit,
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
            fields: self.logs.census.unchecked(),
            coverage: self.coverage(ended.usage),
            notes,
            missing: self.logs.missing.clone(),
            commits: Vec::new(),
            account: None,
            excerpt: None,
        };
        Ok((report, Setup { measures_coverage: false, ..ended.setup }))
    }

    fn ended(&self, setup: Setup) -> Result<Ended, Error> {
        let mut pass = self.pass((setup, Order::Greedy), &mut |_, _, _, _| {})?;
        let usage = pass.run.usage();
        let blocked = if pass.is_stopped { None } else { pass.blocked() }.map(|blocked| {
            let next = pass.next[usize::from(blocked.server)].as_ref();
            (blocked, next.map(|(_, line)| pass.run.label(line)).unwrap_or_default())
        });
        Ok(Ended { setup, explained: pass.explained, blocked, usage, is_stopped: pass.is_stopped })
    }

    fn why_unknown(&self, ended: &Ended, unit: &str) -> Option<String> {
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
            Some(crate::input::copies::MIXED.to_owned())
        } else if let Some((blocked, label)) = &ended.blocked {
            let (at, server) =
                (self.location(blocked.place), self.logs.names.subject(blocked.server));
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
            ended.usage.doubt.clone().or_else(|| self.logs.doubt.clone())
        }
    }

    /// Finds the seeded bugs that explain a refused line. Each pass begins at the first line, because a crash can
    /// hide the cause long before a line shows it. Returns `None` if the search was stopped.
    fn diagnose(&self, ended: &Ended, refused: &Blocked) -> Result<Option<Vec<Suspect>>, Error> {
        let server = usize::from(refused.server);
        let try_bug = |bug: &'static registry::Bug, variant: usize| {
            let setup =
                Setup { variant, suspect: Some(bug.name), measures_coverage: false, ..ended.setup };
            let mut pass = self.pass((setup, Order::Greedy), &mut |_, _, _, _| {})?;
            let flaws = pass.run.flaws();
            let first = flaws.first.filter(|_| pass.explained[server] > ended.explained[server]);
            let suspect = first.map(|first| Suspect {
                bug: bug.name,
                summary: bug.summary,
                rank: 0,
                explained: total(&pass.explained),
                flawed_steps: flaws.steps,
                first: self.location(first),
                until: pass.blocked().map(|blocked| self.location(blocked.place)),
            });
            Ok((suspect.map(|suspect| (pass.run.usage().occasions, suspect)), pass.is_stopped))
        };
        let bugs = P::bugs().into_par_iter().filter(|(_, is_in_steps)| *is_in_steps);
        let tried =
            bugs.flat_map_iter(|(bug, _)| (0..self.variants).map(move |variant| (bug, variant)));
        let tried: Vec<_> =
            tried.map(|(bug, variant)| try_bug(bug, variant)).collect::<Result<_, Error>>()?;
        if tried.iter().any(|(_, is_stopped)| *is_stopped) {
            return Ok(None);
        }
        let mut suspects: Vec<_> = tried.into_iter().filter_map(|(suspect, _)| suspect).collect();
        // Among equals, a bug that could have struck more often than it did is less likely, and is named later.
        suspects.sort_cold_by_key(|(occasions, _)| *occasions);
        let mut suspects: Vec<_> = suspects.into_iter().map(|(_, suspect)| suspect).collect();
        let merit = |suspect: &Suspect| (Reverse(suspect.explained), suspect.flawed_steps);
        suspects.sort_cold_by_key(merit);
        let mut named = std::collections::HashSet::new();
        suspects.retain(|suspect| named.insert(suspect.bug));
        for index in 0..suspects.len() {
            suspects[index].rank =
                1 + suspects.partition_point(|other| merit(other) < merit(&suspects[index]));
        }
        Ok(Some(suspects))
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
        P::hidden(&self.survey).filter(|_| blocked.invariant.is_none() && !self.logs.is_complete)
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
            at: self.location(found.place),
            server: found.server.clone(),
            label: found.label.clone(),
            invariant: Some(found.invariant),
            earlier: found.earlier.map(|place| self.location(place)),
            reason: found.reason.clone(),
            fields: Vec::new(),
            nearest: Vec::new(),
        }
    }

    fn refusal(&self, ended: &Ended, blocked: &Blocked, label: &str) -> Result<Refusal, Error> {
        let (mismatch, found) = (blocked.mismatch.clone(), self.contradiction_at(blocked.place));
        let earlier = match found {
            Some(found) if found.place == blocked.place => found.earlier,
            Some(found) => Some(found.place),
            None => {
                self.origin(ended.setup, blocked, ended.explained[usize::from(blocked.server)])?
            }
        };
        Ok(Refusal {
            at: self.location(blocked.place),
            server: self.logs.names.of(blocked.server).to_owned(),
            label: label.to_owned(),
            invariant: found.map(|found| found.invariant).or(blocked.invariant),
            earlier: earlier.map(|place| self.location(place)),
            reason: found.map_or(mismatch.reason, |found| found.reason.clone()),
            fields: mismatch.fields,
            nearest: mismatch.nearest,
        })
    }

    /// Returns the line that has set the first field in which a refused line differs from the model. `explained` is the
    /// number of lines of its server before it.
    fn origin(
        &self,
        setup: Setup,
        blocked: &Blocked,
        explained: u64,
    ) -> Result<Option<Place>, Error> {
        let mut lines = self.logs.spool.cursor(blocked.server);
        let pace = Pace::new(self.stop);
        pace.over(0..explained).try_for_each(|_| lines.next().map(drop))?;
        if pace.check().is_err() {
            return Ok(None);
        }
        let Some((_, refused)) = lines.next()? else { return Ok(None) };
        let (run, mut origin) = (self.begin(setup), None);
        let mut fields = blocked.mismatch.fields.iter().map(|one| &*one.field);
        let Some(field) = fields.find(|field| run.value(blocked.server, field, &refused).is_some())
        else {
            return Ok(None);
        };
        let mut latest = run.value(blocked.server, field, &refused);
        let pass = self.pass((setup, Order::Greedy), &mut |run, _, place, _| {
            let value = run.value(blocked.server, field, &refused);
            if std::mem::replace(&mut latest, value) != value {
                origin = Some(place);
            }
        })?;
        Ok(origin.filter(|_| !pass.is_stopped))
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
        servers.sort_cold_by_key(|one| one.name.clone());
        servers
    }

    fn coverage(&self, usage: Usage) -> Coverage {
        let mut coverage = Coverage { actions: usage.actions, ..Coverage::default() };
        for (bug, is_in_steps) in P::bugs() {
            match usage.shown.iter().find(|(name, _)| *name == bug.name) {
                Some((bug, place)) => {
                    coverage.bugs_exposed.push(Exposed { bug, first: self.location(*place) })
                }
                None if is_in_steps => coverage.bugs_not_exposed.push(bug.name),
                None => coverage.bugs_beyond_logs.push(bug.name),
            }
        }
        coverage
    }
}

fn total(explained: &[u64]) -> u64 {
    explained.iter().sum()
}
