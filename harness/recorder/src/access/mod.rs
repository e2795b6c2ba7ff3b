//! Connects clients to the nodes of etcd, ZooKeeper and Redis: by address or by name, with or without TLS. Logging in
//! is left to each system, because their protocols differ.
//!
//! All three systems use one `Stream`, also etcd through ureq. Each error of TLS therefore has one sentence, and a
//! failed handshake counts as `fail`, because no request was sent.
//!
//! An address that cannot be parsed is named by its position and never quoted, because its password cannot be found.

mod address;
mod stream;
#[cfg(feature = "tls")]
mod tls;
#[cfg(not(feature = "tls"))]
#[path = "without_tls.rs"]
mod tls;

use std::net::IpAddr;
use std::time::Duration;

pub(crate) use self::address::{Address, AddressForms};
pub(crate) use self::stream::Stream;
use self::tls::Tls;
use crate::{Credentials, Error, PASSWORD_VARIABLE, Plan, RequestError};

/// Sentence for a node that refuses the user or the password.
pub(crate) const WRONG_PASSWORD: &str = "the user name or the password is wrong";

/// Sentence for a node that refuses clients without a user.
pub(crate) const USER_NEEDED: &str =
    "the node serves only clients that log in; name a user with --user";

/// Sentence for a user who may not use the keys of the recording.
pub(crate) const NO_PERMISSION: &str =
    "the user needs permission to read and write the keys that begin with `quorate-`";

/// The addresses and credentials of a cluster, after their files were read and checked.
pub(crate) struct Access {
    forms: &'static AddressForms,
    credentials: Credentials,
    tls: Option<Tls>,
}

/// A node, with everything that a client needs to connect and to log in.
#[derive(Clone)]
pub(crate) struct Endpoint {
    /// The address, with the user and the password of the credentials where it has none of its own.
    pub(crate) address: Address,
    /// Name that the certificate of the node must have.
    certified: String,
    forms: &'static AddressForms,
    tls: Option<Tls>,
}

impl Access {
    /// Checks that the addresses of the plan fit the credentials, and reads the certificates. A cluster that the
    /// recorder starts is open, so the credentials are ignored for it.
    pub(crate) fn new(
        forms: &'static AddressForms,
        plan: &Plan,
        credentials: &Credentials,
    ) -> Result<Access, Error> {
        let addresses = forms.parse_all(&plan.endpoints)?;
        let credentials =
            if addresses.is_empty() { Credentials::default() } else { credentials.clone() };
        for (number, address) in (1..).zip(&addresses) {
            if address.is_tls == Some(false) && credentials.wants_tls() {
                return Err(Error::Plan(format!(
                    "address {number} of --endpoints has a scheme without TLS, but other options ask for TLS; \
                     begin it with {}://",
                    forms.tls_scheme().unwrap_or_default()
                )));
            }
            if let Some(user) = address.user.as_ref().or(credentials.user.as_ref())
                && address.password.is_none()
                && credentials.password.is_none()
            {
                return Err(Error::Plan(format!(
                    "the user `{user}` needs a password, from --password-file or {PASSWORD_VARIABLE}"
                )));
            }
        }
        let uses_tls =
            credentials.wants_tls() || addresses.iter().any(|one| one.is_tls == Some(true));
        let tls = uses_tls.then(|| Tls::new(&credentials)).transpose()?;
        Ok(Access { forms, credentials, tls })
    }

    /// Returns the node with this address.
    pub(crate) fn endpoint(&self, text: &str) -> Result<Endpoint, RequestError> {
        let wrong = |why| RequestError::Fatal(format!("the address {why}"));
        let mut address = self.forms.parse(text).map_err(wrong)?;
        address.user = address.user.or_else(|| self.credentials.user.clone());
        address.password = address.password.or_else(|| self.credentials.password.clone());
        let tls =
            self.tls.clone().filter(|_| address.is_tls.unwrap_or(self.credentials.wants_tls()));
        Ok(Endpoint { certified: address.host.clone(), address, forms: self.forms, tls })
    }
}

impl Endpoint {
    /// Opens a connection. Looks the name up each time, because a node may have come back at another address.
    pub(crate) fn connect(&self, timeout: Duration) -> Result<Stream, RequestError> {
        Stream::open(
            &self.address,
            self.tls.as_ref().map(|tls| (tls, self.certified.as_str())),
            timeout,
        )
    }

    /// Returns another node of the same cluster, to which this one has sent a client. If that node is named only by
    /// its IP address, its certificate must have the name of this node, as the nodes of hosted clusters do.
    pub(crate) fn sibling(&self, host: &str, port: u16) -> Endpoint {
        let is_name = |host: &str| host.parse::<IpAddr>().is_err();
        let certified =
            if is_name(&self.certified) && !is_name(host) { &self.certified } else { host };
        let address = Address { host: host.to_owned(), port, ..self.address.clone() };
        Endpoint { address, certified: certified.to_owned(), ..self.clone() }
    }

    /// Whether this node has the port `port`, and `host` is its name or one of its IP addresses.
    pub(crate) fn is_at(&self, host: &str, port: u16, timeout: Duration) -> bool {
        let has_ip = |ip: IpAddr| {
            stream::resolve(&self.address, timeout)
                .is_ok_and(|all| all.iter().any(|one| one.ip() == ip))
        };
        self.address.port == port && (self.address.host == host || host.parse().is_ok_and(has_ip))
    }

    /// Adds advice to the error of a first request without TLS that had no proper answer, as from a port for TLS.
    pub(crate) fn with_tls_advice(&self, error: RequestError) -> RequestError {
        if self.tls.is_some() || !matches!(error, RequestError::UnknownOutcome(_)) {
            return error;
        }
        let how = match self.forms.tls_scheme() {
            Some(scheme) => format!("begin its address with {scheme}://"),
            None => "add --cacert or --tls".to_owned(),
        };
        error.reworded(|what| format!("{what}; if the node expects TLS, {how}"))
    }
}

/// Returns a node without TLS and without a user, for tests.
#[cfg(test)]
pub(crate) fn open_endpoint(text: &str) -> Endpoint {
    let forms = &AddressForms { schemes: &[], port: 1 };
    Access { forms, credentials: Credentials::default(), tls: None }
        .endpoint(text)
        .expect("an address")
}
