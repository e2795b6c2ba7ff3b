//! Works out which entries of etcd change the voters. etcd refuses some requests only when it applies them, and a
//! member with a purged log does not show why, so the requests of all members are taken together.

use rustc_hash::{FxHashMap, FxHashSet};

use super::super::line::Change;
use super::protobuf::Fields;
use crate::cluster::servers::{Names, Server, Servers};

/// Types of entries.
pub(super) const CONF_CHANGE: u64 = 1;
pub(super) const CONF_CHANGE_V2: u64 = 2;

/// Types of a change of one member.
const ADD: u64 = 0;
const REMOVE: u64 = 1;
const UPDATE: u64 = 2;
const ADD_LEARNER: u64 = 3;

pub(super) const NO_CHANGE: Change =
    Change::By { added: Servers::NONE, removed: Servers::NONE, is_joint: false };

/// Returns a member by its ID, which etcd prints in hexadecimal digits.
pub(super) fn named(id: u64, names: &mut Names) -> Result<Server, String> {
    names.server(&format!("{id:x}"))
}

/// Returns whether an entry removes a member, although no client has asked for it.
pub(super) fn is_unasked_removal(kind: u64, data: &[u8]) -> bool {
    is_removal(kind, data) && Fields(data).by_tag::<2>()[1].number == 0
}

pub(super) fn is_removal(kind: u64, data: &[u8]) -> bool {
    (kind, Fields(data).by_tag::<3>()[2].number) == (CONF_CHANGE, REMOVE)
}

/// Returns the member that an entry is about.
pub(super) fn subject(data: &[u8]) -> u64 {
    Fields(data).by_tag::<4>()[3].number
}

/// The members after some entries.
#[derive(Default)]
pub(super) struct Membership {
    /// Members that certainly have joined: they have a log, or a further entry is about them.
    pub confirmed: FxHashSet<u64>,
    pub learners: FxHashSet<u64>,
    urls: FxHashMap<u64, Vec<serde_json::Value>>,
    removed: FxHashSet<u64>,
}

impl Membership {
    /// Applies an entry, and returns what it does to the voters.
    pub(super) fn apply(
        &mut self,
        kind: u64,
        data: &[u8],
        names: &mut Names,
    ) -> Result<Change, String> {
        let (mut added, mut removed, mut is_joint) = (Servers::NONE, Servers::NONE, false);
        let steps: Vec<_> = if kind == CONF_CHANGE {
            self.single(data).into_iter().collect()
        } else {
            let ([_, transition], count) =
                (Fields(data).by_tag(), Fields(data).repeated(2).count());
            if count == 0 {
                return Ok(Change::LeaveJoint);
            }
            is_joint = count > 1 || transition.number != 0;
            Fields(data)
                .repeated(2)
                .map(Fields::by_tag)
                .map(|[_, kind, id]| (kind.number, id.number))
                .collect()
        };
        for (kind, id) in steps {
            match kind {
                ADD => added = added.with(named(id, names)?),
                REMOVE | ADD_LEARNER => removed = removed.with(named(id, names)?),
                _ => {}
            }
        }
        Ok(Change::By { added, removed, is_joint })
    }

    /// Follows etcd's `ValidateConfigurationChange`. Returns the type and the member of a change of the voters.
    fn single(&mut self, data: &[u8]) -> Option<(u64, u64)> {
        let [_, _, kind, id, context] = Fields(data).by_tag();
        let (kind, id) = (kind.number, id.number);
        let context: serde_json::Value = serde_json::from_slice(context.bytes).unwrap_or_default();
        let urls = context["peerURLs"].as_array().cloned().unwrap_or_default();
        let is_taken = self
            .urls
            .iter()
            .any(|(other, known)| *other != id && known.iter().any(|url| urls.contains(url)));
        // The number of learners is a setting, which is 1 by default.
        let is_surplus = kind == ADD_LEARNER
            && self.learners.iter().any(|other| *other != id)
            && !self.confirmed.contains(&id);
        match kind {
            _ if self.removed.contains(&id) => return None,
            REMOVE => {
                self.urls.remove(&id);
                self.removed.insert(id);
                return (!self.learners.remove(&id)).then_some((kind, id));
            }
            ADD if context["isPromote"] == true => {}
            _ if is_taken || is_surplus || kind != UPDATE && self.urls.contains_key(&id) => {
                return None;
            }
            _ => drop(self.urls.insert(id, urls)),
        }
        match kind {
            ADD => _ = self.learners.remove(&id),
            ADD_LEARNER => _ = self.learners.insert(id),
            _ => {}
        }
        (kind == ADD).then_some((kind, id))
    }
}
