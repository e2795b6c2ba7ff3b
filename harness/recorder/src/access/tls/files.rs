//! Reads certificates and private keys, in the formats PEM and DER.

use std::io::Read;
use std::path::Path;

use formats::{Source, TextLines};
use rustls::crypto::CryptoProvider;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::CertifiedKey;
use rustls::{InconsistentKeys, RootCertStore};

use crate::{Credentials, Error};

/// Problem of a file without a certificate.
pub(super) const NO_CERTIFICATE: &str = "contains no certificate in the format PEM or DER; convert a store of Java \
                                         or a .p12 file with `keytool` or `openssl pkcs12` first";

/// Greatest size of a file in bytes. The list of all public authorities has less than a tenth of this size.
const LARGEST: u64 = 4 << 20;

/// First byte of DER, which begins a sequence. The next byte of a long sequence is not ASCII.
const SEQUENCE: u8 = 0x30;

/// Content of a file.
enum Content {
    Der(Vec<u8>),
    /// Text in UTF-8, without white space around its lines.
    Pem(String),
}

fn read(path: &Path) -> Result<Content, Error> {
    let mut bytes = Vec::new();
    let read =
        std::fs::File::open(path).and_then(|file| file.take(LARGEST + 1).read_to_end(&mut bytes));
    if read.map_err(|error| Error::file(path, format!("cannot be read: {error}")))? as u64 > LARGEST
    {
        return Err(Error::file(path, "is too large for certificates or a key"));
    }
    if bytes.first() == Some(&SEQUENCE) && str::from_utf8(&bytes).is_err() {
        return Ok(Content::Der(bytes));
    }
    let decoded = || -> Result<String, formats::Error> {
        let (mut lines, mut text) = (TextLines::new(Source::bytes("", bytes))?, String::new());
        while let Some((_, line, _)) = lines.next_line()?.filter(|_| (text.len() as u64) < LARGEST)
        {
            text.extend([line.trim(), "\n"]);
        }
        Ok(text)
    };
    decoded().map(Content::Pem).map_err(|error| Error::file(path, error.problem))
}

/// Returns the certificates in a file: at least one.
pub(super) fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, Error> {
    let all: Result<Vec<_>, _> = match read(path)? {
        // Parses the certificate, because keys and stores of the format PKCS #12 are DER, too.
        Content::Der(bytes) => {
            let is_certificate =
                |one: &CertificateDer<'_>| RootCertStore::empty().add(one.clone()).is_ok();
            Ok(Vec::from_iter(Some(CertificateDer::from(bytes)).filter(is_certificate)))
        }
        Content::Pem(text) => CertificateDer::pem_slice_iter(text.as_bytes()).collect(),
    };
    let all =
        all.map_err(|_| Error::file(path, "has a certificate that is damaged or incomplete"))?;
    if all.is_empty() { Err(Error::file(path, NO_CERTIFICATE)) } else { Ok(all) }
}

/// Returns the private key in a file. No error quotes the file, because the key is secret.
fn private_key(path: &Path) -> Result<PrivateKeyDer<'static>, Error> {
    let key = match read(path)? {
        Content::Der(bytes) => PrivateKeyDer::try_from(bytes).ok(),
        Content::Pem(text) if text.contains("ENCRYPTED") => {
            return Err(Error::file(
                path,
                "has an encrypted key; write it without encryption with `openssl pkey`",
            ));
        }
        Content::Pem(text) => PrivateKeyDer::from_pem_slice(text.as_bytes()).ok(),
    };
    key.ok_or_else(|| {
        Error::file(path, "contains no private key in the format PEM or DER; name one with --key")
    })
}

/// Returns the certificate of the clients with its key, if the credentials name one.
pub(super) fn identity(
    credentials: &Credentials,
    provider: &CryptoProvider,
) -> Result<Option<CertifiedKey>, Error> {
    let Some(certificate) = &credentials.certificate else {
        return credentials
            .key
            .as_ref()
            .map_or(Ok(None), |_| Err(Error::Plan("--key needs --cert".to_owned())));
    };
    let (chain, path) =
        (certificates(certificate)?, credentials.key.as_ref().unwrap_or(certificate));
    let key = provider.key_provider.load_private_key(private_key(path)?).map_err(|_| {
        Error::file(
            path,
            "has a key that is damaged, or not RSA with 2048 to 4096 bits, P-256, P-384 or Ed25519",
        )
    })?;
    let identity = CertifiedKey::new(chain, key);
    match identity.keys_match() {
        Err(rustls::Error::InconsistentKeys(InconsistentKeys::KeyMismatch)) => Err(Error::file(
            path,
            format!("is not the key of the certificate in {}", certificate.display()),
        )),
        // Leaves all other doubts to the nodes. rustls cannot parse certificates of version 1, which nodes accept.
        _ => Ok(Some(identity)),
    }
}
