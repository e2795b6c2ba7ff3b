//! Watches, compaction and defragmentation of etcd.

use std::io::BufRead;

use serde_json::{Value, json};

use super::client::{below, coded, decoded, number, revision};
use super::{Members, REQUEST_TIMEOUT};
use crate::live::Setup;
use crate::live::background::{Store, WatchRequest};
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
        watch: &WatchRequest,
        setup: &Setup,
        receive: &mut dyn FnMut(Notification),
    ) -> Result<(), RequestError> {
        let mut range = below(&setup.prefix);
        range["start_revision"] = watch.from.into();
        range["progress_notify"] = watch.asks_for_progress.into();
        let mut requests = json!({ "create_request": range }).to_string();
        requests.extend(watch.asks_for_progress.then_some(r#"{"progress_request":{}}"#));
        let gateway = self.gateway(&setup.endpoints[watch.node], REQUEST_TIMEOUT)?;
        read_responses(gateway.stream("watch", &requests, watch.length, &watch.is_over)?, receive)
    }
}

fn read_responses(
    stream: impl BufRead,
    receive: &mut dyn FnMut(Notification),
) -> Result<(), RequestError> {
    let mut begun = Err("the watch has ended without a response".to_owned());
    for line in stream.lines().map_while(Result::ok) {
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
        } else if begun.is_ok() || result["events"].is_array() {
            // A progress notification is for the whole stream, and covers only the watches that were announced.
            receive(notification(result).ok_or_else(|| format!("unexpected response {line}"))?);
        }
    }
    Ok(begun?)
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_progress_notification_before_the_creation_is_not_for_the_watch() {
        let progress = json!({ "header": { "revision": "7" }, "watch_id": "-1" });
        let deletion =
            json!({ "type": "DELETE", "kv": { "key": coded("prefix/3"), "mod_revision": "7" } });
        let compacted = json!({ "canceled": true, "compact_revision": "9" });
        let results = [
            &progress,
            &json!({ "created": true }),
            &json!({ "events": [deletion] }),
            &progress,
            &compacted,
        ];
        let (text, mut all) =
            (results.map(|result| json!({ "result": result }).to_string()).join("\n"), Vec::new());
        assert_eq!(read_responses(text.as_bytes(), &mut |one| all.push(one)), Ok(()));
        assert_eq!(
            all,
            [
                Notification::Events(vec![(7, 3, None)]),
                Notification::Progress(7),
                Notification::Compacted(9)
            ]
        );
    }
}
