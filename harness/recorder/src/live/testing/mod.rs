//! A run in which the user's test takes the place of the clients: the test under faults, the healing, and the final test.
//! Only the supervisor can make such a run.

mod commands;
mod drivers;

use std::sync::atomic::Ordering;
use std::thread::ScopedJoinHandle;
use std::time::{Duration, Instant};

use formats::directory::HISTORIES_OF_TEST;
use supervisor::Order;

use self::commands::{Commands, Killed, Stage};
use self::drivers::Drivers;
use super::fault_injection::{FaultInjector, FaultyNodes};
use super::recovery::LONG_RECOVERY;
use super::{Clock, Cluster, Server, Setup};
use crate::own_test::{AwaitsSetup, SETUP_COMPLETE};
use crate::{Error, Output, Plan, Test};

/// Time that a message of the test takes to a node. Computing takes no virtual time, so without it, a short test would
/// end before any fault, and a loop of ten seconds would make a million requests.
const LATENCY_MS: u64 = 10;

/// Time from when all nodes listen until the test, in which they can elect a leader.
const SETTLING_TIME: Duration = Duration::from_secs(3);

/// The same before a final test. After faults, nodes also have to catch up, and to notice dead connections.
const RECOVERY_TIME: Duration = Duration::from_secs(10);

/// Longest wait for the word that the system is ready. Not every user of an SDK sends it.
const SETUP_TIMEOUT: Duration = Duration::from_secs(60);

/// Runs the test and the schedule of faults, and writes the result to `run.json`.
pub(super) fn run(
    server: &dyn Server,
    (plan, test): (&Plan, &Test),
    output: &Output,
    cluster: &mut Cluster,
    setup: &Setup,
) -> Result<(), Error> {
    let commands = &Commands::new(output, &cluster.endpoints)?;
    let run = Run { test, output, commands };
    let listeners = Vec::from_iter((0..plan.nodes).filter(|node| run.listens(*node)));
    let is_prepared = run.prepare();
    let faulty_nodes = FaultyNodes::default();
    let drivers = Drivers { plan, test, commands, are_over: false.into(), turn: ().into() };
    std::thread::scope(|scope| {
        let threads = if is_prepared { drivers.spawn(scope) } else { Vec::new() };
        if test.awaits_setup == AwaitsSetup::BeforeFaults {
            run.await_setup(|| drivers.are_over.load(Ordering::Relaxed));
        }
        let clock = Clock::begin(output)?;
        let mut injector =
            FaultInjector::new(server, cluster, setup, plan, output, clock, &faulty_nodes);
        // What a test has written can still be lost after its end, which only a final test would see.
        injector.ends_early = test.last.is_empty().then_some(&drivers.are_over);
        if is_prepared {
            output.progress.set_status("running the test");
            injector.run();
            drivers.are_over.store(true, Ordering::Relaxed);
            run.finish(&mut injector, &threads, &listeners);
        }
        Ok::<(), Error>(())
    })?;
    cluster.end(output);
    // This succeeds only if no command has left a history.
    drop(std::fs::remove_dir(output.directory.join(HISTORIES_OF_TEST)));
    if !plan.keep_data {
        drop(std::fs::remove_dir_all(&commands.data));
    }
    output.description.tested(commands.result().clone()).write()
}

/// The steps of a run, apart from its faults.
struct Run<'a> {
    test: &'a Test,
    output: &'a Output,
    commands: &'a Commands<'a>,
}

impl Run<'_> {
    fn listens(&self, node: usize) -> bool {
        !self.output.environment.order(&Order::Listens { node }).is_empty()
    }

    /// Polls a condition for at most some time, and returns whether it has come true.
    fn wait(&self, patience: Duration, mut is_done: impl FnMut() -> bool) -> bool {
        let began = Instant::now();
        while !is_done() {
            if began.elapsed() >= patience || self.output.progress.is_stopped() {
                return false;
            }
            std::thread::sleep(self.output.environment.poll_interval(20));
        }
        true
    }

    fn await_setup(&self, gives_up: impl Fn() -> bool) {
        self.output.progress.set_status(format!("waiting for {SETUP_COMPLETE}"));
        let subjects = || self.output.environment.order(&Order::Subjects);
        self.wait(SETUP_TIMEOUT, || {
            subjects().lines().any(|one| one == SETUP_COMPLETE) || gives_up()
        });
    }

    /// Does all that comes before the faults. Returns whether the first command, if there is one, has passed.
    fn prepare(&self) -> bool {
        let Output { environment, progress, .. } = self.output;
        progress.set_status("letting the nodes settle");
        std::thread::sleep(SETTLING_TIME);
        if self.test.awaits_setup == AwaitsSetup::BeforeTest {
            self.await_setup(|| environment.order(&Order::Subjects).is_empty());
        }
        environment.order(&Order::Test { latency_ms: LATENCY_MS });
        progress.set_status("running the first command");
        self.test.first.iter().all(|command| self.run_alone(command, Stage::First))
    }

    fn run_alone(&self, command: &str, stage: Stage) -> bool {
        std::thread::scope(|scope| {
            let thread = [scope.spawn(|| self.commands.run(command, stage, 0))];
            self.await_threads(&thread, || false);
            thread.into_iter().all(|thread| thread.join().unwrap_or(false))
        })
    }

    /// Waits for the commands that some threads run. Kills them if they hang, or once they `are_excused`.
    fn await_threads<T>(
        &self,
        threads: &[ScopedJoinHandle<'_, T>],
        mut are_excused: impl FnMut() -> bool,
    ) {
        let have_ended = || threads.iter().all(ScopedJoinHandle::is_finished);
        let patience = Duration::from_millis(self.test.patience_ms);
        let why = match self.wait(patience, || have_ended() || are_excused()) {
            false if !self.output.progress.is_stopped() => Killed::Hangs(format!(
                "has not ended within {} s without a fault",
                patience.as_secs()
            )),
            _ => Killed::OnPurpose,
        };
        while !have_ended() {
            self.commands.kill(|_| true, &why);
            std::thread::sleep(self.output.environment.poll_interval(20));
        }
    }

    /// Does all that comes after the faults. A node that has ended by itself explains any failure, so then no test goes on.
    fn finish(
        &self,
        injector: &mut FaultInjector<'_>,
        threads: &[ScopedJoinHandle<'_, ()>],
        listeners: &[usize],
    ) {
        let progress = &self.output.progress;
        progress.set_status("running the test, without faults");
        if self.test.cuts_short {
            self.commands.kill(|stage| stage != Stage::Anytime, &Killed::OnPurpose);
        }
        self.await_threads(threads, || injector.has_lost_a_node());
        progress.set_status("letting the nodes recover");
        injector.await_right_clocks();
        let absent = || listeners.iter().copied().filter(|node| !self.listens(*node));
        let is_back = || injector.has_lost_a_node() || absent().next().is_none();
        if !self.wait(Duration::from_nanos(LONG_RECOVERY), is_back) {
            self.commands.result().out_of_service = absent().map(Plan::node_name).collect();
            return;
        }
        let rest = if self.test.last.is_empty() { SETTLING_TIME } else { RECOVERY_TIME };
        if !self.wait(rest, || injector.has_lost_a_node()) && !self.test.last.is_empty() {
            progress.set_status("running the final test");
            let has_passed = self.test.last.iter().all(|one| self.run_alone(one, Stage::Final));
            self.commands.result().has_passed_finally = has_passed;
            injector.notice_aborts();
        }
    }
}
