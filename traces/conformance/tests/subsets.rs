//! Whatever the account says of some files or lines of a real recording is true of the whole.

use std::collections::BTreeMap;
use std::path::Path;

use diagnosis::{Account, Cause, ClusterReport, Election, ElectionOutcome, Moment, Period};
use fastrand::Rng;
use rayon::prelude::*;
use testing::slow_test_sample::seeds;

use crate::incomplete_logs::HEALTHY;
use crate::judging::{data, judge_named, protocol, texts};

type Files = Vec<(String, String)>;

const WORDS: [&str; 14] = [
    "eader", "lection", "ote", "andidate", "ollow", "became", "entering", "term", "epoch", "aft",
    "uorum", "INFO", "WARN", "ERROR",
];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Subset {
    Files,
    /// One stretch of lines from each file.
    Excerpts,
    /// The lines with some words, as `grep` finds them.
    Matches,
    /// Any lines.
    Scattered,
}

impl Subset {
    fn has_holes(self) -> bool {
        matches!(self, Subset::Matches | Subset::Scattered)
    }
}

struct Whole {
    name: String,
    files: Files,
    reports: Vec<ClusterReport>,
    /// The number of the node behind each name of a server.
    nodes: BTreeMap<String, char>,
    /// Seconds by which the times of one event may differ.
    tolerance: f64,
}

fn seconds(moment: &Moment) -> f64 {
    let clock = moment.time.as_ref().unwrap().rsplit(' ').next().unwrap();
    clock.split(':').fold(0.0, |sum, part| 60.0 * sum + part.parse::<f64>().unwrap())
}

fn region(report: &ClusterReport) -> Option<&str> {
    report.cluster.as_deref().filter(|label| label.starts_with("region"))
}

impl Whole {
    fn new(name: String) -> Whole {
        let files =
            Files::from_iter((1..).map(|node| format!("n{node}.log")).zip(texts(&data(&name))));
        let reports = judge_named(protocol(&name), &files).unwrap();
        let accounts = || reports.iter().flat_map(|report| &report.account);
        let mut nodes = BTreeMap::new();
        for node in ('1'..='9').take(files.len()) {
            let names =
                [format!("n{node}"), format!("n{node}.log"), format!("127.0.0.{node}:8300")];
            nodes.extend(names.map(|name| (name, node)));
        }
        for lane in accounts().flat_map(|account| &account.lanes) {
            let node = lane.roles.first().and_then(|role| role.from.at.file.chars().nth(1));
            nodes.extend(node.map(|node| (lane.server.clone(), node)));
        }
        let elections = accounts().flat_map(|account| &account.elections);
        let is_coarse =
            elections.filter(|election| seconds(&election.from).fract() == 0.0).count() > 1;
        Whole { name, files, reports, nodes, tolerance: if is_coarse { 1.0 } else { 0.05 } }
    }

    /// Removed lines become empty, so that the others keep their numbers.
    fn subset(&self, kind: Subset, random: &mut Rng) -> Files {
        let count = random.usize(1..=self.files.len());
        let mut files = random.choose_multiple(self.files.iter().cloned(), count);
        let count = random.usize(1..=4);
        let words = random.choose_multiple(WORDS, count);
        for (_, text) in files.iter_mut().filter(|_| kind == Subset::Matches) {
            let has_word = |line: &str| words.iter().any(|word| line.contains(word));
            *text = text
                .split_inclusive('\n')
                .map(|line| if has_word(line) { line } else { "\n" })
                .collect();
        }
        for (_, text) in
            files.iter_mut().filter(|_| matches!(kind, Subset::Excerpts | Subset::Scattered))
        {
            let length = text.lines().count();
            let start = if random.bool() { 0 } else { random.usize(..length) };
            let end = if random.bool() { length } else { random.usize(start..=length) };
            let share = if kind == Subset::Scattered { random.f32() } else { 1.0 };
            let kept = |(number, line)| {
                if (start..end).contains(&number) && random.f32() < share { line } else { "\n" }
            };
            *text = text.split_inclusive('\n').enumerate().map(kept).collect();
        }
        files
    }

    fn falsehoods(&self, kind: Subset, report: &ClusterReport) -> Vec<String> {
        let mut found = Vec::from_iter(
            report.notes.iter().filter(|note| note.contains("the clock of")).cloned(),
        );
        let Some(account) = &report.account else { return found };
        let same_group = self.reports.iter().filter(|whole| region(whole) == region(report));
        let truth = Truth {
            whole: self,
            kind,
            accounts: same_group.flat_map(|whole| &whole.account).collect(),
        };
        let describe = |what: &str, from: &Moment, sentence: &str| {
            format!("{what} at {}: {sentence}", from.at)
        };
        for period in &account.leaders {
            let fault = match period.server {
                Some(_) => truth.fault_of_reign(period),
                None => truth.fault_of_gap(period, account),
            };
            found.extend(fault.map(|what| describe(what, &period.from, &period.sentence)));
        }
        for election in &account.elections {
            found.extend(
                truth
                    .fault_of_election(election)
                    .map(|what| describe(what, &election.from, &election.sentence)),
            );
        }
        for lane in &account.lanes {
            let namesakes = account
                .lanes
                .iter()
                .filter(|other| truth.is_same(&other.server, &lane.server))
                .count();
            // A node may have had several members, but a file stands only for one that has no other name.
            let is_invented = namesakes == 0 || namesakes > 1 && lane.server.ends_with(".log");
            found.extend(is_invented.then(|| format!("server {}", lane.server)));
        }
        let networks = Vec::from_iter(
            truth.accounts.iter().flat_map(|whole| &whole.patterns).map(|one| one.network),
        );
        let invented = account.patterns.iter().filter(|one| !networks.contains(&one.network));
        found.extend(invented.map(|one| describe("network", &one.from, &one.sentence)));
        found
    }
}

/// The accounts of one consensus group in the whole recording.
struct Truth<'a> {
    whole: &'a Whole,
    kind: Subset,
    accounts: Vec<&'a Account>,
}

impl Truth<'_> {
    fn is_same(&self, one: &str, other: &str) -> bool {
        let nodes = &self.whole.nodes;
        nodes.get(one).is_some_and(|node| nodes.get(other) == Some(node))
    }

    fn reigns(&self) -> impl DoubleEndedIterator<Item = &Period> {
        self.accounts
            .iter()
            .flat_map(|account| &account.leaders)
            .filter(|period| period.server.is_some())
    }

    fn reigns_of(
        &self,
        leader: &str,
        term: Option<u64>,
    ) -> impl DoubleEndedIterator<Item = &Period> {
        self.reigns().filter(move |reign| {
            self.is_same(reign.server.as_ref().unwrap(), leader)
                && (term.is_none() || reign.term == term)
        })
    }

    fn fault_of_reign(&self, reign: &Period) -> Option<&'static str> {
        let mut matching = self.reigns_of(reign.server.as_ref()?, reign.term);
        if self.kind.has_holes() {
            return matching.next().is_none().then_some("leader");
        }
        // Followers of ZooKeeper name their leader before it has its quorum.
        let early = if protocol(&self.whole.name) == "zab" { 2.0 } else { self.whole.tolerance };
        let Some(real) = matching.rfind(|real| seconds(&real.from) <= seconds(&reign.from) + early)
        else {
            return Some("leader");
        };
        let (until, ended) = reign.until.as_ref().zip(reign.ended)?;
        let is_as_long = real
            .until
            .as_ref()
            .is_some_and(|real| (seconds(real) - seconds(until)).abs() <= self.whole.tolerance);
        if reign.is_certain && !is_as_long {
            return Some("length");
        }
        // For a restore, all servers were stopped.
        let is_restored = real.from.time < self.accounts.last()?.leaders[0].from.time;
        (!is_part_of(ended, real.ended.or(is_restored.then_some(Cause::LeaderDown))))
            .then_some("end")
    }

    fn fault_of_gap(&self, gap: &Period, account: &Account) -> Option<&'static str> {
        let (from, until) =
            (seconds(&gap.from), seconds(gap.until.as_ref().unwrap_or(&account.end)));
        // Without any line of a reign, the rest may be the very log of an outage. The sentence must then say so.
        if self.kind == Subset::Scattered && gap.sentence.ends_with("unless lines were removed") {
            return None;
        }
        let is_wrong = |whole: &&Account| {
            let overlap = |reign: &Period| {
                seconds(reign.until.as_ref().unwrap_or(&whole.end)).min(until)
                    - seconds(&reign.from).max(from)
            };
            whole
                .leaders
                .iter()
                .any(|reign| reign.server.is_some() && overlap(reign) > self.whole.tolerance)
        };
        (gap.is_certain && self.accounts.iter().any(is_wrong)).then_some("outage")
    }

    fn fault_of_election(&self, election: &Election) -> Option<&'static str> {
        let all = || self.accounts.iter().flat_map(|account| &account.elections);
        let mut named = election.voters.iter().chain(&election.silent).chain([&election.candidate]);
        if !named.all(|name| self.whole.nodes.contains_key(name)) {
            return Some("server");
        }
        if let (Some(winner), ElectionOutcome::Won | ElectionOutcome::Lost) =
            (&election.winner, election.outcome)
            && self.reigns_of(winner, election.term).next().is_none()
        {
            return Some("winner");
        }
        let won = || all().filter(|real| real.outcome == ElectionOutcome::Won);
        let has_voted = |voter: &String| {
            let mut real =
                won().filter(|real| election.term.is_none() || real.term == election.term);
            real.any(|real| real.voters.iter().any(|known| self.is_same(known, voter)))
                || self.has_logged_vote(voter, election)
        };
        if election.outcome == ElectionOutcome::Won && !election.voters.iter().all(has_voted) {
            return Some("vote");
        }
        let real = all().find(|real| real.from.at == election.from.at && !self.kind.has_holes())?;
        let has_failed = !matches!(
            election.outcome,
            ElectionOutcome::Won | ElectionOutcome::Elected | ElectionOutcome::Unknown
        );
        let has_won =
            real.outcome == ElectionOutcome::Won && real.winner.as_ref() == Some(&real.candidate);
        // A joint election that the logs end in has only failed so far. Its transfer begins with a lost connection.
        let is_joint = protocol(&self.whole.name) == "zab";
        if has_failed && has_won && !is_joint {
            return Some("failure");
        }
        let is_own_act = |cause| matches!(cause, Cause::Start | Cause::Transfer | Cause::Retry);
        let is_wrong = is_own_act(election.cause)
            || election.cause == Cause::Timeout && real.cause == Cause::Transfer && !is_joint;
        (is_wrong && election.cause != real.cause).then_some("motive")
    }

    /// A winner does not log the votes that come after its majority, but their voters do.
    fn has_logged_vote(&self, voter: &str, election: &Election) -> bool {
        let (_, text) =
            self.whole.files.iter().find(|(name, _)| self.is_same(name, voter)).unwrap();
        let (winner, term) = (&election.candidate, election.term.unwrap_or(0));
        let forms = [
            [format!(" for {winner} ["), format!("at term {term}")],
            [format!("Id={winner},"), format!("epoch {term} is granted")],
        ];
        text.lines()
            .filter(|line| !line.contains("PreVote") && !line.contains("preVote=true"))
            .any(|line| forms.iter().any(|words| words.iter().all(|word| line.contains(word))))
    }
}

/// Returns whether a cause tells a part of the `real` one.
fn is_part_of(cause: Cause, real: Option<Cause>) -> bool {
    use Cause::{Deposed, LeaderDown, LostQuorum, Removed, Storage, Timeout, Transfer, Unknown};
    match (cause, real) {
        (Unknown, _) => true,
        // The followers of such a leader only notice that it is silent.
        (Timeout, Some(Deposed | LeaderDown | LostQuorum | Removed | Storage)) => true,
        // A leader that the others have replaced finds out in one of these ways.
        (Deposed | LostQuorum, Some(Timeout)) => true,
        // A leader that is stopped hands over, and then hears of its successor's term or loses its followers.
        (LeaderDown | Deposed | LostQuorum, Some(Transfer)) => true,
        _ => Some(cause) == real,
    }
}

/// Keeps the subsets with a false statement in Cargo's folder for tests.
fn assert_true_of_the_whole(kind: Subset, count: u64) {
    let troubled = ["etcd-full-disk", "nomad-full-disk", "zookeeper-taken-port"];
    let names = HEALTHY
        .iter()
        .map(|name| format!("operations/{name}"))
        .chain(troubled.map(|name| format!("troubles/{name}")));
    let wholes = Vec::from_iter(names.map(Whole::new));
    let check = |seed: u64| {
        let random = &mut Rng::with_seed(seed);
        let whole = &wholes[random.usize(..wholes.len())];
        let files = whole.subset(kind, random);
        let reports = judge_named(protocol(&whole.name), &files).unwrap();
        let falsehood = reports.iter().flat_map(|report| whole.falsehoods(kind, report)).next()?;
        let name = format!("{}-{kind:?}-{seed}", whole.name);
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(&name);
        std::fs::create_dir_all(&folder).unwrap();
        files.iter().for_each(|(name, text)| std::fs::write(folder.join(name), text).unwrap());
        Some(format!("{name}: false {falsehood}\n"))
    };
    let failures: String = seeds("subsets", count, 10).into_par_iter().filter_map(check).collect();
    assert!(failures.is_empty(), "\n{failures}");
}

#[test]
fn some_of_the_files_say_nothing_false() {
    assert_true_of_the_whole(Subset::Files, 2000);
}

#[test]
fn excerpts_say_nothing_false() {
    assert_true_of_the_whole(Subset::Excerpts, 10_000);
}

#[test]
fn scattered_lines_invent_no_outage_server_vote_or_clock() {
    assert_true_of_the_whole(Subset::Scattered, 10_000);
}

#[test]
fn matching_lines_invent_no_outage_server_vote_or_clock() {
    assert_true_of_the_whole(Subset::Matches, 5000);
}
