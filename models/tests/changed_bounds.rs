//! Tests of the verdict on an instance whose bounds differ from those of its scope. A correct protocol may then be
//! unable to reach a `sometimes` property, and must not be called violated for this reason.

use std::borrow::Cow;

use checker::search::PropertyVerdict;
use checker::system::{Condition, Environment, Property, Protocol};
use checker::{Options, Verdict, Watch};
use registry::{Bug, Describe, Instance, Listed, Request, Scope};
use stateright::actor::{Actor, Id, Out};

registry::bounds! {
    /// Bounds of the test protocol `Toss`.
    pub struct Bounds {
        /// coins on the table
        coins: 1..=3 = 2,
        /// 1: every coin has tails on both sides, which is known to be wrong
        forged: 0..=1 = 0,
    }
}

/// Actor that tosses one coin, which has these sides.
struct Tosser(Vec<char>);

impl Actor for Tosser {
    type Msg = ();
    type Timer = ();
    type State = char;
    type Storage = ();
    type Random = char;

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> char {
        out.choose_random("side", self.0.clone());
        '-'
    }

    fn on_random(&self, _: Id, state: &mut Cow<char>, value: &char, _: &mut Out<Self>) {
        *state.to_mut() = *value;
    }
}

struct Table(Bounds);

impl Protocol for Table {
    type Actor = Tosser;
    type Aux = ();

    fn actors(&self) -> Vec<Tosser> {
        let sides = if self.0.forged == 1 { vec!['t'] } else { vec!['h', 't'] };
        (0..self.0.coins).map(|_| Tosser(sides.clone())).collect()
    }

    fn environment(&self) -> Environment {
        Environment::default()
    }

    fn properties(&self) -> Vec<Property<Table>> {
        let is_flat = |_: &Table, _: Id, side: &char| *side != 'e';
        let heads = |_: &Table, (_, one): (Id, &char), (_, other): (Id, &char)| {
            (*one, *other) == ('h', 'h')
        };
        vec![
            Property::always("flat", "no coin stands on its edge", Condition::Actor(is_flat)),
            Property::sometimes("two heads", "two coins show heads", Condition::Pair(heads)),
        ]
    }

    fn questions(&self) -> Vec<Property<Table>> {
        let edge = |_: &Table, _: Id, side: &char| *side == 'e';
        vec![Property::sometimes("edge", "a coin stands on its edge", Condition::Actor(edge))]
    }

    fn initial_aux(&self) {}
}

struct Toss;

impl Describe for Toss {
    type Protocol = Table;
    type Bounds = Bounds;
    const NAME: &'static str = "toss";
    const PAPER: &'static str = "none";
    const SUMMARY: &'static str = "coins";

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        let scope = |name, coins| {
            let bounds = Bounds { coins, ..Bounds::default() };
            Scope { name, summary: "coins", bounds, script: Vec::new() }
        };
        vec![scope("default", 2), scope("single", 1)]
    }

    fn bugs(&self) -> &'static [Bug] {
        const BUG: Bug =
            Bug { name: "none", breaks: "flat", scope: "default", summary: "", seen_in: "" };
        &[BUG]
    }

    fn protocol(&self, bounds: &Bounds, _: Option<&'static str>) -> Table {
        Table(bounds.clone())
    }

    fn known_violation(&self, bounds: &Bounds) -> Option<&'static str> {
        (bounds.forged == 1).then_some("two heads")
    }
}

static TOSS: Toss = Toss;

/// Result of a check: its verdict, the properties that are not reached although this is no violation, and whether there
/// is a violation that the protocol does not name.
type Outcome = (Verdict, Vec<&'static str>, bool);

fn judged(instance: &dyn Instance) -> Outcome {
    let checked = instance.check(&Options::default(), &Watch::new()).expect("a report");
    let judgement = instance.judge(&checked);
    let found = checked.report.property("two heads").expect("the property").verdict;
    let is_reached = found == PropertyVerdict::Reached;
    assert_eq!(is_reached, judgement.violated.is_empty() && judgement.not_reached.is_empty());
    (judgement.verdict, judgement.not_reached, instance.is_wrong(&checked))
}

fn request(scope: &str, set: &[(&str, &str)], bug: Option<&str>) -> Request {
    let set = set.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
    Request { scope: Some(scope.to_owned()), set: set.collect(), bug: bug.map(str::to_owned) }
}

fn outcome(scope: &str, set: &[(&str, &str)], bug: Option<&str>) -> Outcome {
    judged(&*TOSS.instance(&request(scope, set, bug)).expect("an instance"))
}

#[test]
fn a_property_that_changed_bounds_put_out_of_reach_is_no_violation() {
    assert_eq!(outcome("default", &[], None), (Verdict::Holds, vec![], false));
    assert_eq!(
        outcome("default", &[("coins", "1")], None),
        (Verdict::Holds, vec!["two heads"], false)
    );
    assert_eq!(outcome("single", &[("coins", "2")], None), (Verdict::Holds, vec![], false));
}

#[test]
fn a_property_that_a_scope_as_defined_never_reaches_is_violated() {
    let violated = (Verdict::Violated, vec![], true);
    assert_eq!(outcome("single", &[], None), violated);
    // The scope has this value already, so nothing is changed.
    assert_eq!(outcome("single", &[("coins", "1")], None), violated);
}

#[test]
fn bugs_and_known_violations_are_no_matter_of_bounds() {
    assert_eq!(
        outcome("default", &[("coins", "1")], Some("none")),
        (Verdict::Violated, vec![], true)
    );
    assert_eq!(outcome("default", &[("forged", "1")], None), (Verdict::Violated, vec![], false));
}

#[test]
fn a_question_has_no_effect_on_the_verdict() {
    for set in [&[][..], &[("coins", "3")]] {
        let instance = TOSS.questioned(&request("default", set, None)).expect("an instance");
        assert_eq!(judged(&*instance), (Verdict::Holds, vec![], false));
    }
}
