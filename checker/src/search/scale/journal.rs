//! Journal of a checkpoint: a list of records that only grows.
//!
//! A record counts only if its checksum is right, so appending it is one atomic step. Later records cannot be
//! understood without the earlier ones. The journal is therefore written twice, and a record that is damaged in one
//! copy is taken from the other.

use std::fs::{File, OpenOptions};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread::JoinHandle;

use super::block_file::{read_at, write_at};
use super::halt::Halt;

pub(super) const COPIES: [&str; 2] = ["quorate-journal-1", "quorate-journal-2"];

/// Number of bytes before the content of a record: eight for its length, and four for its checksum.
const HEAD: usize = 12;

/// Both copies of a journal, and the position of the next record.
pub(super) struct Journal {
    copies: Vec<(PathBuf, File)>,
    end: u64,
    /// Checksum of the previous record. Each checksum continues the one before, so records of different journals
    /// never fit together.
    checksum: u32,
    /// Copies that have lacked the last record that was read. A killed process leaves such copies, too.
    lagging: Vec<PathBuf>,
    /// Copies that have lacked an earlier record, or had a wrong one.
    pub(super) damaged: Vec<PathBuf>,
}

impl Journal {
    /// Opens the journal in a directory before its first record. Creates the directory and the files if necessary.
    pub(super) fn open(directory: &Path) -> Result<Journal, Halt> {
        std::fs::create_dir_all(directory).map_err(|error| Halt::of_file(directory, &error))?;
        let open = |name: &str| {
            let (path, mut options) = (directory.join(name), OpenOptions::new());
            let file = options.read(true).write(true).create(true).truncate(false).open(&path);
            Ok((path.clone(), file.map_err(|error| Halt::of_file(&path, &error))?))
        };
        let copies = COPIES.into_iter().map(open).collect::<Result<_, Halt>>()?;
        Ok(Journal { copies, end: 0, checksum: 0, lagging: Vec::new(), damaged: Vec::new() })
    }

    /// Returns the content of the next record, and repairs a copy that lacks the record. At the end, removes what
    /// follows the last valid record, and returns `None`.
    pub(super) fn read(&mut self) -> Result<Option<Vec<u8>>, Halt> {
        let found: Vec<_> = self.copies.iter().map(|(_, file)| self.record_in(file)).collect();
        let valid = found.iter().flatten().find(|record| self.is_valid(record));
        for ((path, file), own) in self.copies.iter().zip(&found) {
            let repaired = match valid {
                Some(record) if own.as_ref() == Some(record) => continue,
                Some(record) => write_at(file, record, self.end),
                None => file.set_len(self.end),
            };
            repaired.map_err(|error| Halt::of_file(path, &error))?;
            let has_gap = valid.is_some() && self.lagging.contains(path);
            if (own.is_some() || has_gap) && !self.damaged.contains(path) {
                self.damaged.push(path.clone());
            }
            self.lagging.push(path.clone());
        }
        Ok(valid.map(|record| {
            self.pass(record);
            record[HEAD..].to_vec()
        }))
    }

    /// Returns the next record of a copy with its head, or `None` if the copy ends within the record.
    fn record_in(&self, file: &File) -> Option<Vec<u8>> {
        let mut length = [0; 8];
        read_at(file, &mut length, self.end).ok()?;
        let length = u64::from_le_bytes(length).checked_add(HEAD as u64)?;
        if length > file.metadata().ok()?.len() - self.end {
            return None;
        }
        let mut record = vec![0; length as usize];
        read_at(file, &mut record, self.end).ok().map(|()| record)
    }

    /// Returns the head of the next record if it has this content.
    fn head(&self, content: &[u8]) -> Vec<u8> {
        let length = (content.len() as u64).to_le_bytes();
        let mut checksum = crc32fast::Hasher::new_with_initial(self.checksum);
        checksum.update(&length);
        checksum.update(content);
        [&length[..], &checksum.finalize().to_le_bytes()].concat()
    }

    fn is_valid(&self, record: &[u8]) -> bool {
        self.head(&record[HEAD..]) == record[..HEAD]
    }

    /// Moves behind a valid record.
    fn pass(&mut self, record: &[u8]) {
        self.end += record.len() as u64;
        self.checksum =
            u32::from_le_bytes(*record[8..].first_chunk().expect("a record has a head"));
    }

    /// Appends records, after the files that they describe have reached the disk.
    fn append(&mut self, entries: &[Entry]) -> Result<(), Halt> {
        let files = entries.iter().flat_map(|entry| &entry.files);
        let mut directories = Vec::new();
        for path in files.chain(self.copies.iter().map(|(path, _)| path).filter(|_| self.end == 0))
        {
            let file = OpenOptions::new().write(true).open(path);
            file.and_then(|file| file.sync_data()).map_err(|error| Halt::of_file(path, &error))?;
            directories.extend(path.parent().filter(|parent| !directories.contains(parent)));
        }
        for directory in directories {
            // Ignores errors, because some systems cannot synchronise a directory. A file whose name gets lost counts
            // as damaged, and its level is explored again.
            let _ = File::open(directory).and_then(|directory| directory.sync_all());
        }
        let (begin, mut records) = (self.end, Vec::new());
        for entry in entries {
            let record = [&self.head(&entry.content), &entry.content[..]].concat();
            self.pass(&record);
            records.extend(record);
        }
        let on_each = |call: &dyn Fn(&File) -> io::Result<()>| {
            self.copies.iter().try_for_each(|(path, file)| {
                call(file).map_err(|error| Halt::of_file(path, &error))
            })
        };
        on_each(&|file| write_at(file, &records, begin))?;
        on_each(&File::sync_data)
    }

    /// Starts a thread that appends records, so that the search need not wait for the disk. All records must have
    /// been read.
    pub(super) fn into_writer(mut self) -> Result<Writer, Halt> {
        let path = self.copies[0].0.clone();
        let (entries, waiting): (_, Receiver<Entry>) = channel();
        let write = move || {
            while let Ok(first) = waiting.recv() {
                self.append(&Vec::from_iter([first].into_iter().chain(waiting.try_iter())))?;
            }
            Ok(())
        };
        let thread = std::thread::Builder::new().spawn(write);
        let thread = thread.map_err(|error: io::Error| Halt::of_file(&path, &error))?;
        Ok(Writer { entries: Some(entries), thread: Some(thread) })
    }
}

/// Content of a record, and the files that must be on the disk before it.
struct Entry {
    content: Vec<u8>,
    files: Vec<PathBuf>,
}

/// Appends records to a journal in the background. After an error, no further record is written.
pub(super) struct Writer {
    entries: Option<Sender<Entry>>,
    thread: Option<JoinHandle<Result<(), Halt>>>,
}

impl Writer {
    /// Has a record appended as soon as `files` are on the disk. Returns the error of an earlier record.
    pub(super) fn append(&mut self, content: Vec<u8>, files: Vec<PathBuf>) -> Result<(), Halt> {
        match self.entries.as_ref().map(|entries| entries.send(Entry { content, files })) {
            Some(Ok(())) => Ok(()),
            _ => self.finish(),
        }
    }

    /// Waits until all records are on the disk.
    pub(super) fn finish(&mut self) -> Result<(), Halt> {
        self.entries = None;
        let joined = self.thread.take().map(JoinHandle::join);
        joined.map_or(Ok(()), |joined| {
            joined.unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        })
    }
}

impl Drop for Writer {
    fn drop(&mut self) {
        // Ignores the error, because a writer is dropped unfinished only when the search already has one.
        let _ = self.finish();
    }
}
