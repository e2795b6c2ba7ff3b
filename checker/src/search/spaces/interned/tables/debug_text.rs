//! Compares the texts that `Debug` prints for two values that are equal.

/// Number of characters that a remark quotes before and after the first difference of two texts.
const QUOTED: usize = 40;

/// Returns the parts of two texts around their first difference, or `None` if they describe the same value. The
/// order of the items between braces is ignored, because equal hash maps and sets print their items in any order.
pub(crate) fn difference(one: &str, other: &str) -> Option<[String; 2]> {
    if one == other || sorted(one) == sorted(other) {
        return None;
    }
    let common = one.chars().zip(other.chars()).take_while(|(a, b)| a == b).count();
    Some([one, other].map(|text| excerpt(text, common)))
}

/// Returns the characters of a text around the one with this index.
fn excerpt(text: &str, around: usize) -> String {
    let (begin, end) = (around.saturating_sub(QUOTED), around + QUOTED);
    let dots = |is_cut: bool| if is_cut { "…" } else { "" };
    let kept: String = text.chars().take(end).skip(begin).collect();
    format!("{}{kept}{}", dots(begin > 0), dots(text.chars().count() > end))
}

/// A bracket that is not closed yet, with the items in it so far.
struct Open {
    bracket: char,
    items: Vec<String>,
    /// The item that is being read.
    item: String,
}

/// Returns a text in which the items between each pair of braces are sorted. Texts with unmatched brackets, which
/// only a `Debug` written by hand prints, are returned as they are.
fn sorted(text: &str) -> String {
    let open = |bracket| Open { bracket, items: Vec::new(), item: String::new() };
    let (mut inner, mut outer) = (open(' '), Vec::new());
    let mut characters = text.chars();
    while let Some(character) = characters.next() {
        match character {
            '"' => copy_string(&mut characters, &mut inner.item),
            // Copies a character literal as a whole, because the character can be a bracket or a quote.
            '\'' if characters.clone().nth(1) == Some('\'') => {
                inner.item.push(character);
                inner.item.extend(characters.by_ref().take(2));
            }
            '{' | '[' | '(' => outer.push(std::mem::replace(&mut inner, open(character))),
            '}' | ']' | ')' => {
                let Some(around) = outer.pop() else { return text.to_owned() };
                let Open { bracket, mut items, item } = std::mem::replace(&mut inner, around);
                items.push(item.trim().to_owned());
                if bracket == '{' {
                    items.sort_unstable();
                }
                inner.item += &format!("{bracket}{}{character}", items.join(","));
            }
            ',' if !outer.is_empty() => {
                inner.items.push(inner.item.trim().to_owned());
                inner.item.clear();
            }
            _ => inner.item.push(character),
        }
    }
    if outer.is_empty() { inner.item } else { text.to_owned() }
}

/// Copies a string literal whose opening quote has just been read.
fn copy_string(characters: &mut impl Iterator<Item = char>, to: &mut String) {
    to.push('"');
    while let Some(character) = characters.next() {
        to.push(character);
        match character {
            '\\' => to.extend(characters.next()),
            '"' => break,
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_order_between_braces_is_ignored() {
        let same = [
            ("S { a: {1, 2}, b: {3: [4, 5], 6: []} }", "S { a: {2, 1}, b: {6: [], 3: [4, 5]} }"),
            ("{{1, 2}, {3}}", "{{3}, {2, 1}}"),
            (r#"{"}", "\"{", '{', '"'}"#, r#"{'"', '{', "\"{", "}"}"#),
        ];
        for (one, other) in same {
            assert_eq!(difference(one, other), None, "{one}");
        }
        let different = [
            ("[1, 2]", "[2, 1]"),
            ("(1, 2)", "(2, 1)"),
            ("S { a: 1, b: 2 }", "S { a: 2, b: 1 }"),
            ("{{1, 2}, {3}}", "{{1}, {2, 3}}"),
            (r#""{a, b}""#, r#""{b, a}""#),
            ("1 } {2, 3}", "2 } {2, 3}"),
            ("1 {2, 3", "2 {2, 3"),
            ("1, 2", "3, 2"),
        ];
        for (one, other) in different {
            assert_eq!(difference(one, other), Some([one.to_owned(), other.to_owned()]));
        }
    }

    #[test]
    fn long_texts_are_quoted_around_their_first_difference() {
        let text = |middle| format!("{}{middle}{}", "ä".repeat(100), "z".repeat(100));
        let quoted = |middle| format!("…{}{middle}{}…", "ä".repeat(40), "z".repeat(39));
        assert_eq!(difference(&text('1'), &text('2')), Some([quoted('1'), quoted('2')]));
    }
}
