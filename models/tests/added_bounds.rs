//! A protocol gains a bound without a new field in its released struct of bounds.

use checker::{Options, Watch};
use models::protocols::omni_paxos::{Bounds, Cluster, OmniPaxos};
use registry::{AddedBounds, Bug, Describe, Listed, Request, Scope};

registry::bounds! {
    /// The bounds of a later version.
    pub struct Later {
        /// 1: only two servers, with one timeout; 2 is impossible
        tiny: 0..=2 = 0,
    }
}

struct Extended;

impl Describe for Extended {
    type Protocol = Cluster;
    type Bounds = Bounds;

    const NAME: &'static str = "extended";
    const PAPER: &'static str = "";
    const SUMMARY: &'static str = "";

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        let bounds = Bounds { servers: 3, timeouts: 2, rounds: 1 };
        let scope = |name| Scope { name, summary: "", bounds: bounds.clone(), script: Vec::new() };
        vec![scope("default"), scope("tiny")]
    }

    fn bugs(&self) -> &'static [Bug] {
        &[]
    }

    fn protocol(&self, bounds: &Bounds, bug: Option<&'static str>) -> Cluster {
        OmniPaxos.protocol(bounds, bug)
    }

    fn added_bounds(&self, scope: &str) -> AddedBounds {
        AddedBounds::of(&Later { tiny: (scope == "tiny").into() })
    }

    fn apply_added_bounds(&self, cluster: &mut Cluster, added: &AddedBounds) -> Result<(), String> {
        match added.get::<Later>().tiny {
            0 => {}
            1 => *cluster = self.protocol(&Bounds { servers: 2, timeouts: 1, rounds: 1 }, None),
            _ => return Err("too tiny".to_owned()),
        }
        Ok(())
    }
}

fn request(scope: &str, tiny: &[&str]) -> Request {
    let set = tiny.iter().map(|value| ("tiny".to_owned(), (*value).to_owned())).collect();
    Request { scope: Some(scope.to_owned()), set, bug: None }
}

#[test]
fn scopes_and_users_set_an_added_bound() {
    let states = |scope, tiny| {
        let instance = Extended.instance(&request(scope, tiny)).expect("an instance");
        instance.check(&Options::default(), &Watch::new()).expect("a report").report.distinct
    };
    assert!(states("tiny", &[]) < states("default", &[]));
    assert_eq!(states("default", &["1"]), states("tiny", &[]));
    assert_eq!(states("tiny", &["0"]), states("default", &[]));
}

#[test]
fn an_added_bound_is_listed_and_reported() {
    let names: Vec<_> = Extended.bounds().iter().map(|spec| spec.name).collect();
    assert_eq!(names, ["servers", "timeouts", "rounds", "tiny"]);
    let instance = Extended.instance(&request("default", &["1"])).expect("an instance");
    assert_eq!(
        instance.bounds().last().map(|(name, value)| (*name, value.number)),
        Some(("tiny", 1))
    );
    assert_eq!(instance.changed_bounds()[0].0, "tiny");
}

#[test]
fn wrong_values_of_an_added_bound_are_refused() {
    for (values, reason) in [(&["2"][..], "too tiny"), (&["3"], "0 to 2"), (&["0", "1"], "`tiny`")]
    {
        let error = Extended.instance(&request("default", values)).err().expect("an error");
        assert!(error.to_string().contains(reason), "{error}");
    }
}
