//! Stands in for the module `tls` in a build without the feature `tls`. Its types have no values.

use std::io;
use std::net::TcpStream;

use crate::{Credentials, Error, RequestError};

/// Stands for the settings of TLS in a build without it. It has no values.
#[derive(Clone)]
pub(super) enum Tls {}

/// Stands for a connection with TLS in such a build.
pub(super) enum TlsSession {}

impl Tls {
    pub(super) fn new(_: &Credentials) -> Result<Tls, Error> {
        let what = "TLS is not in this program: it was built without the feature `tls`; build it with `--features tls`";
        Err(Error::Plan(what.to_owned()))
    }

    pub(super) fn handshake(&self, _: &str, _: &mut TcpStream) -> Result<TlsSession, RequestError> {
        match *self {}
    }
}

impl TlsSession {
    pub(super) fn read(&mut self, _: &mut TcpStream, _: &mut [u8]) -> io::Result<usize> {
        match *self {}
    }

    pub(super) fn write(&mut self, _: &mut TcpStream, _: &[u8]) -> io::Result<usize> {
        match *self {}
    }
}
