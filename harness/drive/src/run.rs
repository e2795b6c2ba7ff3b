//! Executes one path in the model and in the servers side by side, and compares each step.

use std::time::{Duration, Instant};

use adapter::client::Fault;
use base::line_process::excerpt;
use checker::Watch;
use checker::fingerprint::Fingerprint;
use checker::search::Path;
use checker::system::Ending;
use registry::{
    AnyState, EventView, Handlers, Instance, MessageView, SingleEvent, StateView, Stepped,
};
use serde_json::{Value, json};

use crate::allowed::{Allowed, Cause};
use crate::answer::{self, Answer};
use crate::comparison::{Comparer, Difference, merged};
use crate::failure::{Asked, Failure, Origin, Repeated};
use crate::interface::{Adapter, Error};
use crate::tally::Tally;

/// A model and the servers that are held against it.
pub(crate) struct Session<'a> {
    pub(crate) instance: &'a dyn Instance,
    pub(crate) handlers: Handlers<'a>,
    pub(crate) adapter: &'a mut dyn Adapter,
    pub(crate) allowed: &'a Allowed,
    pub(crate) watch: &'a Watch,
    pub(crate) names: Vec<String>,
    pub(crate) tally: Tally,
    /// Time spent waiting for the adapter.
    pub(crate) waiting: Duration,
    /// Whether the servers wait for `start`; `None` before the first event.
    pub(crate) needs_start: Option<bool>,
}

/// A message that the model has sent, and that has neither arrived nor got lost.
pub(crate) struct InFlight {
    /// The event that delivers the message.
    pub(crate) delivery: SingleEvent,
    pub(crate) view: MessageView,
    /// Whether the servers have sent the message too, or the adapter does not show messages.
    pub(crate) is_sent: bool,
    /// Number of steps before the message was in flight.
    pub(crate) since: usize,
    /// The adapter's name for the message, and where the adapter has given this name.
    id: Option<(Value, Origin)>,
}

/// Result of an attempt to take a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// The step was taken. [`Run::differences`] has its differences.
    Taken,
    /// The step is impossible in the model.
    Impossible,
    /// The step delivers a message that the servers have never sent.
    NeverSent,
}

/// A path that is being executed.
pub(crate) struct Run {
    pub(crate) state: AnyState,
    pub(crate) in_flight: Vec<InFlight>,
    /// The events so far, each with the state after it.
    pub(crate) steps: Vec<(SingleEvent, AnyState)>,
    pub(crate) asked: Vec<Asked>,
    /// Differences in the last step that no rule allows.
    pub(crate) differences: Vec<Difference>,
    /// Whether the path has ended early: at a rule `stop`, or because it needs a message that was never sent.
    pub(crate) is_ended: bool,
    /// Messages that the model has sent in the last step.
    expected: Vec<MessageView>,
    is_stale: bool,
    /// The end of the adapter's process in the last step.
    abort: Option<Error>,
    initial: AnyState,
}

impl<'a> Session<'a> {
    pub(crate) fn new(
        instance: &'a dyn Instance,
        adapter: &'a mut dyn Adapter,
        allowed: &'a Allowed,
        watch: &'a Watch,
    ) -> Result<Session<'a>, Error> {
        let handlers = instance.handlers();
        let (names, tally, waiting) = (handlers.names(), Tally::default(), Duration::ZERO);
        Ok(Session {
            instance,
            handlers,
            adapter,
            allowed,
            watch,
            names,
            tally,
            waiting,
            needs_start: None,
        })
    }

    /// Starts the model and the servers.
    pub(crate) fn begin(&mut self) -> Result<Run, Error> {
        let started = self.handlers.start();
        let mut run = Run {
            state: started.state.clone(),
            initial: started.state.clone(),
            in_flight: Vec::new(),
            steps: Vec::new(),
            asked: Vec::new(),
            differences: Vec::new(),
            expected: Vec::new(),
            is_stale: false,
            abort: None,
            is_ended: false,
        };
        let question = answer::begin(self.instance, &self.names);
        self.ask(&mut run, Asked { question, origin: None }, None, &started)?;
        Ok(run)
    }

    /// Takes a step in the model and in the servers. Changes nothing unless the result is [`Step::Taken`].
    pub(crate) fn step(&mut self, run: &mut Run, event: &SingleEvent) -> Result<Step, Error> {
        let Some(stepped) = self.handlers.step(&run.state, event) else {
            return Ok(Step::Impossible);
        };
        let (ending, mut id) = (event.kind.ending(), None);
        if matches!(ending, Some(Ending::Delivered | Ending::Copied)) {
            // Takes the oldest copy of the message. Without an order, any copy that the servers have sent will do.
            let may_arrive = |copy: &InFlight| copy.is_sent || self.handlers.keeps_order();
            let mut copies = run.in_flight.iter();
            let copy =
                copies.position(|copy| copy.delivery.message == event.message && may_arrive(copy));
            let Some(copy) = copy.filter(|copy| run.in_flight[*copy].is_sent) else {
                return Ok(Step::NeverSent);
            };
            id.clone_from(&run.in_flight[copy].id);
            if ending == Some(Ending::Delivered) {
                run.in_flight.remove(copy);
            }
        }
        run.steps.push((event.clone(), stepped.state.clone()));
        run.state = stepped.state.clone();
        run.differences.clear();
        // Does not tell the servers of a loss, which they cannot notice.
        if ending != Some(Ending::Lost) {
            let view = self.handlers.event_view(event);
            let question = answer::question(&view, id.as_ref().map(|(id, _)| id));
            let asked = Asked { question, origin: id.map(|(_, origin)| origin) };
            self.ask(run, asked, Some(event), &stepped)?;
        }
        for lost in stepped.lost {
            let copy = run.in_flight.iter().position(|copy| copy.delivery.message == Some(lost));
            copy.map(|copy| run.in_flight.remove(copy));
        }
        Ok(Step::Taken)
    }

    /// Asks the adapter, compares the answer with what the model did, and notes the messages as in flight. `event` is
    /// `None` for `begin`.
    fn ask(
        &mut self,
        run: &mut Run,
        asked: Asked,
        event: Option<&SingleEvent>,
        stepped: &Stepped,
    ) -> Result<(), Error> {
        let began = Instant::now();
        let line = match self.watch.stopped() {
            None => self.exchange(&asked.question),
            Some(_) => Err(Fault::Stopped),
        };
        self.waiting += began.elapsed();
        run.asked.push(asked);
        let broken = |fault| {
            let questions = run.asked.iter().map(|asked| asked.question.clone()).collect();
            Error::Adapter { fault, questions }
        };
        let line = line.or_else(|fault| {
            let Some(how) = fault.abort().filter(|_| event.is_some()) else {
                return Err(broken(fault));
            };
            let line = json!({ "error": format!("the process {how}") });
            self.adapter.reset();
            run.abort = Some(broken(fault));
            Ok(line)
        })?;
        let mut answer = Answer::read(&line).map_err(broken)?;
        run.expected =
            stepped.sent.iter().filter_map(|sent| self.handlers.message_view(sent)).collect();
        run.is_stale = event.is_some_and(|event| event.message.is_some()) && !stepped.is_changed;
        let partners = match event.is_some_and(|event| event.kind.name == "crash") {
            // Compares nothing after a crash. The network, and no server, closes the connections.
            true if answer.error.is_none() => {
                answer.sent = None;
                Vec::new()
            }
            _ => {
                if let (Answer { sent: None, state: None, error: None }, Some(_)) = (&answer, event)
                    && line != json!({})
                {
                    self.tally.odd_answer.get_or_insert_with(|| excerpt(&line.to_string()));
                }
                self.compare(run, &answer, event)
            }
        };
        for (index, (delivery, view)) in stepped.sent.iter().zip(&run.expected).enumerate() {
            let partner = partners.get(index).copied().flatten();
            let id = answer.sent.as_ref().zip(partner).and_then(|(sent, partner)| {
                let alike =
                    sent[..partner].iter().filter(|other| other.may_be(&view.to, &view.message));
                let origin = Origin { answer: run.asked.len() - 1, index: alike.count() };
                Some((sent[partner].id?.clone(), origin))
            });
            if delivery.actor < self.names.len() {
                let (is_sent, since) =
                    (answer.sent.is_none() || partner.is_some(), run.steps.len());
                let (delivery, view) = (delivery.clone(), view.clone());
                run.in_flight.push(InFlight { delivery, view, is_sent, since, id });
            }
        }
        Ok(())
    }

    /// Compares an answer with the last step of the model. Returns for each message of the model the index of the
    /// server's message, if there is one.
    fn compare(
        &mut self,
        run: &mut Run,
        answer: &Answer<'_>,
        event: Option<&SingleEvent>,
    ) -> Vec<Option<usize>> {
        let question = &run.asked[run.asked.len() - 1].question;
        let mut comparer = Comparer {
            allowed: self.allowed,
            tally: &mut self.tally,
            server: event.map_or("a server", |event| &self.names[event.actor]),
            cause: Cause { name: answer::cause(question), is_stale: run.is_stale },
            keeps_order: self.handlers.keeps_order(),
            differences: Vec::new(),
            is_judged: false,
            stops: false,
        };
        if let Some(text) = &answer.error {
            comparer.error(text);
        } else if let Some(event) = event {
            comparer.state(answer, &self.handlers.actor_view(&run.state, event.actor).state);
        }
        let sent = answer.sent.as_ref().filter(|_| answer.error.is_none());
        let partners = sent.map(|sent| comparer.messages(sent, &run.expected));
        let Comparer { differences, is_judged, stops, .. } = comparer;
        if event.is_some() {
            let counts = self.tally.events.entry(kind_of_event(question)).or_default();
            counts.steps += 1;
            counts.judged += u64::from(is_judged);
            counts.without_messages += u64::from(partners.is_none() && answer.error.is_none());
        }
        run.is_ended = stops || answer.error.is_some();
        run.differences = if stops { Vec::new() } else { merged(differences) };
        partners.unwrap_or_default()
    }

    /// Describes a run whose last step has differences.
    pub(crate) fn failure(&self, run: &Run) -> Failure {
        let view = |state: &AnyState| {
            let actors = (0..self.names.len()).map(|actor| self.handlers.actor_view(state, actor));
            StateView::of_actors(actors.collect())
        };
        let steps =
            run.steps.iter().map(|(event, state)| (self.handlers.event_view(event), view(state)));
        Failure {
            path: Path { initial: view(&run.initial), steps: steps.collect() },
            differences: run.differences.clone(),
            repeated: Repeated::NotTried,
            found_after: run.steps.len(),
            is_stale: run.is_stale,
            events: run.steps.iter().map(|(event, _)| event.clone()).collect(),
            key: self.last_question(run),
            asked: run.asked.clone(),
            needs_start: self.needs_start == Some(true),
            abort: run.abort.clone(),
            expected: run.expected.clone(),
        }
    }

    /// Returns the key of the question of the last step.
    pub(crate) fn last_question(&self, run: &Run) -> Option<Fingerprint> {
        let ((event, _), earlier) = run.steps.split_last()?;
        let before = earlier.last().map_or(&run.initial, |(_, state)| state);
        (event.kind.ending() != Some(Ending::Lost)).then(|| self.handlers.question(before, event))
    }
}

/// Returns the words for the kind of an event, such as `deliver RequestVote` or `restart`.
fn kind_of_event(question: &Value) -> String {
    let (verb, cause) = (question["do"].as_str().unwrap_or_default(), answer::cause(question));
    if cause == verb { cause } else { format!("{verb} {cause}") }
}

/// Returns the words for the kind of an event, as [`Tally::events`] has them.
pub(crate) fn kind_of_view(event: &EventView) -> String {
    kind_of_event(&answer::question(event, None))
}
