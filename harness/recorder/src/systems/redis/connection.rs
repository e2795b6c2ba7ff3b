//! A connection with one server of Redis, and the meaning of its errors.
//!
//! This module implements the protocol of Redis itself, because a client library may send a command again on
//! another connection. The recorder must send each command only once, because a repeated command could take
//! effect twice.

use std::io::{BufRead, BufReader, Read, Write};
use std::time::Duration;

use crate::RequestError;
use crate::access::{Endpoint, Stream, WRONG_PASSWORD};

/// Maximum length of an answer in bytes. Answers to the recorder are much shorter. The limit keeps a wrong
/// length from filling the memory.
const LONGEST: usize = 16 << 20;

/// Greatest depth of lists within lists. The limit keeps a wrong answer from overflowing the stack.
const DEEPEST: usize = 16;

/// First words of errors that prove that a request had no effect. The word `ERR` is not among them, because a
/// proxy between client and server may return it after it has forwarded the request.
const REFUSALS: [&str; 17] = [
    "ASK",
    "BUSY",
    "CLUSTERDOWN",
    "CROSSSLOT",
    "DENIED",
    "LOADING",
    "MASTERDOWN",
    "MISCONF",
    "MOVED",
    "NOAUTH",
    "NOPERM",
    "NOREPLICAS",
    "OOM",
    "READONLY",
    "TRYAGAIN",
    "WRONGPASS",
    "WRONGTYPE",
];

/// Beginnings of errors that prove that a request had no effect, although their first word is `ERR`.
const REFUSALS_IN_WORDS: [&str; 4] = [
    "ERR max number of clients reached",
    "ERR operation not permitted",
    "ERR unknown command",
    "ERR invalid password",
];

/// A connection that uses version 2 of the protocol RESP.
pub(super) struct Connection {
    stream: BufReader<Stream>,
}

/// An answer in RESP that is no error.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Reply {
    Number(i64),
    Text(Option<String>),
    List(Vec<Reply>),
}

impl Reply {
    pub(super) fn number(self) -> Result<Option<i64>, String> {
        match self {
            Reply::Number(number) => Ok(Some(number)),
            Reply::Text(None) => Ok(None),
            Reply::Text(Some(text)) => {
                text.parse().map(Some).map_err(|error| format!("`{text}`: {error}"))
            }
            Reply::List(_) => Err("the server returned a list instead of a number".to_owned()),
        }
    }
}

impl Connection {
    /// Opens a connection, logs in, and selects the database that the path of the address names.
    ///
    /// Sends a `PING` first, to check that the server answers. The socket of a killed server still accepts connections
    /// until the last thread of its process has ended. An operation that is sent to this socket would be lost, and its
    /// outcome would be unknown.
    pub(super) fn open(endpoint: &Endpoint, timeout: Duration) -> Result<Connection, RequestError> {
        let mut connection = Connection { stream: BufReader::new(endpoint.connect(timeout)?) };
        match connection.ask(&["PING"]) {
            Err(RequestError::Refused(why)) if why.starts_with("DENIED") => {
                return Err(RequestError::Fatal(why));
            }
            Ok(_) | Err(RequestError::Refused(_)) => {}
            Err(error) => return Err(endpoint.with_tls_advice(error)),
        }
        let address = &endpoint.address;
        if let Some(password) = &address.password {
            connection.log_in(address.user.as_deref(), password)?;
        }
        if let Some(database) = address.path.strip_prefix('/').filter(|database| *database != "0") {
            connection.ask(&["SELECT", database])?;
        }
        Ok(connection)
    }

    fn log_in(&mut self, user: Option<&str>, password: &str) -> Result<(), RequestError> {
        let words: Vec<&str> = [Some("AUTH"), user, Some(password)].into_iter().flatten().collect();
        let Err(error) = self.ask(&words) else { return Ok(()) };
        let has = |parts: &[&str]| parts.iter().any(|part| error.to_string().contains(part));
        if has(&["without any password configured", "no password is set"]) {
            Ok(())
        } else if has(&["WRONGPASS", "invalid password"]) {
            Err(RequestError::Fatal(WRONG_PASSWORD.to_owned()))
        } else {
            Err(error)
        }
    }

    /// Whether the server has closed the connection, on which no answer is pending.
    pub(super) fn is_closed(&mut self) -> bool {
        self.stream.get_mut().is_closed()
    }

    pub(super) fn ask(&mut self, words: &[&str]) -> Result<Reply, RequestError> {
        self.send(&[words])?;
        self.reply()
    }

    /// Sends commands without waiting for their answers.
    pub(super) fn send(&mut self, commands: &[&[&str]]) -> Result<(), RequestError> {
        let mut bytes = String::new();
        for words in commands {
            bytes += &format!("*{}\r\n", words.len());
            bytes.extend(words.iter().map(|word| format!("${}\r\n{word}\r\n", word.len())));
        }
        Ok(self.stream.get_mut().write_all(bytes.as_bytes())?)
    }

    /// Reads the next answer.
    pub(super) fn reply(&mut self) -> Result<Reply, RequestError> {
        self.reply_within(DEEPEST)
    }

    fn reply_within(&mut self, depth: usize) -> Result<Reply, RequestError> {
        let mut line = String::new();
        let length = (&mut self.stream).take(LONGEST as u64).read_line(&mut line)?;
        let line = line.trim_end();
        let Some(rest) = line.get(1..).filter(|_| length > 2) else {
            return Err("the server closed the connection".to_owned().into());
        };
        let number = || rest.parse::<i64>().map_err(|error| format!("`{line}`: {error}"));
        match line.as_bytes()[0] {
            b'+' => Ok(Reply::Text(Some(rest.to_owned()))),
            b'-' => Err(refusal(rest)),
            b':' => Ok(Reply::Number(number()?)),
            b'$' => {
                let Ok(length) = usize::try_from(number()?) else { return Ok(Reply::Text(None)) };
                if length > LONGEST {
                    return Err(format!("an answer of {length} bytes is too long").into());
                }
                let mut bytes = vec![0; length + 2];
                self.stream.read_exact(&mut bytes)?;
                bytes.truncate(length);
                Ok(Reply::Text(Some(String::from_utf8_lossy(&bytes).into_owned())))
            }
            b'*' if depth > 0 => {
                let Ok(length) = usize::try_from(number()?) else { return Ok(Reply::Text(None)) };
                (0..length)
                    .map(|_| self.reply_within(depth - 1))
                    .collect::<Result<_, _>>()
                    .map(Reply::List)
            }
            _ => Err(format!("the answer `{line}` does not follow the protocol of Redis").into()),
        }
    }
}

/// Converts an error of the server. Returns [`RequestError::Refused`] only if the error proves that the
/// request had no effect. An error in [`REFUSALS`] proves this even if the script for compare-and-set returns it,
/// because the only write of the script is its last command.
fn refusal(error: &str) -> RequestError {
    let word = error.split_whitespace().next().unwrap_or_default();
    let is_certain = REFUSALS.contains(&word)
        || REFUSALS_IN_WORDS.iter().any(|beginning| error.starts_with(beginning));
    if is_certain {
        RequestError::Refused(error.to_owned())
    } else {
        RequestError::UnknownOutcome(error.to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::access::open_endpoint;
    use crate::live::unserved;

    #[test]
    fn greeting_a_server_that_does_not_answer_is_an_error() {
        assert!(Connection::open(&open_endpoint(&unserved()), Duration::from_secs(5)).is_err());
    }

    #[test]
    fn an_answer_that_is_too_long_is_an_error() {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
        let endpoint = listener.local_addr().expect("an address").to_string();
        let server = std::thread::spawn(move || {
            let (mut stream, _) = listener.accept().expect("a client");
            let answer = format!("${}\r\n+PONG\r\n", LONGEST + 1);
            stream.write_all(answer.as_bytes()).expect("the answer is sent");
        });
        let stream = open_endpoint(&endpoint).connect(Duration::from_secs(5)).expect("a server");
        let mut connection = Connection { stream: BufReader::new(stream) };
        let error = connection.reply().expect_err("the answer is too long");
        assert_eq!(
            error,
            RequestError::UnknownOutcome("an answer of 16777217 bytes is too long".into())
        );
        server.join().expect("the server ends");
    }

    #[test]
    fn only_errors_that_exclude_any_effect_count_as_refusals() {
        for error in [
            "READONLY You can't write against a read only replica.",
            "NOAUTH Authentication required.",
            "OOM command not allowed when used memory > 'maxmemory'.",
            "ERR unknown command 'EVAL', with args beginning with: ",
        ] {
            assert_eq!(refusal(error), RequestError::Refused(error.to_owned()));
        }
        for error in ["ERR Connection timed out", "", "UNKNOWN", "READONLYISH"] {
            assert_eq!(refusal(error), RequestError::UnknownOutcome(error.to_owned()));
        }
    }
}
