//! What decides a deterministic recording, in a form that can be saved and passed to another process.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use supervisor::Liberties;

use super::liberties;
use crate::credentials::command_line;
use crate::own_test::log_of_lane;
use crate::run_recording::is_secret;

use crate::workload::stream;
use crate::{Error, Object, Plan, Program, Schedule, Sessions, System, Test, Variation, Watcher};

/// Bound of drawn seeds. They are saved as numbers in JSON, of which many readers keep only 53 bits.
pub(super) const SEED_LIMIT: u64 = 1 << 48;

/// A value of `--env` with fewer bytes, such as `1` or `debug`, can be in a command by chance.
const SHORTEST_SECRET: usize = 6;

/// The variables by which programs are found. Others would let the terminal change a run, or be secret.
const INHERITED: [&str; 9] = [
    "CLASSPATH",
    "HOME",
    "JAVA_HOME",
    "LD_LIBRARY_PATH",
    "NODE_PATH",
    "PATH",
    "PYENV_VERSION",
    "PYTHONPATH",
    "VIRTUAL_ENV",
];

/// Without the last one, a run would leave compiled modules to the next.
const FIXED: [(&str, &str); 3] =
    [("LANG", "C.UTF-8"), ("TZ", "UTC"), ("PYTHONDONTWRITEBYTECODE", "1")];

/// Everything that decides a deterministic recording, beside its programs: a [`Plan`] in the form in which
/// `replay.json` stores it, with the client, the working directory and the environment.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Recipe {
    pub(super) system: String,
    pub(super) seed: u64,
    /// Number of nodes.
    pub nodes: usize,
    pub(super) duration_ms: u32,
    pub(super) rate: u32,
    pub(super) clients: usize,
    pub(super) reads: String,
    pub(super) object: Object,
    pub(super) sessions: Sessions,
    pub(super) timeout_ms: u32,
    pub(super) bug: Option<String>,
    pub(super) base_port: Option<u16>,
    pub(super) keep_data: bool,
    pub(super) transactions: bool,
    pub(super) watchers: Vec<Watcher>,
    pub(super) settings: Vec<(String, String)>,
    pub(super) node_command: Option<String>,
    /// The host name of each node and of each helper, if they come from a Procfile.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hosts: Vec<String>,
    /// The commands that run in place of the clients.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub test: Option<Test>,
    pub(super) join_command: Option<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) secret_variables: Vec<String>,
    #[serde(default)]
    pub(super) clients_move: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) may_lag: bool,
    /// The client of the system `command`, with arguments.
    pub client: Vec<String>,
    /// Size in bytes at which any log ends the run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub log_limit: Option<u64>,
    /// The commands that begin and that end a fault.
    pub(super) fault_commands: [Option<String>; 2],
    /// The directory in which all commands run.
    pub working_directory: PathBuf,
    pub(super) environment: BTreeMap<String, String>,
    /// Those that a replay has added. Unlike the others, they also reach built-in systems.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) variables: BTreeMap<String, String>,
    pub(super) schedule: Schedule,
    /// How harsh its disks and its network may be.
    #[serde(default = "liberties::unnamed")]
    pub liberties: Liberties,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) variation: Option<Variation>,
}

impl Recipe {
    /// Returns the recipe for a plan, in the present working directory and environment.
    #[must_use]
    pub fn new(system: &dyn System, plan: &Plan) -> Recipe {
        let milliseconds = |length: Duration| length.as_millis().try_into().unwrap_or(u32::MAX);
        let mut recipe = Recipe {
            system: system.name().to_owned(),
            seed: plan.seed,
            nodes: plan.nodes,
            duration_ms: milliseconds(plan.duration),
            rate: plan.rate,
            clients: plan.clients,
            reads: plan.reads.name.to_owned(),
            object: plan.object,
            sessions: plan.sessions,
            timeout_ms: milliseconds(plan.timeout),
            bug: plan.bug.map(str::to_owned),
            base_port: plan.base_port,
            keep_data: plan.keep_data,
            transactions: plan.transactions.is_some(),
            watchers: plan.watchers.clone(),
            settings: plan.settings.clone(),
            node_command: plan.node_command.clone(),
            hosts: plan.hosts.clone(),
            test: plan.test.clone(),
            join_command: plan.join_command.clone(),
            secret_variables: plan.secret_variables.clone(),
            clients_move: plan.clients_move,
            may_lag: plan.may_lag,
            client: Vec::new(),
            log_limit: None,
            fault_commands: [plan.fault_command.clone(), plan.heal_command.clone()],
            working_directory: PathBuf::new(),
            environment: BTreeMap::new(),
            variables: BTreeMap::new(),
            schedule: plan.schedule.clone(),
            liberties: liberties::of_file_system(plan.seed),
            variation: plan.variation.clone(),
        };
        recipe.move_here();
        recipe
    }

    /// Describes the nodes and the clients in a line.
    #[must_use]
    pub fn summary(&self) -> String {
        let Recipe { nodes, clients, rate, .. } = self;
        let object = if self.transactions { crate::TRANSACTIONS } else { self.object.name() };
        let (seconds, sessions) = (f64::from(self.duration_ms) / 1000.0, self.sessions.name());
        let mut text = match &self.test {
            None => format!(
                "nodes {nodes}, seconds {seconds:.1}, clients {clients}, rate {rate}, sessions {sessions}, object {object}"
            ),
            Some(test) if test.fills_the_run() => {
                format!("nodes {nodes}, seconds {seconds:.1}, commands at a time {clients}")
            }
            Some(_) => format!("nodes {nodes}"),
        };
        text.extend(self.watchers.iter().map(|watcher| format!(", watch {}", watcher.name())));
        text.extend(self.settings.iter().map(|(name, value)| format!(", {name}={value}")));
        text.extend(self.variables.iter().map(|(name, value)| format!(", ${name}={value}")));
        text
    }

    /// Takes the working directory and the environment of this process.
    pub(super) fn move_here(&mut self) {
        let inherited =
            INHERITED.iter().filter_map(|name| Some((*name, std::env::var(name).ok()?)));
        let all = inherited.chain(FIXED.map(|(name, value)| (name, value.to_owned())));
        self.environment = all.map(|(name, value)| (name.to_owned(), value)).collect();
        self.working_directory = std::env::current_dir().unwrap_or_else(|_| "/".into());
    }

    /// Returns the number of nodes and helpers.
    #[must_use]
    pub fn processes(&self) -> usize {
        self.nodes.max(self.hosts.len())
    }

    /// Returns the paths of the logs within the recording.
    pub fn logs(&self) -> impl Iterator<Item = String> + use<> {
        let of_nodes = (0..self.processes()).map(|node| format!("{}/log", Plan::node_name(node)));
        let lanes = if self.test.is_some() { self.clients + 1 } else { 0 };
        let of_commands = ["clients.log", "commands.log"].map(str::to_owned).into_iter();
        of_commands.chain(of_nodes).chain((0..lanes).map(log_of_lane))
    }

    pub(super) fn program(&self) -> Program {
        Program::new(self.client.iter().map(Into::into).collect(), self.node_command.clone())
    }

    pub(super) fn system<'a>(
        &self,
        own: &[&'a dyn System],
        program: &'a Program,
    ) -> Result<&'a dyn System, Error> {
        let mut all = own.iter().chain(crate::SYSTEMS).copied().chain([program as &dyn System]);
        all.find(|system| system.name() == self.system)
            .ok_or_else(|| unknown("system", &self.system))
    }

    /// Returns the plan, if it can be recorded deterministically.
    pub(super) fn plan(&self, system: &dyn System) -> Result<Plan, Error> {
        let reads = system.reads().iter().find(|mode| mode.name == self.reads);
        let bug = |name| {
            system.bugs().iter().find(|bug| bug.name == name).ok_or_else(|| unknown("bug", name))
        };
        let plan = Plan {
            nodes: self.nodes,
            duration: Duration::from_millis(self.duration_ms.into()),
            seed: self.seed,
            rate: self.rate,
            clients: self.clients,
            reads: reads.ok_or_else(|| unknown("way to read", &self.reads))?,
            object: self.object,
            sessions: self.sessions,
            timeout: Duration::from_millis(self.timeout_ms.into()),
            schedule: self.schedule.clone(),
            bug: self.bug.as_deref().map(bug).transpose()?.map(|bug| bug.name),

            fault_command: self.fault_commands[0].clone(),
            heal_command: self.fault_commands[1].clone(),
            base_port: self.base_port,
            keep_data: self.keep_data,
            transactions: system.transaction_keys().filter(|_| self.transactions),
            watchers: self.watchers.clone(),
            settings: self.settings.clone(),
            node_command: self.node_command.clone(),
            hosts: self.hosts.clone(),
            test: self.test.clone(),
            join_command: self.join_command.clone(),
            secret_variables: self.secret_variables.clone(),
            variation: self.variation.clone(),
            clients_move: self.clients_move,
            may_lag: self.may_lag,
            ..system.default_plan()
        };
        let refusal = if system.is_embedded() {
            "this system runs inside the program, and repeats by --seed without --deterministic or --search"
        } else if system.faults().is_empty() {
            "a deterministic recording must start its nodes; give --node-command"
        } else {
            return plan.check().and_then(|()| system.check(&plan)).map(|()| plan);
        };
        Err(Error::Plan(refusal.to_owned()))
    }

    /// Fails if a command or a setting seems to contain a secret, which a replay would have to save.
    ///
    /// # Errors
    /// It does, or the recipe is impossible.
    pub fn refuse_secrets(&self, system: &dyn System) -> Result<(), Error> {
        let mut passwords = self.plan(system)?.passwords(&command_line());
        let values = self.secret_variables.iter().flat_map(std::env::var);
        values
            .filter(|value| value.len() >= SHORTEST_SECRET)
            .for_each(|value| passwords.add(&value));
        let commands = self.commands(system);
        let in_command = commands.iter().find(|command| passwords.masked(command) != **command);
        let place = match in_command.and_then(|command| command.split(' ').next()) {
            _ if self.settings.iter().any(|(name, _)| is_secret(name)) => "--set",
            _ if self.variables.keys().any(|name| is_secret(name)) => "--var",
            Some("--") => "the client's command",
            Some(option) => option,
            None => return Ok(()),
        };
        Err(Error::Plan(format!(
            "{place} seems to contain a secret, and a deterministic recording saves its commands and settings; put the \
             secret into a variable, pass that with `--env NAME`, and write \"$NAME\" in a command"
        )))
    }

    /// Returns the same faults in another run.
    #[must_use]
    pub fn with_other_seed(&self, number: u64) -> Recipe {
        let mut recipe =
            Recipe { seed: stream(self.seed, number + 1).u64(..SEED_LIMIT), ..self.clone() };
        recipe.variation.iter_mut().for_each(|variation| variation.reseeds.clear());
        recipe
    }

    /// Whether this is a run of a search, which waits long for the cluster to recover.
    #[must_use]
    pub fn is_of_search(&self) -> bool {
        self.variation.is_some()
    }

    /// Returns what can make this recipe run any code, as options. A setting can load a module.
    pub(super) fn commands(&self, system: &dyn System) -> Vec<String> {
        let [fault, heal] = &self.fault_commands;
        let client = (!self.client.is_empty()).then(|| self.client.join(" "));
        let options = [
            ("--node-command", &self.node_command),
            ("--join-command", &self.join_command),
            ("--fault-command", fault),
            ("--heal-command", heal),
            ("--", &client),
        ];
        let commands =
            options.iter().filter_map(|(name, value)| Some(format!("{name} {}", value.as_ref()?)));
        let is_foreign = |(name, value): &&(String, String)| {
            let mut drawn = system.guarantees().settings.iter();
            !drawn.any(|(known, values)| known == name && values.contains(&value.as_str()))
                && !system
                    .demonstrations()
                    .iter()
                    .any(|demo| demo.settings.contains(&(name, value)))
        };
        let settings = self.settings.iter().filter(is_foreign);
        let settings = settings.map(|(name, value)| format!("--set {name}={value}"));
        let variables = self.secret_variables.iter().map(|name| format!("--env {name}"));
        let added = self.variables.iter().map(|(name, value)| format!("--var {name}={value}"));
        let tests = self.test.iter().flat_map(|test| {
            let model = test.model.iter().map(|command| format!("--model {command}"));
            test.commands().map(|command| format!("--test {command}")).chain(model)
        });
        settings.chain(variables).chain(added).chain(commands).chain(tests).collect()
    }
}

fn unknown(what: &str, name: &str) -> Error {
    Error::Plan(format!("this program has no {what} `{name}`"))
}
