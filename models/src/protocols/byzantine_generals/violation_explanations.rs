//! Explains a violation of a property of the Byzantine generals in one sentence, which names the generals
//! that cause the violation, and the steps in which they act.

use checker::system::{Course, Place, View, Witness};

use super::Army;
use super::properties::{disagreeing, disobedient, undecided};
use super::state::{COMMANDER, General, Order};

/// The path that is explained.
type Run<'a> = Course<'a, Army>;

pub(super) fn witness(property: &str, run: &Run<'_>) -> Option<Witness> {
    let view = View { protocol: run.protocol, state: run.last() };
    match property {
        "agreement" => {
            let both = disagreeing(&view)?;
            let both = both.map(|(general, order)| (vec![informed(run, general)], does(order)));
            Some(Witness::each(both).say(": both lieutenants are loyal"))
        }
        "obedience"
        | "loyal generals need no algorithm"
        | "a loyal lieutenant disobeys a loyal commander" => {
            let (general, order) = disobedient(&view)?;
            let commander =
                run.is(COMMANDER.index().into(), "gave its order", |s| s.order.is_some());
            let said = match order {
                Order::Attack => "says to retreat",
                Order::Retreat => "says to attack",
            };
            Some(Witness::each([
                (commander.into_iter().collect(), said.to_owned()),
                (vec![informed(run, general)], does(order)),
            ]))
        }
        "every loyal lieutenant decides" => {
            let waiting = informed(run, undecided(&view)?);
            Some(Witness::of(waiting).say(" never decides, although all messages have arrived"))
        }
        _ => None,
    }
}

fn does(order: Order) -> String {
    match order {
        Order::Attack => "attacks".to_owned(),
        Order::Retreat => "retreats".to_owned(),
    }
}

/// Returns a general with the step in which it received its last message, because its decision
/// rests on that message.
fn informed(run: &Run<'_>, general: General) -> Place {
    let id = general.index().into();
    let now = run.last().state_of(id);
    run.since(id, "received its last message", |state| state.state_of(id) == now)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::protocols::byzantine_generals::ByzantineGenerals;
    use crate::protocols::byzantine_generals::state::{Message, State};
    use crate::protocols::shared::test_violation_explanation;

    #[test]
    fn witness_names_a_loyal_general_who_disobeys_the_commander() {
        let property = "loyal generals need no algorithm";
        let text =
            test_violation_explanation::witness(&ByzantineGenerals, "three", property, |state| {
                let mut change = |general: General, change: &dyn Fn(&mut State)| {
                    let local = Arc::make_mut(&mut state.locals[general.index()]);
                    change(&mut local.running.as_mut().expect("a general").state);
                };
                change(COMMANDER, &|state| state.order = Some(Order::Attack));
                for route in [vec![COMMANDER], vec![COMMANDER, General(2)]] {
                    let told = Message { order: Order::Retreat, route };
                    change(General(1), &|state| {
                        state.told.insert(told.clone());
                    });
                }
            });
        assert_eq!(text, "0 (1) says to attack, and 1 (1) retreats");
    }
}
