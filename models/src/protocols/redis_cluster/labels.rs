//! Short texts for messages and states, for output in a terminal.

use super::state::{Data, Header, Message, Nodes, State, Table};

/// Formats a packet in a few words.
pub(super) fn message(message: &Message) -> String {
    let with = |kind: &str, header: &Header| {
        let flags = match header.flags.len() {
            0 => String::new(),
            _ => format!(", flags {}", names(header.flags).join(" ")),
        };
        let claims =
            if header.claims.is_empty() { "no slots".to_owned() } else { table(&header.claims) };
        format!("{kind} {claims}{flags}")
    };
    match message {
        Message::Introduce => "CLUSTER MEET D".to_owned(),
        Message::TakeOver => "CLUSTER FAILOVER TAKEOVER".to_owned(),
        Message::Meet(header) => with("MEET", header),
        Message::Ping(header) => with("PING", header),
        Message::Pong(header) => with("PONG", header),
        Message::Fail(node) => format!("FAIL {node}"),
        Message::AuthRequest { epoch, .. } => format!("AUTH_REQUEST in epoch {epoch}"),
        Message::AuthAck { epoch } => format!("AUTH_ACK in epoch {epoch}"),
        Message::Update { slots, owner } => format!("UPDATE {slots}:{owner}"),
        Message::Write { number } => format!("write {}", letter(*number)),
        Message::Written { number } => format!("written {}", letter(*number)),
        Message::Sync => "SYNC".to_owned(),
        Message::Replicate(sent) => format!("data \"{}\"", data(sent)),
    }
}

/// Returns the fields of a node's state as short texts, without the empty ones.
pub(super) fn fields(state: &State) -> Vec<(String, String)> {
    let State { config, suspects, reports, election, overdue } = state;
    let reports = reports.iter().map(|(node, by)| format!("{node} by {}", names(*by).join(" ")));
    let fields = [
        ("epoch", config.current_epoch.to_string()),
        ("follows", config.follows.map_or(String::new(), |master| master.to_string())),
        ("pfail", names(*suspects).join(" ")),
        ("reports", reports.collect::<Vec<_>>().join(", ")),
        ("fail", names(config.failed).join(" ")),
        ("failed long ago", overdue.get().map_or(String::new(), |nodes| names(*nodes).join(" "))),
        (
            "voted in",
            if config.last_vote > 0 { config.last_vote.to_string() } else { String::new() },
        ),
        ("votes", election.map_or(String::new(), |election| names(election.votes).join(" "))),
        ("data", config.data.get().map_or(String::new(), data)),
    ];
    let slots = config.slots.iter().map(|(slots, owner)| (slots.to_string(), owner.to_string()));
    let fields = fields.into_iter().filter(|(_, value)| !value.is_empty());
    slots.chain(fields.map(|(name, value)| (name.to_owned(), value))).collect()
}

pub(super) fn letter(number: u8) -> char {
    char::from(b'a' + number.saturating_sub(1).min(25))
}

pub(super) fn names(nodes: Nodes) -> Vec<String> {
    nodes.iter().map(|node| node.to_string()).collect()
}

fn table(slots: &Table) -> String {
    slots.iter().map(|(slots, owner)| format!("{slots}:{owner}")).collect::<Vec<_>>().join(" ")
}

pub(super) fn data(data: &Data) -> String {
    data.writes.iter().map(|number| letter(*number)).collect()
}
