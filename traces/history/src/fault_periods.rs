//! Faults with their beginning and end. In some formats, the end of a fault is a line of its own.

use base::sort::SharedSort;

use crate::{Clock, Fault, History};

/// Nanoseconds within which a test makes its first call. A clock that shows more by then counts from a boot, or from 1970.
const LATEST_BEGINNING: u64 = 60_000_000_000;

/// A fault that lasted for some time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FaultPeriod<'a> {
    /// Name, for example `partition`, `kill` or `start-partition`.
    pub name: &'a str,
    /// The affected nodes, or other details.
    pub detail: Option<&'a str>,
    /// Beginning, by the [`Clock`] of the history.
    pub from: u64,
    /// End, or `None` if the recording does not say when the fault ended.
    pub to: Option<u64>,
}

/// Names of the repairs that end a fault, by a part of the fault's name. In addition, `stop-partition` ends
/// `start-partition`, and so on.
const REPAIRS: [(&str, &[&str]); 6] = [
    ("partition", &["heal"]),
    ("mute", &["heal"]),
    ("deaf", &["heal"]),
    ("pause", &["resume", "continue"]),
    ("kill", &["start", "restart", "recover"]),
    ("crash", &["start", "restart", "recover"]),
];

/// Words in the detail of a fault which mean that the detail does not list the affected nodes. For example,
/// `all but n1` names a node that is not affected, and `all` names none.
const UNCLEAR: [&str; 6] = ["all", "but", "except", "not", "without", "no"];

impl FaultPeriod<'_> {
    /// Whether the detail of the fault contains this node. The detail must be the name of a node, or a plain
    /// list of names. Returns `false` for all nodes if the detail has groups of nodes, as in some partitions,
    /// because groups do not show which node was cut off from which.
    #[must_use]
    pub fn names(&self, node: &str) -> bool {
        nodes(self.detail).contains(&node)
    }

    /// Says who was cut off from whom, if the detail is what Jepsen calls a grudge: for each node, the nodes whose
    /// messages it drops. `{"n1" #{"n2" "n3"}, "n2" #{"n1"}, "n3" #{"n1"}}` becomes `n1 cut off from n2 n3`.
    #[must_use]
    pub fn cuts(&self) -> Option<String> {
        let mut groups: Vec<(Vec<&str>, Vec<&str>)> = Vec::new();
        for (node, dropped) in grudge(self.detail?) {
            match groups.iter_mut().find(|(_, known)| *known == dropped) {
                Some((nodes, _)) => nodes.push(node),
                None => groups.push((vec![node], dropped)),
            }
        }
        groups.sort_cold_by_key(|(nodes, _)| nodes.len());
        let drops = |one: &&str, other: &&str| {
            groups.iter().any(|(nodes, dropped)| nodes.contains(one) && dropped.contains(other))
        };
        let (mut told, mut cuts): (Vec<&str>, _) = (Vec::new(), Vec::new());
        for (nodes, dropped) in &groups {
            let (mutual, one_way): (Vec<&str>, Vec<&str>) =
                dropped.iter().partition(|other| nodes.iter().all(|node| drops(other, node)));
            let mutual = mutual.into_iter().filter(|other| !told.contains(other)).collect();
            for (words, others) in [("cut off from", mutual), ("deaf to", one_way)] {
                if !others.is_empty() {
                    cuts.push(format!("{} {words} {}", nodes.join(" "), others.join(" ")));
                }
            }
            told.extend(nodes);
        }
        (!cuts.is_empty()).then(|| cuts.join("; "))
    }

    /// Whether a repair with this name and detail ends the fault, at least for some of its nodes. Recordings
    /// contain repairs as if they were faults.
    fn ends_with(&self, name: &str, detail: Option<&str>) -> bool {
        let is_stop = name
            .strip_prefix("stop")
            .is_some_and(|stopped| self.name.strip_prefix("start") == Some(stopped));
        let repairs = REPAIRS.iter().filter(|(part, _)| self.name.contains(part));
        let is_repair = repairs.into_iter().any(|(_, repairs)| repairs.contains(&name));
        let (own, repaired) = (nodes(self.detail), nodes(detail));
        let is_about = own.is_empty() || repaired.is_empty();
        is_stop || (is_repair && (is_about || own.iter().any(|node| repaired.contains(node))))
    }

    /// Ends the fault at the time `at`, when the nodes in `detail` were repaired. If some nodes were not
    /// repaired, splits the fault into one for each node, and ends only those of the repaired nodes. A
    /// `detail` that names no nodes stands for all.
    fn ended(self, at: u64, detail: Option<&str>) -> Vec<Self> {
        let repaired = nodes(detail);
        let is_repaired = |node: &&str| repaired.is_empty() || repaired.contains(node);
        let own = nodes(self.detail);
        if own.iter().all(is_repaired) {
            return vec![FaultPeriod { to: Some(at), ..self }];
        }
        let alone = |node| {
            let to = is_repaired(&node).then_some(at);
            FaultPeriod { detail: Some(node), to, ..self }
        };
        own.into_iter().map(alone).collect()
    }
}

/// Whether a fault with this name may be the end of another one.
fn is_repair(name: &str) -> bool {
    name.starts_with("stop") || REPAIRS.iter().any(|(_, repairs)| repairs.contains(&name))
}

/// Returns the nodes that a detail names, if it is a name or a plain list of names: `n1`, `["n1" "n2"]`, or
/// `{"n1" :killed}`, which also contains what happened to each node.
fn nodes(detail: Option<&str>) -> Vec<&str> {
    let detail = detail.unwrap_or_default();
    let is_plain = |c: char| c.is_alphanumeric() || " -_.,:;'\"#[](){}".contains(c);
    let groups = detail.matches(['[', '(', '{']).count();
    let words = || {
        let is_between = |c: char| !c.is_alphanumeric() && !"-_.".contains(c);
        detail.split(is_between).filter(|word| !word.is_empty())
    };
    let is_unclear = |word: &str| UNCLEAR.contains(&word.to_lowercase().as_str());
    let is_prose = groups == 0 && !detail.contains(',') && words().count() > 1;
    if is_prose || groups > 1 || !detail.chars().all(is_plain) || words().any(is_unclear) {
        return Vec::new();
    }
    let is_name = |word: &&str| {
        let before = &detail[..word.as_ptr() as usize - detail.as_ptr() as usize];
        !before.trim_end_matches(['"', ' ']).ends_with(':')
    };
    words().filter(is_name).collect()
}

/// Finds the names that are followed by a plain list of names, and returns them with their lists, all sorted. Returns
/// nothing for other details, such as `[:killed ["n1"]]`: a grudge lists nodes that have lists, or says `isolated`.
fn grudge(detail: &str) -> Vec<(&str, Vec<&str>)> {
    let words = |text| {
        let is_between = |c: char| !c.is_alphanumeric() && !"-_.".contains(c);
        str::split(text, is_between).filter(|word| !word.is_empty())
    };
    let lists = detail.split([']', '}', ')']).filter_map(|part| {
        let (before, list) = part.rsplit_once(['[', '{', '('])?;
        let node = words(before.rsplit(['[', '{', '(']).next()?).next_back()?;
        let mut list: Vec<&str> = words(list).collect();
        list.sort_unstable();
        Some((node, list))
    });
    let mut lists: Vec<_> = lists.collect();
    lists.sort_unstable();
    let has_list = |name: &&str| lists.iter().any(|(node, _)| node == name);
    let is_grudge = lists.iter().flat_map(|(_, list)| list).any(has_list);
    if is_grudge || detail.contains("isolated") { lists } else { Vec::new() }
}

impl History {
    /// Returns the time that counts as the beginning of the history, to which times in reports are relative.
    /// It is the [`History::run_zero`] if nothing precedes that, 0 if the times count from the start of the test, and
    /// otherwise the earliest time of a call or a fault. That is also used for positions of 2⁵² or more, so that the
    /// differences are small enough for the exact numbers of JavaScript.
    #[must_use]
    pub fn zero(&self) -> u64 {
        let calls = self.operations.iter().map(|operation| operation.call);
        let first = calls.chain(self.faults.iter().map(|fault| fault.at)).min();
        let latest = if self.clock == Clock::Order { 1 << 52 } else { LATEST_BEGINNING };
        let of_run = self.run_zero.filter(|zero| Some(*zero) <= first);
        of_run.or(first.filter(|first| *first >= latest)).unwrap_or(0)
    }

    /// Returns all faults with their ends. The end is in the same line of the file, or in a line of its own
    /// such as `stop`, `heal` or `resume`.
    #[must_use]
    pub fn fault_periods(&self) -> Vec<FaultPeriod<'_>> {
        let mut over = Vec::new();
        let mut lasting: Vec<FaultPeriod<'_>> = Vec::new();
        // Name of the repair in the previous line, if that line was a repair. Some recordings contain a
        // repair twice: when it begins, and when it is done. The second line is skipped.
        let mut repaired = None;
        for fault in &self.faults {
            let Fault { at, until, function, .. } = *fault;
            let name = self.names.text(function);
            let detail = fault.detail.map(|detail| self.names.text(detail));
            let is_ended = |begun: &FaultPeriod<'_>| begun.ends_with(name, detail);
            if is_repair(name) && lasting.iter().any(is_ended) {
                let after = |one| if is_ended(&one) { one.ended(at, detail) } else { vec![one] };
                let all = lasting.into_iter().flat_map(after);
                let ended;
                (ended, lasting) = all.partition(|one| one.to.is_some());
                over.extend::<Vec<_>>(ended);
                repaired = Some(function);
            } else if repaired != Some(function) {
                repaired = None;
                let list = if until.is_some() { &mut over } else { &mut lasting };
                list.push(FaultPeriod { name, detail, from: at, to: until });
            }
        }
        over.extend(lasting);
        over.sort_cold_by_key(|one| one.from);
        over
    }
}
