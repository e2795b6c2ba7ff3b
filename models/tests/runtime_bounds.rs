//! A protocol whose bounds are known only at run time, like those of an adapter or a design.

use checker::{Options, Watch};
use models::protocols::omni_paxos::{Bounds, Cluster, OmniPaxos};
use registry::{BoundSpec, Bug, Describe, Listed, Request, RuntimeBounds, Scope};

struct Extended;

impl Describe for Extended {
    type Protocol = Cluster;
    type Bounds = RuntimeBounds;

    const NAME: &'static str = "extended";
    const PAPER: &'static str = "";
    const SUMMARY: &'static str = "";

    fn scopes(&self) -> Vec<Scope<RuntimeBounds>> {
        let rounds = (BoundSpec::count("rounds", "", 1, 2), 1);
        let tiny = BoundSpec::count(
            "tiny",
            "1: only two servers, with one timeout; 2 is impossible",
            0,
            2,
        );
        let scope = |name, value| {
            let bounds = RuntimeBounds::new(vec![rounds, (tiny, value)]);
            Scope { name, summary: "", bounds, script: Vec::new() }
        };
        vec![scope("default", 0), scope("tiny", 1)]
    }

    fn bugs(&self) -> &'static [Bug] {
        &[]
    }

    fn protocol(&self, bounds: &RuntimeBounds, bug: Option<&'static str>) -> Cluster {
        let (tiny, rounds) = (bounds.get("tiny"), bounds.get("rounds"));
        OmniPaxos.protocol(&Bounds { servers: 3 - tiny, timeouts: 2 - tiny, rounds }, bug)
    }

    fn validate(&self, bounds: &RuntimeBounds) -> Result<(), String> {
        if bounds.get("tiny") == 2 { Err("too tiny".to_owned()) } else { Ok(()) }
    }
}

fn request(scope: &str, tiny: &[&str]) -> Request {
    let set = tiny.iter().map(|value| ("tiny".to_owned(), (*value).to_owned())).collect();
    Request { scope: Some(scope.to_owned()), set, bug: None }
}

#[test]
fn scopes_and_users_set_a_runtime_bound() {
    let states = |scope, tiny| {
        let instance = Extended.instance(&request(scope, tiny)).expect("an instance");
        instance.check(&Options::default(), &Watch::new()).expect("a report").report.distinct
    };
    assert!(states("tiny", &[]) < states("default", &[]));
    assert_eq!(states("default", &["1"]), states("tiny", &[]));
    assert_eq!(states("tiny", &["0"]), states("default", &[]));
}

#[test]
fn a_runtime_bound_is_listed_and_reported() {
    let names: Vec<_> = Extended.bounds().iter().map(|spec| spec.name).collect();
    assert_eq!(names, ["rounds", "tiny"]);
    let instance = Extended.instance(&request("default", &["1"])).expect("an instance");
    assert_eq!(
        instance.bounds().last().map(|(name, value)| (*name, value.number)),
        Some(("tiny", 1))
    );
    assert_eq!(instance.changed_bounds()[0].0, "tiny");
}

#[test]
fn wrong_values_of_a_runtime_bound_are_refused() {
    for (values, reason) in [(&["2"][..], "too tiny"), (&["3"], "0 to 2"), (&["0", "1"], "`tiny`")]
    {
        let error = Extended.instance(&request("default", values)).err().expect("an error");
        assert!(error.to_string().contains(reason), "{error}");
    }
}
