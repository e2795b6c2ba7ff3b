//! The file of `--witness`.

use history::{History, Value};
use registry::SCHEMA;
use serde::Serialize;

use super::values::{items, value};

/// Content of the file of `--witness`: an order of the operations for each key. Operations are given by their
/// index in the recording, from 0, and by the line of their call.
#[derive(Serialize)]
pub(crate) struct Witness {
    schema: u32,
    orders: Vec<KeyOrder>,
}

/// The operations on one key, in the order in which they took effect.
#[derive(Serialize)]
struct KeyOrder {
    key: serde_json::Value,
    operations: Vec<u32>,
    lines: Vec<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    items: Option<Vec<Option<u32>>>,
}

pub(crate) fn witness(history: &History, orders: &[Vec<u32>]) -> Witness {
    let of = |place: u32| &history.operations[place as usize];
    let order = |order: &Vec<u32>| {
        let key = order.first().and_then(|&place| of(place).key);
        KeyOrder {
            key: value(history, key.map_or(Value::Nil, |key| history.names.key(key))),
            operations: order.clone(),
            lines: order.iter().map(|&place| of(place).line).collect(),
            items: items(history, order),
        }
    };
    Witness { schema: SCHEMA, orders: orders.iter().map(order).collect() }
}
