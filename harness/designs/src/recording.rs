//! Updates the [`World`] after each step: the history, the clocks and the count of crashes.

use std::borrow::Cow;
use std::sync::Arc;

use adapter::threads::lock;
use adapter::{Change, Span};
use checker::system::{Cause, Step};

use crate::code::{Call, Task};
use crate::events::{Input, Message, Phase, State, Timer, choice_of};
use crate::protocol::Designed;
use crate::world::World;

impl Designed {
    /// Updates the world after a step.
    pub(crate) fn record_step(&self, world: &mut Cow<'_, World>, step: &Step<'_, Self>) {
        match step.after.map(|node| node.phase) {
            Some(Phase::Impossible) => return,
            Some(Phase::Failed(error)) => world.to_mut().error = Some(error),
            _ => {}
        }
        self.record_choices(world, step);
        self.record_history(world, step);
        record_timers(world, step);
        if self.reserves_crashes {
            record_crashes(world, step);
        }
        if self.goals.is_some() {
            self.note_messages(step);
        }
    }

    fn record_choices(&self, world: &mut Cow<'_, World>, step: &Step<'_, Self>) {
        let at = usize::from(step.actor);
        let [was_choosing, is_choosing] =
            [step.before, step.after].map(|node| choice_of(node).is_some());
        if step.after.is_none() && (world.choosing != 0 || was_choosing && self.nodes[at].takes_all)
        {
            world.to_mut().is_impossible = true;
        }
        if (self.declaration.ordered || world.clocks.is_some()) && was_choosing != is_choosing {
            world.to_mut().choosing ^= 1 << at;
        }
    }

    fn record_history(&self, world: &mut Cow<'_, World>, step: &Step<'_, Self>) {
        for sent in step.sent {
            let Message::Recorded { changes, are_repeated } = sent.message else { continue };
            match self.code.record(world.history, changes) {
                Ok(history)
                    if are_repeated && self.code.record(history, changes) != Ok(history) =>
                {
                    self.code.refuse(format!(
                        "{} can repeat a step without end that changes the history {} again; limit the retries \
                         with `times` or a guard",
                        self.name(step.actor.into()),
                        history.text,
                    ));
                }
                Ok(history) => world.to_mut().history = history,
                Err(error) => world.to_mut().error = Some(error),
            }
        }
    }

    /// Notes the kinds of messages that a step sends, and the kind that has caused it.
    fn note_messages(&self, step: &Step<'_, Self>) {
        let has_effect = step.before != step.after
            || step.sent.iter().any(|sent| sent.message != Message::Taken);
        let received = step.received().and_then(Message::content).filter(|_| has_effect);
        let sent = step.sent.iter().filter_map(|sent| sent.message.content());
        let mut kinds = lock(&self.signals.messages);
        kinds.effective.extend(received.map(|message| &*message.kind));
        kinds.sent.extend(sent.map(|message| &*message.kind));
    }
}

/// Returns the task that causes a step, or has caused the step that this choice ends.
fn task_of(before: Option<&State>, timer: Option<&Timer>) -> Option<Task> {
    match (choice_of(before), timer) {
        (Some(Input { call: Call::Act { task, .. }, .. }), _)
        | (_, Some(&Timer::Task(task, _))) => Some(task),
        _ => None,
    }
}

fn record_timers(world: &mut Cow<'_, World>, step: &Step<'_, Designed>) {
    let Some(clocks) = world.clocks.as_ref().filter(|_| choice_of(step.after).is_none()) else {
        return;
    };
    let started = step.sent.iter().flat_map(|sent| match sent.message {
        Message::Started(timers) => timers,
        _ => &[],
    });
    let started = Vec::from_iter(started.map(|&(task, (least, most))| (task, Span(least, most))));
    let fired = match step.cause {
        Cause::Timeout(timer) => task_of(None, Some(timer)),
        Cause::Random(_) => task_of(step.before, None),
        _ => None,
    };
    let change = Change {
        server: step.actor.into(),
        fired: fired.as_ref(),
        started: &started,
        set: step.after.map_or(&[], |node| node.enabled),
        is_first: matches!(step.cause, Cause::Start)
            || choice_of(step.before).is_some_and(|input| input.call == Call::FIRST_START),
    };
    if let Some(changed) = clocks.after(&change) {
        world.to_mut().clocks = Some(Arc::new(changed));
    }
}

fn record_crashes(world: &mut Cow<'_, World>, step: &Step<'_, Designed>) {
    let is_further = match (step.before, step.after) {
        (Some(before), Some(after)) => after.reserved_crashes > before.reserved_crashes,
        (Some(before), None) => before.reserved_crashes == 0,
        (None, _) => false,
    };
    if is_further {
        world.to_mut().crashes += 1;
    }
}
