//! Texts for the states, messages and timers of a protocol that has no texts of its own. Unlike JSON, they tell an enum
//! from a struct, and show each `Id` as the name of its actor.
//!
//! Saved files identify an event by its JSON, and never by these texts, so the texts may change between versions.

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

/// Describes a value in a few words that can stand in a sentence.
pub(crate) fn text(value: &Tree) -> String {
    match unwrapped(value) {
        // The dash that tables have for `None` would read as punctuation.
        Value::Option(None) => "None".to_owned(),
        _ => written(value, str::to_owned),
    }
}

/// Describes a timer by the words that precede "timeout", in lower case except for the names of actors. A timer without
/// such words, like `()` or `Timeout`, gets the article "a".
pub(crate) fn lower_case_text(timer: &Tree) -> String {
    let purpose = |name: &str| {
        let words = lower_case_words(name);
        words.trim_end_matches("timeout").trim_end_matches("timer").trim_end().to_owned()
    };
    let words = match unwrapped(timer) {
        Value::Unit | Value::Option(None) => String::new(),
        Value::String(name) => purpose(name),
        Value::Struct(inner) if is_empty(&inner.data) => purpose(&inner.name),
        Value::Enum(inner) => variant_text(&purpose(&inner.variant), &inner.data, lower_case_words),
        other => written(other, lower_case_words),
    };
    if words.is_empty() { "a" } else { words.trim_start() }.to_owned()
}

/// Splits a name such as `ViewChange` or `VIEW_CHANGE` into words in lower case.
fn lower_case_words(name: &str) -> String {
    let mut words = String::new();
    for letter in name.chars() {
        if letter.is_uppercase() && words.ends_with(char::is_lowercase) {
            words.push(' ');
        }
        words.push(letter);
    }
    words.replace('_', " ").to_lowercase()
}

/// Splits a state into pairs of name and value. An enum has the field `state` for its variant, followed by the fields
/// of this variant, so that a table can show which of them a step has changed.
pub(crate) fn fields(state: &Tree) -> Vec<(String, String)> {
    let Value::Enum(outer) = unwrapped(state) else { return top_level_fields(&cells(state)) };
    let (mut variant, mut data) = (outer.variant.to_string(), &outer.data);
    while let Data::NewType { value } = data {
        data = match unwrapped(value) {
            Value::Enum(inner) => {
                variant = format!("{variant} {}", inner.variant);
                &inner.data
            }
            Value::Struct(inner) if !is_empty(&inner.data) && inner.name != "Id" => &inner.data,
            _ => break,
        };
    }
    let mut fields: Vec<(String, String)> = match data {
        Data::Unit => Vec::new(),
        Data::NewType { .. } => {
            variant = variant_text(&variant, data, str::to_owned);
            Vec::new()
        }
        Data::Tuple { values } => values
            .iter()
            .enumerate()
            .map(|(index, value)| (format!(".{index}"), cell(value)))
            .collect(),
        Data::Struct { fields } => {
            fields.iter().map(|(name, value)| (name.to_string(), cell(value))).collect()
        }
    };
    let is_taken = fields.iter().any(|(name, _)| name == "state");
    fields.insert(0, (if is_taken { "variant" } else { "state" }.to_owned(), variant));
    fields
}

/// Returns the texts of a struct's fields, or of a map's entries, as an object. Any other value has a single text.
fn cells(state: &Tree) -> Json {
    match unwrapped(state) {
        Value::Map(entries) => {
            entries.iter().map(|(key, value)| (cell(key), cell(value))).collect()
        }
        Value::Struct(inner) => match &inner.data {
            Data::Struct { fields } => {
                fields.iter().map(|(name, value)| (name.to_string(), cell(value))).collect()
            }
            _ => cell(state).into(),
        },
        _ => cell(state).into(),
    }
}

/// Describes the value of a field for a table.
fn cell(value: &Tree) -> String {
    written(value, str::to_owned)
}

/// Removes `Some` and structs with a single unnamed field from around a value. Keeps an `Id`, and keeps `Some(None)`,
/// which would otherwise look like `None`.
fn unwrapped(value: &Tree) -> &Tree {
    match value {
        Value::Option(Some(inner)) => match unwrapped(inner) {
            Value::Option(_) => value,
            content => content,
        },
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

/// Function that rewrites the strings in a value, and the names of its types and variants.
type Spelling = fn(&str) -> String;

/// Describes any value. The text is never empty.
fn written(value: &Tree, spell: Spelling) -> String {
    if let Some(name) = name_of_actor(value) {
        return name;
    }
    match unwrapped(value) {
        Value::Unit => "()".to_owned(),
        Value::Option(None) => "-".to_owned(),
        Value::Option(Some(inner)) => format!("Some({})", written(inner, spell)),
        Value::Bool(truth) => truth.to_string(),
        // JSON has no numbers of this size.
        Value::Number(Number::U128(number)) => number.to_string(),
        Value::Number(Number::I128(number)) => number.to_string(),
        Value::Number(number) => compact(&json(number)),
        Value::Char(character) => visible(spell(&character.to_string())),
        Value::String(text) => visible(spell(text)),
        Value::Bytes(bytes) => compact(&bytes.to_vec().into()),
        // Serde does not tell an array from a tuple.
        Value::Seq(items) | Value::Tuple(items) => list_text(items, spell),
        Value::Map(entries) => {
            let entry = |(key, value): &(Tree, Tree)| {
                format!("{}: {}", nested(key, spell), nested(value, spell))
            };
            format!("{{{}}}", with_commas(entries.iter().map(entry)))
        }
        Value::Struct(inner) => match &inner.data {
            data if is_empty(data) => spell(&inner.name),
            Data::Tuple { values } => list_text(values, spell),
            data => content_text(data, spell),
        },
        Value::Enum(inner) => variant_text(&spell(&inner.variant), &inner.data, spell),
    }
}

/// Describes a part of a larger value. Parentheses keep the fields of a struct apart from those around it.
fn nested(value: &Tree, spell: Spelling) -> String {
    let text = written(value, spell);
    if has_named_fields(value) { format!("({text})") } else { text }
}

/// Describes a list. Spaces separate its items, unless these contain spaces themselves.
fn list_text(items: &[Tree], spell: Spelling) -> String {
    let texts: Vec<_> = items.iter().map(|item| nested(item, spell)).collect();
    let separator = if texts.iter().any(|text| text.contains(' ')) { ", " } else { " " };
    format!("[{}]", texts.join(separator))
}

/// Describes a variant of an enum, as in `Ask`, `Ticket 3` or `Vote(term 1, granted true)`.
fn variant_text(name: &str, data: &Data<'static>, spell: Spelling) -> String {
    let content = content_text(data, spell);
    match data {
        _ if is_empty(data) => name.to_owned(),
        Data::NewType { value } if !needs_parentheses(value) => format!("{name} {content}"),
        _ => format!("{name}({content})"),
    }
}

/// Describes the fields of a struct or a variant, without anything around them.
fn content_text(data: &Data<'static>, spell: Spelling) -> String {
    match data {
        Data::Unit => String::new(),
        Data::NewType { value } => written(value, spell),
        Data::Tuple { values } => with_commas(values.iter().map(|value| nested(value, spell))),
        Data::Struct { fields } => with_commas(
            fields.iter().map(|(name, value)| format!("{name} {}", nested(value, spell))),
        ),
    }
}

/// Whether the only content of a variant would be misread after a mere space.
fn needs_parentheses(content: &Tree) -> bool {
    match unwrapped(content) {
        Value::Option(_) => true,
        Value::Enum(inner) => !is_empty(&inner.data),
        other => has_named_fields(other),
    }
}

fn has_named_fields(value: &Tree) -> bool {
    let Value::Struct(inner) = unwrapped(value) else { return false };
    matches!(&inner.data, Data::Struct { fields } if !fields.is_empty())
}

/// Whether a struct or a variant has nothing to show but its name.
fn is_empty(data: &Data<'static>) -> bool {
    match data {
        Data::Unit => true,
        Data::NewType { value } => matches!(value, Value::Unit),
        Data::Tuple { values } => values.is_empty(),
        Data::Struct { fields } => fields.is_empty(),
    }
}

/// Puts a blank string into quotes.
fn visible(text: String) -> String {
    if text.trim().is_empty() { format!("{text:?}") } else { text }
}

fn with_commas(texts: impl Iterator<Item = String>) -> String {
    texts.collect::<Vec<_>>().join(", ")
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

    #[derive(Serialize)]
    struct Tick;

    #[derive(Serialize)]
    enum Holder<T> {
        Reply(T),
        Normal { acks: T },
    }

    #[derive(Serialize)]
    enum Alarm {
        Timeout,
        ViewChange,
        ElectionTimeout,
        RetryTimer(u8),
    }

    fn label(value: &impl Serialize) -> String {
        with_names(&names(), || text(&tree(value)))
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
        assert_eq!(with_names(&names(), || text(&acknowledged)), "{[S1 1]: 9}");
        assert_eq!(text(&acknowledged), "{[0 1]: 9}");
        let timer = tree(&State::Following(Id::from(1)));
        assert_eq!(with_names(&names(), || lower_case_text(&timer)), "following Master");
    }

    #[test]
    fn a_timer_has_the_words_that_precede_timeout() {
        for (timer, expected) in [
            (tree(&()), "a"),
            (tree(&None::<u8>), "a"),
            (tree(&Alarm::Timeout), "a"),
            (tree(&Tick), "tick"),
            (tree(&Alarm::ViewChange), "view change"),
            (tree(&Alarm::ElectionTimeout), "election"),
            (tree(&Alarm::RetryTimer(2)), "retry 2"),
            (tree(&"LEASE_TIMEOUT"), "lease"),
            (tree(&Holder::Reply(Alarm::ViewChange)), "reply view change"),
        ] {
            assert_eq!(lower_case_text(&timer), expected);
        }
    }

    #[test]
    fn a_unit_type_is_shown_by_its_name() {
        assert_eq!(label(&()), "()");
        assert_eq!(label(&Tick), "Tick");
        assert_eq!(label(&Holder::Reply(())), "Reply");
        assert_eq!(shown(&Tick), "state=Tick");
        assert_eq!(shown(&Holder::Reply(())), "state=Reply");
        assert_eq!(shown(&Holder::Reply(Tick)), "state=Reply Tick");
    }

    #[test]
    fn an_empty_collection_is_visible() {
        let normal = Holder::Normal { acks: BTreeMap::<Id, u8>::new() };
        assert_eq!(label(&normal), "Normal(acks {})");
        assert_eq!(shown(&normal), "state=Normal; acks={}");
        assert_eq!(label(&Holder::Normal { acks: Vec::<Id>::new() }), "Normal(acks [])");
        assert_eq!(label(&Holder::Reply("")), "Reply \"\"");
    }

    #[test]
    fn different_options_have_different_texts() {
        assert_eq!(label(&[None, Some(None), Some(Some(1))]), "[- Some(-) 1]");
        assert_eq!(label(&[None, Some(())]), "[- ()]");
        assert_eq!(label(&Holder::Reply(None::<u8>)), "Reply(-)");
        assert_eq!(label(&Holder::Reply(Some(1))), "Reply 1");
        assert_eq!(label(&None::<u8>), "None");
        assert_eq!(shown(&None::<u8>), "state=-");
    }

    #[test]
    fn a_nested_value_shows_where_it_ends() {
        let log = || Log { entries: vec![1, 2] };
        assert_eq!(label(&State::Storing(log())), "Storing(entries [1 2])");
        assert_eq!(label(&Holder::Normal { acks: log() }), "Normal(acks (entries [1 2]))");
        assert_eq!(label(&[log(), log()]), "[(entries [1 2]), (entries [1 2])]");
        assert_eq!(label(&[State::Waiting(1), State::Idle]), "[Waiting 1, Idle]");
        assert_eq!(label(&Holder::Reply(State::Idle)), "Reply Idle");
        assert_eq!(label(&Holder::Reply(State::Between(1, None))), "Reply(Between(1, -))");
    }

    #[test]
    fn a_map_has_braces_unless_it_is_the_whole_state() {
        let acks = BTreeMap::from([(Id::from(0), State::Waiting(1)), (Id::from(1), State::Idle)]);
        assert_eq!(shown(&acks), "S1=Waiting 1; Master=Idle");
        assert_eq!(label(&Holder::Normal { acks }), "Normal(acks {S1: Waiting 1, Master: Idle})");
    }

    #[test]
    fn plain_values_have_no_quotes_and_all_their_digits() {
        assert_eq!(label(&('x', "One", -1, true)), "[x One -1 true]");
        assert_eq!(label(&u128::MAX), u128::MAX.to_string());
        assert_eq!(label(&i128::MIN), i128::MIN.to_string());
    }
}
