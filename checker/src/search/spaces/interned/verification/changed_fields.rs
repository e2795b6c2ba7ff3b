//! Compares the `Debug` texts of two values, and names only the fields that differ. Errors show this difference,
//! because the text of a whole state can have thousands of characters.

/// Returns a text such as `log[1].term: 1 → 2` for each field whose value differs. `before` and `after` are the `Debug`
/// texts of two values of the same type.
pub(crate) fn changed_fields(before: &str, after: &str) -> Vec<String> {
    let mut changes = Vec::new();
    compare("", before, after, &mut changes);
    changes
}

fn compare(path: &str, before: &str, after: &str, changes: &mut Vec<String>) {
    if before == after {
        return;
    }
    if let (Some(old), Some(new)) = (Group::read(before), Group::read(after))
        && let Some(fields) = old.fields(&new)
    {
        for (field, before, after) in fields {
            let dot = if path.is_empty() || field.is_empty() || field.starts_with('[') {
                ""
            } else {
                "."
            };
            compare(&format!("{path}{dot}{field}"), before, after, changes);
        }
        return;
    }
    let name = if path.is_empty() { String::new() } else { format!("{path}: ") };
    changes.push(format!("{name}{before} → {after}"));
}

/// Text of a value that consists of others, such as `Entry { term: 1, command: 2 }`.
struct Group<'a> {
    /// Text in front of the opening bracket.
    name: &'a str,
    opening: char,
    items: Vec<&'a str>,
}

impl<'a> Group<'a> {
    /// Splits a text at the commas between its items. Returns `None` if the text is not a single group.
    fn read(text: &'a str) -> Option<Group<'a>> {
        let begin = text.find(['(', '[', '{', '"', '\''])?;
        let opening = text[begin..].chars().next().filter(|char| !['"', '\''].contains(char))?;
        let inner = text.strip_suffix([')', ']', '}'])?.get(begin + 1..)?;
        let (mut items, mut start, mut depth, mut quote) = (Vec::new(), 0, 0_usize, None);
        let mut chars = inner.char_indices();
        while let Some((index, char)) = chars.next() {
            match (quote, char) {
                (Some(_), '\\') => drop(chars.next()),
                (Some(open), _) if open == char => quote = None,
                (Some(_), _) => {}
                (None, '"' | '\'') => quote = Some(char),
                (None, '(' | '[' | '{') => depth += 1,
                (None, ')' | ']' | '}') => depth = depth.checked_sub(1)?,
                (None, ',') if depth == 0 => {
                    items.push(inner[start..index].trim());
                    start = index + 1;
                }
                (None, _) => {}
            }
        }
        items.extend(Some(inner[start..].trim()).filter(|last| !last.is_empty()));
        (depth == 0 && quote.is_none()).then_some(Group { name: &text[..begin], opening, items })
    }

    /// Pairs the items of two groups that have the same fields. Each pair begins with the name of the field, which is
    /// empty if a value only wraps another one, as `Some(1)` does. Returns `None` for different groups, and for sets,
    /// whose items have no names.
    fn fields(&self, other: &Group<'a>) -> Option<Vec<(String, &'a str, &'a str)>> {
        let is_alike = (self.name, self.opening, self.items.len())
            == (other.name, other.opening, other.items.len());
        let pairs = self.items.iter().zip(&other.items).enumerate();
        let fields = pairs.map(|(index, (before, after))| match self.opening {
            '[' => Some((format!("[{index}]"), *before, *after)),
            '(' if self.items.len() == 1 => Some((String::new(), *before, *after)),
            '(' => Some((index.to_string(), *before, *after)),
            _ => {
                let ((name, before), (same, after)) =
                    (before.split_once(": ")?, after.split_once(": ")?);
                let is_name = name.chars().all(|char| char.is_alphanumeric() || char == '_');
                (is_name && name == same).then(|| (name.to_owned(), before, after))
            }
        });
        is_alike.then(|| fields.collect())?
    }
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use super::changed_fields;

    #[derive(Clone, Debug)]
    #[allow(dead_code, reason = "`Debug` reads it")]
    struct State {
        role: Role,
        log: Vec<(u8, &'static str)>,
        heard: BTreeSet<u8>,
        votes: BTreeMap<u8, bool>,
        part: Option<Box<State>>,
    }

    #[derive(Clone, Debug)]
    #[allow(dead_code, reason = "`Debug` reads it")]
    enum Role {
        Follower,
        Leader { next: u8 },
    }

    fn changes(change: impl FnOnce(&mut State)) -> Vec<String> {
        let part = State {
            role: Role::Follower,
            log: vec![(1, "a, (\"b"), (1, "c")],
            heard: BTreeSet::from([1]),
            votes: BTreeMap::from([(1, true)]),
            part: None,
        };
        let before = State { part: Some(Box::new(part.clone())), ..part };
        let mut after = before.clone();
        change(&mut after);
        changed_fields(&format!("{before:?}"), &format!("{after:?}"))
    }

    #[test]
    fn only_the_changed_fields_are_named() {
        assert!(changes(|_| {}).is_empty());
        let of_part = |state: &mut State| state.part.as_mut().expect("a part").log[1].0 = 2;
        assert_eq!(changes(of_part), ["part.log[1].0: 1 → 2"]);
        let several = |state: &mut State| {
            state.role = Role::Leader { next: 1 };
            state.heard.insert(2);
            state.votes.insert(1, false);
        };
        let expected =
            ["role: Follower → Leader { next: 1 }", "heard: {1} → {1, 2}", "votes.1: true → false"];
        assert_eq!(changes(several), expected);
    }

    #[test]
    fn a_text_that_is_no_group_is_shown_whole() {
        assert_eq!(changed_fields("1", "2"), ["1 → 2"]);
        assert_eq!(changed_fields("A(1) B(2)", "A(1) B(3)"), ["A(1) B(2) → A(1) B(3)"]);
        assert_eq!(changed_fields("'(' x)", "')' x)"), ["'(' x) → ')' x)"]);
    }
}
