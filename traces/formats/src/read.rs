//! Reads sources into a [`History`], by calling the reader of their format.

use history::{Clock, Format, History};

use crate::Options;
use crate::bytes::text_decoding::markdown_fences::FirstProse;
use crate::bytes::text_decoding::{Input, Source};
use crate::calls_and_returns::Events;
use crate::error::{Error, Problem, ProblemAtLine};
use crate::history_builder::{HistoryBuilder, maps};
use crate::readers::{
    etcd, jepsen_edn, jepsen_json, jepsen_log, json_lines, plume, porcupine_json, table,
};
use crate::recognition::{first_object, is_json, other_file_of_jepsen, unwrapped};

pub(crate) const PROSE: &str = "left out: text outside of the code blocks of Markdown";

pub(crate) const EVENTS_STAND_ALONE: &str = "Porcupine's events have no times, so they cannot be joined with another \
                                             file; check each file alone";

/// Reads one history from several sources. A call in one source may return in the next one, and all sources
/// must have the same format.
///
/// # Errors
/// A source cannot be read, or contains a mistake that would make a verdict meaningless, for example a return
/// without a call. Nothing is repaired.
pub fn read(
    sources: impl IntoIterator<Item = Source>,
    options: &Options,
) -> Result<History, Error> {
    let mut builder = HistoryBuilder::new(options);
    let mut open = Open::default();
    let mut known = options.format;
    for source in sources {
        let name = source.name().to_owned();
        builder.begin_file(&name);
        let format = read_one(source, known, &mut open, &mut builder);
        known = format.map_err(|problem| problem.in_file(&name))?;
    }
    let format = known.unwrap_or_default();
    if !matches!(format, Format::JsonLines | Format::EtcdReport) {
        builder.history.clock =
            options.clock.or(builder.header_values.clock).unwrap_or(Clock::Order);
    }
    if format == Format::EtcdReport {
        open.report.finish(&mut builder);
    }
    open.requests.finish(&mut builder)?;
    if open.has_positions_as_times {
        builder.history.clock = Clock::Order;
    }
    open.events.finish(&mut builder);
    let has_maps = builder.has_maps;
    let history = builder.finish(format);
    if has_maps {
        maps::check(&history)?;
    }
    if history.has_transactions() { Ok(history.into_transactions()?) } else { Ok(history) }
}

/// State that the readers keep from one source to the next: calls without a return, the values in reports of
/// etcd, and Porcupine's operations, whose meaning depends on all of them.
#[derive(Default)]
struct Open {
    events: Events,
    report: etcd::Report,
    requests: porcupine_json::Requests,
    has_positions_as_times: bool,
}

/// Reads one source and returns its format. If `known` is given, the source must have this format. For an
/// empty source, returns `known`.
fn read_one(
    source: Source,
    known: Option<Format>,
    open: &mut Open,
    builder: &mut HistoryBuilder<'_>,
) -> Result<Option<Format>, ProblemAtLine> {
    let name = source.name().to_owned();
    let first_prose = FirstProse::default();
    let (mut input, found) = unwrapped(Input::new(source)?, &first_prose)?;
    if let Some(what) = other_file_of_jepsen(&name, input.window()) {
        return Err(Problem::OtherFileOfJepsen { what }.at(0));
    }
    let is_asked = builder.options.format.is_some();
    let found = if is_asked { known } else { found };
    if input.is_at_end() && input.window().trim_ascii().is_empty() {
        return Ok(known);
    }
    open.has_positions_as_times |= input.has_positions_as_times;
    if open.has_positions_as_times && builder.history.files.len() > 1 {
        return Err(Problem::syntax(EVENTS_STAND_ALONE).at(0));
    }
    let Some(format) = found else {
        let known = Format::names().join(", ");
        let of_table = table::Header::find(input.window()).and_then(|header| header.refusal());
        return Err(of_table.unwrap_or(Problem::UnknownFormat { known }).at(0));
    };
    if let Some(expected) = known.filter(|known| *known != format) {
        return Err(Problem::MixedFormats { found: format.name(), expected: expected.name() }.at(0));
    }
    match format {
        Format::Plume => plume::read(&mut input, builder)?,
        Format::JsonLines => json_lines::read(&mut input, builder)?,
        Format::PorcupineKv if porcupine_json::is_operation(first_object(input.window())) => {
            open.requests.read(&mut input, builder)?;
        }
        Format::JepsenEdn | Format::PorcupineKv if is_json(input.window()) => {
            jepsen_json::read(&mut input, &mut open.events, builder)?
        }
        Format::JepsenEdn | Format::PorcupineKv => {
            jepsen_edn::read(&mut input, &mut open.events, builder)?
        }
        Format::JepsenLog => jepsen_log::read(&mut input, &mut open.events, builder)?,
        Format::EtcdReport => etcd::read(&mut input, &mut open.report, builder)?,
    }
    if let Some(line) = first_prose.get() {
        builder.notice(PROSE, line);
    }
    Ok(Some(format))
}
