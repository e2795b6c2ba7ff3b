//! Reads the assertions that nodes and tests have reported through the open SDKs of Antithesis.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use recorder::Plan;
use recorder::seeded::{SDK_OUTPUT, SdkLine};
use serde::Deserialize;
use serde_json::Value;

use super::symptoms::{Symptom, lines};
use crate::harness::output::search_coverage::{AssertionKind, Observed};
use crate::shared::output::style::one_line;

/// The assertions of the SDK for Go about its own instrumentation, which say nothing about a program.
const ABOUT_THE_SDK: [&str; 2] =
    ["Go application under test compiled with CGO enabled", "init_coverage_module() invoked"];

/// Number of characters that a report keeps at each end of long details. The file has all.
const KEPT_AT_EACH_END: usize = 400;

/// A message of an SDK. Those of other kinds lack this field.
#[derive(Deserialize)]
struct Message {
    antithesis_assert: Option<Assertion>,
}

/// An assertion that was declared or evaluated.
#[derive(Deserialize)]
struct Assertion {
    message: String,
    assert_type: Option<String>,
    display_type: Option<String>,
    /// False if it is only declared.
    hit: bool,
    must_hit: Option<bool>,
    condition: bool,
    #[serde(default)]
    location: Value,
    #[serde(default)]
    details: Value,
}

/// The first time that an assertion was reached at a node, or was broken there.
#[derive(Clone)]
pub(super) struct Milestone {
    /// `None` for the test.
    pub(super) node: Option<usize>,
    pub(super) at_ns: i64,
    /// The number of its line in [`SDK_OUTPUT`].
    pub(super) line: usize,
    pub(super) is_broken: bool,
    pub(super) text: String,
}

/// What the assertions of one run have shown.
#[derive(Default)]
pub(super) struct Assertions {
    /// The first failure of each.
    pub(super) broken: Vec<Symptom>,
    /// Those that have to be reached, by their messages.
    pub(super) observed: BTreeMap<String, Observed>,
    pub(super) milestones: Vec<Milestone>,
    /// The node, the name and `is_broken` of each of these.
    met: BTreeSet<(Option<usize>, String, bool)>,
    /// Whether a node has evaluated any that can be broken.
    pub(super) has_checked_a_node: bool,
    /// The last time at which the test has done so.
    pub(super) last_check_of_test: Option<u64>,
    /// Why the first message that cannot be read cannot. It may have been a failure.
    pub(super) unreadable: Option<String>,
}

impl Assertions {
    pub(super) fn read(directory: &Path) -> Assertions {
        let mut all = Assertions::default();
        for (number, text) in (1..).zip(lines(&directory.join(SDK_OUTPUT))) {
            if let Err(why) = all.add(number, &text) {
                let what = format!("the assertion in {SDK_OUTPUT}:{number} cannot be read: {why}");
                all.unreadable.get_or_insert(what);
            }
        }
        all
    }

    fn add(&mut self, number: usize, text: &str) -> Result<(), serde_json::Error> {
        let line: SdkLine = serde_json::from_str(text)?;
        let message: Message = serde_json::from_str(&line.text)?;
        let Some(assertion) =
            message.antithesis_assert.filter(|one| !ABOUT_THE_SDK.contains(&&*one.message))
        else {
            return Ok(());
        };
        let kind = assertion.kind().ok_or(serde::de::Error::custom("its type is not known"))?;
        let (name, Assertion { hit, condition, .. }) = (assertion.name(), &assertion);
        let (is_broken, is_reached) = match kind {
            AssertionKind::Always | AssertionKind::AlwaysOrUnreachable => {
                (*hit && !condition, *hit)
            }
            AssertionKind::Unreachable => (*hit, *hit),
            AssertionKind::Sometimes => (false, *hit && *condition),
            AssertionKind::Reachable => (false, *hit),
        };
        match line.node {
            _ if !is_reached || kind.is_goal() => {}
            Some(_) => self.has_checked_a_node = true,
            None => self.last_check_of_test = Some(line.at_ns.max(0).cast_unsigned()),
        }
        if is_reached && self.met.insert((line.node, name.clone(), is_broken)) {
            let place = Some((SDK_OUTPUT.to_owned(), number));
            let symptom = is_broken.then(|| Symptom { place, ..assertion.symptom(kind, &line) });
            let text = match &symptom {
                Some(symptom) => symptom.summary.clone(),
                None => format!("the assertion `{name}` holds for the first time"),
            };
            let SdkLine { node, at_ns, .. } = line;
            self.milestones.push(Milestone { node, at_ns, line: number, is_broken, text });
            let is_new = self.broken.iter().all(|known| known.name != name);
            self.broken.extend(symptom.filter(|_| is_new));
        }
        self.observed.entry(name).or_insert(Observed { kind, is_reached }).is_reached |= is_reached;
        Ok(())
    }
}

impl Assertion {
    fn kind(&self) -> Option<AssertionKind> {
        let written = self.assert_type.as_ref().or(self.display_type.as_ref())?;
        Some(match (&*written.to_lowercase(), self.must_hit) {
            ("always", Some(false)) | ("alwaysorunreachable", _) => {
                AssertionKind::AlwaysOrUnreachable
            }
            ("always", _) => AssertionKind::Always,
            ("sometimes", _) => AssertionKind::Sometimes,
            ("reachability", Some(true)) | ("reachable", _) => AssertionKind::Reachable,
            ("reachability", Some(false)) | ("unreachable", _) => AssertionKind::Unreachable,
            _ => return None,
        })
    }

    /// Returns the message with a space after each comma, by which `--skip` tells it from a list.
    fn name(&self) -> String {
        let parts = Vec::from_iter(self.message.split(',').map(|part| one_line(part.trim())));
        let name = parts.join(", ").trim_end_matches([',', ' ']).to_owned();
        if name.is_empty() { "an assertion without a message".to_owned() } else { name }
    }

    fn symptom(&self, kind: AssertionKind, line: &SdkLine) -> Symptom {
        let what = if kind == AssertionKind::Unreachable { "was reached" } else { "is false" };
        let who = line.node.map_or("the test".to_owned(), Plan::node_name);
        let text = |field: &str| self.location[field].as_str().filter(|text| !text.is_empty());
        let place = text("file").map(|file| match self.location["begin_line"].as_u64() {
            Some(line @ 1..) => format!(", at {file}:{line}"),
            _ => format!(", in {file}"),
        });
        let function = text("function").map(|name| format!(" ({name})"));
        let place = String::from_iter(place.into_iter().chain(function));
        let has_details =
            !self.details.is_null() && self.details != Value::Object(Default::default());
        let details = has_details.then(|| {
            base::terminal::without_middle(
                &self.details.to_string(),
                KEPT_AT_EACH_END,
                KEPT_AT_EACH_END,
            )
        });
        let summary = format!("the assertion `{}` {what} in {who}{place}", self.message);
        Symptom {
            at: Some(line.at_ns.max(0).cast_unsigned()),
            details,
            ..Symptom::new(&self.name(), summary)
        }
    }
}
