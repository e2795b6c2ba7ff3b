//! Reads the file of `--hosts`, and finds the line of this process.

use std::net::{TcpListener, ToSocketAddrs};
use std::path::Path;

use super::connecting::Member;
use crate::shared::files;
use crate::shared::runtime::error::{Failure, Kind};

/// Largest number of processes. A search distinguishes them by 16 bits, but each needs two threads for each other one.
const MOST: usize = 1024;

const FORM: &str = "write a text file with a line such as `10.0.0.1:7100` for each process";

/// Returns the processes in a file with a line `host:port` for each. Empty lines, and all text after `#`, are ignored.
pub(super) fn read(path: &Path) -> Result<Vec<Member>, Failure> {
    let text = files::read_text(path).map_err(|failure| failure.in_file(path).hint(FORM))?;
    let wrong = |message: String| Failure::new(Kind::File, message).in_file(path);
    let mut members: Vec<Member> = Vec::new();
    let text = text.replace("\r\n", "\n");
    for (line, name) in (1..).zip(text.split(['\n', '\r'])) {
        let name = name.split('#').next().unwrap_or_default().trim();
        if name.is_empty() {
            continue;
        }
        let port = name.rsplit_once(':').and_then(|(_, port)| port.parse::<u16>().ok());
        if port.is_none_or(|port| port == 0) || name.contains(char::is_whitespace) {
            let shown: String = name.chars().take(60).flat_map(char::escape_debug).collect();
            let failure = wrong(format!("line {line}: `{shown}` is not a host with a port"));
            return Err(failure.hint(FORM));
        }
        let found = name
            .to_socket_addrs()
            .map_err(|error| wrong(format!("line {line}: `{name}`: {error}")))?;
        let Some(address) =
            found.min_by_key(|address| (address.ip().is_loopback(), address.is_ipv6()))
        else {
            return Err(wrong(format!("line {line}: `{name}` has no address")));
        };
        if address.ip().is_unspecified() {
            return Err(wrong(format!("line {line}: `{name}` is not the address of one machine")));
        }
        if members.iter().any(|known| known.address == address) {
            return Err(wrong(format!("line {line}: `{name}` is in the file twice")));
        }
        if members.len() == MOST {
            return Err(wrong(format!("line {line}: a search has at most {MOST} processes")));
        }
        members.push(Member { name: name.to_owned(), address });
    }
    let local = members.iter().find(|member| member.address.ip().is_loopback());
    match local.filter(|_| members.iter().any(|member| !member.address.ip().is_loopback())) {
        _ if members.is_empty() => Err(wrong("the file names no host".to_owned())),
        Some(Member { name, address }) => {
            let failure = wrong(format!(
                "`{name}` is {} here, which other machines cannot reach",
                address.ip()
            ));
            Err(failure.hint("write the address that this machine has in the network"))
        }
        None => Ok(members),
    }
}

/// Listens at the first address that belongs to this machine and is free. Returns the index of its line.
pub(super) fn listen(path: &Path, members: &[Member]) -> Result<(usize, TcpListener), Failure> {
    let listening =
        |(index, member): (usize, &Member)| Some((index, TcpListener::bind(member.address).ok()?));
    members.iter().enumerate().find_map(listening).ok_or_else(|| {
        Failure::new(Kind::Processes, "no line has an address of this machine with a free port")
            .in_file(path)
            .hint("start one process for each line, on the machine that the line names")
    })
}
