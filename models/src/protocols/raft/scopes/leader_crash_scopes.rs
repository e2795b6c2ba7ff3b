//! The finite instances of Raft that begin when the leader has just crashed.

use checker::system::Cue::{self, Client, Crash, Deliver, Lose};

use super::{Bounds, Fate, S1, S2, S3, election};
use registry::Scope;

/// Scopes that begin when the leader has just crashed. They differ in how far the leader's first command was
/// replicated before the crash. The messages that were in flight at the crash are lost, except for those from
/// S1 to S3 in `leader-crash-6`.
pub(crate) fn scopes() -> Vec<Scope<Bounds>> {
    let base = Bounds { terms: 3, resends: 1, downtime: 1, ..Bounds::default() };
    let kept = Bounds { fate: Fate::Sure, ..base.clone() };
    // The client sends another command, because an entry that its own command replaces does not look lost.
    let open = Bounds { fate: Fate::Open, commands: 2, resends: 0, ..base };
    let scope = |name, summary, bounds: &Bounds, stage: Vec<Cue>| {
        let script = [vec![election(S1, &[S2, S3])], stage, vec![Crash(S1)]].concat();
        Scope { name, summary, bounds: bounds.clone(), script }
    };
    vec![
        scope(
            "leader-crash-1",
            "S1 crashes before it has received the command: the command is applied only if the client \
             sends it again",
            &Bounds { resends: 0, ..kept.clone() },
            Vec::new(),
        ),
        scope(
            "leader-crash-2",
            "S1 crashes when only its own log has the entry: the entry may survive or be overwritten",
            &open,
            vec![Client(S1).with(&[])],
        ),
        scope(
            "leader-crash-3",
            "S1 crashes when every log has the entry, before any acknowledgement arrives: every later \
             leader has the entry",
            &kept,
            vec![
                Client(S1),
                Deliver(S1, S2, "AppendEntries"),
                Deliver(S1, S3, "AppendEntries"),
                Lose(S2, S1, "AppendReply"),
                Lose(S3, S1, "AppendReply"),
            ],
        ),
        scope(
            "leader-crash-4",
            "S1 crashes when the logs of a majority have the entry, before any acknowledgement arrives: \
             every later leader has the entry",
            &kept,
            vec![
                Client(S1),
                Deliver(S1, S2, "AppendEntries"),
                Lose(S2, S1, "AppendReply"),
                Lose(S1, S3, "AppendEntries"),
            ],
        ),
        scope(
            "leader-crash-5",
            "S1 crashes when two of five servers have the entry: the entry may survive or be overwritten",
            &Bounds { servers: 5, terms: 2, rounds: 1, rejections: 1, ..open.clone() },
            vec![Client(S1).with(&[S2])],
        ),
        scope(
            "leader-crash-6",
            "S1 crashes when it has committed the entry, before any other server learns that: every later \
             leader has the entry",
            &kept,
            vec![
                Client(S1),
                Deliver(S1, S2, "AppendEntries"),
                Deliver(S2, S1, "AppendReply"),
                Lose(S1, S2, "AppendEntries"),
            ],
        ),
        scope(
            "leader-crash-7",
            "S1 crashes when all servers have applied the entry, but the client has no answer: if the \
             client sends the command again, it is applied twice",
            &kept,
            vec![Client(S1).with(&[S2, S3])],
        ),
    ]
}
