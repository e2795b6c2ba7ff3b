//! `open`, which blocks at a named pipe until that has both a reader and a writer.

use std::fs::File;
use std::os::unix::fs::{FileTypeExt, OpenOptionsExt};
use std::path::Path;

use nix::errno::Errno;
use nix::fcntl::{FcntlArg, OFlag, SpliceFFlags, fcntl, tee};
use nix::libc::{self, O_NONBLOCK};
use syscalls::Sysno;

use super::action::{Action, Answer};
use super::file_changes::Name;
use super::own_log::append_instead;
use crate::linux::descriptors::{errno, forget_flags};
use crate::linux::machine::Machine;
use crate::linux::raw;
use crate::linux::threads::Thread;
use crate::linux::waiting::{OnSignal, Wait};

impl Machine {
    /// `place` is the index of the argument with the flags.
    pub(super) fn open(
        &mut self,
        thread: &mut Thread,
        call: Sysno,
        name: Name,
        place: usize,
    ) -> Answer {
        let flags = thread.arguments()[place] as i32;
        // Looking at each path would slow down the start of every program.
        let path = self.has_named_pipes.then(|| thread.tracee.path(name.0, name.1)).transpose()?;
        match path.filter(|path| path.metadata().is_ok_and(|about| about.file_type().is_fifo())) {
            Some(path) => self.open_pipe(thread, call, &path, place),
            None if flags & (libc::O_CREAT | libc::O_TRUNC) == 0 => Ok(Action::Quiet(None)),
            None if self.is_own_log(thread, name) => append_instead(thread, call, place),
            None => self.create(thread, name, flags),
        }
    }

    fn open_pipe(&mut self, thread: &mut Thread, call: Sysno, path: &Path, place: usize) -> Answer {
        let mut arguments = thread.arguments();
        let flags = arguments[place] as i32;
        let may_wait = flags & O_NONBLOCK == 0;
        let wait = Wait { is_for_pipe: true, on_signal: OnSignal::Pass, ..Wait::default() };
        if may_wait && flags & libc::O_ACCMODE == libc::O_RDONLY {
            if thread.progress.pipe.is_none() {
                let reader = File::options().read(true).custom_flags(O_NONBLOCK).open(path);
                thread.progress.pipe = Some(reader.map_err(errno)?);
                self.wake_openers();
            }
            if !thread.progress.pipe.as_ref().map_or(Ok(false), has_had_writer)? {
                return Ok(Action::Wait(wait));
            }
        }
        arguments[place] |= O_NONBLOCK as u64;
        let number = match thread.tracee.probe(call, &arguments) {
            Err(Errno::ENXIO) if may_wait => return Ok(Action::Wait(wait)),
            result => result?,
        };
        if may_wait {
            let own = self.descriptor(thread.pid, number as u64)?;
            fcntl(&own.file, FcntlArg::F_SETFL(own.flags() - OFlag::O_NONBLOCK))?;
            forget_flags();
            // This descriptor has not seen a writer that has come and gone, and would never report its end.
            if thread.progress.pipe.take().is_some() {
                drop(File::options().write(true).custom_flags(O_NONBLOCK).open(path));
            }
        }
        self.wake_openers();
        Ok(Action::Return(number))
    }

    fn wake_openers(&mut self) {
        for tid in self.waiting.all(|_, wait| wait.is_for_pipe) {
            self.wake(tid);
        }
    }
}

/// Whether a pipe has had a writer since this end was opened. Unlike a read, `tee` leaves the data in it.
fn has_had_writer(reader: &File) -> nix::Result<bool> {
    let (_other_reader, other_writer) = nix::unistd::pipe()?;
    let is_lonely = tee(reader, other_writer, 1, SpliceFFlags::SPLICE_F_NONBLOCK) == Ok(0);
    Ok(!is_lonely || raw::poll(reader, 0) != 0)
}
