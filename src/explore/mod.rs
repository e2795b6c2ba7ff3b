//! `explore`: serves the explorer, a web page that shows checks, counterexamples and recordings, to browsers on
//! this machine until Ctrl-C.

pub(crate) mod args;
mod named_paths;

use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use explorer::{Config, Opened, Page, Recording, Server, Subject};
use registry::{Request, SCHEMA, find, instance_in_network};

use crate::explore::args::ExploreArgs;
use crate::protocols::real_code::{self, RealCode};
use crate::shared::args::ReportArgs;
use crate::shared::files::{self, ResultFile, Saved, file_kinds};
use crate::shared::output;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure, Kind};
use crate::shared::runtime::{interrupt, memory, waiting};
use crate::traces::args::JudgingArgs;
use crate::traces::validate;

/// Default port. A fixed number keeps links working after a restart of the server.
const PORT: u16 = 4747;

/// Time for the work after the verdict on a recording. Longer than in `validate`, because people look at a page
/// for a while.
const EXPLAIN_TIME: Duration = Duration::from_secs(5);

pub(crate) fn run(context: &Context, args: &ExploreArgs) -> Result<Exit, Failure> {
    if let (Some(name), Some(file), [_]) =
        (&args.scenario, &args.judging.reports.report, &args.what[..])
    {
        files::check_writable(file, ResultFile::Page)?;
        let trace = Some(named_paths::scenario(context, args, name)?);
        let page = explorer::report_on_page(&Page { trace, ..Page::default() })?;
        return files::write_text(file, ResultFile::Page, &page).map(|()| Exit::Holds);
    }
    // The port is opened first: if it is in use, the user should not have to wait for the verdict on a file.
    let listener = listener(args.port)?;
    if args.adapter.export.is_some() {
        return Err(Failure::new(Kind::Usage, "--export is for `check` and `replay`")
            .hint("the page has a menu for exports"));
    }
    let (judging, is_recording) = (&args.judging, is_recording(context, args));
    let has_files = judging.witness.is_some() || judging.reports != ReportArgs::default();
    if !is_recording && (has_files || judging.protocol.is_some() || args.what.len() > 1) {
        let message = "--protocol, --report, --junit, --witness and several files need a recording";
        let hint = match (&args.what[..], &judging.reports.report) {
            ([protocol, name], _) if find(context.registry, protocol).is_ok() => {
                format!("did you mean `explore {protocol} --scenario {name}`?")
            }
            ([saved], Some(page)) if saved.ends_with(".json") => {
                format!(
                    "`replay {saved} --report {}` writes the page of a counterexample",
                    page.display()
                )
            }
            _ => "the page has a menu for exports".to_owned(),
        };
        return Err(Failure::new(Kind::Usage, message).hint(hint));
    }
    if is_recording || args.adapter.command.is_empty() {
        if !args.skip.invariants.is_empty() || args.adapter.transcript.is_some() {
            return Err(Failure::new(
                Kind::Usage,
                "--skip and --transcript need the command of an adapter",
            ));
        }
        if is_recording {
            let model = validate::OwnModel::start(&args.adapter.command, args.adapter.answer_time)?;
            let (validated, told) = recording(context, args, model.clone())?;
            let served = serve(context, args, listener, (Opened::Nothing, Some(validated)))?;
            // A server has no verdict, but a file that could not be read or written is still an error.
            return Ok(if told == Exit::Failed { told } else { served });
        }
        if let Some(name) = &args.example {
            let trace = named_paths::example(context, args, name, &interrupt::Watches::new()?)?;
            return serve(context, args, listener, (Opened::Trace(Box::new(trace)), None));
        }
        let opened = opened(context, args)?;
        interrupt::on_first_ctrl_c(|| {})?;
        return serve(context, args, listener, (opened, None));
    }
    serve_real_code(context, args, listener)
}

fn serve_real_code(
    context: &Context,
    args: &ExploreArgs,
    listener: TcpListener,
) -> Result<Exit, Failure> {
    let file = args.what.first().filter(|what| !real_code::is_named(context, what)).map(Path::new);
    let request = match file.map(files::read_counterexample).transpose()? {
        None => args.instance.request(),
        Some(saved) if real_code::is_named(context, &saved.protocol) => {
            no_protocol(args, "the command names a file")?;
            Request::of_saved(&saved)
        }
        Some(_) => {
            return Err(Failure::new(
                Kind::Usage,
                "the file is a counterexample of a model, which needs no adapter",
            ));
        }
    };
    files::check_all_writable(&[(&args.adapter.transcript, ResultFile::Transcript)])?;
    let real = RealCode::connect(
        context,
        (&args.adapter, &args.skip.invariants, None),
        &request,
        interrupt::watch()?,
    )?;
    let opened = match file {
        Some(path) => counterexample(&real.context, path),
        None => protocol(&real.context, args, adapter::NAME),
    };
    let result = opened.and_then(|opened| serve(&real.context, args, listener, (opened, None)));
    real.finish(result)
}

fn serve(
    context: &Context,
    args: &ExploreArgs,
    listener: TcpListener,
    (opened, recording): (Opened, Option<Validated>),
) -> Result<Exit, Failure> {
    let config = Config {
        registry: context.registry,
        objects: context.objects,
        words: crate::traces::output::WORDS,
        opened,
        memory: memory::limit(args.judging.memory.limit),
    };
    let internal = |error| Failure::new(Kind::Internal, format!("the server failed: {error}"));
    // The options for one recording need not fit another.
    let mut judging =
        if args.what.is_empty() { args.judging.clone() } else { JudgingArgs::default() };
    judging.memory = args.judging.memory;
    judging.explain_time.get_or_insert(EXPLAIN_TIME);
    let owned = context.clone();
    let mut server = Server::new(listener, config)
        .map_err(internal)?
        .in_network(args.network.clone())
        .judging_uploads(move |files| validate::uploads::validate(&owned, judging.clone(), files));
    if let Some((page, recording)) = recording {
        server = server.showing(page, recording);
    }
    let stop = server.stop();
    std::thread::spawn(move || {
        while !interrupt::is_requested() {
            std::thread::sleep(waiting::LOOK_EVERY * 10);
        }
        stop.stop();
    });
    let address = format!("http://{}/", server.address());
    let text = if args.output.format.is_json() {
        output::json::text(&serde_json::json!({ "schema": SCHEMA, "address": address }))?
    } else {
        format!("{address}\n")
    };
    output::print(&text)?;
    output::note("Ctrl-C stops the server");
    server.serve().map_err(internal)?;
    Ok(Exit::Holds)
}

/// Listens on `port`. If that is `None`, listens on the default port, or on any free port if the default one
/// is in use.
fn listener(port: Option<u16>) -> Result<TcpListener, Failure> {
    let bound = explorer::listen(port.unwrap_or(PORT));
    let bound = if port.is_none() { bound.or_else(|_| explorer::listen(0)) } else { bound };
    bound.map_err(|error| {
        let port = port.unwrap_or(0);
        let message = format!("cannot listen on port {port} of 127.0.0.1: {error}");
        Failure::new(Kind::Usage, message).hint("leave --port out, or choose another one")
    })
}

/// The page of a recording, and its whole history.
type Validated = (Page, Option<Recording>);

fn is_recording(context: &Context, args: &ExploreArgs) -> bool {
    let Some(what) = args.what.first() else {
        return false;
    };
    let is_file = what == "-" || Path::new(what).exists() && !file_kinds::is_saved(Path::new(what));
    args.judging.protocol.is_some()
        || is_file && context.registry.iter().all(|one| one.name() != what)
}

fn opened(context: &Context, args: &ExploreArgs) -> Result<Opened, Failure> {
    let Some(what) = args.what.first() else {
        no_protocol(args, "the command names no protocol")?;
        return Ok(Opened::Nothing);
    };
    if let Some(name) = &args.scenario {
        return Ok(Opened::Trace(Box::new(named_paths::scenario(context, args, name)?)));
    }
    if context.registry.iter().any(|protocol| protocol.name() == what) {
        return protocol(context, args, what);
    }
    let path = Path::new(what);
    if !path.exists() {
        let failure = Failure::new(
            Kind::UnknownName,
            format!("there is no protocol `{what}`, and no file or directory of that name"),
        );
        return Err(match find(context.registry, what).err().and_then(|error| error.hint()) {
            Some(hint) => failure.hint(hint),
            None => failure.hint(format!("`{} list` shows the protocols", context.program())),
        });
    }
    no_protocol(args, "the command names a file")?;
    counterexample(context, path)
}

/// Fails if the user gave options that are only possible with a protocol. `why` completes the error with the
/// reason why there is no protocol.
fn no_protocol(args: &ExploreArgs, why: &str) -> Result<(), Failure> {
    let options = [
        ("--network", &args.network),
        ("--scenario", &args.scenario),
        ("--example", &args.example),
    ];
    if let Some((option, _)) = options.iter().find(|(_, value)| value.is_some()) {
        return Err(Failure::new(Kind::Usage, format!("{option} needs a protocol, but {why}")));
    }
    if args.instance.scope.is_some() || args.instance.bug.is_some() || !args.instance.set.is_empty()
    {
        let message = format!("--scope, --set and --bug need a protocol, but {why}");
        return Err(Failure::new(Kind::Usage, message));
    }
    Ok(())
}

fn protocol(context: &Context, args: &ExploreArgs, name: &str) -> Result<Opened, Failure> {
    let protocol = find(context.registry, name)?;
    let request = args.instance.request_for(protocol);
    let instance = match &args.network {
        Some(network) => instance_in_network(protocol, &request, network)?.0,
        None => protocol.instance(&request)?,
    };
    Ok(Opened::Protocol(Subject::of(context.registry, &*instance)))
}

fn counterexample(context: &Context, path: &Path) -> Result<Opened, Failure> {
    let Saved::Counterexample(mut saved) = files::read_saved(path)? else {
        let trace = explorer::trace::difference(context.registry, files::read_difference(path)?);
        return Ok(Opened::Trace(Box::new(
            trace.map_err(|problem| Failure::from(problem).in_file(path))?,
        )));
    };
    crate::protocols::design::adopt(context, &mut saved, ("explore", path))?;
    if real_code::is_named(context, &saved.protocol) {
        return Err(real_code::lacks_command("explore", path));
    }
    let trace = explorer::saved_trace(context.registry, &saved, false)
        .map_err(|problem| Failure::from(problem).in_file(path))?;
    Ok(Opened::Trace(Box::new(trace)))
}

fn recording(
    context: &Context,
    args: &ExploreArgs,
    model: Option<Arc<validate::OwnModel>>,
) -> Result<(Validated, Exit), Failure> {
    no_protocol(args, "the command names a file")?;
    let mut judging = args.judging.clone();
    judging.explain_time.get_or_insert(EXPLAIN_TIME);
    let mut plan =
        validate::Plan::new(context, &judging, args.what.iter().map(PathBuf::from).collect())?;
    (plan.object, plan.is_served) = (args.object.clone(), true);
    plan.model = model;
    let mut teller = validate::teller(plan.format, &judging)?;
    interrupt::end_judging_on_ctrl_c(&plan.attention)?;
    let validation = validate::validate(&plan)?;
    let (outcome, _) = validation.report();
    if interrupt::is_requested() || !validation.has_verdict() {
        return Err(Failure::new(Kind::Stopped, outcome.headline));
    }
    validate::write_witness(&plan, &validation, &mut teller);
    let told = teller.write(outcome, || Ok(validate::page(&plan, &validation, true)));
    Ok((validate::for_server(&plan, validation), told))
}
