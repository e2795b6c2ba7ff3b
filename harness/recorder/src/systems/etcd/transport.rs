//! Lets ureq send HTTP over the connections of the module `access`. Names, TLS and their errors are thereby the same
//! for all systems, and an error shows whether a request may have been sent.

use std::fmt;
use std::io::{ErrorKind, Read, Write};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use ureq::config::Config;
use ureq::http::Uri;
use ureq::unversioned::resolver::{ResolvedSocketAddrs, Resolver};
use ureq::unversioned::transport::{
    Buffers, ConnectionDetails, Connector, LazyBuffers, NextTimeout, Transport,
};

use crate::RequestError;
use crate::access::{Endpoint, Stream};

/// A switch that ends a long request early.
type Stop = Option<Arc<AtomicBool>>;

/// Time between two looks at such a switch.
const LOOK_EVERY: Duration = Duration::from_millis(100);

/// Time-out for the connection of a long request, during which nobody looks at the switch.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// Returns an agent that sends all requests to `endpoint`, and gives each of them the time `timeout`.
pub(super) fn agent(endpoint: Endpoint, timeout: Duration, stop: Stop) -> ureq::Agent {
    let config = ureq::Agent::config_builder()
        .http_status_as_error(false)
        .timeout_global(Some(timeout))
        .max_redirects(0)
        .proxy(None)
        .build();
    let timeout = if stop.is_some() { timeout.min(CONNECT_TIMEOUT) } else { timeout };
    ureq::Agent::with_parts(config, Member { endpoint, timeout, stop }, NoResolver)
}

/// Converts an error of the agent. The outcome is unknown, unless no connection could be opened.
pub(super) fn request_error(error: ureq::Error) -> RequestError {
    match error {
        ureq::Error::Other(other) => {
            other.downcast().map_or_else(|other| other.to_string().into(), |unsent| *unsent)
        }
        ureq::Error::Io(error) => error.into(),
        ureq::Error::Timeout(_) => "no answer in time".to_owned().into(),
        other => other.to_string().into(),
    }
}

/// Looks no name up, because [`Endpoint::connect`] does that. ureq would also do it for each request on an open
/// connection.
#[derive(Debug)]
struct NoResolver;

impl Resolver for NoResolver {
    fn resolve(
        &self,
        _: &Uri,
        _: &Config,
        _: NextTimeout,
    ) -> Result<ResolvedSocketAddrs, ureq::Error> {
        Ok(self.empty())
    }
}

/// Opens the connections of the HTTP library to one member.
struct Member {
    endpoint: Endpoint,
    timeout: Duration,
    stop: Stop,
}

impl fmt::Debug for Member {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.endpoint.address.place())
    }
}

impl Connector for Member {
    type Out = Connection;

    fn connect(
        &self,
        details: &ConnectionDetails<'_>,
        _: Option<()>,
    ) -> Result<Option<Connection>, ureq::Error> {
        let stream = self
            .endpoint
            .connect(self.timeout)
            .map_err(|error| ureq::Error::Other(Box::new(error)))?;
        let buffers = LazyBuffers::new(
            details.config.input_buffer_size(),
            details.config.output_buffer_size(),
        );
        Ok(Some(Connection { stream, buffers, stop: self.stop.clone() }))
    }
}

/// One of our own streams, in the form that the HTTP library needs.
struct Connection {
    stream: Stream,
    buffers: LazyBuffers,
    stop: Stop,
}

impl fmt::Debug for Connection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Connection")
    }
}

impl Transport for Connection {
    fn buffers(&mut self) -> &mut dyn Buffers {
        &mut self.buffers
    }

    fn transmit_output(&mut self, amount: usize, timeout: NextTimeout) -> Result<(), ureq::Error> {
        self.stream.set_timeout(*timeout.after)?;
        Ok(self.stream.write_all(&self.buffers.output()[..amount])?)
    }

    fn await_input(&mut self, timeout: NextTimeout) -> Result<bool, ureq::Error> {
        let (began, longest) =
            (Instant::now(), if self.stop.is_some() { LOOK_EVERY } else { Duration::MAX });
        let length = loop {
            if self.stop.as_ref().is_some_and(|stop| stop.load(Ordering::Relaxed)) {
                return Err(ureq::Error::Timeout(timeout.reason));
            }
            let left = timeout.after.saturating_sub(began.elapsed());
            self.stream.set_timeout(left.min(longest))?;
            match self.stream.read(self.buffers.input_append_buf()) {
                Err(error) if error.kind() == ErrorKind::WouldBlock && left > longest => {}
                read => break read?,
            }
        };
        self.buffers.input_appended(length);
        Ok(length > 0)
    }

    fn is_open(&mut self) -> bool {
        !self.stream.is_closed()
    }
}
