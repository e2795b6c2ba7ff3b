//! Sets up the loopback so that TCP never waits for one of the kernel's timers, which run in real time.

use std::fs::File;
use std::io::{self, Read, Write};
use std::net::Ipv6Addr;

use nix::libc;
use nix::sys::socket::{AddressFamily, SockFlag, SockType, socket};

use super::descriptors::Descriptor;
use super::raw;

/// The size of the buffers of a connection, which [`SETTINGS`] has too.
pub(super) const BUFFER: usize = 2_097_152;

/// Largest number of connections that wait to be accepted. The kernel would try a further one again in real time.
pub(super) const BACKLOG: u64 = 4096;

/// The network of the nodes that have host names, for their sockets that take only IPv6.
pub(super) const HOSTS_IN_VERSION_6: Ipv6Addr = Ipv6Addr::new(0xfd00, 0, 0, 0, 0, 0, 0, 0);

/// Settings of TCP that switch off its timers, and its tuning by measured times.
const SETTINGS: [(&str, &str); 15] = [
    // Root runs under another name here, and keeps the low ports.
    ("ip_unprivileged_port_start", "0"),
    ("tcp_autocorking", "0"),
    ("tcp_comp_sack_nr", "0"),
    ("tcp_congestion_control", "reno"),
    ("tcp_early_retrans", "0"),
    ("tcp_invalid_ratelimit", "0"),
    ("tcp_max_tw_buckets", "0"),
    ("tcp_moderate_rcvbuf", "0"),
    ("tcp_no_metrics_save", "1"),
    // See `set_writable`.
    ("tcp_notsent_lowat", "0"),
    ("tcp_rmem", "4096 2097152 2097152"),
    ("tcp_slow_start_after_idle", "0"),
    ("tcp_syn_retries", "127"),
    ("tcp_timestamps", "0"),
    ("tcp_wmem", "4096 2097152 2097152"),
];

/// The index of the loopback interface.
const INDEX: [u8; 4] = 1_u32.to_ne_bytes();

/// Netlink's number for the first congestion window of a route.
const RTAX_INITCWND: u16 = 11;

/// Netlink's number for a route without delayed acknowledgements.
const RTAX_QUICKACK: u16 = 15;

/// `has_hosts` says that the nodes have addresses of their own.
pub(super) fn set_up(has_hosts: bool) -> io::Result<()> {
    for (name, value) in SETTINGS {
        std::fs::write(format!("/proc/sys/net/ipv4/{name}"), value)?;
    }
    // Multipath TCP lacks some of the options that faults need. Its users fall back to TCP, as where the kernel lacks it.
    let _ = std::fs::write("/proc/sys/net/mptcp/enabled", "0");
    let kernel =
        File::from(socket(AddressFamily::Netlink, SockType::Raw, SockFlag::empty(), None)?);
    let up = libc::IFF_UP.to_ne_bytes();
    request(&kernel, libc::RTM_NEWLINK, 0, [[0; 4], INDEX, up, up].as_flattened())?;
    for (address, bits) in [([127, 0, 0, 0], 8), ([127, 0, 0, 1], 32)] {
        request(&kernel, libc::RTM_NEWROUTE, libc::NLM_F_REPLACE, &route(&address, bits))?;
    }
    if await_version_6() {
        // This route cannot be replaced, because only the kernel may give one its priority.
        let to_localhost = route(&Ipv6Addr::LOCALHOST.octets(), 128);
        request(&kernel, libc::RTM_DELROUTE, 0, &to_localhost)?;
        request(&kernel, libc::RTM_NEWROUTE, libc::NLM_F_CREATE, &to_localhost)?;
        if has_hosts {
            let to_hosts = route(&HOSTS_IN_VERSION_6.octets(), 64);
            request(&kernel, libc::RTM_NEWROUTE, libc::NLM_F_CREATE, &to_hosts)?;
        }
    }
    Ok(())
}

/// Decides whether a connection takes bytes, and what `poll` and `epoll` say about that. It does while it has fewer
/// unsent bytes than a limit. Only the default of that limit can be 0, so each socket needs this call before its use.
pub(super) fn set_writable(socket: &Descriptor, is_writable: bool) {
    let limit = if is_writable { i32::MAX } else { 0 };
    let _ = raw::set_tcp_option(&socket.file, libc::TCP_NOTSENT_LOWAT, limit);
}

/// Returns whether the loopback has IPv6, whose route the kernel adds in the background.
fn await_version_6() -> bool {
    let has_loopback = |file| {
        std::fs::read_to_string(file).is_ok_and(|text| text.contains(&format!("{:032x} ", 1)))
    };
    while has_loopback("/proc/net/if_inet6") {
        if has_loopback("/proc/net/ipv6_route") {
            return true;
        }
        std::thread::yield_now();
    }
    false
}

/// Returns a local route that acknowledges at once, and whose congestion window holds nothing back.
fn route(address: &[u8], bits: u8) -> Vec<u8> {
    let (family, source) = if address.len() == 4 {
        (libc::AF_INET, &[127, 0, 0, 1][..])
    } else {
        (libc::AF_INET6, &const { Ipv6Addr::LOCALHOST.octets() }[..])
    };
    let metrics = [(RTAX_QUICKACK, 1_u32), (RTAX_INITCWND, 10_000)];
    let metrics = metrics.map(|(kind, value)| attribute(kind, &value.to_ne_bytes()));
    [
        vec![family as u8, bits, 0, 0],
        vec![libc::RT_TABLE_LOCAL, libc::RTPROT_KERNEL, libc::RT_SCOPE_HOST, libc::RTN_LOCAL],
        vec![0; 4],
        attribute(libc::RTA_DST, address),
        attribute(libc::RTA_PREFSRC, source),
        attribute(libc::RTA_OIF, &INDEX),
        attribute(libc::RTA_METRICS, &metrics.concat()),
    ]
    .concat()
}

fn attribute(kind: u16, value: &[u8]) -> Vec<u8> {
    [&(4 + value.len() as u16).to_ne_bytes(), &kind.to_ne_bytes(), value].concat()
}

fn request(mut kernel: &File, kind: u16, flags: i32, body: &[u8]) -> io::Result<()> {
    let flags = ((flags | libc::NLM_F_REQUEST | libc::NLM_F_ACK) as u16).to_ne_bytes();
    let length = (16 + body.len() as u32).to_ne_bytes();
    kernel.write_all(&[&length[..], &kind.to_ne_bytes(), &flags, &[0; 8], body].concat())?;
    let mut answer = [[0; 4]; 5];
    kernel.read_exact(answer.as_flattened_mut())?;
    match i32::from_ne_bytes(answer[4]) {
        0 => Ok(()),
        error => Err(io::Error::from_raw_os_error(-error)),
    }
}
