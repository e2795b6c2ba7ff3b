//! Coverage of a search: how often each kind of event fired, and which possible kinds never fired.
//!
//! Two events are of the same kind if they have the same type, and concern the same variant of a message, command
//! or timer, or a random choice with the same key (the name that the actor gave to the choice). A kind is possible
//! if the protocol declares it in [`Describe`](crate::Describe) and the bounds allow it. Undeclared kinds
//! appear in the coverage only if they fired.

use std::fmt::Debug;

use checker::system::{About, Ending, Environment, EventKind};
use serde::Serialize;

/// Number of times that one kind of event fired.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Covered {
    /// Name of the type of event, as in [`EventView`](crate::EventView). A `round` is a command or timeout
    /// with all messages that follow from it. The other fields then describe this command or timeout.
    pub kind: &'static str,
    /// Variant of the message, if the event concerns one. For the kind `client`: variant of the command, followed by
    /// the variants within it if commands differ in them, as in `Request Put`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
    /// Variant of the timer, if the event is a timeout.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timer: Option<String>,
    /// Key of the random choice, if the event makes one: the name that the actor gave to the choice.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub choice: Option<String>,
    /// Number of times that an event of this kind led to a state, including states that were known already. 0
    /// if such an event was possible but never fired.
    pub fired: u64,
}

impl Covered {
    pub(crate) fn of(kind: &'static str) -> Covered {
        Covered { kind, message: None, timer: None, choice: None, fired: 0 }
    }

    fn of_message(kind: &'static str, message: Option<String>) -> Covered {
        Covered { message, ..Covered::of(kind) }
    }

    /// Whether both values are about the same kind of event. The field `fired` may differ.
    fn is_same(&self, other: &Covered) -> bool {
        Covered { fired: 0, ..self.clone() } == Covered { fired: 0, ..other.clone() }
    }

    /// Returns the kind of event without details that are irrelevant to the question whether a rule of the protocol
    /// ever acts. `None` for a second delivery of a message.
    fn into_rule(self) -> Option<Covered> {
        let ending = EventKind::named(self.kind).and_then(EventKind::ending);
        match (self.kind, ending) {
            (_, Some(Ending::Copied)) => None,
            (kind, Some(Ending::Lost)) => Some(Covered { fired: self.fired, ..Covered::of(kind) }),
            // A round is a timeout, random choice or command, with the messages that follow from it.
            ("round", _) if self.timer.is_some() => Some(Covered { kind: "timeout", ..self }),
            ("round", _) if self.choice.is_some() => Some(Covered { kind: "random", ..self }),
            ("round", _) if self.message.is_some() => Some(Covered { kind: "client", ..self }),
            _ => Some(self),
        }
    }

    /// Returns the variant of the message or timer, or the key of the choice. `None` for an event that
    /// concerns only an actor, such as a crash.
    pub fn subject(&self) -> Option<&str> {
        self.message.as_deref().or(self.timer.as_deref()).or(self.choice.as_deref())
    }
}

/// Returns the name of an enum variant, read from the beginning of the value's `Debug` text. `None` if that
/// text does not begin with a name.
pub(crate) fn variant<T: Debug>(value: &T) -> Option<String> {
    first_name(&format!("{value:?}"))
}

fn first_name(text: &str) -> Option<String> {
    let end = text.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(text.len());
    let is_name = text.starts_with(|c: char| c.is_alphabetic() || c == '_');
    is_name.then(|| text[..end].to_owned())
}

/// Returns the kind of each command, from the `Debug` texts of all commands. The kind is the variant of the command. If
/// the commands of one variant contain different variants, as `Request(Put(1))` and `Request(Get)` do, these belong to
/// the kind. `None` for a command without any variant.
pub(crate) fn kinds_of_commands(commands: &[String]) -> Vec<Option<String>> {
    let named: Vec<_> =
        commands.iter().map(|one| (first_name(one), capitalised_words(one))).collect();
    let kind = |(outer, inner): &(Option<String>, Vec<&str>)| {
        let alike = || named.iter().filter(|(other, _)| other == outer);
        let inner =
            inner.iter().copied().filter(|word| alike().any(|(_, other)| !other.contains(word)));
        let words: Vec<&str> = outer.as_deref().into_iter().chain(inner).collect();
        (!words.is_empty()).then(|| words.join(" "))
    };
    named.iter().map(kind).collect()
}

/// Returns the names of types and variants in a `Debug` text. Words within strings are left out.
fn capitalised_words(text: &str) -> Vec<&str> {
    let unquoted = text.split(['"', '\'']).step_by(2);
    let words = unquoted.flat_map(|part| part.split(|c: char| !c.is_alphanumeric() && c != '_'));
    words.filter(|word| word.starts_with(char::is_uppercase)).collect()
}

/// Events that a protocol declares as possible in its system.
pub(crate) struct Declared {
    /// Variants of the messages that actors send each other.
    pub(crate) messages: Vec<&'static str>,
    pub(crate) timers: Vec<DeclaredTimer>,
    /// [Kind](kinds_of_commands) of each command that the bounds allow, in the order of their numbers.
    pub(crate) commands: Vec<Option<String>>,
    /// Whether at least one actor can crash.
    pub(crate) may_crash: bool,
}

/// A timer that the protocol can set, and the limit on how often it fires.
pub(crate) struct DeclaredTimer {
    pub(crate) variant: Option<String>,
    /// Index in [`Environment::timers`] of the limit on how often the timer fires; `None` for no limit.
    pub(crate) bound: Option<usize>,
}

/// Combines the events that `fired` in a search with all possible kinds, so that the result also names the
/// kinds that never fired. Each kind occurs once.
pub(crate) fn coverage(
    declared: &Declared,
    environment: &Environment,
    fired: Vec<Covered>,
) -> Vec<Covered> {
    let mut all = possible(declared, environment);
    fired.into_iter().for_each(|covered| add(&mut all, covered));
    // If a protocol declares no messages, `possible` lists a fault such as `drop` once, without a message.
    // This entry stands for a fault that never fired, so it is removed if the fault fired for any message.
    let is_vague = |covered: &Covered| covered.fired == 0 && covered.subject().is_none();
    let fired: Vec<_> = all.iter().filter(|c| c.fired > 0).map(|c| c.kind).collect();
    all.retain(|covered| !(is_vague(covered) && fired.contains(&covered.kind)));
    let order =
        |covered: &Covered| EventKind::ALL.iter().position(|kind| kind.name == covered.kind);
    all.sort_by(|a, b| {
        let by_count = b.fired.cmp(&a.fired);
        order(a).cmp(&order(b)).then(by_count).then_with(|| a.subject().cmp(&b.subject()))
    });
    all
}

fn add(all: &mut Vec<Covered>, covered: Covered) {
    match all.iter_mut().find(|known| known.is_same(&covered)) {
        Some(known) => known.fired += covered.fired,
        None => all.push(covered),
    }
}

/// Returns the kinds of events that had no effect in any scope, although the protocol declares them and the bounds of
/// some scope allow them. Such an event shows that a rule of the protocol does nothing, or that the scope is missing in
/// which the rule is needed. `covered` has the [events of all
/// scopes](crate::Instance::coverage_with_script).
///
/// Losses count together, whichever message is lost. Second deliveries of a message do not count, because a good
/// protocol ignores them.
pub fn never_fired(covered: impl IntoIterator<Item = Covered>) -> Vec<Covered> {
    let mut all = Vec::new();
    covered.into_iter().filter_map(Covered::into_rule).for_each(|covered| add(&mut all, covered));
    all.retain(|covered| covered.fired == 0);
    all
}

/// Lists all kinds of events that the protocol declares and the bounds allow, each with a count of 0.
fn possible(declared: &Declared, environment: &Environment) -> Vec<Covered> {
    // In a system with rounds, a command or timeout and all messages that follow from it are a single event,
    // which is counted as `round`.
    let begun = |kind: &EventKind| if environment.rounds { "round" } else { kind.name };
    let mut all = Vec::new();
    for kind in EventKind::ALL.into_iter().filter(|kind| (kind.is_allowed)(environment)) {
        match kind.about {
            About::Command => {
                for command in &declared.commands {
                    add(&mut all, Covered::of_message(begun(kind), command.clone()));
                }
            }
            About::Timer => {
                let limit = |index: usize| environment.timers[index].1;
                let timers = declared.timers.iter().filter(|t| t.bound.map(limit) != Some(0));
                all.extend(timers.map(|timer| Covered {
                    timer: timer.variant.clone(),
                    ..Covered::of(begun(kind))
                }));
            }
            About::Message(_) => {
                let messages = declared.messages.iter().map(|message| Some((*message).to_owned()));
                all.extend(messages.map(|message| Covered::of_message(kind.name, message)));
                if declared.messages.is_empty() && kind.bound.is_some() {
                    all.push(Covered::of(kind.name));
                }
            }
            About::Actor if declared.may_crash => all.push(Covered::of(kind.name)),
            // Adds nothing for crashes and restarts if no actor can crash, for random choices, because
            // protocols do not declare them, and for rounds. A round is a command or timeout with all
            // messages that follow from it, and is already listed under this command or timeout.
            About::Actor | About::Choice | About::Round => {}
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_event_has_to_have_an_effect_in_one_scope() {
        let message = |kind, name: &str, fired| Covered {
            fired,
            ..Covered::of_message(kind, Some(name.to_owned()))
        };
        let timer =
            |kind, fired| Covered { timer: Some("Elect".to_owned()), fired, ..Covered::of(kind) };
        let scopes = [
            message("deliver", "Ask", 0),
            message("deliver", "Tell", 0),
            message("duplicate", "Tell", 0),
            message("drop", "Ask", 0),
            timer("timeout", 0),
            Covered::of("restart"),
            message("deliver", "Ask", 1),
            message("drop", "Tell", 1),
            timer("round", 1),
        ];
        assert_eq!(never_fired(scopes), [message("deliver", "Tell", 0), Covered::of("restart")]);
    }

    #[test]
    fn commands_are_of_different_kinds_if_any_of_their_variants_differ() {
        let kinds = |commands: &[&str]| {
            let commands: Vec<_> = commands.iter().map(|text| (*text).to_owned()).collect();
            let kinds = kinds_of_commands(&commands).into_iter();
            kinds.map(|kind| kind.unwrap_or_else(|| "-".to_owned())).collect::<Vec<_>>()
        };
        assert_eq!(kinds(&["Put(1)", "Put(2)", "Get { from: Id(3) }"]), ["Put", "Put", "Get"]);
        assert_eq!(
            kinds(&[
                "Ask { id: Id(1), call: Put(1) }",
                "Ask { id: Id(2), call: Get }",
                "Stop(Now)"
            ]),
            ["Ask Put", "Ask Get", "Stop"]
        );
        assert_eq!(kinds(&["Put(\"A\")", "Put('B')", "7"]), ["Put", "Put", "-"]);
        assert_eq!(kinds(&["(1, Put)", "(2, Get)"]), ["Put", "Get"]);
    }

    #[derive(Debug)]
    #[allow(dead_code, reason = "`Debug` reads it")]
    enum Message {
        Ask,
        Tell { what: u8 },
        Both(u8, u8),
    }

    #[test]
    fn the_name_of_a_variant_is_the_first_word_of_its_debug_form() {
        let names = [Message::Ask, Message::Tell { what: 1 }, Message::Both(1, 2)];
        assert_eq!(names.map(|m| variant(&m)), ["Ask", "Tell", "Both"].map(|n| Some(n.to_owned())));
        assert_eq!((variant(&7), variant(&"x"), variant(&())), (None, None, None));
    }
}
