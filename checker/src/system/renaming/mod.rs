//! Writes values as if actors had other names, for symmetry reduction.
//!
//! Symmetry reduction treats states as one if they differ only in the names of interchangeable
//! actors ([`Protocol::interchangeable`](super::Protocol::interchangeable)). To compare such states,
//! each component of a state is serialized to bytes in which every actor already has its new name.
//! No renamed value is ever built. A protocol only has to mark the places that name actors:
//!
//! - The index of an actor is a [`stateright::actor::Id`], or is serialized by [`actor`].
//! - A list with one element for each actor, by index, is serialized by [`by_actor`].
//! - A set, or a list that is kept sorted, changes its order when its elements are renamed, so it is
//!   serialized by [`unordered`]. Maps need no mark, because the order of their entries never counts here.
//!
//! ```ignore
//! #[serde(serialize_with = "renaming::by_actor")]
//! match_index: Vec<Index>,
//! ```
//!
//! In formats for people, such as JSON, the three functions write plain values.
//!
//! After a forgotten mark, a renamed local transition does not have the renamed result, and the search ends with an
//! error. That does not cover the history, so every protocol needs a test: searches with and without symmetry reduction
//! must report the same number of distinct states. If two different components have the same bytes, for example because
//! a field is skipped, the search also ends with an error.

use std::fmt::{self, Display};

use serde::ser::{self, Serialize, Serializer};

// Names that mark a value for the serializer below. They stand where serde expects the name of a type, and
// contain spaces, so no type can have the same name.
const ACTOR: &str = "quorate actor";
const UNORDERED: &str = "quorate unordered";
const BY_ACTOR: &str = "quorate by actor";
/// Name under which stateright serializes the index of an actor.
const ID: &str = "Id";

/// Serializes the index of an actor and marks it, so that symmetry reduction can replace it by the index of
/// another actor. Formats for people, such as JSON, get a plain number.
///
/// # Errors
/// The serializer fails.
pub fn actor<S: Serializer>(index: usize, serializer: S) -> Result<S::Ok, S::Error> {
    mark(ACTOR, &index, serializer)
}

/// Serializes a list or set and marks its order as meaningless. Symmetry reduction then treats two lists as
/// equal if they contain the same elements in different orders.
///
/// # Errors
/// The serializer fails.
pub fn unordered<T: Serialize + ?Sized, S: Serializer>(
    items: &T,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    mark(UNORDERED, items, serializer)
}

/// Serializes a list with one element for each actor, by index, and marks it. When symmetry reduction renames
/// an actor, it then moves the actor's element to the new index.
///
/// # Errors
/// The serializer fails.
pub fn by_actor<T: Serialize + ?Sized, S: Serializer>(
    items: &T,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    mark(BY_ACTOR, items, serializer)
}

fn mark<T: Serialize + ?Sized, S: Serializer>(
    name: &'static str,
    value: &T,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    match serializer.is_human_readable() {
        true => value.serialize(serializer),
        false => serializer.serialize_newtype_struct(name, value),
    }
}

/// Wraps a list whose order has no meaning, so that it serializes like [`unordered`]. Useful where
/// a field is serialized by hand.
pub(super) struct Unordered<'a, T: ?Sized>(pub(super) &'a T);

impl<T: Serialize + ?Sized> Serialize for Unordered<'_, T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        unordered(self.0, serializer)
    }
}

/// The values of a random choice, whose order has no meaning. They are marked so only if they name an actor, because
/// the keys in released checkpoints depend on the order of other values.
pub(super) struct Alternatives<'a, T>(pub(super) &'a [T]);

impl<T: Serialize> Serialize for Alternatives<'_, T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let shifted_by =
            |offset| bytes(self.0, &std::array::from_fn::<_, 64, _>(|actor| actor + offset)).ok();
        match serializer.is_human_readable() || shifted_by(0) == shifted_by(1) {
            true => self.0.serialize(serializer),
            false => unordered(self.0, serializer),
        }
    }
}

/// Maximum number of interchangeable actors. Six have 720 renamings; more renamings cost more than they save.
pub(crate) const MOST_INTERCHANGEABLE: usize = 6;

/// Returns all permutations of some actors, each as a list of the new indices of all `slots` actors. The
/// first one changes nothing.
#[doc(hidden)]
pub fn renamings(actors: &[usize], slots: usize) -> Vec<Vec<usize>> {
    let mut orders: Vec<Vec<usize>> = vec![Vec::new()];
    for _ in actors {
        let longer = |order: &Vec<usize>| {
            let free = actors.iter().filter(|actor| !order.contains(actor));
            free.map(|actor| [&**order, &[*actor]].concat()).collect::<Vec<_>>()
        };
        orders = orders.iter().flat_map(longer).collect();
    }
    let renaming = |order: &Vec<usize>| {
        let mut names: Vec<usize> = (0..slots).collect();
        actors.iter().zip(order).for_each(|(actor, name)| names[*actor] = *name);
        names
    };
    orders.iter().map(renaming).collect()
}

/// Serializes a value to bytes, with the actor of index `i` renamed to `by[i]`. The bytes are those of the
/// renamed value, which is never built. Two values of one type, each with its own renaming, therefore have
/// the same bytes exactly if the renamed values serialize alike. The bytes of one value are never a prefix of
/// the bytes of another.
///
/// Panics if the value cannot be serialized, for example because a field is serialized by [`unordered`] or
/// [`by_actor`], but is not a list.
#[doc(hidden)]
pub fn renamed<T: Serialize + ?Sized>(value: &T, by: &[usize]) -> Vec<u8> {
    bytes(value, by)
        .unwrap_or_else(|unfit| panic!("symmetry reduction cannot rename actors: {unfit}"))
}

fn bytes<T: Serialize + ?Sized>(value: &T, by: &[usize]) -> Result<Vec<u8>, Unfit> {
    let mut writer = Writer { by, bytes: Vec::new(), mark: None };
    value.serialize(&mut writer)?;
    Ok(writer.bytes)
}

/// Reason why a value cannot be serialized with renamed actors.
#[derive(Debug)]
struct Unfit(String);

impl Display for Unfit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for Unfit {}

impl ser::Error for Unfit {
    fn custom<T: Display>(message: T) -> Unfit {
        Unfit(message.to_string())
    }
}

/// First byte of a value, which tells how the following bytes are to be read.
#[derive(Clone, Copy)]
enum Tag {
    Number,
    Signed,
    Float,
    Wide,
    Actor,
    Text,
    Nothing,
    Some,
    Variant,
    List,
    /// Precedes each element of a list; `End` follows the last one.
    More,
    End,
}

/// Meaning of the next value, as the functions [`actor`], [`unordered`] and [`by_actor`] mark it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Mark {
    Actor,
    Unordered,
    ByActor,
}

/// Serializer that writes a value as bytes, with the actor of index `i` renamed to `by[i]`.
struct Writer<'r> {
    by: &'r [usize],
    bytes: Vec<u8>,
    mark: Option<Mark>,
}

impl<'r> Writer<'r> {
    fn tag(&mut self, tag: Tag) -> Result<(), Unfit> {
        self.bytes.push(tag as u8);
        match self.mark.take() {
            None => Ok(()),
            Some(Mark::Actor) => Err(Unfit(
                "a field marked as the index of an actor (`renaming::actor`) does not serialize as a number"
                    .to_owned(),
            )),
            Some(_) => Err(Unfit(
                "a field marked as a list (`renaming::unordered` or `renaming::by_actor`) does not serialize as a list"
                    .to_owned(),
            )),
        }
    }

    fn fixed(&mut self, tag: Tag, bytes: &[u8]) -> Result<(), Unfit> {
        self.tag(tag)?;
        self.bytes.extend_from_slice(bytes);
        Ok(())
    }

    fn sized(&mut self, tag: Tag, bytes: &[u8]) -> Result<(), Unfit> {
        self.fixed(tag, &(bytes.len() as u64).to_le_bytes())?;
        self.bytes.extend_from_slice(bytes);
        Ok(())
    }

    fn unsigned(&mut self, number: u64) -> Result<(), Unfit> {
        if self.mark != Some(Mark::Actor) {
            return self.fixed(Tag::Number, &number.to_le_bytes());
        }
        self.mark = None;
        let renamed = self.position(number as usize) as u64;
        self.fixed(Tag::Actor, &renamed.to_le_bytes())
    }

    /// Returns the new index of an actor. Other participants, such as clients, keep their index.
    fn position(&self, index: usize) -> usize {
        self.by.get(index).copied().unwrap_or(index)
    }

    fn list<'a>(&'a mut self, otherwise: Order) -> Result<List<'a, 'r>, Unfit> {
        let order = match self.mark {
            Some(Mark::Unordered) => Order::None,
            Some(Mark::ByActor) => Order::ByActor,
            Some(Mark::Actor) | None => otherwise,
        };
        self.mark = self.mark.filter(|mark| *mark == Mark::Actor);
        self.tag(Tag::List)?;
        Ok(List { writer: self, order, items: Vec::new() })
    }

    fn variant(&mut self, index: u32) -> Result<(), Unfit> {
        self.fixed(Tag::Variant, &index.to_le_bytes())
    }
}

/// Meaning of the order of a list's elements, which decides how the list changes when actors are renamed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Order {
    AsWritten,
    ByActor,
    None,
}

/// A list, map or struct that is being serialized.
struct List<'a, 'r> {
    writer: &'a mut Writer<'r>,
    order: Order,
    /// Serialized elements that wait until all are known, because renaming may change their order.
    /// The number is the new position of the element, or 0 if the order has no meaning.
    items: Vec<(usize, Vec<u8>)>,
}

impl List<'_, '_> {
    fn add<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Unfit> {
        if self.order == Order::AsWritten {
            self.writer.tag(Tag::More)?;
            return value.serialize(&mut *self.writer);
        }
        let position = match self.order {
            Order::ByActor => self.writer.position(self.items.len()),
            _ => 0,
        };
        self.items.push((position, bytes(value, self.writer.by)?));
        Ok(())
    }

    fn field<T: Serialize + ?Sized>(&mut self, name: &str, value: &T) -> Result<(), Unfit> {
        self.writer.tag(Tag::More)?;
        self.writer.sized(Tag::Text, name.as_bytes())?;
        value.serialize(&mut *self.writer)
    }

    fn finish(mut self) -> Result<(), Unfit> {
        self.items.sort_unstable();
        for (position, bytes) in self.items {
            self.writer.fixed(Tag::More, &(position as u64).to_le_bytes())?;
            self.writer.bytes.extend_from_slice(&bytes);
        }
        self.writer.tag(Tag::End)
    }
}

/// Defines serde's methods for values of basic types.
macro_rules! basic {
    ($($method:ident($value:ident: $type:ty) => |$writer:ident| $write:expr;)*) => {
        $(fn $method(self, $value: $type) -> Result<(), Unfit> {
            let $writer = self;
            $write
        })*
    };
}

impl<'a, 'r> Serializer for &'a mut Writer<'r> {
    type Ok = ();
    type Error = Unfit;
    type SerializeSeq = List<'a, 'r>;
    type SerializeTuple = List<'a, 'r>;
    type SerializeTupleStruct = List<'a, 'r>;
    type SerializeTupleVariant = List<'a, 'r>;
    type SerializeMap = List<'a, 'r>;
    type SerializeStruct = List<'a, 'r>;
    type SerializeStructVariant = List<'a, 'r>;

    fn is_human_readable(&self) -> bool {
        false
    }

    basic! {
        serialize_u8(v: u8) => |w| w.unsigned(v.into());
        serialize_u16(v: u16) => |w| w.unsigned(v.into());
        serialize_u32(v: u32) => |w| w.unsigned(v.into());
        serialize_u64(v: u64) => |w| w.unsigned(v);
        serialize_u128(v: u128) => |w| w.fixed(Tag::Wide, &v.to_le_bytes());
        serialize_i8(v: i8) => |w| w.fixed(Tag::Signed, &i64::from(v).to_le_bytes());
        serialize_i16(v: i16) => |w| w.fixed(Tag::Signed, &i64::from(v).to_le_bytes());
        serialize_i32(v: i32) => |w| w.fixed(Tag::Signed, &i64::from(v).to_le_bytes());
        serialize_i64(v: i64) => |w| w.fixed(Tag::Signed, &v.to_le_bytes());
        serialize_i128(v: i128) => |w| w.fixed(Tag::Wide, &v.to_le_bytes());
        serialize_f32(v: f32) => |w| w.fixed(Tag::Float, &f64::from(v).to_le_bytes());
        serialize_f64(v: f64) => |w| w.fixed(Tag::Float, &v.to_le_bytes());
        serialize_bool(v: bool) => |w| w.fixed(Tag::Number, &u64::from(v).to_le_bytes());
        serialize_char(v: char) => |w| w.fixed(Tag::Number, &u64::from(v).to_le_bytes());
        serialize_str(v: &str) => |w| w.sized(Tag::Text, v.as_bytes());
        serialize_bytes(v: &[u8]) => |w| w.sized(Tag::Text, v);
        serialize_unit_struct(_name: &'static str) => |w| w.tag(Tag::Nothing);
    }

    fn serialize_unit(self) -> Result<(), Unfit> {
        self.tag(Tag::Nothing)
    }

    fn serialize_none(self) -> Result<(), Unfit> {
        self.tag(Tag::Nothing)
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<(), Unfit> {
        self.tag(Tag::Some)?;
        value.serialize(self)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(
        self,
        name: &'static str,
        value: &T,
    ) -> Result<(), Unfit> {
        match name {
            ACTOR | ID => self.mark = Some(Mark::Actor),
            UNORDERED => self.mark = Some(Mark::Unordered),
            BY_ACTOR => self.mark = Some(Mark::ByActor),
            _ => {}
        }
        value.serialize(self)
    }

    fn serialize_unit_variant(self, _: &str, index: u32, _: &str) -> Result<(), Unfit> {
        self.variant(index)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        index: u32,
        _: &'static str,
        value: &T,
    ) -> Result<(), Unfit> {
        self.variant(index)?;
        value.serialize(self)
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<List<'a, 'r>, Unfit> {
        self.list(Order::AsWritten)
    }

    fn serialize_tuple(self, _: usize) -> Result<List<'a, 'r>, Unfit> {
        self.list(Order::AsWritten)
    }

    fn serialize_tuple_struct(self, _: &'static str, _: usize) -> Result<List<'a, 'r>, Unfit> {
        self.list(Order::AsWritten)
    }

    fn serialize_tuple_variant(
        self,
        _: &'static str,
        index: u32,
        _: &'static str,
        _: usize,
    ) -> Result<List<'a, 'r>, Unfit> {
        self.variant(index)?;
        self.list(Order::AsWritten)
    }

    /// Ignores the order of the entries, because their keys identify them.
    fn serialize_map(self, _: Option<usize>) -> Result<List<'a, 'r>, Unfit> {
        self.mark = None;
        self.list(Order::None)
    }

    fn serialize_struct(self, _: &'static str, _: usize) -> Result<List<'a, 'r>, Unfit> {
        self.list(Order::AsWritten)
    }

    fn serialize_struct_variant(
        self,
        _: &'static str,
        index: u32,
        _: &'static str,
        _: usize,
    ) -> Result<List<'a, 'r>, Unfit> {
        self.variant(index)?;
        self.list(Order::AsWritten)
    }
}

/// Implements serde's traits for lists, which differ only in the names of their methods.
macro_rules! lists {
    ($($trait:ident :: $add:ident,)*) => {
        $(impl ser::$trait for List<'_, '_> {
            type Ok = ();
            type Error = Unfit;

            fn $add<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Unfit> {
                self.add(value)
            }

            fn end(self) -> Result<(), Unfit> {
                self.finish()
            }
        })*
    };
}

lists! {
    SerializeSeq::serialize_element,
    SerializeTuple::serialize_element,
    SerializeTupleStruct::serialize_field,
    SerializeTupleVariant::serialize_field,
}

/// Implements serde's traits for structs. Names of fields are written too, because fields may be left out.
macro_rules! structs {
    ($($trait:ident,)*) => {
        $(impl ser::$trait for List<'_, '_> {
            type Ok = ();
            type Error = Unfit;

            fn serialize_field<T: Serialize + ?Sized>(
                &mut self,
                name: &'static str,
                value: &T,
            ) -> Result<(), Unfit> {
                self.field(name, value)
            }

            fn end(self) -> Result<(), Unfit> {
                self.finish()
            }
        })*
    };
}

structs! {
    SerializeStruct,
    SerializeStructVariant,
}

impl ser::SerializeMap for List<'_, '_> {
    type Ok = ();
    type Error = Unfit;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), Unfit> {
        self.add(key)
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Unfit> {
        let value = bytes(value, self.writer.by)?;
        let entry = self
            .items
            .last_mut()
            .ok_or_else(|| Unfit("a map serializes a value before its key".to_owned()));
        entry?.1.extend(value);
        Ok(())
    }

    fn end(self) -> Result<(), Unfit> {
        self.finish()
    }
}

#[cfg(test)]
mod tests;
