//! Tests of free play, and of raising the bounds of a path.

use std::time::Duration;

use checker::fingerprint::fingerprint;
use checker::system::Kind;
use registry::play::{Adopted, Ending, PLAY_SCOPE, PlayMenu, run_on};
use registry::{EventView, Listed, Request};
use serde_json::{Value, json};

use crate::api::TestServer;

/// A game over HTTP, in which the cluster runs until it rests after each move.
struct Game {
    server: TestServer,
    request: Value,
    answer: Value,
}

fn list(value: &Value) -> &[Value] {
    value.as_array().expect("a list")
}

fn post(server: &TestServer, address: &str, request: &Value) -> Value {
    let answer = server.client.post(address, request.to_string());
    assert_eq!(answer.status, 200, "{}", answer.json());
    answer.json()
}

fn actions(trace: &Value) -> Value {
    list(&trace["steps"]).iter().map(|step| step["action"].clone()).collect()
}

impl Game {
    fn new(request: Value) -> Game {
        let mut game = Game { server: TestServer::new(), request, answer: Value::Null };
        game.run();
        game
    }

    fn run(&mut self) {
        self.answer = post(&self.server, "/play", &self.request);
        self.request["path"] = actions(&self.answer["trace"]);
    }

    fn position(&self) -> &Value {
        list(&self.answer["positions"]).last().expect("a position")
    }

    fn take(&mut self, kind: &str, actor: usize) {
        let name = &self.answer["trace"]["lanes"][actor]["name"];
        let mut moves = list(&self.position()["moves"]).iter();
        let found = moves.find(|one| one["kind"] == kind && one["actor"] == *name).cloned();
        self.request["path"].as_array_mut().expect("a path").push(found.expect(kind));
        self.run();
    }

    fn isolate(&mut self, actors: &[usize]) {
        let is_cut = |link: &&Value| actors.iter().any(|actor| list(link).contains(&json!(actor)));
        self.request["cut"] = list(&self.answer["links"]).iter().filter(is_cut).cloned().collect();
        self.run();
    }

    fn leaders(&self) -> Vec<usize> {
        let badges = list(&self.position()["badges"]);
        (0..badges.len()).filter(|actor| badges[*actor]["leads"] == true).collect()
    }

    /// Returns a field of each actor that has it.
    fn fields(&self, name: &str) -> Vec<Value> {
        let mut request = self.request.clone();
        request["scope"] = json!(PLAY_SCOPE);
        let reached = post(&self.server, "/explore", &request);
        let fields = list(&reached["state"]["actors"]).iter().flat_map(|one| list(&one["fields"]));
        fields.filter(|field| field[0] == name).map(|field| field[1].clone()).collect()
    }
}

#[test]
fn a_cluster_replaces_a_crashed_or_isolated_leader_which_then_catches_up() {
    for (protocol, field, all_three) in [
        ("raft", "commit", "3"),
        ("zab", "delivered", "3"),
        ("multi-paxos", "applied", "[1:a 2:b 3:c]"),
    ] {
        let mut game = Game::new(json!({ "protocol": protocol }));
        let first = game.leaders()[0];
        game.take("client", first);
        game.take("crash", first);
        let second = game.leaders()[0];
        game.take("client", second);
        game.take("restart", first);
        game.isolate(&[second]);
        let third = game.leaders().into_iter().find(|one| *one != second).expect(protocol);
        game.take("client", third);
        assert_ne!(game.fields(field)[second], all_three, "{protocol}");
        game.isolate(&[]);
        assert_eq!(game.fields(field), [all_three; 3], "{protocol}");
        assert_eq!(game.leaders(), [third], "{protocol}");
        assert_eq!(game.answer["ending"], "quiescent", "{protocol}");
        assert_eq!(game.position()["limits"], json!([]), "{protocol}");
    }
}

#[test]
fn a_server_of_zab_that_was_cut_off_finds_the_leader_by_votes() {
    let mut game = Game::new(json!({ "protocol": "zab", "set": { "election": "votes" } }));
    let first = game.leaders()[0];
    game.isolate(&[first]);
    game.isolate(&[]);
    assert_eq!(game.position()["badges"][first]["role"], "following");
}

#[test]
fn the_steps_after_a_known_moment_are_the_end_of_the_whole_answer() {
    let mut game = Game::new(json!({ "protocol": "raft", "bug": "votes-twice" }));
    game.take("client", game.leaders()[0]);
    let path = list(&game.request["path"]);
    let ask = |mut request: Value| {
        (request["protocol"], request["bug"]) = (json!("raft"), json!("votes-twice"));
        game.server.client.post("/play", request.to_string())
    };
    let whole = ask(json!({ "path": path[..9] })).json();
    for known in 0..=9 {
        let handle = ask(json!({ "path": path[..known] })).json()["handle"].take();
        let rest = ask(json!({ "after": handle, "path": path[known..9] })).json();
        assert_eq!(rest["positions"], whole["positions"]);
        let (rest, whole) = (&rest["trace"], &whole["trace"]);
        assert_eq!(list(&rest["steps"]), &list(&whole["steps"])[known..]);
        assert_eq!(rest["properties"], whole["properties"]);
        let is_settled = |message: &&Value| {
            message["ends"][0]["step"].as_u64().is_some_and(|end| end < known as u64)
        };
        let open = list(&whole["messages"]).iter().filter(|message| !is_settled(message));
        assert_eq!(rest["messages"], open.cloned().collect::<Value>());
    }
    assert_eq!(ask(json!({ "after": "forgotten" })).status, 404);
}

/// Returns the fields of all actors after a path.
fn fields_after(listed: &'static dyn Listed, request: &Request, path: &[EventView]) -> Value {
    let instance = listed.instance(request).expect("an instance");
    let mut walk = instance.begin();
    while walk.script().is_some() {}
    path.iter().for_each(|event| drop(walk.take(event).expect("a step of the model")));
    // A game cuts its links itself.
    let fields = |mut fields: Vec<(String, String)>| {
        fields.retain(|(name, _)| name != "link" && name != "unsent");
        json!(fields)
    };
    walk.state().actors.into_iter().map(|actor| fields(actor.fields)).collect()
}

fn request_of(game: &Adopted, bug: Option<&str>) -> Request {
    Request {
        set: game.set.clone().into_iter().collect(),
        bug: bug.map(str::to_owned),
        ..in_play()
    }
}

#[test]
fn a_game_goes_on_from_each_note_of_each_scenario_with_the_same_servers() {
    for listed in models::PROTOCOLS {
        for scenario in listed.teaching_scenarios() {
            let lesson = listed.instance(&scenario.request()).expect("an instance");
            let events = scenario.events(&*lesson).expect("a path");
            for (steps, _) in (1..).zip(&scenario.steps).filter(|(_, step)| !step.note.is_empty()) {
                let game = Adopted::from_scenario(*listed, &scenario, steps).expect("a game");
                assert_eq!(
                    fields_after(*listed, &request_of(&game, None), &game.path),
                    fields_after(*listed, &scenario.request(), &events[..steps]),
                    "{} {}, step {steps}",
                    listed.name(),
                    scenario.name
                );
                let is_split = scenario.name == "split-brain" && (5..13).contains(&steps);
                assert_eq!(game.cut, if is_split { vec![(0, 1), (0, 2)] } else { vec![] });
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn each_bug_of_the_menu_has_a_game_that_ends_in_a_violation() {
    for listed in models::PROTOCOLS {
        for (bug, _) in listed.play_menu().into_iter().flat_map(|menu| menu.bugs) {
            let found =
                Adopted::from_bug(*listed, bug, Duration::from_secs(600), &checker::Watch::new())
                    .expect("a search");
            let (violated, game) = found.unwrap_or_else(|| panic!("no game shows {bug}"));
            let instance = listed.instance(&request_of(&game, Some(bug))).expect("an instance");
            assert!(instance.witness(violated, &game.path).is_some(), "{bug}");
            assert!(game.path.len() <= 40, "{bug} needs {} steps", game.path.len());
        }
    }
}

#[test]
fn a_proposer_stalls_without_a_quorum_and_then_adopts_the_chosen_value() {
    let mut game = Game::new(json!({ "protocol": "basic-paxos" }));
    game.isolate(&[0, 1]);
    game.take("timeout", 4);
    assert_eq!(game.answer["ending"], "stalled");
    game.isolate(&[]);
    assert_eq!(game.leaders(), [3, 4]);
    assert_eq!(game.fields("value"), ["8", "8"]);
}

#[test]
fn the_limit_of_a_counter_is_named_when_it_is_reached() {
    let server = TestServer::new();
    let crash_and_restart =
        [json!({ "kind": "crash", "actor": "S1" }), json!({ "kind": "restart", "actor": "S1" })];
    let timeout = |actor, timer| [json!({ "kind": "timeout", "actor": actor, "detail": timer })];
    for (protocol, moves, steps, limit) in [
        ("zab", &crash_and_restart[..], 400, "crashes"),
        ("multi-paxos", &timeout("S1", "Takeover"), 67, "ballots"),
        ("basic-paxos", &timeout("P2", "Propose"), 100, "numbers"),
    ] {
        let path: Vec<_> = moves.iter().cycle().take(steps).collect();
        let path: Vec<EventView> = serde_json::from_value(json!(path)).expect("events");
        let listed = registry::find(models::PROTOCOLS, protocol).expect("a protocol");
        let limits = |path| {
            let instance = listed.instance(&in_play()).expect("an instance");
            run_on(&*instance, path, &[], 0).expect("a game").positions.remove(0).limits
        };
        assert_eq!(limits(&path[..steps - 2]), [""; 0]);
        assert_eq!(limits(&path), [limit]);
    }
    let path: Vec<_> = crash_and_restart.iter().cycle().take(2_001).collect();
    let too_long = json!({ "protocol": "raft", "path": path });
    assert_eq!(server.client.post("/play", too_long.to_string()).status, 429);
}

#[test]
fn wrong_games_are_refused() {
    let server = TestServer::new();
    for (request, said) in [
        (json!({ "protocol": "gossip" }), "no scope `play`"),
        (json!({ "protocol": "raft", "scope": "small" }), "needs the scope `play`"),
        (json!({ "protocol": "raft", "set": { "terms": 255 } }), "cannot be `255`"),
        (json!({ "protocol": "raft", "cut": [[0, 9]] }), "no link"),
        (json!({ "protocol": "basic-paxos", "set": { "acceptors": 7 } }), "at most 8 actors"),
        (
            json!({ "protocol": "zab", "path": [{ "kind": "restart", "actor": "S1" }] }),
            "cannot happen",
        ),
    ] {
        let error = server.client.post("/play", request.to_string()).json()["error"].to_string();
        assert!(error.contains(said), "{request}: {error}");
    }
}

/// Returns a request for a search whose result does not depend on the speed of the machine.
fn search_of(mut request: Value, runs: u64) -> Value {
    request["max_states"] = json!(300);
    request["runs"] = json!(runs);
    request["time_limit_seconds"] = json!(60);
    request
}

#[test]
fn a_search_from_a_game_finds_a_seeded_bug_on_a_path_that_can_be_saved() {
    for (protocol, bug) in [
        ("raft", "votes-twice"),
        ("zab", "history-not-persisted"),
        ("basic-paxos", "proposes-own-value"),
        ("multi-paxos", "skips-phase-1"),
    ] {
        let game = Game::new(json!({ "protocol": protocol, "scope": PLAY_SCOPE, "bug": bug }));
        let found = post(&game.server, "/play/search", &search_of(game.request.clone(), 5_000));
        assert!(found["violated"].is_string(), "{bug}: {found}");
        let mut request = game.request.clone();
        request["path"] = [list(&request["path"]), list(&found["steps"])].concat().into();
        let saved = post(&game.server, "/export/json", &request);
        assert_eq!(post(&game.server, "/traces", &saved)["property"], found["violated"]);
    }
}

#[test]
fn a_search_without_a_finding_counts_the_states_of_whole_levels() {
    let request = search_of(json!({ "protocol": "zab" }), 3);
    let found = post(&TestServer::new(), "/play/search", &request);
    assert_eq!((&found["violated"], &found["runs"]), (&Value::Null, &json!(3)));

    let depth = found["depth"].as_u64().expect("a depth") as u32;
    assert!(depth >= 2, "{found}");
    let limits = checker::Limits { depth: Some(depth), ..Default::default() };
    let options = checker::Options { limits, ..Default::default() };
    let listed = registry::find(models::PROTOCOLS, "zab").expect("a protocol");
    let instance = listed.instance(&in_play()).expect("an instance");
    let checked = instance.check(&options, &checker::Watch::new()).expect("a report");
    assert_eq!(found["states"], checked.report.distinct);
}

#[test]
fn only_the_bounds_that_block_a_path_are_raised() {
    let server = TestServer::new();
    let raised = |path: Value| {
        let request = json!({ "protocol": "raft", "scope": "small", "path": path });
        post(&server, "/raise", &request)["set"].clone()
    };
    let timeout = json!({ "kind": "timeout", "actor": "S1", "detail": "Election" });
    assert_eq!(raised(json!([])), json!({}));
    assert_eq!(raised(json!([{ "kind": "crash", "actor": "S1" }])), json!({ "downtime": 1 }));
    assert_eq!(raised(json!([timeout, timeout]))["terms"], 3);
}

fn in_play() -> Request {
    Request { scope: Some(PLAY_SCOPE.to_owned()), ..Request::default() }
}

/// Plays with random choices, moves and cuts, checks the invariants after each step, and finally heals the cluster.
fn play_at_random(listed: &'static dyn Listed, menu: &PlayMenu, seed: u64, turns: usize) {
    let mut draws = 0;
    let mut below = |bound: usize| {
        draws += 1;
        fingerprint(&(seed, draws)) as usize % bound
    };
    let mut request = in_play();
    for (bound, values) in menu.choices {
        request = request.with(bound, values[below(values.len())]);
    }
    let what = format!("{}, seed {seed}, {:?}", menu.protocol, request.set);
    let instance = listed.instance(&request).expect("an instance");
    let mut path = Vec::new();
    let mut cut = Vec::new();
    for _ in 0..turns {
        let run = run_on(&*instance, &path, &cut, below(16)).expect("a game");
        path.extend(run.steps);
        // Draws the kind first, because most moves are about messages.
        let kinds =
            ["client", "client", "crash", "restart", "restart", "timeout", "drop", "deliver"];
        let kind = kinds[below(kinds.len())];
        let moves = run.positions.last().expect("a position").moves.iter();
        match &moves.filter(|one| one.kind == kind).collect::<Vec<_>>()[..] {
            [] => cut = run.links.into_iter().filter(|_| below(4) == 0).collect(),
            moves => path.push(moves[below(moves.len())].clone()),
        }
    }
    let now = run_on(&*instance, &path, &[], 0).expect("a game").positions.remove(0);
    path.extend(now.moves.into_iter().filter(|one| one.kind == "restart"));
    let healed = run_on(&*instance, &path, &[], 2_000).expect("a game");
    assert_eq!(healed.ending, Ending::Quiescent, "{what}");
    let badges = json!(healed.positions.last().expect("a position").badges);
    assert!(list(&badges).iter().any(|badge| badge["leads"] == true), "{what}");
    assert!(list(&badges).iter().all(|badge| badge["role"] != "looking"), "{what}");
    let properties = instance.properties();
    let mut walk = instance.begin();
    for action in path.iter().chain(&healed.steps) {
        walk.take(action).expect("a step of the model");
        for (property, holds) in properties.iter().zip(walk.satisfied()) {
            assert!(holds || property.kind != Kind::Always, "{what}: {}", property.name);
        }
    }
}

fn play_all_at_random(seeds: u64, turns: usize) {
    let playable = models::PROTOCOLS.iter().filter_map(|one| Some((*one, one.play_menu()?)));
    assert_eq!(playable.clone().count(), 4);
    for (listed, menu) in playable {
        (0..seeds).for_each(|seed| play_at_random(listed, &menu, seed, turns));
    }
}

#[test]
fn random_play_violates_no_invariant_and_a_healed_cluster_recovers() {
    play_all_at_random(3, 25);
}

#[test]
#[ignore = "slow"]
fn thorough_random_play_violates_no_invariant() {
    play_all_at_random(16, 60);
}
