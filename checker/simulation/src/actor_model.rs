//! Simulates an actor model of stateright, as it is: it has no bounds to draw.

use std::fmt::{self, Debug};
use std::hash::Hash;
use std::mem::discriminant;
use std::rc::Rc;
use std::sync::Arc;

use checker::search::stepping::{
    Act, Claim, Effect, Offer, Recovery, Run, Steppable, TypedEvent, short_hash,
};
use checker::search::{Path, SharedActor, guarded};
use checker::{SearchError, Verdict, Watch};
use stateright::actor::{
    Actor, ActorModel, ActorModelAction, ActorModelState, Envelope, LossyNetwork, Network,
};
use stateright::{Expectation, Model};

use crate::family::OneModel;
use crate::search::Search;
use crate::settings::Settings;
use crate::shrinking::replay::events_of;
use crate::shrinking::{Case, Goal};
use crate::summary::Summary;

/// An event of one of stateright's actor models.
type ActionOf<A> = ActorModelAction<<A as Actor>::Msg, <A as Actor>::Timer, <A as Actor>::Random>;
/// The name of a violated invariant, and the path to the violation.
type Counterexample<A, H> = (&'static str, Path<ActorModelState<A, H>, ActionOf<A>>);

/// Result of [`simulate_actors`]. Its `Display` text has the verdict and the counterexample.
#[non_exhaustive]
pub struct ActorOutcome<A: Actor, H> {
    /// `Holds` means only that no run has shown a violation. [`Summary::doubt`] explains `Inconclusive`.
    pub verdict: Verdict,
    /// What the runs have covered.
    pub summary: Summary,
    /// The violated invariant, and the shrunk path to it.
    pub counterexample: Option<Counterexample<A, H>>,
    /// Number of the run that has violated it, for [`Settings::run`].
    pub run: Option<u64>,
}

/// Takes random runs of a model, until one violates an `always` property or a limit is reached. `eventually` properties
/// are not evaluated, and make a pass inconclusive.
///
/// # Errors
/// The model panics, has no initial state, or is not deterministic.
pub fn simulate_actors<A, C, H>(
    model: &ActorModel<A, C, H>,
    settings: &Settings,
) -> Result<ActorOutcome<A, H>, SearchError>
where
    A: SharedActor + 'static,
    C: Sync,
    H: Clone + Debug + Hash + Send + Sync,
{
    let initial =
        guarded(|| model.init_states().pop().filter(|state| Model::within_boundary(model, state)))?;
    let initial = initial.ok_or(SearchError::NoInitialState)?;
    let actors = Actors { model, initial };
    let (summary, found) = Search::new(&OneModel::new(&actors), settings, &Watch::new()).run()?;
    let confirm =
        |case: &Case| guarded(|| actors.execute(case))?.ok_or_else(|| case.goal.unconfirmed());
    let counterexample = found.as_ref().map(|found| confirm(&found.case)).transpose()?;
    Ok(ActorOutcome {
        verdict: summary.verdict(found.is_some()),
        summary,
        counterexample,
        run: found.map(|found| found.run),
    })
}

impl<A: Actor, H> ActorOutcome<A, H> {
    /// Fails a test unless the verdict is `Holds`.
    ///
    /// # Panics
    /// With the counterexample, or the reason why the runs say too little.
    #[track_caller]
    pub fn assert_no_violation(&self) {
        assert!(self.verdict == Verdict::Holds, "{self}");
    }
}

impl<A: Actor, H> fmt::Display for ActorOutcome<A, H> {
    fn fmt(&self, text: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(((name, path), run)) = self.counterexample.as_ref().zip(self.run) else {
            return write!(text, "{}", self.summary);
        };
        write!(text, "`{name}` is violated after {} steps, in run {run}", path.len())?;
        (1..)
            .zip(&path.steps)
            .try_for_each(|(number, (action, _))| write!(text, "\n{number:4}  {action:?}"))
    }
}

/// One of stateright's actor models, in the form that random runs can step.
struct Actors<'m, A: SharedActor, C, H: Clone + Debug + Hash> {
    model: &'m ActorModel<A, C, H>,
    initial: ActorModelState<A, H>,
}

impl<A: SharedActor + 'static, C, H: Clone + Debug + Hash> Actors<'_, A, C, H> {
    /// Executes a case again; `None` if it does not violate its invariant this time.
    fn execute(&self, case: &Case) -> Option<Counterexample<A, H>> {
        let mut path = Path { initial: self.initial.clone(), steps: Vec::new() };
        for event in events_of(self, &case.steps) {
            let action: &ActionOf<A> = event.downcast_ref()?;
            path.steps.push((action.clone(), self.model.next_state(path.last(), action.clone())?));
        }
        let mut named =
            self.model.properties.iter().filter(|one| Goal::Invariant(one.name) == case.goal);
        Some((named.find(|one| !(one.condition)(self.model, path.last()))?.name, path))
    }
}

impl<A: SharedActor + 'static, C, H: Clone + Debug + Hash> Steppable for Actors<'_, A, C, H> {
    fn actors(&self) -> usize {
        self.model.actors.len()
    }

    fn keeps_order(&self) -> bool {
        matches!(self.initial.network, Network::Ordered(_))
    }

    fn claims(&self) -> Vec<Claim> {
        let properties = self.model.properties.iter();
        properties
            .map(|one| Claim {
                name: one.name,
                expectation: one.expectation.clone(),
                is_costly: false,
            })
            .collect()
    }

    fn begin(&self) -> Box<dyn Run<'_> + '_> {
        let (state, (actions, offers)) = (Rc::new(self.initial.clone()), Default::default());
        let mut run = ActorRun { model: self.model, state, actions, offers, steps: 0, last: None };
        run.update();
        Box::new(run)
    }
}

/// A run of [`Actors`] in its current state.
struct ActorRun<'m, A: SharedActor, C, H: Clone + Debug + Hash> {
    model: &'m ActorModel<A, C, H>,
    state: Rc<ActorModelState<A, H>>,
    /// The action of each offer.
    actions: Vec<ActionOf<A>>,
    offers: Vec<Offer>,
    steps: u32,
    last: Option<ActionOf<A>>,
}

impl<A: SharedActor, C, H: Clone + Debug + Hash> ActorRun<'_, A, C, H> {
    /// Lists the actions. A message that was offered before keeps its offer, and so stays late.
    fn update(&mut self) {
        self.actions.clear();
        self.model.actions(&self.state, &mut self.actions);
        self.actions.retain(|action| !matches!(action, ActorModelAction::Drop(_)));
        let new = self.actions.iter().map(|action| {
            let (act, from, actor, hashes) = match action {
                ActorModelAction::Deliver { src, dst, msg }
                | ActorModelAction::Drop(Envelope { src, dst, msg }) => {
                    (Act::Deliver, src, dst, (short_hash(discriminant(msg)), short_hash(msg)))
                }
                ActorModelAction::Timeout(id, timer) => {
                    (Act::Timeout, id, id, (short_hash(discriminant(timer)), short_hash(timer)))
                }
                ActorModelAction::SelectRandom { actor, key, random } => {
                    (Act::Random, actor, actor, (short_hash(key), short_hash(random)))
                }
                ActorModelAction::Crash(id) => (Act::Crash, id, id, (0, 0)),
                ActorModelAction::Recover(id) => (Act::Restart, id, id, (0, 0)),
            };
            Offer::new(act, ((*from).into(), (*actor).into()), hashes, self.steps)
        });
        self.offers = carried_over(new.collect(), &mut self.offers);
    }
}

fn carried_over(mut new: Vec<Offer>, old: &mut [Offer]) -> Vec<Offer> {
    let key = |offer: &Offer| (offer.content, offer.from, offer.actor, offer.act as u8);
    old.sort_unstable_by_key(key);
    for offer in new.iter_mut().filter(|offer| offer.act == Act::Deliver) {
        *offer = old.binary_search_by_key(&key(offer), key).map_or(*offer, |index| old[index]);
    }
    new
}

impl<'m, A: SharedActor + 'static, C, H: Clone + Debug + Hash> Run<'m> for ActorRun<'m, A, C, H> {
    fn offers(&mut self) -> &mut [Offer] {
        &mut self.offers
    }

    fn must_restart(&self) -> bool {
        false
    }

    fn leads(&self, _: u16) -> Option<bool> {
        None
    }

    fn take(&mut self, offer: usize, act: Act) -> Option<Effect> {
        let action = match (self.actions[offer].clone(), act) {
            (ActorModelAction::Deliver { src, dst, msg }, Act::Drop)
                if self.model.lossy_network == LossyNetwork::Yes =>
            {
                ActorModelAction::Drop(Envelope { src, dst, msg })
            }
            // A duplicating network keeps every message by itself.
            (_, Act::Drop | Act::Duplicate) => return None,
            (action, _) => action,
        };
        let next = self.model.next_state(&self.state, action.clone());
        let next = next.filter(|next| Model::within_boundary(self.model, next))?;
        let actor = usize::from(self.offers[offer].actor);
        let effect = Effect {
            storage: next.actor_storages[actor] != self.state.actor_storages[actor],
            history: short_hash(&next.history) != short_hash(&self.state.history),
            ..Effect::default()
        };
        (self.state, self.last, self.steps) = (Rc::new(next), Some(action), self.steps + 1);
        self.update();
        Some(effect)
    }

    fn last_event(&self) -> TypedEvent {
        Arc::new(self.last.clone().expect("the run has taken a step"))
    }

    fn shows(&self, claim: usize) -> bool {
        let property = &self.model.properties[claim];
        (property.condition)(self.model, &self.state)
            == (property.expectation == Expectation::Sometimes)
    }

    fn recovery(&self) -> Recovery {
        Recovery::Unknown
    }

    fn fork(&self) -> Box<dyn Run<'m> + 'm> {
        let (state, last) = (Rc::clone(&self.state), self.last.clone());
        Box::new(ActorRun {
            state,
            last,
            actions: self.actions.clone(),
            offers: self.offers.clone(),
            ..*self
        })
    }
}
