//! Implements [`UntypedSystem`] for the systems of every protocol. The code in this file is compiled again for
//! each protocol, and the code that uses the trait only once.

mod playable;
mod single_steps;

use std::any::Any;
use std::sync::{Arc, OnceLock};

use checker::fingerprint::{Fingerprint, fingerprint};
use checker::search::liveness::{
    self, AtRest, FinalNetwork, Lasting, LivenessQuestion, Order, Verdicts,
};
use checker::search::scale::{Scale, ScaleError, ScaleReport, search_system_at_scale};
use checker::search::{Path, Report};
use checker::system::{
    Course, Envelope, Environment, Event, Ignored, Names, Place, Property, Protocol, QuestionKeys,
    Sent, Subject, System, SystemState, Transition, UnboundedFaults, Witness, is_same_kind,
    variant_of,
};
use checker::{Options, SearchError, Watch};
use stateright::Model;
use stateright::actor::{Actor, Id};

use super::coverage::{Covered, Declared, DeclaredTimer, kinds_of_commands, variant};
use super::history_explanation;
use super::stepper::Stepper;
use super::untyped_system::{
    AnyEvent, AnyPath, AnyState, ExecutedEvent, Playable, Searched, UntypedSystem,
};
use crate::protocol_description::{Describe, PropertyInfo};
use crate::register_histories::refused_by;
use crate::view::default_texts::{tree, with_names};
use crate::view::table::Table;
use crate::view::{
    ActorView, EventView, MessageView, PlaceView, SentView, StateView, Vanished, WitnessView, json,
};

/// A system of actors, together with the protocol's description, which provides names and texts.
pub(crate) struct TypedSystem<D: Describe> {
    description: &'static D,
    system: Arc<System<D::Protocol>>,
    question_keys: OnceLock<QuestionKeys>,
    /// Names of the actors by index, followed by that of the clients.
    names: OnceLock<Arc<[String]>>,
}

type ActorOf<D> = <<D as Describe>::Protocol as Protocol>::Actor;
type MessageOf<D> = <ActorOf<D> as Actor>::Msg;
type EventOf<D> = Event<ActorOf<D>>;
type StateOf<D> = SystemState<<D as Describe>::Protocol>;

/// Restores the type of a state or an event that belongs to this system.
fn downcast<T: 'static>(value: &Arc<dyn Any + Send + Sync>) -> &T {
    value.downcast_ref().expect("a system reads only its own states and events")
}

impl<D: Describe> TypedSystem<D> {
    pub(crate) fn new(description: &'static D, system: System<D::Protocol>) -> Self {
        TypedSystem {
            description,
            system: Arc::new(system),
            question_keys: OnceLock::new(),
            names: OnceLock::new(),
        }
    }

    fn question_keys(&self) -> &QuestionKeys {
        let new = || QuestionKeys::new(&self.protocol().interchangeable(), self.system.actors());
        self.question_keys.get_or_init(new)
    }

    fn protocol(&self) -> &D::Protocol {
        self.system.protocol()
    }

    fn name(&self, id: Id) -> String {
        let index = usize::from(id);
        match index == self.system.actors() {
            // Clients are not actors. The index after that of the last actor stands for all clients.
            true => "client".to_owned(),
            false => self.description.name_within(self.protocol(), index),
        }
    }

    /// Calls a method of the description whose default shows each `Id` as the name of its actor.
    fn describe<T>(&self, describe: impl FnOnce(&D) -> T) -> T {
        let names = || (0..=self.system.actors()).map(|index| self.name(Id::from(index))).collect();
        with_names(self.names.get_or_init(names), || describe(self.description))
    }

    fn message_label(&self, message: &MessageOf<D>) -> String {
        self.describe(|description| description.message_label(message))
    }

    fn timeout_label(&self, actor: &str, timer: &<ActorOf<D> as Actor>::Timer) -> String {
        self.describe(|description| description.timeout_label(actor, timer))
    }

    fn actor(&self, state: &StateOf<D>, index: usize) -> ActorView {
        let local = &state.locals[index];
        let running = local.running.as_ref();
        ActorView {
            name: self.name(Id::from(index)),
            crashed: running.is_none(),
            state: json(&running.map(|running| &running.state)),
            timers: json(&running.map(|running| &running.timers)),
            storage: json(&local.storage),
            fields: running.map_or(Vec::new(), |running| {
                self.describe(|description| description.fields(&running.state))
            }),
        }
    }

    fn message(&self, envelope: &Envelope<MessageOf<D>>) -> MessageView {
        MessageView {
            from: self.name(envelope.from),
            to: self.name(envelope.to),
            message: json(&envelope.message),
            label: self.message_label(&envelope.message),
        }
    }

    fn messages(&self, envelopes: &[Envelope<MessageOf<D>>]) -> Vec<MessageView> {
        envelopes.iter().map(|envelope| self.message(envelope)).collect()
    }

    fn view(&self, event: &EventOf<D>) -> EventView {
        let mut view = EventView {
            kind: event.kind().to_owned(),
            actor: self.name(event.actor()),
            from: None,
            message: None,
            detail: None,
            peers: None,
            answers: Vec::new(),
            label: self.label(event),
        };
        match event.subject() {
            Subject::Message(envelope) => {
                view.from = Some(self.name(envelope.from));
                view.message = Some(json(&envelope.message));
            }
            Subject::Timer(timer) => view.detail = Some(json(timer)),
            // The view has the key as well as the value, because two choices that are possible at the same
            // time can offer the same value.
            Subject::Choice(key, value) => view.detail = Some(json(&(key, value))),
            Subject::Command(number) => {
                view.message = self.protocol().command(number).map(|message| json(&message));
            }
            Subject::Actor => {}
            Subject::Round(trigger, peers) => {
                let trigger = self.view(trigger);
                (view.message, view.detail) = (trigger.message, trigger.detail);
                view.peers = Some(peers.iter().map(|peer| self.name(*peer)).collect());
            }
        }
        view
    }

    /// Describes an event in one line.
    fn label(&self, event: &EventOf<D>) -> String {
        let actor = self.name(event.actor());
        let (message, from) = match event.subject() {
            Subject::Timer(timer) => return self.timeout_label(&actor, timer),
            Subject::Choice(key, value) => {
                return self.describe(|description| description.choice_label(&actor, key, value));
            }
            Subject::Round(trigger, peers) => {
                let names: Vec<_> = peers.iter().map(|peer| self.name(*peer)).collect();
                return self.description.round_label(trigger, self.label(trigger), &names);
            }
            Subject::Message(envelope) => {
                (self.message_label(&envelope.message), self.name(envelope.from))
            }
            Subject::Command(number) => match self.protocol().command(number) {
                Some(command) => (self.message_label(&command), String::new()),
                None => (format!("command {number}"), String::new()),
            },
            Subject::Actor => (String::new(), String::new()),
        };
        let names = Names { actor: &actor, message: &message, from: &from };
        event.described().sentence.map_or_else(|| event.kind().to_owned(), |say| say(&names))
    }

    fn executed(&self, event: &EventOf<D>, transition: Transition<D::Protocol>) -> ExecutedEvent {
        let Transition { state, sent, lost, obsolete } = transition;
        // No state contains messages to clients, because clients do not belong to the system. The messages
        // are therefore shown with the event that sends them.
        let leaves = |sent: &&Sent<_>| usize::from(sent.envelope.to) >= self.system.actors();
        let answers = sent.iter().filter(leaves).map(|sent| self.message(&sent.envelope));
        let answers = answers.collect();
        let sent = sent.iter().map(|Sent { envelope, arrives }| SentView {
            message: self.message(envelope),
            arrives: *arrives,
        });
        ExecutedEvent {
            event: EventView { answers, ..self.view(event) },
            sent: sent.collect(),
            vanished: Vanished { lost: self.messages(&lost), obsolete: self.messages(&obsolete) },
            state: AnyState(Arc::new(state)),
            undelivered: obsolete.into_iter().map(Event::Deliver).map(any_event::<D>).collect(),
        }
    }

    /// Returns the kind of each command that the bounds allow, in the order of their numbers.
    fn kinds_of_commands(&self) -> Vec<Option<String>> {
        let numbers = 1..=self.system.environment().commands;
        let commands = numbers.map_while(|number| self.protocol().command(number));
        kinds_of_commands(&commands.map(|command| format!("{command:?}")).collect::<Vec<_>>())
    }

    fn covered(&self, event: &EventOf<D>, fired: u64, commands: &[Option<String>]) -> Covered {
        let subject = match event.subject() {
            Subject::Round(trigger, _) => trigger.subject(),
            subject => subject,
        };
        let mut covered = Covered::of(event.kind());
        covered.fired = fired;
        let named = variant_of::<D::Protocol>(event).map(str::to_owned);
        match subject {
            Subject::Message(envelope) => {
                covered.message = named.or_else(|| variant(&envelope.message))
            }
            Subject::Timer(timer) => covered.timer = named.or_else(|| variant(timer)),
            Subject::Choice(key, _) => covered.choice = Some(key.to_owned()),
            Subject::Command(number) => {
                covered.message.clone_from(&commands[usize::from(number) - 1])
            }
            Subject::Actor | Subject::Round(..) => {}
        }
        covered
    }

    /// Hides the types in the report of a search.
    fn searched(&self, mut report: Report<StateOf<D>, EventOf<D>>) -> Searched {
        let kinds = self.kinds(std::mem::take(&mut report.coverage));
        (report.map(any_path::<D>, any_event::<D>), kinds)
    }

    /// Adds up how often each kind of event fired.
    fn kinds(&self, taken: Vec<(EventOf<D>, u64)>) -> Vec<Covered> {
        let mut kinds: Vec<(EventOf<D>, u64)> = Vec::new();
        for (event, times) in taken {
            match kinds.iter_mut().find(|(known, _)| is_same_kind::<D::Protocol>(known, &event)) {
                Some((_, sum)) => *sum += times,
                None => kinds.push((event, times)),
            }
        }
        let commands = self.kinds_of_commands();
        kinds.iter().map(|(event, fired)| self.covered(event, *fired, &commands)).collect()
    }

    /// Names the answers that contradict each other, if the condition of `property` finds that a register's history is
    /// not linearizable at the end of `course`.
    fn unexplained_answers(
        &self,
        property: &Property<D::Protocol>,
        course: &Course<'_, D::Protocol>,
    ) -> Option<Witness> {
        let register = refused_by(|| property.is_satisfied(self.protocol(), course.last()))?;
        self.describe(|_| {
            history_explanation::explain(&tree(course.aux()), register, &|what, is_so| {
                course.made(what, |state| is_so(&tree(&*state.aux)))
            })
        })
    }
}

fn any_event<D: Describe>(event: EventOf<D>) -> AnyEvent {
    AnyEvent(Arc::new(event))
}

fn any_path<D: Describe>(path: Path<StateOf<D>, EventOf<D>>) -> AnyPath {
    let steps = path.steps.into_iter();
    Path {
        initial: AnyState(Arc::new(path.initial)),
        steps: steps.map(|(e, s)| (any_event::<D>(e), AnyState(Arc::new(s)))).collect(),
    }
}

impl<D: Describe> UntypedSystem for TypedSystem<D> {
    fn environment(&self) -> &Environment {
        self.system.environment()
    }

    fn unbounded_faults(&self) -> Option<&UnboundedFaults> {
        self.system.unbounded_faults()
    }

    fn has_connections(&self) -> bool {
        self.system.has_connections()
    }

    fn properties(&self) -> Vec<PropertyInfo> {
        self.system.described_properties().iter().map(PropertyInfo::of).collect()
    }

    fn script(&self) -> AnyPath {
        any_path::<D>(self.system.prefix())
    }

    fn bounds_reached(&self) -> Vec<&'static str> {
        self.system.bounds_reached()
    }

    fn ignored(&self) -> Vec<Ignored> {
        self.system.ignored()
    }

    fn events(&self, state: &AnyState) -> Vec<AnyEvent> {
        let mut events = Vec::new();
        self.system.actions(downcast::<StateOf<D>>(&state.0), &mut events);
        events.into_iter().map(any_event::<D>).collect()
    }

    fn may_happen(&self, state: &AnyState, event: &AnyEvent) -> bool {
        let mut events = Vec::new();
        self.system.actions(downcast::<StateOf<D>>(&state.0), &mut events);
        events.contains(downcast(&event.0))
    }

    fn next(&self, state: &AnyState, event: &AnyEvent) -> Option<AnyState> {
        let event = downcast::<EventOf<D>>(&event.0).clone();
        let next = self.system.next_state(downcast(&state.0), event)?;
        Some(AnyState(Arc::new(next)))
    }

    fn execute(&self, state: &AnyState, event: &AnyEvent) -> Option<ExecutedEvent> {
        let (state, event) = (downcast(&state.0), downcast(&event.0));
        let mut executed = self.executed(event, self.system.transition(state, event)?);
        executed.event.label.extend(self.protocol().remark(state, event));
        Some(executed)
    }

    fn execute_scripted(&self, state: &AnyState, event: &AnyEvent) -> ExecutedEvent {
        let event = downcast(&event.0);
        let transition = self.system.scripted(downcast(&state.0), event);
        self.executed(
            event,
            transition.expect("a system is created only with a script that it can execute"),
        )
    }

    fn reaction(&self, state: &AnyState, event: &AnyEvent) -> Option<(bool, Vec<MessageView>)> {
        let step = self.system.reaction_to(downcast(&state.0), downcast(&event.0))?;
        Some((step.is_changed, self.messages(&step.sent)))
    }

    fn satisfies(&self, state: &AnyState, property: usize) -> bool {
        let property = &self.system.described_properties()[property];
        property.is_satisfied(self.protocol(), downcast(&state.0))
    }

    fn witness(&self, path: &AnyPath, property: usize) -> WitnessView {
        let steps = path.steps.iter();
        let steps = steps.map(|(e, s)| (downcast::<EventOf<D>>(&e.0).actor(), downcast(&s.0)));
        let course = Course::new(self.protocol(), downcast(&path.initial.0), steps);
        let property = &self.system.described_properties()[property];
        let own = self.protocol().witness(property.name, &course);
        let own = own.or_else(|| self.unexplained_answers(property, &course));
        let is_default = own.is_none();
        let witness = own.unwrap_or_else(|| property.witness(&course));
        let place = |Place { actor, state, what, .. }| PlaceView {
            actor: actor.map(|id| self.name(id)),
            step: state,
            what,
        };
        WitnessView { is_default, ..WitnessView::new(witness, self.system.prefix().len(), place) }
    }

    fn fingerprint(&self, state: &AnyState) -> Fingerprint {
        fingerprint(downcast::<StateOf<D>>(&state.0))
    }

    fn is_state(&self, state: &AnyState) -> bool {
        state.0.is::<StateOf<D>>()
    }

    fn show(&self, state: &AnyState) -> StateView {
        let typed = downcast::<StateOf<D>>(&state.0);
        StateView {
            actors: (0..typed.locals.len()).map(|index| self.actor(typed, index)).collect(),
            network: self.network(state),
            history: json(&*typed.aux),
            spent: json(&typed.spent),
            view: self.description.view(self.protocol(), typed),
        }
    }

    fn table(&self, state: &AnyState) -> Option<Table> {
        self.description.table(self.protocol(), downcast(&state.0))
    }

    fn memory_label(&self, field: &str) -> String {
        let own = self.description.memory_labels().iter().find(|(name, _)| *name == field);
        own.map_or_else(|| format!("its {field}"), |(_, words)| (*words).to_owned())
    }

    fn network(&self, state: &AnyState) -> Vec<MessageView> {
        self.messages(&downcast::<StateOf<D>>(&state.0).network.in_flight())
    }

    fn event(&self, event: &AnyEvent) -> EventView {
        self.view(downcast(&event.0))
    }

    fn is_shown_by(&self, event: &AnyEvent, view: &EventView) -> bool {
        let event = downcast::<EventOf<D>>(&event.0);
        event.kind() == view.kind
            && self.name(event.actor()) == view.actor
            && self.view(event).is_same(view)
    }

    fn declared(&self) -> Declared {
        let timer = |timer| DeclaredTimer {
            variant: D::Protocol::timer_variant(&timer)
                .map_or_else(|| variant(&timer), |(name, _)| Some(name.to_owned())),
            bound: self.protocol().timer_bound(&timer),
        };
        Declared {
            messages: self.description.kinds_within(self.protocol()),
            timers: self
                .description
                .timers_within(self.protocol())
                .into_iter()
                .map(timer)
                .collect(),
            commands: self.kinds_of_commands(),
            may_crash: (0..self.system.actors()).any(|i| self.protocol().may_crash(Id::from(i))),
        }
    }

    fn scripted(&self) -> Vec<Covered> {
        let steps = self.system.prefix().steps.into_iter();
        self.kinds(steps.map(|(event, _)| (event, 1)).collect())
    }

    fn fired(&self, events: Vec<(AnyEvent, u64)>) -> Vec<Covered> {
        let typed =
            |(event, times): (AnyEvent, u64)| (downcast::<EventOf<D>>(&event.0).clone(), times);
        self.kinds(events.into_iter().map(typed).collect())
    }

    fn steppable(&self) -> &dyn checker::search::stepping::Steppable {
        &*self.system
    }

    fn search(&self, options: &Options, watch: &Watch) -> Result<Searched, SearchError> {
        Ok(self.searched(checker::search_system(&self.system, options, watch)?))
    }

    fn search_at_scale(
        &self,
        options: &Options,
        scale: &Scale<'_>,
        watch: &Watch,
    ) -> Result<(Searched, ScaleReport), ScaleError> {
        let (report, facts) = search_system_at_scale(&self.system, options, scale, watch)?;
        Ok((self.searched(report), facts))
    }

    fn stepper(&self) -> &dyn Stepper {
        self
    }

    fn playable(&self) -> Option<&dyn Playable> {
        self.description.free_play().map(|_| self as &dyn Playable)
    }

    fn oracle(&self, most: u64) -> Option<checker::oracle::Exploration> {
        checker::oracle::explore(&*self.system, most)
    }

    fn names(&self) -> Vec<String> {
        (0..self.system.actors()).map(|index| self.name(Id::from(index))).collect()
    }

    fn lasting(&self) -> Option<Lasting<'_>> {
        Lasting::of(&self.system)
    }

    fn cut(&self, state: &AnyState, network: FinalNetwork, order: Order) -> Option<AtRest> {
        self.lasting()?.cut((&self.system, downcast(&state.0)), network, order).ok()
    }

    fn at_rest(&self, before: &AnyState, state: &AtRest) -> (AnyState, Vec<SentView>, Vec<String>) {
        let whole = state.whole::<D::Protocol>(downcast(&before.0));
        let sent = state.sent::<D::Protocol>().into_iter();
        let sent = sent.map(|(envelope, arrives)| SentView {
            message: self.message(&envelope),
            arrives: Some(arrives),
        });
        let fired = state.fired::<D::Protocol>().into_iter();
        let labels = fired.map(|(actor, timer)| self.timeout_label(&self.name(actor), &timer));
        (AnyState(Arc::new(whole)), sent.collect(), labels.collect())
    }

    fn judge_liveness(
        &self,
        asked: (&[LivenessQuestion], u8),
        options: &Options,
        watch: &Watch,
    ) -> Result<Verdicts<AnyEvent>, SearchError> {
        let untyped = |way: Vec<EventOf<D>>| way.into_iter().map(any_event::<D>).collect();
        let verdicts = liveness::judge_liveness(&self.system, asked, options, watch)?.into_iter();
        Ok(verdicts
            .map(|goals| goals.into_iter().map(|goal| goal.map(untyped)).collect())
            .collect())
    }
}
