//! Hides the types of a protocol, so that the code that makes reports is compiled once, and in another crate.

use base::pace::{Pace, STEPS_BETWEEN_STOPS};
use registry::Bug;

use crate::error::Error;
use crate::lines::evidence::Gaps;
use crate::lines::observed_cluster::Cluster;
use crate::lines::spool::Place;
use crate::logs::{Format, Logs};
use crate::validation::protocol::{Protocol, Run, Setup};
use crate::validation::schedule::{Blocked, Order, Pass, Schedule};

/// A protocol whose logs can be checked, as an entry of [`PROTOCOLS`](crate::PROTOCOLS).
pub trait Listed: Sync {
    /// Returns the name of the model.
    fn name(&self) -> &'static str;

    /// Returns the protocol's word for a term.
    fn term(&self) -> &'static str;

    /// Returns the formats of logs. A file has the first format that recognises it.
    fn formats(&self) -> &'static [Format];

    /// Returns words by which lines of the formats are found in a file whose beginning no format recognises.
    fn marks(&self) -> Vec<&'static str>;

    /// Returns the options of `check` with which the model recovers in a partial network, and the same in words.
    fn remedy(&self, network: &str) -> Option<(&'static str, &'static str)>;

    /// Returns all seeded bugs of the model, each with whether a step of a [`Pass`] can have it.
    fn bugs(&self) -> Vec<(&'static Bug, bool)>;

    /// Surveys logs that one of this protocol's formats has read. Also returns the roles and votes in their lines.
    ///
    /// # Errors
    /// The model cannot represent this cluster, the lines cannot be read again, or the caller has asked to stop.
    fn survey<'a>(
        &self,
        logs: &'a Logs<'a>,
        format: &Format,
    ) -> Result<(Box<dyn Case + 'a>, Cluster), Error>;
}

/// The logs of one cluster after the survey, over which any number of passes can go at once.
pub trait Case: Sync {
    /// Returns the number of variants of the model that have to be tried.
    fn variants(&self) -> usize;

    /// Says what the lines leave out, if the search may then miss the steps that explain one of them.
    fn hidden(&self) -> Option<&'static str>;

    /// Returns a pass before its first line.
    ///
    /// # Errors
    /// The lines cannot be read again.
    fn begin(&self, setup: Setup, order: Order) -> Result<Box<dyn Pass + '_>, Error>;

    /// Returns the line that has set the first field in which a refused line differs from the model. `explained` is the
    /// number of lines of its server before it.
    ///
    /// # Errors
    /// The lines cannot be read again.
    fn origin(
        &self,
        setup: Setup,
        blocked: &Blocked,
        explained: u64,
    ) -> Result<Option<Place>, Error>;
}

impl<P: Protocol> Listed for P {
    fn name(&self) -> &'static str {
        P::NAME
    }

    fn term(&self) -> &'static str {
        P::TERM
    }

    fn formats(&self) -> &'static [Format] {
        P::FORMATS
    }

    fn marks(&self) -> Vec<&'static str> {
        <P as Protocol>::marks()
    }

    fn remedy(&self, network: &str) -> Option<(&'static str, &'static str)> {
        <P as Protocol>::remedy(network)
    }

    fn bugs(&self) -> Vec<(&'static Bug, bool)> {
        <P as Protocol>::bugs()
    }

    fn survey<'a>(
        &self,
        logs: &'a Logs<'a>,
        format: &Format,
    ) -> Result<(Box<dyn Case + 'a>, Cluster), Error> {
        let mut survey = P::Survey::default();
        let mut observed = Cluster::named(&logs.names);
        for server in logs.logged().iter() {
            let mut lines = logs.spool.cursor(server);
            let (mut count, mut role) = (0_u64, None);
            while let Some((place, line)) = lines.next()? {
                count += 1;
                if count.is_multiple_of(STEPS_BETWEEN_STOPS) && (logs.stop)() {
                    return Err(Error::Stopped);
                }
                <P as Protocol>::survey(&mut survey, server, place, &line);
                if matches!(logs.gaps, Gaps::None | Gaps::Quorums(_)) {
                    observed.add((server, place), P::observe(&line), &mut role);
                }
            }
        }
        let variants = P::conclude(&mut survey, format.name, &logs.names).map_err(Error::Logs)?;
        Ok((Box::new(Surveyed::<P> { logs, survey, variants }), observed))
    }
}

/// A [`Case`] of the protocol `P`.
struct Surveyed<'a, P: Protocol> {
    logs: &'a Logs<'a>,
    survey: P::Survey,
    variants: usize,
}

impl<P: Protocol> Surveyed<'_, P> {
    fn schedule(
        &self,
        setup: Setup,
        order: Order,
    ) -> Result<Schedule<'_, P::Run<'_>, P::Line>, Error> {
        Ok(Schedule::new(self.logs, P::begin(&self.survey, &self.logs.names, setup), order)?)
    }
}

impl<P: Protocol> Case for Surveyed<'_, P> {
    fn variants(&self) -> usize {
        self.variants
    }

    fn hidden(&self) -> Option<&'static str> {
        P::hidden(&self.survey)
    }

    fn begin(&self, setup: Setup, order: Order) -> Result<Box<dyn Pass + '_>, Error> {
        Ok(Box::new(self.schedule(setup, order)?))
    }

    fn origin(
        &self,
        setup: Setup,
        blocked: &Blocked,
        explained: u64,
    ) -> Result<Option<Place>, Error> {
        let mut lines = self.logs.spool.cursor(blocked.server);
        let pace = Pace::new(self.logs.stop);
        pace.over(0..explained).try_for_each(|_| lines.next::<P::Line>().map(drop))?;
        if pace.check().is_err() {
            return Ok(None);
        }
        let Some((_, refused)) = lines.next::<P::Line>()? else { return Ok(None) };
        let mut pass = self.schedule(setup, Order::Greedy)?;
        let mut fields = blocked.mismatch.fields.iter().map(|one| &*one.field);
        let Some(field) =
            fields.find(|field| pass.run.value(blocked.server, field, &refused).is_some())
        else {
            return Ok(None);
        };
        let mut latest = pass.run.value(blocked.server, field, &refused);
        let mut origin = None;
        pass.finish(&mut |pass, _, place| {
            let value = pass.run.value(blocked.server, field, &refused);
            if std::mem::replace(&mut latest, value) != value {
                origin = Some(place);
            }
        })?;
        Ok(origin.filter(|_| !pass.is_stopped()))
    }
}
