//! The server: the page and its API, on the loopback interface only.
//!
//! Other web pages in the same browser must not be able to use the API. Therefore the `Host` of a
//! request must be this server's own address, which defeats DNS rebinding, and an `Origin`, if present,
//! must be this server's page.

mod answer;
mod api;
mod catalogue;
mod guard;
mod handles;
mod kept_api;
mod liveness;
mod measuring_api;
mod pages_api;
mod play_api;
mod recording_api;
mod runs;
mod simulation_api;
mod store;
mod stored_traces;
mod turns;

use std::io;
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::sync::Arc;

use axum::body::Bytes;
use consistency::judge::Judge;
use tokio::sync::Notify;

use self::pages_api::{UploadJudge, UploadsAtWork};
use self::store::Store;
use self::stored_traces::StoredTraces;
use crate::trace::Played;
use crate::{Page, Problem, Recording, Registry, Subject, Trace, Words};
pub use pages_api::Upload;
pub(crate) use runs::Runs;

/// Number of moments of free play that are stored: enough for the moves that a player can undo.
const MOST_GAMES: usize = 64;

/// Configuration of a server.
pub struct Config {
    /// The protocols that the page offers.
    pub registry: Registry,
    /// The objects that recordings can be judged against.
    pub objects: &'static [&'static dyn Judge],
    /// Functions that describe a recording in words.
    pub words: Words,
    /// The content that the page shows first.
    pub opened: Opened,
    /// Memory limit of the process during a check, in bytes.
    pub memory: Option<u64>,
}

/// The content that the page shows first.
pub enum Opened {
    /// The start page.
    Nothing,
    /// A protocol with settings for a check.
    Protocol(Subject),
    /// A counterexample or another path.
    Trace(Box<Trace>),
}

/// Data that all requests share.
struct Shared {
    config: Config,
    /// The network for the check of [`Opened::Protocol`].
    network: Option<String>,
    runs: Runs,
    uploads: Option<Box<UploadJudge>>,
    uploads_at_work: UploadsAtWork,
    /// Shown in place of [`Config::opened`].
    page: Option<Page>,
    simulation: simulation_api::LatestSimulation,
    measurements: turns::Turns,
    play_searches: turns::Turns,
    /// The latest moments of free play, so that a request need not send and execute its whole path.
    games: Store<(Subject, Played)>,
    traces: StoredTraces,
    /// The recording that the command line has opened, and the latest uploads. Pages request parts of them.
    recordings: Store<Arc<Recording>>,
    /// What pages show of the files that a visitor has opened.
    kept: Store<Bytes>,
    /// The values of the header `Host` that the server accepts.
    hosts: Vec<String>,
}

/// A server that already listens, but does not answer requests before [`Server::serve`].
pub struct Server {
    listener: TcpListener,
    address: SocketAddr,
    stop: Stop,
    shared: Shared,
}

/// Stops a server from another thread.
#[derive(Clone, Default)]
pub struct Stop(Arc<Notify>);

impl Stop {
    /// Stops the server. If the server does not answer requests yet, it stops as soon as it begins to do so.
    pub fn stop(&self) {
        self.0.notify_one();
    }
}

/// Listens on a port of the loopback interface. Port 0 chooses any free port.
///
/// # Errors
/// The port is taken, or the user may not listen on it.
pub fn listen(port: u16) -> io::Result<TcpListener> {
    TcpListener::bind((Ipv4Addr::LOCALHOST, port))
}

impl Server {
    /// Creates a server that will answer on this listener.
    ///
    /// # Errors
    /// The address of the listener is not on the loopback interface, so other machines could reach it.
    pub fn new(listener: TcpListener, config: Config) -> io::Result<Server> {
        listener.set_nonblocking(true)?;
        let address = listener.local_addr()?;
        if !address.ip().is_loopback() {
            let message =
                format!("the server may not listen on {address}, which other machines can reach");
            return Err(io::Error::new(io::ErrorKind::InvalidInput, message));
        }
        let shared = Shared {
            runs: Runs::new(config.registry, config.memory),
            config,
            network: None,
            uploads: None,
            uploads_at_work: UploadsAtWork::default(),
            page: None,
            simulation: Default::default(),
            measurements: turns::Turns::default(),
            play_searches: turns::Turns::default(),
            games: Store::new("moment of a game", |all| all.len() > MOST_GAMES),
            traces: StoredTraces::new(),
            recordings: recording_api::store(),
            kept: kept_api::store(),
            hosts: ["127.0.0.1", "localhost"]
                .map(|name| format!("{name}:{}", address.port()))
                .to_vec(),
        };
        Ok(Server { listener, address, stop: Stop::default(), shared })
    }

    /// Shows this page first, in place of [`Config::opened`]. `recording` is the whole of the page's history.
    #[must_use]
    pub fn showing(mut self, mut page: Page, recording: Option<Recording>) -> Server {
        if let Some((history, recording)) = page.history.as_mut().zip(recording) {
            history.handle = Some(self.shared.recordings.store_forever(Arc::new(recording)));
        }
        self.shared.page = Some(page);
        self
    }

    /// Lets `judge` check the files that a visitor chooses. It returns the arguments of [`Server::showing`].
    #[must_use]
    pub fn judging_uploads(
        mut self,
        judge: impl Fn(&Upload<'_>) -> Result<(Page, Option<Recording>), Problem>
        + Send
        + Sync
        + 'static,
    ) -> Server {
        self.shared.uploads = Some(Box::new(judge));
        self
    }

    /// Lets the check of [`Opened::Protocol`] include liveness in the network with this name.
    #[must_use]
    pub fn in_network(mut self, network: Option<String>) -> Server {
        self.shared.network = network;
        self
    }

    /// Returns the address on which the server listens.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Returns the handle that stops the server.
    pub fn stop(&self) -> Stop {
        self.stop.clone()
    }

    /// Answers requests until the server is stopped. Then it interrupts the checks that still run.
    ///
    /// # Errors
    /// The operating system refuses the connections or the threads that the server needs.
    pub fn serve(self) -> io::Result<()> {
        let Server { listener, stop, mut shared, .. } = self;
        let opened = match (&mut shared.page, &mut shared.config.opened) {
            (Some(page), _) => page.trace.as_mut(),
            (None, Opened::Trace(trace)) => Some(&mut **trace),
            (None, _) => None,
        };
        if let Some(trace) = opened
            && trace.initial.observed.is_none()
            && let Ok(instance) =
                trace.subject.instance_with(shared.config.registry, trace.property)
        {
            shared.traces.store(Arc::from(instance), trace);
        }
        let shared = Arc::new(shared);
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let served = runtime.block_on(async {
            let listener = tokio::net::TcpListener::from_std(listener)?;
            let router = api::router(Arc::clone(&shared));
            // Ends without waiting until all connections are closed, because an event stream never closes its
            // connection.
            tokio::select! {
                served = async { axum::serve(listener, router).await } => served,
                () = stop.0.notified() => Ok(()),
            }
        });
        shared.runs.stop_all();
        shared.simulation.stop();
        runtime.shutdown_background();
        shared.uploads_at_work.wait();
        served
    }
}
