//! Masks secrets in the JSON that the user's programs have written. Only its texts change, so that it stays valid even if
//! a number has the digits of a secret.

use std::path::Path;

use formats::passwords::Passwords;
use serde_json::Value;

use crate::{Error, histories_of_test};

/// Masks the histories that the test of a run has left.
pub(super) fn mask_histories(directory: &Path, passwords: &Passwords) -> Result<(), Error> {
    for name in histories_of_test(directory).iter().filter(|_| !passwords.is_empty()) {
        let path = directory.join(name);
        let Ok(old) = base::text::read(&path) else { continue };
        let new = String::from_iter(old.lines().map(|line| masked(line, passwords) + "\n"));
        std::fs::write(&path, new)
            .map_err(|error| Error::file(&path, format!("cannot be written: {error}")))?;
    }
    Ok(())
}

/// A text that is no JSON is masked as a whole.
pub(super) fn masked(text: &str, passwords: &Passwords) -> String {
    match serde_json::from_str::<Value>(text) {
        Ok(old) => match masked_value(&old, passwords) {
            new if new == old => text.to_owned(),
            new => new.to_string(),
        },
        Err(_) => passwords.masked(text),
    }
}

fn masked_value(value: &Value, passwords: &Passwords) -> Value {
    match value {
        Value::String(text) => passwords.masked(text).into(),
        Value::Array(all) => all.iter().map(|one| masked_value(one, passwords)).collect(),
        Value::Object(all) => all
            .iter()
            .map(|(name, one)| (passwords.masked(name), masked_value(one, passwords)))
            .collect(),
        other => other.clone(),
    }
}
