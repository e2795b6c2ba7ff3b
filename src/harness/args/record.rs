//! The arguments of `record`.

use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use clap::builder::NonEmptyStringValueParser;
use recorder::{Fault, Program, System};

use super::credentials::CredentialArgs;
use crate::shared::args::{OutputArg, ThreadsArg, parse_size};
use crate::shared::runtime::command_context::Systems;
use crate::traces::args::JudgingArgs;

/// Options of `validate` that only the files of other tools need.
const HIDDEN: [&str; 7] =
    ["input_format", "nil_read", "failed_cas", "put_returns", "op_numbers", "keys", "clock"];

/// The help text of `--time-limit`, which means more here than in `validate`.
const TIME_LIMIT: &str =
    "Stop a search after this time, or else the check [default: a minute for each check]";

/// The arguments of `record`.
// The options of `record`. A doc comment would replace the description of the command in `--help`.
#[derive(Clone, Debug, Args)]
#[command(mut_args(|arg| if HIDDEN.contains(&arg.get_id().as_str()) { arg.hide(true) } else { arg }))]
#[command(mut_arg("time_limit", |arg| arg.help(TIME_LIMIT)))]
pub(crate) struct RecordArgs {
    /// The system to record, one of those listed below
    #[arg(required_unless_present_any = ["demonstrations", "cost"])]
    pub(crate) system: Option<String>,
    /// Number of nodes of the cluster [default: 3]
    #[arg(long, value_name = "N")]
    pub(crate) nodes: Option<usize>,
    /// Length of the recording in seconds, which are virtual if the cluster runs in this process
    /// [default: 20]
    #[arg(long, value_name = "N")]
    pub(crate) seconds: Option<u64>,
    /// The kinds of faults, separated by commas: those listed below, one-way, command, or none. A mute node cannot
    /// send to other nodes, and a deaf one cannot receive from them. one-way stands for both kinds
    #[arg(long, value_name = "FAULTS", value_delimiter = ',')]
    pub(crate) faults: Vec<String>,
    /// A network of `check --network` that lasts for most of the recording, such as chained or S1-S2,S1-S3. S1 is the
    /// node of --target
    #[arg(long, value_name = "NETWORK", conflicts_with = "schedule")]
    pub(crate) network: Option<String>,
    /// Kinds of clients that watch the keys, separated by commas: steady, reconnecting, progress
    #[arg(long, value_name = "WATCHERS", value_delimiter = ',')]
    pub(crate) watch: Vec<String>,
    /// A setting for each node, by the name that the system gives it, such as pre-vote=true; can be repeated
    #[arg(long, value_name = "NAME=VALUE", conflicts_with = "endpoints")]
    pub(crate) set: Vec<String>,
    /// The nodes that faults hit: leader, follower, random, minority, all, or a single node such as n1
    #[arg(long, value_name = "TARGET")]
    pub(crate) target: Option<String>,
    /// Repeat the faults of this file, which an earlier recording wrote
    #[arg(long, value_name = "FILE", conflicts_with_all = ["faults", "target", "demo"])]
    pub(crate) schedule: Option<PathBuf>,
    /// How clients read; the modes of each system are listed below
    #[arg(long, value_name = "MODE")]
    pub(crate) reads: Option<String>,
    /// The object that clients use: register, set, queue, unique-ids, bank, transactions [default: register, or the
    /// object of --level]
    #[arg(long, value_name = "OBJECT")]
    pub(crate) object: Option<String>,
    /// The node that a client calls. pinned: always the same one. roaming: a random one for each operation.
    /// split: two of three clients only read, each always from the same node, and the others only write, to
    /// nodes without a fault [default: pinned]
    #[arg(long, value_name = "SESSIONS")]
    pub(crate) sessions: Option<String>,
    /// The directory for the recording, which must be empty or not exist [default: recording-SYSTEM-SEED, or
    /// search-SYSTEM-SEED]
    #[arg(long, value_name = "DIRECTORY")]
    pub(crate) out: Option<PathBuf>,
    /// Seed for everything that is random, such as the times of faults
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub(crate) seed: u64,
    /// Run nodes and clients one thread at a time, in virtual time, so that the seed repeats the whole run. Allows the
    /// faults disconnect, stall, clock, power-loss, corrupt and disk-error. Needs Linux on x86-64
    #[arg(long, conflicts_with_all = ["endpoints", "demonstrations", "cost", "CredentialArgs"])]
    pub(crate) deterministic: bool,
    /// Number of operations per second, of all clients together
    #[arg(long, value_name = "N")]
    pub(crate) rate: Option<u32>,
    /// Number of clients, or of the commands of a folder of tests that run at a time
    #[arg(long, value_name = "N")]
    pub(crate) clients: Option<usize>,
    /// Time that a client waits for an answer, for example 5s; after that, the outcome is unknown. With --test, the
    /// time in which it has to end once no fault hinders it
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration)]
    pub(crate) timeout: Option<Duration>,
    /// Switch on a seeded bug, which is a deliberate mistake in the system, with faults that reveal it
    #[arg(long, value_name = "BUG")]
    pub(crate) bug: Option<String>,
    /// Record one of the demonstrations listed below; other options replace its settings
    #[arg(long, value_name = "NAME", conflicts_with = "bug")]
    pub(crate) demo: Option<String>,
    /// Record a cluster that is already running, at these addresses, separated by commas: HOST:PORT, or a URL
    /// such as https://HOST:PORT. The only possible faults are those of --fault-command
    #[arg(long, value_name = "ADDRESSES", value_delimiter = ',')]
    pub(crate) endpoints: Vec<String>,
    /// Shell command that begins a fault of the kind `command`
    #[arg(long, value_name = "COMMAND")]
    pub(crate) fault_command: Option<String>,
    /// Shell command that ends a fault of the kind `command`
    #[arg(long, value_name = "COMMAND")]
    pub(crate) heal_command: Option<String>,
    /// Shell command that runs one node of your own server: for the system `command`, or for etcd or redis if it speaks
    /// their protocol
    #[arg(long, value_name = "COMMAND", conflicts_with = "endpoints")]
    pub(crate) node_command: Option<String>,
    /// A file with a line `name: command` for each node. Each node has that host name, and an address of its own
    #[arg(long, value_name = "FILE", conflicts_with_all = ["endpoints", "node_command", "nodes"])]
    pub(crate) procfile: Option<PathBuf>,
    /// Names in that file that no fault hits, such as a monitor, separated by commas. These may end with the exit code 0
    #[arg(long, value_name = "NAMES", value_delimiter = ',', requires = "procfile")]
    pub(crate) spare: Vec<String>,
    /// All names in that file, with the spared ones last.
    #[arg(skip)]
    pub(crate) hosts: Vec<String>,
    /// Shell command that makes one cluster of these nodes, once all of them listen
    #[arg(long, value_name = "COMMAND", conflicts_with = "endpoints")]
    pub(crate) join_command: Option<String>,
    /// Pass this environment variable to the commands of a deterministic run, and never save its value; can be repeated
    #[arg(long, value_name = "NAME")]
    pub(crate) env: Vec<String>,
    /// End a deterministic run once one of its logs has this size
    #[arg(long, value_name = "SIZE", value_parser = parse_size, default_value = "100MiB")]
    pub(crate) log_limit: u64,
    /// Let the nodes use this port and the following ones [default: any free ports]
    #[arg(long, value_name = "PORT")]
    pub(crate) base_port: Option<u16>,
    /// Keep the data of the nodes after the recording, and not only their logs
    #[arg(long)]
    pub(crate) keep_data: bool,
    /// Check the history afterwards, as `validate` does, and that no node has crashed
    #[arg(long)]
    pub(crate) validate: bool,
    /// Record and check each demonstration this many times, and print a table of the results. Without SYSTEM,
    /// this includes the demonstrations of all systems
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1000))]
    #[arg(conflicts_with = "CredentialArgs")]
    pub(crate) demonstrations: Option<u32>,
    /// Record nothing, but measure the resolution of the clock and the time that it takes to record an
    /// operation
    #[arg(long, conflicts_with_all = ["system", "demonstrations"])]
    pub(crate) cost: bool,
    #[command(flatten)]
    pub(crate) output: OutputArg,
    /// For the system `command`: the program that answers lines of JSON, with its arguments
    #[arg(last = true, value_name = "CLIENT")]
    pub(crate) client: Vec<OsString>,
    #[command(flatten)]
    pub(crate) credentials: CredentialArgs,
    #[command(flatten, next_help_heading = "Search")]
    pub(crate) search: ClusterSearchArgs,
    #[command(flatten, next_help_heading = "Search")]
    pub(crate) tests: TestArgs,
    #[command(flatten, next_help_heading = "With --validate or --search")]
    pub(crate) findings: FindingArgs,
    #[command(flatten, next_help_heading = "With --validate or --search")]
    pub(crate) judging: JudgingArgs,
}

/// The user's tests, which a search runs in place of the clients.
#[derive(Clone, Debug, Args)]
pub(crate) struct TestArgs {
    /// Shell command that runs under faults, in place of the clients, or a folder of commands such as
    /// parallel_driver_write. It gets QUORATE_ADDRESSES, and may leave a history in QUORATE_HISTORY
    #[arg(long, value_name = "COMMAND", requires = "search", value_parser = NonEmptyStringValueParser::new())]
    #[arg(conflicts_with_all = ["client", "rate", "reads", "sessions", "watch", "demo", "bug"])]
    pub(crate) test: Option<String>,
    /// Shell command that runs after the test, once the faults have healed
    #[arg(long, value_name = "COMMAND", requires = "test", value_parser = NonEmptyStringValueParser::new())]
    pub(crate) final_test: Option<String>,
    /// Shell command of a model of your own, by which the history of the test is checked
    #[arg(long, value_name = "COMMAND", requires = "test", value_parser = NonEmptyStringValueParser::new())]
    pub(crate) model: Option<String>,
}

/// What counts as a finding about nodes.
#[derive(Clone, Debug, Default, PartialEq, Args)]
pub(crate) struct FindingArgs {
    /// Count each line of a node's log that contains this text as a finding; can be repeated
    #[arg(long, value_name = "TEXT", value_parser = NonEmptyStringValueParser::new(), allow_hyphen_values = true)]
    pub(crate) alarm: Vec<String>,
    /// Pass over the findings with these names, separated by commas without spaces. `abort` and `alarm` stand for all of
    /// their kind. --validate never passes over a wrong history
    #[arg(long, value_name = "FINDINGS")]
    skip: Vec<String>,
}

impl FindingArgs {
    /// Returns the names of `--skip`. A comma before a space belongs to the message of an assertion.
    pub(crate) fn skipped(&self) -> Vec<String> {
        let mut names: Vec<String> = Vec::new();
        for part in self.skip.iter().flat_map(|list| list.split(',')) {
            match names.last_mut().filter(|_| part.starts_with(' ')) {
                Some(name) => *name += &format!(",{part}"),
                None => names.push(part.to_owned()),
            }
        }
        names
    }
}

/// The options of `record --search`.
#[derive(Clone, Debug, Args)]
#[command(mut_arg("threads", |arg| arg.requires("search").help("Runs at the same time [default: one per core]")))]
pub(crate) struct ClusterSearchArgs {
    /// Search for bugs: make many deterministic runs, check each, and shrink what fails. Each run draws its faults, and
    /// all else that no option sets
    #[arg(id = "search", long = "search")]
    #[arg(conflicts_with_all = ["endpoints", "demonstrations", "cost", "CredentialArgs", "witness"])]
    pub(crate) is_wanted: bool,
    /// Number of runs [default: 80, or as many as --time-limit allows]
    #[arg(long, value_name = "N", requires = "search", value_parser = clap::value_parser!(u64).range(1..))]
    pub(crate) runs: Option<u64>,
    /// Go on after a finding, and list each distinct one once
    #[arg(long, requires = "search")]
    pub(crate) keep_going: bool,
    /// Draw no faults of these kinds, separated by commas. With `:all`, as in power-loss:all, a kind still hits a
    /// minority of the nodes. Also takes the liberties of machines that findings name, such as zero-tail
    #[arg(long, value_name = "FAULTS", value_delimiter = ',', requires = "search")]
    pub(crate) without: Vec<String>,
    #[command(flatten)]
    pub(crate) threads: ThreadsArg,
}

impl RecordArgs {
    /// Returns a copy of these arguments for one of the recordings that `--demonstrations` makes.
    pub(crate) fn of_round(&self, system: &str, demo: Option<String>, seed: u64) -> RecordArgs {
        RecordArgs { system: Some(system.to_owned()), demo, seed, ..self.clone() }
    }
}

/// Returns the systems that a program can record: its own ones first, so that they can replace others of their name.
pub(crate) fn all_systems(own: Systems, program: &Program) -> Vec<&dyn System> {
    own.iter().chain(recorder::SYSTEMS).copied().chain([program as &dyn System]).collect()
}

/// Returns the values of `--object` for a system.
pub(crate) fn object_names(system: &dyn System) -> Vec<&'static str> {
    let transactions = system.transaction_keys().map(|_| recorder::TRANSACTIONS);
    system.objects().iter().map(|object| object.name()).chain(transactions).collect()
}

/// Returns the values of `--faults` for a system.
pub(crate) fn fault_names(system: &dyn System, has_test: bool) -> Vec<&'static str> {
    let is_possible =
        |fault: &Fault| system.supports(*fault) && !(has_test && fault.needs_clients());
    Fault::all().filter(is_possible).map(Fault::name).collect()
}

/// Lists the systems that can be recorded, with their options, for the end of the help text.
pub fn systems(own: Systems) -> String {
    let mut text = "Systems:\n".to_owned();
    for system in all_systems(own, &Program::new(Vec::new(), Some(String::new()))) {
        text += &format!("  {:10} {}\n", system.name(), system.summary());
        let names = |names: Vec<&str>| names.join(", ");
        let mut line = |what: &str, list: String| {
            if !list.is_empty() {
                text += &format!("             {what} {list}\n");
            }
        };
        line("--reads ", names(system.reads().iter().map(|mode| mode.name).collect()));
        line("--object", names(object_names(system)));
        line("--faults", names(fault_names(system, false)));
        line("--bug   ", names(system.bugs().iter().map(|bug| bug.name).collect()));
        line("--demo  ", names(system.demonstrations().iter().map(|demo| demo.name).collect()));
    }
    text.trim_end().to_owned()
}

/// Returns examples of arguments for the help text.
pub fn examples() -> Vec<String> {
    let embedded = recorder::SYSTEMS.iter().find(|system| system.is_embedded());
    let mut examples = Vec::new();
    if let Some(system) = embedded {
        examples.push(format!("{} --seconds 60 --seed 7 --out run --validate", system.name()));
    }
    examples.push("etcd --faults pause,kill,partition --reads linearizable --out run".to_owned());
    examples.push("etcd --deterministic --seed 7 --faults power-loss,stall --validate".to_owned());
    examples.push("etcd --search --keep-going".to_owned());
    examples.push("zookeeper --demo paused-leader --out run --validate".to_owned());
    examples.push(
        "etcd --endpoints https://etcd-1.example:2379 --cacert ca.pem --user tester".to_owned(),
    );
    examples.push("command --node-command ./my-server --validate -- ./my-client".to_owned());
    examples.push("command --search --node-command ./my-server --test ./my-test".to_owned());
    examples.push("--demonstrations 10".to_owned());
    examples
}
