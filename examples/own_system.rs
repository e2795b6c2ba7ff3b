//! A crate that gets the command `record` for a system of its own: the store in `small_store.py`, with its planted
//! mistake.
//!
//! `cargo run --release --example own_system -- record small-store --faults partition --validate`

use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::process::ExitCode;

use quorate::recording::{
    Call, Client, Contact, Error, Outcome, Output, Plan, RecordedCluster, Request, RequestError,
    System, record_with,
};

struct SmallStore;

impl System for SmallStore {
    fn name(&self) -> &'static str {
        "small-store"
    }

    fn summary(&self) -> &'static str {
        "n1 has all data, and the other nodes forward to n1"
    }

    fn node_command(&self) -> Option<Vec<String>> {
        let store = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/small_store.py");
        Some(["python3", store, "--cache"].map(String::from).to_vec())
    }

    fn record(&self, plan: &Plan, output: &Output) -> Result<RecordedCluster, Error> {
        record_with(self, plan, output, Connection::open)
    }
}

struct Connection {
    node: usize,
    stream: BufReader<TcpStream>,
    prefix: String,
}

impl Connection {
    fn open(contact: &Contact) -> Result<Connection, RequestError> {
        let stream = TcpStream::connect(contact.address)?;
        stream.set_read_timeout(Some(contact.timeout))?;
        Ok(Connection {
            node: contact.node,
            stream: BufReader::new(stream),
            prefix: contact.prefix.to_owned(),
        })
    }
}

impl Client for Connection {
    fn call(&mut self, request: &Request) -> Result<Outcome, RequestError> {
        let key = format!("{}/{}", self.prefix, request.key);
        let command = match request.call {
            Call::Read => format!("GET {key}\n"),
            Call::Write(value) => format!("SET {key} {value}\n"),
            Call::Cas(old, new) => format!("CAS {key} {old} {new}\n"),
            _ => return Err(RequestError::Refused("the store has only registers".to_owned())),
        };
        // `?` turns each error of the connection into an unknown outcome.
        self.stream.get_mut().write_all(command.as_bytes())?;
        let mut answer = String::new();
        self.stream.read_line(&mut answer)?;
        let (word, value) = answer.trim().split_once(' ').unwrap_or((answer.trim(), ""));
        match word {
            "OK" => Ok(Outcome::Ok(value.parse().ok().into(), None)),
            "OTHER" => Ok(Outcome::Failed(value.parse().ok().into(), None)),
            _ => Err(RequestError::UnknownOutcome("n1 does not answer".to_owned())),
        }
    }

    fn is_leader(&mut self) -> Option<bool> {
        Some(self.node == 0)
    }
}

fn main() -> ExitCode {
    quorate::main_with_systems(&[], &[&SmallStore])
}
