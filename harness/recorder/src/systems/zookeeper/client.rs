//! A session with one server of ZooKeeper, and the requests that the session sends.
//!
//! This module implements the protocol itself. A client library would connect to another server if the first
//! one did not answer, and would repeat its requests there. But the recorder has to know which server has
//! received a request, and that it was sent only once. Therefore a session never changes its server, and a
//! request without an answer has an unknown outcome.
//!
//! A `sync` and the read after it are sent together, as the asynchronous API of ZooKeeper allows.

use std::collections::BTreeMap;

use super::connection::Connection;
use super::encoding::{Answer, Packet, Stat};
use super::errors::{
    BAD_VERSION, ENDS, LOGIN_ENFORCED, NO_AUTH, NO_NODE, NODE_EXISTS, ZooKeeperError,
};
use crate::access::WRONG_PASSWORD;
use crate::live::Session;
use crate::{Call, Outcome, Request, RequestError, Returned};

const CREATE: i32 = 1;
const DELETE: i32 = 2;
const GET_DATA: i32 = 4;
const SET_DATA: i32 = 5;
const GET_CHILDREN: i32 = 8;
const SYNC: i32 = 9;

/// Version number in a request that matches any version of a node in ZooKeeper's tree.
const ANY: i32 = -1;

/// Number of times that a write is tried, if other clients create or delete its key at the same time.
const ATTEMPTS: usize = 4;

/// A session with one server.
pub(super) struct Client {
    connection: Connection,
    xid: i32,
    prefix: String,
    syncs: bool,
    has_user: bool,
    /// Error code with which the server has ended the session, if it has.
    end: Option<i32>,
    /// Last value and version of each key that this session has seen. A compare-and-set needs the version.
    seen: BTreeMap<u64, (i64, i32)>,
}

impl Client {
    /// Returns a client whose keys are below the path `prefix` in ZooKeeper's tree. `syncs` says whether a `sync`
    /// precedes each read, and `has_user` whether the session has logged in.
    pub(super) fn new(
        connection: Connection,
        prefix: String,
        syncs: bool,
        has_user: bool,
    ) -> Client {
        Client { connection, xid: 0, prefix, syncs, has_user, end: None, seen: BTreeMap::new() }
    }

    /// Reads a key, to find out whether the server serves this client.
    pub(super) fn probe(&mut self) -> Result<(), RequestError> {
        match self.get(&self.path(0)) {
            Err(error @ ZooKeeperError::Code(LOGIN_ENFORCED)) => {
                Err(RequestError::Fatal(RequestError::from(error).into_text()))
            }
            read => Ok(read.map(drop)?),
        }
    }

    /// Creates the path in ZooKeeper's tree below which all keys are.
    pub(super) fn prepare(&mut self) -> Result<(), RequestError> {
        let path = self.prefix.clone();
        let parent = path
            .rsplit_once('/')
            .map(|(parent, _)| parent)
            .filter(|parent| !parent.is_empty())
            .unwrap_or("/");
        let other = "or name another parent at the end of an address, as in host:2181/tests";
        Err(RequestError::Fatal(match self.create(&path, b"") {
            Ok(_) | Err(ZooKeeperError::Code(NODE_EXISTS)) => return Ok(()),
            Err(ZooKeeperError::Code(NO_NODE)) => format!("the path {parent} does not exist"),
            // The scheme `digest` accepts every password, and derives another identity from a wrong one.
            Err(ZooKeeperError::Code(NO_AUTH)) if self.has_user => {
                format!(
                    "{WRONG_PASSWORD}, or the user may not create keys below {parent}; correct this, {other}"
                )
            }
            Err(ZooKeeperError::Code(NO_AUTH)) => {
                format!(
                    "only some users may create keys below {parent}; name one with --user, {other}"
                )
            }
            Err(error) => return Err(error.into()),
        }))
    }

    /// Deletes the path of this recording in ZooKeeper's tree, with all its keys and with the elements of
    /// sets.
    pub(super) fn clean(&mut self) -> Result<(), RequestError> {
        let path = self.prefix.clone();
        let below = |path: &str, names: Vec<String>| -> Vec<String> {
            names.iter().map(|name| format!("{path}/{name}")).collect()
        };
        let mut clean = || -> Result<(), ZooKeeperError> {
            let keys = below(&path, self.children(&path)?);
            for key in &keys {
                let elements = below(key, self.children(key)?);
                self.delete(&elements)?;
            }
            self.delete(&keys)?;
            self.delete(std::slice::from_ref(&path))
        };
        Ok(clean()?)
    }

    fn path(&self, key: u64) -> String {
        format!("{}/{key}", self.prefix)
    }

    // ---- Requests ------------------------------------------------------------------------------

    fn numbered(&mut self, kind: i32) -> Packet {
        self.xid += 1;
        Packet::default().int(self.xid).int(kind)
    }

    /// Returns the answer to the request `xid`, and the ID of its transaction.
    fn answer(&mut self, xid: i32) -> Result<(i64, Answer), ZooKeeperError> {
        loop {
            let mut answer = self.connection.receive()?;
            let (found, zxid, code) = (answer.int()?, answer.long()?, answer.int()?);
            // Skips answers to pings, and notifications. Both have negative numbers.
            if found < 0 {
                continue;
            }
            if found != xid {
                return Err(ZooKeeperError::UnknownOutcome(format!(
                    "the server answered the request {found} instead of {xid}"
                )));
            }
            return if code == 0 { Ok((zxid, answer)) } else { Err(ZooKeeperError::Code(code)) };
        }
    }

    fn ask(&mut self, packet: Packet) -> Result<(i64, Answer), ZooKeeperError> {
        let xid = self.xid;
        self.connection.send(&packet.framed())?;
        self.answer(xid)
    }

    /// Sends a read of the type `kind`, together with a `sync` before it if this session uses one. Returns
    /// the answer to the read, and the ID of its transaction.
    fn ask_synced(&mut self, kind: i32, path: &str) -> Result<(i64, Answer), ZooKeeperError> {
        let mut bytes = Vec::new();
        let mut synced = None;
        if self.syncs {
            bytes.extend(self.numbered(SYNC).text(path).framed());
            synced = Some(self.xid);
        }
        bytes.extend(self.numbered(kind).text(path).flag(false).framed());
        let xid = self.xid;
        self.connection.send(&bytes)?;
        let synced = synced.map(|xid| self.answer(xid)).transpose();
        let answer = self.answer(xid);
        // After a failed `sync`, the read gives no guarantee, so the operation fails as well.
        synced?;
        answer
    }

    fn create(&mut self, path: &str, data: &[u8]) -> Result<i64, ZooKeeperError> {
        let packet = self.numbered(CREATE).text(path).buffer(data);
        // The access control list of the new node in ZooKeeper's tree has one entry, which allows everything
        // to the user, or without a user to everybody.
        let (scheme, id) = if self.has_user { ("auth", "") } else { ("world", "anyone") };
        let packet = packet.int(1).int(31).text(scheme).text(id).int(0);
        Ok(self.ask(packet)?.0)
    }

    fn set(&mut self, path: &str, data: &[u8], version: i32) -> Result<Stat, ZooKeeperError> {
        let packet = self.numbered(SET_DATA).text(path).buffer(data).int(version);
        Ok(self.ask(packet)?.1.stat()?)
    }

    fn get(&mut self, path: &str) -> Result<Option<(i64, Stat)>, ZooKeeperError> {
        match self.ask_synced(GET_DATA, path) {
            Err(ZooKeeperError::Code(NO_NODE)) => Ok(None),
            Err(error) => Err(error),
            Ok((_, mut answer)) => {
                let data = answer.buffer()?;
                let text = String::from_utf8_lossy(&data).into_owned();
                let value = text.parse().map_err(|error| format!("`{text}`: {error}"))?;
                Ok(Some((value, answer.stat()?)))
            }
        }
    }

    /// Returns the names of the nodes below a path of ZooKeeper's tree, or an empty list if the path does not
    /// exist.
    fn children(&mut self, path: &str) -> Result<Vec<String>, ZooKeeperError> {
        match self.ask_synced(GET_CHILDREN, path) {
            Err(ZooKeeperError::Code(NO_NODE)) => Ok(Vec::new()),
            Err(error) => Err(error),
            Ok((_, mut answer)) => {
                let count = answer.int()?;
                Ok((0..count).map(|_| answer.text()).collect::<Result<_, _>>()?)
            }
        }
    }

    /// Deletes the paths that exist. Sends up to 200 requests at a time, because it would be slow to wait for
    /// each answer before the next request.
    fn delete(&mut self, paths: &[String]) -> Result<(), ZooKeeperError> {
        for some in paths.chunks(200) {
            let (first, mut bytes) = (self.xid + 1, Vec::new());
            for path in some {
                bytes.extend(self.numbered(DELETE).text(path).int(ANY).framed());
            }
            self.connection.send(&bytes)?;
            for xid in first..=self.xid {
                match self.answer(xid) {
                    Ok(_) | Err(ZooKeeperError::Code(NO_NODE)) => {}
                    Err(error) => return Err(error),
                }
            }
        }
        Ok(())
    }

    // ---- Operations ----------------------------------------------------------------------------

    fn perform(&mut self, request: &Request) -> Result<Outcome, ZooKeeperError> {
        let path = self.path(request.key);
        match request.call {
            Call::Read => Ok(match self.get(&path)? {
                None => Outcome::Ok(Returned::Absent, None),
                Some((value, stat)) => {
                    self.seen.insert(request.key, (value, stat.version));
                    Outcome::Ok(Returned::Number(value), Some(stat.mzxid as u64))
                }
            }),
            Call::Write(value) => {
                let zxid = self.write(request.key, &path, value)?;
                Ok(Outcome::Ok(Returned::Nothing, Some(zxid as u64)))
            }
            Call::Cas(expected, value) => self.cas(request.key, &path, expected, value),
            Call::Add(element) => {
                let zxid = self.add(&path, element)?;
                Ok(Outcome::Ok(Returned::Nothing, Some(zxid as u64)))
            }
            Call::Elements => {
                let mut elements = Vec::new();
                for name in self.children(&path)? {
                    let element = name.parse();
                    elements.push(element.map_err(|error| format!("`{name}`: {error}"))?);
                }
                elements.sort_unstable();
                Ok(Outcome::Ok(Returned::Numbers(elements), None))
            }
            Call::Delete | Call::Transaction(_) => Err(ZooKeeperError::Refused(
                "the client neither deletes nor runs transactions".to_owned(),
            )),
            Call::Enqueue(_)
            | Call::Dequeue
            | Call::Generate
            | Call::Transfer(_)
            | Call::Balances => Err(ZooKeeperError::UnknownOutcome(
                "the client has only registers and sets".to_owned(),
            )),
        }
    }

    /// Writes a value, and creates the key if it does not exist. Returns the ID of the transaction. A refused
    /// attempt has no effect, so at most one attempt takes effect.
    fn write(&mut self, key: u64, path: &str, value: i64) -> Result<i64, ZooKeeperError> {
        let data = value.to_string().into_bytes();
        for _ in 0..ATTEMPTS {
            match self.set(path, &data, ANY) {
                Ok(stat) => {
                    self.seen.insert(key, (value, stat.version));
                    return Ok(stat.mzxid);
                }
                Err(ZooKeeperError::Code(NO_NODE)) => {}
                Err(error) => return Err(error),
            }
            match self.create(path, &data) {
                Ok(zxid) => {
                    self.seen.insert(key, (value, 0));
                    return Ok(zxid);
                }
                Err(ZooKeeperError::Code(NODE_EXISTS)) => {}
                Err(error) => return Err(error),
            }
        }
        Err(ZooKeeperError::Refused(
            "other clients created and deleted the key at the same time".to_owned(),
        ))
    }

    /// Executes a compare-and-set as a write that succeeds only at a certain version, because ZooKeeper
    /// compares versions and not values. All values are unique, so the version at which this session saw the
    /// expected value identifies this value. If the version has changed, the current value is unknown, and
    /// the failed operation returns no value.
    fn cas(
        &mut self,
        key: u64,
        path: &str,
        expected: i64,
        value: i64,
    ) -> Result<Outcome, ZooKeeperError> {
        let mut known = self.seen.get(&key).copied().filter(|(value, _)| *value == expected);
        if known.is_none() {
            let found = self.get(path)?;
            known = found.map(|(value, stat)| (value, stat.version));
        }
        let Some((_, version)) = known.filter(|(value, _)| *value == expected) else {
            return Ok(Outcome::Failed(Returned::Nothing, None));
        };
        match self.set(path, value.to_string().as_bytes(), version) {
            Ok(stat) => {
                self.seen.insert(key, (value, stat.version));
                Ok(Outcome::Ok(Returned::Nothing, Some(stat.mzxid as u64)))
            }
            Err(ZooKeeperError::Code(BAD_VERSION | NO_NODE)) => {
                self.seen.remove(&key);
                Ok(Outcome::Failed(Returned::Nothing, None))
            }
            Err(error) => Err(error),
        }
    }

    fn add(&mut self, path: &str, element: i64) -> Result<i64, ZooKeeperError> {
        let child = format!("{path}/{element}");
        for _ in 0..ATTEMPTS {
            match self.create(&child, b"") {
                Ok(zxid) => return Ok(zxid),
                Err(ZooKeeperError::Code(NO_NODE)) => {}
                Err(error) => return Err(error),
            }
            match self.create(path, b"") {
                Ok(_) | Err(ZooKeeperError::Code(NODE_EXISTS)) => {}
                Err(error) => return Err(error),
            }
        }
        Err(ZooKeeperError::Refused(
            "other clients created and deleted the set at the same time".to_owned(),
        ))
    }
}

impl Session for Client {
    fn call(&mut self, request: &Request) -> Result<Outcome, RequestError> {
        let outcome = self.perform(request);
        if let Err(ZooKeeperError::Code(code)) = outcome
            && ENDS.contains(&code)
        {
            self.end = Some(code);
        }
        Ok(outcome?)
    }

    fn keep_alive(&mut self) -> Result<(), String> {
        match self.end {
            Some(code) => Err(RequestError::from(ZooKeeperError::Code(code)).into_text()),
            None => self.connection.keep_alive(),
        }
    }
}
