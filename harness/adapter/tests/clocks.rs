//! With durations, a search takes exactly the orders of events that are possible in real time.

use std::collections::BTreeSet;

use adapter::Check;
use fastrand::Rng;
use serde_json::{Value, json};

use crate::toy::{combinations, see, toy};

/// A timer or a message, named by its index in a script. The first events of a script are the starts of its servers.
#[derive(Clone, Debug)]
struct Planned {
    server: usize,
    /// The event that starts or sends it.
    cause: Option<usize>,
    /// `None` for a message.
    duration: Option<[i64; 2]>,
    /// An event of its server that cancels a running timer, or with `true` starts it again.
    disturbed_by: Option<(usize, bool)>,
}

fn starts(servers: usize) -> Vec<Planned> {
    (0..servers)
        .map(|server| Planned { server, cause: None, duration: None, disturbed_by: None })
        .collect()
}

fn letter(index: usize) -> String {
    char::from(b'a' + index as u8).to_string()
}

fn random_script(servers: usize, random: &mut Rng) -> Vec<Planned> {
    let mut script = starts(servers);
    for index in servers..servers + 7 {
        // The low bits rule out ties, which the oracle does not know.
        let (cause, shortest) = (random.usize(..index), random.i64(2..7) * 4096 + (1 << index));
        let duration =
            (random.u8(..4) > 0).then(|| [shortest, shortest + random.i64(-4..3).max(0) * 4096]);
        let server = duration.map_or(random.usize(..servers), |_| script[cause].server);
        let other = Some(random.usize(..index))
            .filter(|other| *other != cause && script[*other].server == server);
        let disturbed_by = duration.and(other).map(|other| (other, random.bool()));
        script.push(Planned { server, cause: Some(cause), duration, disturbed_by });
    }
    script
}

/// Returns the position in a run of the event since which another is pending.
fn pending_since(script: &[Planned], run: &[usize], event: usize) -> Option<usize> {
    let position = |wanted| run.iter().position(|taken| *taken == wanted);
    let since = position(script[event].cause?).filter(|_| !run.contains(&event))?;
    match script[event].disturbed_by {
        Some((other, restarts)) if position(other) > Some(since) => {
            position(other).filter(|_| restarts)
        }
        _ => Some(since),
    }
}

fn following(script: Vec<Planned>, servers: usize, drift: i64) -> Check {
    let check = toy(move |memory, question| {
        let start =
            || letter(usize::from(question["at"].as_str().expect("a name").as_bytes()[1] - b'1'));
        let Some(name) = question["timer"]
            .as_str()
            .or(question["message"].as_str())
            .map(str::to_owned)
            .or_else(|| (question["do"] == "start").then(start))
        else {
            return json!({"error": "no commands"});
        };
        see(memory, &name);
        let seen = memory["seen"].as_str().expect("a text").bytes();
        let run: Vec<_> = seen.map(|letter| usize::from(letter - b'a')).collect();
        let (mut timers, mut started, mut sent) = (Vec::new(), json!({}), Vec::new());
        for (index, planned) in script.iter().enumerate() {
            let Some(since) = pending_since(&script, &run, index) else { continue };
            timers.extend(planned.duration.map(|_| letter(index)));
            match planned.duration {
                _ if since + 1 < run.len() => {}
                Some(duration) => started[letter(index)] = json!(duration),
                None => sent.push(
                    json!({"to": format!("S{}", planned.server + 1), "message": letter(index)}),
                ),
            }
        }
        json!({"state": memory, "timers": timers, "started_timers": started, "sent": sent})
    });
    check.set("servers", servers).set("drift", drift).set("elections", 20).set("heartbeats", 20)
}

/// Whether there are times for the events of a run, if each server's timers take this percentage of their durations.
fn has_times(script: &[Planned], run: &[usize], rates: &[i64]) -> bool {
    // Each is `(one, other, most)`, and says that `one` happens at most this long after `other`.
    let mut limits = Vec::new();
    for now in rates.len()..run.len() {
        limits.extend((0..now).map(|earlier| (earlier, now, -1)));
        for (event, Planned { server, duration, .. }) in script.iter().enumerate() {
            let Some((since, duration)) = pending_since(script, &run[..now], event).zip(*duration)
            else {
                continue;
            };
            let [shortest, longest] = duration.map(|end| end * rates[*server] * 100);
            limits.push((now, since, longest));
            limits.extend((run[now] == event).then_some((since, now, -shortest)));
        }
    }
    let mut times = vec![0; run.len()];
    for &(one, other, most) in limits.iter().cycle().take(limits.len() * run.len()) {
        times[one] = i64::min(times[one], times[other] + most);
    }
    limits.iter().all(|&(one, other, most)| times[one] <= times[other] + most)
}

/// Tries all orders of events, with each clock slow or fast.
fn oracle(script: &[Planned], servers: usize, drift: i64) -> BTreeSet<String> {
    let rates =
        |slow: i64| Vec::from_iter((0..servers).map(|server| 100 + drift * (slow >> server & 1)));
    let (mut runs, mut all) = (vec![Vec::from_iter(0..servers)], BTreeSet::new());
    while let Some(run) = runs.pop() {
        let seen = |server| {
            String::from_iter(
                run.iter()
                    .filter(|event| script[**event].server == server)
                    .map(|event| letter(*event)),
            )
        };
        all.insert(Vec::from_iter((0..servers).map(seen)).join("|"));
        let pending =
            (0..script.len()).filter(|event| pending_since(script, &run, *event).is_some());
        let longer = pending.map(|event| [&run[..], &[event]].concat());
        runs.extend(
            longer.filter(|run| (0..1 << servers).any(|slow| has_times(script, run, &rates(slow)))),
        );
    }
    all
}

#[test]
fn a_search_reaches_the_states_for_which_there_are_times() {
    let mut drifted = 0;
    for seed in 0..40 {
        let mut random = Rng::with_seed(seed);
        let (servers, drift) = (random.usize(2..=3), [0, 13, 57, 211][random.usize(..4)]);
        let script = random_script(servers, &mut random);
        let expected = oracle(&script, servers, drift);
        drifted += usize::from(expected != oracle(&script, servers, 0));
        assert_eq!(combinations(following(script, servers, drift)), expected, "seed {seed}");
    }
    assert!(drifted > 5, "drift has mattered for only {drifted} scripts");
}

#[test]
fn a_lease_that_has_just_the_margin_for_the_drift_ends_first() {
    let grant_ends_first = |drift| {
        let planned = |server, cause, duration| Planned {
            server,
            cause: Some(cause),
            duration,
            disturbed_by: None,
        };
        let lease =
            vec![planned(0, 0, Some([100; 2])), planned(1, 0, None), planned(1, 3, Some([110; 2]))];
        combinations(following([starts(2), lease].concat(), 2, drift)).contains("a|bde")
    };
    assert_eq!([0, 10, 11].map(grant_ends_first), [false, false, true]);
}

#[test]
fn the_timers_of_one_server_fire_in_order_whatever_the_drift() {
    let orders = |durations: Value| {
        let check = toy(move |memory, question| {
            see(memory, question["timer"].as_str().unwrap_or_default());
            let runs = question["at"] == "S1" && memory["seen"].as_str().expect("a text").len() < 4;
            let started = (runs && question["do"] == "start").then_some(&durations);
            json!({"state": memory, "timers": runs.then_some(["a", "b"]), "started_timers": started})
        });
        let all = combinations(
            check.set("servers", 2).set("drift", 200).set("elections", 9).set("heartbeats", 9),
        );
        Vec::from_iter(all.into_iter().filter(|seen| seen.len() == 5))
    };
    assert_eq!(orders(json!({"a": 100, "b": 201})), ["aaba|"]);
    assert_eq!(orders(json!({"a": 100, "b": 200})), ["aaba|", "abaa|"]);
    assert_eq!(orders(json!({"a": 100})).len(), 16);
}

#[test]
fn a_healed_run_lets_time_pass_until_a_long_timer_is_due() {
    let recoveries = |milliseconds: u64| {
        let check = toy(move |memory, question| {
            if question["timer"] == "long" {
                *memory = true.into();
            }
            let started =
                (question["do"] == "start").then(|| json!([["tick", 10], ["long", milliseconds]]));
            json!({"state": {"is done": memory}, "timers": ["tick", "long"], "started_timers": started})
        });
        let check = check.goal("done", |states| states["S1"]["is done"] == true).set("drift", 0);
        let check = check.set("servers", 1).set("elections", 1).set("heartbeats", 1);
        let mut settings = simulation::Settings::with_runs(1);
        settings.shrinks = false;
        let outcome = check.simulate(&settings).expect("a verdict");
        (
            outcome.summary.recoveries.recovered,
            outcome.to_string().contains("too few for the long timer `long`"),
        )
    };
    assert_eq!([2_000, 5_000_000].map(recoveries), [(1, false), (0, true)]);
}
