//! Writes to the mailbox. They never reach its file, so that no process can truncate or overwrite what another has sent.

use std::collections::BTreeMap;

use nix::errno::Errno;
use serde::de::IgnoredAny;
use syscalls::Sysno;

use super::action::{Action, Answer};
use super::buffers::Buffers;
use crate::job::{Error, Letter};
use crate::linux::clocks::EPOCH;
use crate::linux::machine::Machine;
use crate::linux::threads::Thread;

/// Bytes that all letters of a run may have, because they stay in memory.
const MOST_BYTES: usize = 64 << 20;

impl Machine {
    pub(super) fn post(&mut self, thread: &mut Thread, call: Sysno) -> Answer {
        if call == Sysno::sendfile {
            return Err(Errno::EINVAL);
        }
        let buffers = Buffers::of(thread, call)?;
        self.mailbox.bytes = self.mailbox.bytes.saturating_add(buffers.length());
        if self.mailbox.bytes > MOST_BYTES {
            let what = format!("its programs have reported over {MOST_BYTES} bytes of assertions");
            return Ok(Action::Fail(Error::Unsupported(what)));
        }
        let mut draft = self.mailbox.drafts.remove(&thread.pid).unwrap_or_default();
        while thread.progress.bytes < buffers.length() {
            let bytes = buffers.gather(thread)?;
            thread.progress.bytes += bytes.len();
            draft.extend(bytes);
        }
        while let Some(length) = length_of_first_letter(&draft) {
            let text = String::from_utf8_lossy(draft.drain(..length).as_slice()).trim().to_owned();
            let fields = serde_json::from_str::<BTreeMap<String, IgnoredAny>>(&text);
            self.mailbox.subjects.extend(fields.into_iter().flat_map(BTreeMap::into_keys));
            let (node, unix_ns) = (thread.node.checked_sub(1), EPOCH + self.now);
            self.report.letters.push(Letter { node, unix_ns, text });
        }
        self.halt_at_letter(thread);
        if !draft.trim_ascii().is_empty() {
            self.mailbox.drafts.insert(thread.pid, draft);
        }
        Ok(Action::Return(buffers.length() as i64))
    }
}

/// A letter is a value in JSON, or else the rest of a line. Returns `None` until the first one is complete.
fn length_of_first_letter(draft: &[u8]) -> Option<usize> {
    let mut values = serde_json::Deserializer::from_slice(draft).into_iter::<IgnoredAny>();
    match values.next()? {
        Ok(_) => Some(values.byte_offset()),
        Err(error) if error.is_eof() => None,
        Err(_) => {
            let start = values.byte_offset();
            draft[start..].iter().position(|byte| *byte == b'\n').map(|end| start + end)
        }
    }
}
