//! Golden counts: the expected results of all searches, in files that people can read.
//!
//! A file has one line for each scope and one for each seeded bug, in the order of the registry. `UPDATE=1`
//! rewrites the lines of the searches that the running tests perform.

use std::collections::BTreeMap;
use std::path::PathBuf;

use checker::Engine;
use checker::search::PropertyVerdict;
use registry::{CheckReport, ScopeInfo};
use stateright::Expectation;
use testing::slow_test_sample;

use super::protocol_contract::{self, assert_none};
use super::{FAST, LARGE, Protocol, Selection, explored, instance, steps};

/// Identifies a line of golden counts: the scope or the seeded bug that it describes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Key {
    kind: String,
    name: String,
}

impl Key {
    /// Returns the key for the exploration of a scope without a seeded bug.
    pub fn scope(name: &str) -> Key {
        Key { kind: "scope".to_owned(), name: name.to_owned() }
    }

    /// Returns the key for the search for a seeded bug.
    pub fn bug(name: &str) -> Key {
        Key { kind: "bug".to_owned(), name: name.to_owned() }
    }
}

/// Shares of the searches that are in a sample, each with the largest number of distinct states to which it applies:
/// all searches with up to [`TINY`] states, one in eight with up to [`FAST`] states, and one in 48 of the long ones.
const SHARES: [(u64, u64); 3] = [(TINY, 1), (FAST, 8), (u64::MAX, 48)];

/// Largest number of distinct states of a search that is in every sample.
const TINY: u64 = 20_000;

/// Cells of a line, without the two cells of its key.
type Cells = Vec<String>;

/// Golden counts of a protocol.
pub struct Golden {
    protocol: String,
    lines: BTreeMap<Key, Cells>,
}

const SCOPE: [&str; 7] =
    ["scope", "name", "distinct", "generated", "depth", "bounds", "first reached after steps"];
const BUG: [&str; 6] = ["bug", "name", "distinct", "steps", "scope", "violates"];

/// Index of the number of distinct states in [`Cells`]. The index is the same for scopes and bugs.
const DISTINCT: usize = 0;

impl Golden {
    fn path(protocol: &str) -> PathBuf {
        let folder = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("golden");
        folder.join(format!("{protocol}.txt"))
    }

    /// Reads the golden counts of a protocol. They are empty if there is no file yet.
    pub fn read(protocol: &str) -> Golden {
        let text = std::fs::read_to_string(Self::path(protocol)).unwrap_or_default();
        let mut lines = BTreeMap::new();
        for line in text.lines().filter(|line| !line.starts_with('#') && !line.is_empty()) {
            let mut cells = line.split('|').map(|cell| cell.trim().to_owned());
            let (Some(kind), Some(name)) = (cells.next(), cells.next()) else {
                panic!("{protocol}: not a line of golden counts: {line}");
            };
            lines.insert(Key { kind, name }, cells.collect());
        }
        Golden { protocol: protocol.to_owned(), lines }
    }

    /// Whether the tests of a selection perform the search with this key. With `UPDATE=1`, they try every
    /// search, up to the limit of the selection, because a long search may have become fast.
    pub fn selects(&self, key: &Key, selection: Selection) -> bool {
        let is_long = self.distinct(key) > FAST;
        let is_of_selection = is_long == (selection == Selection::Long);
        is_updating() || is_of_selection && (self.always_runs(key) || self.is_in_sample(key))
    }

    /// Whether this search runs whole, whatever the sample. `first_levels.rs` covers all others.
    pub fn always_runs(&self, key: &Key) -> bool {
        let is_large = key.name.starts_with(LARGE);
        key.kind == "bug" || key.name == "default" || self.distinct(key) <= TINY && !is_large
    }

    /// Whether this search is in the sample, which tests also repeat in other ways.
    pub fn is_in_sample(&self, key: &Key) -> bool {
        let distinct = self.distinct(key);
        let (_, share) = SHARES.into_iter().find(|(most, _)| distinct <= *most).expect("a share");
        slow_test_sample::selects(&(&self.protocol, key), share)
    }

    /// Whether the line of a scope has the bounds that the scope has now.
    pub fn has_bounds_of(&self, scope: &ScopeInfo) -> bool {
        self.lines
            .get(&Key::scope(scope.name))
            .is_some_and(|cells| cells.contains(&bounds_cell(scope)))
    }

    /// Returns the number of distinct states that the golden counts have for a search, or 0 if they do not contain
    /// the search.
    pub fn distinct(&self, key: &Key) -> u64 {
        let distinct = self.lines.get(key).and_then(|cells| cells.get(DISTINCT));
        distinct.and_then(|cell| cell.replace(',', "").parse().ok()).unwrap_or_default()
    }

    fn write(&self, protocol: Protocol) {
        let scopes = protocol.scopes().into_iter().map(|scope| Key::scope(scope.name));
        let bugs = protocol.bugs().iter().map(|bug| Key::bug(bug.name));
        let text = [
            header(protocol.name()),
            self.table(&SCOPE, scopes.collect()),
            self.table(&BUG, bugs.collect()),
        ]
        .join("\n");
        let path = Self::path(&self.protocol);
        std::fs::write(&path, text).expect("the golden counts can be written");
    }

    /// Formats the lines with these keys as a table with aligned columns. Keys without a line are left out.
    fn table(&self, header: &[&str], keys: Vec<Key>) -> String {
        let mut rows = vec![header.iter().map(|cell| (*cell).to_owned()).collect::<Vec<_>>()];
        rows[0][0].insert_str(0, "# ");
        for key in keys {
            let Some(cells) = self.lines.get(&key) else { continue };
            let key = [key.kind, key.name].into_iter();
            rows.push(key.chain(cells.iter().cloned()).collect());
        }
        let width = |column: usize| {
            rows.iter().map(|row| row.get(column).map_or(0, String::len)).max().unwrap_or(0)
        };
        let widths: Vec<usize> = (0..header.len()).map(width).collect();
        let line = |row: &Vec<String>| {
            let cells = row.iter().zip(&widths).map(|(cell, width)| {
                // Right-aligned numbers show at a glance which one is larger.
                let is_number = cell.starts_with(|c: char| c.is_ascii_digit());
                match is_number && !cell.contains(' ') {
                    true => format!("{cell:>width$}"),
                    false => format!("{cell:<width$}"),
                }
            });
            cells.collect::<Vec<_>>().join(" | ").trim_end().to_owned() + "\n"
        };
        rows.iter().map(line).collect()
    }
}

fn header(protocol: &str) -> String {
    format!(
        "# Results of checking `{protocol}`: a line for each scope, and a line for each seeded bug.\n\
         # A changed number means that the model or an engine behaves differently than before.\n\
         # If the new numbers are right, run these two commands. The first updates the lines with up to {}\n\
         # distinct states, and the second updates the others:\n\
         #   UPDATE=1 cargo test --release --test models contract -- --include-ignored\n\
         #   UPDATE=1 cargo test --release --test models long -- --ignored --skip the_large\n\
         # To update the scope `large`, too, leave out `--skip the_large`. This takes some minutes more.\n",
        grouped(FAST)
    )
}

/// Whether the tests should rewrite the golden files instead of comparing results with them.
pub fn is_updating() -> bool {
    std::env::var_os("UPDATE").is_some_and(|value| value == "1")
}

/// Formats a number with commas between groups of three digits.
fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

fn bounds_cell(scope: &ScopeInfo) -> String {
    let bounds = scope.bounds.iter().filter(|(_, value)| value.number > 0);
    bounds.map(|(name, value)| format!("{name}={value}")).collect::<Vec<_>>().join(" ")
}

fn scope_cells(scope: &ScopeInfo, found: &CheckReport) -> Cells {
    let properties = found.report.properties.iter();
    let sometimes = properties
        .filter(|property| property.expectation == Expectation::Sometimes)
        .map(|property| (property.name, steps(found, property)));
    let reached = sometimes.map(|(name, steps)| match steps {
        Some(steps) => format!("{name}: {steps}"),
        None => format!("{name}: never"),
    });
    vec![
        grouped(found.report.distinct),
        grouped(found.report.generated),
        found.report.depth.to_string(),
        bounds_cell(scope),
        reached.collect::<Vec<_>>().join(", "),
    ]
}

fn bug_cells(scope: &str, found: &CheckReport) -> Cells {
    let mut violated = found.report.properties.iter().filter_map(|property| {
        let is_violated = property.verdict == PropertyVerdict::Violated;
        Some((property.name, steps(found, property).filter(|_| is_violated)?))
    });
    let first = violated.next();
    vec![
        grouped(found.report.distinct),
        first.map_or("-".to_owned(), |(_, steps)| steps.to_string()),
        scope.to_owned(),
        first.into_iter().chain(violated).map(|(name, _)| name).collect::<Vec<_>>().join(", "),
    ]
}

/// Compares the results of the selected searches with the golden counts, or rewrites the counts if `UPDATE=1`
/// is set.
pub fn check(selection: Selection) {
    compare(|protocol| count(protocol, selection));
}

/// Compares the results of all scopes named [`LARGE`] with the golden counts. These scopes are explored
/// completely, however many states they have.
pub fn check_large() {
    compare(|protocol| {
        let scopes = protocol.scopes().into_iter().filter(|scope| scope.name.starts_with(LARGE));
        let count = |scope: ScopeInfo| {
            let report = super::check(
                &*instance(protocol, scope.name, None, &[]),
                Engine::Quorate,
                2,
                u64::MAX,
            );
            assert_none(&protocol_contract::wrong_verdicts(protocol.name(), &report));
            (Key::scope(scope.name), scope_cells(&scope, &report))
        };
        scopes.map(count).collect()
    });
}

fn compare(count: impl Fn(Protocol) -> Vec<(Key, Cells)>) {
    let mut differences = Vec::new();
    for &protocol in models::PROTOCOLS {
        let mut golden = Golden::read(protocol.name());
        let found = count(protocol);
        if is_updating() {
            golden.lines.extend(found);
            golden.write(protocol);
            continue;
        }
        for (key, cells) in found {
            let expected = golden.lines.get(&key);
            if expected != Some(&cells) {
                let (name, expected) = (protocol.name(), expected.map(|cells| cells.join(" | ")));
                differences.push(format!(
                    "{name}: {} {}\n    golden: {}\n     found: {}",
                    key.kind,
                    key.name,
                    expected.as_deref().unwrap_or("(no line)"),
                    cells.join(" | ")
                ));
            }
        }
    }
    assert!(
        differences.is_empty(),
        "these counts differ from the golden ones; tests/golden/*.txt say how to update them:\n{}",
        differences.join("\n")
    );
}

/// Returns the results of a protocol's selected searches, except those that were cut by the selection's
/// limit.
fn count(protocol: Protocol, selection: Selection) -> Vec<(Key, Cells)> {
    let golden = Golden::read(protocol.name());
    let mut found = Vec::new();
    for scope in protocol.scopes() {
        let key = Key::scope(scope.name);
        if scope.name.starts_with(LARGE) || !golden.selects(&key, selection) {
            continue;
        }
        let report = explored(protocol, scope.name, None, selection);
        if report.report.complete {
            found.push((key, scope_cells(&scope, &report)));
        }
    }
    let bugs = protocol.bugs().iter();
    for bug in bugs.filter(|bug| golden.selects(&Key::bug(bug.name), selection)) {
        let report = explored(protocol, bug.scope, Some(bug.name), selection);
        if report.report.cut.is_none() {
            found.push((Key::bug(bug.name), bug_cells(bug.scope, &report)));
        }
    }
    found
}

/// Returns an error message for each golden file without a protocol, and for each line without a scope or
/// seeded bug. Such counts are left over from something that was removed or renamed.
pub fn obsolete_lines() -> Vec<String> {
    let mut obsolete_lines = Vec::new();
    let folder = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("golden");
    for entry in std::fs::read_dir(folder).expect("the folder of golden counts") {
        let path = entry.expect("an entry of that folder").path();
        let name = path.file_stem().and_then(|stem| stem.to_str()).unwrap_or_default().to_owned();
        let Some(protocol) = models::PROTOCOLS.iter().find(|protocol| protocol.name() == name)
        else {
            obsolete_lines.push(format!("{name}: no such protocol"));
            continue;
        };
        let scopes = protocol.scopes().into_iter().map(|scope| Key::scope(scope.name));
        let bugs = protocol.bugs().iter().map(|bug| Key::bug(bug.name));
        let known: Vec<Key> = scopes.chain(bugs).collect();
        let lines = Golden::read(&name).lines.into_keys();
        let unknown = lines.filter(|key| !known.contains(key));
        obsolete_lines
            .extend(unknown.map(|key| format!("{name}: no such {} {}", key.kind, key.name)));
    }
    obsolete_lines
}
