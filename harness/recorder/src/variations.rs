//! What decides a recording beside its [`Plan`](crate::Plan), which is released and cannot grow.

use serde::{Deserialize, Serialize};

/// How the recorder treats servers of the user's own.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct OwnServers {
    /// The shell command of each node, in place of the system's own.
    pub node_command: Option<String>,
    /// A shell command that makes one cluster of the nodes, once all of them listen.
    pub join_command: Option<String>,
    /// The names of environment variables with secrets, which all commands get. Their values are never saved.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub secret_variables: Vec<String>,
    /// Whether clients go to another node if theirs refuses, so that only the leader has to answer.
    pub clients_move: bool,
}

/// What only the runs of a search have.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Variation {
    /// Number of reads among ten operations.
    pub(crate) reads_in_ten: u8,
    /// Times in milliseconds, ascending, each with the seed of threads and faults from then on.
    pub(crate) reseeds: Vec<(u64, u64)>,
}
