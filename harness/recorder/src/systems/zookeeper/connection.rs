//! The connection of a session with one server of ZooKeeper. Pings keep the session alive.
//!
//! A server ends a session if it receives nothing during the session time-out, on which client and server
//! agree at the beginning. A session that has ended is never resumed: the client opens a new one.

use std::io::{ErrorKind, Read, Write};
use std::time::{Duration, Instant};

use super::encoding::{Answer, Packet};
use crate::RequestError;
use crate::access::{Endpoint, Stream};

/// Session time-out in milliseconds that the client requests. The server may choose another one.
const WISH: i32 = 20_000;

/// Request number and type of a ping.
const PING: (i32, i32) = (-2, 11);

/// Request number and type of the request that closes a session.
const CLOSE: (i32, i32) = (i32::MAX, -11);

/// Longest time that a client waits until its session is closed.
const CLOSE_TIMEOUT: Duration = Duration::from_millis(500);

/// Number of pings that a client sends within the session time-out.
const PINGS: u32 = 3;

/// A session with one server, in ZooKeeper's binary protocol.
pub(super) struct Connection {
    stream: Stream,
    /// Bytes that were received and not decoded yet: complete answers, and perhaps the beginning of another
    /// one.
    arrived: Vec<u8>,
    /// Time-out for an answer.
    patience: Duration,
    /// Session time-out that the server has chosen: a session ends after this time without a message.
    life: Duration,
    said: Instant,
    heard: Instant,
    /// Whether the last attempt to receive a message has succeeded.
    is_healthy: bool,
}

impl Connection {
    /// Opens a connection and begins a session.
    pub(super) fn open(
        endpoint: &Endpoint,
        patience: Duration,
    ) -> Result<Connection, RequestError> {
        let (stream, now) = (endpoint.connect(patience)?, Instant::now());
        let (arrived, life) = (Vec::new(), Duration::MAX);
        let mut connection = Connection {
            stream,
            arrived,
            patience,
            life,
            said: now,
            heard: now,
            is_healthy: false,
        };
        let hello = Packet::default().int(0).long(0).int(WISH).long(0).buffer(&[0; 16]);
        let refused = |error: RequestError| {
            endpoint.with_tls_advice(
                error.reworded(|what| format!("no session could be opened: {what}")),
            )
        };
        connection.send(&hello.flag(false).framed()).map_err(refused)?;
        let mut answer = connection.receive().map_err(refused)?;
        answer.int()?;
        match u64::try_from(answer.int()?) {
            Ok(life) if life > 0 => connection.life = Duration::from_millis(life),
            _ => return Err("no session could be opened: the server refused it".to_owned().into()),
        }
        Ok(connection)
    }

    pub(super) fn send(&mut self, bytes: &[u8]) -> Result<(), RequestError> {
        self.stream.set_timeout(self.patience)?;
        self.stream.write_all(bytes)?;
        self.said = Instant::now();
        Ok(())
    }

    /// Returns the next message of the server: an answer, or a notification. Sends pings while it waits.
    pub(super) fn receive(&mut self) -> Result<Answer, RequestError> {
        let until = Instant::now() + self.patience;
        self.is_healthy = false;
        loop {
            if let Some(answer) = Answer::first_of(&mut self.arrived)? {
                self.is_healthy = true;
                return Ok(answer);
            }
            let left = until.saturating_duration_since(Instant::now());
            if left.is_zero() {
                return Err(RequestError::UnknownOutcome(format!(
                    "no answer within {:.1?}",
                    self.patience
                )));
            }
            self.ping()?;
            let next = (self.life / PINGS).saturating_sub(self.said.elapsed());
            self.stream.set_timeout(left.min(next))?;
            self.read(Stream::read)?;
        }
    }

    /// Sends a request with the number `xid`, and returns the error code and the rest of its answer. Skips all other
    /// messages.
    pub(super) fn exchange(
        &mut self,
        xid: i32,
        request: Packet,
    ) -> Result<(i32, Answer), RequestError> {
        self.send(&request.framed())?;
        loop {
            let mut answer = self.receive()?;
            let (found, _zxid, code) = (answer.int()?, answer.long()?, answer.int()?);
            if found == xid {
                return Ok((code, answer));
            }
        }
    }

    /// Keeps the session alive while the client sends no requests. An error says why the session has ended.
    pub(super) fn keep_alive(&mut self) -> Result<(), String> {
        let alive = self.read(Stream::read_arrived).and_then(|()| self.ping());
        self.is_healthy &= alive.is_ok();
        alive.map_err(RequestError::into_text)
    }

    /// Reads bytes with the function `read`. A time-out without any bytes is no error.
    fn read(
        &mut self,
        read: fn(&mut Stream, &mut [u8]) -> std::io::Result<usize>,
    ) -> Result<(), RequestError> {
        let mut bytes = [0; 4096];
        match read(&mut self.stream, &mut bytes) {
            Ok(0) => Err(RequestError::UnknownOutcome("the server has disconnected".to_owned())),
            Ok(length) => {
                self.arrived.extend(&bytes[..length]);
                self.heard = Instant::now();
                Ok(())
            }
            Err(error) => match error.kind() {
                ErrorKind::WouldBlock | ErrorKind::TimedOut | ErrorKind::Interrupted => Ok(()),
                _ => Err(RequestError::UnknownOutcome(format!("the connection failed: {error}"))),
            },
        }
    }

    /// Sends a ping if one is due. Fails if the server was silent for the session time-out, because then
    /// the server has ended the session, or will end it.
    fn ping(&mut self) -> Result<(), RequestError> {
        if self.heard.elapsed() >= self.life {
            let what = format!("the session expired: the server was silent for {:?}", self.life);
            return Err(RequestError::UnknownOutcome(what));
        }
        if self.said.elapsed() >= self.life / PINGS {
            self.send(&Packet::default().int(PING.0).int(PING.1).framed())?;
        }
        Ok(())
    }
}

/// Closes the session, which the servers would otherwise keep until it expires. Waits only for a server that answers.
impl Drop for Connection {
    fn drop(&mut self) {
        self.patience = if self.is_healthy { CLOSE_TIMEOUT } else { Duration::ZERO };
        let _ = self.exchange(CLOSE.0, Packet::default().int(CLOSE.0).int(CLOSE.1));
    }
}
