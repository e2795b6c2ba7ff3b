//! Logs a session in, with SASL or with ZooKeeper's own scheme `digest`.

use std::sync::OnceLock;
use std::time::Duration;

use super::connection::Connection;
use super::digest_md5::Response;
use super::encoding::Packet;
use super::errors::ZooKeeperError;
use crate::access::{Endpoint, WRONG_PASSWORD};
use crate::{Error, RequestError};

/// Request number and type of a request that adds an identity to a session.
const AUTH: (i32, i32) = (-4, 100);

/// Request number and type of a step of SASL.
const SASL: (i32, i32) = (0, 102);

/// The service and the host for which ZooKeeper issues its challenges, whatever its real name is.
const SERVICE: &str = "zookeeper/zk-sasl-md5";

/// The way in which the sessions of a recording log in.
pub(super) struct Login {
    /// Whether sessions use SASL. Unless the user has chosen, they do if the first server offers it, because only SASL
    /// notices a wrong password.
    uses_sasl: OnceLock<bool>,
}

impl Login {
    /// Returns the way with the name `scheme`, or one that the servers decide.
    pub(super) fn new(scheme: Option<&str>) -> Result<Login, Error> {
        let uses_sasl = match scheme {
            None => OnceLock::new(),
            Some(name @ ("sasl" | "digest")) => OnceLock::from(name == "sasl"),
            Some(name) => {
                return Err(Error::Plan(format!(
                    "ZooKeeper has no scheme `{name}`, but sasl and digest"
                )));
            }
        };
        Ok(Login { uses_sasl })
    }

    /// Opens a session, and logs it in if the node has a user.
    pub(super) fn open(
        &self,
        endpoint: &Endpoint,
        timeout: Duration,
    ) -> Result<Connection, RequestError> {
        let mut connection = Connection::open(endpoint, timeout)?;
        let (Some(user), Some(password)) = (&endpoint.address.user, &endpoint.address.password)
        else {
            return Ok(connection);
        };
        if self.uses_sasl.get() != Some(&false) {
            let challenge = sasl_step(&mut connection, "")?;
            let nonce = nonce()?;
            match challenge
                .and_then(|challenge| Response::new(&challenge, user, password, SERVICE, &nonce))
            {
                Some(response) => {
                    let _ = self.uses_sasl.set(true);
                    return match sasl_step(&mut connection, &response.text)? {
                        Some(proof) if proof == response.proof_of_server => Ok(connection),
                        Some(_) => Err(RequestError::Fatal(
                            "the server does not know the password".to_owned(),
                        )),
                        None => Err(RequestError::Fatal(WRONG_PASSWORD.to_owned())),
                    };
                }
                None if *self.uses_sasl.get_or_init(|| false) => {
                    let what =
                        "the server does not offer SASL with DIGEST-MD5; try --auth-scheme digest";
                    return Err(RequestError::Fatal(what.to_owned()));
                }
                // Begins again, because a server for Kerberos has ended the session.
                None => connection = Connection::open(endpoint, timeout)?,
            }
        }
        let request = Packet::default()
            .int(AUTH.0)
            .int(AUTH.1)
            .int(0)
            .text("digest")
            .text(&format!("{user}:{password}"));
        match connection.exchange(AUTH.0, request)? {
            (0, _) => Ok(connection),
            (code, _) => {
                Err(RequestError::Fatal(RequestError::from(ZooKeeperError::Code(code)).into_text()))
            }
        }
    }
}

/// Sends a message of SASL. Returns the message of the server, or `None` if the server has refused.
fn sasl_step(connection: &mut Connection, message: &str) -> Result<Option<String>, RequestError> {
    let (code, mut answer) =
        connection.exchange(SASL.0, Packet::default().int(SASL.0).int(SASL.1).text(message))?;
    Ok(answer.text().ok().filter(|text| code == 0 && !text.is_empty()))
}

/// Returns a text that nobody can predict.
fn nonce() -> Result<String, String> {
    let random =
        || getrandom::u64().map_err(|error| format!("the system has no random numbers: {error}"));
    Ok(format!("{:016x}{:016x}", random()?, random()?))
}
