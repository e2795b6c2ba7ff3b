//! Watches, compaction and defragmentation of etcd.

use std::io::BufRead;

use serde_json::{Value, json};

use super::client::{below, coded, decoded, number, revision};
use super::{Members, REQUEST_TIMEOUT};
use crate::live::Setup;
use crate::live::background::{Store, Watching};
use crate::watchers::Notification;
use crate::{Fault, RequestError};

impl Store for Members {
    fn revision(&self, node: usize, setup: &Setup) -> Result<u64, RequestError> {
        let request = json!({ "key": coded(&format!("{}/0", setup.prefix)), "serializable": true });
        let answer =
            self.gateway(&setup.endpoints[node], REQUEST_TIMEOUT)?.ask("kv/range", &request)?;
        Ok(revision(&answer).ok_or_else(|| format!("the answer has no revision: {answer}"))?)
    }

    fn maintain(&self, fault: Fault, node: usize, setup: &Setup) -> Result<(), RequestError> {
        let (path, request) = match fault {
            Fault::Compact => ("kv/compaction", json!({ "revision": self.revision(node, setup)? })),
            _ => ("maintenance/defragment", json!({})),
        };
        self.gateway(&setup.endpoints[node], REQUEST_TIMEOUT)?.ask(path, &request).map(drop)
    }

    fn watch(
        &self,
        watch: &Watching,
        setup: &Setup,
        receive: &mut dyn FnMut(Notification),
    ) -> Result<(), RequestError> {
        let mut range = below(&setup.prefix);
        range["start_revision"] = watch.from.into();
        let mut requests = json!({ "create_request": range }).to_string();
        requests.extend(watch.asks_for_progress.then_some(r#"{"progress_request":{}}"#));
        let gateway = self.gateway(&setup.endpoints[watch.node], REQUEST_TIMEOUT)?;
        let lines = gateway.stream("watch", &requests, watch.length, &watch.is_over)?.lines();
        let mut begun = Err("the watch has ended without a response".to_owned());
        for line in lines.map_while(Result::ok) {
            let Ok(response) = serde_json::from_str::<Value>(&line) else { break };
            let result = &response["result"];
            if let Some(oldest) = number(&result["compact_revision"]) {
                receive(Notification::Compacted(oldest));
                break;
            } else if result["canceled"] == true || !result.is_object() {
                begun = begun.or(Err(line));
                break;
            } else if result["created"] == true {
                begun = Ok(());
            } else {
                receive(notification(result).ok_or_else(|| format!("unexpected response {line}"))?);
            }
        }
        Ok(begun?)
    }
}

fn notification(result: &Value) -> Option<Notification> {
    let event = |event: &Value| {
        let (name, value) =
            (decoded(&event["kv"]["key"]).ok()?, decoded(&event["kv"]["value"]).ok()?);
        // The element of a set follows the key in the name.
        let mut parts = name.split('/').skip(1).chain([value.as_str()]);
        let key = parts.next()?.parse().ok()?;
        let value =
            if event["type"] == "DELETE" { None } else { Some(parts.next()?.parse().ok()?) };
        Some((number(&event["kv"]["mod_revision"])?, key, value))
    };
    match result["events"].as_array().filter(|events| !events.is_empty()) {
        Some(events) => events.iter().map(event).collect::<Option<_>>().map(Notification::Events),
        None => revision(result).map(Notification::Progress),
    }
}
