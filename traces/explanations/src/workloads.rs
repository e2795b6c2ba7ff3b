//! Puts the findings of the checks that count into words.

use consistency::workloads::{Anomaly, Finding, Item, Object, Undecided, Verdict, WorkloadReport};
use history::{History, Key, Timeline, short};
use rustc_hash::FxHashSet;

/// Number of values or nodes that a sentence lists. The JSON has all of them.
const MOST_LISTED: usize = 8;

/// A report with the history that it is about.
pub struct WorkloadWords<'a> {
    history: &'a History,
    report: &'a WorkloadReport,
    timeline: Timeline,
}

impl<'a> WorkloadWords<'a> {
    /// Prepares the words about a report.
    pub fn new(history: &'a History, report: &'a WorkloadReport) -> WorkloadWords<'a> {
        WorkloadWords { history, report, timeline: Timeline::of(history) }
    }

    /// Returns one sentence about a finding, without its full stop.
    pub fn sentence(&self, finding: &Finding) -> String {
        let (items, object) = (&finding.items, self.report.options.object);
        let subject = |noun: &str, one: &str, many: &str| match items.len() {
            1 => format!("1 {noun} {one}"),
            count => format!("{count} {noun}s {many}"),
        };
        let mut seen = FxHashSet::default();
        let distinct =
            Vec::from_iter(items.iter().filter(|item| seen.insert((item.key, item.value))));
        let values = listed(distinct.into_iter().map(|item| self.value(item)));
        let lacking = || listed(self.readers(&finding.lacking).into_iter());
        let [elements_are, elements_were] =
            [subject("element", "is", "are"), subject("element", "was", "were")];
        let reads_have = subject("read", "has", "have");
        let start = match (finding.anomaly, object) {
            (Anomaly::Lost, Object::Counter) => {
                let counts = self.counts(items);
                return format!("Changes are lost, or counted twice: in the end, {counts}");
            }
            (Anomaly::Lost, Object::Register) => {
                subject("acknowledged write", "is", "are") + " lost for good"
            }
            (Anomaly::Lost, _) => elements_are + " lost",
            (Anomaly::Diverged, Object::Counter) => {
                let counts = self.counts(items);
                return format!("The nodes never agree, so some have lost changes: {counts}");
            }
            (Anomaly::Diverged, Object::Register) => {
                let place = format!("{}, where the final read has {values}", lacking());
                return format!("The nodes never agree: a write is lost at {place}");
            }
            (Anomaly::Diverged, _) => {
                let nodes = lacking();
                format!("The nodes never agree: {elements_are} lost at {nodes}, and not at others")
            }
            (Anomaly::Unexpected, Object::Counter) => {
                reads_have + " a count that no changes add up to"
            }
            (Anomaly::Unexpected, Object::Register) => {
                subject("value", "was", "were") + " read that nobody had written"
            }
            (Anomaly::Unexpected, _) => elements_were + " returned that nobody had added",
            (Anomaly::WrongTotal, _) => match items[0].expected {
                Some((total, _)) => format!("{reads_have} another total than {total}"),
                None => reads_have + " another total than the bank's",
            },
            (Anomaly::NegativeBalance, _) => reads_have + " a negative balance",
            (Anomaly::Duplicated, Object::UniqueIds) => {
                subject("identifier", "was", "were") + " given out more than once"
            }
            (Anomaly::Duplicated, _) => elements_were + " delivered more than once",
            (Anomaly::Unreceived, _) => {
                subject("element", "may", "may") + " have gone to removals without an answer"
            }
            (Anomaly::Late, Object::Set) => elements_were + " late" + &self.longest(items),
            (Anomaly::Late, _) => {
                return subject("read", "was", "were") + " stale" + &self.longest(items);
            }
        };
        format!("{start}: {values}")
    }

    /// Returns the nanoseconds for which a change was late at least, if the history has real times.
    pub fn delay(&self, item: &Item) -> Option<u64> {
        let since = self.timeline.at(item.since.filter(|_| self.timeline.unit() == "ns")?);
        Some(
            self.timeline
                .at(self.history.operations[item.shown_by as usize].call)
                .saturating_sub(since),
        )
    }

    /// Returns the operations that show a finding: its first change, its read, and the final reads that disagree.
    pub fn operations(&self, finding: &Finding) -> Vec<u32> {
        let first = &finding.items[0];
        let mut places = Vec::from_iter(first.change);
        let is_of_key = |read: &u32| self.history.operations[*read as usize].key == first.key;
        // Only an element of a set may be there at some of the nodes that lack something.
        if self.report.options.object != Object::Set {
            places.extend(finding.lacking.iter().copied().filter(is_of_key).take(MOST_LISTED));
        }
        places.push(first.shown_by);
        places.sort_by_key(|place| (self.history.operations[*place as usize].call, *place));
        places.dedup();
        places
    }

    /// Returns the name and the text of the reason why the verdict is unknown.
    pub fn why_unknown(&self) -> Option<(&'static str, String)> {
        let Verdict::Unknown(reason) = self.report.verdict() else { return None };
        let line = |place: u32| self.history.line_of(place as usize);
        Some(match reason {
            Undecided::Doubt => {
                let doubt = self.history.why_inconclusive.as_ref()?;
                (doubt.name, doubt.message.clone())
            }
            Undecided::NoChange => (
                "no-write-acknowledged",
                "no write was acknowledged; the recording proves nothing".to_owned(),
            ),
            Undecided::NoFinalRead(key) => {
                let what = match self.report.options.object {
                    Object::Queue => {
                        "no drain, and no dequeue of nil, has emptied the queue in the end"
                    }
                    Object::Bank => {
                        "too few reads were answered to compare the total after a transfer"
                    }
                    _ => "no read was answered after the last change",
                };
                ("no-final-read", format!("final reads are missing{}: {what}", self.of_key(key)))
            }
            Undecided::Unanswered(read) => {
                let (reader, line) = (self.reader(read), line(read));
                (
                    "no-final-read",
                    format!(
                        "final reads are missing: that of {reader} in line {line} got no answer"
                    ),
                )
            }
            Undecided::LastReadsDiffer => {
                let text = "the last reads of the clients differ, and none is marked as final, so some may only be early";
                ("no-final-read", text.to_owned())
            }
            Undecided::PendingRemoval(first) => {
                let text = format!(
                    "elements are missing, but removals without an answer may have taken them, as in line {}; if \
                     the queue delivers those again, give --outcome ERROR=fail",
                    line(first)
                );
                ("pending-removal", text)
            }
            Undecided::TooManySums => {
                ("too-many-sums", "the pending changes can have too many different sums".to_owned())
            }
        })
    }

    /// Names the node that has answered a read, or else its process.
    fn reader(&self, read: u32) -> String {
        let (names, one) = (&self.history.names, &self.history.operations[read as usize]);
        match one.node {
            Some(node) => short(names.text(node)),
            None => format!("process {}", names.show(names.process(one.process))),
        }
    }

    /// Names the nodes or the processes of some reads, each of them once.
    pub fn readers(&self, reads: &[u32]) -> Vec<String> {
        let mut all = Vec::from_iter(reads.iter().map(|read| self.reader(*read)));
        all.sort_by(|one, other| (one.len(), one).cmp(&(other.len(), other)));
        all.dedup();
        all
    }

    fn of_key(&self, key: Option<Key>) -> String {
        let names = &self.history.names;
        let key = key.filter(|_| self.history.keys() > 1);
        key.map(|key| format!(" of key {}", short(&names.show(names.key(key)).to_string())))
            .unwrap_or_default()
    }

    fn value(&self, item: &Item) -> String {
        short(&self.history.names.show(item.value).to_string()) + &self.of_key(item.key)
    }

    fn counts(&self, items: &[Item]) -> String {
        listed(items.iter().map(|item| {
            let expected = match item.expected.unwrap_or_default() {
                (least, most) if least == most => least.to_string(),
                (least, most) => format!("a sum from {least} to {most}"),
            };
            format!(
                "{} reads {} instead of {expected}",
                self.reader(item.shown_by),
                self.value(item)
            )
        }))
    }

    fn longest(&self, items: &[Item]) -> String {
        let longest = items.iter().filter_map(|item| self.delay(item)).max();
        let time = longest.map(std::time::Duration::from_nanos);
        time.map(|time| format!(", by up to {time:.1?}")).unwrap_or_default()
    }
}

fn listed(all: impl ExactSizeIterator<Item = String>) -> String {
    let more = all.len().saturating_sub(MOST_LISTED);
    let text = Vec::from_iter(all.take(MOST_LISTED)).join(", ");
    if more > 0 { format!("{text} and {more} more") } else { text }
}
