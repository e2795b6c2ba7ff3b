//! The parts of an adapter's answers that all commands read alike.

use serde_json::Value;

use crate::spelling::field;

/// Greatest number of characters that are kept of an `error`.
const MOST_OF_AN_ERROR: usize = 1000;

/// Returns the field `error` of an answer as one line; `None` for the ways to write that there is no error.
pub fn error_text(error: &Value) -> Option<String> {
    // Go writes an error that is absent as an empty text.
    (!error.is_null() && error != "" && error != false).then(|| one_line(error))
}

/// Whether a line comes from a structured logger, and is no answer.
pub fn is_log_line(line: &Value) -> bool {
    let has_any = |names: &[&str]| names.iter().any(|name| field(line, name).is_some());
    let is_error =
        has_any(&["error", "adapter_error"]) && !has_any(&["msg", "message", "@message"]);
    !is_error
        && !has_any(&["sent", "state", "dump"])
        && has_any(&["level", "@level", "lvl", "levelname", "log.level", "severity"])
}

/// Writes an error as one line. Of a long one, keeps both ends.
fn one_line(error: &Value) -> String {
    let text = error.as_str().map_or_else(|| error.to_string(), str::to_owned);
    // Python ends a traceback with its cause, which has to come first if only the beginning is shown.
    let place = text.lines().rfind(|line| line.trim_start().starts_with("File \""));
    let text = match (place, text.lines().rfind(|line| !line.trim().is_empty())) {
        (Some(place), Some(cause)) if text.starts_with("Traceback") => {
            format!("{cause} ({})", place.trim())
        }
        _ => text,
    };
    let words = text.split(|c: char| c.is_whitespace() || c.is_control());
    let line = words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ");
    let mut characters: Vec<char> = line.chars().collect();
    if characters.len() > MOST_OF_AN_ERROR {
        characters.splice(MOST_OF_AN_ERROR / 2..characters.len() - MOST_OF_AN_ERROR / 2, ['…']);
    }
    characters.into_iter().collect()
}
