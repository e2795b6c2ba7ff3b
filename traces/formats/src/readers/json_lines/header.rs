//! The header: the first line of a file, with facts about the whole history.

use base::spelling::{self, Spelled};

use super::SCHEMA;
use crate::error::ProblemAtLine;
use crate::history_builder::unread_fields::Within;
use crate::history_builder::{HeaderValues, HistoryBuilder};
use crate::syntax::json_scalar::{Scalar, exact_time, is_there, syntax};
use crate::{Keys, PutReturns};
use history::revisions::Counter;
use history::{Clock, FailedCas, Header, NilRead};

/// Fields of a header.
#[derive(Debug, Default, serde::Deserialize)]
#[serde(default)]
struct HeaderFields<'a> {
    #[serde(borrow)]
    schema: Scalar<'a>,
    #[serde(borrow)]
    object: Scalar<'a>,
    // Here `null` is a value, and differs from an absent field.
    #[serde(borrow, deserialize_with = "is_there")]
    initial: Option<Scalar<'a>>,
    #[serde(borrow)]
    clock: Scalar<'a>,
    #[serde(borrow)]
    nil_read: Scalar<'a>,
    #[serde(borrow)]
    failed_cas: Scalar<'a>,
    /// Whether values are tuples with a key. Only for a header in a file of Jepsen's format.
    #[serde(borrow)]
    keys: Scalar<'a>,
    #[serde(borrow)]
    put_returns: Scalar<'a>,
    #[serde(borrow)]
    versions: Scalar<'a>,
    #[serde(borrow, deserialize_with = "exact_time")]
    until: Scalar<'a>,
}

impl spelling::Fields for HeaderFields<'_> {}

/// Reads a header and stores it in the history.
pub(crate) fn read(
    text: &str,
    line: u32,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    let Spelled { fields, mut unknown } =
        Spelled::<HeaderFields>::parse(text).map_err(|error| syntax(&error, line))?;
    builder.unknown_fields(Within::Header, &mut unknown, line);
    let schema = fields.schema.natural("schema", line)?;
    if schema != SCHEMA {
        return Err(fields.schema.wrong("schema", "1", line));
    }
    let object = match &fields.object {
        Scalar::Nothing => None,
        object => Some(object.text("object", line)?.to_owned()),
    };
    let clock = fields.clock.one_of(
        "clock",
        "`ns`, `order` or `none`",
        &[("ns", Clock::Nanoseconds), ("order", Clock::Order), ("none", Clock::Order)],
        line,
    )?;
    let nil_read = fields.nil_read.one_of(
        "nil_read",
        "`value` or `wildcard`",
        &[("value", NilRead::Value), ("wildcard", NilRead::Wildcard)],
        line,
    )?;
    let failed_cas = fields.failed_cas.one_of(
        "failed_cas",
        "`absent` or `observed`",
        &[("absent", FailedCas::Absent), ("observed", FailedCas::Observed)],
        line,
    )?;
    let initial = match &fields.initial {
        None => None,
        Some(initial) => Some(initial.value("initial", builder.names(), line)?),
    };
    let keys = match fields.keys {
        Scalar::Nothing => Keys::Detect,
        Scalar::Bool(false) => Keys::None,
        Scalar::Bool(true) => Keys::Tuples,
        ref other => return Err(other.wrong("keys", "true or false", line)),
    };
    let header = Header { schema: Some(SCHEMA as u32), object };
    let put_returns = fields.put_returns.one_of(
        "put_returns",
        "`old` or `nothing`",
        &[("old", PutReturns::Old), ("nothing", PutReturns::Nothing)],
        line,
    )?;
    if !fields.until.is_nothing() {
        builder.history.workload_end = Some(builder.time(&fields.until, "until", line)?);
    }
    let counters = [("revision", Counter::Revision), ("zxid", Counter::Zxid)];
    let counter = fields.versions.one_of("versions", "`revision` or `zxid`", &counters, line)?;
    let has_no_clock = matches!(&fields.clock, Scalar::Text(name) if name == "none");
    let values = HeaderValues {
        nil_read,
        failed_cas,
        initial,
        clock,
        has_no_clock,
        keys,
        put_returns,
        counter,
    };
    builder.header(header, values, line)
}
