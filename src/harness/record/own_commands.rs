//! Checks and reads the options with the user's own nodes, client and tests.

use recorder::seeded::TestSuite;
use recorder::{Plan, Procfile, Program, System};

use super::unknown;
use crate::harness::args::RecordArgs;
use crate::shared::runtime::error::{Failure, Kind};

/// Returns the arguments with the nodes of `--procfile`, as if they had been given one by one.
pub(super) fn with_procfile(args: &RecordArgs) -> Result<RecordArgs, Failure> {
    let Some(path) = &args.procfile else { return Ok(args.clone()) };
    if !args.deterministic && !args.search.is_wanted {
        return Err(Failure::new(Kind::Usage, "--procfile needs --search or --deterministic"));
    }
    let procfile = Procfile::read(path)?;
    let mut hosts = procfile.names();
    if let Some(name) = args.spare.iter().find(|name| !hosts.contains(name)) {
        return Err(unknown("node", name, &Vec::from_iter(hosts.iter().map(String::as_str))));
    }
    hosts.sort_by_key(|name| args.spare.contains(name));
    let nodes = hosts.partition_point(|name| !args.spare.contains(name));
    if nodes == 0 {
        return Err(Failure::new(Kind::Usage, "--spare leaves no node that a fault could hit"));
    }
    let named = hosts.iter().position(|name| Some(name) == args.target.as_ref());
    Ok(RecordArgs {
        nodes: Some(nodes),
        node_command: Some(procfile.node_command()),
        target: named.map(Plan::node_name).or(args.target.clone()),
        hosts,
        ..args.clone()
    })
}

/// Fails if the commands do not fit the system.
pub(super) fn check(args: &RecordArgs, system: Option<&dyn System>) -> Result<(), Failure> {
    let has_nodes = args.node_command.is_some();
    let message = if !args.client.is_empty()
        && args.system.as_deref() != Some(Program::default().name())
    {
        "a client after -- is only for the system `command`"
    } else if has_nodes && !system.is_some_and(System::takes_own_servers) {
        "--node-command is only for the system `command`, and for the protocols of etcd and redis"
    } else if has_nodes && !args.set.is_empty() {
        "--set does not reach the servers of --node-command; put their settings into that command"
    } else if args.join_command.is_some()
        && !has_nodes
        && system.and_then(System::node_command).is_none()
    {
        "--join-command needs --node-command"
    } else {
        return Ok(());
    };
    Err(Failure::new(Kind::Usage, message))
}

/// Returns the tests of a search, if it has any.
pub(super) fn test_suite(args: &RecordArgs) -> Result<Option<TestSuite>, Failure> {
    let Some(test) = &args.tests.test else { return Ok(None) };
    let mut suite = TestSuite::new(test)?;
    suite.final_test.clone_from(&args.tests.final_test);
    suite.model.clone_from(&args.tests.model);
    suite.patience = args.timeout;
    Ok(Some(suite))
}
