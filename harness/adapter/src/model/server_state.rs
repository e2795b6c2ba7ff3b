//! The state of a real server in a search: what its adapter has answered, and what only Quorate knows of it.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::Serialize;

use super::events::Message;
use super::tickets::Tickets;
use crate::servers::node::{Node, Step};

/// Messages, each with the index of its receiver.
pub(super) type Messages = Vec<(usize, Message)>;

/// The state of a server as an actor: what the adapter has shown, and what the model adds to it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(transparent)]
pub(crate) struct ServerState {
    /// While the server waits for a sync, its state before the step.
    pub(crate) node: Node,
    #[serde(skip)]
    pub(super) tickets: Tickets,
    #[serde(skip)]
    pub(crate) pause: Option<Arc<Pause>>,
    /// Whether the server has shown `recovering` ever since a restart.
    #[serde(skip)]
    pub(super) is_recovering: bool,
    /// Marks the result of a message that has come during a pause, so that it stays on its ordered link.
    #[serde(skip)]
    pub(super) is_impossible: bool,
}

/// A point within a step at which the server waits for a sync, and can crash. The adapter has answered the whole step.
#[derive(Debug, PartialEq, Eq, Hash)]
pub(crate) struct Pause {
    pub(super) sync: String,
    /// What the step has done so far, in words.
    pub(super) done: String,
    pub(crate) crash: Crash,
    /// The messages between this sync and the next.
    pub(super) sent: Messages,
    pub(super) next: Option<Arc<Pause>>,
    /// The state after the whole step.
    pub(super) end: Node,
}

/// A crash within a step, which is identified by the disk that it leaves.
#[derive(Debug)]
pub(crate) struct Crash(pub(crate) Step);

impl ServerState {
    pub(crate) fn new(node: Node) -> ServerState {
        ServerState {
            node,
            tickets: Tickets::default(),
            pause: None,
            is_recovering: false,
            is_impossible: false,
        }
    }

    /// Returns the state that the server has once its step has ended.
    pub(super) fn settled(&self) -> &Node {
        self.pause.as_ref().map_or(&self.node, |pause| &pause.end)
    }

    /// Returns the state after a crash that leaves this disk.
    pub(crate) fn crashed(&self, disk: Node) -> ServerState {
        ServerState { tickets: self.tickets.after_crash(), ..ServerState::new(disk) }
    }
}

impl std::ops::Deref for ServerState {
    type Target = Node;

    fn deref(&self) -> &Node {
        &self.node
    }
}

impl PartialEq for Crash {
    fn eq(&self, other: &Crash) -> bool {
        self.0.outcome.node == other.0.outcome.node
    }
}

impl Eq for Crash {}

impl Hash for Crash {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.0.outcome.node.hash(hasher);
    }
}
