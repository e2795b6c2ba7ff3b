//! Paths through the models, written as logs. The models are an oracle: each path of a correct model must conform, and
//! each counterexample to a seeded bug must be refused, with the name of this bug.

use checker::{Options, Watch};
use conformance::PROTOCOLS;
use diagnosis::Verdict;
use rayon::prelude::*;
use registry::{EventView, Instance, MessageView, Request, SentView, StateView, find};
use serde_json::{Value, json};
use testing::slow_test_sample::{is_everything, part, say_left_out, seeds};

use crate::judging::{best_suspects, judge, kept};

/// The log of a path.
struct Log {
    text: String,
    state: StateView,
}

impl Log {
    /// Follows the script of a scope, and then the events that `choose` picks among the possible ones.
    fn of(
        instance: &dyn Instance,
        mut choose: impl FnMut(&registry::Walk<'_>) -> Option<EventView>,
    ) -> String {
        let mut walk = instance.begin();
        let mut log = Log { text: String::new(), state: walk.state() };
        let bound = |name| {
            instance
                .bounds()
                .into_iter()
                .find(|bound| bound.0 == name)
                .and_then(|bound| bound.1.to_string().parse().ok())
        };
        let members = bound("members").filter(|members| *members > 0 && bound("changes") > Some(0));
        let voters: Vec<_> = (1..=members.unwrap_or(log.state.actors.len()))
            .map(|number| format!("S{number}"))
            .collect();
        for actor in log.state.actors.clone() {
            let mut state = actor.state;
            state["voters"] = json!(voters);
            log.line(json!({"event": "start", "node": actor.name, "state": state}));
        }
        while let Some((event, sent)) = walk.script().or_else(|| walk.take(&choose(&walk)?).ok()) {
            log.step(&event, &sent, walk.state());
        }
        log.text
    }

    fn line(&mut self, line: Value) {
        self.text += &format!("{line}\n");
    }

    fn message(&mut self, event: &str, MessageView { from, to, message, .. }: &MessageView) {
        if [from, to].iter().all(|name| self.state.actors.iter().any(|actor| actor.name == **name))
        {
            let (node, field, peer) =
                if event == "send" { (from, "to", to) } else { (to, "from", from) };
            self.line(json!({"event": event, "node": node, field: peer, "value": message}));
        }
    }

    fn step(&mut self, event: &EventView, sent: &[SentView], after: StateView) {
        if let (Some(from), Some(message), false) =
            (event.from.clone(), event.message.clone(), event.kind == "lose")
        {
            self.message(
                "receive",
                &MessageView { from, to: event.actor.clone(), message, label: String::new() },
            );
        }
        // In a round, several servers take several steps, and only the states after the last one are known.
        let is_round = event.peers.is_some();
        if !is_round {
            self.states(&after);
        }
        for SentView { message, arrives } in sent {
            self.message("send", message);
            if *arrives == Some(true) {
                self.message("receive", message);
            }
        }
        self.states(&after);
    }

    fn states(&mut self, after: &StateView) {
        let before = std::mem::replace(&mut self.state, after.clone());
        for (old, new) in
            before.actors.iter().zip(&after.actors).filter(|(old, new)| old.state != new.state)
        {
            self.line(match (old.crashed, new.crashed) {
                (_, true) => json!({"event": "crash", "node": new.name}),
                (true, _) => json!({"event": "start", "node": new.name, "state": new.state}),
                _ => json!({"event": "state", "node": new.name, "state": new.state}),
            });
        }
    }
}

fn instance(protocol: &str, scope: Option<&str>, bug: Option<&str>) -> Box<dyn Instance> {
    let request = Request {
        scope: scope.map(str::to_owned),
        bug: bug.map(str::to_owned),
        ..Request::default()
    };
    find(models::PROTOCOLS, protocol)
        .and_then(|listed| listed.instance(&request))
        .expect("an instance")
}

#[test]
#[ignore = "slow"]
fn random_paths_of_every_correct_scope_are_never_refused() {
    let scopes = PROTOCOLS.iter().flat_map(|protocol| {
        let scopes = find(models::PROTOCOLS, protocol.name()).expect("a model").scopes();
        scopes.into_iter().map(|scope| (protocol.name(), scope.name))
    });
    // Leaves out the one scope of ZAB whose script has atomic rounds. A round hides the state after a promise, which a
    // log with `accepted_epoch` must show.
    let scopes = scopes.filter(|scope| *scope != ("zab", "network-5"));
    let wrong: Vec<_> = part(scopes, 3, |scope| *scope)
        .into_par_iter()
        .flat_map_iter(|(protocol, scope)| {
            let instance = instance(protocol, Some(scope), None);
            let seeds =
                if instance.known_violation().is_some() { 0..0 } else { seeds(scope, 60, 30) };
            seeds.filter_map(move |seed| {
                let mut random = fastrand::Rng::with_seed(seed);
                let log = Log::of(&*instance, |walk| {
                    random
                        .choice(walk.possible())
                        .filter(|_| walk.steps() < 60)
                        .map(|next| next.action)
                });
                let report = judge(protocol, &[&log]);
                (report.verdict == Verdict::Refused)
                    .then(|| kept(&format!("{protocol} {scope} {seed}"), &log, &report))
            })
        })
        .collect();
    assert!(wrong.is_empty(), "{} paths:\n{}", wrong.len(), wrong.join("\n"));
}

#[test]
#[ignore = "slow"]
fn counterexamples_are_refused_with_the_names_of_their_bugs() {
    let bugs = PROTOCOLS.iter().flat_map(|protocol| {
        let empty = judge(protocol.name(), &["{\"event\":\"start\",\"node\":1}"]);
        empty.coverage.bugs_not_exposed.into_iter().map(|bug| (protocol.name(), bug))
    });
    let mut wrong = Vec::new();
    for (protocol, bug) in part(bugs, 4, |bug| *bug) {
        let instance = instance(protocol, None, Some(bug));
        let mut options = Options::default();
        options.limits.states = (!is_everything()).then_some(200_000);
        let checked = instance.check(&options, &Watch::default()).expect("a search");
        let Some((_, path)) = checked.report.counterexample() else {
            assert!(!is_everything(), "{bug} has no counterexample");
            say_left_out(&format!("the log of {protocol}'s {bug}, whose search is large"));
            continue;
        };
        let mut events =
            path.steps.iter().skip(checked.prefix_steps).map(|(event, _)| event.clone());
        let log = Log::of(&*instance, |_| events.next());
        let report = judge(protocol, &[&log]);
        eprintln!("{protocol} {bug}: {:?}", best_suspects(&report));
        if report.verdict != Verdict::Refused || !best_suspects(&report).contains(&bug) {
            wrong.push(kept(&format!("{protocol} {bug}"), &log, &report));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
