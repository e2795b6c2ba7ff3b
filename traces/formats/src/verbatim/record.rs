//! A JSON object whose values stay as they are written, so that no number loses a digit.

use std::borrow::Cow;

use base::spelling::is_same;
use serde_json::value::RawValue;

use crate::error::Problem;
use crate::syntax::json_members::Members;
use crate::syntax::time::Time;
use history::short;

/// The fields of one JSON object, with their values as they are written.
pub(super) struct Record<'a>(pub Vec<(Cow<'a, str>, &'a RawValue)>);

impl<'a> Record<'a> {
    pub fn parse(text: &'a str) -> serde_json::Result<Record<'a>> {
        serde_json::from_str(text).map(|Members(fields)| Record(fields))
    }

    /// Returns a field in any spelling, even if it is null.
    pub fn find(&self, name: &str) -> Option<&'a str> {
        let exact = self.0.iter().find(|(own, _)| own == name);
        exact
            .or_else(|| self.0.iter().find(|(own, _)| is_same(own, name)))
            .map(|(_, value)| value.get())
    }

    pub fn get(&self, name: &str) -> Option<&'a str> {
        self.find(name).filter(|value| *value != "null")
    }

    /// Returns a field without quotes, and without the colon of a keyword.
    pub fn word(&self, name: &str) -> Option<&'a str> {
        self.get(name).map(|value| value.trim_matches('"').trim_start_matches(':'))
    }

    pub fn time(&self, field: &'static str) -> Result<Time, Problem> {
        let text = self.word(field).ok_or(Problem::Missing(field))?;
        let time = text.parse::<u64>().ok().map(Time::from).or_else(|| Time::parse(text));
        time.ok_or_else(|| Problem::Wrong { field, expected: "a time from 0", found: short(text) })
    }

    /// Returns an object with all other fields than those in the lists.
    pub fn without(&self, lists: [&[&str]; 2]) -> String {
        let is_kept = |own: &str| !lists.into_iter().flatten().any(|name| is_same(own, name));
        let kept = self.0.iter().filter(|(name, _)| is_kept(name));
        let kept =
            kept.map(|(name, value)| format!("{}:{value}", serde_json::Value::from(&**name)));
        format!("{{{}}}", Vec::from_iter(kept).join(","))
    }

    pub fn repeated_name(&self) -> Option<&str> {
        let mut names = Vec::from_iter(self.0.iter().map(|(name, _)| &**name));
        names.sort_unstable();
        names.windows(2).find(|pair| pair[0] == pair[1]).map(|pair| pair[0])
    }
}
