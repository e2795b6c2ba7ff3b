//! Short texts for messages and states, for output in a terminal.

use super::state::{Body, Delivery, Message, Phase, Processors, State, Token};

/// Formats a message between processors in a few words.
pub(super) fn message(message: &Message) -> String {
    match message {
        Message::Submit { number } => format!("\"broadcast {}\"", letter(*number)),
        Message::Packet { seq, body, .. } => format!("{seq}:{}", text(body)),
        Message::Token(Token { ring, number, seq, aru, requests, .. }) => {
            let missing: Vec<_> = requests.iter().map(ToString::to_string).collect();
            let missing = match missing.is_empty() {
                true => String::new(),
                false => format!(", missing {}", missing.join(" ")),
            };
            format!("token {number} of ring {ring} (seq {seq}, aru {aru}{missing})")
        }
        Message::Join { gathering: (known, failed), .. } => {
            let without = match failed.len() {
                0 => String::new(),
                _ => format!(" without {}", names(*failed).join(" ")),
            };
            format!("Join {}{without}", names(*known).join(" "))
        }
        Message::Commit(commit) => {
            let [known, all] = [commit.known.len(), commit.members.len()];
            format!("commit token of ring {} ({known} of {all})", commit.ring)
        }
    }
}

/// Returns the fields of a processor's state as short texts, without the empty ones.
pub(super) fn fields(state: &State) -> Vec<(String, String)> {
    let packets = state.ring.packets.iter().map(|(seq, body)| format!("{seq}:{}", text(body)));
    let waiting: String = state.waiting.iter().map(|number| letter(*number)).collect();
    let mut fields = vec![
        ("phase", phase(&state.phase).to_owned()),
        ("ring", format!("{} of {}", state.ring.id, names(state.ring.members).join(" "))),
        ("has", packets.collect::<Vec<_>>().join(" ")),
        ("waits", waiting),
        ("delivered", delivered(&state.delivered)),
    ];
    if let Phase::Gather(gathering) = &state.phase {
        fields.push(("wants", names(gathering.members()).join(" ")));
        fields.push(("agreed", names(gathering.agreed).join(" ")));
    }
    fields.retain(|(_, value)| !value.is_empty());
    fields.into_iter().map(|(name, value)| (name.to_owned(), value)).collect()
}

pub(super) fn phase(phase: &Phase) -> &'static str {
    match phase {
        Phase::Operational => "operational",
        Phase::Gather(_) => "gather",
        Phase::Commit(_) => "commit",
        Phase::Recovery { .. } => "recovery",
    }
}

pub(super) fn letter(number: u8) -> char {
    char::from(b'a' + number.saturating_sub(1).min(25))
}

pub(super) fn text(body: &Body) -> String {
    match body {
        Body::Message(message) => letter(message.number).to_string(),
        Body::Old { ring, seq, message } => {
            format!("{} ({seq} of {ring})", letter(message.number))
        }
    }
}

pub(super) fn names(processors: Processors) -> Vec<String> {
    processors.iter().map(|processor| processor.to_string()).collect()
}

/// Lists the messages and the new rings that a processor has reported, as in `a, b, ring 2.P1, c`.
pub(super) fn delivered(deliveries: &[Delivery]) -> String {
    let all = deliveries.iter().skip(1).map(|delivery| match delivery {
        Delivery::Message { message, .. } => letter(*message).to_string(),
        Delivery::Ring(ring, _) => format!("ring {ring}"),
    });
    all.collect::<Vec<_>>().join(", ")
}
