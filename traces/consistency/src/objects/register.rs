//! Registers: one value for each key, which is read and written as a whole.
//!
//! Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects" (TOPLAS 1990), section
//! 2.

use history::{Function, History};
use linearize::{Access, Object};

use crate::judge::{
    Misuse, Numbers, Recorded, StateWords, Translated, has_get_and_set, key, operations,
    without_expectation,
};

/// An operation on one key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Call {
    /// Number of the key.
    pub key: u32,
    /// The effect on the value.
    pub access: Access,
}

/// The initial value and the behaviour of both [`Register`] and [`CasRegister`]. Numbers represent the values.
#[derive(Clone, Copy, Debug)]
struct Cells {
    initial: u32,
    /// Whether some compare-and-sets stand for writes that have returned the previous value.
    has_get_and_set: bool,
}

macro_rules! register {
    ($(#[$doc:meta])* $name:ident, $text:literal, $summary:literal, $functions:expr) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug)]
        pub struct $name(Cells);

        impl $name {
            /// Creates registers that all have the value `initial` at first.
            pub fn holding(initial: u32) -> $name {
                $name(Cells { initial, has_get_and_set: false })
            }
        }

        impl Object for $name {
            type State = u32;
            type Operation = Call;

            fn initial(&self) -> u32 {
                self.0.initial
            }

            fn step(&self, state: &u32, call: &Call) -> Option<u32> {
                call.access.step(*state)
            }

            fn is_read_only(&self, call: &Call) -> bool {
                call.access.is_read_only()
            }

            fn key(&self, call: &Call) -> Option<u32> {
                Some(call.key)
            }

            fn without_result(&self, call: &Call) -> Option<Call> {
                let access = match self.0.has_get_and_set {
                    true => without_expectation(call.access),
                    false => call.access,
                };
                (!access.is_read_only()).then_some(Call { access, ..*call })
            }

            fn initial_value(&self) -> Option<u32> {
                Some(self.0.initial)
            }

            fn access(&self, call: &Call) -> Option<Access> {
                Some(call.access)
            }
        }

        impl Recorded for $name {
            const NAME: &'static str = $text;
            const SUMMARY: &'static str = $summary;
            const FUNCTIONS: &'static [Function] = $functions;

            fn describe_state(state: &u32, words: &StateWords<'_>) -> Option<String> {
                Some(words.value(*state))
            }

            fn translate(history: &History) -> Result<Translated<Self>, Misuse> {
                Self::translate_with(history, &mut Numbers::default())
            }

            fn translate_with(
                history: &History,
                numbers: &mut Numbers,
            ) -> Result<Translated<Self>, Misuse> {
                let initial = numbers.of(history.conventions.initial);
                let (entries, places) = operations(history, Self::FUNCTIONS, |operation| {
                    let access = numbers.access(history, operation)?;
                    Ok(access.map(|access| Call { key: key(operation), access }))
                })?;
                let cells = Cells { initial, has_get_and_set: has_get_and_set(history) };
                Ok(Translated { object: $name(cells), entries, places })
            }
        }
    };
}

register!(
    /// A value for each key, with reads and writes.
    Register,
    "register",
    "a value, which can be read and written",
    &[Function::Read, Function::Write]
);

register!(
    /// A value for each key, with reads, writes and compare-and-set.
    CasRegister,
    "cas-register",
    "a value, which can be read, written, and replaced if it equals an expected one",
    &[Function::Read, Function::Write, Function::Cas]
);
