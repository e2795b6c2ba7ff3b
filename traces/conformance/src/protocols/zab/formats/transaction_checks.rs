//! Compares the transaction logs of all servers, in the ways that need neither a quorum nor every file.

use std::collections::BTreeMap;

use super::super::line::Zxid;
use crate::cluster::digests::Digests;
use crate::lines::evidence::Contradiction;
use crate::lines::spool::Place;

const PRIMARY_ORDER: &str = "local primary order";

/// A record with the transaction before it in the history of its server.
#[derive(Clone, Copy)]
pub(super) struct Link<'a> {
    pub server: &'a str,
    pub place: Place,
    pub zxid: Zxid,
    pub before: Zxid,
    /// Whether both are in one file, so that no missing file can lie between them.
    pub is_adjacent: bool,
}

/// The results of comparing the transactions that were read so far.
#[derive(Default)]
pub(super) struct Checks<'a> {
    digests: Digests,
    /// Numbers of the records that are equal to an earlier one, and that differ from it.
    pub equal: u64,
    pub differing: u64,
    /// The first records of each epoch.
    openings: BTreeMap<Zxid, Vec<Link<'a>>>,
    first: Option<(Zxid, Contradiction)>,
}

impl<'a> Checks<'a> {
    pub(super) fn content(&mut self, server: &str, place: Place, zxid: Zxid, digest: u32) {
        let is_known = self.digests.knows(zxid.epoch, zxid.counter);
        if self.digests.agrees(zxid.epoch, zxid.counter, digest) {
            self.equal += u64::from(is_known);
            return;
        }
        self.differing += 1;
        let (label, reason) = (
            format!("stores {zxid}"),
            format!("an earlier line shows {zxid} with another content"),
        );
        let (server, invariant) = (server.to_owned(), "zxid unique and increasing");
        self.add(zxid, Contradiction { place, earlier: None, server, invariant, label, reason });
    }

    pub(super) fn link(&mut self, link: Link<'a>) {
        let expected = Zxid { counter: link.zxid.counter.saturating_sub(1), ..link.zxid };
        if expected.counter == 0 {
            self.openings.entry(link.zxid).or_default().push(link);
        } else if link.before != expected && link.is_adjacent {
            let earlier = Place { line: link.place.line - 1, ..link.place };
            self.broken(
                link,
                earlier,
                PRIMARY_ORDER,
                format!("in the history of the leader, this transaction follows {expected}"),
            );
        }
    }

    fn broken(&mut self, link: Link<'_>, earlier: Place, invariant: &'static str, reason: String) {
        let (label, server) = (
            format!("stores {} directly after {}", link.zxid, link.before),
            link.server.to_owned(),
        );
        self.add(
            link.zxid,
            Contradiction {
                place: link.place,
                earlier: Some(earlier),
                server,
                invariant,
                label,
                reason,
            },
        );
    }

    fn add(&mut self, zxid: Zxid, found: Contradiction) {
        if self.first.as_ref().is_none_or(|(first, _)| zxid < *first) {
            self.first = Some((zxid, found));
        }
    }

    /// Returns the contradiction with the lowest zxid.
    pub(super) fn finish(mut self) -> Option<Contradiction> {
        for links in std::mem::take(&mut self.openings).into_values() {
            let shortest =
                links.iter().filter(|link| link.is_adjacent).min_by_key(|link| link.before);
            let Some((short, long)) = shortest.zip(links.iter().max_by_key(|link| link.before))
            else {
                continue;
            };
            let support =
                |one: &Link<'_>| links.iter().filter(|link| link.before == one.before).count();
            let (odd, usual) =
                if support(short) < support(long) { (short, long) } else { (long, short) };
            if odd.before != usual.before {
                let reason = format!(
                    "in the history of {}, this transaction follows {}",
                    crate::subject(usual.server),
                    usual.before
                );
                self.broken(*odd, usual.place, "total order", reason);
            }
        }
        self.first.map(|(_, found)| found)
    }
}
