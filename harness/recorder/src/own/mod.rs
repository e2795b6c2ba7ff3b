//! Records a system of the user's own: with a client in Rust, or with a program that answers lines of JSON.

mod client_process;
mod connector;
mod procfile;
mod program;

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

pub use self::procfile::Procfile;
pub use self::program::Program;
use crate::live::preflight::at_each_node;
use crate::live::{self, Launcher, Layout, Member, Server, Session, Setup, own_nodes};
use crate::{
    Call, Credentials, Error, Outcome, Output, Plan, RecordedCluster, Request, RequestError,
    Returned, System,
};

/// Shortest time-out for a connection that only asks a node for its version or its role.
const STATUS_TIMEOUT: Duration = Duration::from_secs(2);

/// A connection of one client with one node of your system.
pub trait Client: Send {
    /// Sends one operation, and waits for its answer, at most for [`Contact::timeout`]. The operation must be sent
    /// only once, because a repeated write can take effect twice.
    ///
    /// # Errors
    /// The operation has no result. After [`RequestError::UnknownOutcome`], the recorder drops this connection.
    fn call(&mut self, request: &Request) -> Result<Outcome, RequestError>;

    /// Returns the name and version of the system, for the report.
    fn version(&mut self) -> Option<String> {
        None
    }

    /// Returns whether the node is the leader, or `None` if the system has no leader. Faults that aim at the leader
    /// then hit a random node.
    fn is_leader(&mut self) -> Option<bool> {
        None
    }

    /// Returns whether registers have compare-and-set. If not, clients only read and write them.
    fn has_cas(&mut self) -> bool {
        true
    }

    /// Deletes all keys that begin with [`Contact::prefix`]. Called at the end, if the cluster was already running.
    ///
    /// # Errors
    /// The keys remain.
    fn clean(&mut self) -> Result<(), RequestError> {
        Err(RequestError::Fatal("the client cannot delete keys".to_owned()))
    }
}

/// Everything that a client needs to connect to a node.
pub struct Contact<'a> {
    /// Index of the node, from 0.
    pub node: usize,
    /// Address of the node: as the user gave it, or `127.0.0.1:PORT` if the recorder has started the node. Empty if
    /// neither is the case.
    pub address: &'a str,
    /// Text with which all keys of this recording must begin, so that they are new.
    pub prefix: &'a str,
    /// Longest time that the client may wait for the connection, and for each answer.
    pub timeout: Duration,
    /// The user, the password and the certificates.
    pub credentials: &'a Credentials,
    /// The plan of the recording, for example with the way to read.
    pub plan: &'a Plan,
}

/// Implements [`System::record`] for a system of your own, whose clients `connect` opens. Starts the nodes with
/// [`System::node_command`], unless the plan has addresses.
///
/// # Errors
/// A node does not start or does not answer, or a client returns [`RequestError::Fatal`].
pub fn record_with<C: Client + 'static>(
    system: &dyn System,
    plan: &Plan,
    output: &Output,
    connect: impl Fn(&Contact<'_>) -> Result<C, RequestError> + Sync,
) -> Result<RecordedCluster, Error> {
    let connect = &|contact: &Contact<'_>| Ok(Box::new(connect(contact)?) as Box<dyn Client>);

    let (has_leader, has_cas) = (AtomicBool::new(false), AtomicBool::new(true));
    live::record(&OwnSystem { system, plan, connect, has_leader, has_cas }, plan, output)
}

/// The user's function that opens a connection.
type Connect<'a> = dyn Fn(&Contact<'_>) -> Result<Box<dyn Client>, RequestError> + Sync + 'a;

/// Adapts a system of the user to [`Server`], which the built-in systems implement directly.
struct OwnSystem<'a> {
    system: &'a dyn System,
    plan: &'a Plan,
    connect: &'a Connect<'a>,
    /// Whether a client has said anything about a leader.
    has_leader: AtomicBool,
    has_cas: AtomicBool,
}

impl OwnSystem<'_> {
    fn open(
        &self,
        node: usize,
        setup: &Setup,
        timeout: Duration,
    ) -> Result<Box<dyn Client>, RequestError> {
        let (plan, credentials) = (self.plan, &self.plan.credentials);
        let (address, prefix) = (&setup.endpoints[node], &setup.prefix);
        without_panic(|| {
            (self.connect)(&Contact { node, address, prefix, timeout, credentials, plan })
        })
    }

    /// Asks a node a question on a new connection. Waits at least as long as for any other connection, because a
    /// client can take seconds to start.
    fn status<T>(
        &self,
        node: usize,
        setup: &Setup,
        ask: impl FnOnce(&mut dyn Client) -> Option<T>,
    ) -> Option<T> {
        let timeout = STATUS_TIMEOUT.max(self.plan.timeout);
        without_panic(|| Ok(ask(&mut *self.open(node, setup, timeout)?))).ok()?
    }
}

/// Turns a panic of the user's code into an error, so that the recording ends with complete files.
fn without_panic<T>(run: impl FnOnce() -> Result<T, RequestError>) -> Result<T, RequestError> {
    catch_unwind(AssertUnwindSafe(run)).unwrap_or_else(|panic| {
        let text = panic
            .downcast_ref::<String>()
            .map(String::as_str)
            .or(panic.downcast_ref::<&str>().copied());
        Err(RequestError::Fatal(format!("the client panicked: {}", text.unwrap_or("no message"))))
    })
}

impl Launcher for OwnSystem<'_> {
    fn members(&self, layout: &mut Layout<'_>) -> Result<Vec<Member>, Error> {
        own_nodes::members(&self.system.node_command().unwrap_or_default(), layout)
    }

    fn is_ready(&self, _node: usize, endpoint: &str) -> bool {
        own_nodes::listens(endpoint)
    }
}

impl Server for OwnSystem<'_> {
    fn name(&self) -> &'static str {
        self.system.name()
    }

    fn reuses_sessions(&self) -> bool {
        true
    }

    fn can_start_nodes(&self) -> bool {
        self.system.node_command().is_some()
    }

    fn version(&self, node: usize, setup: &Setup) -> Option<String> {
        self.status(node, setup, |client| client.version())
    }

    fn probe(&self, node: usize, setup: &Setup, timeout: Duration) -> Result<(), RequestError> {
        let mut client = self.open(node, setup, timeout)?;
        self.has_leader
            .fetch_or(without_panic(|| Ok(client.is_leader()))?.is_some(), Ordering::Relaxed);
        self.has_cas.fetch_and(without_panic(|| Ok(client.has_cas()))?, Ordering::Relaxed);
        let call = self.plan.object.observation();
        // Uses a key that no operation uses, because a dequeue without an answer could still remove a value later.
        Checked(client).call(&Request { key: setup.keys, call }).map(drop)
    }

    fn clean(&self, setup: &Setup) -> Result<(), RequestError> {
        setup.at_any_node(|node| {
            without_panic(|| self.open(node, setup, self.plan.timeout)?.clean())
        })
    }

    fn has_cas(&self) -> bool {
        self.has_cas.load(Ordering::Relaxed)
    }

    fn has_leader(&self) -> bool {
        self.has_leader.load(Ordering::Relaxed)
    }

    fn leader(&self, setup: &Setup) -> Option<usize> {
        let leads = |node| self.status(node, setup, |client| client.is_leader());
        at_each_node(self.plan.nodes, leads).iter().position(|leads| *leads == Some(true))
    }

    fn session(
        &self,
        node: usize,
        setup: &Setup,
        plan: &Plan,
    ) -> Result<Box<dyn Session>, RequestError> {
        Ok(Box::new(Checked(self.open(node, setup, plan.timeout)?)))
    }
}

/// A client whose outcomes are compared with its operations. A wrong kind of outcome would be blamed on the system.
struct Checked(Box<dyn Client>);

impl Session for Checked {
    fn call(&mut self, request: &Request) -> Result<Outcome, RequestError> {
        use Returned::{Absent, Nothing, Number, Numbers};
        match (request.call, without_panic(|| self.0.call(request))?) {
            (_, Outcome::Unknown(why)) => Err(RequestError::UnknownOutcome(why)),
            (
                Call::Write(_)
                | Call::Cas(..)
                | Call::Add(_)
                | Call::Enqueue(_)
                | Call::Transfer(_),
                Outcome::Ok(_, version),
            ) => Ok(Outcome::Ok(Nothing, version)),
            (Call::Read | Call::Dequeue, outcome @ Outcome::Ok(Absent | Number(_), _))
            | (Call::Generate, outcome @ Outcome::Ok(Number(_), _))
            | (Call::Elements | Call::Balances, outcome @ Outcome::Ok(Numbers(_), _))
            | (Call::Transfer(_), outcome @ Outcome::Failed(Nothing, _))
            | (Call::Cas(..), outcome @ Outcome::Failed(Nothing | Absent | Number(_), _)) => {
                Ok(outcome)
            }
            (Call::Elements, Outcome::Ok(Absent, version)) => {
                Ok(Outcome::Ok(Numbers(Vec::new()), version))
            }
            (call, outcome) => Err(RequestError::Fatal(format!(
                "the client answered {call:?} with {outcome:?}, which does not fit"
            ))),
        }
    }
}
