//! Implements [`UntypedSystem`] for the systems of every protocol. The code in this file is compiled again for
//! each protocol, and the code that uses the trait only once.

use std::any::Any;
use std::sync::{Arc, OnceLock};

use checker::fingerprint::{Fingerprint, fingerprint};
use checker::search::liveness::{
    self, AtRest, FinalNetwork, Lasting, LivenessQuestion, Order, Verdicts,
};
use checker::search::scale::{Scale, ScaleError, ScaleReport, search_system_at_scale};
use checker::search::{GraphError, GraphWork, Path, guarded, with_question_graph};
use checker::system::{
    Course, Envelope, Environment, Event, Ignored, Linked, Links, Pace, Property, Protocol,
    QuestionKeys, SingleStep, Subject, System, SystemState, Transition, UnboundedFaults, Witness,
    is_same_kind, variant_of,
};
use checker::{Limits, Options, SearchError, Watch};
use stateright::Model;
use stateright::actor::{Actor, Id};

use super::coverage::{Covered, Declared, DeclaredTimer, kinds_of_commands, variant};
use super::history_explanation;
use super::untyped_system::{
    AnyEvent, AnyPath, AnySingleStep, AnyState, AnyTransition, EventContent, EventHead, Searched,
    UntypedSystem,
};
use crate::protocol_description::free_play::{Badge, FreePlay};
use crate::protocol_description::{Describe, PropertyInfo};
use crate::register_histories::refused_by;
use crate::view::default_texts::{tree, with_names};
use crate::view::table::Table;
use crate::view::{ActorView, MessageView, SentView, StateView, json};

/// A system of actors, together with the protocol's description, which provides names and texts.
pub(crate) struct TypedSystem<D: Describe> {
    description: &'static D,
    system: Arc<System<D::Protocol>>,
    question_keys: OnceLock<QuestionKeys>,
    /// Names of the actors by index, followed by that of the clients.
    names: OnceLock<Arc<[String]>>,
}

/// The actor of a described protocol. The aliases below name the types that depend on it.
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

    fn free_play(&self) -> &dyn FreePlay<D::Protocol, D::Bounds> {
        self.description.free_play().expect("a game begins only in a protocol with free play")
    }

    /// Returns the names of the actors by index, followed by that of the clients.
    fn all_names(&self) -> &Arc<[String]> {
        self.names.get_or_init(|| names_with_clients(self))
    }

    /// Calls a method of the description whose default shows each `Id` as the name of its actor.
    fn describe<T>(&self, describe: impl FnOnce(&D) -> T) -> T {
        with_names(self.all_names(), || describe(self.description))
    }

    fn message_label(&self, message: &MessageOf<D>) -> String {
        self.describe(|description| description.message_label(message))
    }

    fn timeout_label(&self, actor: &str, timer: &<ActorOf<D> as Actor>::Timer) -> String {
        self.describe(|description| description.timeout_label(actor, timer))
    }

    fn message(&self, envelope: &Envelope<MessageOf<D>>) -> MessageView {
        MessageView {
            from: self.name(envelope.from.into()),
            to: self.name(envelope.to.into()),
            message: json(&envelope.message),
            label: self.message_label(&envelope.message),
        }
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

fn any_events<D: Describe>(events: Vec<EventOf<D>>) -> Vec<AnyEvent> {
    let mut all = Vec::with_capacity(events.len());
    // Loops instead of iterator adapters, each of which would add several functions for each protocol.
    for event in events {
        all.push(any_event::<D>(event));
    }
    all
}

fn deliveries<D: Describe>(envelopes: Vec<Envelope<MessageOf<D>>>) -> Vec<AnyEvent> {
    let mut all = Vec::with_capacity(envelopes.len());
    for envelope in envelopes {
        all.push(any_event::<D>(Event::Deliver(envelope)));
    }
    all
}

fn any_single_step<D: Describe>(step: SingleStep<D::Protocol>) -> AnySingleStep {
    AnySingleStep {
        state: AnyState(Arc::new(step.state)),
        sent: deliveries::<D>(step.sent),
        lost: deliveries::<D>(step.lost),
        is_changed: step.is_changed,
    }
}

fn names_with_clients(system: &dyn UntypedSystem) -> Arc<[String]> {
    (0..=system.steppable().actors()).map(|index| system.name(index)).collect()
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
        any_events::<D>(events)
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

    fn transition(
        &self,
        state: &AnyState,
        event: &AnyEvent,
        is_scripted: bool,
    ) -> Option<AnyTransition> {
        let (state, event) = (downcast(&state.0), downcast(&event.0));
        let Transition { state, sent: envelopes, lost, obsolete } = match is_scripted {
            true => self.system.scripted(state, event)?,
            false => self.system.transition(state, event)?,
        };
        let mut sent = Vec::with_capacity(envelopes.len());
        for one in envelopes {
            sent.push((any_event::<D>(Event::Deliver(one.envelope)), one.arrives));
        }
        let (lost, obsolete) = (deliveries::<D>(lost), deliveries::<D>(obsolete));
        Some(AnyTransition { state: AnyState(Arc::new(state)), sent, lost, obsolete })
    }

    fn remark(&self, state: &AnyState, event: &AnyEvent) -> Option<String> {
        self.protocol().remark(downcast(&state.0), downcast(&event.0))
    }

    fn satisfies(&self, state: &AnyState, property: usize) -> bool {
        let property = &self.system.described_properties()[property];
        property.is_satisfied(self.protocol(), downcast(&state.0))
    }

    fn witness(&self, path: &AnyPath, property: usize) -> (Witness, bool) {
        let steps = path.steps.iter();
        let steps = steps.map(|(e, s)| (downcast::<EventOf<D>>(&e.0).actor(), downcast(&s.0)));
        let course = Course::new(self.protocol(), downcast(&path.initial.0), steps);
        let property = &self.system.described_properties()[property];
        let own = self.protocol().witness(property.name, &course);
        let own = own.or_else(|| self.unexplained_answers(property, &course));
        let is_default = own.is_none();
        (own.unwrap_or_else(|| property.witness(&course)), is_default)
    }

    fn fingerprint(&self, state: &AnyState) -> Fingerprint {
        fingerprint(downcast::<StateOf<D>>(&state.0))
    }

    fn is_state(&self, state: &AnyState) -> bool {
        state.0.is::<StateOf<D>>()
    }

    fn name(&self, index: usize) -> String {
        match index == self.system.actors() {
            true => "client".to_owned(),
            false => self.description.name_within(self.protocol(), index),
        }
    }

    fn actor(&self, state: &AnyState, index: usize) -> ActorView {
        let local = &downcast::<StateOf<D>>(&state.0).locals[index];
        let running = local.running.as_ref();
        ActorView {
            name: self.name(index),
            crashed: running.is_none(),
            state: json(&running.map(|running| &running.state)),
            timers: json(&running.map(|running| &running.timers)),
            storage: json(&local.storage),
            fields: running.map_or(Vec::new(), |running| {
                self.describe(|description| description.fields(&running.state))
            }),
        }
    }

    fn show_rest(&self, state: &AnyState) -> StateView {
        let typed = downcast::<StateOf<D>>(&state.0);
        StateView {
            actors: Vec::new(),
            network: Vec::new(),
            history: json(&*typed.aux),
            spent: Some(typed.spent.clone()),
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

    fn in_flight(&self, state: &AnyState) -> Vec<AnyEvent> {
        deliveries::<D>(downcast::<StateOf<D>>(&state.0).network.in_flight())
    }

    fn head(&self, event: &AnyEvent) -> EventHead {
        let event = downcast::<EventOf<D>>(&event.0);
        let from = match event.subject() {
            Subject::Message(envelope) => Some(envelope.from.into()),
            _ => None,
        };
        EventHead { kind: event.described(), actor: event.actor().into(), from }
    }

    fn content(&self, event: &AnyEvent) -> EventContent {
        let event = downcast::<EventOf<D>>(&event.0);
        let actor = || self.name(event.actor().into());
        match event.subject() {
            Subject::Actor => EventContent::Nothing,
            Subject::Message(envelope) => EventContent::Message(self.message(envelope)),
            Subject::Timer(timer) => EventContent::Local {
                detail: json(timer),
                label: self.timeout_label(&actor(), timer),
            },
            // Has the key as well as the value, because two open choices can offer the same value.
            Subject::Choice(key, value) => EventContent::Local {
                detail: json(&(key, value)),
                label: self.describe(|description| description.choice_label(&actor(), key, value)),
            },
            Subject::Command(number) => match self.protocol().command(number) {
                Some(command) => EventContent::Command {
                    message: Some(json(&command)),
                    label: self.message_label(&command),
                },
                None => EventContent::Command { message: None, label: format!("command {number}") },
            },
            Subject::Round(trigger, peers) => EventContent::Round {
                trigger: any_event::<D>(trigger.clone()),
                peers: peers.iter().copied().map(usize::from).collect(),
            },
        }
    }

    fn content_key(&self, event: &AnyEvent) -> Fingerprint {
        match downcast::<EventOf<D>>(&event.0).subject() {
            Subject::Message(envelope) => fingerprint(&envelope.message),
            Subject::Timer(timer) => fingerprint(timer),
            _ => 0,
        }
    }

    fn round_label(&self, trigger: &AnyEvent, label: String, reached: &[String]) -> String {
        self.description.round_label(downcast(&trigger.0), label, reached)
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
            commands: self.commands(),
            may_crash: (0..self.system.actors()).any(|i| self.protocol().may_crash(Id::from(i))),
        }
    }

    fn is_same_kind(&self, one: &AnyEvent, other: &AnyEvent) -> bool {
        is_same_kind::<D::Protocol>(downcast(&one.0), downcast(&other.0))
    }

    fn covered(&self, event: &AnyEvent, commands: &[Option<String>]) -> Covered {
        let event = downcast::<EventOf<D>>(&event.0);
        let subject = match event.subject() {
            Subject::Round(trigger, _) => trigger.subject(),
            subject => subject,
        };
        let mut covered = Covered::of(event.kind());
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

    fn commands(&self) -> Vec<Option<String>> {
        let mut texts = Vec::new();
        for number in 1..=self.system.environment().commands {
            let Some(command) = self.protocol().command(number) else { break };
            texts.push(format!("{command:?}"));
        }
        kinds_of_commands(&texts)
    }

    fn steppable(&self) -> &dyn checker::search::stepping::Steppable {
        &*self.system
    }

    fn search(&self, options: &Options, watch: &Watch) -> Result<Searched, SearchError> {
        Ok(checker::search_system(&self.system, options, watch)?.map(any_path::<D>, any_event::<D>))
    }

    fn search_at_scale(
        &self,
        options: &Options,
        scale: &Scale<'_>,
        watch: &Watch,
    ) -> Result<(Searched, ScaleReport), ScaleError> {
        let (report, facts) = search_system_at_scale(&self.system, options, scale, watch)?;
        Ok((report.map(any_path::<D>, any_event::<D>), facts))
    }

    fn oracle(&self, most: u64) -> Option<checker::oracle::Exploration> {
        checker::oracle::explore(&*self.system, most)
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
        let labels =
            fired.map(|(actor, timer)| self.timeout_label(&self.name(actor.into()), &timer));
        (AnyState(Arc::new(whole)), sent.collect(), labels.collect())
    }

    fn judge_liveness(
        &self,
        asked: (&[LivenessQuestion], u8),
        options: &Options,
        watch: &Watch,
    ) -> Result<Verdicts<AnyEvent>, SearchError> {
        let verdicts = liveness::judge_liveness(&self.system, asked, options, watch)?.into_iter();
        Ok(verdicts
            .map(|goals| goals.into_iter().map(|goal| goal.map(any_events::<D>)).collect())
            .collect())
    }

    fn keeps_order(&self) -> bool {
        self.system.keeps_order()
    }

    fn start(&self) -> AnySingleStep {
        any_single_step::<D>(self.system.first_single_step())
    }

    fn single_step(&self, state: &AnyState, event: &AnyEvent) -> Option<AnySingleStep> {
        Some(any_single_step::<D>(self.system.single_step(downcast(&state.0), downcast(&event.0))?))
    }

    fn reaction(&self, state: &AnyState, event: &AnyEvent) -> Option<AnySingleStep> {
        Some(any_single_step::<D>(self.system.reaction_to(downcast(&state.0), downcast(&event.0))?))
    }

    fn single_events(&self, state: &AnyState) -> Vec<AnyEvent> {
        any_events::<D>(self.system.single_events(downcast(&state.0)))
    }

    fn question(&self, state: &AnyState, event: &AnyEvent) -> Fingerprint {
        let event = downcast::<EventOf<D>>(&event.0);
        let local = &downcast::<StateOf<D>>(&state.0).locals[usize::from(event.actor())];
        self.question_keys().key::<D::Protocol>(local, event)
    }

    fn with_graph(
        &self,
        limits: &Limits,
        watch: &Watch,
        work: &mut GraphWork<'_, AnyEvent>,
    ) -> Result<(), GraphError> {
        let system = (&*self.system, self.question_keys());
        with_question_graph(system, (limits, watch), &mut |graph, follow| {
            work(graph, &mut |edges, seed| {
                let events = follow(edges, seed)?;
                let steps = guarded(|| self.system.in_single_steps(&events))?;
                let message = "an event that was possible is impossible the second time".to_owned();
                Ok(any_events::<D>(steps.ok_or(SearchError::Panicked { message })?))
            });
        })
    }

    fn has_free_play(&self) -> bool {
        self.description.free_play().is_some()
    }

    fn urgency(&self, state: &AnyState, links: Links, event: &AnyEvent) -> Pace {
        let Event::Timeout { actor, timer } = downcast::<EventOf<D>>(&event.0) else {
            return Pace::Never;
        };
        let state = downcast::<StateOf<D>>(&state.0);
        let states = (0..state.locals.len()).map(|index| state.state_of(Id::from(index)));
        self.free_play().urgency(
            &Linked::new(self.protocol(), states.collect(), links),
            *actor,
            timer,
        )
    }

    fn badge(&self, state: &AnyState, actor: usize) -> Option<Badge> {
        Some(self.free_play().badge(downcast::<StateOf<D>>(&state.0).state_of(Id::from(actor))?))
    }

    fn are_linked(&self, one: usize, other: usize) -> bool {
        self.free_play().are_linked(self.protocol(), one, other)
    }

    fn tolerates_loss(&self) -> bool {
        self.free_play().tolerates_loss()
    }
}
