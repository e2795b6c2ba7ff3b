//! Checks the parts of a line that no step can change: its voters, and the terms and contents of its entries.

use super::goal::has_entry;
use super::kernel::State;
use super::line::{Entry, Envelope, Event, Line, Message, Role};
use super::run::{Path, Run, Stuck};
use super::survey::Shows;
use crate::cluster::log_tree::{Index, Log, Term};
use crate::cluster::servers::{Server, Servers};

impl Run<'_> {
    /// Checks the voters and the entries of a line, and removes the states with which the voters disagree.
    pub(super) fn check(
        &mut self,
        me: Server,
        line: &Line,
        found: &mut Vec<Path>,
    ) -> Result<(), Stuck> {
        if found.is_empty() {
            return Err(Stuck::NoSteps);
        }
        if let Some(voters) = line
            .seen
            .voters
            // The voters of a snapshot are those of an earlier entry.
            .filter(|_| self.survey.shows != Shows::Disks)
            .filter(|voters| *voters != self.survey.voters || !self.survey.changes.is_empty())
        {
            found.retain(|path| self.has_voters(&path.state, voters, line.seen.commit));
        }
        let first = found.first().ok_or(Stuck::OtherVoters)?;
        let (log, before) = match (line.event, line.envelope()) {
            (Event::Propose, _) => return Ok(()),
            (_, None) => (first.state.log, None),
            (
                event,
                Some(&Envelope {
                    peer,
                    message: Message::Append { term, prev, .. },
                    prev_term,
                    ..
                }),
            ) => {
                let leader = if matches!(event, Event::Send(_)) { me } else { peer };
                let led =
                    self.network.leaders.get(&(term, leader)).map_or(Log::default(), |led| led.log);
                let is_leading =
                    leader == me && (first.state.role, first.state.term) == (Role::Leader, term);
                let before = Entry { index: prev, term: prev_term, ..Entry::default() };
                (if is_leading { first.state.log } else { led }, Some(before))
            }
            (_, Some(_)) => return Ok(()),
        };
        // A flawed step can give the same term and index to two entries.
        let has_flaws = self.suspect.is_some() && first.flaws.and(self.flaws()).steps > 0;
        for entry in before.iter().chain(&line.entries) {
            let is_believed = self.kernel.belief.entries_term == Term::MAX
                || entry.term.is_some_and(|term| {
                    term <= self.kernel.belief.entries_term
                        && entry.index <= self.kernel.belief.last
                });
            if !is_believed && !has_entry(&self.kernel.tree, log, entry.index, entry.term) {
                return Err(Stuck::OtherTerm(entry.index));
            }
            let made = self.kernel.tree.at(log, entry.index).filter(|entry| entry.leader.is_some());
            let Some(term) = entry.term.or(made.map(|made| made.term)).filter(|_| !has_flaws)
            else {
                continue;
            };
            let is_same_change = entry.change.is_none_or(|change| {
                self.survey.changes.get(&(term, entry.index)) == Some(&change)
            });
            if !is_same_change
                || entry
                    .digest
                    .is_some_and(|digest| !self.digests.agrees(term, entry.index, digest))
            {
                return Err(Stuck::OtherContent(entry.index));
            }
        }
        Ok(())
    }

    /// Returns whether the voters that a line reports are a configuration in the log. A follower may report an old
    /// one, or a part of the first one, because it applies its log from the beginning after a start.
    fn has_voters(&self, state: &State, voters: Servers, commit: Option<Index>) -> bool {
        let (tree, mut log) = (&self.kernel.tree, state.log);
        if self.kernel.belief.entries_term == Term::MAX || state.term <= self.kernel.belief.term {
            return true;
        }
        for age in 0.. {
            let facts = &tree.branch(log).facts;
            let is_in_effect = !self.kernel.configures_when_applied()
                || commit.is_none()
                || facts.since <= state.knew;
            if facts.members.voters == voters && is_in_effect {
                return age < 2 || state.role == Role::Follower;
            }
            if facts.since == 0 {
                break;
            }
            log = tree.prefix(log, facts.since - 1);
        }
        // A server that joins may be told the members before its log has them, and has no say until then.
        state.role == Role::Follower
            && (voters.except(self.survey.voters).is_empty() || state.log.last == 0)
    }
}
