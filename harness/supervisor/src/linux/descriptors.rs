//! The supervisor's duplicates of descriptors, by which it sees whether a call would block.

use std::cell::{Cell, OnceCell};
use std::fs::File;
use std::io;
use std::os::fd::{AsRawFd, OwnedFd};
use std::os::unix::fs::{FileTypeExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use nix::errno::Errno;
use nix::fcntl::{FcntlArg, OFlag, fcntl, readlinkat};
use nix::sys::socket::{
    AddressFamily, SockType, SockaddrLike, SockaddrStorage, getsockname, getsockopt, sockopt,
};
use nix::sys::stat::makedev;
use nix::unistd::{Pid, read, write};

use super::procfs::{self, FileId};
use super::raw;
use crate::job::MAILBOX;
use crate::order::CONTROL;

/// What a descriptor refers to, as far as it decides how its calls are answered.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Kind {
    /// A regular file or a directory.
    File,
    Control,
    Mailbox,
    Random,
    Tcp,
    Udp,
    /// Any other socket.
    Socket,
    /// A pipe, an eventfd, an epoll, a device and the like.
    Other,
}

/// The supervisor's duplicate of a descriptor, with what it has learned about the file.
pub(super) struct Descriptor {
    pub file: File,
    pub kind: Kind,
    pub id: FileId,
    /// The path that a file had at its first use.
    pub path: PathBuf,
    /// What a file shows in place of its contents, known from the first read on.
    pub virtual_contents: OnceCell<Option<String>>,
    /// The index of the log to which it writes, known from the first write on.
    pub log: OnceCell<Option<usize>>,
    /// The node at the other end of a TCP connection, once it is known.
    pub peer: Cell<Option<usize>>,
    /// An error that the kernel does not know of, for the next sync or the next question about a connection attempt.
    pub error: Cell<Option<Errno>>,
    /// The events for which the supervisor's epoll has it.
    pub watched: Cell<Option<u16>>,
    identity: OnceCell<String>,
    /// With the value of [`FLAG_CHANGES`] at which they were read.
    flags: Cell<(u64, OFlag)>,
}

/// One count serves all descriptors, because those of several processes can share their flags.
static FLAG_CHANGES: AtomicU64 = AtomicU64::new(1);

/// Must precede each call that can change the flags of a file.
pub(super) fn forget_flags() {
    FLAG_CHANGES.fetch_add(1, Relaxed);
}

impl Descriptor {
    pub fn new(duplicate: OwnedFd) -> io::Result<Descriptor> {
        let file = File::from(duplicate);
        let metadata = file.metadata()?;
        let mut path = PathBuf::new();
        let kind = if metadata.file_type().is_socket() {
            kind_of_socket(&file).unwrap_or(Kind::Socket)
        } else if [makedev(1, 8), makedev(1, 9)].contains(&metadata.rdev()) {
            Kind::Random
        } else {
            path = path_of(&file)?;
            match (metadata.is_file() || metadata.is_dir()) && path.is_absolute() {
                true if path == Path::new(CONTROL) => Kind::Control,
                true if path == Path::new(MAILBOX) => Kind::Mailbox,
                true => Kind::File,
                false => Kind::Other,
            }
        };
        let id = (metadata.dev(), metadata.ino());
        Ok(Descriptor {
            file,
            kind,
            id,
            path,
            virtual_contents: OnceCell::new(),
            log: OnceCell::new(),
            peer: Cell::new(None),
            error: Cell::new(None),
            watched: Cell::new(None),
            identity: OnceCell::new(),
            flags: Cell::new((0, OFlag::empty())),
        })
    }

    pub fn identity(&self) -> &str {
        self.identity.get_or_init(|| procfs::identity(Pid::this(), self.file.as_raw_fd()))
    }

    /// Adds to an eventfd.
    pub fn count(&self, more: i64) {
        let _ = write(&self.file, &more.to_ne_bytes());
    }

    pub fn reset_count(&self) {
        if self.is_ready(nix::libc::POLLIN) {
            let _ = read(&self.file, &mut [0; 8]);
        }
    }

    pub fn is_socket(&self) -> bool {
        matches!(self.kind, Kind::Tcp | Kind::Udp | Kind::Socket)
    }

    pub fn is_internet(&self) -> bool {
        matches!(self.kind, Kind::Tcp | Kind::Udp)
    }

    pub fn flags(&self) -> OFlag {
        let changes = FLAG_CHANGES.load(Relaxed);
        if self.flags.get().0 != changes {
            let flags = fcntl(&self.file, FcntlArg::F_GETFL).unwrap_or(0);
            self.flags.set((changes, OFlag::from_bits_retain(flags)));
        }
        self.flags.get().1
    }

    /// Whether a call can block. It fails at once if the descriptor has the `wrong` access mode.
    pub fn can_block(&self, wrong: OFlag) -> bool {
        let flags = self.flags();
        !flags.contains(OFlag::O_NONBLOCK) && flags & OFlag::O_ACCMODE != wrong
    }

    pub fn without_blocking<T>(&self, act: impl FnOnce() -> nix::Result<T>) -> nix::Result<T> {
        let flags = self.flags();
        fcntl(&self.file, FcntlArg::F_SETFL(flags | OFlag::O_NONBLOCK))?;
        let result = act();
        fcntl(&self.file, FcntlArg::F_SETFL(flags))?;
        result
    }

    /// Returns those of the `wanted` events of poll(2) that hold, and any error or hang-up.
    pub fn events(&self, wanted: i16) -> i16 {
        raw::poll(&self.file, wanted)
    }

    pub fn is_ready(&self, wanted: i16) -> bool {
        self.events(wanted) != 0
    }
}

fn kind_of_socket(socket: &File) -> Option<Kind> {
    let family = getsockname::<SockaddrStorage>(socket.as_raw_fd()).ok()?.family()?;
    let is_stream = getsockopt(socket, sockopt::SockType).ok()? == SockType::Stream;
    matches!(family, AddressFamily::Inet | AddressFamily::Inet6).then_some(if is_stream {
        Kind::Tcp
    } else {
        Kind::Udp
    })
}

pub(super) fn path_of(file: &File) -> io::Result<PathBuf> {
    // Finding this directory takes longer than reading a link in it.
    static LINKS: LazyLock<nix::Result<File>> =
        LazyLock::new(|| File::open("/proc/self/fd").map_err(errno));
    let links = LINKS.as_ref().map_err(|error| *error)?;
    Ok(readlinkat(links, file.as_raw_fd().to_string().as_str())?.into())
}

/// Returns a path that leads to an open file, whatever has become of its name.
pub(super) fn link(file: &File) -> PathBuf {
    format!("/proc/self/fd/{}", file.as_raw_fd()).into()
}

pub(super) fn errno(error: io::Error) -> Errno {
    Errno::try_from(error).unwrap_or(Errno::EIO)
}
