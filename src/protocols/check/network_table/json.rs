//! The table of networks as JSON, as `docs/json.md` describes it.

use registry::{BoundSetting, SCHEMA};
use serde::Serialize;

use super::report::NetworkTableReport;
use crate::protocols::check::json::liveness::{Liveness, liveness};
use crate::shared::output::json::Pairs;

/// The fields of the report, in their order.
#[derive(Serialize)]
struct NetworkTableJson<'a> {
    schema: u32,
    verdict: &'a str,
    networks: &'a [&'a str],
    cells: Vec<Cell<'a>>,
    total_seconds: f64,
}

/// The result for one variant in one network.
#[derive(Serialize)]
struct Cell<'a> {
    variant: &'a str,
    network: &'a str,
    protocol: &'a str,
    scope: &'a str,
    set: Pairs<&'a str, BoundSetting>,
    verdict: &'a str,
    liveness: Option<Liveness<'a>>,
}

pub(super) fn report(table: &NetworkTableReport<'_>, verdict: &'static str) -> impl Serialize {
    let cells = table.rows.iter().flat_map(|row| {
        row.cells.iter().zip(&table.networks).filter_map(|(cell, network)| {
            let cell = cell.as_ref()?;
            Some(Cell {
                variant: &row.title,
                network,
                protocol: cell.protocol,
                scope: cell.scope,
                set: Pairs(cell.set.clone()),
                verdict: cell.verdict().name(),
                liveness: cell.run.as_ref().map(liveness),
            })
        })
    });
    let (networks, cells) = (&table.networks, cells.collect());
    NetworkTableJson { schema: SCHEMA, verdict, networks, cells, total_seconds: table.seconds }
}
