//! Single JSON values, as far as histories can contain them.

use std::borrow::Cow;
use std::fmt;

use serde::de::{Deserialize, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde_json::value::RawValue;

use super::time::Time;
use crate::error::{Problem, ProblemAtLine};
use history::{List, Names, Text, Value, short};

/// Converts an error of the JSON parser. `line` is the line in which the parsed text begins.
pub(crate) fn syntax(error: &serde_json::Error, line: u32) -> ProblemAtLine {
    let text = error.to_string();
    let text = text.split(" at line ").next().unwrap_or_default();
    let below = u32::try_from(error.line().saturating_sub(1)).unwrap_or(u32::MAX);
    let problem = Problem::syntax(if error.is_eof() {
        format!(
            "the JSON text ends in column {}, but is not complete; if the program that wrote it was \
             killed, delete the incomplete text",
            error.column()
        )
    } else {
        format!("{} (column {})", short(text), error.column())
    });
    problem.at(line.saturating_add(below))
}

/// Deserializes any value as `true`. If a `bool` field uses this function and is `false` by default, it says
/// whether the JSON object has the field.
pub(crate) fn is_given<'de, D: Deserializer<'de>>(deserializer: D) -> Result<bool, D::Error> {
    IgnoredAny::deserialize(deserializer).map(|_| true)
}

/// Deserializes a field in which `null` is a value, and differs from an absent field.
pub(crate) fn is_there<'de: 'a, 'a, D>(deserializer: D) -> Result<Option<Scalar<'a>>, D::Error>
where
    D: Deserializer<'de>,
{
    Scalar::deserialize(deserializer).map(Some)
}

/// Deserializes a field with a time, which may have a fraction.
pub(crate) fn exact_time<'de: 'a, 'a, D>(deserializer: D) -> Result<Scalar<'a>, D::Error>
where
    D: Deserializer<'de>,
{
    <&RawValue>::deserialize(deserializer).map(|raw| Scalar::time(raw.get()))
}

/// Description of a JSON object in [`Scalar::Other`].
pub(crate) const OBJECT: &str = "an object";

/// Any value of JSON. Values that histories cannot contain are kept only as a description for messages.
#[derive(Debug, Default)]
pub(crate) enum Scalar<'a> {
    #[default]
    Nothing,
    Bool(bool),
    Int(i64),
    /// A positive whole number that is too large for `Int`.
    Large(u64),
    /// A time that is no whole number.
    Fraction(Time),
    Text(Cow<'a, str>),
    List(Vec<Scalar<'a>>),
    /// A description of a value that no history can contain.
    Other(&'static str),
}

impl Scalar<'_> {
    /// Parses the JSON in a field with a time.
    pub(crate) fn time(json: &str) -> Scalar<'_> {
        if let Ok(number) = json.parse() {
            return Scalar::Int(number);
        }
        match Time::parse(json.trim_matches('"')) {
            Some(time) if time.has_fraction() => Scalar::Fraction(time),
            Some(time) => i64::try_from(time.whole).map_or(Scalar::Large(time.whole), Scalar::Int),
            None if json.starts_with('-') && !json.ends_with(".0") => {
                Scalar::Other("a negative number")
            }
            None => {
                serde_json::from_str(json).unwrap_or(Scalar::Other("a value that is too large"))
            }
        }
    }

    pub(crate) fn is_nothing(&self) -> bool {
        matches!(self, Scalar::Nothing)
    }

    /// Whether this is what Go writes for a field that was never set.
    pub(crate) fn is_zero(&self) -> bool {
        match self {
            Scalar::Nothing | Scalar::Bool(false) | Scalar::Int(0) => true,
            Scalar::Text(text) => text.is_empty(),
            _ => false,
        }
    }

    pub(crate) fn shown(&self) -> String {
        match self {
            Scalar::Nothing => "null".into(),
            Scalar::Bool(value) => value.to_string(),
            Scalar::Int(number) => number.to_string(),
            Scalar::Large(number) => number.to_string(),
            Scalar::Text(text) => format!("{:?}", short(text)),
            Scalar::Fraction(_) => "a fraction".into(),
            Scalar::List(_) => "a list".into(),
            Scalar::Other(what) => (*what).into(),
        }
    }

    #[cold]
    pub(crate) fn wrong(
        &self,
        field: &'static str,
        expected: &'static str,
        line: u32,
    ) -> ProblemAtLine {
        Problem::Wrong { field, expected, found: self.shown() }.at(line)
    }

    #[inline(always)]
    pub(crate) fn natural(&self, field: &'static str, line: u32) -> Result<u64, ProblemAtLine> {
        let number = match self {
            Scalar::Int(number) => u64::try_from(*number).ok(),
            Scalar::Large(number) => Some(*number),
            // Accepts a number in quotes, because some writers put quotes around every number.
            Scalar::Text(text) if text.bytes().all(|byte| byte.is_ascii_digit()) => {
                text.parse().ok()
            }
            _ => None,
        };
        number.ok_or_else(|| self.wrong(field, "0 or a positive whole number", line))
    }

    /// Interprets the value of the field `field` as a time. `u64::MAX` is refused, because it stands for the
    /// end of pending operations.
    #[inline(always)]
    pub(crate) fn moment(&self, field: &'static str, line: u32) -> Result<u64, ProblemAtLine> {
        let number = self.natural(field, line)?;
        let is_time = number < u64::MAX;
        is_time.then_some(number).ok_or_else(|| self.wrong(field, "less than 2^64 - 1", line))
    }

    #[inline(always)]
    pub(crate) fn text(&self, field: &'static str, line: u32) -> Result<&str, ProblemAtLine> {
        match self {
            Scalar::Nothing => Err(Problem::Missing(field).at(line)),
            Scalar::Text(text) => Ok(text),
            other => Err(other.wrong(field, "a text", line)),
        }
    }

    #[inline(always)]
    pub(crate) fn optional_text(
        &self,
        field: &'static str,
        names: &mut Names,
        line: u32,
    ) -> Result<Option<Text>, ProblemAtLine> {
        if self.is_nothing() {
            return Ok(None);
        }
        Ok(Some(names.intern(self.text(field, line)?)))
    }

    pub(crate) fn one_of<T: Copy>(
        &self,
        field: &'static str,
        expected: &'static str,
        known: &[(&str, T)],
        line: u32,
    ) -> Result<Option<T>, ProblemAtLine> {
        if self.is_nothing() {
            return Ok(None);
        }
        let text = self.text(field, line)?;
        let found = known.iter().find(|(name, _)| *name == text);
        found.map(|(_, value)| Some(*value)).ok_or_else(|| self.wrong(field, expected, line))
    }

    #[inline(always)]
    pub(crate) fn value(
        &self,
        field: &'static str,
        names: &mut Names,
        line: u32,
    ) -> Result<Value, ProblemAtLine> {
        Ok(match self {
            Scalar::Nothing => Value::Nil,
            Scalar::Bool(value) => Value::Bool(*value),
            Scalar::Int(number) => Value::Int(*number),
            Scalar::Text(text) => Value::Text(names.intern(text)),
            Scalar::List(items) => Value::List(list(items, field, names, line)?),
            Scalar::Large(number) => names.unsigned(*number),
            Scalar::Fraction(_) | Scalar::Other(_) => {
                let expected = "null, true, false, a whole number of 64 bits, a text, or a list";
                return Err(self.wrong(field, expected, line));
            }
        })
    }
}

fn list(
    items: &[Scalar<'_>],
    field: &'static str,
    names: &mut Names,
    line: u32,
) -> Result<List, ProblemAtLine> {
    let mut values = Vec::with_capacity(items.len());
    for item in items {
        values.push(item.value(field, names, line)?);
    }
    Ok(names.intern_list(&values))
}

impl<'de: 'a, 'a> Deserialize<'de> for Scalar<'a> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(ScalarVisitor)
    }
}

/// Makes a [`Scalar`] of any JSON value for serde.
struct ScalarVisitor;

impl<'de> Visitor<'de> for ScalarVisitor {
    type Value = Scalar<'de>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a value")
    }

    fn visit_unit<E>(self) -> Result<Scalar<'de>, E> {
        Ok(Scalar::Nothing)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Scalar<'de>, E> {
        Ok(Scalar::Bool(value))
    }

    fn visit_i64<E>(self, number: i64) -> Result<Scalar<'de>, E> {
        Ok(Scalar::Int(number))
    }

    fn visit_u64<E>(self, number: u64) -> Result<Scalar<'de>, E> {
        Ok(i64::try_from(number).map_or(Scalar::Large(number), Scalar::Int))
    }

    fn visit_f64<E>(self, number: f64) -> Result<Scalar<'de>, E> {
        // Writers without whole numbers write 7 as 7.0. Above this limit, floats cannot represent all whole
        // numbers.
        const EXACT: f64 = 9_007_199_254_740_992.0;
        if number.fract() == 0.0 && number.abs() <= EXACT {
            return Ok(Scalar::Int(number as i64));
        }
        if (EXACT..u64::MAX as f64).contains(&number) {
            return Ok(Scalar::Other("a float that is too large to be exact"));
        }
        let is_large = number.abs() >= EXACT;
        Ok(Scalar::Other(if is_large { "a number that is too large" } else { "a fraction" }))
    }

    fn visit_borrowed_str<E>(self, text: &'de str) -> Result<Scalar<'de>, E> {
        Ok(Scalar::Text(Cow::Borrowed(text)))
    }

    fn visit_str<E>(self, text: &str) -> Result<Scalar<'de>, E> {
        Ok(Scalar::Text(Cow::Owned(text.to_owned())))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Scalar<'de>, A::Error> {
        let mut list = Vec::new();
        while let Some(item) = items.next_element()? {
            list.push(item);
        }
        Ok(Scalar::List(list))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<Scalar<'de>, A::Error> {
        while entries.next_entry::<IgnoredAny, IgnoredAny>()?.is_some() {}
        Ok(Scalar::Other(OBJECT))
    }
}
