//! Reads ZooKeeper's transaction logs, the files `version-2/log.*`. They show the history that each server has stored.
//! A server that gets a snapshot from its leader goes on in its log after a gap, so the names of the snapshots beside
//! the log are needed, too.

use std::collections::BTreeMap;
use std::io::Read;
use std::path::Path;

use base::sort::SharedSort;

use super::super::line::{Event, Line, Seen, Zxid};
use crate::digests::digest;
use crate::error::Error;
use crate::files::File;
use crate::logs::Logs;
use crate::servers::Server;
use crate::spool::Place;

/// Length of the header of a file in bytes.
const FILE_HEADER: usize = 16;

/// Greatest length of a transaction in bytes.
const LONGEST: u32 = 256 << 20;

/// Greatest ID up to which the IDs of an ensemble are taken to have no gaps.
const USUAL_SERVERS: usize = 7;

/// The byte after each transaction.
const END: u8 = b'B';

pub(super) fn recognises(bytes: &[u8], _: &str) -> bool {
    bytes.starts_with(b"ZKLG")
}

/// Returns the identifier in the name of a file such as `log.100000001`.
fn zxid_in_name(path: &Path, kind: &str) -> Option<Zxid> {
    let digits = path.file_name()?.to_str()?.strip_prefix(kind)?.split('.').next()?;
    u64::from_str_radix(digits, 16).ok().map(Zxid::of)
}

pub(super) fn read(files: &[&File], logs: &mut Logs<'_, Line>) -> Result<(), Error> {
    let mut folders: BTreeMap<&Path, Vec<&File>> = BTreeMap::new();
    files.iter().for_each(|file| {
        folders.entry(file.path.parent().unwrap_or(Path::new(""))).or_default().push(file)
    });
    for (folder, mut files) in folders {
        let id = std::fs::read_to_string(folder.join("../myid")).map(|id| id.trim().to_owned());
        let server = logs
            .names
            .server(&id.unwrap_or_else(|_| folder.display().to_string()))
            .map_err(Error::Logs)?;
        let beside = std::fs::read_dir(folder.join(".")).into_iter().flatten().flatten();
        let mut snapshots: Vec<_> =
            beside.filter_map(|entry| zxid_in_name(&entry.path(), "snapshot.")).collect();
        snapshots.sort_unstable();
        files.sort_cold_by_key(|file| zxid_in_name(&file.path, "log."));
        let mut history = History { server, snapshots, last: None };
        files.into_iter().try_for_each(|file| history.read(file, logs))?;
    }
    // The logs do not say how many servers there are. An ensemble has at least three, usually with the IDs from 1 on.
    let ids =
        logs.names.all().iter().map(|server| logs.names.of(server).parse().unwrap_or(usize::MAX));
    let highest = ids.max().filter(|highest| *highest <= USUAL_SERVERS);
    for id in 1..=highest.unwrap_or(0).max(3) {
        if highest.is_some() || logs.names.all().len() < 3 {
            logs.names.server(&id.to_string()).map_err(Error::Logs)?;
        }
    }
    Ok(())
}

/// The files of one server.
struct History {
    server: Server,
    /// The identifiers of its snapshots, in ascending order.
    snapshots: Vec<Zxid>,
    /// The last transaction that was read.
    last: Option<Zxid>,
}

impl History {
    fn read(&mut self, file: &File, logs: &mut Logs<'_, Line>) -> Result<(), Error> {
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
            let word = |at: usize| {
                u32::from_be_bytes([bytes[at], bytes[at + 1], bytes[at + 2], bytes[at + 3]])
            };
            let (checksum, length) = (word(4), word(8));
            let damaged = |what: &str| {
                Error::at(&file.name, place.line, format!("the record is damaged: {what}"))
            };
            if length > LONGEST {
                return Err(damaged("its length is impossible"));
            }
            if !fill(&mut bytes, length as usize + 1)? || bytes.last() == Some(&0) {
                logs.note(format!(
                    "{}: the last record is unfinished, and was left out",
                    file.name
                ));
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
            self.add(Zxid::of(u64::from_be_bytes(*zxid)), digest(&bytes), (logs, place))?;
        }
        Ok(())
    }

    fn add(
        &mut self,
        zxid: Zxid,
        digest: u32,
        (logs, place): (&mut Logs<'_, Line>, Place),
    ) -> Result<(), Error> {
        let mut before = self.last.replace(zxid);
        // ZooKeeper may log a transaction again that it gets again from a new leader.
        let is_repeated = before.is_some_and(|before| zxid <= before);
        let snapshot = self
            .snapshots
            .iter()
            .rfind(|snapshot| **snapshot < zxid && Some(**snapshot) > before)
            .copied();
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
