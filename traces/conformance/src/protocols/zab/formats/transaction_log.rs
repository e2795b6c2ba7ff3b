//! Reads ZooKeeper's transaction logs, the files `version-2/log.*`. They show the history that each server has stored.
//! A server that gets a snapshot from its leader goes on in its log after a gap, so the names of the snapshots beside
//! the log are needed, too.

use std::io::Read;
use std::path::Path;

use base::pace::Pace;

use super::super::line::{Event, Line, Seen, Zxid};
use super::super::observations::STANDALONE;
use super::data_folders::{self, Folder};
use super::transaction_checks::{Checks, Link};
use crate::cluster::digests::digest;
use crate::cluster::servers::Server;
use crate::error::Error;
use crate::input::copies;
use crate::input::files::File;
use crate::lines::evidence::Gaps;
use crate::lines::spool::Place;
use crate::logs::Logs;

/// Length of the header of a file in bytes.
const FILE_HEADER: usize = 16;

/// Greatest length of a transaction in bytes. It is far above the usual `jute.maxbuffer`, so a greater length means
/// damage.
const LONGEST: u32 = 256 << 20;

/// Length of the header of a transaction, which ends with its type.
const HEADER: usize = 32;
/// Types of transactions, from ZooKeeper's `OpCode`.
const MULTI: u32 = 14;
const RECONFIG: u32 = 16;
const ERROR: u32 = u32::MAX;

/// The byte after each transaction.
const END: u8 = b'B';

pub(super) fn recognises(bytes: &[u8], _: &str) -> bool {
    bytes.starts_with(b"ZKLG")
}

pub(super) fn read(files: &[&File], logs: &mut Logs<'_>) -> Result<(), Error> {
    let pace = &Pace::new(logs.stop);
    let ensembles = copies::separate(
        data_folders::find(files, pace),
        |folder| Path::new(&folder.files[0].name),
        |one, other| one.id == other.id,
    );
    pace.check()?;
    for (label, is_certain, folders) in ensembles {
        logs.begin_cluster(label);
        logs.gaps = if is_certain { Gaps::Lines } else { Gaps::Origin };
        ensemble(&folders, logs)?;
    }
    Ok(())
}

fn ensemble(folders: &[Folder<'_>], logs: &mut Logs<'_>) -> Result<(), Error> {
    let (mut checks, mut epoch) = (Checks::default(), 0);
    for folder in folders {
        let server = logs.names.server(&folder.id).map_err(Error::Logs)?;
        let (equal, differing) = (checks.equal, checks.differing);
        let mut history = History { server, folder, checks: &mut checks, last: None };
        folder.files.iter().try_for_each(|file| history.read(file, logs))?;
        epoch = epoch.max(history.last.map_or(0, |last| last.epoch));
        if checks.equal == equal && checks.differing > differing + 1 {
            let problem = "shares zxids with other logs, but no transaction; give the logs of each ensemble separately";
            return Err(Error::at(&folder.files[0].name, 0, problem));
        }
    }
    if epoch == 0 && !logs.logged().is_empty() {
        logs.obstacle = Some(STANDALONE.to_owned());
    }
    logs.is_compared = folders.len() > 1 && checks.equal > 0;
    logs.contradiction = checks.finish();
    // The logs do not say how many servers there are, but an ensemble has at least three.
    for id in 1..=3 {
        if logs.names.all().len() < 3 && epoch > 0 {
            logs.names.server(&id.to_string()).map_err(Error::Logs)?;
        }
    }
    Ok(())
}

fn word(bytes: &[u8], at: usize) -> Option<u32> {
    Some(u32::from_be_bytes(*bytes.get(at..)?.first_chunk()?))
}

/// Returns the part of a transaction that is equal on all servers. A leader that applies a failed `multi` rewrites its
/// steps, and sends it in this form to observers and to servers that catch up.
fn content(bytes: &[u8]) -> &[u8] {
    let steps = std::iter::successors(Some(HEADER + 4), |at| {
        Some(at + 8 + word(bytes, at + 4)?.min(LONGEST) as usize)
    });
    let count = word(bytes, HEADER).filter(|_| word(bytes, HEADER - 4) == Some(MULTI)).unwrap_or(0);
    let has_failed = steps.take(count as usize).any(|at| word(bytes, at) == Some(ERROR));
    if has_failed { &bytes[..HEADER + 4] } else { bytes }
}

/// Returns whether a server that has `before` would have got everything up to `zxid` as transactions, and logged them.
/// A leader keeps at least its last 500. Only versions that end a transaction with a digest are known to log them.
fn needs_no_snapshot(before: Zxid, zxid: Zxid, bytes: &[u8]) -> bool {
    let has_digest = word(bytes, bytes.len().saturating_sub(12)) == Some(2);
    has_digest && before.epoch == zxid.epoch && zxid.counter - before.counter < 500
}

/// The transactions of one server.
struct History<'a, 'b> {
    server: Server,
    folder: &'a Folder<'a>,
    checks: &'b mut Checks<'a>,
    /// The last transaction that was read.
    last: Option<Zxid>,
}

impl History<'_, '_> {
    fn read(&mut self, file: &File, logs: &mut Logs<'_>) -> Result<(), Error> {
        let (mut reader, mut place, mut bytes) = (file.bytes()?, logs.begin(file), Vec::new());
        let mut fill = |bytes: &mut Vec<u8>, length: usize| {
            bytes.clear();
            let read = (&mut reader).take(length as u64).read_to_end(bytes);
            read.map(|read| read == length).map_err(|error| Error::unreadable(&file.name, &error))
        };
        fill(&mut bytes, FILE_HEADER)?;
        // Each record has a checksum and a length. ZooKeeper allocates each file in advance, so zeros follow the last one.
        while fill(&mut bytes, 12)? && bytes[8..] != [0; 4] {
            place.line += 1;
            let [checksum, length] = [4, 8].map(|at| word(&bytes, at).unwrap_or(0));
            let damaged = |what: &str| {
                Error::at(&file.name, place.line, format!("the record is damaged: {what}"))
            };
            if length > LONGEST {
                return Err(damaged("its length is impossible"));
            }
            if !fill(&mut bytes, length as usize + 1)? || bytes.last() == Some(&0) {
                if !file.cut.is_found() {
                    logs.note_missing(format!(
                        "{}: the last record is unfinished, and was left out",
                        file.name
                    ));
                }
                break;
            }
            if bytes.pop() != Some(END) || adler2::adler32_slice(&bytes) != checksum {
                return Err(damaged("its checksum is wrong"));
            }
            // The header of a transaction has the session, the client's number, and then the zxid.
            let zxid = bytes
                .get(12..)
                .and_then(|rest| rest.first_chunk())
                .ok_or_else(|| damaged("it has no zxid"))?;
            file.cut.lies_after(place.line);
            self.add(Zxid::of(u64::from_be_bytes(*zxid)), &bytes, (logs, place))?;
            if word(&bytes, HEADER - 4) == Some(RECONFIG) {
                logs.push(self.server, place, &Line::new(Event::Reconfigured, Seen::default()))?;
            }
        }
        Ok(())
    }

    fn add(
        &mut self,
        zxid: Zxid,
        bytes: &[u8],
        (logs, place): (&mut Logs<'_>, Place),
    ) -> Result<(), Error> {
        let (mut before, digest) = (self.last.replace(zxid), digest(content(bytes)));
        // ZooKeeper may log a transaction again that it gets again from a new leader.
        let is_repeated = before.is_some_and(|before| zxid <= before);
        let Folder { id, snapshots, .. } = self.folder;
        let earlier = &snapshots[..snapshots.partition_point(|snapshot| *snapshot < zxid)];
        let snapshot = earlier.last().copied().filter(|snapshot| Some(*snapshot) > before);
        self.checks.content(id, place, zxid, digest);
        // A snapshot that explains a gap may have been deleted, or not have been given.
        let has_all_snapshots = logs.is_complete && !earlier.is_empty();
        if let Some(before) = before.filter(|before| {
            !is_repeated
                && snapshot.is_none()
                && (has_all_snapshots || needs_no_snapshot(*before, zxid, bytes))
        }) {
            self.checks.link(Link { server: id, place, zxid, before, is_adjacent: place.line > 1 });
        }
        match (snapshot, before) {
            (Some(snapshot), None) if snapshot == Zxid::default() => before = Some(snapshot),
            (Some(snapshot), _) => {
                logs.push(
                    self.server,
                    place,
                    &Line::new(Event::Snapshot(snapshot), Seen::default()),
                )?;
                before = None;
            }
            (None, None) if (zxid.epoch, zxid.counter) == (1, 1) => before = Some(Zxid::default()),
            (None, _) => {}
        }
        let seen = Seen { last: Some(zxid), ..Seen::default() };
        let line =
            if is_repeated { Line::default() } else { Line::new(Event::Stored(before), seen) };
        self.last = self.last.max(before);
        logs.push(self.server, place, &Line { digests: vec![(zxid, digest)], ..line })
    }
}
