//! TLS for the connections of clients, by rustls.

mod files;
mod sentences;
mod verifier;

use std::io::{self, ErrorKind, Read, Write};
use std::net::TcpStream;
use std::sync::Arc;

use rustls::pki_types::ServerName;
use rustls::sign::SingleCertAndKey;
use rustls::{ClientConfig, ClientConnection};

use self::verifier::Verifier;
use crate::{Credentials, Error, RequestError};

/// The certificates that clients trust and present.
#[derive(Clone)]
pub(super) struct Tls(Arc<ClientConfig>);

/// The state of TLS in one connection.
pub(super) struct TlsSession {
    connection: Box<ClientConnection>,
    has_certificate: bool,
}

impl Tls {
    /// Reads the files that the credentials name.
    pub(super) fn new(credentials: &Credentials) -> Result<Tls, Error> {
        #[allow(
            deprecated,
            reason = "`ring` has no post-quantum key exchange, but `aws-lc-rs` builds too slowly"
        )]
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let verifier = Verifier::new(credentials, &provider)?;
        let config = ClientConfig::builder_with_provider(Arc::clone(&provider))
            .with_safe_default_protocol_versions()
            .map_err(|error| Error::Plan(format!("TLS cannot be used: {error}")))?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(verifier));
        Ok(Tls(Arc::new(match files::identity(credentials, &provider)? {
            Some(identity) => {
                config.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(identity)))
            }
            None => config.with_no_client_auth(),
        })))
    }

    /// Begins TLS with a node whose certificate must have the name `host`.
    pub(super) fn handshake(
        &self,
        host: &str,
        socket: &mut TcpStream,
    ) -> Result<TlsSession, RequestError> {
        let unusable = |error: String| {
            RequestError::Fatal(format!("TLS cannot be used with `{host}`: {error}"))
        };
        let without_zone = host.split('%').next().unwrap_or_default().to_owned();
        let name =
            ServerName::try_from(without_zone).map_err(|error| unusable(error.to_string()))?;
        let connection = ClientConnection::new(Arc::clone(&self.0), name);
        let mut connection = Box::new(connection.map_err(|error| unusable(error.to_string()))?);
        let has_certificate = self.0.client_auth_cert_resolver.has_certs();
        while connection.is_handshaking() {
            connection
                .complete_io(socket)
                .map_err(|error| sentences::of_handshake(&error, has_certificate))?;
        }
        Ok(TlsSession { connection, has_certificate })
    }
}

impl TlsSession {
    pub(super) fn read(&mut self, socket: &mut TcpStream, bytes: &mut [u8]) -> io::Result<usize> {
        match rustls::Stream::new(&mut *self.connection, socket).read(bytes) {
            // Accepts an end without TLS's farewell. All answers have their length, so a cut one is noticed anyway.
            Err(error) if error.kind() == ErrorKind::UnexpectedEof => Ok(0),
            Err(error) => {
                Err(sentences::of_error(&error, self.has_certificate)
                    .map_or(error, io::Error::other))
            }
            read => read,
        }
    }

    pub(super) fn write(&mut self, socket: &mut TcpStream, bytes: &[u8]) -> io::Result<usize> {
        let mut stream = rustls::Stream::new(&mut *self.connection, socket);
        stream.write(bytes).and_then(|length| stream.flush().map(|()| length)).map_err(|error| {
            // In TLS 1.3, a node refuses the client's certificate after the handshake. Its reason may still be unread.
            let is_reset =
                matches!(error.kind(), ErrorKind::BrokenPipe | ErrorKind::ConnectionReset);
            let unread = is_reset.then(|| {
                self.connection.read_tls(socket).map(|_| self.connection.process_new_packets())
            });
            match unread {
                Some(Ok(Err(alert))) => {
                    io::Error::other(sentences::of_tls(&alert, self.has_certificate))
                }
                _ => error,
            }
        })
    }
}
