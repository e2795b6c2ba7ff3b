//! The picture of a state for the explorer: which ballots the servers have elected and promised.

use std::collections::BTreeSet;

use super::OmniPaxos;
use super::state::{Name, State};
use registry::{Ballot, BallotCell, Cell, Picture, SystemStateOf, Table};

/// Returns a table with a row for each ballot that a server has, has elected or has promised.
pub(super) fn picture(state: &SystemStateOf<OmniPaxos>) -> Picture {
    let names: Vec<_> =
        (0..).map(|server| Name(server).to_string()).take(state.locals.len()).collect();
    let servers: Vec<Option<&State>> =
        state.locals.iter().map(|local| Some(&local.running.as_ref()?.state)).collect();
    let used = servers
        .iter()
        .flatten()
        .flat_map(|server| [server.own.ballot, server.leader, server.promised]);
    let row = |ballot: u8| {
        let owner = &names[usize::from(ballot - 1) % names.len()];
        let cell = |server: &State| BallotCell {
            promised: server.promised == ballot,
            refuses: server.promised > ballot,
            accepted: (server.leader == ballot).then(|| owner.clone()),
        };
        let cells = servers.iter().map(|server| server.map(cell).unwrap_or_default()).collect();
        Ballot { ballot: ballot.to_string(), proposed: vec![owner.clone()], chosen: None, cells }
    };
    let rows =
        used.filter(|ballot| *ballot > 0).collect::<BTreeSet<_>>().into_iter().map(row).collect();
    Picture::Ballots { columns: names, rows, chosen: Vec::new() }
}

pub(super) fn table(state: &SystemStateOf<OmniPaxos>) -> Table {
    let legend = "each ballot belongs to one server; equal ballots have equal colours";
    let mut table = Table::new("Ballots and elected leaders", "server", legend);
    let owner = |ballot: u8| Name(((usize::from(ballot) - 1) % state.locals.len()) as u8);
    let ballot = |ballot: u8| match ballot {
        0 => Cell::default(),
        _ => Cell::number(ballot).with_remark(format!("of {}", owner(ballot))),
    };
    for (name, local) in (0..).map(Name).zip(&state.locals) {
        let Some(now) = local.running.as_ref().map(|running| &running.state) else {
            table.push(name.to_string(), [("role", Cell::text("crashed"))]);
            continue;
        };
        let role = Cell::text(if now.is_leader() { "leader" } else { "follower" });
        let heard: Vec<_> = now.heard.keys().map(ToString::to_string).collect();
        let cells = [
            ("role", role.with_remark(if now.own.connected { "" } else { "reaches no majority" })),
            ("ballot", Cell::number(now.own.ballot)),
            ("elected", ballot(now.leader)),
            ("promised", ballot(now.promised)),
            ("heard", Cell::text(heard.join(" "))),
        ];
        table.push(name.to_string(), cells);
    }
    table
}
