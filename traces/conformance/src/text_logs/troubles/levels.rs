//! Finds the level of a line, whatever logger has written it.

use crate::input::timestamps;
use crate::text_logs::sentence::field;

/// The severity of a line, in the same terms for all loggers.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Level {
    /// Output for debugging, the frame of a stack, or prose around an excerpt.
    Noise,
    Info,
    Warning,
    Error,
    /// The line with the class and the message of an exception in Java.
    Exception,
    Fatal,
}

const NAMES: &[(Level, &[&str])] = &[
    (Level::Noise, &["trace", "debug", "d"]),
    (Level::Info, &["info", "notice", "i", "n"]),
    (Level::Warning, &["warn", "warning", "w"]),
    (Level::Error, &["error", "err", "erro", "e"]),
    (Level::Fatal, &["fatal", "fata", "panic", "crit", "critical", "c"]),
];

/// The last words of Go's runtime.
const CRASHES: [&str; 2] = ["panic: ", "fatal error: "];

pub(super) fn of(line: &str) -> Level {
    let in_field = || {
        let value = ["level", "@level"].iter().find_map(|key| field(line, key))?;
        named(value.split(|c: char| !c.is_ascii_alphabetic()).next()?)
    };
    if let Some(level) = in_field().or_else(|| Some(in_text(line)?.0)) {
        return level;
    }
    let begins_message = |words| {
        line.split_once(words).is_some_and(|(before, _)| {
            before.is_empty()
                || ["]: ", "| ", "\"", " F ", "Z "].iter().any(|end| before.ends_with(end))
        })
    };
    if CRASHES.into_iter().any(begins_message) {
        Level::Fatal
    } else if line.split([' ', '"', ':', '\\']).any(is_exception) {
        Level::Exception
    } else if timestamps::stamps(line).next().is_some() {
        // syslog keeps the level apart from the line.
        if line.contains("error") { Level::Warning } else { Level::Info }
    } else {
        Level::Noise
    }
}

/// Returns the first level that stands out from the words around it, and the text after it.
pub(super) fn in_text(line: &str) -> Option<(Level, &str)> {
    let mut rest = line;
    while !rest.is_empty() {
        let before = &line[..line.len() - rest.len()];
        let (word, after) =
            rest.split_at(rest.find([' ', '\t', '[', ']', ':']).unwrap_or(rest.len()));
        let stands_out = match word.len() {
            1 => after.starts_with(" | "),
            _ => {
                word.bytes().all(|byte| byte.is_ascii_uppercase())
                    || before.ends_with(['[', '\t']) && after.starts_with([']', '\t'])
            }
        };
        if stands_out && let Some(level) = named(word) {
            return Some((level, after));
        }
        rest = after.get(1..)?;
    }
    None
}

/// Returns whether a runtime has written the line, which then has no time.
pub(crate) fn is_crash(line: &str) -> bool {
    !line.contains('{') && matches!(of(line), Level::Fatal | Level::Exception)
}

pub(crate) fn is_in_stack_trace(line: &str) -> bool {
    let is_frame = || {
        [".java:", ".scala:", " Method)", " Source)", "... "]
            .iter()
            .any(|words| line.contains(words))
    };
    of(line) == Level::Exception
        || in_text(line).is_none() && field(line, "level").is_none() && is_frame()
}

fn named(word: &str) -> Option<Level> {
    let is_it = |name: &&str| name.eq_ignore_ascii_case(word);
    NAMES.iter().find(|(_, names)| names.iter().any(is_it)).map(|(level, _)| *level)
}

fn is_exception(word: &str) -> bool {
    word.contains('.') && (word.ends_with("Exception") || word.ends_with("Error"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_word_in_the_message_is_no_level() {
        for (line, level) in [
            (r#"{"msg":"an ERROR here","level":"info"}"#, Level::Info),
            (r#"{"log":"{\"msg\":\"x\",\"level\": \"fatal\"}"}"#, Level::Fatal),
            ("2026-03-09 08:15:00.1 C | etcdmain: x", Level::Fatal),
            ("2026-03-09T08:15:00Z\terror\tx", Level::Error),
            ("08:15:00 [myid:1] - WARN  [main] - FATAL is near", Level::Warning),
            ("Mar  9 08:15:00 h etcd[7]: panic: x", Level::Fatal),
            ("Mar  9 08:15:00 h etcd[7]: recovered from panic: x", Level::Info),
            ("Caused by: java.io.IOException: x", Level::Exception),
            ("at org.a.Thread.handleException(Thread.java:49)", Level::Noise),
            ("Then I got a fatal error: see below", Level::Noise),
        ] {
            assert_eq!(of(line), level, "{line}");
        }
    }
}
