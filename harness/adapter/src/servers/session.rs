//! One running adapter: asks it questions, and leads its servers to states that are known.

use std::collections::BTreeSet;
use std::io::Write;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::time::{Duration, Instant};

use base::line_process::{Line, excerpt};
use checker::fingerprint::{Fingerprint, fingerprint};
use checker::search::stepping::with_limits;
use checker::{Limits, Watch};
use rustc_hash::FxHashMap;
use serde_json::Value;

use super::node::{Node, Status, Step};
use crate::adapter::answer::{self, Answer, malformed, text_of};
use crate::adapter::declaration::Declaration;
use crate::adapter::input::{self, Input};
use crate::adapter::open_calls::OpenCalls;
use crate::client::{Connection, FLUSH_HINT, Fault, Launch, ONE_LINE_HINT, first_line};
use crate::error::{Cause, Error};
use crate::json::Parser;
use crate::threads::{lock, polling};

/// Number of copies that an adapter has to keep at most. A later copy replaces an earlier one with the same number.
const MOST_COPIES: u128 = 1 << 16;

/// Number of different remarks that a report has at most.
const MOST_NOTES: usize = 8;

thread_local! {
    /// Lives as long as its thread.
    static THREAD: Arc<()> = Arc::new(());
}

/// What all sessions with one adapter share.
pub(crate) struct Launcher {
    pub(crate) launch: Launch,
    /// Time for each answer.
    pub(crate) patience: Duration,
    pub(crate) transcript: Option<Mutex<Box<dyn Write + Send>>>,
    /// Set while nobody wants to wait for answers any more.
    pub(crate) is_stopped: AtomicBool,
    /// Set once a process has died. Later ones would only repeat its last words, and get one question at a time, so
    /// that no answer is on its way when they die.
    pub(crate) has_died: AtomicBool,
    /// Longest time that an answer to an event has taken, in microseconds.
    pub(crate) slowest: AtomicU64,
    /// Set if the wait for an answer was stopped after far more time than any other answer has taken.
    pub(crate) may_hang: AtomicBool,
    pub(crate) requests: Arc<AtomicU64>,
    /// Set once an answer has had a sync, and a timer with a duration.
    pub(crate) has_synced: AtomicBool,
    pub(crate) has_timed: AtomicBool,
    /// Sentences about fields that look misplaced or misspelt.
    pub(crate) remarks: Mutex<BTreeSet<String>>,
    /// The adapter's own remarks, and others on how its servers have run.
    pub(crate) notes: Mutex<BTreeSet<String>>,
    /// The last reason that the adapter has given why its dumps are not complete.
    pub(crate) hidden: Mutex<Option<String>>,
    /// The first reason that it has given why a step may have other results.
    pub(crate) unexplored: OnceLock<String>,
    /// The first failure of a run with threads, for the case that its path cannot be executed again.
    pub(crate) first_failure: OnceLock<Error>,
    /// The first failure in a result of threads that no run has seen. It rules out a pass.
    pub(crate) discarded_failure: OnceLock<Error>,
}

impl Launcher {
    pub(crate) fn new(
        launch: Launch,
        patience: Duration,
        transcript: Option<Box<dyn Write + Send>>,
    ) -> Launcher {
        let (is_stopped, has_died, slowest, may_hang) = Default::default();
        Launcher {
            launch,
            patience,
            transcript: transcript.map(Mutex::new),
            is_stopped,
            has_died,
            slowest,
            may_hang,
            requests: Arc::default(),
            has_synced: AtomicBool::new(false),
            has_timed: AtomicBool::new(false),
            remarks: Mutex::default(),
            notes: Mutex::default(),
            hidden: Mutex::default(),
            unexplored: OnceLock::new(),
            first_failure: OnceLock::new(),
            discarded_failure: OnceLock::new(),
        }
    }

    pub(crate) fn note(&self, sentence: &str) {
        let mut notes = lock(&self.notes);
        if notes.len() < MOST_NOTES {
            notes.insert(sentence.to_owned());
        }
    }

    /// Returns a time far beyond that of any answer so far.
    pub(crate) fn unusual_wait(&self) -> Duration {
        Duration::from_micros(self.slowest.load(Relaxed) * 20).max(Duration::from_millis(250))
    }

    /// Runs `work`, and gives up waiting for answers at a limit, which `watch` then names.
    pub(crate) fn within<T>(&self, limits: &Limits, watch: &Watch, work: impl FnOnce() -> T) -> T {
        with_limits(limits, watch, || self.until(&|| watch.stopped().is_some(), work))
    }

    /// Runs `work`, and gives up waiting for answers as soon as `is_stopped` returns true.
    pub(crate) fn until<T>(
        &self,
        is_stopped: &(dyn Fn() -> bool + Sync),
        work: impl FnOnce() -> T,
    ) -> T {
        let result = polling(&|| _ = self.is_stopped.fetch_or(is_stopped(), Relaxed), work);
        self.is_stopped.store(false, Relaxed);
        result
    }
}

/// Reason why a question has no usable answer.
pub(crate) enum Trouble {
    Stopped,
    /// The adapter has ended or hangs; with words that continue its name.
    Died {
        how: String,
        hangs: bool,
    },
    Differs(Box<Difference>),
    /// A step whose first answer is forgotten has had another result.
    Changed(Box<Step>),
    /// The server cannot be led to its state again, because its threads have taken a rare order on the way.
    Stranded,
    Broken(Error),
}

/// Another answer to a known step.
pub(crate) struct Difference {
    /// Index of the step in its path.
    pub(super) index: usize,
    pub(super) step: Step,
    pub(super) what: String,
    /// The answer, or how the adapter has ended instead.
    pub(super) answer: Result<Answer, String>,
}

fn differs((index, step): (usize, &Step), what: String, answer: Result<Answer, String>) -> Trouble {
    Trouble::Differs(Box::new(Difference { index, step: step.clone(), what, answer }))
}

impl From<Error> for Trouble {
    fn from(error: Error) -> Trouble {
        Trouble::Broken(error)
    }
}

/// A running adapter that has answered `begin`. After any [`Trouble`], it must be dropped unless it
/// [is usable](Session::is_usable).
pub(crate) struct Session {
    launcher: Arc<Launcher>,
    connection: Box<dyn Connection>,
    /// For each server, its state, if it has come there by the first way to this state.
    live: Vec<Option<Node>>,
    /// The states of which the adapter has copies, by the numbers of the copies.
    copies: FxHashMap<u128, Fingerprint>,
    /// Questions and answers that are not in the transcript yet.
    unwritten: String,
    /// Whether a step has ended in an `error`. The process may have ended or been damaged afterwards.
    pub(crate) has_failed: bool,
    pub(crate) reads_dumps: bool,
    /// Whether the process has asked to be replaced.
    retires: bool,
    parser: Parser,
    /// Whether the questions of this exchange were all sent at its beginning.
    has_sent_ahead: bool,
    /// Whether a step was asked for, and its result was not [taken](Session::has_taken).
    is_asking: bool,
    /// The thread that has asked last.
    user: Weak<()>,
}

impl Session {
    /// Starts an adapter for a cluster of `servers`.
    pub(crate) fn begin(
        launcher: &Arc<Launcher>,
        servers: usize,
    ) -> Result<(Session, Line), Trouble> {
        let mut session = Session {
            launcher: Arc::clone(launcher),
            connection: (launcher.launch)(launcher.has_died.load(Relaxed)).map_err(Error::from)?,
            live: vec![None; servers],
            copies: FxHashMap::default(),
            unwritten: String::new(),
            has_failed: false,
            reads_dumps: true,
            retires: false,
            parser: Parser::default(),
            has_sent_ahead: false,
            is_asking: false,
            user: THREAD.with(Arc::downgrade),
        };
        let question = input::begin(servers);
        let line = session.receive_aside(&question)?;
        let answer: Value = serde_json::from_str(text_of(&line, &question)?).unwrap_or_default();
        if [&answer["error"], &answer["adapter_error"]]
            .into_iter()
            .any(|error| !error.is_null() && error != "")
        {
            let message =
                format!("the adapter cannot begin{}", answer::exchange(&question, &line.text));
            let hint = "answer `begin` with {}, or choose another size of the cluster with --set servers=N";
            return Err(Error::adapter(message, hint).caused_by(Cause::NoStart).into());
        }
        session.finish(&line, &question)?;
        Ok((session, line))
    }

    /// Whether this thread has asked last, or one that has ended.
    pub(crate) fn is_own_or_orphan(&self) -> bool {
        self.user.upgrade().is_none_or(|user| THREAD.with(|own| Arc::ptr_eq(own, &user)))
    }

    pub(crate) fn adopted(mut self) -> Session {
        self.user = THREAD.with(Arc::downgrade);
        self
    }

    /// Whether the process should be replaced now, because a server has to be led to `next` anyway.
    pub(crate) fn retires_before(&self, next: &Node) -> bool {
        self.retires && self.live[next.server].as_ref() != Some(next)
    }

    /// Leads a server to the state `from`, and returns its answer to `input`.
    pub(crate) fn ask(
        &mut self,
        (from, input): (&Node, &Input),
        declaration: &Declaration,
        patience: Duration,
    ) -> Result<Line, Trouble> {
        let (server, copy) = (from.server, |node: &Node| node.print % MOST_COPIES);
        let about_copy =
            |action, node| input::question(action, server, &format!(r#","copy":{}"#, copy(node)));
        let has_copy = |node: &Node| self.copies.get(&copy(node)) == Some(&node.print);
        let is_live = |node: &Node| self.live[server].as_ref() == Some(node);
        let way = if is_live(from) { Vec::new() } else { from.way() };
        let mut known = way.iter().map(|step| &step.outcome.node);
        let first = known.rposition(|node| is_live(node) || has_copy(node));
        let base = first.map(|index| &way[index].outcome.node).filter(|node| !is_live(node));
        let first = first.map_or(0, |index| index + 1);
        // A copy need not have the earlier disks of its last step.
        let saves = declaration.copies
            && !matches!(input, Input::CrashWithin { .. })
            && from.status == Status::Running
            && !has_copy(from);

        let mut questions: Vec<_> =
            base.map(|node| (about_copy("load", node), None)).into_iter().collect();
        questions.extend(
            (first..way.len()).map(|index| (input::repeated(way[index].question()), Some(index))),
        );
        questions.extend(saves.then(|| (about_copy("save", from), None)));
        let last = from.question(input);
        let lines: Vec<&str> =
            questions.iter().map(|(question, _)| &**question).chain([&*last]).collect();
        // Once threads have left the path, its later steps are no execution of the cluster, and may fail for no fault.
        self.send_ahead(&lines.join("\n"), !declaration.has_threads);
        self.live[server] = None;
        self.is_asking = true;
        if saves {
            self.copies.insert(copy(from), from.print);
        }
        for (question, step) in &questions {
            match step {
                Some(index) => {
                    self.expect_first_way((*index, &way[*index]), question, declaration)?
                }
                None => self.expect_nothing(question, declaration)?,
            }
        }
        let began = Instant::now();
        let line = self.receive(&last, patience).inspect_err(|trouble| {
            let is_late =
                began.elapsed() > self.launcher.unusual_wait().max(Duration::from_secs(1));
            self.launcher
                .may_hang
                .fetch_or(is_late && matches!(trouble, Trouble::Stopped), Relaxed);
        })?;
        self.launcher.slowest.fetch_max(began.elapsed().as_micros() as u64, Relaxed);
        self.finish(&line, &last)?;
        Ok(line)
    }

    /// Whether servers with threads can try a step again in this process.
    pub(super) fn is_usable(&self) -> bool {
        !(self.is_asking && self.has_failed)
    }

    /// Asks a question that changes no server.
    pub(crate) fn ask_aside(&mut self, question: &str) -> Result<Line, Trouble> {
        self.send_ahead(question, true);
        let line = self.receive_aside(question)?;
        self.finish(&line, question)?;
        Ok(line)
    }

    /// Notes that the last question has taken a server through this step.
    pub(crate) fn has_taken(&mut self, step: &Step) {
        self.is_asking = false;
        self.live[step.from.server] = step.is_first().then(|| step.outcome.node.clone());
    }

    /// Executes steps without any copies, and compares each answer with the first one. Each server must begin with
    /// `start`. The adapter may leave out its answers to the first `trusted` steps, and may die in a failed step.
    pub(crate) fn repeat(
        &mut self,
        steps: &[Step],
        trusted: usize,
        declaration: &Declaration,
    ) -> Result<(), Trouble> {
        self.live.fill(None);
        let question = |(index, step): (usize, &Step)| match index < trusted {
            true => input::repeated(step.question()),
            false => step.question(),
        };
        let mut questions: Vec<_> = steps.iter().enumerate().map(question).collect();
        // On another way than the first, only the answers tell the ids of the calls.
        self.send_ahead(&questions.join("\n"), !declaration.has_calls && !declaration.has_threads);
        let mut calls =
            vec![OpenCalls::default(); if declaration.has_calls { self.live.len() } else { 0 }];
        for (index, (step, question)) in steps.iter().zip(&mut questions).enumerate() {
            let calls = calls.get_mut(step.from.server);
            if let Some(calls) = &calls {
                *question = calls.question(step.from.server, &step.input);
            }
            let line = match self.expect((index, step), question, declaration) {
                Err(Trouble::Died { .. }) => break,
                other => other?,
            };
            if let Some(calls) = calls {
                let answer = self.read(&line, &|| question.clone(), declaration)?;
                let open = calls.after(&step.input, &answer.effects);
                *calls = open.map_err(|reason| malformed(&reason, question, &line.text))?;
            }
        }
        self.write_transcript();
        Ok(())
    }

    /// Reads the answer to a known step, which has this index in its path.
    fn expect(
        &mut self,
        (index, step): (usize, &Step),
        question: &str,
        declaration: &Declaration,
    ) -> Result<Line, Trouble> {
        let node = &step.outcome.node;
        let line =
            self.receive(question, self.launcher.patience).map_err(|trouble| match trouble {
                Trouble::Died { how, hangs: true } if node.error().is_none() => {
                    died(&how, true, question).into()
                }
                Trouble::Died { how, .. } if node.error().is_none() => {
                    let what = format!("only after the second, the adapter {how}");
                    differs((index, step), what, Err(how))
                }
                other => other,
            })?;
        let first_answer =
            node.origin.as_ref().filter(|_| step.is_first()).map(|origin| origin.line);
        let is_left_out = line.text == b"{}" && question.ends_with(r#""repeated":true}"#);
        if is_left_out || first_answer == Some(fingerprint(&line.text)) {
            return Ok(line);
        }
        let answer = self.read(&line, &|| question.to_owned(), declaration)?;
        let difference = step.difference(&answer, self.live.len(), declaration.is_ordered);
        difference.map_or(Ok(line), |what| Err(differs((index, step), what, Ok(answer))))
    }

    /// Like [`Session::expect`], but the ids of calls have to be the same too, because later questions have them.
    fn expect_first_way(
        &mut self,
        (index, step): (usize, &Step),
        question: &str,
        declaration: &Declaration,
    ) -> Result<(), Trouble> {
        let (line, first) =
            (self.expect((index, step), question, declaration)?, &step.outcome.effects.call_ids);
        if first.is_empty() || line.text == b"{}" {
            return Ok(());
        }
        let answer = self.read(&line, &|| question.to_owned(), declaration)?;
        let second = &answer.effects.call_ids;
        if second == first {
            return Ok(());
        }
        let what = format!(
            "the ids in `call` are {first:?} after the first, and {second:?} after the second"
        );
        Err(differs((index, step), what, Ok(answer)))
    }

    /// Reads the answer to `save` or `load`.
    fn expect_nothing(&mut self, question: &str, declaration: &Declaration) -> Result<(), Trouble> {
        let line = self.receive_aside(question)?;
        if line.text == b"{}"
            || self.read(&line, &|| question.to_owned(), declaration)?.error.is_none()
        {
            return Ok(());
        }
        let message =
            format!("the adapter cannot copy a server{}", answer::exchange(question, &line.text));
        Err(Error::adapter(message, "leave `copies` out of the answer to `begin`").into())
    }

    pub(crate) fn read(
        &mut self,
        line: &Line,
        question: &dyn Fn() -> String,
        declaration: &Declaration,
    ) -> Result<Answer, Error> {
        let text = str::from_utf8(&line.text).ok().filter(|_| !line.is_cut).unwrap_or_default();
        let answer =
            Answer::read(text, (self.live.len(), declaration), self.reads_dumps, &mut self.parser)
                .or_else(|reason| {
                    text_of(line, &question())?;
                    Err(malformed(&reason, &question(), &line.text))
                })?;
        if let Some(error) = &answer.adapter_error {
            return Err(answer::own_failure(error, &question()));
        }
        self.has_failed |= answer.error.is_some();
        self.retires |= answer.retires;
        if answer.hidden.is_some() {
            lock(&self.launcher.hidden).clone_from(&answer.hidden);
        }
        if let Some(reason) = &answer.unexplored {
            self.launcher.unexplored.get_or_init(|| reason.clone());
        }
        answer.remark.iter().for_each(|remark| self.launcher.note(remark));
        Ok(answer)
    }

    fn send_ahead(&mut self, questions: &str, is_allowed: bool) {
        self.has_sent_ahead = is_allowed && !self.launcher.has_died.load(Relaxed);
        if self.has_sent_ahead {
            self.connection.send(questions);
        }
    }

    /// Receives the answer to a question that is no step, so that the end of the adapter is its own fault.
    fn receive_aside(&mut self, question: &str) -> Result<Line, Trouble> {
        self.receive(question, self.launcher.patience).map_err(|trouble| match trouble {
            Trouble::Died { how, hangs } => died(&how, hangs, question).into(),
            other => other,
        })
    }

    fn receive(&mut self, question: &str, patience: Duration) -> Result<Line, Trouble> {
        let launcher = &self.launcher;
        launcher.requests.fetch_add(1, Relaxed);
        if !self.has_sent_ahead {
            self.connection.send(question);
        }
        let received = self.connection.receive(patience, &|| launcher.is_stopped.load(Relaxed));
        self.has_failed |= received.is_err();
        if launcher.transcript.is_some() {
            self.unwritten += &format!("→ {question}\n");
            if let Ok(line) = &received {
                self.unwritten += &format!("← {}\n", String::from_utf8_lossy(&line.text));
            }
        }
        received.map_err(|fault| match fault {
            Fault::Stopped => Trouble::Stopped,
            Fault::Silent(_) => {
                Trouble::Died { how: format!("did not answer within {patience:?}"), hangs: true }
            }
            Fault::Ended(how) => {
                launcher.has_died.store(true, Relaxed);
                Trouble::Died { how, hangs: false }
            }
            other => Trouble::Broken(other.into()),
        })
    }

    /// Ends an exchange with its last answer, behind which nothing may follow.
    fn finish(&mut self, line: &Line, question: &str) -> Result<(), Error> {
        self.write_transcript();
        let second = first_line(&line.rest);
        if second.is_empty() {
            return Ok(());
        }
        text_of(line, question)?;
        let both = format!("{}\n  ← {second}", answer::exchange(question, &line.text));
        Err(Error::adapter(
            format!("the adapter has printed more lines than it got questions{both}"),
            ONE_LINE_HINT,
        ))
    }

    /// Writes whole exchanges, so that those of several threads do not mix.
    fn write_transcript(&mut self) {
        if let Some(transcript) = &self.launcher.transcript {
            // Ignores an error, which the writer has to remember if it matters.
            let _ = lock(transcript).write_all(std::mem::take(&mut self.unwritten).as_bytes());
        }
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        self.write_transcript();
    }
}

/// Describes an adapter that has died outside of any step of a server.
pub(super) fn died(how: &str, hangs: bool, question: &str) -> Error {
    let hint = match hangs {
        true => FLUSH_HINT,
        false => {
            "the adapter has to answer each line of its input; --transcript FILE writes all questions and answers"
        }
    };
    let question_json: Value = serde_json::from_str(question).unwrap_or_default();
    let is_start = question_json["do"] == "begin" || question_json["do"] == "start";
    Error::adapter(format!("the adapter {how}\nthe last question was: {}", excerpt(question)), hint)
        .caused_by((is_start && !hangs).then_some(Cause::NoStart))
}
