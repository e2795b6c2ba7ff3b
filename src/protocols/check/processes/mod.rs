//! Forms the group of processes that share a search: starts them on this machine, or finds them on the machines of a
//! file of hosts.

mod connecting;
mod frames;
mod handshake;
mod hosts;
mod secret;
mod transport;

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::process::{Child, Command, Stdio};
use std::sync::Arc;

use checker::Watch;
use checker::search::scale::Peers;

use self::connecting::Member;
use self::secret::Secret;
use self::transport::Transport;
use super::plan::Plan;
use crate::shared::output;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure, Kind};
use crate::shared::runtime::waiting;

/// Name of the environment variable by which the first process tells each other one its index.
const INDEX: &str = "QUORATE_PROCESS";

/// This process as a member of a search.
pub(super) struct Group {
    transport: Transport,
    children: Children,
    /// Keeps the address taken, so that no later process on this machine chooses the same line of the hosts.
    _listener: TcpListener,
}

/// Processes that this one has started. They are ended when the list is dropped.
#[derive(Default)]
struct Children(Vec<Child>);

impl Drop for Children {
    fn drop(&mut self) {
        for child in &mut self.0 {
            // Ignores errors, because most of these processes have ended already.
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

impl Group {
    /// Connects this process with all others. Returns `None` if it works alone. Calls `prepare` with the index of
    /// this process, as soon as the index is known.
    pub(super) fn form(
        plan: &Plan<'_>,
        watch: &Arc<Watch>,
        prepare: &mut dyn FnMut(usize) -> Result<(), Failure>,
    ) -> Result<Option<Group>, Failure> {
        let (count, mut children) = (plan.asked.scale.local_processes(), Children::default());
        let (index, listener, members, secret) = match &plan.asked.scale.hosts {
            Some(path) => {
                // Looking up a name can take long.
                let owned = path.clone();
                let members = waiting::until(
                    || waiting::given_up("the addresses of the hosts"),
                    move || hosts::read(&owned),
                )??;
                let (index, listener) = hosts::listen(path, &members)?;
                prepare(index)?;
                let secret = Secret::of_user(plan.asked.scale.secret_file.as_deref())?;
                let (own, count) = (&members[index].name, members.len());
                output::note(&format!("this is process {} of {count}, at {own}", index + 1));
                (index, listener, members, secret)
            }
            None if count == 1 => return prepare(0).map(|()| None),
            None => {
                let index =
                    std::env::var(INDEX).ok().and_then(|index| index.parse().ok()).unwrap_or(0);
                prepare(index)?;
                let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).map_err(not_started)?;
                let own = listener.local_addr().map_err(not_started)?;
                let (addresses, secret) = match index {
                    0 => start_others(plan.context, (own, count), &mut children)?,
                    _ => ask_first(own).map_err(not_started)?,
                };
                (index, listener, addresses.into_iter().map(Member::at).collect(), secret)
            }
        };
        if members.len() == 1 {
            return Ok(None);
        }
        let connected = connecting::connect((index, &members), &listener, secret);
        // A missing host is a mistake of the user, but processes of this machine are only slow.
        let too_slow = || waiting::given_up("the other processes").filter(|_| count > 1);
        let sockets = connected.map_err(|failure| too_slow().unwrap_or(failure))?;
        let names = members.into_iter().map(|member| member.name).collect();
        let transport =
            Transport::start(index, names, sockets, Arc::clone(watch)).map_err(not_started)?;
        Ok(Some(Group { transport, children, _listener: listener }))
    }

    pub(super) fn peers(&self) -> &dyn Peers {
        &self.transport
    }

    /// Leaves the group after the search. `peak` is the peak of this process's memory. Returns the sum of the peaks of
    /// the processes that this one has started.
    pub(super) fn leave(self, peak: u64) -> u64 {
        let peaks = self.transport.close(peak);
        if self.children.0.is_empty() { 0 } else { peaks }
    }
}

fn not_started(error: impl std::fmt::Display) -> Failure {
    Failure::new(Kind::Processes, format!("the processes of the search cannot be started: {error}"))
}

/// Starts the other processes with the same command. Each of them prints the address at which it listens, and then
/// reads a random secret and the addresses of all processes. Returns these.
fn start_others(
    context: &Context,
    (own, count): (SocketAddr, usize),
    children: &mut Children,
) -> Result<(Vec<SocketAddr>, Secret), Failure> {
    let program = std::env::current_exe().map_err(not_started)?;
    for index in 1..count {
        let mut command = Command::new(&program);
        command.args(context.command.iter().skip(1)).env(INDEX, index.to_string());
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        children.0.push(command.spawn().map_err(not_started)?);
    }
    let others = children.0.iter_mut().zip(2..).map(|(child, number)| address_of(child, number));
    let addresses = [Ok(own)].into_iter().chain(others).collect::<Result<Vec<_>, _>>()?;
    let list: Vec<_> = addresses.iter().map(SocketAddr::to_string).collect();
    let secret = Secret::random().map_err(not_started)?;
    for input in children.0.iter_mut().filter_map(|child| child.stdin.as_mut()) {
        writeln!(input, "{} {}", secret.0, list.join(" ")).map_err(not_started)?;
    }
    Ok((addresses, secret))
}

/// Reads the address that a started process prints. If the process fails instead, returns its error.
fn address_of(child: &mut Child, number: usize) -> Result<SocketAddr, Failure> {
    let (output, errors) = (child.stdout.take(), child.stderr.take());
    let read = || output.and_then(|output| BufReader::new(output).lines().next()).transpose();
    let line = waiting::until(|| waiting::given_up(format_args!("process {number}")), read)?;
    line.map_err(not_started)?.unwrap_or_default().parse().map_err(|_| {
        let mut text = String::new();
        // Ignores an error, because the message then says only that the process has ended.
        let _ = errors.map(|mut errors| errors.read_to_string(&mut text));
        let reason = text.lines().find_map(|line| line.strip_prefix("error: "));
        not_started(format!("process {number}: {}", reason.unwrap_or("it has ended at once")))
    })
}

/// Tells the first process the address of this one, and returns all addresses and the secret. From then on, this
/// process ends as soon as the first one does, which closes the standard input.
fn ask_first(own: SocketAddr) -> std::io::Result<(Vec<SocketAddr>, Secret)> {
    writeln!(std::io::stdout(), "{own}")?;
    let mut line = String::new();
    std::io::stdin().read_line(&mut line)?;
    std::thread::Builder::new().spawn(|| {
        // Ignores an error, because it also means that the first process is gone.
        let _ = std::io::stdin().read(&mut [0]);
        std::process::exit(Exit::Inconclusive.code().into())
    })?;
    let (secret, list) = line.trim().split_once(' ').unwrap_or_default();
    let addresses: Result<_, _> = list.split(' ').map(str::parse).collect();
    Ok((addresses.map_err(std::io::Error::other)?, Secret(secret.to_owned())))
}
