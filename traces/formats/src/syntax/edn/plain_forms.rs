//! Fast paths for the forms that histories mostly consist of: short numbers, keywords, and vectors of these in one
//! line. Anything else is left to the scanner.

use super::{DEEPEST, Raw, Scanner, is_delimiter, table};

/// The usual bytes of atoms, none of which has a special meaning at any place.
const ORDINARY: [bool; 256] = table(b":-0123456789abcdefghijklmnopqrstuvwxyz");

/// For each byte, its effect on the depth of vectors. Bytes that plain vectors lack make them too deep.
const NESTING: [i32; 256] = {
    let mut effects = [DEEPEST as i32; 256];
    let mut byte = 0;
    while byte < 256 {
        effects[byte] = match byte as u8 {
            b'[' => 1,
            b']' => -1,
            b' ' | b',' => 0,
            _ if ORDINARY[byte] => 0,
            _ => effects[byte],
        };
        byte += 1;
    }
    effects
};

impl<'a> Raw<'a> {
    /// Returns the number, if the form consists of at most 18 digits.
    #[inline(always)]
    pub fn plain_number(&self) -> Option<i64> {
        (1..=18).contains(&self.bytes.len()).then_some(())?;
        self.bytes.iter().try_fold(0, |number, byte| {
            byte.is_ascii_digit().then(|| number * 10 + i64::from(byte - b'0'))
        })
    }

    /// Returns the atoms of a vector such as `[1 nil]`, if there are exactly `N`.
    #[inline(always)]
    pub(super) fn plain_atoms<const N: usize>(&self) -> Option<[Raw<'a>; N]> {
        let mut forms = [*self; N];
        let mut rest = self.bytes;
        for (index, form) in forms.iter_mut().enumerate() {
            (form.bytes, rest) = atom(rest.strip_prefix(if index == 0 { b"[" } else { b" " })?)?;
        }
        (rest == b"]").then_some(forms)
    }
}

impl<'a> Scanner<'a> {
    /// Returns the text that was not read yet.
    pub fn rest(&self) -> &'a [u8] {
        &self.bytes[self.at..]
    }

    /// Reads a plain value of a map with the comma after it, or nothing. `rest` is the text after its key.
    #[inline(always)]
    pub fn plain_value(&mut self, rest: &'a [u8]) -> Option<Raw<'a>> {
        let (value, rest) = if rest.starts_with(b"[") { vector(rest, 1)? } else { atom(rest)? };
        let ([b',', b' ', rest @ ..] | [b' ', rest @ ..] | rest) = rest;
        self.at = self.bytes.len() - rest.len();
        Some(Raw::edn(value, self.line))
    }

    /// Reads the next form if it consists of at most 18 digits, which always fit into 64 bits. Long lists have little
    /// else, and this path is several times as fast as the one for any form.
    #[inline]
    pub fn plain_number(&mut self) -> Option<i64> {
        let start = self.at + usize::from(matches!(self.peek(), Some(b' ' | b',')));
        let (mut at, mut number) = (start, 0_i64);
        while let Some(digit @ b'0'..=b'9') = self.bytes.get(at) {
            number = number.wrapping_mul(10).wrapping_add(i64::from(digit - b'0'));
            at += 1;
        }
        let has_end = self.bytes.get(at).map_or(self.is_whole, |byte| is_delimiter(*byte));
        let is_plain = has_end && (1..=18).contains(&(at - start));
        is_plain.then(|| self.at = at)?;
        Some(number)
    }

    /// Skips the next vector if it is plain. Returns whether it did.
    pub(super) fn skip_plain_vector(&mut self, depth: usize) -> bool {
        let Some((vector, _)) = vector(&self.bytes[self.at..], depth) else { return false };
        self.at += vector.len();
        true
    }
}

/// Splits an atom of ordinary bytes off a text.
#[inline(always)]
pub(super) fn atom(text: &[u8]) -> Option<(&[u8], &[u8])> {
    let length = text.iter().position(|byte| !ORDINARY[usize::from(*byte)])?;
    (length > 0 && is_delimiter(text[length])).then(|| text.split_at(length))
}

/// Splits off the vector with which a text begins, if it has only plain atoms and further vectors, in one line. Such
/// vectors are most of a history of transactions, and need only their brackets to be counted.
#[inline]
fn vector(text: &[u8], depth: usize) -> Option<(&[u8], &[u8])> {
    let mut open = 0;
    for (length, &byte) in text.iter().enumerate() {
        // Adds without a branch, because the processor cannot predict where the brackets are.
        open += NESTING[usize::from(byte)];
        if open == 0 {
            return Some(text.split_at(length + 1));
        } else if open as usize + depth >= DEEPEST {
            break;
        }
    }
    None
}
