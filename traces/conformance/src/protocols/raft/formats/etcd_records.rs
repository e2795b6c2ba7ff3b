//! The files of etcd's write-ahead log: frames with checksums, and the records in them.

use std::io::Read;

use super::protobuf::Fields;
use crate::error::Error;
use crate::input::files::File;
use crate::logs::GREATEST_NUMBER;

/// Greatest length of a record in bytes. It is far above etcd's limit on requests, so a greater length means damage.
const LONGEST: u64 = 256 << 20;

/// Size of a sector of a disk, which is written as a whole or not at all.
const SECTOR: usize = 512;

/// A record of a write-ahead log.
pub(super) enum Record<'a> {
    /// The ID of the member that has written the file.
    Member {
        id: u64,
        cluster: u64,
    },
    Entry {
        term: u64,
        index: u64,
        kind: u64,
        data: &'a [u8],
    },
    HardState {
        term: u64,
        vote: u64,
        commit: u64,
    },
    Snapshot {
        index: u64,
        term: u64,
        /// Empty before etcd 3.5.
        voters: Vec<u64>,
    },
    Other,
}

/// The records of one file.
pub(super) struct Records<'a> {
    name: &'a str,
    reader: Box<dyn Read>,
    frame: Vec<u8>,
    /// Checksum of all data so far.
    pub checksum: u32,
    /// Position of the next byte in the file.
    offset: usize,
    /// Number of the record that was returned last, from 1.
    pub number: u32,
    /// Whether the file ends in the middle of a record, as after a crash.
    pub is_torn: bool,
}

/// Returns whether bytes begin as a file of the log does: with a short frame whose record continues the checksum.
pub(super) fn recognises(bytes: &[u8], _: &str) -> bool {
    matches!(bytes, [4..=16, 0, 0, 0, 0, 0, 0, 0 | 0x80..=0x87, 0x08, 0x04, 0x10, ..])
}

impl<'a> Records<'a> {
    pub(super) fn of(file: &'a File) -> Result<Records<'a>, Error> {
        let reader = file.bytes()?;
        Ok(Records {
            name: &file.name,
            reader,
            frame: Vec::new(),
            checksum: 0,
            offset: 0,
            number: 0,
            is_torn: false,
        })
    }

    /// Reads up to `length` bytes into the frame, and returns whether there were that many.
    fn fill(&mut self, length: u64) -> Result<bool, Error> {
        self.frame.clear();
        let read = (&mut self.reader).take(length).read_to_end(&mut self.frame);
        self.offset += self.frame.len();
        Ok(read.map_err(|error| Error::unreadable(self.name, &error))? as u64 == length)
    }

    /// Returns whether a power cut has kept a sector of the frame from the disk. etcd then cuts the log here.
    fn has_empty_sector(&self) -> bool {
        let first = SECTOR - (self.offset - self.frame.len()) % SECTOR;
        let (head, rest) = self.frame.split_at(first.min(self.frame.len()));
        [head].into_iter().chain(rest.chunks(SECTOR)).any(|part| part.iter().all(|byte| *byte == 0))
    }

    pub(super) fn next(&mut self) -> Result<Option<Record<'_>>, Error> {
        self.fill(8)?;
        // etcd allocates each file in advance, so zeros follow the last record.
        let Some(header) = self
            .frame
            .first_chunk()
            .map(|bytes| u64::from_le_bytes(*bytes))
            .filter(|header| *header != 0)
        else {
            return Ok(None);
        };
        self.number += 1;
        let (length, padding) =
            (header & ((1 << 56) - 1), if header >> 63 == 1 { header >> 56 & 7 } else { 0 });
        let (name, number) = (self.name, self.number);
        let damaged =
            |what: &str| Error::at(name, number, format!("the record is damaged: {what}"));
        if length > LONGEST {
            return Err(damaged("its length is impossible"));
        }
        self.is_torn = !self.fill(length + padding)?;
        let [_, kind, checksum, data] =
            Fields(&self.frame[..self.frame.len().min(length as usize)]).by_tag();
        self.checksum = if kind.number == 4 {
            checksum.number as u32
        } else {
            crc32c::crc32c_append(self.checksum, data.bytes)
        };
        if self.is_torn || u64::from(self.checksum) != checksum.number || kind.number == 0 {
            // After an unfinished write, only zeros follow. Other damage has further records behind it.
            let mut rest = Vec::new();
            (&mut self.reader)
                .take(SECTOR as u64)
                .read_to_end(&mut rest)
                .map_err(|error| Error::unreadable(name, &error))?;
            self.is_torn |= self.frame.last() == Some(&0) && rest.iter().all(|byte| *byte == 0);
            self.is_torn |= self.has_empty_sector();
            return if self.is_torn { Ok(None) } else { Err(damaged("its checksum is wrong")) };
        }
        let [_, first, second, third, fourth] = Fields(data.bytes).by_tag();
        let (record, numbers) = match kind.number {
            1 => (Record::Member { id: first.number, cluster: second.number }, [0, 0]),
            2 => {
                let (term, index) = (second.number, third.number);
                (
                    Record::Entry { term, index, kind: first.number, data: fourth.bytes },
                    [term, index],
                )
            }
            3 => (
                Record::HardState { term: first.number, vote: second.number, commit: third.number },
                [first.number, third.number],
            ),
            5 => (
                Record::Snapshot {
                    index: first.number,
                    term: second.number,
                    voters: Fields(third.bytes).numbers(1),
                },
                [first.number, second.number],
            ),
            _ => (Record::Other, [0, 0]),
        };
        match numbers.into_iter().all(|number| number <= GREATEST_NUMBER) {
            true => Ok(Some(record)),
            false => Err(damaged("its term or index is impossible")),
        }
    }
}
