//! Puts the rotated files of each host together, and gives its sentences and troubles to its servers.

use std::collections::BTreeMap;

use base::pace::Pace;
use base::sort::SharedSort;

use super::authors;
use super::sources::{Log, Origin};
use crate::error::Error;
use crate::input::files::File;
use crate::input::rotation;
use crate::input::timestamps::{self, SECOND, Slack, Time};
use crate::lines::glossary::{Glossary, Id};
use crate::lines::observation::Observation;
use crate::lines::trouble::{Owner, Trouble, Troubles};

/// The lines of one server in one file, oldest first.
pub(super) struct Stream {
    pub group: Option<Id>,
    pub lines: Vec<Observation>,
    pub troubles: Troubles,
}

/// The lines of all hosts, after each has got its server.
#[derive(Default)]
pub(super) struct Hosts {
    pub streams: Vec<Stream>,
    /// Also has those of hosts without any sentence.
    pub troubles: Vec<Troubles>,
    pub notes: Vec<String>,
}

/// The lines in one log and its rotated files.
#[derive(Default)]
struct Host {
    /// For each consensus group, the sentences in each file.
    groups: BTreeMap<Option<Id>, Vec<Vec<Observation>>>,
    troubles: Vec<Trouble>,
}

pub(super) fn sort(
    mut logs: BTreeMap<Origin, Log>,
    glossary: &mut Glossary,
    files: &[&File],
    pace: &Pace<'_>,
) -> Result<Hosts, Error> {
    let mut dated = None;
    for source in logs.values_mut().flat_map(|log| log.groups.values_mut()) {
        authors::identify(&mut source.lines, glossary);
        dated = dated.or(Some(source.lines[0].time).filter(|time| timestamps::has_year(*time)));
    }
    let mut families = BTreeMap::<_, Host>::new();
    for ((file, prefix), log) in logs {
        let host =
            families.entry((rotation::family(&files[file as usize].name), prefix)).or_default();
        let mut troubles = log.troubles.finish();
        let mut time = dated.unwrap_or(0);
        for trouble in troubles.iter_mut().filter(|trouble| trouble.time != 0) {
            time =
                if dated.is_some() { timestamps::near(trouble.time, time) } else { trouble.time };
            trouble.time = time;
        }
        host.troubles.append(&mut troubles);
        for (group, mut source) in log.groups {
            settle(&mut source.lines, dated, glossary, pace);
            host.groups.entry(group).or_default().push(source.lines);
        }
        pace.check()?;
    }
    let mut hosts = Hosts::default();
    for ((family, prefix), host) in families {
        let name = prefix.unwrap_or_else(|| glossary.id(family));
        glossary.files.extend(prefix.is_none().then_some(name));
        if host.groups.values().flatten().any(|lines| is_ambiguous(lines)) {
            hosts.notes.push(format!("{family} mixes servers, and some lines do not name theirs, so the account may err; give a file for each"));
        }
        hosts.add(host, name, glossary, pace)?;
    }
    Ok(hosts)
}

fn is_ambiguous(lines: &[Observation]) -> bool {
    authors::is_interleaved(&authors::turns(lines))
        && lines.iter().any(|line| !line.is_signed && line.kind.role().is_some())
}

impl Hosts {
    /// `name` is for a server that no line names.
    fn add(
        &mut self,
        mut host: Host,
        name: Id,
        glossary: &Glossary,
        pace: &Pace<'_>,
    ) -> Result<(), Error> {
        host.find_owners(glossary);
        host.troubles.sort_cold_by_key(|trouble| trouble.time);
        let troubles = Troubles::from(host.troubles);
        for (group, mut sources) in host.groups {
            // Rotated files of one log have one author, whom some of them may not name.
            let author = authors::usual_author(&sources, glossary).unwrap_or(name);
            if !sources.iter().flatten().any(|line| line.is_signed) {
                // Another file may have the same server under another name.
                sources
                    .iter_mut()
                    .flatten()
                    .for_each(|line| line.is_guessed |= line.leader().is_some());
            }
            for lines in sources {
                let streams = authors::by_author(lines, author, pace)?.into_iter();
                self.streams.extend(streams.map(|lines| Stream {
                    group,
                    lines,
                    troubles: troubles.clone(),
                }));
            }
        }
        self.troubles.push(troubles);
        Ok(())
    }
}

impl Host {
    /// In a log of several servers, an unsigned trouble has an owner only amid the lines of one of them.
    fn find_owners(&mut self, glossary: &Glossary) {
        let has_several = |sources: &&Vec<Vec<Observation>>| {
            let mut signed = sources.iter().flatten().filter(|line| line.is_signed);
            signed.next().is_some_and(|first| signed.any(|other| other.author != first.author))
        };
        let shared = self.groups.values().find(has_several).filter(|_| !self.troubles.is_empty());
        let in_turns = shared
            .into_iter()
            .flatten()
            .filter(|lines| !authors::is_interleaved(&authors::turns(lines)));
        let mut signed = Vec::from_iter(in_turns.flatten().filter(|line| line.is_signed));
        signed.sort_cold_by_key(|line| line.place);
        for trouble in &mut self.troubles {
            trouble.owner = match trouble.owner {
                Owner::Server(server) => Owner::Server(glossary.usual(server)),
                Owner::Host if shared.is_some() => owner_amid(&signed, trouble),
                owner => owner,
            };
        }
    }
}

fn owner_amid(signed: &[&Observation], trouble: &Trouble) -> Owner {
    let (before, after) =
        signed.split_at(signed.partition_point(|line| line.place < trouble.place));
    let neighbours = before.last().into_iter().chain(after.first());
    let mut authors =
        neighbours.filter(|line| line.place.file == trouble.place.file).map(|line| line.author);
    let author = authors.next().filter(|first| authors.all(|other| other == *first));
    author.map_or(Owner::Unknown, Owner::Server)
}

/// Puts the oldest line first, and completes times and names. `dated` is a time with a year from any log.
fn settle(lines: &mut [Observation], dated: Option<Time>, glossary: &Glossary, pace: &Pace<'_>) {
    let trend = |key: fn(&Observation) -> Option<i64>| -> i64 {
        let keys = || pace.over(&*lines).filter_map(key);
        keys().zip(keys().skip(1)).map(|(one, next)| (next - one).signum()).sum()
    };
    let trends = [
        trend(|line| (line.time != 0).then_some(line.time / SECOND)),
        trend(|line| line.term.map(|term| term as i64)),
        trend(|line| (!line.has_whole_seconds()).then_some(line.time)),
    ];
    if trends < [0; 3] {
        lines.reverse();
        // What one line implies stays before it.
        lines.chunk_by_mut(|one, next| one.place == next.place).for_each(<[_]>::reverse);
        // The lines above, from which these have their fractions, were later ones.
        for line in lines.iter_mut().filter(|line| line.slack.is_coarse()) {
            line.time -= line.time % SECOND;
            line.slack = Slack::rest_of_second(line.time);
        }
    }
    let first = lines.iter().map(|line| line.time).find(|time| *time != 0).unwrap_or(0);
    let mut latest = timestamps::near(first, dated.unwrap_or(0));
    for line in pace.over(lines) {
        if line.time != 0 {
            line.time = timestamps::near(line.time, latest);
            line.follow(latest);
            latest = line.time;
        } else if latest != 0 {
            // A line that has lost its time could be of any run.
            *line = Observation { time: latest, slack: Slack::UNKNOWN, is_guessed: true, ..*line };
        }
        let usual = |name| glossary.usual(name);
        (line.author, line.peer) = (usual(line.author), line.peer.map(usual));
    }
}
