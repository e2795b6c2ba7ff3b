//! Turns a path of another scope into a game: a scenario, so that a player can go on from it, or the counterexample
//! of a seeded bug. A script becomes ordinary steps, and a round its single messages.

use std::collections::BTreeMap;
use std::time::Duration;

use checker::{Limits, Options, Watch};
use serde::Serialize;

use super::{Game, PLAY_SCOPE, PlayError, cluster_along};
use crate::instance::Instance;
use crate::listed_protocol::Listed;
use crate::paths::walk::Walk;
use crate::protocol_description::scenarios::Scenario;
use crate::request::Request;
use crate::view::{EventView, MessageView, SentView};

/// A game that has begun.
#[derive(Debug, Serialize)]
pub struct Adopted {
    /// The bounds to set in [`PLAY_SCOPE`].
    pub set: BTreeMap<String, String>,
    /// The steps so far.
    pub path: Vec<EventView>,
    /// The links that are cut.
    pub cut: Vec<(usize, usize)>,
}

impl Adopted {
    /// Returns the game whose servers are as after the first `steps` of a scenario.
    ///
    /// # Errors
    /// The protocol has no free play.
    pub fn from_scenario(
        protocol: &'static dyn Listed,
        scenario: &Scenario,
        steps: usize,
    ) -> Result<Adopted, PlayError> {
        let lesson = protocol.instance(&scenario.request())?;
        let mut events = scenario.events(&*lesson)?;
        events.truncate(steps);
        let request = with_all_commands(protocol, &*lesson, &events)?;
        let game = protocol.instance(&request)?;
        let (mut walk, mut original) = (game.begin(), lesson.begin());
        let mut path = follow(&mut walk, &mut original, &events)?;
        let in_flight = original.network();
        let lost = walk.network().into_iter().filter(|message| !in_flight.contains(message));
        path.extend(lost.filter_map(|lost| Some(walk.take(&event_of("drop", &lost)).ok()?.0)));

        let mut cluster = cluster_along(&*lesson, &events)?;
        let badges = cluster.badges.pop().unwrap_or_default();
        let is_cut_off = |actor: usize| badges[actor].as_ref().is_some_and(|one| one.is_cut_off);
        cluster.links.retain(|(one, other)| is_cut_off(*one) || is_cut_off(*other));
        Ok(Adopted { set: request.set.into_iter().collect(), path, cut: cluster.links })
    }

    /// Searches the scope of a seeded bug, and returns a violated invariant with a game that ends there. `None` if the
    /// time is too short, `watch` is interrupted, or the violation needs what free play lacks.
    ///
    /// # Errors
    /// The protocol has no free play, or no such bug.
    pub fn from_bug(
        protocol: &'static dyn Listed,
        bug: &str,
        time: Duration,
        watch: &Watch,
    ) -> Result<Option<(&'static str, Adopted)>, PlayError> {
        let own =
            protocol.instance(&Request { bug: Some(bug.to_owned()), ..Request::default() })?;
        let limits = Limits { time: Some(time), ..Limits::default() };
        let checked = own.check(&Options { limits, ..Options::default() }, watch)?;
        let Some((_, found)) = checked.report.counterexample() else { return Ok(None) };
        let steps = &found.steps[checked.prefix_steps..];
        let events = Vec::from_iter(steps.iter().map(|(event, _)| event.clone()));

        let request = request_like(protocol, &*own, &events)?;
        let game = protocol.instance(&request)?;
        let mut walk = game.begin();
        let path = follow(&mut walk, &mut own.begin(), &events)?;
        let (rules, state) = (Game::of(&*game)?, walk.mark().state);
        let Some(violated) = rules.violated(&rules.invariants(), &state) else { return Ok(None) };
        let kept = game.minimise(violated, &path, time)?.kept;
        let path = kept.into_iter().map(|step| path[step].clone()).collect();
        let set = request.set.into_iter().collect();
        Ok(Some((violated, Adopted { set, path, cut: Vec::new() })))
    }
}

/// Like [`request_like`], but leaves the player the usual number of commands if the same steps can happen with it.
fn with_all_commands(
    protocol: &'static dyn Listed,
    other: &dyn Instance,
    events: &[EventView],
) -> Result<Request, PlayError> {
    let narrow = request_like(protocol, other, events)?;
    let wide = narrow.clone().without("commands");
    let steps = |request: &Request| -> Result<usize, PlayError> {
        let game = protocol.instance(request)?;
        Ok(follow(&mut game.begin(), &mut other.begin(), events)?.len())
    };
    let is_narrower = wide.set.len() < narrow.set.len();
    Ok(if is_narrower && steps(&wide)? == steps(&narrow)? { wide } else { narrow })
}

/// Returns the request for a game with the servers, the variant and the bug of an instance, in which `events` happen.
fn request_like(
    protocol: &'static dyn Listed,
    other: &dyn Instance,
    events: &[EventView],
) -> Result<Request, PlayError> {
    let menu = protocol.play_menu().ok_or(PlayError::NotPlayable)?;
    let bug = other.bug().map(|bug| bug.name);
    let scope = Some(PLAY_SCOPE.to_owned());
    let mut request = Request { scope, bug: bug.map(str::to_owned), ..Request::default() };
    let usual = protocol.instance(&request)?.bounds();
    // Clients may repeat a command only after they have sent all of them, and then the game must not have more.
    let commands = Vec::from_iter(events.iter().filter(|event| event.kind == "client"));
    let repeats = |(index, one): (usize, &&EventView)| {
        commands[..index].iter().any(|earlier| earlier.message == one.message)
    };
    let mut kept = Vec::from_iter(menu.choices.iter().map(|(name, _)| *name));
    if commands.iter().enumerate().any(repeats) {
        kept.extend(other.bounds_behind("commands"));
    }
    for (name, value) in other.bounds().into_iter().filter(|bound| !usual.contains(bound)) {
        if value.name.is_some() || kept.contains(&name) {
            request = request.with(name, value);
        }
    }
    let needed = menu.bugs.iter().filter(|(name, _)| Some(*name) == bug).flat_map(|(_, set)| *set);
    let needed = needed.filter(|(name, _)| !kept.contains(name));
    Ok(needed.fold(request, |request, (name, value)| request.with(name, value)))
}

/// Takes the script and the `events` of the `original`, and returns what the game makes of them. It leaves out the
/// steps that it does not have, such as the delivery of a message without an effect.
fn follow(
    game: &mut Walk<'_>,
    original: &mut Walk<'_>,
    events: &[EventView],
) -> Result<Vec<EventView>, PlayError> {
    let mut steps = Vec::from_iter(std::iter::from_fn(|| original.script()));
    for event in events {
        steps.push(original.take(event)?);
    }
    let singles = steps.into_iter().flat_map(|(event, sent)| single_steps(event, &sent));
    Ok(singles.filter_map(|event| Some(game.take(&event).ok()?.0)).collect())
}

fn single_steps(event: EventView, sent: &[SentView]) -> Vec<EventView> {
    if event.peers.is_none() {
        return vec![event];
    }
    let kind = if event.message.is_some() { "client" } else { "timeout" }.to_owned();
    let arrived = sent.iter().filter(|sent| sent.arrives == Some(true));
    let deliveries = arrived.map(|sent| event_of("deliver", &sent.message));
    [EventView { kind, peers: None, ..event }].into_iter().chain(deliveries).collect()
}

fn event_of(kind: &str, MessageView { from, to, message, label }: &MessageView) -> EventView {
    EventView {
        kind: kind.to_owned(),
        actor: to.clone(),
        from: Some(from.clone()),
        message: Some(message.clone()),
        detail: None,
        peers: None,
        answers: Vec::new(),
        label: label.clone(),
    }
}
