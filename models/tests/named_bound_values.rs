//! Tests of bounds that select a variant by a named value. Users write the name, reports and saved
//! counterexamples show the name instead of a number, and the error for a wrong name lists the right ones.

use std::borrow::Cow;

use checker::system::{Condition, Environment, Property, Protocol};
use checker::{Options, Watch};
use registry::{
    BoundSet, Bug, Describe, Listed, Request, RequestError, SavedCounterexample, Scope,
};
use stateright::actor::{Actor, Id, Out};

registry::bounds! {
    /// Bounds of the test protocol `Toss`.
    pub struct Bounds {
        /// coins on the table
        coins: 1..=3 = 2,
        /// what every coin is like
        coin: Coin {
            /// heads and tails
            Fair = "fair",
            /// heads, whatever happens
            TwoHeaded = "two-headed",
        } = Fair,
        /// coins that are lost
        lost: 0..=1 = 0,
    }
}

/// Actor that tosses one coin.
struct Tosser(Coin);

impl Actor for Tosser {
    type Msg = ();
    type Timer = ();
    type State = char;
    type Storage = ();
    type Random = char;

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> char {
        let sides = match self.0 {
            Coin::Fair => vec!['h', 't'],
            Coin::TwoHeaded => vec!['h'],
        };
        out.choose_random("side", sides);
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
        (0..self.0.coins).map(|_| Tosser(self.0.coin)).collect()
    }

    fn environment(&self) -> Environment {
        Environment::default()
    }

    fn properties(&self) -> Vec<Property<Table>> {
        let heads = |_: &Table, _: Id, side: &char| *side != 't';
        vec![Property::always("heads", "no coin shows tails", Condition::Actor(heads))]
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
        let (bounds, script) = (Bounds::default(), Vec::new());
        vec![Scope { name: "default", summary: "coins", bounds, script }]
    }

    fn bugs(&self) -> &'static [Bug] {
        &[]
    }

    fn protocol(&self, bounds: &Bounds, _: Option<&'static str>) -> Table {
        Table(bounds.clone())
    }
}

static TOSS: Toss = Toss;

fn request(coin: &str) -> Request {
    Request { set: vec![("coin".to_owned(), coin.to_owned())], ..Request::default() }
}

fn verdict(coin: &str) -> &'static str {
    let instance = TOSS.instance(&request(coin)).expect("an instance");
    instance.check(&Options::default(), &Watch::new()).expect("a report").report.verdict.name()
}

#[test]
fn a_value_is_set_by_its_name_or_by_its_number() {
    assert_eq!((verdict("fair"), verdict("two-headed")), ("violated", "holds"));
    assert_eq!((verdict("0"), verdict("1")), ("violated", "holds"));
}

#[test]
fn the_error_for_a_wrong_value_lists_the_right_names() {
    for (value, hint) in [("two-haeded", Some("did you mean `two-headed`?")), ("2", None)] {
        let error = TOSS.instance(&request(value)).err().expect("no such value");
        assert_eq!(
            error.to_string(),
            format!("the bound `coin` cannot be `{value}`; it must be `fair` or `two-headed`")
        );
        assert_eq!(error.hint().as_deref(), hint);
    }
    let set = vec![("coins".to_owned(), "fair".to_owned())];
    let error = TOSS.instance(&Request { set, ..Request::default() }).err().expect("no number");
    assert!(matches!(error, RequestError::OutOfRange { min: 1, max: 3, .. }), "{error}");
}

#[test]
fn reports_show_names_instead_of_numbers() {
    let instance = TOSS.instance(&request("1")).expect("an instance");
    let bounds = instance.bounds().into_iter().map(|(name, value)| format!("{name}={value}"));
    assert_eq!(bounds.collect::<Vec<_>>(), ["coins=2", "coin=two-headed", "lost=0"]);
    let json = serde_json::to_string(&instance.bounds()).expect("JSON");
    assert_eq!(json, r#"[["coins",2],["coin","two-headed"],["lost",0]]"#);
    assert_eq!(Listed::scopes(&TOSS)[0].bounds[1].1.to_string(), "fair");
}

#[test]
fn bounds_list_the_meaning_of_each_value() {
    let [coins, coin, lost] = Bounds::SPECS else { panic!("three bounds") };
    assert_eq!((coins.min, coins.max, coins.values), (1, 3, &[][..]));
    assert_eq!((lost.min, lost.max, lost.values), (0, 1, &[][..]));
    assert_eq!((coin.min, coin.max, coin.summary), (0, 1, "what every coin is like"));
    let values: Vec<_> = coin.values.iter().map(|value| (value.name, value.summary)).collect();
    assert_eq!(values, [("fair", "heads and tails"), ("two-headed", "heads, whatever happens")]);
}

#[test]
fn a_counterexample_is_saved_with_the_name_and_replays() {
    let instance = TOSS.instance(&request("fair")).expect("an instance");
    let checked = instance.check(&Options::default(), &Watch::new()).expect("a report");
    let (property, path) = checked.report.counterexample().expect("a counterexample");
    let saved = instance.save(property, checked.prefix_steps, path);
    let text = serde_json::to_string(&saved).expect("JSON");
    assert!(text.contains(r#""bounds":{"coin":"fair","coins":2,"lost":0}"#), "{text}");

    let read: SavedCounterexample = serde_json::from_str(&text).expect("a counterexample");
    assert_eq!(read, saved);
    let set = read.bounds.iter().map(|(name, value)| (name.clone(), value.to_string())).collect();
    let again = TOSS.instance(&Request { set, ..Request::default() }).expect("the same instance");
    assert_eq!(again.bounds(), instance.bounds());
    assert_eq!(again.replay(&read).expect("it is confirmed").path, *path);
}

#[test]
fn a_saved_bound_must_be_a_name_or_a_number_from_0_to_255() {
    for wrong in ["300", "-1", "1.5", "null", "[1]"] {
        let error = serde_json::from_str::<registry::SavedBound>(wrong).unwrap_err();
        assert!(error.to_string().contains("expected a number from 0 to 255"), "{error}");
    }
}
