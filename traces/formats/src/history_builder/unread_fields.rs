//! Names the fields that a reader does not use, because a misspelt `key` or `initial` changes the verdict.

use std::borrow::Cow;

use base::spelling::is_same;

use super::HistoryBuilder;
use history::{Notice, short};

/// Number of unknown fields that are named. A recording may use values as the names of fields.
const MOST_NAMES: usize = 20;

/// A kind of line.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Within {
    Header,
    Operation,
    Watch,
    Fault,
    ProtocolEvent,
    Jepsen,
    Porcupine,
    EtcdRequest,
    EtcdWatch,
}

impl Within {
    pub fn is_harmless(self, name: &str) -> bool {
        self.harmless().iter().any(|known| is_same(known, name))
    }

    /// The fields that carry nothing for a verdict, and get no notice. docs/history-format.md has the same list.
    fn harmless(self) -> &'static [&'static str] {
        match self {
            Within::Header => &["written_by"],
            Within::Operation | Within::Watch => &[],
            Within::Fault => &["note"],
            Within::ProtocolEvent => &["state"],
            Within::Jepsen => &["exception", "final?"],
            Within::Porcupine => &["Metadata"],
            Within::EtcdRequest => &[
                "LeaseGrant",
                "LeaseRevoke",
                "Defragment",
                "Compact",
                "Count",
                "PersistedRevision",
                "Metadata",
            ],
            Within::EtcdWatch => &["WithProgressNotify", "WithPrevKV", "Error", "Version"],
        }
    }
}

impl HistoryBuilder<'_> {
    /// Names the unknown fields of a line, in an order that does not depend on theirs, and empties `names`.
    #[inline]
    pub fn unknown_fields(&mut self, within: Within, names: &mut Vec<Cow<'_, str>>, line: u32) {
        if !names.is_empty() {
            names.retain(|name| !within.is_harmless(name));
            names.sort_unstable();
            for name in names.drain(..) {
                if self.current.is_none() || !self.is_explained(&name) {
                    self.unknown_field(&name, line);
                }
            }
        }
    }

    /// Counts an unknown field, and returns its notice.
    pub(super) fn unknown_field(&mut self, name: &str, line: u32) -> &mut Notice {
        let file = self.history.files.len().saturating_sub(1);
        if let Some(&(_, place)) = self.unknown_names.iter().find(|(known, _)| known == name) {
            let notice = &mut self.history.notices[place];
            notice.count += 1;
            return notice;
        }
        if self.unknown_names.len() >= MOST_NAMES {
            return self.history.notice_line(
                file,
                line,
                "more fields than those named are unknown, and were ignored",
            );
        }
        let message = format!("the field `{}` is unknown, and was ignored", short(name));
        // Long names can be equal once they are shortened.
        let notices = &self.history.notices;
        let place = notices.iter().position(|notice| notice.message == message);
        self.unknown_names.push((name.to_owned(), place.unwrap_or(notices.len())));
        self.history.notice_line(file, line, &message)
    }

    /// Names a field of the format that has no meaning in a `situation`, such as "in a fault".
    #[cold]
    pub fn unused_field(&mut self, name: &str, situation: &str, line: u32) {
        self.notice(&["the field `", name, "` is ignored ", situation].concat(), line);
    }

    /// Does so for each of the fields that is set.
    #[inline]
    pub fn unused_fields<const N: usize>(
        &mut self,
        fields: [(&str, bool); N],
        situation: &str,
        line: u32,
    ) {
        for (name, is_set) in fields {
            if is_set {
                self.unused_field(name, situation, line);
            }
        }
    }
}
