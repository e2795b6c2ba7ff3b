//! Keeps the lines of each server after they were read, in a compact form and mostly in a temporary file. The lines
//! can then be visited in any order of the servers, and many times, with little memory and without parsing them again.

use std::io::{self, Read, Seek, SeekFrom, Write};
use std::sync::{Mutex, PoisonError};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tempfile::SpooledTempFile;

use crate::cluster::servers::Server;

/// Number of bytes of one server that are written and read together. Larger blocks need fewer system calls, but each
/// pass keeps one for each server in memory.
const BLOCK: usize = 32 << 10;

/// Number of bytes up to which no temporary file is needed.
const IN_MEMORY: usize = 4 << 20;

/// The place of a line or record.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Place {
    /// Number of the file among those of the logs, from 0.
    pub file: u32,
    /// Number of the line or record in its file, from 1.
    pub line: u32,
}

/// The lines of all servers. They must be read with the type with which they were written: the `Line` of the protocol.
pub(crate) struct Spool {
    file: Mutex<SpooledTempFile>,
    length: u64,
    servers: Vec<Blocks>,
}

/// The lines of one server.
#[derive(Default)]
struct Blocks {
    /// Position and length of each block in the file.
    written: Vec<(u64, usize)>,
    /// The last block, which is not full yet.
    open: Vec<u8>,
}

impl Spool {
    pub(crate) fn new() -> Spool {
        let file = Mutex::new(SpooledTempFile::new(IN_MEMORY));
        Spool { file, length: 0, servers: Vec::new() }
    }

    pub(crate) fn push<L: Serialize>(
        &mut self,
        server: Server,
        place: Place,
        line: &L,
    ) -> io::Result<()> {
        let server = usize::from(server);
        if self.servers.len() <= server {
            self.servers.resize_with(server + 1, Blocks::default);
        }
        let Blocks { written, open } = &mut self.servers[server];
        postcard::to_extend(&(place, line), open).map_err(io::Error::other)?;
        if open.len() >= BLOCK {
            self.file.get_mut().unwrap_or_else(PoisonError::into_inner).write_all(open)?;
            written.push((self.length, open.len()));
            self.length += open.len() as u64;
            open.clear();
        }
        Ok(())
    }

    /// Returns a reader of the lines of a server, from the first one.
    pub(crate) fn cursor(&self, server: Server) -> Cursor<'_> {
        Cursor { spool: self, server: server.into(), next_block: 0, block: Vec::new(), position: 0 }
    }
}

/// A position in the lines of one server.
pub(crate) struct Cursor<'a> {
    spool: &'a Spool,
    server: usize,
    next_block: usize,
    block: Vec<u8>,
    position: usize,
}

impl Cursor<'_> {
    pub(crate) fn next<L: DeserializeOwned>(&mut self) -> io::Result<Option<(Place, L)>> {
        if self.position == self.block.len() && !self.load()? {
            return Ok(None);
        }
        let (line, rest) =
            postcard::take_from_bytes(&self.block[self.position..]).map_err(io::Error::other)?;
        self.position = self.block.len() - rest.len();
        Ok(Some(line))
    }

    /// Loads the next block. Returns false if there is none.
    fn load(&mut self) -> io::Result<bool> {
        let Some(Blocks { written, open }) = self.spool.servers.get(self.server) else {
            return Ok(false);
        };
        match written.get(self.next_block) {
            Some(&(start, length)) => {
                let mut file = self.spool.file.lock().unwrap_or_else(PoisonError::into_inner);
                self.block.resize(length, 0);
                file.seek(SeekFrom::Start(start))?;
                file.read_exact(&mut self.block)?;
            }
            None if self.next_block == written.len() => self.block.clone_from(open),
            None => return Ok(false),
        }
        self.next_block += 1;
        self.position = 0;
        Ok(!self.block.is_empty())
    }
}
