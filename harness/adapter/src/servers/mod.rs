//! The servers behind an adapter as a pure function from a state and an event to a [`StepOutcome`]. The adapter is asked
//! only once for each pair, however often a search needs the result.

mod judge;
mod largest_field;
pub(crate) mod node;
mod sample;
mod second_look;
pub(crate) mod session;
mod sporadic;
mod ties;

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use base::line_process::Line;
use checker::fingerprint::{Fingerprint, fingerprint};
use rustc_hash::{FxHashMap, FxHashSet};

use self::judge::Judged;
pub use self::largest_field::LargestField;
use self::node::{Node, Origin, Status, Step, StepOutcome, print_of, print_with_threads};
use self::session::{Launcher, Session, Trouble, died};
use self::sporadic::Unjudged;
use self::ties::Ties;
use crate::adapter::answer::{Answer, exchange, malformed, own_failure, text_of};
use crate::adapter::declaration::Declaration;
use crate::adapter::input::{self, Input};
use crate::adapter::mistakes;
use crate::adapter::shown::Shown;
use crate::error::{Cause, Error};
use crate::json::Json;
use crate::threads::lock;

/// Number of steps after which live servers forget all that they were asked, so that memory stays bounded.
const MOST_LIVE_STEPS: usize = 4_096;

/// A cluster of a fixed size. Adapters are started when they are needed, one for each thread that asks.
pub(crate) struct Servers {
    pub(crate) launcher: Arc<Launcher>,
    pub(crate) count: usize,
    pub(crate) declaration: Declaration,
    /// See [`Servers::live`].
    pub(crate) is_live: bool,
    /// The first state of the first server, whose fields decide what is checked.
    first: OnceLock<Arc<Shown>>,
    /// Set if the answer to `crash` has no `dump`, so that it is not worth asking.
    hides_disk: AtomicBool,
    /// Whether a step that fails or hangs is a violation. After one hang, later ones then need not get the full time.
    pub(crate) reports_errors: bool,
    has_hung: AtomicBool,
    /// Set once an answer was not waited for. The search that needed it is then incomplete.
    pub(crate) has_given_up: AtomicBool,
    /// Number of new steps and verdicts for which a search may still ask, before it has to give up.
    pub(crate) questions_left: AtomicU64,
    idle: Mutex<Vec<Session>>,
    known: Mutex<Known>,
    ties: Mutex<Ties>,
    unjudged: Arc<Mutex<Unjudged>>,
    /// Held while a rare result is being replaced.
    replacing: Mutex<()>,
    judged: Arc<Mutex<Judged>>,
}

/// The states and steps that the adapter has answered so far.
#[derive(Default)]
struct Known {
    nodes: FxHashMap<Fingerprint, Node>,
    steps: FxHashMap<(Node, Input), StepOutcome>,
    /// Parsed pairs of `state` and `invariants`, which many states share.
    shown: FxHashMap<(Json, Json), Arc<Shown>>,
    /// Fingerprints of the sets of field names that were searched for mistakes.
    forms: FxHashSet<Fingerprint>,
}

/// Reason why an event has no outcome.
pub(crate) enum NoOutcome {
    Stopped,
    /// See [`Trouble::Stranded`].
    Stranded,
    Broken(Error),
}

impl From<Error> for NoOutcome {
    fn from(error: Error) -> NoOutcome {
        NoOutcome::Broken(error)
    }
}

impl NoOutcome {
    pub(crate) fn into_error(self) -> Error {
        match self {
            NoOutcome::Broken(error) => error,
            NoOutcome::Stranded => Error::adapter(
                "the servers are not deterministic: a step of the path has had a result that does not come again",
                "their threads have taken a rare order; run the command again",
            ).caused_by(Cause::NotDeterministic),
            NoOutcome::Stopped => Error::adapter(
                "the run was stopped before the adapter had answered",
                "--transcript FILE writes all questions and answers",
            ),
        }
    }
}

impl Servers {
    /// Starts an adapter, and reads its answer to `begin`.
    pub(crate) fn connect(launcher: &Arc<Launcher>, count: usize) -> Result<Servers, NoOutcome> {
        let (session, line) = Session::begin(launcher, count).map_err(|trouble| match trouble {
            Trouble::Broken(error) => NoOutcome::Broken(error),
            _ => NoOutcome::Stopped,
        })?;
        let question = input::begin(count);
        let answer = serde_json::from_str(text_of(&line, &question)?).unwrap_or_default();
        let declaration = Declaration::read(&answer);
        let declaration =
            declaration.map_err(|reason| malformed(&reason, &question, &line.text))?;
        lock(&launcher.remarks).extend(mistakes::in_declaration(&answer));
        let servers = Servers::new(Arc::clone(launcher), count, declaration);
        lock(&servers.idle).push(session);
        Ok(servers)
    }

    fn new(launcher: Arc<Launcher>, count: usize, declaration: Declaration) -> Servers {
        Servers {
            launcher,
            count,
            declaration,
            is_live: false,
            first: OnceLock::new(),
            hides_disk: AtomicBool::new(false),
            reports_errors: true,
            has_hung: AtomicBool::new(false),
            has_given_up: AtomicBool::new(false),
            questions_left: AtomicU64::new(u64::MAX),
            idle: Mutex::default(),
            known: Mutex::default(),
            ties: Mutex::default(),
            unjudged: Arc::default(),
            replacing: Mutex::default(),
            judged: Arc::default(),
        }
    }

    /// Returns a cluster of another size behind the same adapter.
    pub(crate) fn resized(&self, count: usize) -> Servers {
        let new = Servers::new(Arc::clone(&self.launcher), count, self.declaration.clone());
        Servers {
            first: self.first.clone(),
            reports_errors: self.reports_errors,
            is_live: self.is_live,
            judged: Arc::clone(&self.judged),
            ..new
        }
    }

    /// Returns a cluster in which a state is identified by the events that led to it, and dumps are not read. Each step
    /// of a run then goes on where the last one has left the server.
    pub(crate) fn live(&self) -> Servers {
        let declaration = Declaration { copies: false, ..self.declaration.clone() };
        let unjudged = Arc::clone(&self.unjudged);
        Servers { is_live: true, declaration, unjudged, ..self.resized(self.count) }
    }

    pub(crate) fn forget_steps(&self) {
        *lock(&self.known) = Known::default();
        *lock(&self.ties) = Ties::default();
    }

    /// Ends the adapters that are running, and forgets their answers.
    pub(crate) fn close(&self) {
        self.forget_steps();
        *lock(&self.judged) = Judged::default();
        lock(&self.idle).clear();
    }

    /// Returns the numbers of the states of single servers, and of the steps that the adapter was asked for.
    pub(crate) fn sizes(&self) -> (usize, usize) {
        let known = lock(&self.known);
        (known.nodes.len(), known.steps.len())
    }

    /// Returns the steps that the adapter was asked for.
    pub(crate) fn steps(&self) -> Vec<Step> {
        let step = |((from, input), outcome): (&(Node, Input), &StepOutcome)| Step {
            from: from.clone(),
            input: input.clone(),
            outcome: outcome.clone(),
        };
        lock(&self.known).steps.iter().map(step).collect()
    }

    /// Says why no dump of these servers can be complete, if that is known by now.
    pub(crate) fn hidden_state(&self) -> Option<String> {
        match self.declaration.has_threads {
            true => Some("they have threads or tasks, whose stacks cannot be read".to_owned()),
            false => lock(&self.launcher.hidden).clone(),
        }
    }

    pub(crate) fn has_synced(&self) -> bool {
        self.launcher.has_synced.load(Relaxed)
    }

    pub(crate) fn start(&self, server: usize) -> Result<StepOutcome, NoOutcome> {
        self.next(&Node::unstarted(server), &Input::Start)
    }

    /// Returns the result of an event at a server that is in the state `from`.
    pub(crate) fn next(&self, from: &Node, input: &Input) -> Result<StepOutcome, NoOutcome> {
        if let Some(outcome) = self.known_outcome(from, input) {
            return Ok(outcome);
        }
        // A healed run takes thousands of steps, and prompt answers never lead to a wait that could be stopped.
        if self.is_live && self.launcher.is_stopped.load(Relaxed) {
            self.has_given_up.store(true, Relaxed);
        }
        self.spend_question()?;
        if self.is_stranded(from) {
            return Err(NoOutcome::Stranded);
        }
        let outcome = self.ask(from, input).inspect_err(|reason| {
            self.has_given_up.fetch_or(matches!(reason, NoOutcome::Stopped), Relaxed);
        })?;
        if let Some(error) =
            outcome.node.error().filter(|error| mistakes::is_own_error(error, input.action()))
        {
            return Err(own_failure(error, &from.question(input)).into());
        }
        let mut known = lock(&self.known);
        if self.is_live && known.steps.len() >= MOST_LIVE_STEPS {
            known.steps.clear();
            if known.shown.len() >= MOST_LIVE_STEPS {
                known.shown.clear();
            }
        }
        Ok(known.steps.entry((from.clone(), input.clone())).or_insert(outcome).clone())
    }

    fn spend_question(&self) -> Result<(), NoOutcome> {
        if self.questions_left.fetch_sub(1, Relaxed) == 0 {
            self.has_given_up.store(true, Relaxed);
        }
        if self.has_given_up.load(Relaxed) { Err(NoOutcome::Stopped) } else { Ok(()) }
    }

    /// Returns the result of an event without asking the adapter.
    pub(crate) fn known_outcome(&self, from: &Node, input: &Input) -> Option<StepOutcome> {
        if input.is_crash() && (self.is_live || self.hides_disk.load(Relaxed)) {
            return Some(from.followed_by(input, Status::Down));
        }
        lock(&self.known).steps.get(&(from.clone(), input.clone())).cloned()
    }

    fn ask(&self, from: &Node, input: &Input) -> Result<StepOutcome, NoOutcome> {
        // After one hang, dozens may follow at the same depth. The one that is reported gets the full time again.
        let is_brief = self.reports_errors && self.has_hung.load(Relaxed);
        let brief = self.launcher.unusual_wait();
        let patience =
            if is_brief { brief.min(self.launcher.patience) } else { self.launcher.patience };
        let idle = self.idle_session().filter(|session| !session.retires_before(from));
        let is_suspect = idle.as_ref().is_some_and(|session| session.has_failed);
        let had_died = self.launcher.has_died.load(Relaxed);
        let result = match self.ask_in(idle, (from, input), patience) {
            Err(Trouble::Died { .. } | Trouble::Differs(..) | Trouble::Broken(_)) if is_suspect => {
                self.ask_in(None, (from, input), patience)
            }
            // Earlier answers may have died with the process, so each is now waited for.
            Err(trouble @ (Trouble::Differs(..) | Trouble::Broken(_)))
                if !had_died && self.launcher.has_died.load(Relaxed) =>
            {
                match self.ask_in(None, (from, input), patience) {
                    Ok(outcome) if outcome.node.error().is_none() => Err(trouble),
                    failed => failed,
                }
            }
            result => result,
        };
        let (how, hangs) = match result {
            Err(Trouble::Died { how, hangs }) => (how, hangs),
            other => return other.map_err(|trouble| self.explain(trouble, &from.way())),
        };
        if *input == Input::Start || input.is_crash() {
            return Err(died(&how, hangs, &from.question(input)).into());
        }
        if !(hangs && is_brief) {
            match self.ask_in(None, (from, input), patience) {
                Err(Trouble::Died { .. }) => {}
                Err(trouble) => return Err(self.explain(trouble, &from.way())),
                Ok(_) => {
                    let how = format!("failed: the adapter {how}");
                    return Err(sporadic::failure(&how, from, input).into());
                }
            }
        }
        self.has_hung.fetch_or(hangs, Relaxed);
        let error = if hangs { "the step hangs".to_owned() } else { format!("the adapter {how}") };
        Ok(from.followed_by(input, Status::Failed(error)))
    }

    /// Takes an adapter that nobody uses. A thread keeps to its own if the servers are live, because they are in its run.
    fn idle_session(&self) -> Option<Session> {
        let mut idle = lock(&self.idle);
        let index = idle.iter().rposition(|session| !self.is_live || session.is_own_or_orphan())?;
        Some(idle.remove(index).adopted())
    }

    /// Asks in this session, or else in a new one.
    fn ask_in(
        &self,
        mut session: Option<Session>,
        step: (&Node, &Input),
        patience: Duration,
    ) -> Result<StepOutcome, Trouble> {
        loop {
            let result = self.despite_ties(|| {
                let taken = self.ask_once(&mut session, step, patience)?;
                self.expect_usual_result(taken)
            });
            match result {
                Ok(taken) => {
                    session.iter_mut().for_each(|session| session.has_taken(&taken));
                    lock(&self.idle).extend(session);
                    return Ok(taken.outcome);
                }
                Err(trouble) => self.replace_rare_result(trouble, step.0, &mut session)?,
            }
        }
    }

    /// Asks in this session, or replaces it by a new one if an earlier attempt has damaged it.
    fn ask_once(
        &self,
        session: &mut Option<Session>,
        (from, input): (&Node, &Input),
        patience: Duration,
    ) -> Result<Step, Trouble> {
        let usable = session.take().filter(Session::is_usable);
        let session = session.insert(usable.map_or_else(|| self.new_session(), Ok)?);
        let line = session.ask((from, input), &self.declaration, patience)?;
        let answer = session.read(&line, &|| from.question(input), &self.declaration)?;
        let outcome = self.outcome((from, input), answer, &line)?;
        Ok(Step { from: from.clone(), input: input.clone(), outcome })
    }

    fn new_session(&self) -> Result<Session, Trouble> {
        let (mut session, _) = Session::begin(&self.launcher, self.count)?;
        session.reads_dumps = !self.is_live;
        Ok(session)
    }

    /// Turns a new answer into an outcome, whose state may be known already.
    fn outcome(
        &self,
        (from, input): (&Node, &Input),
        answer: Answer,
        line: &Line,
    ) -> Result<StepOutcome, Error> {
        let question = || from.question(input);

        match (&answer.error, input) {
            (Some(_), Input::Start | Input::Crash | Input::CrashWithin { .. }) => {
                return Err(Error::adapter(
                    format!(
                        "the adapter cannot {} a server{}",
                        input.kind(),
                        exchange(&question(), &line.text)
                    ),
                    "`start` replaces a server by a new one with an empty disk, and `crash` may be answered with {}",
                ).caused_by((*input == Input::Start).then_some(Cause::NoStart)));
            }
            (Some(error), _) => {
                return Ok(from.followed_by(input, Status::Failed(error.clone())));
            }
            (None, _) if input.is_crash() && answer.dump.text() == "null" => {
                // A disk that is `null` only while it is empty says nothing about the other disks.
                self.hides_disk
                    .fetch_or(!line.text.windows(6).any(|bytes| bytes == b"\"dump\""), Relaxed);
                return Ok(from.followed_by(input, Status::Down));
            }
            (None, _) => {}
        }
        let wrong = |reason: String| malformed(&reason, &question(), &line.text);
        let calls = from.calls.after(input, &answer.effects).map_err(wrong)?;
        let print = if self.has_ties() {
            print_with_threads(from, input, &answer)
        } else if self.is_live {
            fingerprint(&(from.print, input))
        } else {
            print_of(from.server, input, &answer, &calls)
        };
        let (shown, effects) = if input.is_crash() {
            Default::default()
        } else {
            let shown = self.shown(&answer, &from.shown).map_err(wrong)?;
            self.look_for_mistakes(from, (&answer, &shown), line).map_err(wrong)?;
            (shown, Arc::clone(&answer.effects))
        };
        if !effects.syncs.is_empty() {
            self.launcher.has_synced.store(true, Relaxed);
        }
        if !effects.started.is_empty() {
            self.launcher.has_timed.store(true, Relaxed);
        }
        let new = || {
            let (from, input, line) = (from.clone(), input.clone(), fingerprint(&line.text));
            let origin = Origin { from, input, effects: Arc::clone(&effects), line };
            Node::answered(origin, print, shown, (answer, calls))
        };
        let node = match self.is_live {
            true => new(),
            false => lock(&self.known).nodes.entry(print).or_insert_with(new).clone(),
        };
        Ok(StepOutcome { node, effects })
    }

    fn look_for_mistakes(
        &self,
        from: &Node,
        (answer, shown): (&Answer, &Shown),
        line: &Line,
    ) -> Result<(), String> {
        if !std::ptr::eq(&*from.shown, shown) && mistakes::hides_compaction(&from.shown, shown) {
            return Err(
                "`log` has lost its first entries, and no `snapshot_index` counts them".to_owned()
            );
        }
        let mut replies = answer.effects.sent.iter().filter(|sent| sent.to == self.count);
        if self.declaration.has_clients
            && replies.any(|sent| input::Reply::read(&sent.content).is_none())
        {
            let reason = concat!(
                r#"a message to `client` is neither {"ClientReply":{"command":N}} "#,
                r#"nor {"ClientReply":{"read":K,"value":N}}"#
            );
            return Err(reason.to_owned());
        }
        if answer.effects.has_undeclared_call {
            lock(&self.launcher.remarks).insert(mistakes::UNDECLARED_CALL.to_owned());
        }
        let form = fingerprint(&(
            answer.unknown_print,
            shown.state.as_object().map(|fields| fields.len()),
        ));
        if !lock(&self.known).forms.contains(&form) {
            let remarks =
                mistakes::in_answer(&serde_json::from_slice(&line.text).unwrap_or_default())?;
            lock(&self.launcher.remarks).extend(remarks);
            lock(&self.known).forms.insert(form);
        }
        Ok(())
    }

    fn shown(&self, answer: &Answer, before: &Shown) -> Result<Arc<Shown>, String> {
        let key = (answer.state.clone(), answer.invariants.clone());
        if let Some(known) = lock(&self.known).shown.get(&key) {
            return Ok(Arc::clone(known));
        }
        let shown = Arc::new(Shown::read(
            answer.state.value(),
            &answer.invariants.value(),
            self.count,
            before,
        )?);
        if let Some(reason) = shown.mismatch(self.first.get_or_init(|| Arc::clone(&shown))) {
            return Err(reason);
        }
        if !self.declaration.is_at_most_once && shown.repeated_command().is_some() {
            self.launcher
                .note("a command was applied twice; with `at_most_once`, that is a violation");
        }
        lock(&self.known).shown.insert(key, Arc::clone(&shown));
        Ok(shown)
    }
}
