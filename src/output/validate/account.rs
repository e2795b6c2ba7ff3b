//! The account of leaders and elections, for the terminal.

use conformance::{Account, Moment, Pattern};

use crate::output::formatting::{BOLD, paragraph, width};

/// Numbers of the latest periods and elections that the terminal shows.
const PERIODS: usize = 24;
const ELECTIONS: usize = 20;

/// `check` is the command that checks the protocol's model.
pub(super) fn text(account: &Account, check: &str) -> String {
    let zone = if account.clock == "utc" { " Times are in UTC." } else { "" };
    let mut rows =
        Rows { text: format!("\n  {BOLD}Leaders{BOLD:#}\n"), date: "", folder: folder(account) };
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
        rows.add(&period.from, &period.sentence);
    }
    if !account.elections.is_empty() {
        rows.text += &format!("\n  {BOLD}Elections{BOLD:#}\n");
    }
    let elections = rows.latest(&account.elections, ELECTIONS);
    for election in elections {
        let indent = rows.add(&election.from, &election.sentence);
        for clue in &election.evidence {
            rows.cite(&format!("{:indent$}- ", ""), &clue.sentence, &clue.moment);
        }
    }
    if elections.iter().flat_map(|election| &election.evidence).any(|clue| clue.is_warning) {
        rows.text += "    The warnings came just before an election, and need not be its cause.\n";
    }
    for (sentence, command) in account.patterns.iter().flat_map(|pattern| advice(pattern, check)) {
        rows.text += &format!("\n{}    {command}\n", paragraph("  ", &sentence, width()));
    }
    rows.text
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
    for moment in roles
        .map(|role| &role.from)
        .chain(clues)
        .chain(account.leaders.iter().map(|period| &period.from))
    {
        while !(folder.is_empty() || folder.ends_with('/') && moment.at.file.starts_with(folder)) {
            folder = folder.trim_end_matches('/').trim_end_matches(|c| c != '/');
        }
    }
    folder
}

struct Rows<'a> {
    text: String,
    /// The date of the last row.
    date: &'a str,
    folder: &'a str,
}

impl<'a> Rows<'a> {
    fn latest<'b, T>(&mut self, all: &'b [T], most: usize) -> &'b [T] {
        if all.len() > most {
            self.text += "    Earlier ones are in --format json and --report.\n";
        }
        &all[all.len().saturating_sub(most)..]
    }

    /// Adds a row, and returns the column of its sentence.
    fn add(&mut self, moment: &'a Moment, sentence: &str) -> usize {
        let time = moment.time.as_deref().unwrap_or("*");
        let (date, time) = time.split_once(' ').unwrap_or(("", time));
        if std::mem::replace(&mut self.date, date) != date {
            self.text += &format!("    {date}\n");
        }
        let head = format!("    {time}  ");
        self.cite(&head, sentence, moment);
        head.len()
    }

    fn cite(&mut self, head: &str, sentence: &str, Moment { at, .. }: &Moment) {
        let file = at.file.strip_prefix(self.folder).unwrap_or(&at.file);
        self.text += &paragraph(head, &format!("{sentence} ({file}:{})", at.line), width());
    }
}
