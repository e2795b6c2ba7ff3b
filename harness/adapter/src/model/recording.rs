//! Records the steps of real servers in the ghost variables.

use std::borrow::Cow;
use std::sync::Arc;

use checker::search::guarded;
use checker::system::{Cause, Step};

use super::clocks::Change;
use super::events::{Message, Timer};
use super::ghost::{Ghost, Observer};
use super::invariants::{NO_ERROR, ON_A_QUORUM};
use super::protocol::RealCode;
use crate::adapter::effects::Effects;
use crate::adapter::shown::Shown;
use crate::servers::node::Status;

const ON_HALF: &str = "half of the voters have committed an entry; that is safe only as long as an election needs more than half";

impl RealCode {
    /// Records what the invariants need.
    pub(super) fn record_safety(&self, ghost: &mut Cow<'_, Ghost>, step: &Step<'_, Self>) {
        let servers = self.servers().count;
        let is_recovering = step.after.is_some_and(|after| after.is_recovering);
        let mut observer = self.observer(ghost, step.actor.into(), is_recovering);
        if let Cause::Message { message: Message::Command(operation), .. } = step.cause {
            observer.calls(*operation);
        }
        let Some(after) = step.after else { return observer.crashes() };
        let before = step.before.filter(|before| before.status == Status::Running);
        // `Shown` is interned, so its address tells.
        let is_known = before.is_some_and(|before| {
            before.pause.is_none() && Arc::ptr_eq(&before.shown, &after.shown)
        });
        match &after.status {
            _ if after.pause.is_some() => observer.hides_log(),
            Status::Failed(error) => observer.violates(NO_ERROR, || format!("failed: {error}")),
            Status::Running if !is_known => {
                observer.shows(before.map(|before| &*before.shown), &after.shown)
            }
            _ => {}
        }
        if observer.has_committed_on_half && self.invariants.has(ON_A_QUORUM) {
            self.servers().launcher.note(ON_HALF);
        }
        for sent in step.sent.iter().filter(|sent| usize::from(sent.to) == servers) {
            if let Message::Sent(reply) = &sent.message {
                observer.replies(&reply.content);
            }
        }
    }

    /// Lets the invariants judge any result that threads give this step, now or when it is repeated.
    pub(super) fn record_for_ties(&self, ghost: &Ghost, step: &Step<'_, Self>) {
        let Some(after) = step.after.filter(|_| self.servers().has_ties()) else { return };
        let node = after.settled();
        if node.harm.get().is_some() {
            return;
        }
        let (code, mut ghost) = (self.clone(), ghost.clone());
        // The adapter never has to judge a cluster of which only a part has started.
        if matches!(step.cause, Cause::Start) {
            ghost.states.clear();
        }
        let (server, is_recovering) = (node.server, after.is_recovering);
        let before = step.before.filter(|before| before.status == Status::Running);
        let before = before.map(|before| Arc::clone(&before.shown));
        let operation = match step.cause {
            Cause::Message { message: Message::Command(operation), .. } => Some(*operation),
            _ => None,
        };
        let harm = move |shown: &Shown, effects: &Effects| {
            let mut ghost = Cow::Borrowed(&ghost);
            let is_recovering = shown.is_recovering.unwrap_or(is_recovering);
            let mut observer = code.observer(&mut ghost, server, is_recovering);
            operation.into_iter().for_each(|operation| observer.calls(operation));
            observer.shows(before.as_deref(), shown);
            let replies = effects.sent.iter().filter(|sent| sent.to == code.servers().count);
            replies.for_each(|reply| observer.replies(&reply.content));
            if !ghost.states.is_empty() {
                ghost.to_mut().states[server] = Some(shown.whole().clone());
            }
            guarded(|| code.violation(&ghost)).unwrap_or_else(|error| Some(error.to_string()))
        };
        self.servers().judge_results(node, Arc::new(harm));
    }

    /// Describes the first violated invariant, in words that continue the name of a server.
    fn violation(&self, ghost: &Ghost) -> Option<String> {
        let (name, _) =
            self.invariants.checked.iter().find(|(name, _)| !self.holds(name, ghost))?;
        let how = ghost.violations.get(name).map(|how| format!(": it {how}"));
        Some(format!("violated `{name}`{}", how.unwrap_or_default()))
    }

    fn observer<'a, 'g>(
        &'a self,
        ghost: &'a mut Cow<'g, Ghost>,
        server: usize,
        is_recovering: bool,
    ) -> Observer<'a, 'g> {
        Observer {
            ghost,
            invariants: &self.invariants,
            server,
            servers: self.servers().count,
            is_quiet: self.has_unbounded_faults,
            is_recovering,
            has_committed_on_half: false,
        }
    }

    /// Records what only the goals and the healed runs need.
    pub(super) fn record_reach(&self, ghost: &mut Cow<'_, Ghost>, step: &Step<'_, Self>) {
        if ghost.is_healed != matches!(step.cause, Cause::Timeout(Timer::Healed)) {
            ghost.to_mut().is_healed ^= true;
        }
        if matches!(step.cause, Cause::Timeout(Timer::CutOff)) {
            ghost.to_mut().cut_off |= 1 << usize::from(step.actor);
        }
        if matches!(step.cause, Cause::Timeout(Timer::Disconnect(_))) {
            self.server.timers.note_disconnect();
        }
        let Some(after) = step.after.filter(|after| !after.settled().is_idle) else { return };
        if let Cause::Timeout(timer) = step.cause
            && let Some(timer) = timer.listed()
        {
            self.server.timers.note_timeout(timer);
        }
        if let Cause::Timeout(Timer::Event(event)) = step.cause
            && let Some(index) = self.servers().declaration.index_of(event)
        {
            ghost.to_mut().effective_events |= 1 << index;
        }
        if self.servers().is_live
            && let Some(progress) = after.shown.progress().filter(|now| *now > ghost.progress)
        {
            ghost.to_mut().progress = progress;
        }
    }

    /// Records what the adapter's invariants across servers need.
    pub(super) fn record_state(&self, ghost: &mut Cow<'_, Ghost>, step: &Step<'_, Self>) {
        let server = usize::from(step.actor);
        let Some(known) = ghost.states.get(server) else { return };
        let running = step.after.filter(|after| after.status == Status::Running);
        let state = running.map(|after| after.shown.whole());
        let is_syncing = step.after.is_some_and(|after| after.pause.is_some());
        let syncing = ghost.syncing & !(1 << server) | u16::from(is_syncing) << server;
        if (known.as_ref(), ghost.syncing) != (state, syncing) {
            let ghost = ghost.to_mut();
            (ghost.states[server], ghost.syncing) = (state.cloned(), syncing);
        }
    }

    pub(super) fn record_timers(ghost: &mut Cow<'_, Ghost>, step: &Step<'_, Self>) {
        let Some(clocks) = &ghost.clocks else { return };
        let started = step.sent.iter().find_map(|sent| match &sent.message {
            Message::Started(timers) => Some(&timers[..]),
            _ => None,
        });
        let change = Change {
            server: step.actor.into(),
            fired: if let Cause::Timeout(timer) = step.cause { timer.listed() } else { None },
            started: started.unwrap_or_default(),
            set: step.after.map_or(&[], |after| &after.settled().timers),
            is_first: matches!(step.cause, Cause::Start),
        };
        if let Some(changed) = clocks.after(&change) {
            ghost.to_mut().clocks = Some(Arc::new(changed));
        }
    }
}
