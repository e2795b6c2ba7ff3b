//! Files to which threads append blocks of bytes. Each block has a checksum, which is verified whenever the block is
//! read from disk.

use std::fs::{File, OpenOptions};
use std::io;
use std::path::PathBuf;
use std::sync::{Arc, PoisonError, RwLock};

use serde::{Deserialize, Serialize};
use zerocopy::{FromBytes, Immutable, IntoBytes};

use super::halt::Halt;

/// Position and checksum of a block.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(super) struct Block {
    offset: u64,
    pub(super) bytes: u64,
    checksum: u32,
}

/// Size up to which a file stays in memory, because reading its tiny blocks would take many system calls.
const SMALL: u64 = 1 << 16;

/// A file of blocks. The content stays in memory until it exceeds [`SMALL`].
pub(super) struct BlockFile {
    /// `None` if the content never goes to disk.
    path: Option<PathBuf>,
    content: RwLock<Content>,
}

/// The bytes of a block file, in memory, on disk or both.
#[derive(Default)]
struct Content {
    bytes: u64,
    /// All bytes, or none if they are only on disk.
    memory: Vec<u8>,
    file: Option<Arc<File>>,
}

impl BlockFile {
    /// Creates an empty file. Nothing is written to `path` before the content exceeds [`SMALL`] bytes or
    /// [`BlockFile::complete`] is called.
    pub(super) fn new(path: Option<PathBuf>) -> BlockFile {
        BlockFile { path, content: RwLock::default() }
    }

    /// Opens a complete file that consists of these blocks. Returns `None` if it is missing or has another length.
    pub(super) fn open(path: PathBuf, blocks: &[Block]) -> Option<BlockFile> {
        let (file, bytes) = (File::open(&path).ok()?, blocks.iter().map(|one| one.bytes).sum());
        if file.metadata().ok()?.len() != bytes {
            return None;
        }
        let content = Content { bytes, memory: Vec::new(), file: Some(Arc::new(file)) };
        Some(BlockFile { path: Some(path), content: RwLock::new(content) })
    }

    pub(super) fn append<T: IntoBytes + Immutable>(&self, items: &[T]) -> Result<Block, Halt> {
        let bytes = items.as_bytes();
        Ok(self.block(self.write(bytes)?, bytes))
    }

    /// Appends several blocks with one write. `bytes` has them end to end, and `sizes` their lengths.
    pub(super) fn append_all(
        &self,
        bytes: &[u8],
        sizes: impl Iterator<Item = usize>,
    ) -> Result<Vec<Block>, Halt> {
        let (offset, mut end) = (self.write(bytes)?, 0);
        let block = |size: usize| {
            let begin = end;
            end += size;
            self.block(offset + begin as u64, &bytes[begin..end])
        };
        Ok(sizes.map(block).collect())
    }

    fn block(&self, offset: u64, bytes: &[u8]) -> Block {
        let checksum =
            if self.path.is_some() && !bytes.is_empty() { crc32fast::hash(bytes) } else { 0 };
        Block { offset, bytes: bytes.len() as u64, checksum }
    }

    /// Appends bytes, and returns their offset.
    fn write(&self, bytes: &[u8]) -> Result<u64, Halt> {
        let mut content = self.content.write().unwrap_or_else(PoisonError::into_inner);
        let (offset, end) = (content.bytes, content.bytes + bytes.len() as u64);
        if content.file.is_none() && (self.path.is_none() || end <= SMALL) {
            content.memory.extend_from_slice(bytes);
            content.bytes = end;
            return Ok(offset);
        }
        let file = self.on_disk(&mut content)?;
        (content.memory, content.bytes) = (Vec::new(), end);
        drop(content);
        write_at(&file, bytes, offset).map(|()| offset).map_err(|error| self.failed(&error))
    }

    /// Returns the open file. If there is none yet, creates it with the bytes that are in memory.
    fn on_disk(&self, content: &mut Content) -> Result<Arc<File>, Halt> {
        if let Some(file) = &content.file {
            return Ok(Arc::clone(file));
        }
        let create = || {
            let path = self.path.as_ref().ok_or(io::ErrorKind::NotFound)?;
            let file =
                OpenOptions::new().read(true).write(true).create(true).truncate(true).open(path)?;
            write_at(&file, &content.memory, 0).map(|()| Arc::new(file))
        };
        let file = create().map_err(|error| self.failed(&error))?;
        Ok(Arc::clone(content.file.insert(file)))
    }

    /// Writes the content to disk if it is only in memory.
    pub(super) fn complete(&self) -> Result<(), Halt> {
        if self.path.is_some() {
            let mut content = self.content.write().unwrap_or_else(PoisonError::into_inner);
            self.on_disk(&mut content)?;
            if content.memory.len() as u64 == content.bytes {
                content.file = None;
            }
        }
        Ok(())
    }

    /// Frees the memory and the handle of a complete file. Each later read opens the file again.
    pub(super) fn close(&self) {
        if self.path.is_some() {
            let mut content = self.content.write().unwrap_or_else(PoisonError::into_inner);
            (content.memory, content.file) = (Vec::new(), None);
        }
    }

    /// Deletes the file from the disk, if it is there.
    pub(super) fn delete(&self) {
        // Ignores errors, because a file that stays only takes room until a later search overwrites it.
        let _ = self.path.as_ref().map(std::fs::remove_file);
    }

    /// Reads a block into the beginning of `buffer`, which grows if necessary, and returns that part of the buffer.
    pub(super) fn read<'b, T: FromBytes + IntoBytes + Copy>(
        &self,
        block: Block,
        buffer: &'b mut Vec<T>,
    ) -> Result<&'b mut [T], Halt> {
        let length = block.bytes as usize / size_of::<T>();
        if buffer.len() < length {
            buffer.resize(length, T::new_zeroed());
        }
        self.read_into(block, buffer[..length].as_mut_bytes())?;
        Ok(&mut buffer[..length])
    }

    /// Reads a block into `to`, which must have the length of the block.
    pub(super) fn read_into(&self, block: Block, to: &mut [u8]) -> Result<(), Halt> {
        if to.is_empty() {
            return Ok(());
        }
        let content = self.content.read().unwrap_or_else(PoisonError::into_inner);
        if let Some(bytes) =
            content.memory.get(block.offset as usize..).and_then(|b| b.get(..to.len()))
        {
            to.copy_from_slice(bytes);
            return Ok(());
        }
        let read = match (&content.file, &self.path) {
            (Some(file), _) => read_at(file, to, block.offset),
            (None, Some(path)) => {
                File::open(path).and_then(|file| read_at(&file, to, block.offset))
            }
            (None, None) => Err(io::ErrorKind::UnexpectedEof.into()),
        };
        let checked = read.and_then(|()| match crc32fast::hash(to) == block.checksum {
            true => Ok(()),
            false => Err(io::Error::other("the file has changed since it was written")),
        });
        checked.map_err(|error| self.failed(&error))
    }

    fn failed(&self, error: &io::Error) -> Halt {
        Halt::of_file(self.path.as_deref().unwrap_or("memory".as_ref()), error)
    }
}

#[cfg(unix)]
pub(super) fn read_at(file: &File, to: &mut [u8], offset: u64) -> io::Result<()> {
    std::os::unix::fs::FileExt::read_exact_at(file, to, offset)
}

#[cfg(unix)]
pub(super) fn write_at(file: &File, bytes: &[u8], offset: u64) -> io::Result<()> {
    std::os::unix::fs::FileExt::write_all_at(file, bytes, offset)
}

/// Locked while a thread moves the position of a file and uses it, on systems without reads at an offset.
#[cfg(not(unix))]
static SEEKING: std::sync::Mutex<()> = std::sync::Mutex::new(());

#[cfg(not(unix))]
pub(super) fn read_at(mut file: &File, to: &mut [u8], offset: u64) -> io::Result<()> {
    let _alone = SEEKING.lock();
    io::Seek::seek(&mut file, io::SeekFrom::Start(offset))?;
    io::Read::read_exact(&mut file, to)
}

#[cfg(not(unix))]
pub(super) fn write_at(mut file: &File, bytes: &[u8], offset: u64) -> io::Result<()> {
    let _alone = SEEKING.lock();
    io::Seek::seek(&mut file, io::SeekFrom::Start(offset))?;
    io::Write::write_all(&mut file, bytes)
}
