//! The picture of a state for the explorer: the rings with their tokens, and each processor's packets.

use std::collections::BTreeMap;

use stateright::actor::Id;

use super::labels::{delivered, names, phase, text};
use super::state::{Message, Phase, Processor, RingState, State};
use super::{Group, Totem};
use registry::{Cell, Describe, LogEntry, LogOf, Picture, SystemStateOf, Table, TokenRing};

pub(super) fn picture(protocol: &Group, state: &SystemStateOf<Totem>) -> Picture {
    Picture::Logs { servers: rows(protocol, state) }
}

pub(super) fn table(protocol: &Group, state: &SystemStateOf<Totem>) -> Table {
    let legend =
        "the small number of a packet is its place on the ring; a solid border means delivered";
    let mut table = Table::new("Rings and their tokens", "processor", legend);
    for (row, local) in rows(protocol, state).into_iter().zip(&state.locals) {
        let Some(now) = local.running.as_ref().map(|running| &running.state) else {
            table.push(row.name, [("phase", Cell::text(row.role))]);
            continue;
        };
        let agreed = (!row.votes.is_empty()).then(|| format!("agreed: {}", row.votes.join(" ")));
        let numbered = |entry: LogEntry| LogEntry { term: Some(entry.index), ..entry };
        let cells = [
            ("phase", Cell::text(phase(&now.phase)).with_remark(agreed.unwrap_or_default())),
            ("ring", Cell::text(now.ring.id).tinted(row.term)),
            ("packets", Cell::entries(row.entries.into_iter().map(numbered).collect())),
            ("delivered", Cell::text(delivered(&now.delivered))),
        ];
        table.push(row.name, cells);
    }
    let rings: BTreeMap<_, _> = state.running().map(|(_, now)| (now.ring.id, &now.ring)).collect();
    table.rings = rings.into_values().map(|ring| token_ring(state, ring)).collect();
    table
}

fn token_ring(state: &SystemStateOf<Totem>, ring: &RingState) -> TokenRing {
    let mut drawn = TokenRing::new(format!("ring {}", ring.id), names(ring.members));
    let works = |member: &Processor| {
        let now = state.state_of(Id::from(member.index()));
        now.is_some_and(|now| {
            now.ring.id == ring.id
                && matches!(now.phase, Phase::Operational | Phase::Recovery { .. })
        })
    };
    drawn.absent =
        ring.members.iter().filter(|one| !works(one)).map(|one| one.to_string()).collect();
    let flying = state.network.in_flight();
    let tokens = flying.iter().filter_map(|envelope| match &envelope.message {
        Message::Token(token) if token.ring == ring.id => Some((token, envelope.to)),
        _ => None,
    });
    let mut tokens: Vec<_> = tokens.collect();
    tokens.sort_by_key(|(token, _)| token.number);
    let mut described = tokens.into_iter().rev().map(|(token, to)| {
        let to = Processor(usize::from(to) as u8).to_string();
        let text = format!("token {} to {to}, seq {}, aru {}", token.number, token.seq, token.aru);
        (to, text)
    });
    if let Some((to, text)) = described.next() {
        (drawn.token_to, drawn.token) = (Some(to), text);
    }
    drawn.other_tokens = described.collect();
    drawn
}

fn rows(protocol: &Group, state: &SystemStateOf<Totem>) -> Vec<LogOf> {
    let servers = state.locals.iter().enumerate().map(|(index, local)| {
        let running = local.running.as_ref().map(|running| &running.state);
        let saved = local.storage.unwrap_or_default();
        LogOf {
            name: Totem.name_within(protocol, index),
            role: running.map_or("crashed".to_owned(), role),
            term: running.map_or(saved, |state| state.ring.id.number).into(),
            vote: None,
            commit: None,
            entries: running.map_or(Vec::new(), log),
            votes: match running.map(|state| &state.phase) {
                Some(Phase::Gather(gathering)) => names(gathering.agreed),
                _ => Vec::new(),
            },
        }
    });
    servers.collect()
}

fn role(state: &State) -> String {
    let phase = phase(&state.phase);
    format!("{phase}, ring {} of {}", state.ring.id, names(state.ring.members).join(" "))
}

fn log(state: &State) -> Vec<LogEntry> {
    let ring = &state.ring;
    let entries = ring.packets.iter().map(|(seq, body)| LogEntry {
        index: (*seq).into(),
        term: Some(ring.id.number.into()),
        label: text(body),
        committed: *seq <= ring.delivered,
    });
    entries.collect()
}
