//! The contract that every protocol in the registry has to keep. This file verifies what takes less than a
//! minute. For longer searches, `long.rs` verifies the same claims.

use crate::common::Selection::Fast;
use crate::common::{golden_counterexamples, golden_counts, instance, protocol_contract};
use checker::Engine;
use checker::system::Kind;
use registry::{BoundSpec, Request};
use testing::slow_test_sample;

#[test]
fn protocol_names_are_unique() {
    let names: Vec<_> = models::PROTOCOLS.iter().map(|protocol| protocol.name()).collect();
    assert_eq!(protocol_contract::repeated(names.iter().copied()), Vec::<&str>::new());
    for name in names {
        assert!(protocol_contract::is_kebab_case(name), "{name}");
    }
}

#[test]
fn names_within_a_protocol_are_unique() {
    for protocol in models::PROTOCOLS {
        for (what, names) in protocol_contract::names(*protocol) {
            let repeated = protocol_contract::repeated(names);
            assert!(repeated.is_empty(), "{}: {what} {repeated:?}", protocol.name());
        }
    }
}

#[test]
fn names_are_kebab_case() {
    for protocol in models::PROTOCOLS {
        for (what, names) in protocol_contract::names(*protocol) {
            for name in names {
                let is_well_formed = match what {
                    // Properties have the names that the literature uses, which may consist of several words.
                    "property" => name.split(' ').all(protocol_contract::is_kebab_case),
                    _ => protocol_contract::is_kebab_case(name),
                };
                assert!(is_well_formed, "{}: {what} `{name}`", protocol.name());
            }
        }
    }
}

#[test]
fn every_scope_bound_property_and_bug_has_a_description() {
    for protocol in models::PROTOCOLS {
        let (scopes, properties) = (protocol.scopes(), protocol.properties());
        let texts = [protocol.summary(), protocol.paper()]
            .into_iter()
            .chain(scopes.iter().map(|scope| scope.summary))
            .chain(protocol.bounds().iter().map(|bound| bound.summary))
            .chain(protocol.bounds().iter().flat_map(|b| b.values.iter().map(|v| v.summary)))
            .chain(properties.iter().map(|property| property.statement))
            .chain(protocol.bugs().iter().flat_map(|bug| [bug.summary, bug.seen_in]));
        for text in texts {
            let is_text = !text.is_empty() && text.trim() == text;
            assert!(is_text, "{}: {text:?}", protocol.name());
        }
    }
}

#[test]
fn every_protocol_has_a_default_scope_and_a_small_one() {
    for protocol in models::PROTOCOLS {
        for wanted in ["default", "small"] {
            let found = protocol.scopes().iter().any(|scope| scope.name == wanted);
            assert!(found, "{} has no scope `{wanted}`", protocol.name());
        }
    }
}

#[test]
fn every_scope_is_within_the_ranges_of_its_bounds() {
    for protocol in models::PROTOCOLS {
        for scope in protocol.scopes() {
            let values = protocol.bounds().iter().zip(&scope.bounds);
            for (BoundSpec { name, min, max, .. }, (named, value)) in values {
                assert_eq!(name, named);
                let is_within = (min..=max).contains(&&value.number);
                assert!(is_within, "{} {}: {name}={value}", protocol.name(), scope.name);
            }
        }
    }
}

#[test]
fn every_protocol_has_always_and_sometimes_properties() {
    for protocol in models::PROTOCOLS {
        for scope in protocol.scopes() {
            let properties = instance(*protocol, scope.name, None, &[]).properties();
            for kind in [Kind::Always, Kind::Sometimes] {
                let found = properties.iter().any(|property| property.kind == kind);
                assert!(found, "{} {}: no {}", protocol.name(), scope.name, kind.name());
            }
        }
    }
}

#[test]
fn every_bug_names_an_always_property_of_a_scope_that_exists() {
    for protocol in models::PROTOCOLS {
        for bug in protocol.bugs() {
            let exists = protocol.scopes().iter().any(|scope| scope.name == bug.scope);
            assert!(exists, "{} {}: no scope `{}`", protocol.name(), bug.name, bug.scope);
            let properties = instance(*protocol, bug.scope, Some(bug.name), &[]).properties();
            let breaks = properties.iter().find(|property| property.name == bug.breaks);
            assert_eq!(
                breaks.map(|property| property.kind),
                Some(Kind::Always),
                "{} {}: `{}`",
                protocol.name(),
                bug.name,
                bug.breaks
            );
        }
    }
}

#[test]
fn every_bug_is_shown_with_the_line_that_it_changes() {
    for protocol in models::PROTOCOLS {
        for bug in protocol.bugs() {
            let excerpt = instance(*protocol, bug.scope, Some(bug.name), &[]).excerpt();
            let excerpt = excerpt.unwrap_or_else(|| panic!("{} {}", protocol.name(), bug.name));
            let line = excerpt.text.lines().nth(excerpt.line - excerpt.first);
            assert!(line.is_some_and(|line| line.contains("SeededBug::")), "{excerpt:?}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn correct_protocols_satisfy_their_properties() {
    protocol_contract::scopes_hold(Fast);
}

#[test]
#[ignore = "slow"]
fn every_declared_event_has_an_effect_in_some_scope() {
    protocol_contract::every_event_fires_in_some_scope();
}

#[test]
#[ignore = "slow"]
fn every_bug_first_breaks_the_property_that_it_names() {
    protocol_contract::bugs_are_found(Fast);
}

#[test]
#[ignore = "slow"]
fn saved_counterexamples_replay_only_with_their_bug() {
    protocol_contract::counterexamples_replay_only_with_their_bug(Fast);
}

#[test]
#[ignore = "slow"]
fn counts_do_not_depend_on_threads() {
    protocol_contract::counts_do_not_depend_on_threads(Fast);
}

#[test]
#[ignore = "slow"]
fn small_scopes_have_the_counts_of_the_oracle() {
    protocol_contract::counts_agree_with_the_oracle();
}

#[test]
#[ignore = "slow"]
fn all_search_options_agree_with_the_oracle() {
    protocol_contract::all_options_agree_with_the_oracle();
}

#[test]
#[ignore = "slow"]
fn small_scopes_have_the_counts_of_stateright() {
    protocol_contract::counts_agree_with_engine(Engine::StaterightBfs);
}

#[test]
#[ignore = "slow"]
fn exact_and_depth_first_searches_agree_with_the_default_search() {
    protocol_contract::exact_and_depth_first_searches_agree();
}

#[test]
#[ignore = "slow"]
fn event_counts_add_up_to_generated_states() {
    protocol_contract::coverage_adds_up();
}

#[test]
#[ignore = "slow"]
fn counts_match_the_golden_files() {
    golden_counts::check(Fast);
}

#[test]
#[ignore = "slow"]
fn counterexamples_match_the_golden_files() {
    golden_counterexamples::check(Fast);
}

#[test]
fn golden_files_have_no_obsolete_lines() {
    assert_eq!(golden_counts::obsolete_lines(), Vec::<String>::new());
}

/// Verifies that every value of every bound gives an instance or an error, and never a panic. Errors are expected:
/// some scopes begin after a script of events, and these events can be impossible with other bounds.
#[test]
#[ignore = "slow"]
fn every_bound_value_gives_an_instance_or_an_error() {
    for protocol in models::PROTOCOLS {
        for scope in
            slow_test_sample::part(protocol.scopes(), 4, |scope| ("bound values", scope.name))
        {
            for bound in protocol.bounds() {
                for value in bound.min..=bound.max {
                    let request = Request {
                        scope: Some(scope.name.to_owned()),
                        set: vec![(bound.name.to_owned(), value.to_string())],
                        bug: None,
                    };
                    let (name, bound) = (protocol.name(), bound.name);
                    if let Err(error) = protocol.instance(&request) {
                        let said = error.to_string();
                        assert!(
                            said.contains("impossible") || said.contains("cannot happen"),
                            "{name} {bound}: {said}"
                        );
                    }
                }
            }
        }
    }
}
