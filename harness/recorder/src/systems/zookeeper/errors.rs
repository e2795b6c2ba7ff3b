//! The error codes of ZooKeeper, and what they prove about a request.

use crate::RequestError;

pub(super) const NO_NODE: i32 = -101;
pub(super) const NO_AUTH: i32 = -102;
pub(super) const BAD_VERSION: i32 = -103;
pub(super) const NODE_EXISTS: i32 = -110;
pub(super) const LOGIN_ENFORCED: i32 = -124;

/// Error codes that prove that a request takes no effect, with their meaning. The server looks for these
/// errors before it proposes the request to the other servers.
const REFUSALS: [(i32, &str); 12] = [
    (-6, "unimplemented"),
    (-8, "bad arguments"),
    (NO_AUTH, "the client has no permission for the request"),
    (-108, "ephemeral nodes have no children"),
    (-112, "the session expired"),
    (-114, "invalid access control list"),
    (-115, "authentication failed"),
    (-118, "the session moved to another server"),
    (-119, "the server is read-only"),
    (
        LOGIN_ENFORCED,
        "the server serves only clients that log in; name a user with --user, and check that --auth-scheme does not \
         exclude the scheme that the server enforces. Kerberos is not supported",
    ),
    (-125, "quota exceeded"),
    (-127, "throttled"),
];

/// Codes of those errors in [`REFUSALS`] that also mean that the session has ended.
pub(super) const ENDS: [i32; 4] = [-112, -115, -118, LOGIN_ENFORCED];

/// Reason why a request failed: an error code of the server, a refusal, or a lost answer.
pub(super) enum ZooKeeperError {
    Code(i32),
    Refused(String),
    UnknownOutcome(String),
}

/// Converts the error. A code in [`REFUSALS`] proves that the request takes no effect. After any other code,
/// the outcome of the request is unknown.
impl From<ZooKeeperError> for RequestError {
    fn from(error: ZooKeeperError) -> RequestError {
        match error {
            ZooKeeperError::UnknownOutcome(what) => RequestError::UnknownOutcome(what),
            ZooKeeperError::Refused(what) => RequestError::Refused(what),
            ZooKeeperError::Code(code) => match REFUSALS.iter().find(|(known, _)| *known == code) {
                Some((_, what)) => RequestError::Refused(format!("ZooKeeper error {code}: {what}")),
                None => RequestError::UnknownOutcome(format!("ZooKeeper error {code}")),
            },
        }
    }
}

impl From<RequestError> for ZooKeeperError {
    fn from(error: RequestError) -> ZooKeeperError {
        match error {
            RequestError::Refused(what) => ZooKeeperError::Refused(what),
            other => ZooKeeperError::UnknownOutcome(other.into_text()),
        }
    }
}

impl From<String> for ZooKeeperError {
    fn from(what: String) -> ZooKeeperError {
        ZooKeeperError::UnknownOutcome(what)
    }
}
