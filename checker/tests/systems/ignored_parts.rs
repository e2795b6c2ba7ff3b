//! Checks that no part of a protocol is ignored in silence: a system refuses the protocol, or names the part.

use std::borrow::Cow;
use std::sync::Arc;

use checker::system::{
    Cause, Condition, Environment, Ignored, NetworkKind, Pending, Property, Protocol, SendToClient,
    Step, System, client_id,
};
use checker::{Engine, Options, Watch, search_system};
use stateright::actor::{Actor, Id, Out, model_timeout};

const COMMAND: u8 = 0;
const GREETING: u8 = 1;
const ANSWER: u8 = 2;
const END: u8 = 3;

/// A protocol whose hooks can be switched on one by one, and each of its actors. After a command or its only timeout,
/// the first actor greets the second one, which answers the client.
#[derive(Clone, Default)]
struct Hooks {
    environment: Environment,
    has_no_command: bool,
    nobody_crashes: bool,
    close: Option<u8>,
    closes: Option<u8>,
    withholds: bool,
    has_obsolete: bool,
    timer_bound: Option<usize>,
    interchangeable: usize,
    greets_at_start: bool,
    /// Index to which the answer is sent; `None` for `send_to_client`.
    answers_to: Option<usize>,
}

impl Actor for Hooks {
    type Msg = u8;
    type State = ();
    type Timer = ();
    type Storage = ();
    type Random = ();

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) {
        if usize::from(id) == 0 {
            out.set_timer((), model_timeout());
            if self.greets_at_start {
                out.send(Id::from(1), GREETING);
            }
        }
    }

    fn on_timeout(&self, _: Id, _: &mut Cow<()>, (): &(), out: &mut Out<Self>) {
        out.send(Id::from(1), GREETING);
    }

    fn on_msg(&self, id: Id, _: &mut Cow<()>, _: Id, message: u8, out: &mut Out<Self>) {
        match (usize::from(id), message, self.answers_to) {
            (0, COMMAND, _) => out.send(Id::from(1), GREETING),
            (1, GREETING, None) => out.send_to_client(ANSWER),
            (1, GREETING, Some(index)) => out.send(Id::from(index), ANSWER),
            _ => {}
        }
    }
}

impl Protocol for Hooks {
    type Actor = Hooks;
    /// Sender of the last command, and receiver of the last answer.
    type Aux = (Option<Id>, Option<Id>);

    fn actors(&self) -> Vec<Hooks> {
        vec![self.clone(); 2 + self.interchangeable]
    }

    fn environment(&self) -> Environment {
        self.environment.clone()
    }

    fn properties(&self) -> Vec<Property<Hooks>> {
        let is_served =
            Condition::<Hooks>::Aux(|_, aux| aux.0 == aux.1 && aux.1 == Some(client_id(2)));
        vec![Property::sometimes("served", "the client that has asked gets the answer", is_served)]
    }

    fn initial_aux(&self) -> Self::Aux {
        (None, None)
    }

    fn record(&self, aux: &mut Cow<Self::Aux>, step: &Step<Hooks>) {
        if let Cause::Message { from, message: &COMMAND } = step.cause {
            aux.to_mut().0 = Some(from);
        }
        if step.received() == Some(&GREETING) {
            aux.to_mut().1 = step.sent.first().map(|sent| sent.to);
        }
    }

    fn command(&self, _: u8) -> Option<u8> {
        (!self.has_no_command).then_some(COMMAND)
    }

    fn timer_bound(&self, (): &()) -> Option<usize> {
        self.timer_bound
    }

    fn never_delivered(&self, _: &Pending<'_, Hooks>) -> Option<&'static str> {
        self.withholds.then_some("greetings")
    }

    fn is_obsolete(&self, pending: &Pending<'_, Hooks>) -> bool {
        self.has_obsolete && pending.envelope.message == END
    }

    fn interchangeable(&self) -> Vec<usize> {
        (2..2 + self.interchangeable).collect()
    }

    fn close(&self) -> Option<u8> {
        self.close
    }

    fn closes(&self, message: &u8) -> bool {
        self.closes == Some(*message)
    }

    fn may_crash(&self, _: Id) -> bool {
        !self.nobody_crashes
    }
}

type Change = fn(&mut Hooks);

fn hooks(changes: &[Change]) -> Hooks {
    let mut hooks = Hooks::default();
    hooks.environment.commands = 1;
    changes.iter().for_each(|change| change(&mut hooks));
    hooks
}

const ORDERED: Change = |hooks| hooks.environment.network = NetworkKind::Ordered;
const ROUNDS: Change = |hooks| hooks.environment.rounds = true;
const CRASH: Change = |hooks| hooks.environment.crashes = 1;
const RESTART: Change = |hooks| hooks.environment.restarts = 1;
const DUPLICATE: Change = |hooks| hooks.environment.duplicates = 1;
const CLOSE: Change = |hooks| hooks.close = Some(END);
const TIMERS: Change = |hooks| hooks.environment.timers = vec![("ticks", 1)];

#[test]
fn settings_that_would_hide_events_are_refused() {
    let cases: [(&[Change], &str); 4] = [
        (&[CLOSE], "an unordered network has no connections"),
        (&[CLOSE, CRASH], "an unordered network has no connections"),
        (&[CLOSE, ORDERED, ROUNDS], "no round delivers it"),
        (&[DUPLICATE, ORDERED], "never delivers a message twice"),
    ];
    for (changes, reason) in cases {
        let error = System::new(hooks(changes)).err().expect(reason).to_string();
        assert!(
            error.starts_with("the protocol contradicts itself: ") && error.contains(reason),
            "{error}"
        );
    }
}

#[test]
fn each_engine_names_exactly_the_parts_without_an_effect() {
    let closes_greeting: Change = |hooks| hooks.closes = Some(GREETING);
    let withholds: Change = |hooks| hooks.withholds = true;
    let obsolete: Change = |hooks| hooks.has_obsolete = true;
    let greets: Change = |hooks| hooks.greets_at_start = true;
    let cases: &[(&[Change], Option<Ignored>)] = &[
        (&[], None),
        (&[DUPLICATE, CRASH, RESTART, withholds, obsolete, greets], None),
        (&[DUPLICATE, ROUNDS], Some(Ignored::Duplicates)),
        (&[|hooks| hooks.has_no_command = true], Some(Ignored::Commands)),
        (&[|hooks| hooks.nobody_crashes = true], None),
        (&[CRASH, |hooks| hooks.nobody_crashes = true], Some(Ignored::Crashes)),
        (&[TIMERS], None),
        (&[TIMERS, |hooks| hooks.timer_bound = Some(0)], None),
        (&[|hooks| hooks.interchangeable = 2], None),
        (&[|hooks| hooks.interchangeable = 7], Some(Ignored::Symmetry)),
        (&[ORDERED, CLOSE, CRASH], None),
        (&[ORDERED, CLOSE, CRASH, RESTART], Some(Ignored::Close)),
        (&[ORDERED, CLOSE, CRASH, RESTART, |hooks| hooks.closes = Some(END)], None),
        (&[closes_greeting], Some(Ignored::Closes)),
        (&[closes_greeting, ORDERED, ROUNDS], Some(Ignored::Closes)),
        (&[closes_greeting, ORDERED], None),
        (&[withholds, ORDERED], Some(Ignored::NeverDelivered)),
        (&[withholds, ROUNDS], Some(Ignored::NeverDelivered)),
        (&[obsolete, ORDERED, CLOSE, CRASH], Some(Ignored::Obsolete)),
        (&[greets, ROUNDS], Some(Ignored::FirstMessages)),
        (&[|hooks| hooks.answers_to = Some(2)], None),
        (&[|hooks| hooks.answers_to = Some(3)], Some(Ignored::UnknownReceiver)),
    ];
    for (index, (changes, expected)) in cases.iter().enumerate() {
        for engine in [Engine::Quorate, Engine::QuorateDfs, Engine::StaterightBfs] {
            let system = Arc::new(System::new(hooks(changes)).expect("a system"));
            let options = Options { engine, keep_going: true, ..Options::default() };
            search_system(&system, &options, &Watch::new()).expect("a report");
            assert_eq!(system.ignored(), expected.as_slice(), "case {index}, {engine}");
        }
    }
}

/// A protocol that limits timers in its environment, and does not say which ones.
struct NoTimerBound;

impl Protocol for NoTimerBound {
    type Actor = Hooks;
    type Aux = ();

    fn actors(&self) -> Vec<Hooks> {
        Hooks::default().actors()
    }

    fn environment(&self) -> Environment {
        Environment { timers: vec![("ticks", 0)], ..Environment::default() }
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("true", "", Condition::Aux(|_, ()| true))]
    }

    fn initial_aux(&self) {}
}

#[test]
fn limits_on_timers_are_named_if_the_protocol_assigns_none() {
    for engine in [Engine::Quorate, Engine::StaterightBfs] {
        let system = Arc::new(System::new(NoTimerBound).expect("a system"));
        search_system(&system, &Options { engine, ..Options::default() }, &Watch::new())
            .expect("a report");
        assert_eq!(system.ignored(), [Ignored::TimerLimits], "{engine}");
    }
}

#[test]
fn a_limit_on_timers_that_does_not_exist_is_an_error_with_its_cause() {
    for engine in [Engine::Quorate, Engine::StaterightBfs] {
        let system = System::new(hooks(&[TIMERS, |hooks| hooks.timer_bound = Some(1)]));
        let options = Options { engine, ..Options::default() };
        let error = search_system(&Arc::new(system.expect("a system")), &options, &Watch::new());
        let error = error.expect_err("no report").to_string();
        assert!(error.contains("contradicts itself: `Protocol::timer_bound` returns 1"), "{error}");
    }
}

#[test]
fn an_answer_goes_to_the_id_from_which_commands_come() {
    for changes in [&[][..], &[ORDERED], &[ROUNDS]] {
        let system = Arc::new(System::new(hooks(changes)).expect("a system"));
        let report = search_system(&system, &Options::default(), &Watch::new()).expect("a report");
        assert_eq!(report.verdict, checker::Verdict::Holds);
    }
}
