//! The objects and levels of the checks that count, and which of them a history has.

use history::{Function, History, Operation, Value};

use super::Anomaly;
use crate::judge::Misuse;

/// A promise that can be checked by counting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Level {
    /// Reads may lag, but in the end each node has every acknowledged change, and nothing else.
    Eventual,
    /// Every acknowledged element comes out of its queue, in any order.
    AtLeastOnce,
    /// Likewise, and none comes out twice.
    ExactlyOnce,
    /// No identifier is given out twice.
    Unique,
    /// Every read of a bank has the same total, and no negative balance.
    NoOverdraft,
    /// Every read of a bank has the same total.
    ConstantTotal,
}

impl Level {
    /// All levels.
    pub const ALL: [Level; 6] = [
        Level::Eventual,
        Level::AtLeastOnce,
        Level::ExactlyOnce,
        Level::Unique,
        Level::NoOverdraft,
        Level::ConstantTotal,
    ];

    /// Returns the name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Level::Eventual => "eventual",
            Level::AtLeastOnce => "at-least-once",
            Level::ExactlyOnce => "exactly-once",
            Level::Unique => "unique",
            Level::NoOverdraft => "no-overdraft",
            Level::ConstantTotal => "constant-total",
        }
    }

    /// Returns the level with this name.
    pub fn named(name: &str) -> Option<Level> {
        Level::ALL.into_iter().find(|level| level.name() == name)
    }

    /// Whether a history with this anomaly breaks the level.
    pub fn forbids(self, anomaly: Anomaly) -> bool {
        match anomaly {
            Anomaly::Unreceived | Anomaly::Late => false,
            Anomaly::Duplicated => matches!(self, Level::ExactlyOnce | Level::Unique),
            Anomaly::NegativeBalance => self == Level::NoOverdraft,
            Anomaly::Lost | Anomaly::Diverged | Anomaly::Unexpected | Anomaly::WrongTotal => true,
        }
    }
}

/// An object whose history can be checked by counting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Object {
    /// A value that is replaced as a whole.
    Register,
    /// Elements that are only added, such as the messages of a broadcast.
    Set,
    /// A number that is increased and decreased.
    Counter,
    /// Elements that are put in and taken out, in any order.
    Queue,
    /// A source of identifiers.
    UniqueIds,
    /// Accounts between which money moves.
    Bank,
}

impl Object {
    /// All objects. A history has the first one that allows its operations.
    pub const ALL: [Object; 6] = [
        Object::Register,
        Object::Set,
        Object::Counter,
        Object::Queue,
        Object::UniqueIds,
        Object::Bank,
    ];

    /// Returns the name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Object::Register => "register",
            Object::Set => "set",
            Object::Counter => "counter",
            Object::Queue => "queue",
            Object::UniqueIds => "unique-ids",
            Object::Bank => "bank",
        }
    }

    /// Returns the object with this name. All kinds of registers are one here.
    pub fn named(name: &str) -> Option<Object> {
        let name = if matches!(name, "cas-register" | "kv") { "register" } else { name };
        Object::ALL.into_iter().find(|object| object.name() == name)
    }

    /// Returns the levels of the object, the usual one first.
    pub fn levels(self) -> &'static [Level] {
        match self {
            Object::Register | Object::Set | Object::Counter => &[Level::Eventual],
            Object::Queue => &[Level::AtLeastOnce, Level::ExactlyOnce],
            Object::UniqueIds => &[Level::Unique],
            Object::Bank => &[Level::NoOverdraft, Level::ConstantTotal],
        }
    }

    /// Whether the object can also be checked for linearizability.
    pub fn has_order(self) -> bool {
        !matches!(self, Object::UniqueIds | Object::Bank)
    }

    /// Returns the first object that allows all operations of a history.
    pub fn of(history: &History) -> Option<Object> {
        Object::ALL.into_iter().find(|object| object.allows(history).is_ok())
    }

    /// Checks that the object has all functions of a history, and that their values have the right form.
    ///
    /// # Errors
    /// The first operation for which this does not hold.
    pub fn allows(self, history: &History) -> Result<(), Misuse> {
        if history.has_no_clock && self.has_order() {
            let problem = "without a clock, nothing shows which reads come last".to_owned();
            return Err(Misuse { operation: None, problem });
        }
        history.operations.iter().enumerate().try_for_each(|(place, one)| {
            self.check(history, one).map_err(|problem| Misuse { operation: Some(place), problem })
        })
    }

    fn check(self, history: &History, one: &Operation) -> Result<(), String> {
        use Function::{Add, Cas, Decrement, Delete, Dequeue, Drain, Enqueue, Increment};
        use Function::{Other, Read, Write};
        let names = &history.names;
        let name = || one.function.name(names);
        let result = if one.is_ok() { one.result } else { Value::Nil };
        let is_number = |value| matches!(value, Value::Nil | Value::Int(_));
        let is_list = |value| matches!(value, Value::Nil | Value::List(_));
        let (fits, value, form) = match (self, one.function) {
            (Object::Register, Read) => (names.map(result).is_none(), result, "no map"),
            (Object::Set, Read) | (Object::Queue, Drain) => (is_list(result), result, "a list"),
            (Object::Counter, Read) => (is_number(result), result, "a number"),
            (Object::Counter, Add | Increment | Decrement) => {
                (is_number(one.argument), one.argument, "a number")
            }
            (Object::Bank, Read) => (is_list(result), result, "a map or a list of balances"),
            (Object::Register, Write | Cas | Delete)
            | (Object::Set, Add)
            | (Object::Queue, Enqueue | Dequeue) => return Ok(()),
            (Object::UniqueIds, Other(_)) if name() == Function::GENERATE => return Ok(()),
            (Object::Bank, Other(_)) if name() == Function::TRANSFER => return Ok(()),
            _ => {
                let (level, object) = (self.levels()[0].name(), self.name());
                return Err(format!("the level {level} knows no `{}` of a {object}", name()));
            }
        };
        match fits {
            true => Ok(()),
            false => Err(format!(
                "`{}` of a {} has {form}, not {}",
                name(),
                self.name(),
                history::short(&names.show(value).to_string())
            )),
        }
    }
}
