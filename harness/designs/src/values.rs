//! The values of a design. They stay in its process, and a search has only their digests and texts.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};

use checker::fingerprint::fingerprint;
use serde::{Deserialize, Serialize, Serializer};

/// The digest of a value, in hexadecimal digits.
pub(crate) type Key = String;

/// The state of a node, a message, a history, the changes to one, or the text of an exception.
pub(crate) type Value = &'static Kept;

/// The digest of an attribute's name, which is faster to compare than the text.
#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(from = "String")]
pub(crate) struct Name(u128);

impl From<String> for Name {
    fn from(name: String) -> Name {
        Name(fingerprint(&name))
    }
}

/// A value that stays in the design's process, with what reports show of it.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Kept {
    #[serde(skip)]
    pub(crate) digest: u128,
    #[serde(skip)]
    pub(crate) key: Key,
    pub(crate) kind: String,
    pub(crate) text: String,
    /// Number of earlier values with the same text, from which a saved path has to tell this one.
    pub(crate) namesakes: usize,
    /// Only a node has these.
    pub(crate) fields: Option<Vec<(String, String)>>,
    /// The name and the digest of each attribute of a node.
    pub(crate) attributes: Vec<(Name, u128)>,
    /// Whether this is a node that a property can only read as a whole.
    pub(crate) is_indivisible: bool,
}

impl Kept {
    /// Returns the digest of an attribute, or 0 if there is no such attribute.
    pub(crate) fn attribute(&self, name: Name) -> u128 {
        self.attributes.iter().find(|(known, _)| *known == name).map_or(0, |(_, digest)| *digest)
    }
}

impl PartialEq for Kept {
    fn eq(&self, other: &Kept) -> bool {
        self.digest == other.digest
    }
}

impl Eq for Kept {}

impl PartialOrd for Kept {
    fn partial_cmp(&self, other: &Kept) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Kept {
    fn cmp(&self, other: &Kept) -> Ordering {
        self.digest.cmp(&other.digest)
    }
}

impl Hash for Kept {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u128(self.digest);
    }
}

impl fmt::Debug for Kept {
    fn fmt(&self, text: &mut fmt::Formatter<'_>) -> fmt::Result {
        text.write_str(&self.key)
    }
}

impl Serialize for Kept {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match (&self.fields, self.namesakes) {
            (Some(fields), _) => serializer.collect_map(fields.iter().cloned()),
            (None, 0) => self.text.serialize(serializer),
            (None, earlier) => (&self.text, earlier).serialize(serializer),
        }
    }
}
