//! Masks secrets in the JSON that the user's programs have written. Only its texts change, so that it stays valid even if
//! a number has the digits of a secret.

use std::fs::File;
use std::path::Path;

use formats::directory::histories_of_test;
use formats::passwords::Passwords;
use serde_json::Value;

use crate::Error;

/// Masks the histories that the test of a run has left, and saves them as plain text.
pub(super) fn mask_histories(directory: &Path, passwords: &Passwords) -> Result<(), Error> {
    let names = histories_of_test(directory).into_iter().filter(|_| !passwords.is_empty());
    let results = Vec::from_iter(names.map(|name| mask_history(&directory.join(name), passwords)));
    results.into_iter().collect()
}

/// Deletes a file that cannot be masked, because nobody knows what it contains.
fn mask_history(path: &Path, passwords: &Passwords) -> Result<(), Error> {
    let mask = || {
        let bytes = formats::decompressed(Box::new(File::open(path)?))?;
        let old = std::io::read_to_string(base::text::decoded(bytes))?;
        std::fs::write(
            path,
            String::from_iter(old.lines().map(|line| masked(line, passwords) + "\n")),
        )
    };
    mask().map_err(|error| {
        drop(std::fs::remove_file(path));
        Error::file(path, format!("was deleted, because its secrets cannot be masked: {error}"))
    })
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

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    #[test]
    fn no_history_keeps_a_secret_however_it_was_saved() {
        let (folder, mut passwords) =
            (tempfile::tempdir().expect("a folder"), Passwords::default());
        passwords.add("s3cret");
        let script = r#"mkdir -p test/histories && cd test/histories && line='{"value":"s3cret"}'
            printf '%s\377\n' "$line" > 1; echo "$line" | gzip | head -c 30 > 2; echo "$line" | gzip > 3"#;
        let made = Command::new("sh").args(["-c", script]).current_dir(&folder).status();
        assert!(made.expect("a shell").success());

        let error = mask_histories(folder.path(), &passwords).expect_err("the first is no text");
        assert!(error.to_string().contains("1: was deleted"), "{error}");
        assert_eq!(histories_of_test(folder.path()), ["test/histories/3"]);
        let masked = std::fs::read_to_string(folder.path().join("test/histories/3"));
        assert_eq!(masked.expect("text"), "{\"value\":\"***\"}\n");
    }
}
