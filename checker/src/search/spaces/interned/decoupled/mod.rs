//! Decoupled search: explores a system with any number of crashes, duplicates and repeated timers.
//!
//! A message stays in flight for ever, and these events are not counted. Most steps are then *silent*: they send nothing
//! new, and change neither the history nor the counters, which together are the *centre*. A *set-state* has a centre,
//! and for each actor an inbox and a set of local states that is closed under silent steps. No actor notices the silent
//! steps of another, so every combination of these local states is reachable. Only the other steps branch. A set-state
//! whose sets contain those of another can do all that the other can, and subsumes it.
//!
//! With symmetry, a set-state is renamed so that it has its region's history, and is compared under every renaming that
//! keeps this history. Renamed local states come from running the renamed transitions, which also verifies
//! `interchangeable`.
//!
//! `docs/internals/unbounded-faults.md` says why the search is exact. The oracles in
//! `tools/testing/src/unbounded_faults.rs` are a plain search that keeps all messages, and bounded searches.

mod closure;
mod dead_messages;
mod path;
mod properties;
mod region;
mod retrace;
mod saturation;
mod sets;
mod shared;
mod steps;
mod subsumption;
mod waves;

use std::panic::resume_unwind;

use rustc_hash::FxHashSet;

use self::sets::{Centre, Row, members};
use self::shared::{Shared, Shortcuts};
use self::waves::Waves;
use super::machines::actor_system_interface::{Evidence, Machine};
use super::symmetry::Kind;
use super::verification::changed_fields::changed_fields;
use super::{Interned, property_bitsets};
use crate::search::common::findings::Findings;
use crate::search::common::finish_condition::Plan;
use crate::search::common::path::Trail;
use crate::search::common::untyped_values::Part;
use crate::search::common::watch::Watch;
use crate::search::spaces::Space;
use crate::system::{CONTRADICTS_ITSELF, UnboundedFaults};

/// Number of new beginnings with fewer dropped messages, after which none is dropped.
const MOST_CORRECTIONS: u32 = 6;
/// Number of set-states at which dropped messages are first verified, so that a long search does not begin again only at
/// its end.
const FIRST_VERIFICATION: u64 = 50_000;

/// Explores a system with unbounded faults. Panics if the protocol does, or contradicts itself.
pub(crate) fn explore(
    machine: &dyn Machine,
    unbounded: &UnboundedFaults,
    plan: &Plan,
    watch: &Watch,
) -> Findings<Part> {
    let space =
        Interned::new(machine, plan).expect("`with_unbounded_faults` refuses larger systems");
    let first = machine.take_apart(&machine.initial()[0]).history;
    let forgets_at_once = machine.begin_event(&first).is_none_or(|begun| begun == first);
    let mut shortcuts = Shortcuts {
        drops_messages: true,
        drops_answered: true,
        kept_messages: FxHashSet::default(),
        forgets_at_once,
        unjudged: 0,
    };
    let mut corrections = 0;
    loop {
        let result = attempt(&Shared::new(&space, &shortcuts, watch), plan);
        match result {
            Ok(findings) => return findings,
            Err(Setback::HeededAnswer) => shortcuts.drops_answered = false,
            Err(Setback::Dropped(messages)) => {
                corrections += 1;
                shortcuts.drops_messages = corrections <= MOST_CORRECTIONS;
                shortcuts.kept_messages.extend(messages);
            }
            Err(Setback::NoPath(property)) => match space.shape.properties[property].0 {
                name if unbounded.undeclared.contains(&name) => shortcuts.unjudged |= 1 << property,
                _ if shortcuts.forgets_at_once => shortcuts.forgets_at_once = false,
                name => resume_unwind(Box::new(format!(
                    "{CONTRADICTS_ITSELF}: `{name}` has another result on a path than in the search. Either it reads \
                     the network or the counters of faults although `reads_network` denies it, or `record` treats \
                     interchangeable actors differently"
                ))),
            },
        }
        watch.restart();
    }
}

/// The sign that one of the [`Shortcuts`] was wrong.
enum Setback {
    /// An answer to a dropped message has an effect.
    HeededAnswer,
    /// These messages were dropped, but may have an effect.
    Dropped(FxHashSet<u32>),
    /// A set-state shows the property with this index, but the path to it does not.
    NoPath(usize),
}

fn attempt<'s>(shared: &'s Shared<'s>, plan: &'s Plan) -> Result<Findings<Part>, Setback> {
    let mut waves = Waves::new(shared, plan);
    let mut is_complete = explore_and_verify(shared, &mut waves)?;
    if waves.explorers().any(|explorer| explorer.closer.steps.reads_sender) {
        is_complete = false;
        let remark = "`never_delivered` asks for the sender or for restarts, which unbounded faults do not support";
        shared.watch.remark(remark.to_owned());
    }
    let trails = trails(shared, &waves)?;
    if let Some(growing) = &waves.total.growing {
        shared.watch.remark(describe_growth(shared, growing));
    }
    Ok(Findings {
        trails,
        generated: waves.total.generated,
        exhausted: is_complete,
        exact: shared.space.symmetry.is_none(),
        renamings: shared.space.renamings(),
        explored: waves.total.explored,
        ..Findings::of_no_states(0)
    })
}

/// Returns whether the search is complete.
fn explore_and_verify(shared: &Shared<'_>, waves: &mut Waves<'_>) -> Result<bool, Setback> {
    let mut next_verification = FIRST_VERIFICATION;
    while waves.explore_next() {
        if waves.heeds_answers() {
            return Err(Setback::HeededAnswer);
        }
        if !waves.is_complete() && waves.total.explored < next_verification {
            continue;
        }
        next_verification = 8 * waves.total.explored;
        shared.verify_symmetry();
        waves.explorer().judge.verify_symmetry();
        let wrong = dead_messages::wrongly_dropped(shared, waves);
        if shared.watch.stopped().is_some() {
            break;
        }
        if !wrong.is_empty() {
            return Err(Setback::Dropped(wrong));
        }
        if waves.is_complete() {
            return Ok(true);
        }
    }
    Ok(false)
}

fn trails(shared: &Shared<'_>, waves: &Waves<'_>) -> Result<Vec<Option<Trail<Part>>>, Setback> {
    let machine = shared.space.machine;
    let mut trails = vec![None; shared.space.shape.properties.len()];
    let mut explorer = waves.explorer();
    explorer.closer.heeds_limits = false;
    explorer.judge.heeds_limits = false;
    for &(shown, origin) in &waves.total.found {
        for property in property_bitsets::members(shown) {
            explorer.judge.want(1 << property);
            let outcomes = retrace::retrace(waves, &mut explorer, origin);
            let is_real = |trail: &Trail<Part>| {
                let first = machine.initial().swap_remove(0);
                let last = trail
                    .actions
                    .iter()
                    .try_fold(first, |state, action| machine.next(&state, action));
                last.is_some_and(|last| machine.shows(property, &Evidence::State(&last)))
            };
            let trail = path::path(&mut explorer, &outcomes).filter(is_real);
            trails[property] = Some(trail.ok_or(Setback::NoPath(property))?);
        }
    }
    Ok(trails)
}

/// Names the fields in which the newest local state of a set-state, or else its history, differs from the initial one.
fn describe_growth(shared: &Shared<'_>, (centre, row): &(Centre, Row)) -> String {
    const MOST_CHARACTERS: usize = 300;
    let space = shared.space;
    let changes = |kind, numbers: [u32; 2]| {
        let [before, after] =
            numbers.map(|number| space.machine.describe(&space.piece(kind, number)));
        changed_fields(&before, &after).join(", ").chars().take(MOST_CHARACTERS).collect::<String>()
    };
    let (first_centre, first_row) = &shared.initial;
    let locals = row.iter().step_by(2).flat_map(|set| shared.locals.get(*set));
    let newest = locals
        .filter(|local| space.machine.is_running(&space.tables.locals.item(**local).0.1))
        .max();
    let of_actor = newest.map(|&newest| {
        let slot = shared.slot_of(newest);
        (
            format!("actor {slot}"),
            changes(Kind::Local, [shared.locals.get(first_row[members(slot)])[0], newest]),
        )
    });
    let of_history =
        ("the history".to_owned(), changes(Kind::History, [first_centre.history, centre.history]));
    let changed =
        of_actor.into_iter().chain([of_history]).filter(|(_, changes)| !changes.is_empty());
    let changed: Vec<_> = changed.map(|(what, changes)| format!("in {what}, {changes}")).collect();
    format!("states seem to grow without end when faults are unbounded: {}", changed.join("; "))
}
