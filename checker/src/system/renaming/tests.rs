//! Tests that writing a value with renamed actors produces the bytes of the value that is really renamed.

use std::collections::{BTreeMap, BTreeSet};

use stateright::actor::Id;

use super::*;

const SAME: [usize; 3] = [0, 1, 2];
/// All renamings of three actors. Each array contains the new index of every actor.
const ALL: [[usize; 3]; 6] = [SAME, [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]];

#[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize)]
enum Role {
    Alone,
    Follows(Id),
    Leads {
        #[serde(serialize_with = "by_actor")]
        known: Vec<u8>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize)]
struct Flat {
    vote: Option<Id>,
    #[serde(serialize_with = "unordered")]
    seen: BTreeSet<Id>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize)]
struct Value {
    #[serde(flatten)]
    flat: Flat,
    role: Role,
    by_peer: BTreeMap<Id, Vec<Id>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    one: Option<u8>,
    #[serde(skip_serializing_if = "Option::is_none")]
    two: Option<u8>,
}

impl Value {
    /// Renames the actors in the value itself, as a protocol author would have to do without the serializer.
    fn renamed(&self, by: &[usize]) -> Value {
        let id = |id: &Id| by.get(usize::from(*id)).map_or(*id, |index| Id::from(*index));
        let role = match &self.role {
            Role::Alone => Role::Alone,
            Role::Follows(leader) => Role::Follows(id(leader)),
            Role::Leads { known } => {
                let mut moved = known.clone();
                (0..known.len()).for_each(|index| moved[by[index]] = known[index]);
                Role::Leads { known: moved }
            }
        };
        let entry = |(peer, others): (&Id, &Vec<Id>)| (id(peer), others.iter().map(&id).collect());
        Value {
            flat: Flat {
                vote: self.flat.vote.as_ref().map(&id),
                seen: self.flat.seen.iter().map(&id).collect(),
            },
            role,
            by_peer: self.by_peer.iter().map(entry).collect(),
            ..self.clone()
        }
    }
}

fn ids(indices: &[usize]) -> Vec<Id> {
    indices.iter().map(|index| Id::from(*index)).collect()
}

/// Returns test values that combine several variants of each field.
fn values() -> Vec<Value> {
    let roles = [
        Role::Alone,
        Role::Follows(Id::from(1)),
        Role::Follows(Id::from(7)),
        Role::Leads { known: vec![0, 3, 5] },
        Role::Leads { known: vec![3, 3, 5] },
    ];
    let sets: [&[usize]; 4] = [&[], &[2], &[0, 2], &[0, 1, 9]];
    let maps: [&[(usize, &[usize])]; 3] = [&[], &[(0, &[1, 0])], &[(0, &[]), (2, &[0, 1])]];
    let numbers = [(None, None), (Some(1), None), (None, Some(1))];
    let mut values = Vec::new();
    for role in &roles {
        for seen in sets {
            for map in maps {
                for (one, two) in numbers {
                    for vote in [None, Some(Id::from(0)), Some(Id::from(2))] {
                        let by_peer = map.iter().map(|(peer, of)| (Id::from(*peer), ids(of)));
                        values.push(Value {
                            flat: Flat { vote, seen: ids(seen).into_iter().collect() },
                            role: role.clone(),
                            by_peer: by_peer.collect(),
                            one,
                            two,
                        });
                    }
                }
            }
        }
    }
    values
}

#[test]
fn serializing_with_a_renaming_equals_renaming_before_serializing() {
    for value in values() {
        for by in ALL {
            assert_eq!(
                renamed(&value, &by),
                renamed(&value.renamed(&by), &SAME),
                "{value:?} {by:?}"
            );
        }
    }
}

#[test]
fn different_values_are_serialized_to_different_bytes() {
    for by in ALL {
        let bytes: BTreeSet<_> = values().iter().map(|value| renamed(value, &by)).collect();
        assert_eq!(bytes.len(), values().len());
    }
}

#[test]
fn no_serialized_value_is_a_prefix_of_another() {
    let bytes: Vec<_> = values().iter().map(|value| renamed(value, &SAME)).collect();
    for (index, one) in bytes.iter().enumerate() {
        let begun = bytes.iter().enumerate().filter(|(_, other)| other.starts_with(one));
        assert_eq!(begun.map(|(index, _)| index).collect::<Vec<_>>(), [index]);
    }
}

#[test]
fn the_order_of_a_list_matters_unless_it_is_marked_unordered() {
    let (one, two) = (vec![1u8, 2], vec![2u8, 1]);
    assert_ne!(renamed(&one, &SAME), renamed(&two, &SAME));
    assert_eq!(renamed(&Unordered(&one), &SAME), renamed(&Unordered(&two), &SAME));
    assert_ne!(renamed(&Unordered(&one), &SAME), renamed(&Unordered(&vec![1u8, 2, 2]), &SAME));
}

#[test]
#[should_panic(expected = "marked as a list")]
fn marking_a_value_that_is_no_list_as_unordered_panics() {
    renamed(&Unordered(&Some(vec![1u8])), &SAME);
}

#[test]
fn renamings_begin_with_the_identity_and_permute_only_the_given_actors() {
    let all = renamings(&[0, 2, 3], 5);
    assert_eq!(all.len(), 6);
    assert_eq!(all[0], [0, 1, 2, 3, 4]);
    for (index, renaming) in all.iter().enumerate() {
        assert_eq!((renaming[1], renaming[4]), (1, 4));
        assert!(!all[..index].contains(renaming));
        let mut names = renaming.clone();
        names.sort_unstable();
        assert_eq!(names, [0, 1, 2, 3, 4]);
    }
}
