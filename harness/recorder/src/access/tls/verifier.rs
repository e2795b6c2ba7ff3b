//! Decides which certificates of nodes are accepted. Adds two cases to the rules of rustls: a self-signed certificate
//! that `--cacert` names, and `--insecure-skip-tls-verify`.

use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::crypto::{
    CryptoProvider, WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature,
};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, DigitallySignedStruct, Error, RootCertStore, SignatureScheme};

use super::files;
use crate::Credentials;

/// Checks the certificate of a node against the trusted ones, unless the user accepts all.
#[derive(Debug)]
pub(super) struct Verifier {
    roots: RootCertStore,
    /// The certificates in `roots`, as they were read.
    trusted: Vec<CertificateDer<'static>>,
    accepts_all: bool,
    algorithms: WebPkiSupportedAlgorithms,
}

impl Verifier {
    pub(super) fn new(
        credentials: &Credentials,
        provider: &Arc<CryptoProvider>,
    ) -> Result<Verifier, crate::Error> {
        let trusted = match &credentials.authority {
            Some(path) => files::certificates(path)?,
            None => rustls_native_certs::load_native_certs().certs,
        };
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(trusted.iter().cloned());
        if let Some(path) = credentials.authority.as_ref().filter(|_| roots.is_empty()) {
            return Err(crate::Error::file(path, files::NO_CERTIFICATE));
        }
        let algorithms = provider.signature_verification_algorithms;
        Ok(Verifier { roots, trusted, accepts_all: credentials.skips_verification, algorithms })
    }
}

/// Whether a certificate of a node was refused because it is marked as that of an authority, as `openssl req -x509`
/// marks each self-signed one. rustls has no variant for this error, which it reports only for unexpired certificates.
pub(super) fn is_authority(error: &CertificateError) -> bool {
    matches!(error, CertificateError::Other(other) if other.to_string().contains("CaUsedAsEndEntity"))
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        own: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _revocation: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if !self.accepts_all {
            let parsed = ParsedCertificate::try_from(own)?;
            match verify_server_cert_signed_by_trust_anchor(
                &parsed,
                &self.roots,
                intermediates,
                now,
                self.algorithms.all,
            ) {
                Err(Error::InvalidCertificate(error))
                    if is_authority(&error) && self.trusted.contains(own) => {}
                signed => signed?,
            }
            verify_server_name(&parsed, name)?;
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        match self.accepts_all {
            true => Ok(HandshakeSignatureValid::assertion()),
            false => verify_tls12_signature(message, certificate, signature, &self.algorithms),
        }
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        match self.accepts_all {
            true => Ok(HandshakeSignatureValid::assertion()),
            false => verify_tls13_signature(message, certificate, signature, &self.algorithms),
        }
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}
