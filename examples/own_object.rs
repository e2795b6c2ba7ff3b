//! A crate that defines two objects of its own, and gets the command `validate` for recordings of them: a
//! bank account, and a store whose writers hold fencing tokens.
//!
//! `cargo run --release --example own_object -- validate recording.jsonl`

use std::process::ExitCode;

use quorate::history::{History, Operation, Value};
use quorate::linearizability::{
    Judge, Misuse, Object, Of, Recorded, Translated, has_failed, has_result, key, operations_with,
};

// ---- An account --------------------------------------------------------------------------------

/// Bank accounts, one for each key. The balance of an account is never negative.
struct Account {
    /// Balance of every account before the first operation.
    opening: i64,
}

#[derive(Clone, PartialEq, Eq, Hash)]
enum Call {
    Deposit(i64),
    Withdraw(i64),
    /// Asks for the balance. The value is the balance that was returned.
    Balance(i64),
}

impl Object for Account {
    type State = i64;
    type Operation = (u32, Call);

    fn initial(&self) -> i64 {
        self.opening
    }

    /// Returns the balance after the call. Returns `None` if an account with this balance would refuse the
    /// call, or return another result than the recorded one.
    fn step(&self, balance: &i64, (_, call): &(u32, Call)) -> Option<i64> {
        match call {
            Call::Deposit(amount) => Some(balance + amount),
            Call::Withdraw(amount) => (balance >= amount).then_some(balance - amount),
            Call::Balance(told) => (told == balance).then_some(*balance),
        }
    }

    fn is_read_only(&self, (_, call): &(u32, Call)) -> bool {
        matches!(call, Call::Balance(_))
    }

    /// Returns the account that the operation concerns, as its key. Operations with different keys
    /// are judged separately, which is much faster.
    fn key(&self, (account, _): &(u32, Call)) -> Option<u32> {
        Some(*account)
    }
}

impl Recorded for Account {
    const NAME: &'static str = "account";
    const SUMMARY: &'static str =
        "a bank account with deposits and withdrawals, whose balance is never negative";
    const FUNCTIONS: &'static [quorate::history::Function] = &[];
    const NAMED_FUNCTIONS: &'static [&'static str] = &["deposit", "withdraw", "balance"];

    fn translate(history: &History) -> Result<Translated<Self>, Misuse> {
        // The opening balance comes from the option `--initial` or from the header of the recording.
        let opening = match history.conventions.initial {
            Value::Int(opening) => opening,
            _ => 0,
        };
        translated(Account { opening }, history, |operation| {
            let name = operation.function.name(&history.names);
            let call = match name {
                "deposit" => Call::Deposit(number(history, operation.argument)?),
                "withdraw" => Call::Withdraw(number(history, operation.argument)?),
                // Leaves out a `balance` call without a result, because the call neither changes the balance
                // nor tells it.
                _ if !has_result(operation) => return Ok(None),
                _ => Call::Balance(number(history, operation.result)?),
            };
            Ok(Some((key(operation), call)))
        })
    }
}

// ---- A fenced store ----------------------------------------------------------------------------

/// A store with fencing tokens. Each lease has a greater token than the lease before, and each write carries
/// the token of its lease. The store refuses a write if a greater token was already used to write.
struct FencedStore;

#[derive(Clone, PartialEq, Eq, Hash)]
enum Fenced {
    /// Grants a lease. The value is its token, or `None` if the call has not returned.
    Lease(Option<i64>),
    /// Writes with this token.
    Write(i64),
}

impl Object for FencedStore {
    /// The greatest token of all leases, and the greatest token that was used to write.
    type State = (i64, i64);
    type Operation = Fenced;

    fn initial(&self) -> (i64, i64) {
        (0, 0)
    }

    fn step(&self, &(given, written): &(i64, i64), call: &Fenced) -> Option<(i64, i64)> {
        match *call {
            Fenced::Lease(token) => {
                let token = token.unwrap_or(given + 1);
                (token > given).then_some((token, written))
            }
            Fenced::Write(token) => (token >= written).then_some((given, token)),
        }
    }
}

impl Recorded for FencedStore {
    const NAME: &'static str = "fenced-store";
    const SUMMARY: &'static str =
        "a store that refuses a write if an earlier write had a greater fencing token";
    const FUNCTIONS: &'static [quorate::history::Function] = &[];
    const NAMED_FUNCTIONS: &'static [&'static str] = &["lease", "write-with"];

    fn translate(history: &History) -> Result<Translated<Self>, Misuse> {
        translated(FencedStore, history, |operation| {
            let is_lease = operation.function.name(&history.names) == "lease";
            let token = |value| number(history, value);
            Ok(Some(match is_lease {
                true if has_result(operation) => Fenced::Lease(Some(token(operation.result)?)),
                true => Fenced::Lease(None),
                false => Fenced::Write(token(operation.argument)?),
            }))
        })
    }
}

// ---- Shared by both objects --------------------------------------------------------------------

/// Translates all operations of a recording into those of `object`. Failed operations are left out, because
/// they took no effect.
fn translated<T: Recorded>(
    object: T,
    history: &History,
    understand: impl Fn(&Operation) -> Result<Option<T::Operation>, String>,
) -> Result<Translated<T>, Misuse> {
    let understand = |operation: &Operation| {
        if has_failed(operation) { Ok(None) } else { understand(operation) }
    };
    let (entries, places) = operations_with(history, T::FUNCTIONS, T::NAMED_FUNCTIONS, understand)?;
    Ok(Translated { object, entries, places })
}

fn number(history: &History, value: Value) -> Result<i64, String> {
    match value {
        Value::Int(number) => Ok(number),
        other => Err(format!("expected a number, not {}", history.names.show(other))),
    }
}

/// The objects that the command `validate` of this program knows: the two above, and a register that comes with
/// Quorate. The module `quorate::linearizability::objects` has more objects.
static OBJECTS: [&dyn Judge; 3] = [
    &Of::<Account>::new(),
    &Of::<FencedStore>::new(),
    &Of::<quorate::linearizability::objects::Register>::new(),
];

fn main() -> ExitCode {
    quorate::main_with_objects(&[], &OBJECTS)
}
