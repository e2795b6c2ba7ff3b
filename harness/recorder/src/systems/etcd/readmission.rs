//! Brings back a member of etcd that has lost its data.
//!
//! The member cannot keep its identity: it has forgotten what it has acknowledged, and stops as soon as the
//! leader sends a message to it. Therefore this module does what an operator would do. The old member is
//! removed, and a new one is added at the same address and started as a member of an existing cluster.

use std::time::Duration;

use serde_json::{Value, json};

use super::gateway::Gateway;
use crate::RequestError;
use crate::live::NodeWithoutData;

/// Time-out for a request that removes or adds a member. If no answer arrives, the next attempt finds out
/// whether the members have changed.
const MEMBER_TIMEOUT: Duration = Duration::from_millis(1500);

const URL: &str = "--initial-advertise-peer-urls";
const CLUSTER: &str = "--initial-cluster";
const STATE: &str = "--initial-cluster-state";

/// Replaces the member that has lost its data by a new one, and returns the command that starts the new
/// one. After a failure, the caller can try again. `gateway` returns the gateway at an address, with a time-out.
pub(super) fn readmit(
    lost: &NodeWithoutData<'_>,
    gateway: impl Fn(&str, Duration) -> Result<Gateway, RequestError>,
) -> Result<Vec<String>, String> {
    let mut last = "no other member has any data at the moment".to_owned();
    for endpoint in &lost.others {
        let gateway = gateway(endpoint, MEMBER_TIMEOUT);
        match gateway.and_then(|gateway| renewed(&gateway, option(lost.command, URL))) {
            Ok(urls) => return Ok(joining(lost.command, &urls)),
            Err(error) => last = error.into_text(),
        }
    }
    Err(last)
}

/// Removes the member with the address `url`, and adds a new member without data at the same address. Returns
/// the addresses of all members.
fn renewed(gateway: &Gateway, url: &str) -> Result<Vec<String>, RequestError> {
    let members =
        || gateway.ask("cluster/member/list", &json!({})).map(|mut all| all["members"].take());
    // Finds the member to remove by its address. If an earlier attempt received no answer, the old member
    // may be removed already, or replaced by a new one, which is then removed and added again.
    let is_old = |member: &&Value| urls(member).any(|known| known == url);
    if let Some(old) = members()?.as_array().into_iter().flatten().find(is_old) {
        // Returns an error until another member is the leader, so that the caller tries again later. Without a
        // leader, the request to remove a member would wait. The other members can also still believe that the
        // member without data is the leader.
        let leader = gateway.status()?.leader;
        if leader == "0" || old["ID"] == leader {
            return Err("the other members have no leader yet".to_owned().into());
        }
        gateway.ask("cluster/member/remove", &json!({ "ID": old["ID"] }))?;
    }
    gateway.ask("cluster/member/add", &json!({ "peerURLs": [url] }))?;
    Ok(members()?.as_array().into_iter().flatten().flat_map(urls).map(str::to_owned).collect())
}

fn urls(member: &Value) -> impl Iterator<Item = &str> {
    member["peerURLs"].as_array().into_iter().flatten().filter_map(Value::as_str)
}

/// Returns the argument that follows an option in a command.
fn option<'a>(command: &'a [String], name: &str) -> &'a str {
    let place = command.iter().position(|word| word == name);
    place.and_then(|place| command.get(place + 1)).map_or("", String::as_str)
}

/// Returns the command that starts a new member in a cluster whose members have the addresses `urls`.
fn joining(command: &[String], urls: &[String]) -> Vec<String> {
    let is_member = |entry: &&str| {
        entry.split_once('=').is_some_and(|(_, url)| urls.iter().any(|known| known == url))
    };
    let cluster: Vec<&str> = option(command, CLUSTER).split(',').filter(is_member).collect();
    let mut joining = command.to_vec();
    for (name, value) in [(CLUSTER, cluster.join(",")), (STATE, "existing".to_owned())] {
        if let Some(place) = command.iter().position(|word| word == name) {
            joining[place + 1] = value;
        }
    }
    joining
}
