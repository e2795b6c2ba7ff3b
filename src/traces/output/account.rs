//! The account of leaders and elections, for the terminal.

use conformance::Quote;
use diagnosis::{Account, Clue, Moment, Pattern};

use crate::shared::output::formatting::{BOLD, paragraph, width};

/// Number of the latest periods that the terminal shows. They fill about one screen, and the page has the rest.
const PERIODS: usize = 24;
/// The same for elections, each of which takes more lines.
const ELECTIONS: usize = 20;

/// Returns the text, and the lines that it cites. `check` is the command that checks the protocol's model.
pub fn text<'a>(account: &'a Account, check: &str) -> (String, Vec<&'a Clue>) {
    let zone = if account.clock == "utc" { " Times are in UTC." } else { "" };
    let mut rows = Rows {
        text: format!("\n  {BOLD}Leaders{BOLD:#}\n"),
        date: "",
        folder: folder(account),
        cited: Vec::new(),
    };
    let files = if rows.folder.is_empty() {
        String::new()
    } else {
        format!(" Files are in {}", rows.folder)
    };
    rows.text += &paragraph("    ", &format!("{}.{zone}{files}", account.summary), width());
    // Even a transfer leaves a moment without a leader.
    let periods = account.leaders.iter().filter(|period| {
        period.server.is_some() || period.until.is_none() || period.seconds >= Some(0.05)
    });
    for period in rows.latest(&Vec::from_iter(periods), PERIODS) {
        rows.add(&period.from, &period.sentence, &period.evidence);
    }
    if !account.elections.is_empty() {
        rows.text += &format!("\n  {BOLD}Elections{BOLD:#}\n");
    }
    for election in rows.latest(&account.elections, ELECTIONS) {
        rows.add(&election.from, &election.sentence, &election.evidence);
    }
    for (sentence, command) in account.patterns.iter().flat_map(|pattern| advice(pattern, check)) {
        rows.text += &format!("\n{}    {command}\n", paragraph("  ", &sentence, width()));
    }
    (rows.text, rows.cited)
}

/// Returns alarms or errors below a heading, or nothing.
pub(super) fn quotes(heading: &str, quotes: &[&Quote]) -> String {
    if quotes.is_empty() {
        return String::new();
    }
    let mut text = format!("\n  {BOLD}{heading}{BOLD:#}\n");
    for quote in quotes {
        let time = quote.time.as_ref().map(|time| format!("{time}: ")).unwrap_or_default();
        text += &paragraph("    - ", &format!("{time}{} ({})", quote.sentence, quote.at), width());
    }
    text.extend(quotes[0].advice.map(|advice| paragraph("    ", advice, width())));
    text
}

/// Returns sentences about a pattern, each with the command that shows it.
pub(super) fn advice(pattern: &Pattern, check: &str) -> Vec<(String, String)> {
    let command = format!("{check} --network {}", pattern.network);
    let Some((options, settings)) = pattern.remedy else {
        return vec![(
            format!("{}, for which we know no setting; repair the links:", pattern.sentence),
            command,
        )];
    };
    let cure = (
        format!("In this network, one leader lasts with {settings}:"),
        format!("{command} {options}"),
    );
    vec![(format!("{}:", pattern.sentence), command), cure]
}

/// Returns the directory of all files, which need not be repeated in every row.
fn folder(account: &Account) -> &str {
    let (mut folder, roles) =
        (&*account.end.at.file, account.lanes.iter().flat_map(|lane| &lane.roles));
    let clues = account.elections.iter().flat_map(|election| {
        election.evidence.iter().map(|clue| &clue.moment).chain([&election.from])
    });
    for moment in
        roles.map(|role| &role.from).chain(clues).chain(account.leaders.iter().flat_map(|period| {
            period.evidence.iter().map(|clue| &clue.moment).chain([&period.from])
        }))
    {
        while !(folder.is_empty() || folder.ends_with('/') && moment.at.file.starts_with(folder)) {
            folder = folder.trim_end_matches('/').trim_end_matches(|c| c != '/');
        }
    }
    folder
}

/// The text so far, and what its rows need not repeat.
struct Rows<'a> {
    text: String,
    /// The date of the last row.
    date: &'a str,
    folder: &'a str,
    cited: Vec<&'a Clue>,
}

impl<'a> Rows<'a> {
    fn latest<'b, T>(&mut self, all: &'b [T], most: usize) -> &'b [T] {
        if all.len() > most {
            self.text += "    Earlier ones are in --format json and --report.\n";
        }
        &all[all.len().saturating_sub(most)..]
    }

    /// Adds a row, with the evidence that no earlier row has.
    fn add(&mut self, moment: &'a Moment, sentence: &str, evidence: &'a [Clue]) {
        let time = moment.time.as_deref().unwrap_or("*");
        let (date, time) = time.split_once(' ').unwrap_or(("", time));
        if std::mem::replace(&mut self.date, date) != date {
            self.text += &format!("    {date}\n");
        }
        let head = format!("    {time}  ");
        self.cite(&head, sentence, moment);
        for clue in evidence {
            if self.cited.iter().all(|known| known.moment.at != clue.moment.at) {
                self.cited.push(clue);
                self.cite(&format!("{}- ", " ".repeat(head.len())), &clue.sentence, &clue.moment);
            }
        }
    }

    fn cite(&mut self, head: &str, sentence: &str, Moment { at, .. }: &Moment) {
        let file = at.file.strip_prefix(self.folder).unwrap_or(&at.file);
        self.text += &paragraph(head, &format!("{sentence} ({file}:{})", at.line), width());
    }
}
