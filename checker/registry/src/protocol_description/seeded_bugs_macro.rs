//! Macro that defines the seeded bugs of a protocol.

/// Defines the seeded bugs of a protocol as an enum for the algorithm and as the list `BUGS` for users. Both
/// come from one definition, so that they always contain the same bugs. Each bug consists of: a comment that
/// says what the code does wrong; the variant of the enum; the name for `--bug`; the property that the bug
/// violates; the scope in which a search finds it; and a real system that made the same mistake.
///
/// Bugs that break only liveness follow in a block `liveness { … }`, which defines the list `LIVENESS_BUGS`. Each names
/// a network after its scope: `in "small" with "one-down"`.
#[macro_export]
macro_rules! seeded_bugs {
    (
        $(#[$meta:meta])*
        pub enum $bugs:ident;
        $($(#[doc = $summary:literal])+ $bug:ident = $name:literal, breaks $breaks:literal, in $scope:literal; $seen_in:literal)*
        $(liveness {
            $($(#[doc = $live_summary:literal])+ $live_bug:ident = $live_name:literal, breaks $goal:literal,
              in $live_scope:literal with $network:literal; $live_seen_in:literal)*
        })?
    ) => {
        $(#[$meta])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum $bugs {
            $($(#[doc = $summary])+ $bug,)*
            $($($(#[doc = $live_summary])+ $live_bug,)*)?
        }

        impl $bugs {
            /// Finds the variant for the name that users give to `--bug`.
            pub(crate) fn named(name: &str) -> Option<$bugs> {
                match name {
                    $($name => Some($bugs::$bug),)*
                    $($($live_name => Some($bugs::$live_bug),)*)?
                    _ => None,
                }
            }
        }

        /// Descriptions of all seeded bugs, for users.
        pub(crate) const BUGS: &[$crate::Bug] = &[
            $($crate::Bug {
                name: $name,
                breaks: $breaks,
                scope: $scope,
                summary: concat!($($summary,)+).trim_ascii(),
                seen_in: $seen_in,
            },)*
        ];

        $(
            /// Descriptions of the seeded bugs that break only liveness, for users.
            pub(crate) const LIVENESS_BUGS: &[$crate::LivenessBug] = &[
                $($crate::LivenessBug {
                    bug: $crate::Bug {
                        name: $live_name,
                        breaks: $goal,
                        scope: $live_scope,
                        summary: concat!($($live_summary,)+).trim_ascii(),
                        seen_in: $live_seen_in,
                    },
                    network: $network,
                },)*
            ];
        )?
    };
}
