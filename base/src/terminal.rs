//! Makes text from files and adapters harmless and short enough for a terminal.

/// Replaces control characters by their escapes in JSON, so that a report in JSON keeps its meaning. Line breaks and
/// tabs stay. The result has only characters that XML allows.
pub fn escaped(text: &str) -> String {
    let mut safe = String::with_capacity(text.len());
    for character in text.replace("\r\n", "\n").chars() {
        let reorders_text = matches!(character, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
        let breaks_xml = matches!(character, '\u{fffe}' | '\u{ffff}');
        if reorders_text
            || breaks_xml
            || character.is_control() && !matches!(character, '\n' | '\t')
        {
            safe += &format!("\\u{:04x}", u32::from(character));
        } else {
            safe.push(character);
        }
    }
    safe
}

/// Shortens a long text to its `first` and its `last` characters.
pub fn without_middle(text: &str, first: usize, last: usize) -> String {
    let begin_of_last = text.char_indices().rev().take(last).last();
    match (text.char_indices().nth(first), begin_of_last) {
        (Some((from, _)), Some((to, _))) if from < to => {
            format!("{} … {}", &text[..from], &text[to..])
        }
        _ => text.to_owned(),
    }
}

/// Puts a word into single quotes for a shell.
///
/// `shlex` would change the commands that reports suggest: it quotes `NAME=VALUE`, and uses double quotes for some
/// words, which are harder to edit safely.
#[must_use]
pub fn single_quoted(word: &str) -> String {
    format!("'{}'", word.replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_characters_that_command_a_terminal_are_escaped() {
        let text = "é\t\x1b[2J\ra\u{9b}\u{202e}\r\n";
        assert_eq!(super::escaped(text), "é\t\\u001b[2J\\u000da\\u009b\\u202e\n");
    }
}
