//! Turns the errors of TLS into sentences that name the cause, and say what the user can do.

use std::io::{self, ErrorKind};

use rustls::{AlertDescription as Alert, CertificateError, Error};

use crate::RequestError;

/// Converts the error of a handshake. `has_certificate` says whether the client has a certificate of its own.
pub(super) fn of_handshake(error: &io::Error, has_certificate: bool) -> RequestError {
    if let Some(sentence) = of_error(error, has_certificate) {
        return RequestError::Fatal(sentence);
    }
    let what = match error.kind() {
        ErrorKind::WouldBlock | ErrorKind::TimedOut => "does not answer the TLS handshake in time",
        _ => "closed the connection during the TLS handshake",
    };
    RequestError::Refused(format!("the node {what}; check that this port is for TLS"))
}

/// Returns the sentence for an error of a connection, if TLS has caused the error.
pub(super) fn of_error(error: &io::Error, has_certificate: bool) -> Option<String> {
    Some(of_tls(error.get_ref()?.downcast_ref()?, has_certificate))
}

/// Returns the sentence for an error of TLS.
pub(super) fn of_tls(error: &Error, has_certificate: bool) -> String {
    match error {
        Error::InvalidCertificate(error) => format!("the certificate of the node {}", of_certificate(error)),
        Error::InvalidMessage(_) => "the node does not use TLS on this port".to_owned(),
        Error::AlertReceived(Alert::CertificateRequired | Alert::BadCertificate | Alert::HandshakeFailure)
            if !has_certificate =>
        {
            "the node demands a certificate from its clients; add --cert and --key".to_owned()
        }
        Error::AlertReceived(Alert::CertificateExpired) => {
            "the node refuses the certificate in --cert, because it has expired".to_owned()
        }
        Error::AlertReceived(Alert::UnknownCA) => {
            "the node refuses the certificate in --cert, because it does not trust its authority".to_owned()
        }
        Error::AlertReceived(
            Alert::BadCertificate
            | Alert::CertificateRequired
            | Alert::CertificateUnknown
            | Alert::UnsupportedCertificate
            | Alert::DecryptError,
        ) => "the node refuses the certificate in --cert; check that it has not expired, and that the node trusts \
              its authority"
            .to_owned(),
        other => format!("TLS failed: {other}"),
    }
}

fn of_certificate(error: &CertificateError) -> String {
    const UNTRUSTED: &str =
        "is not signed by a trusted authority; name the right one with --cacert";
    match error {
        CertificateError::ExpiredContext { time, not_after } => {
            let days = time.as_secs().saturating_sub(not_after.as_secs()) / 86_400;
            let when = if days < 2 {
                "within the last two days".to_owned()
            } else {
                format!("{days} days ago")
            };
            format!("has expired {when}; renew it")
        }
        CertificateError::Expired => "has expired; renew it".to_owned(),
        CertificateError::NotValidYet | CertificateError::NotValidYetContext { .. } => {
            "is not valid yet; check the clock of this machine".to_owned()
        }
        CertificateError::UnknownIssuer | CertificateError::BadSignature => UNTRUSTED.to_owned(),
        _ if super::verifier::is_authority(error) => UNTRUSTED.to_owned(),
        CertificateError::NotValidForNameContext { expected, presented }
            if presented.is_empty() =>
        {
            format!(
                "has no subject alternative name, so it is not valid for `{}`; issue one that has, or add \
             --insecure-skip-tls-verify",
                expected.to_str()
            )
        }
        CertificateError::NotValidForNameContext { expected, presented } => {
            // rustls formats each name like `DnsName("a.example")` or `IpAddress(127.0.0.1)`.
            let plain = |name: &String| {
                name.split_once('(').map_or(&name[..], |(_, rest)| rest).replace([')', '"'], "")
            };
            let names: Vec<String> = presented.iter().map(plain).collect();
            format!(
                "is not valid for `{}`, but only for {}; use such a name in --endpoints",
                expected.to_str(),
                names.join(", ")
            )
        }
        other => format!("is invalid: {other}"),
    }
}
