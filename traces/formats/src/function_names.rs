//! Finds the function that a word in a recording stands for. Tools and systems have different words for one
//! function, and spell them differently.

use rustc_hash::FxHashMap;

use crate::error::Problem;
use history::{Function, Names, short};

/// Further words for the functions of [`Function::NAMES`]. A function that the caller defines takes precedence
/// over such a word.
pub const SYNONYMS: [(&str, Function); 16] = [
    (GET_AND_SET[0], Function::Write),
    (GET_AND_SET[1], Function::Write),
    ("compare-and-set", Function::Cas),
    ("compare-and-swap", Function::Cas),
    ("del", Function::Delete),
    ("broadcast", Function::Add),
    ("offer", Function::Enqueue),
    ("enq", Function::Enqueue),
    ("poll", Function::Dequeue),
    ("deq", Function::Dequeue),
    ("incr", Function::Increment),
    ("incrby", Function::Increment),
    ("inc", Function::Increment),
    ("decr", Function::Decrement),
    ("decrby", Function::Decrement),
    ("dec", Function::Decrement),
];

/// Words for a write that returns the previous value. Quorate writes the first one.
pub(crate) const GET_AND_SET: [&str; 2] = ["getset", "get-and-set"];

/// Words for a compare-and-set that expects no value, and has only the new one as its argument.
const SET_IF_ABSENT: [&str; 3] = ["setnx", "set-nx", "set-if-absent"];

/// The functions that a recording may call, by their names.
#[derive(Debug)]
pub(crate) struct FunctionNames(FxHashMap<Box<str>, Function>);

impl FunctionNames {
    /// Returns the known functions, and those that the caller defines with the names `own`.
    pub fn new(own: &[String], names: &mut Names) -> FunctionNames {
        let mut functions: FxHashMap<Box<str>, Function> = FxHashMap::default();
        functions.extend(SYNONYMS.map(|(name, function)| (name.into(), function)));
        functions.extend(SET_IF_ABSENT.map(|name| (name.into(), Function::Cas)));
        for name in own.iter().map(String::as_str).chain([Function::GENERATE, Function::TRANSFER]) {
            functions.insert(name.into(), Function::Other(names.intern(name)));
        }
        // Adds the known functions last, so that the names of the caller do not replace them.
        functions.extend(Function::NAMES.map(|(name, function)| (name.into(), function)));
        FunctionNames(functions)
    }

    /// Returns the function with this name, or an error with the most similar known name.
    #[inline(always)]
    pub fn find(&self, name: &str) -> Result<Function, Problem> {
        match name {
            "read" => Ok(Function::Read),
            "write" => Ok(Function::Write),
            _ => self.look_up(name),
        }
    }

    /// Returns the function with this name in any spelling.
    pub fn known(&self, name: &str) -> Option<Function> {
        self.0.get(name).or_else(|| self.0.get(without_spelling(name).as_str())).copied()
    }

    fn look_up(&self, name: &str) -> Result<Function, Problem> {
        if let Some(function) = self.known(name) {
            return Ok(function);
        }
        let plain = without_spelling(name);
        if is_transaction(name) {
            return Err(Problem::Transaction { found: format!("`{name}`") });
        }
        // Suggests no synonyms, because most of them are so short that they resemble many unrelated words.
        let is_synonym = |known: &str| {
            SYNONYMS.iter().any(|(synonym, _)| *synonym == known) || SET_IF_ABSENT.contains(&known)
        };
        let known: Vec<&str> =
            self.0.keys().map(|known| &**known).filter(|known| !is_synonym(known)).collect();
        // Two more letters, as in `setxx`, are no slip: they name a condition that the shorter word would drop. And two
        // other letters make another word of a short one, as `send` is no `read`.
        let most = |known: &str| if plain.starts_with(known) || known.len() <= 4 { 1 } else { 2 };
        let nearest = base::nearest_name::closest(&plain, &known, most).map(str::to_owned);
        Err(Problem::UnknownFunction { name: short(name), nearest })
    }
}

/// Whether `name` is a word for a transaction.
pub(crate) fn is_transaction(name: &str) -> bool {
    ["txn", "transaction"].iter().any(|word| word.eq_ignore_ascii_case(name))
}

/// Whether `name`, which is a word for a write, says that the write returns the previous value.
pub(crate) fn is_get_and_set(name: &str) -> bool {
    let is_long_enough = name.len() >= GET_AND_SET[0].len();
    is_long_enough && GET_AND_SET.contains(&without_spelling(name).as_str())
}

/// Whether `function`, which the recording calls `name`, writes only to a key without a value.
#[inline(always)]
pub(crate) fn is_set_if_absent(function: Function, name: &str) -> bool {
    function == Function::Cas
        && name.starts_with(['s', 'S'])
        && SET_IF_ABSENT.contains(&without_spelling(name).as_str())
}

/// Converts a name such as `GETSET`, `getAndSet` or `get_and_set` to small letters with hyphens.
fn without_spelling(name: &str) -> String {
    let mut plain = String::with_capacity(name.len() + 2);
    let mut is_after_small = false;
    for character in name.chars() {
        if is_after_small && character.is_ascii_uppercase() {
            plain.push('-');
        }
        plain.push(if character == '_' { '-' } else { character.to_ascii_lowercase() });
        is_after_small = character.is_ascii_lowercase();
    }
    let joined = plain.replace('-', "");
    if SYNONYMS.iter().any(|(name, _)| *name == joined) { joined } else { plain }
}
