//! A lock with leases uses syncs, durations, calls, an invariant and a goal together, through the trait.

use std::time::Duration;

use adapter::{Check, Event, Outbox, Server};
use checker::{Engine, Options};
use serde_json::{Value, json};

#[derive(Clone, Copy, Debug, Default, PartialEq)]
enum Variant {
    #[default]
    Correct,
    GrantsBeforeSync,
    LeaseStartsAtReply,
    LeaseIgnoresDrift,
    WaitsForLostReply,
    /// No timer has a duration, so that all engines can search it.
    Untimed,
}

/// S1 grants the lock, and the others ask for it.
#[derive(Debug, Default)]
struct Lock {
    variant: Variant,
    is_arbiter: bool,
    /// On the disk. Each sync flips it.
    is_granted: bool,
    calls: u64,
    is_asking: bool,
    has_lease: bool,
    holds: bool,
}

impl Lock {
    fn start(&self, timer: &str, milliseconds: u64, outbox: &mut Outbox<bool>) {
        if self.variant != Variant::Untimed {
            outbox.start_timer(timer, Duration::from_millis(milliseconds));
        }
    }

    fn arbitrate(&mut self, event: Event<bool>, outbox: &mut Outbox<bool>) {
        match event {
            Event::Call(from, number, _) if self.is_granted => outbox.respond(from, number, false),
            Event::Call(from, number, _) => {
                self.start("Grant", 100, outbox);
                // A correct step also has a point at which it can crash.
                outbox.send(&from, false);
                let early = self.variant == Variant::GrantsBeforeSync;
                if early {
                    outbox.respond(&from, number, true);
                }
                self.flip(outbox);
                if !early {
                    outbox.respond(&from, number, true);
                }
            }
            Event::Timeout(_) => self.flip(outbox),
            Event::Restart if self.is_granted => self.start("Grant", 100, outbox),
            _ => {}
        }
    }

    fn flip(&mut self, outbox: &mut Outbox<bool>) {
        self.is_granted ^= true;
        outbox.sync("grant");
    }
}

impl Server for Lock {
    type Message = bool;

    fn step(&mut self, event: Event<bool>, outbox: &mut Outbox<bool>) {
        let lease = if self.variant == Variant::LeaseIgnoresDrift { 95 } else { 90 };
        match event {
            _ if self.is_arbiter => self.arbitrate(event, outbox),
            Event::Timeout(_) if self.has_lease => (self.has_lease, self.holds) = (false, false),
            Event::Timeout(_) => {
                (self.calls, self.is_asking, self.has_lease) = (self.calls + 1, true, true);
                self.start("Lease", lease, outbox);
                outbox.call("S1", self.calls, true);
            }
            Event::Response(_, id, is_granted) => {
                assert_eq!(id, self.calls);
                (self.is_asking, self.holds) = (false, is_granted && self.has_lease);
                if self.holds && self.variant == Variant::LeaseStartsAtReply {
                    self.start("Lease", lease, outbox);
                }
            }
            Event::CallTimeout(..) => self.is_asking = self.variant == Variant::WaitsForLostReply,
            Event::Restart => *self = Lock { variant: self.variant, ..Lock::default() },
            _ => {}
        }
    }

    fn lose_syncs(&mut self, count: usize) {
        self.is_granted ^= count % 2 == 1;
    }

    fn timers(&self) -> Vec<&'static str> {
        let is_idle = !(self.is_arbiter || self.is_asking || self.has_lease);
        let all = [(self.is_granted, "Grant"), (self.has_lease, "Lease"), (is_idle, "Ask")];
        all.into_iter().filter_map(|(is_set, name)| is_set.then_some(name)).collect()
    }

    fn state(&self) -> Value {
        json!({"holds": self.holds})
    }

    fn dump(&self) -> Value {
        json!(self.is_asking)
    }

    fn disk(&self) -> Value {
        json!(self.is_granted)
    }
}

fn lock(variant: Variant) -> Check {
    let drift = (variant != Variant::Untimed).then_some(("drift", 10));
    let bounds = Value::from_iter([("servers", 3), ("commands", 0)].into_iter().chain(drift));
    Check::of(move |name, _| Lock { variant, is_arbiter: name == "S1", ..Lock::default() })
        .declare("calls", true)
        .declare("bounds", bounds)
        .invariant("one holder", |states| {
            states.values().filter(|state| state["holds"] == true).count() < 2
        })
        .goal("S3 gets it", |states| states.get("S3").is_some_and(|state| state["holds"] == true))
}

#[test]
fn random_runs_and_a_search_find_each_mistake() {
    for (variant, violated) in [
        (Variant::Correct, None),
        (Variant::GrantsBeforeSync, Some("one holder")),
        (Variant::LeaseStartsAtReply, Some("one holder")),
        (Variant::LeaseIgnoresDrift, Some("one holder")),
        (Variant::WaitsForLostReply, Some("S3 gets it")),
    ] {
        let settings =
            simulation::Settings::with_runs(if violated.is_some() { 2_000 } else { 100 });
        let outcome = lock(variant).set("commands", 0).simulate(&settings).expect("a verdict");
        assert_eq!(
            outcome.finding.as_ref().map(|finding| finding.violated()),
            violated.map(Some),
            "{variant:?}: {outcome}"
        );
        let searched = lock(variant)
            .skip("progress")
            .set("heartbeats", 1)
            .set("call-timeouts", 0)
            .run()
            .expect("a verdict");
        assert_eq!(
            searched.violated(),
            violated.filter(|name| *name == "one holder"),
            "{variant:?}"
        );
    }
}

#[test]
fn under_random_bounds_the_lock_holds_and_the_engines_count_the_same_states() {
    for seed in 0..8 {
        let search = |variant, engine| {
            let mut random = fastrand::Rng::with_seed(seed);
            let (network, fault) =
                [("ordered", "disconnects"), ("unordered", "duplicates")][random.usize(..2)];
            let mut check = lock(variant)
                .skip("progress")
                .set("network", network)
                .set("servers", random.u8(2..=3));
            for (bound, values) in [
                ("elections", 1..2),
                ("heartbeats", 0..3),
                ("crashes", 1..3),
                ("down", 1..3),
                ("call-timeouts", 0..2),
                (fault, 0..2),
            ] {
                check = check.set(bound, random.u8(values));
            }
            let options = Options { engine, threads: 1, ..Options::default() };
            let outcome = check.options(options).run().expect("a verdict");
            assert_eq!(outcome.violated(), None, "seed {seed}: {outcome}");
            outcome.checked.report.distinct
        };
        let variant = [Variant::Correct, Variant::Untimed][seed as usize % 2];
        assert_eq!(
            search(variant, Engine::Quorate),
            search(variant, Engine::StaterightBfs),
            "seed {seed}"
        );
    }
}
