//! Values whose types only their model knows.
//!
//! The engines are compiled once, and not for each protocol. For them, a component of a state, such as the state
//! of one actor, is a [`Part`]. A whole state is a [`Complete`] if the engine compares and hashes it, and
//! otherwise [`Opaque`]. A model wraps its values in these types, and later unwraps them again.

use std::any::Any;
use std::hash::{BuildHasher, Hash, Hasher};
use std::sync::Arc;

use rustc_hash::FxBuildHasher;

/// Operations on a value whose type is hidden.
trait Content: Any + Send + Sync {
    fn is_equal(&self, other: &dyn Content) -> bool;
    fn feed(&self, hasher: &mut dyn Hasher);
}

impl<T: PartialEq + Hash + Send + Sync + 'static> Content for T {
    fn is_equal(&self, other: &dyn Content) -> bool {
        (other as &dyn Any).downcast_ref::<T>() == Some(self)
    }

    fn feed(&self, mut hasher: &mut dyn Hasher) {
        self.hash(&mut hasher);
    }
}

/// A value whose type is hidden, and which is never compared.
pub(crate) type Opaque = Box<dyn Any + Send + Sync>;

/// Unwraps a value. Panics if the value has another type: a model must only receive values that it
/// has made itself.
pub(crate) fn opened<T: 'static>(value: &Opaque) -> &T {
    value.downcast_ref().expect(MADE_ITSELF)
}

/// Like [`opened`], to change the value.
pub(crate) fn opened_mut<T: 'static>(value: &mut Opaque) -> &mut T {
    value.downcast_mut().expect(MADE_ITSELF)
}

const MADE_ITSELF: &str = "a model receives only values that it has made itself";

/// A shared value whose type is hidden, but which can be compared and hashed. Its `Hash` writes only a short
/// hash of the value, which is enough for hash tables. [`Complete`] writes the whole value, for fingerprints.
#[derive(Clone)]
pub(crate) struct Part {
    /// Hash of the value, computed while the type is known, which is faster than through [`Content`].
    hash: u64,
    content: Arc<dyn Content>,
}

impl Part {
    pub(crate) fn new<T: PartialEq + Hash + Send + Sync + 'static>(value: T) -> Self {
        Part::shared(Arc::new(value))
    }

    /// Wraps a value that is already shared.
    pub(crate) fn shared<T: PartialEq + Hash + Send + Sync + 'static>(value: Arc<T>) -> Self {
        Part { hash: FxBuildHasher.hash_one(&*value), content: value }
    }

    /// Unwraps the value. Panics if the value has another type: a model must only receive values
    /// that it has made itself.
    pub(crate) fn get<T: 'static>(&self) -> &T {
        let content: &dyn Any = &*self.content;
        content.downcast_ref().expect(MADE_ITSELF)
    }

    /// Whether two parts are the same value in memory, and not only equal.
    pub(crate) fn is_identical(&self, other: &Part) -> bool {
        Arc::ptr_eq(&self.content, &other.content)
    }

    /// Unwraps the value as a shared pointer. Panics if the value has another type.
    pub(crate) fn share<T: Send + Sync + 'static>(&self) -> Arc<T> {
        let content: Arc<dyn Any + Send + Sync> = Arc::clone(&self.content) as _;
        content.downcast().expect(MADE_ITSELF)
    }
}

impl PartialEq for Part {
    fn eq(&self, other: &Self) -> bool {
        self.is_identical(other)
            || self.hash == other.hash && self.content.is_equal(&*other.content)
    }
}

// Values of models are meant to equal themselves, even if their types do not implement `Eq`.
impl Eq for Part {}

impl Hash for Part {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(self.hash);
    }
}

/// A part that is hashed like its value, byte for byte, so that both have the same fingerprint.
#[derive(Clone)]
pub(crate) struct Complete(pub(crate) Part);

impl Complete {
    /// Wraps a value without the short hash of a [`Part`], which this type never reads.
    pub(crate) fn new<T: PartialEq + Hash + Send + Sync + 'static>(value: T) -> Self {
        Complete(Part { hash: 0, content: Arc::new(value) })
    }

    /// Appends the wrapped values to `all`.
    pub(crate) fn wrap_all<T: PartialEq + Hash + Send + Sync + 'static>(
        values: Vec<T>,
        all: &mut Vec<Self>,
    ) {
        for value in values {
            all.push(Complete::new(value));
        }
    }
}

// Always asks the values, because the engines have to notice a state that differs from itself.
impl PartialEq for Complete {
    fn eq(&self, other: &Self) -> bool {
        self.0.content.is_equal(&*other.0.content)
    }
}

impl Hash for Complete {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.content.feed(state);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fingerprint::fingerprint;

    #[test]
    fn parts_are_equal_only_if_their_types_and_values_are_equal() {
        let part = Part::new(vec![1u8, 2]);
        assert!(part == part.clone() && part == Part::new(vec![1u8, 2]));
        assert!(part != Part::new(vec![1u8]) && part != Part::new(vec![1u16, 2]));
        assert_eq!(part.get::<Vec<u8>>(), &[1, 2]);
        assert_eq!(*part.share::<Vec<u8>>(), [1, 2]);
    }

    #[test]
    fn a_complete_part_has_the_fingerprint_of_its_value() {
        let value = (7u8, vec!["a".to_owned(), String::new()], Some([1u32, 2]));
        let part = Complete(Part::new(value.clone()));
        assert_eq!(fingerprint(&("kind", part)), fingerprint(&("kind", value)));
    }

    #[test]
    #[should_panic(expected = "a model receives only values that it has made itself")]
    fn reading_a_part_as_a_value_of_another_type_panics() {
        Part::new(1u8).get::<u16>();
    }
}
