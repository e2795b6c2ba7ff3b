//! The data of the report of `drive`, from which its text, JSON, JUnit and page are made.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use checker::Verdict;
use checker::search::Cut;
use drive::{Allowed, Compared, DriveResult, EventTally, Paths, Repeated, SavedFailure};
use registry::{BoundSetting, Instance, Listed};
use serde::{Serialize, Serializer};

use crate::protocols::output::instance::{class, subject};
use crate::shared::output::json::Pairs;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::memory;

/// Everything that the report of `drive` shows. The fields that are not skipped follow the verdict in its JSON; see
/// `docs/json.md`.
#[derive(Serialize)]
pub(crate) struct DriveReport<'a> {
    /// The protocols, among which the page finds this one.
    #[serde(skip)]
    pub(super) registry: &'static [&'static dyn Listed],
    #[serde(skip)]
    pub(super) protocol: &'static str,
    #[serde(skip)]
    pub(super) scope: &'static str,
    #[serde(skip)]
    pub(super) bounds: Pairs<&'static str, BoundSetting>,
    /// Name of the seeded bug with which the model has played the servers.
    #[serde(skip)]
    pub(super) bug: Option<&'static str>,
    #[serde(skip)]
    pub(super) verdict: Verdict,
    #[serde(serialize_with = "limit_name")]
    pub(crate) limit_reached: Option<Cut>,
    pub(super) doubt: Option<String>,
    pub(super) questions: u64,
    pub(super) asked: u64,
    pub(super) stale_deliveries: u64,
    pub(super) ignored_events: u64,
    pub(super) paths: Paths,
    pub(super) walks: Paths,
    pub(super) never_sent: &'a BTreeMap<String, u64>,
    pub(super) unreached: &'a BTreeMap<String, u64>,
    pub(super) events: &'a BTreeMap<String, EventTally>,
    pub(super) compared_messages: u64,
    pub(super) compared_values: u64,
    pub(super) fields: Compared,
    /// For each rule of the user, the number of differences that it has allowed.
    pub(super) allowed: BTreeMap<String, u64>,
    planning_seconds: f64,
    pub(super) adapter_seconds: f64,
    pub(super) total_seconds: f64,
    pub(super) peak_memory_bytes: u64,
    deterministic: Option<bool>,
    /// The difference as `--save` writes it, and as the page shows it.
    pub(crate) failure: Option<SavedFailure>,

    /// The difference with the states of the model.
    #[serde(skip)]
    pub(crate) difference: Option<&'a drive::Failure>,
    /// The kinds of events for which nothing was compared.
    #[serde(skip)]
    pub(super) not_compared: Vec<&'a str>,
    /// Names of the suite and the class in JUnit.
    #[serde(skip)]
    pub(super) subject: String,
    #[serde(skip)]
    pub(super) class: String,
    /// Whether only the steps of a saved difference were run.
    #[serde(skip)]
    pub(crate) is_replay: bool,
    /// Seed of the random walks, if the user has asked for any.
    #[serde(skip)]
    pub(crate) seed: Option<u64>,
    /// File to which suggested rules were written, and the number of new rules in it.
    #[serde(skip)]
    pub(crate) suggested: Option<(&'a Path, usize)>,
    /// Command that runs the saved difference again.
    #[serde(skip)]
    pub(crate) replay: Option<String>,
}

impl<'a> DriveReport<'a> {
    /// Describes the result of driving servers through an instance, under these rules.
    pub(crate) fn new(
        context: &Context,
        instance: &dyn Instance,
        bug: Option<&'static str>,
        allowed: &Allowed,
        result: &'a DriveResult,
    ) -> DriveReport<'a> {
        let (tally, difference) = (&result.tally, result.failure.as_ref());
        let times = |rule| tally.allowed.get(rule).copied().unwrap_or(0);
        DriveReport {
            registry: context.registry,
            protocol: instance.protocol(),
            scope: instance.scope(),
            bounds: Pairs(instance.bounds()),
            bug,
            verdict: result.verdict(),
            limit_reached: result.cut,
            doubt: tally.doubt(),
            questions: result.questions,
            asked: result.asked,
            stale_deliveries: result.stale_deliveries,
            ignored_events: result.ignored_events,
            paths: result.paths,
            walks: result.walks,
            never_sent: &result.never_sent,
            unreached: &result.unreached,
            events: &tally.events,
            compared_messages: tally.messages,
            compared_values: tally.values,
            fields: tally.fields(),
            allowed: allowed.0.iter().map(|rule| (rule.to_string(), times(rule))).collect(),
            planning_seconds: result.planning.as_secs_f64(),
            adapter_seconds: result.waiting.as_secs_f64(),
            total_seconds: context.began.elapsed().as_secs_f64(),
            peak_memory_bytes: memory::peak(),
            deterministic: difference.and_then(|failure| match failure.repeated {
                Repeated::Same => Some(true),
                Repeated::Changed(_) => Some(false),
                Repeated::NotTried => None,
            }),
            failure: difference.map(|failure| SavedFailure::new(instance, bug, allowed, failure)),
            difference,
            not_compared: tally.unjudged(),
            subject: subject(instance),
            class: class(instance),
            is_replay: false,
            seed: None,
            suggested: None,
            replay: None,
        }
    }

    /// Returns the rules that have allowed some difference, each with the number of times.
    pub(super) fn used_rules(&self) -> BTreeMap<String, u64> {
        self.allowed.clone().into_iter().filter(|(_, times)| *times > 0).collect()
    }

    /// Returns the rules that no difference has needed.
    pub(super) fn unused_rules(&self) -> BTreeSet<String> {
        self.allowed
            .iter()
            .filter(|(_, times)| **times == 0)
            .map(|(rule, _)| rule.clone())
            .collect()
    }
}

fn limit_name<S: Serializer>(limit: &Option<Cut>, serializer: S) -> Result<S::Ok, S::Error> {
    limit.map(|limit| limit.name()).serialize(serializer)
}
