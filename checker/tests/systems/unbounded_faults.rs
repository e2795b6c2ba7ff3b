//! What a search with unbounded faults finds beyond the bounds, and what it refuses.

use std::borrow::Cow;
use std::sync::Arc;
use std::time::Duration;

use checker::search::Cut;
use checker::system::{
    Condition, Environment, Event, NeedsBounds, NetworkKind, Pending, Property, Protocol, Step,
    System, SystemState,
};
use checker::{Limits, Options, Report, Verdict, Watch, search_system};
use stateright::actor::{Actor, Id, Out, model_timeout};

/// Actor 0 sends a message to actor 1, which counts some event.
#[derive(Clone, Default)]
struct Counter {
    counts: Counts,
    /// The count stops at this value.
    most: u32,
    /// The count that violates the invariant.
    forbidden: Option<u32>,
    environment: Environment,
    /// The answer of `reads_network` for a further invariant: that the count is 1 if nothing is in flight.
    quiescence: Option<Option<bool>>,
    asks_for_sender: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
enum Counts {
    #[default]
    Copies,
    Heartbeats,
    Restarts,
    /// The actors answer each message with the next number.
    Answers,
    /// The history counts heartbeats.
    InHistory,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize)]
struct Memory {
    count: u32,
}

impl Actor for Counter {
    type Msg = u32;
    type Timer = ();
    type State = Memory;
    type Storage = u32;
    type Random = ();

    fn on_start(&self, id: Id, saved: &Option<u32>, out: &mut Out<Self>) -> Memory {
        let count = saved.map_or(0, |saved| self.most.min(saved + 1));
        match (usize::from(id), self.counts) {
            (1, Counts::Restarts) => out.save(count),
            (0, Counts::Copies | Counts::Answers) => out.send(1.into(), 1),
            (0, Counts::Heartbeats | Counts::InHistory) => out.set_timer((), model_timeout()),
            _ => {}
        }
        Memory { count }
    }

    fn on_timeout(&self, _: Id, _: &mut Cow<Memory>, (): &(), out: &mut Out<Self>) {
        out.send(1.into(), 1);
        out.set_timer((), model_timeout());
    }

    fn on_msg(&self, _: Id, state: &mut Cow<Memory>, from: Id, number: u32, out: &mut Out<Self>) {
        match self.counts {
            Counts::Answers if number > state.count => {
                state.to_mut().count = number;
                out.send(from, number + 1);
            }
            Counts::Copies | Counts::Heartbeats => {
                state.to_mut().count = self.most.min(state.count + 1)
            }
            _ => {}
        }
    }
}

impl Protocol for Counter {
    type Actor = Counter;
    type Aux = Memory;

    fn actors(&self) -> Vec<Counter> {
        vec![self.clone(); 2]
    }

    fn environment(&self) -> Environment {
        Environment { timers: vec![("heartbeats", 1)], ..self.environment.clone() }
    }

    fn properties(&self) -> Vec<Property<Counter>> {
        let allowed = Condition::Actor(|counter: &Counter, _, state: &Memory| {
            Some(state.count) != counter.forbidden
        });
        let arrived = Condition::<Counter>::System(|view| {
            !view.state.network.in_flight().is_empty()
                || view.state.state_of(1.into()) == Some(&Memory { count: 1 })
        });
        let arrived = self.quiescence.map(|_| Property::always("arrived", "", arrived));
        [Property::always("allowed", "", allowed)].into_iter().chain(arrived).collect()
    }

    fn reads_network(&self, _: &str) -> Option<bool> {
        self.quiescence.flatten()
    }

    fn initial_aux(&self) -> Memory {
        Memory { count: 0 }
    }

    fn record(&self, history: &mut Cow<'_, Memory>, step: &Step<'_, Counter>) {
        history.to_mut().count +=
            u32::from(self.counts == Counts::InHistory && !step.sent.is_empty());
    }

    fn timer_bound(&self, (): &()) -> Option<usize> {
        Some(0)
    }

    fn never_delivered(&self, pending: &Pending<'_, Counter>) -> Option<&'static str> {
        (self.asks_for_sender && pending.sender().is_none()).then_some("orphans")
    }
}

fn counter(counts: Counts, most: u32) -> Counter {
    let crashes = u8::from(counts == Counts::Restarts);
    let environment = Environment { crashes, restarts: crashes, ..Environment::default() };
    Counter { counts, most, environment, ..Counter::default() }
}

fn unbounded(counter: Counter) -> Arc<System<Counter>> {
    Arc::new(
        System::new(counter)
            .expect("a system")
            .with_unbounded_faults()
            .expect("an unordered network"),
    )
}

fn search(system: &Arc<System<Counter>>) -> (Report<SystemState<Counter>, Event<Counter>>, String) {
    let watch = Watch::new();
    (
        search_system(system, &Options::default(), &watch).expect("a report"),
        watch.remarks().concat(),
    )
}

#[test]
fn twelve_faults_are_found_and_a_timer_is_preferred_to_a_duplicate() {
    for (counts, expected) in [
        (Counts::Copies, [11, 0, 0]),
        (Counts::Heartbeats, [0, 12, 0]),
        (Counts::Restarts, [0, 0, 12]),
    ] {
        let faulty = Counter { forbidden: Some(12), ..counter(counts, 20) };
        assert_eq!(
            search(&Arc::new(System::new(faulty.clone()).expect("a system"))).0.verdict,
            Verdict::Holds
        );
        let (report, _) = search(&unbounded(faulty.clone()));
        let spent = &report.counterexample().expect("a violation").1.last().spent;
        assert_eq!([spent.duplicates, spent.timers[0], spent.crashes], expected);
        assert_eq!(search(&unbounded(Counter { most: 11, ..faulty })).0.verdict, Verdict::Holds);
    }
}

#[test]
fn crashes_stay_bounded_if_an_actor_may_stay_down() {
    let environment = Environment { crashes: 2, restarts: 1, ..Environment::default() };
    let system =
        unbounded(Counter { environment, forbidden: Some(2), ..counter(Counts::Restarts, 9) });
    assert_eq!(system.unbounded_faults().expect("facts").lifted, ["duplicates", "heartbeats"]);
    assert_eq!(search(&system).0.verdict, Verdict::Holds);
    assert_eq!(system.bounds_reached(), ["crashes", "restarts"]);
}

#[test]
fn endless_growth_is_inconclusive_and_names_the_field() {
    for counts in [Counts::Copies, Counts::Restarts, Counts::Answers, Counts::InHistory] {
        let (report, remark) = search(&unbounded(counter(counts, u32::MAX)));
        assert_eq!((report.verdict, report.cut), (Verdict::Inconclusive, None), "{counts:?}");
        assert!(
            remark.contains("without end") && remark.contains("count: 0 → "),
            "{counts:?}: {remark}"
        );
    }
    let faulty = Counter { forbidden: Some(3), ..counter(Counts::Copies, u32::MAX) };
    assert_eq!(search(&unbounded(faulty)).0.counterexample().map(|(_, path)| path.len()), Some(3));
}

#[test]
fn a_property_that_reads_the_network_neither_holds_nor_is_violated() {
    let declared =
        |answer| unbounded(Counter { quiescence: Some(answer), ..counter(Counts::Copies, 1) });
    let (report, _) = search(&declared(None));
    let verdicts: Vec<_> = report.properties.iter().map(|one| one.verdict.name()).collect();
    assert_eq!(
        (report.verdict, &verdicts[..]),
        (Verdict::Inconclusive, &["holds", "inconclusive"][..])
    );

    let honest = declared(Some(true));
    assert_eq!(honest.unbounded_faults().expect("facts").left_out, ["arrived"]);
    assert!(search(&honest).0.property("arrived").is_none());

    let error = search_system(&declared(Some(false)), &Options::default(), &Watch::new())
        .expect_err("no report");
    assert!(error.to_string().starts_with("the protocol contradicts itself: `arrived`"), "{error}");
}

#[test]
fn ordered_links_rounds_and_bounds_on_senders_are_refused() {
    let refusal = |environment| {
        System::new(Counter { environment, ..Counter::default() })
            .expect("a system")
            .with_unbounded_faults()
            .err()
    };
    assert_eq!(
        refusal(Environment { network: NetworkKind::Ordered, ..Environment::default() }),
        Some(NeedsBounds::OrderedLinks)
    );
    assert_eq!(
        refusal(Environment { rounds: true, ..Environment::default() }),
        Some(NeedsBounds::Rounds)
    );
    let (report, remark) =
        search(&unbounded(Counter { asks_for_sender: true, ..Counter::default() }));
    assert_eq!(
        (report.verdict, remark.contains("`never_delivered`")),
        (Verdict::Inconclusive, true)
    );
}

#[test]
fn a_limit_and_an_interrupt_leave_the_verdict_open() {
    let limits =
        Limits { states: Some(5), time: Some(Duration::from_secs(600)), ..Limits::default() };
    let (options, interrupted) = (Options { limits, ..Options::default() }, Watch::new());
    interrupted.interrupt();
    for (watch, cut, explored) in [(Watch::new(), Cut::States, 6), (interrupted, Cut::Interrupt, 0)]
    {
        let report = search_system(&unbounded(counter(Counts::Answers, 0)), &options, &watch)
            .expect("a report");
        assert_eq!(
            (report.verdict, report.cut, report.explored),
            (Verdict::Inconclusive, Some(cut), explored)
        );
    }
}
