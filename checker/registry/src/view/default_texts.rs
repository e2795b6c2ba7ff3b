//! Texts for the states, messages and timers of a protocol that has no texts of its own. Unlike JSON, they tell an enum
//! from a struct, and show each `Id` as the name of its actor.

use std::cell::RefCell;
use std::sync::Arc;

use serde::Serialize;
use serde_content::{Data, Number, Serializer, Value};
use serde_json::Value as Json;

use super::{compact, json, top_level_fields};

/// A serialized value that still has the names of its types and variants.
pub(crate) type Tree = Value<'static>;

thread_local! {
    /// Names of the actors by index, during [`with_names`]. The methods of `Describe` that return texts are released
    /// without an argument for the system, so their defaults can learn the names only here.
    static NAMES: RefCell<Option<Arc<[String]>>> = const { RefCell::new(None) };
}

/// Calls `describe`. Meanwhile, the texts of this module show an `Id` as the name with its index, and not as a number.
pub(crate) fn with_names<T>(names: &Arc<[String]>, describe: impl FnOnce() -> T) -> T {
    /// Puts the earlier names back, also after a panic.
    struct Restore(Option<Arc<[String]>>);
    impl Drop for Restore {
        fn drop(&mut self) {
            NAMES.set(self.0.take());
        }
    }
    let _restore = Restore(NAMES.replace(Some(Arc::clone(names))));
    describe()
}

/// Serializes a value. If this fails, the result is the text of the error.
pub(crate) fn tree<T: Serialize>(value: &T) -> Tree {
    let serialized = Serializer::new().human_readable().serialize(value);
    serialized.unwrap_or_else(|error| error.to_string().into())
}

/// Describes a value in a few words.
pub(crate) fn text(value: &Tree) -> String {
    compact(&named(value, str::to_owned))
}

/// Describes a value in a few words, which are in lower case except for the names of actors.
pub(crate) fn lower_case_text(value: &Tree) -> String {
    compact(&named(value, str::to_lowercase))
}

/// Splits a state into pairs of name and value. An enum has the field `state` for its variant, followed by the fields
/// of this variant, so that a table can show which of them a step has changed.
pub(crate) fn fields(state: &Tree) -> Vec<(String, String)> {
    let whole = || top_level_fields(&named(state, str::to_owned));
    let Value::Enum(outer) = unwrapped(state) else { return whole() };
    let (mut variant, mut data) = (outer.variant.to_string(), &outer.data);
    while let Data::NewType { value } = data {
        data = match unwrapped(value) {
            Value::Enum(inner) => {
                variant = format!("{variant} {}", inner.variant);
                &inner.data
            }
            Value::Struct(inner) if name_of_actor(value).is_none() => &inner.data,
            _ => break,
        };
    }
    let mut fields: Vec<(String, String)> = match data {
        Data::Unit => Vec::new(),
        Data::NewType { value } => {
            variant = format!("{variant} {}", text(value));
            Vec::new()
        }
        Data::Tuple { values } => values
            .iter()
            .enumerate()
            .map(|(index, value)| (format!(".{index}"), text(value)))
            .collect(),
        Data::Struct { fields } => {
            fields.iter().map(|(name, value)| (name.to_string(), text(value))).collect()
        }
    };
    let is_taken = fields.iter().any(|(name, _)| name == "state");
    fields.insert(0, (if is_taken { "variant" } else { "state" }.to_owned(), variant));
    fields
}

/// Removes `Some` and structs with a single unnamed field from around a value, but keeps an `Id`.
fn unwrapped(value: &Tree) -> &Tree {
    match value {
        Value::Option(Some(inner)) => unwrapped(inner),
        Value::Struct(wrapper) if wrapper.name != "Id" => match &wrapper.data {
            Data::NewType { value } => unwrapped(value),
            _ => value,
        },
        _ => value,
    }
}

/// Returns the name of the actor if the value is one of stateright's `Id`s, and the name is known.
fn name_of_actor(value: &Tree) -> Option<String> {
    let Value::Struct(id) = unwrapped(value) else { return None };
    let Data::NewType { value: Value::Number(Number::U64(index)) } = id.data else { return None };
    NAMES.with_borrow(|names| names.as_ref()?.get(usize::try_from(index).ok()?).cloned())
}

/// Function that rewrites each word of a value, except the names of actors.
type Spelling = fn(&str) -> String;

/// Converts a value to JSON, with names in place of `Id`s. The keys of maps become texts, whatever their type is.
fn named(value: &Tree, spell: Spelling) -> Json {
    if let Some(name) = name_of_actor(value) {
        return Json::String(name);
    }
    match value {
        Value::Unit | Value::Option(None) => Json::Null,
        Value::Bool(truth) => Json::Bool(*truth),
        Value::Number(number) => json(number),
        Value::Char(character) => spell(&character.to_string()).into(),
        Value::String(text) => spell(text).into(),
        Value::Bytes(bytes) => bytes.to_vec().into(),
        Value::Option(Some(inner)) => named(inner, spell),
        Value::Seq(items) | Value::Tuple(items) => {
            items.iter().map(|item| named(item, spell)).collect()
        }
        Value::Map(entries) => entries
            .iter()
            .map(|(key, value)| (compact(&named(key, spell)), named(value, spell)))
            .collect(),
        Value::Struct(inner) => named_data(&inner.data, spell),
        Value::Enum(inner) if inner.data == Data::Unit => spell(&inner.variant).into(),
        Value::Enum(inner) => {
            Json::from_iter([(spell(&inner.variant), named_data(&inner.data, spell))])
        }
    }
}

fn named_data(data: &Data<'static>, spell: Spelling) -> Json {
    match data {
        Data::Unit => Json::Null,
        Data::NewType { value } => named(value, spell),
        Data::Tuple { values } => values.iter().map(|value| named(value, spell)).collect(),
        Data::Struct { fields } => {
            fields.iter().map(|(name, value)| (spell(name), named(value, spell))).collect()
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use stateright::actor::Id;

    use super::*;

    #[derive(Serialize)]
    struct Log {
        entries: Vec<u8>,
    }

    #[derive(Serialize)]
    enum State {
        Idle,
        Waiting(u8),
        Following(Id),
        Leading { term: u8, votes: Vec<Id> },
        Storing(Log),
        Between(u8, Option<Id>),
        Nested(Box<State>),
        Clashing { state: bool },
    }

    fn names() -> Arc<[String]> {
        ["S1", "Master", "client"].map(str::to_owned).into()
    }

    fn shown(state: &impl Serialize) -> String {
        let fields = with_names(&names(), || fields(&tree(state)));
        fields.iter().map(|(name, value)| format!("{name}={value}")).collect::<Vec<_>>().join("; ")
    }

    #[test]
    fn an_enum_is_split_into_its_variant_and_its_fields() {
        let leading = || State::Leading { term: 2, votes: Id::vec_from(0..2) };
        for (state, expected) in [
            (State::Idle, "state=Idle"),
            (State::Waiting(3), "state=Waiting 3"),
            (State::Following(Id::from(1)), "state=Following Master"),
            (leading(), "state=Leading; term=2; votes=[S1 Master]"),
            (State::Storing(Log { entries: vec![4] }), "state=Storing; entries=[4]"),
            (State::Between(1, Some(Id::from(2))), "state=Between; .0=1; .1=client"),
            (State::Nested(Box::new(leading())), "state=Nested Leading; term=2; votes=[S1 Master]"),
            (State::Clashing { state: true }, "variant=Clashing; state=true"),
        ] {
            assert_eq!(shown(&state), expected);
            assert_eq!(shown(&Some(state)), expected);
        }
        assert_eq!(shown(&Log { entries: vec![1, 2] }), "entries=[1 2]");
        assert_eq!(shown(&7), "state=7");
    }

    #[test]
    fn an_id_has_its_name_in_keys_and_timers_but_stays_a_number_without_one() {
        let acknowledged = tree(&BTreeMap::from([((Id::from(0), 1), Id::from(9))]));
        assert_eq!(with_names(&names(), || text(&acknowledged)), "[S1 1] 9");
        assert_eq!(text(&acknowledged), "[0 1] 9");
        let timer = tree(&State::Following(Id::from(1)));
        assert_eq!(with_names(&names(), || lower_case_text(&timer)), "following Master");
    }

    #[test]
    fn a_value_without_ids_has_the_text_of_its_json() {
        let value = (
            State::Nested(Box::new(State::Clashing { state: false })),
            [State::Idle, State::Between(1, None), State::Storing(Log { entries: vec![] })],
            BTreeMap::from([(1, "One"), (2, "Two")]),
            ('x', -1_i64, ()),
        );
        assert_eq!(text(&tree(&value)), compact(&json(&value)));
        assert_eq!(lower_case_text(&tree(&value)), compact(&json(&value)).to_lowercase());
    }
}
