//! Makes the plan of a recording from the arguments. Values that are not given come from the demonstration or
//! the bug, and then from the defaults of the system.

use std::time::Duration;

use consistency::workloads;
use recorder::seeded::{Liberty, Parameter, Recipe, SearchSpace, TestSuite};
use recorder::{
    Demonstration, Fault, FaultPattern, Object, Plan, ReadMode, Schedule, Sessions, System,
    TRANSACTIONS, Target, Test, TransactionKeys, Watcher,
};
use registry::NETWORKS;

use super::unknown;
use crate::harness::args::{RecordArgs, fault_names, object_names};
use crate::shared::runtime::error::{self, Failure};

/// The levels that are about the end, for which replicas need time.
const LAGGING: [workloads::Level; 3] =
    [workloads::Level::Eventual, workloads::Level::AtLeastOnce, workloads::Level::ExactlyOnce];

/// Name on the command line that stands for two kinds of faults: a node that cannot send to other nodes, and one
/// that cannot receive from them. Each fault gets one of these kinds at random.
const ONE_WAY: &str = "one-way";

/// The end of a value of `--without` that leaves out only the faults of all nodes at once.
pub(super) const ON_ALL_NODES: &str = ":all";

/// Returns the keys on which clients run transactions: by `--object`, or else by the demonstration.
fn transactions(
    system: &dyn System,
    args: &RecordArgs,
    demo: Option<&Demonstration>,
) -> Option<TransactionKeys> {
    let is_demonstrated = demo.is_some_and(|demo| demo.has_transactions);
    let are_wanted =
        args.object.as_deref().map_or(is_demonstrated, |object| object == TRANSACTIONS);
    system.transaction_keys().filter(|_| are_wanted)
}

/// Whether clients look for a node that serves them. The user's own servers may answer only at their leader.
fn clients_move(system: &dyn System, args: &RecordArgs) -> bool {
    let is_built_in = recorder::SYSTEMS.iter().any(|known| known.name() == system.name());
    (args.node_command.is_some() || !is_built_in)
        && !has_fixed_sessions(args)
        && args.demo.is_none()
}

/// A system may promise a weaker level only to clients that stay at their nodes.
fn has_fixed_sessions(args: &RecordArgs) -> bool {
    args.sessions.is_some()
        || args.judging.level.as_deref().is_some_and(|level| level != "linearizable")
}

/// Returns all that decides a deterministic run.
pub(super) fn recipe(
    system: &dyn System,
    plan: &Plan,
    args: &RecordArgs,
) -> Result<Recipe, Failure> {
    let mut recipe = Recipe::new(system, plan);
    let client: Option<_> =
        args.client.iter().map(|word| word.to_str().map(str::to_owned)).collect();
    recipe.client =
        client.ok_or_else(|| usage("--deterministic needs a client whose command is UTF-8"))?;
    recipe.log_limit = Some(args.log_limit);
    recipe.refuse_secrets(system)?;
    Ok(recipe)
}

/// Returns the runs of `--search`. A demonstration or a bug leaves it only the seeds to draw.
pub(super) fn space<'a>(
    system: &'a dyn System,
    args: &RecordArgs,
    recipe: Recipe,
    tests: Option<TestSuite>,
) -> Result<SearchSpace<'a>, Failure> {
    let has_schedule = args.schedule.is_some() || args.network.is_some();
    let choices = [
        (Parameter::Nodes, args.nodes.is_some() || has_schedule),
        (Parameter::Seconds, args.seconds.is_some()),
        (Parameter::Rate, args.rate.is_some()),
        (Parameter::Clients, args.clients.is_some()),
        (Parameter::Object, args.object.is_some() || args.judging.level.is_some()),
        (Parameter::Sessions, has_fixed_sessions(args)),
        (Parameter::Timeout, args.timeout.is_some()),
        (Parameter::Watchers, !args.watch.is_empty()),
        (Parameter::Settings, false),
        (Parameter::Schedule, has_schedule),
    ];
    let is_ready_made = args.demo.is_some() || args.bug.is_some();
    let mut space = SearchSpace::new(system, recipe, tests);
    space.refuse_secrets()?;
    space.fixed.extend(
        choices.iter().filter(|(_, is_set)| *is_set || is_ready_made).map(|(choice, _)| choice),
    );
    space.target = args.target.as_deref().map(str::parse).transpose().map_err(usage)?;
    if !args.faults.is_empty() {
        space.faults = fault_kinds(system, args)?;
    }
    for name in &args.search.without {
        if let Some(liberty) = Liberty::ALL.into_iter().find(|liberty| liberty.name() == name) {
            space.excluded.push(liberty);
        } else if space.fixed.contains(&Parameter::Schedule) {
            return Err(usage(format!(
                "--without {name} cannot be used with --schedule, --network, --demo or --bug, which fix the faults"
            )));
        } else if let Some(name) = name.strip_suffix(ON_ALL_NODES) {
            space.only_on_minority.extend(kinds_named(name, &[])?);
        } else {
            let left_out = kinds_named(name, &Liberty::ALL.map(Liberty::name))?;
            space.faults.retain(|kind| !left_out.contains(kind));
        }
    }
    Ok(space)
}

fn watchers(
    system: &dyn System,
    args: &RecordArgs,
    demo: Option<&Demonstration>,
) -> Result<Vec<Watcher>, Failure> {
    if args.watch.is_empty() {
        return Ok(demo.map(|demo| demo.watchers.to_vec()).unwrap_or_default());
    }
    if !system.has_watches() {
        return Err(usage(format!("{} does not support --watch", system.name())));
    }
    args.watch
        .iter()
        .map(|name| find_named("kind of watcher", name, Watcher::ALL, Watcher::name))
        .collect()
}

/// Returns the settings of the demonstration, and then those of the user, which thereby take precedence.
fn settings(
    system: &dyn System,
    args: &RecordArgs,
    demo: Option<&Demonstration>,
) -> Result<Vec<(String, String)>, Failure> {
    if !args.set.is_empty() && !system.has_settings() {
        return Err(usage(format!("{} does not support --set", system.name())));
    }
    let mut all = demo.map(|demo| demo.settings.to_vec()).unwrap_or_default();
    for setting in &args.set {
        let parts =
            setting.trim_start_matches('-').split_once('=').filter(|(name, _)| !name.is_empty());
        all.push(
            parts.ok_or_else(|| usage(format!("--set needs NAME=VALUE, and not `{setting}`")))?,
        );
    }
    Ok(all.into_iter().map(|(name, value)| (name.to_owned(), value.to_owned())).collect())
}

/// Returns the fault of `--network`, if there is any.
fn network(args: &RecordArgs) -> Result<Option<Fault>, Failure> {
    match args.network.as_deref().map(|name| (name, Fault::parse(name))) {
        None | Some(("full", _)) => Ok(None),
        Some(("one-down", _)) => Ok(Some(Fault::Kill)),
        Some((_, fault @ Some(Fault::Network(_)))) => Ok(fault),
        Some((name, _)) => Err(unknown(
            "network",
            name,
            &[&NETWORKS[..], &["or pairs such as S1-S2,S1-S3"]].concat(),
        )),
    }
}

/// Returns the plan, and the kinds of faults for which the recording is too short.
pub(super) fn plan(system: &dyn System, args: &RecordArgs) -> Result<(Plan, Vec<Fault>), Failure> {
    let demo = args.demo.as_deref().map(|name| demonstration(system, name)).transpose()?;
    let bug = args.bug.as_deref().map(|name| bug(system, name)).transpose()?;
    let defaults = system.default_plan();
    let seconds =
        args.seconds.or(demo.map(|demo| demo.seconds)).unwrap_or(defaults.duration.as_secs());
    if seconds == 0 || seconds > 86_400 {
        return Err(usage("--seconds has to be from 1 to 86400"));
    }
    let duration = Duration::from_secs(seconds);
    let pattern = demo.map(|demo| demo.faults).or(bug.map(|bug| bug.faults));
    let sessions = match args.sessions.as_deref() {
        Some(name) => find_named("kind of sessions", name, &Sessions::ALL, Sessions::name)?,
        None => demo.map_or(Sessions::Pinned, |demo| demo.sessions),
    };
    let endpoints = endpoints(args)?;
    let (schedule, mut left_out) = schedule(system, args, pattern, duration)?;
    left_out.retain(|kind| !schedule.has(*kind));
    let usual = demo.and_then(|demo| demo.nodes).unwrap_or(defaults.nodes);
    let usual = schedule.faults().iter().fold(usual, |nodes, step| match step.fault {
        Fault::Network(links) => nodes.max(links.servers()),
        _ => nodes,
    });
    let nodes = if endpoints.is_empty() { args.nodes.unwrap_or(usual) } else { endpoints.len() };
    let needs_reads = sessions == Sessions::Split || args.judging.level.is_some();
    let plan = Plan {
        nodes,
        duration,
        seed: args.seed,
        rate: args.rate.or(demo.map(|demo| demo.rate)).unwrap_or(defaults.rate),
        clients: args.clients.or(demo.map(|demo| demo.clients)).unwrap_or(defaults.clients),
        reads: reads(
            system,
            args.reads.as_deref().or(demo.and_then(|demo| demo.reads)),
            needs_reads,
        )?,
        object: object(system, args, demo)?,
        sessions,
        timeout: args.timeout.unwrap_or(defaults.timeout),
        schedule,
        bug: bug.map(|bug| bug.name).or(demo.and_then(|demo| demo.bug)),
        endpoints,
        fault_command: args.fault_command.clone(),
        heal_command: args.heal_command.clone(),
        base_port: args.base_port,
        keep_data: args.keep_data,
        transactions: transactions(system, args, demo),
        watchers: watchers(system, args, demo)?,
        settings: settings(system, args, demo)?,
        node_command: args.node_command.clone(),
        hosts: args.hosts.clone(),
        // Each run of the search draws its own commands.
        test: args.tests.test.as_ref().map(|_| Test::default()),
        join_command: args.join_command.clone(),
        secret_variables: args.env.clone(),
        clients_move: clients_move(system, args),
        may_lag: counted_level(args).is_some_and(|level| LAGGING.contains(&level)),
        ..defaults
    };
    check_supported(system, &plan)?;
    if !args.faults.is_empty() {
        // An impossible fault must not be reported as one that needs a longer recording.
        left_out.iter().try_for_each(|fault| check_fault(system, &plan, *fault))?;
    }
    if !args.deterministic && !args.search.is_wanted {
        left_out.iter().try_for_each(|fault| fault.check_in_real_time())?;
    }
    // Checks the addresses now, so that nobody types a password in vain.
    system.check(&plan)?;
    Ok((plan, left_out))
}

/// Returns the addresses. Fails if a comma in a password seems to have split one, because the parts of that password
/// would not be masked.
fn endpoints(args: &RecordArgs) -> Result<Vec<String>, Failure> {
    let mut after_url = args.endpoints.iter().skip_while(|address| !address.contains("://"));
    if after_url.any(|address| address.contains('@') && !address.contains("://")) {
        return Err(usage("a password in --endpoints seems to contain a comma; write it as %2C"));
    }
    Ok(args.endpoints.clone())
}

fn usage(what: impl Into<String>) -> Failure {
    Failure::new(error::Kind::Usage, what)
}

/// Finds the element of `all` with this name. `of` returns the name of an element, and `what` is the noun for
/// such elements in the error.
fn find_named<T: Copy>(
    what: &str,
    name: &str,
    all: &[T],
    of: impl Fn(T) -> &'static str,
) -> Result<T, Failure> {
    let names: Vec<&str> = all.iter().map(|one| of(*one)).collect();
    let found = all.iter().copied().find(|one| of(*one) == name);
    found.ok_or_else(|| unknown(what, name, &names))
}

fn demonstration(system: &dyn System, name: &str) -> Result<&'static Demonstration, Failure> {
    let all: Vec<&'static Demonstration> = system.demonstrations().iter().collect();
    find_named(&format!("demonstration of {}", system.name()), name, &all, |demo| demo.name)
}

fn bug(system: &dyn System, name: &str) -> Result<&'static recorder::Bug, Failure> {
    let all: Vec<&'static recorder::Bug> = system.bugs().iter().collect();
    if all.is_empty() {
        return Err(usage(format!("{} has no seeded bugs", system.name())));
    }
    find_named(&format!("bug of {}", system.name()), name, &all, |bug| bug.name)
}

fn reads(
    system: &dyn System,
    name: Option<&str>,
    are_needed: bool,
) -> Result<&'static ReadMode, Failure> {
    let all: Vec<&'static ReadMode> = system.reads().iter().collect();
    match name {
        None => {
            Ok(all.iter().find(|mode| !are_needed || ***mode != ReadMode::FINAL).unwrap_or(&all[0]))
        }
        Some(name) => {
            find_named(&format!("way to read {}", system.name()), name, &all, |mode| mode.name)
        }
    }
}

fn counted_level(args: &RecordArgs) -> Option<workloads::Level> {
    workloads::Level::named(args.judging.level.as_deref()?)
}

fn object(
    system: &dyn System,
    args: &RecordArgs,
    demo: Option<&Demonstration>,
) -> Result<Object, Failure> {
    if args.tests.test.is_some() {
        // The option is about the history of the test.
        return Ok(system.objects()[0]);
    }
    let level = counted_level(args);
    let has_level = |object: &Object| {
        let levels =
            workloads::Object::named(object.name()).map_or(&[][..], workloads::Object::levels);
        level.is_none_or(|level| levels.contains(&level))
    };
    let Some(name) = args.object.as_deref() else {
        let mut usual =
            demo.and_then(|demo| demo.object).into_iter().chain(system.objects().iter().copied());
        return usual.find(has_level).ok_or_else(|| {
            let level = args.judging.level.as_deref().unwrap_or_default();
            usage(format!("no object of {} has the level {level}", system.name()))
        });
    };
    find_named(&format!("object of {}", system.name()), name, &object_names(system), |name| name)?;
    // Transactions use their keys as often as operations on the first object do.
    Ok(system
        .objects()
        .iter()
        .copied()
        .find(|object| object.name() == name)
        .unwrap_or(system.objects()[0]))
}

/// Returns the schedule of faults, and the kinds of faults from which it was made. The faults come from the
/// first of these sources that is given: a file, `--faults`, the demonstration or bug, the defaults of the
/// system.
fn schedule(
    system: &dyn System,
    args: &RecordArgs,
    pattern: Option<FaultPattern>,
    duration: Duration,
) -> Result<(Schedule, Vec<Fault>), Failure> {
    if let Some(path) = &args.schedule {
        return Ok((Schedule::read(path)?, Vec::new()));
    }
    let target = args.target.as_deref().map(str::parse::<Target>).transpose();
    let target = target.map_err(usage)?;
    let (mut schedule, kinds) = match pattern.filter(|_| args.faults.is_empty()) {
        Some(pattern) => {
            (pattern.schedule(duration), pattern.round.iter().map(|one| one.fault).collect())
        }
        None => {
            let (kinds, pace) = (fault_kinds(system, args)?, system.defaults().pace);
            (Schedule::generate(&kinds, target, pace, duration, args.seed), kinds)
        }
    };
    if let Some(fault) = network(args)? {
        schedule.add_lasting(fault, target, duration);
    }
    Ok((schedule, kinds))
}

fn fault_kinds(system: &dyn System, args: &RecordArgs) -> Result<Vec<Fault>, Failure> {
    if args.faults.is_empty() && args.network.is_none() {
        let is_ours = args.endpoints.is_empty() && !system.faults().is_empty();
        let commanded =
            if args.fault_command.is_some() { vec![Fault::Command] } else { Vec::new() };
        let mut usual = system.defaults().faults.to_vec();
        usual.retain(|fault| !fault.needs_clients() || args.tests.test.is_none());
        return Ok(if is_ours { usual } else { commanded });
    }
    let mut kinds = Vec::new();
    for name in args.faults.iter().filter(|name| *name != "none") {
        kinds.extend(kinds_named(name, &[])?);
    }
    Ok(kinds)
}

/// `other_names` has the further values of the option, for the error.
fn kinds_named(name: &str, other_names: &[&str]) -> Result<Vec<Fault>, Failure> {
    if name == ONE_WAY {
        return Ok(vec![Fault::Mute, Fault::Deaf]);
    }
    let found = Fault::all().find(|kind| kind.name() == name);
    let names: Vec<&str> = Fault::all().map(Fault::name).chain([ONE_WAY]).collect();
    Ok(vec![found.ok_or_else(|| unknown("fault", name, &[&names, other_names].concat()))?])
}

/// Fails if the plan has a fault or a target that the system does not support.
fn check_supported(system: &dyn System, plan: &Plan) -> Result<(), Failure> {
    for step in plan.schedule.faults() {
        check_fault(system, plan, step.fault)?;
        if step.target == Target::Voter && !system.is_embedded() {
            return Err(usage("the target `voter` is only for clusters that run in this process"));
        }
    }
    Ok(())
}

fn check_fault(system: &dyn System, plan: &Plan, fault: Fault) -> Result<(), Failure> {
    if fault == Fault::Command && plan.fault_command.is_none() {
        return Err(usage("a fault of the kind `command` needs a --fault-command"));
    }
    if fault.needs_clients() && plan.test.is_some() {
        return Err(usage(format!("the fault `{}` cannot be used with --test", fault.name())));
    }
    if (!plan.endpoints.is_empty() || system.faults().is_empty()) && fault != Fault::Command {
        let what = "a cluster that already runs can only have the faults of the kind `command`, \
                    which --fault-command causes";
        let own = "for a system of your own, --node-command lets the recorder start the nodes";
        return Err(if plan.endpoints.is_empty() { usage(what).hint(own) } else { usage(what) });
    }
    let is_offered = fault == Fault::Command && !system.is_embedded() || system.supports(fault);
    if !is_offered {
        let known = fault_names(system, plan.test.is_some());
        return Err(usage(format!(
            "{} does not support the fault `{}`, but only {}",
            system.name(),
            fault.name(),
            known.join(", ")
        )));
    }
    Ok(())
}
