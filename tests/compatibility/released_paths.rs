//! The paths that `quorate` hides from its documentation still name the same items. `.ci/api` checks the crates behind
//! them, but cannot see what one crate exports from another.

use std::any::TypeId;

use quorate::{history, isolation, linearizability, model_checking, protocol, recording, registry};

#[expect(unused_imports, reason = "these only have to compile")]
use quorate::{
    CheckerBuilder, Quorate, QuorateActors,
    checker::{serde as _, stateright as _},
    models::{OBJECTS, bounds, flaws, generate, levels, objects, seeded_bugs},
    serde, stateright,
    suite::Suite,
};

fn assert_same<Old: 'static, New: 'static>() {
    assert_eq!(TypeId::of::<Old>(), TypeId::of::<New>(), "{}", std::any::type_name::<Old>());
}

#[test]
fn released_paths_name_the_types_of_the_supported_api() {
    assert_same::<quorate::Engine, model_checking::Engine>();
    assert_same::<quorate::Verdict, model_checking::Verdict>();
    assert_same::<quorate::search::Cut, model_checking::Cut>();
    assert_same::<quorate::checker::system::Environment, protocol::Environment>();
    assert_same::<quorate::checker::linearize::Limits, linearizability::Limits>();
    assert_same::<quorate::models::judge::Answer, linearizability::Answer>();
    assert_same::<quorate::models::isolation::Report, isolation::IsolationReport>();
    assert_same::<quorate::models::registry::Request, registry::Request>();
    assert_same::<quorate::models::register_histories::History<u8>, protocol::clients::History<u8>>(
    );
    assert_same::<quorate::traces::Options, history::ReadOptions>();
    assert_same::<quorate::recorder::Plan, recording::Plan>();
}
