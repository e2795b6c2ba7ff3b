//! Tests that types which were renamed are still available under their older names.

use histories::linearize::{Keeps, Kept, LevelVerdict, RequiredOrder};
use traces::{Disturbance, FaultPeriod, History};

#[test]
fn older_names_stand_for_the_same_types() {
    let verdict: Kept = LevelVerdict::Undefined;
    assert_eq!(verdict, Kept::Undefined);
    let order: Keeps = RequiredOrder::Time;
    assert_eq!(order, Keeps::Time);
    let history = History::default();
    let periods: Vec<Disturbance<'_>> = history.disturbances();
    assert_eq!(periods, Vec::<FaultPeriod<'_>>::new());
}
