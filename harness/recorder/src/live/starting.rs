//! Starts the nodes of a cluster, and waits until they are ready.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use supervisor::Order;

use super::network::{Network, Ports};
use super::process::Node;
use super::recovery::Roles;
use super::{Cluster, Launcher, Layout, own_nodes};
use crate::{Error, Output, Plan, with_host_names};

/// Maximum time until a new cluster is ready. Even a busy machine needs less.
const READY_TIMEOUT: Duration = Duration::from_secs(120);

/// Time after which a node with a host name counts as ready although it does not listen, as a worker never does.
const WORKER_TIMEOUT: Duration = Duration::from_secs(10);

/// Maximum number of attempts to start a cluster. An attempt fails if another program takes a port after the
/// recorder has chosen it, and before the node uses it.
const MOST_START_ATTEMPTS: usize = 4;

pub(super) fn start(
    launcher: &dyn Launcher,
    plan: &Plan,
    output: &Output,
) -> Result<Cluster, Error> {
    output.progress.set_status("starting the cluster");
    let mut tries = 1;
    loop {
        match try_start(launcher, plan, output) {
            // If a port was in use, tries again with other ports. If the user has chosen the ports, fails
            // instead.
            Err(error)
                if plan.base_port.is_none()
                    && tries < MOST_START_ATTEMPTS
                    && is_port_in_use(&error) =>
            {
                tries += 1;
            }
            result => return result,
        }
    }
}

/// Whether an error at the start of a cluster means that a port was in use.
fn is_port_in_use(error: &Error) -> bool {
    match error {
        Error::Port { .. } => true,
        Error::Start { log, .. } => log.to_ascii_lowercase().contains("address already in use"),
        _ => false,
    }
}

fn try_start(launcher: &dyn Launcher, plan: &Plan, output: &Output) -> Result<Cluster, Error> {
    let network = Arc::new(Network::new(plan.nodes, Arc::clone(&output.environment)));
    let names: Vec<String> = (0..plan.nodes.max(plan.hosts.len())).map(Plan::node_name).collect();
    // The commands and configuration files of nodes need absolute paths.
    let place = std::fs::canonicalize(&output.directory)
        .map_err(|error| Error::file(&output.directory, error))?;
    let directories: Vec<PathBuf> = names.iter().map(|name| place.join(name)).collect();
    for directory in &directories {
        // Removes the data of an earlier attempt to start this cluster.
        let _ = std::fs::remove_dir_all(Node::data(directory));
        launcher.before_start(directory).map_err(|error| Error::file(directory, error))?;
    }
    let mut layout = Layout {
        nodes: plan.nodes,
        directories: directories.clone(),
        ports: Ports::new(plan.base_port),
        network: &network,
        settings: &plan.settings,
        hosts: &plan.hosts,
    };
    let members = launcher.members(&mut layout).inspect_err(|_| network.close())?;
    layout.ports.release();
    let endpoints = members[..plan.nodes].iter().map(|member| member.endpoint.clone()).collect();
    let nodes = members.into_iter().enumerate().zip(directories);
    let nodes = nodes
        .map(|((index, member), directory)| Node::new(index, member.command, directory, output));
    let mut nodes = Vec::from_iter(nodes);
    nodes.iter_mut().for_each(|node| node.has_own_command = plan.node_command.is_some());
    let mut cluster = Cluster {
        helpers: nodes.split_off(plan.nodes),
        nodes,
        endpoints,
        network,
        keep_data: plan.keep_data,
        roles: Roles::default(),
    };
    for node in cluster.helpers.iter_mut().chain(&mut cluster.nodes) {
        node.name = with_host_names(&node.name, &plan.hosts);
        node.write_ahead_log = launcher.write_ahead_log();
        node.start()?;
    }
    await_ready(launcher, plan, output, &mut cluster)?;
    own_nodes::join(&cluster.endpoints, plan, output)?;
    Ok(cluster)
}

fn await_ready(
    launcher: &dyn Launcher,
    plan: &Plan,
    output: &Output,
    cluster: &mut Cluster,
) -> Result<(), Error> {
    let began = Instant::now();
    let is_ready = |node, endpoint: &String| match plan.hosts.is_empty() {
        true => launcher.is_ready(node, endpoint),
        // Such a node chooses its own ports.
        false => {
            began.elapsed() > WORKER_TIMEOUT
                || !output.environment.order(&Order::Listens { node }).is_empty()
        }
    };
    while let Some(unready) = (0..plan.nodes).find(|at| !is_ready(*at, &cluster.endpoints[*at])) {
        output.progress.set_status(format!("starting {}", cluster.nodes[unready].name));
        for node in &mut cluster.nodes {
            if let Some(end) = node.ended() {
                return Err(node.failure(end.to_string()));
            }
        }
        if output.progress.is_stopped() {
            return Err(Error::Plan(
                "the recording was interrupted before the cluster was ready".to_owned(),
            ));
        }
        if began.elapsed() > READY_TIMEOUT {
            let what = format!("is not ready after {} seconds", READY_TIMEOUT.as_secs());
            return Err(cluster.nodes[unready].failure(what));
        }
        std::thread::sleep(Duration::from_millis(50));
    }
    Ok(())
}
