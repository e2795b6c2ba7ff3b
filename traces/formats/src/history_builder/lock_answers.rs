//! Interprets answers of locks that are maps, such as `{:acquired true, :token 7}`. Other operations cannot have
//! maps as values, but a lock needs only to know whether the call succeeded.

use history::unjudged_answers::OF_LOCK;

use super::HistoryBuilder;
use history::ignored::Side;
use history::{Function, Value};

/// Names of the fields that say whether any call succeeded.
const SUCCESS: [&str; 3] = ["ok", "success", "succeeded"];

/// Returns the result of an operation on a lock whose answer is `map`, in EDN or JSON: `false` if the map says
/// that the call did not succeed, and otherwise nil. Keeps a map that says more as ignored.
pub(crate) fn lock_answer(
    function: Function,
    map: &[u8],
    side: Side,
    line: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Value {
    builder.notice(OF_LOCK, line);
    let text = String::from_utf8_lossy(map).to_lowercase();
    let words = text.split(|character: char| !character.is_alphanumeric() && character != '-');
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    let own: &[&str] = match function {
        Function::Acquire => &["acquired", "granted", "locked"],
        _ => &["released", "unlocked"],
    };
    let is_about_call = |name| SUCCESS.contains(&name) || own.contains(&name);
    let is_refused = words.windows(2).any(|pair| pair[1] == "false" && is_about_call(pair[0]));
    if !words.iter().all(|word| is_about_call(word) || matches!(*word, "true" | "false")) {
        match side {
            Side::Call => builder.ignore("value", side, &text),
            _ => builder.ignore("result", Side::Result, &text),
        }
    }
    if is_refused { Value::Bool(false) } else { Value::Nil }
}
