//! Draws the runs of a search. Each has only a few features, because features tend to suppress each other's bugs.

use fastrand::Rng;
use supervisor::Liberty;

use super::drawing_faults::{Episodes, can_hit, in_turns_of_families};
use super::liberties;
use super::outside::SeededRun;
use super::recipe::Recipe;
use super::test_suite::TestSuite;
use crate::own_test::{AwaitsSetup, Test};
use crate::streams;
use crate::workload::{pick, stream};
use crate::{Error, Fault, Guarantees, ReadMode, Sessions, System, Target, Variation, Watcher};

/// One in so many runs lets a node fall far behind, which takes several times as long as another run.
const BACKLOG_PERIOD: u64 = 32;

/// Writes that such a run plans for each thousand that the node has to miss. Only about half of them happen during the
/// partition and at the other nodes, and the rest is a margin.
const WRITES_FOR_BACKLOG: u32 = 2400;

/// Clients of such a run. Each waits for its answer, so a high rate needs many.
const CLIENTS_FOR_BACKLOG: usize = 36;

/// The kinds of faults of the first run. Tests without a supervisor cannot cause them, so few servers have met them.
const FIRST_KINDS: [Fault; 2] = [Fault::PowerLoss, Fault::Clock];

/// So many faults of any length fit into a run of 20 seconds.
const KINDS_OF_A_FIRST_RUN: usize = 4;

/// Runs get a usual length for so many system calls that their cluster makes to start. That is about a second of work:
/// three servers in Python make 4,000, one MongoDB 12,000, and three of ZooKeeper 17,000.
const CALLS_OF_A_RUN: u64 = 8_000;

/// Runs get at most so many times as long, because few runs would try few kinds of faults and liberties.
const MOST_STRETCH: u64 = 4;

/// What the first run of a search shows about the others.
pub struct Lesson {
    stretch: u64,
    length_ms: Option<u64>,
    awaits_setup: AwaitsSetup,
}

/// A part of a recipe that a search can draw.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[allow(missing_docs, reason = "the options of `record` have these names")]
pub enum Parameter {
    Nodes,
    Seconds,
    Rate,
    Clients,
    Object,
    Sessions,
    Timeout,
    Watchers,
    Settings,
    Schedule,
}

/// The runs from which a search draws.
#[derive(Clone)]
pub struct SearchSpace<'a> {
    system: &'a dyn System,
    guarantees: Guarantees,
    base: Recipe,
    /// The parts that stay as the first recipe has them.
    pub fixed: Vec<Parameter>,
    /// The kinds of faults. At first, those that the system promises to survive.
    pub faults: Vec<Fault>,
    /// The kinds of faults that never hit a majority of the nodes at once.
    pub only_on_minority: Vec<Fault>,
    /// The liberties that no run has.
    pub excluded: Vec<Liberty>,
    /// The target of all faults, if the user has chosen one.
    pub target: Option<Target>,
    /// The user's tests, which take the place of the clients.
    tests: Option<TestSuite>,
    /// The factor by which runs are longer than usual, because the cluster is slow to start.
    pub stretch: u64,
}

impl<'a> SearchSpace<'a> {
    /// Returns the variants of a recipe.
    #[must_use]
    pub fn new(system: &'a dyn System, base: Recipe, tests: Option<TestSuite>) -> SearchSpace<'a> {
        let guarantees =
            if base.node_command.is_some() { Guarantees::UNKNOWN } else { system.guarantees() };
        let is_promised = |fault: &Fault| match fault {
            Fault::Command => base.fault_commands[0].is_some(),
            Fault::Wipe | Fault::Corrupt | Fault::DiskError => false,
            _ if fault.needs_clients() && tests.is_some() => false,
            _ => system.supports(*fault) && !guarantees.excepted.contains(fault),
        };
        let faults = Fault::all().filter(is_promised).collect();
        SearchSpace {
            system,
            guarantees,
            base,
            fixed: Vec::new(),
            faults,
            only_on_minority: Vec::new(),
            excluded: Vec::new(),
            target: None,
            tests,
            stretch: 1,
        }
    }

    /// Fails if a command that any run can draw seems to contain a secret, which a replay would have to save.
    ///
    /// # Errors
    /// One does, or the recipe is impossible.
    pub fn refuse_secrets(&self) -> Result<(), Error> {
        let test = self.tests.as_ref().map(|tests| Test {
            parallel: tests.commands().cloned().collect(),
            model: tests.model.clone(),
            ..Test::default()
        });
        Recipe { test, ..self.base.clone() }.refuse_secrets(self.system)
    }

    /// Returns the user's tests. With them, the first run has no faults, and no other can be drawn before its lesson.
    #[must_use]
    pub fn tests(&self) -> Option<&TestSuite> {
        self.tests.as_ref()
    }

    /// Returns what the first run shows, if that changes the other runs.
    #[must_use]
    pub fn lesson_of(&self, first: &SeededRun) -> Option<Lesson> {
        // The runs of the built-in systems are fitted to them already.
        let may_stretch = self.guarantees.nodes.is_empty()
            && self.is_free(Parameter::Seconds)
            && self.is_free(Parameter::Schedule)
            && first.recipe.test.as_ref().is_none_or(|test| test.fills_the_run());
        let stretch = if may_stretch { first.calls_of_start / CALLS_OF_A_RUN } else { 1 };
        let end_ns = first.test.as_ref().and_then(|test| test.single_end_ns);
        let setup_ns = first.setup_ns.unwrap_or(0).max(0).cast_unsigned();
        (stretch > 1 || self.tests.is_some()).then_some(Lesson {
            stretch: stretch.clamp(1, MOST_STRETCH),
            length_ms: end_ns.map(|end| end.saturating_sub(setup_ns) / 1_000_000),
            awaits_setup: match first.setup_ns {
                None => AwaitsSetup::Never,
                Some(..0) => AwaitsSetup::BeforeTest,
                Some(_) => AwaitsSetup::BeforeFaults,
            },
        })
    }

    /// Fits all further runs to the first.
    pub fn learn(&mut self, lesson: Lesson) {
        self.stretch = lesson.stretch;
        if let Some(tests) = &mut self.tests {
            (tests.length_ms, tests.awaits_setup) = (lesson.length_ms, lesson.awaits_setup);
        }
    }

    /// Whether clients read during faults, and not only at the end.
    #[must_use]
    pub fn has_reads(&self) -> bool {
        self.base.reads != ReadMode::FINAL.name
    }

    fn is_free(&self, choice: Parameter) -> bool {
        !self.fixed.contains(&choice)
    }

    /// Returns the run with this number.
    #[must_use]
    pub fn draw(&self, number: u64) -> Recipe {
        let mut recipe = self.base.with_other_seed(number);
        recipe.liberties = liberties::draw(number, recipe.seed);
        recipe.liberties.retain(|liberty| !self.excluded.contains(liberty));
        let random = &mut stream(recipe.seed, streams::RECIPE);
        let is_without_faults = self.tests.is_some() && number == 0;
        let with_faults = number.saturating_sub(self.tests.is_some().into());
        let dealt = self.first_runs().into_iter().nth(with_faults as usize);
        let is_backlog = number % BACKLOG_PERIOD == BACKLOG_PERIOD / 2 && self.allows_backlog();
        let mut scale = 1;
        if !is_backlog {
            if self.is_free(Parameter::Seconds)
                && self.is_free(Parameter::Schedule)
                && dealt.is_none()
                && !is_without_faults
            {
                scale = pick(random, self.guarantees.time_scales);
            }
            recipe.duration_ms *= scale.max(self.stretch) as u32;
            self.draw_nodes(&mut recipe, dealt.as_deref().unwrap_or_default(), random);
        }
        let for_test = &mut stream(recipe.seed, streams::TEST);
        match &self.tests {
            Some(tests) => {
                let free = [Parameter::Clients, Parameter::Seconds].map(|one| self.is_free(one));
                recipe.draw_test(tests, is_without_faults, free, for_test);
            }
            None => self.draw_clients(&mut recipe, scale as u32, random),
        }
        self.draw_settings(&mut recipe, is_backlog, random);
        let reads_in_ten = match self.has_reads() && !is_backlog {
            true => pick(random, &[2, 5, 5]),
            false => 0,
        };
        recipe.variation = Some(Variation { reads_in_ten, reseeds: Vec::new() });
        let episodes = Episodes::new(&recipe, self.target, &self.only_on_minority, scale);
        if is_without_faults {
            return recipe.without_any_fault();
        } else if is_backlog {
            recipe.schedule = episodes.long_partition();
            self.fill_backlog(&mut recipe);
        } else if let Some(kinds) = dealt {
            recipe.schedule = episodes.of_each(&kinds);
        } else if self.is_free(Parameter::Schedule) {
            recipe.schedule = episodes.of_some(&self.faults);
        }
        if let Some(tests) = self.tests.as_ref().filter(|_| self.is_free(Parameter::Schedule)) {
            recipe.aim_at_short_test(tests, for_test);
        }
        recipe
    }

    /// Deals all kinds of faults to the first runs, so that even a short search has tried each. The very first run has
    /// those that servers most often fail to survive.
    fn first_runs(&self) -> Vec<Vec<Fault>> {
        if !self.is_free(Parameter::Schedule) || self.faults.len() < 2 {
            return Vec::new();
        }
        let sizes = match self.is_free(Parameter::Nodes) && !self.guarantees.nodes.is_empty() {
            true => self.guarantees.nodes,
            false => &[self.base.nodes][..],
        };
        let can_share_a_run = |kinds: &[Fault]| {
            sizes.iter().any(|nodes| kinds.iter().all(|kind| self.fits(*kind, *nodes)))
        };
        let mut kinds = in_turns_of_families(&self.faults);
        kinds.retain(|kind| can_share_a_run(&[*kind]));
        let first = Vec::from_iter(kinds.extract_if(.., |kind| FIRST_KINDS.contains(kind)));
        let mut runs: Vec<Vec<Fault>> = Vec::new();
        for kind in kinds {
            let has_room = |run: &&mut Vec<Fault>| {
                run.len() < KINDS_OF_A_FIRST_RUN && can_share_a_run(&[&run[..], &[kind]].concat())
            };
            match runs.iter_mut().find(has_room) {
                Some(run) => run.push(kind),
                None => runs.push(vec![kind]),
            }
        }
        [first].into_iter().chain(runs).filter(|run| !run.is_empty()).collect()
    }

    /// Whether a kind of fault can hit a cluster of this size.
    fn fits(&self, kind: Fault, nodes: usize) -> bool {
        can_hit(kind, nodes, self.target, &self.only_on_minority)
    }

    /// Returns another run with this number of nodes, if they are fewer, and a search could draw them.
    #[must_use]
    pub fn with_nodes(&self, recipe: &Recipe, nodes: usize, attempt: u64) -> Option<Recipe> {
        let is_possible = self.is_free(Parameter::Nodes)
            && nodes < recipe.nodes
            && self.guarantees.nodes.contains(&nodes);
        let faults =
            recipe.schedule.faults().iter().copied().filter(|step| self.fits(step.fault, nodes));
        is_possible.then(|| Recipe { nodes, ..recipe.with_faults(faults) }.reseeded(0, attempt))
    }

    fn allows_backlog(&self) -> bool {
        let needed =
            [Parameter::Schedule, Parameter::Rate, Parameter::Clients, Parameter::Sessions];
        needed.into_iter().all(|choice| self.is_free(choice))
            && self.faults.contains(&Fault::Partition)
            && self.base.nodes > 1
            && self.tests.is_none()
    }

    /// Lets the clients write so much that the node which is cut off needs a snapshot.
    fn fill_backlog(&self, recipe: &mut Recipe) {
        recipe.rate = (self.guarantees.backlog * WRITES_FOR_BACKLOG / recipe.duration_ms).max(1);
        (recipe.clients, recipe.sessions) = (CLIENTS_FOR_BACKLOG, Sessions::Pinned);
        if self.is_free(Parameter::Object) {
            (recipe.object, recipe.transactions) = (self.base.object, false);
        }
        if self.draws_watchers() {
            recipe.watchers = vec![Watcher::Steady];
        }
    }

    fn draws_watchers(&self) -> bool {
        self.is_free(Parameter::Watchers)
            && self.system.has_watches()
            && self.base.node_command.is_none()
    }

    /// Draws a size that all `dealt` kinds of faults fit.
    fn draw_nodes(&self, recipe: &mut Recipe, dealt: &[Fault], random: &mut Rng) {
        let fits = |nodes: &&usize| {
            let is_hit = !matches!(self.target, Some(Target::Node(node)) if node >= **nodes);
            let has_faults = self.faults.is_empty()
                || self.faults.iter().any(|fault| self.fits(*fault, **nodes));
            is_hit
                && dealt.iter().all(|fault| self.fits(*fault, **nodes))
                && has_faults
                && Recipe { nodes: **nodes, ..recipe.clone() }.plan(self.system).is_ok()
        };
        let sizes = Vec::from_iter(self.guarantees.nodes.iter().filter(fits));
        if let Some(nodes) = random.choice(sizes).filter(|_| self.is_free(Parameter::Nodes)) {
            recipe.nodes = *nodes;
        }
    }

    fn draw_clients(&self, recipe: &mut Recipe, scale: u32, random: &mut Rng) {
        if self.is_free(Parameter::Rate) {
            recipe.rate = pick(random, &[10, 20, 20, 40, 80_u32]).div_ceil(scale);
        }
        if self.is_free(Parameter::Clients) {
            recipe.clients = pick(random, &[3, 6, 9]).max(recipe.nodes);
        }
        if self.is_free(Parameter::Sessions) {
            let can_split = self.has_reads() && recipe.clients >= 3;
            recipe.sessions = pick(random, &Sessions::ALL[..2 + usize::from(can_split)]);
        }
        if self.is_free(Parameter::Timeout) && random.bool() {
            recipe.timeout_ms /= 4;
        }
        if self.is_free(Parameter::Object) && self.guarantees.has_all_objects {
            // Without reads, later writes would hide a lost one in a register.
            let least = usize::from(!self.has_reads());
            let objects = self.system.objects().iter().copied().filter(|one| one.has_many_keys());
            recipe.object = pick(random, &Vec::from_iter(objects)[least..]);
            if self.has_reads() && random.bool() {
                recipe.object = self.base.object;
                recipe.transactions =
                    self.system.transaction_keys().is_some() && random.u8(..4) == 0;
            }
        }
        if self.draws_watchers() {
            recipe.watchers =
                Vec::from_iter(Watcher::ALL.iter().copied().filter(|_| random.u8(..3) == 0));
        }
    }

    fn draw_settings(&self, recipe: &mut Recipe, takes_all: bool, random: &mut Rng) {
        for (name, values) in
            self.guarantees.settings.iter().filter(|_| self.is_free(Parameter::Settings))
        {
            let fixes =
                |own: &str| own == *name || self.guarantees.tied_settings.contains(&[name, own]);
            let is_set = self.base.settings.iter().any(|(own, _)| fixes(own));
            if (random.u8(..3) > 0 || takes_all) && !is_set {
                // The user's come last, and so also win under another spelling.
                recipe.settings.insert(0, (name.to_string(), pick(random, values).to_owned()));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::{Object, Plan, SYSTEMS};

    fn space(system: &dyn System) -> SearchSpace<'_> {
        let plan = Plan { rate: 7, clients: 2, ..system.default_plan() };
        SearchSpace::new(system, Recipe::new(system, &plan), None)
    }

    fn servers() -> impl Iterator<Item = &'static dyn System> {
        SYSTEMS.iter().copied().filter(|system| !system.is_embedded())
    }

    #[test]
    fn each_run_can_be_recorded_and_each_promised_fault_and_aim_is_drawn() {
        for system in servers() {
            let (space, mut kinds, mut aims) = (space(system), BTreeSet::new(), BTreeSet::new());
            for recipe in (0..2000).map(|number| space.draw(number)) {
                assert!(
                    recipe.plan(system).is_ok() && recipe.commands(system).is_empty(),
                    "{recipe:?}"
                );
                assert!(recipe.fault_count() > 0, "{recipe:?}");
                for step in recipe.schedule.faults() {
                    kinds.insert(step.fault.name());
                    aims.extend(step.aim.map(|aim| aim as u8));
                }
            }
            let sizes = space.guarantees.nodes;
            let possible =
                space.faults.iter().filter(|fault| sizes.iter().any(|nodes| fault.fits(*nodes)));
            assert_eq!(kinds, possible.map(|fault| fault.name()).collect());
            assert!(aims.len() == 5 && kinds.contains("power-loss") && !kinds.contains("wipe"));
        }
    }

    #[test]
    fn the_first_runs_have_every_kind_of_fault() {
        let program = crate::Program::new(vec!["client".into()], Some("node".to_owned()));
        for (system, runs) in servers().map(|system| (system, 6)).chain([(&program as _, 4)]) {
            for seed in 0..50 {
                let mut space = space(system);
                space.base.seed = seed;
                let kinds_of = |number| {
                    Vec::from_iter(
                        space.draw(number).schedule.faults().iter().map(|step| step.fault.name()),
                    )
                };
                assert!(BTreeSet::from_iter(kinds_of(0)).iter().eq(&["clock", "power-loss"]));
                let sizes =
                    if space.guarantees.nodes.is_empty() { &[3] } else { space.guarantees.nodes };
                let possible = space
                    .faults
                    .iter()
                    .filter(|fault| sizes.iter().any(|nodes| fault.fits(*nodes)));
                let drawn = BTreeSet::from_iter((0..runs).flat_map(kinds_of));
                assert_eq!(
                    drawn,
                    possible.map(|fault| fault.name()).collect(),
                    "{}",
                    system.name()
                );
            }
        }
    }

    #[test]
    fn a_fault_that_is_only_for_a_minority_hits_no_more_at_once() {
        for mut space in servers().map(space) {
            space.only_on_minority = vec![Fault::PowerLoss];
            for recipe in (0..500).map(|number| space.draw(number)) {
                let mut losses = recipe.schedule.faults().to_vec();
                losses.retain(|step| step.fault == Fault::PowerLoss);
                assert!(losses.iter().all(|step| step.target != Target::All && recipe.nodes > 2));
                assert!(losses.windows(2).all(|two| two[0].at_ms + two[0].for_ms < two[1].at_ms));
            }
        }
    }

    #[test]
    fn a_target_of_several_nodes_gets_only_faults_that_can_have_one() {
        for mut space in servers().map(space) {
            space.target = Some(Target::Minority);
            assert!((0..300).all(|number| space.draw(number).plan(space.system).is_ok()));
        }
    }

    #[test]
    fn no_election_timeout_is_drawn_beside_the_heartbeat_of_the_user() {
        let mut space = space(servers().find(|system| system.name() == "etcd").unwrap());
        let is_drawn = |space: &SearchSpace<'_>| {
            (0..9)
                .flat_map(|number| space.draw(number).settings)
                .any(|one| one.0 == "election-timeout")
        };
        assert!(is_drawn(&space));
        space.base.settings.push(("heartbeat-interval".to_owned(), "200".to_owned()));
        assert!(!is_drawn(&space));
    }

    #[test]
    fn what_the_user_sets_stays_fixed() {
        for mut space in servers().map(space) {
            let setting = (space.guarantees.settings[0].0.to_owned(), "77".to_owned());
            space.base.settings.push(setting.clone());
            space.fixed = vec![Parameter::Rate, Parameter::Clients, Parameter::Object];
            (space.faults, space.target) = (vec![Fault::PowerLoss], Some(Target::Node(2)));
            for recipe in (0..200).map(|number| space.draw(number)) {
                assert_eq!((recipe.rate, recipe.clients, recipe.object), (7, 2, Object::Register));
                assert!(recipe.plan(space.system).is_ok() && !recipe.transactions);
                assert!(recipe.settings.iter().filter(|one| one.0 == setting.0).eq([&setting]));
                for step in recipe.schedule.faults() {
                    assert_eq!((step.fault, step.target), (Fault::PowerLoss, Target::Node(2)));
                }
            }
        }
    }
}
