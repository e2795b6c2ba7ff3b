//! Bounds of a protocol: limits that keep the number of states finite, such as the number of crashes, and
//! switches that select a variant of the protocol.

pub(crate) mod bounds_behind_limits;
pub(crate) mod runtime_bounds;

use std::fmt;

use serde::{Serialize, Serializer};

/// The bound that users can set to 0 in every protocol, to keep obsolete messages.
pub(crate) const PURGE: &str = "purge";

/// The bound that users can set to 1 in every protocol, for a system
/// [with unbounded faults](checker::system::System::with_unbounded_faults).
pub const UNBOUNDED_FAULTS: &str = "unbounded-faults";

/// Description of one bound of a protocol: its name, its meaning, and the values that users can choose.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BoundSpec {
    /// Name of the bound, as users write it after `--set` and as reports show it.
    pub name: &'static str,
    /// Text for users that says what the bound limits or selects.
    pub summary: &'static str,
    /// Smallest value that users can choose.
    pub min: u8,
    /// Largest value that users can choose.
    pub max: u8,
    /// Values with names, if the bound selects a variant of the protocol: the first one stands for the number
    /// 0, the second one for 1, and so on. Empty if the values are plain numbers.
    pub values: &'static [NamedValue],
}

/// A named value of a bound that selects a variant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NamedValue {
    /// Name of the value, as users write it after `--set` and as reports show it.
    pub name: &'static str,
    /// Text for users that says what the value means.
    pub summary: &'static str,
}

impl BoundSpec {
    /// Describes a bound whose values are plain numbers from `min` to `max`.
    pub const fn count(name: &'static str, summary: &'static str, min: u8, max: u8) -> BoundSpec {
        BoundSpec { name, summary, min, max, values: &[] }
    }

    /// Returns the name of a value; `None` if the values of this bound are plain numbers.
    pub fn name_of(&self, number: u8) -> Option<&'static str> {
        self.values.get(usize::from(number)).map(|value| value.name)
    }

    /// Parses a value that a user wrote as its name or as its number. Returns `None` for an unknown name or a
    /// number outside of the range. A switch also takes `true`, `false`, `on` and `off`.
    pub fn value_of(&self, text: &str) -> Option<u8> {
        let named = (0..=self.max).find(|number| self.name_of(*number) == Some(text));
        let number = named.or_else(|| match (text, self.max, self.values) {
            ("true" | "on", 1, []) => Some(1),
            ("false" | "off", 1, []) => Some(0),
            _ => text.parse().ok(),
        })?;
        (self.min..=self.max).contains(&number).then_some(number)
    }
}

/// Value of a bound. Texts and JSON show the name of the value if it has one, and else the number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BoundSetting {
    /// The value as a number. A named value is represented by its index in [`BoundSpec::values`].
    pub number: u8,
    /// Name of the value; `None` for a plain number.
    pub name: Option<&'static str>,
}

impl fmt::Display for BoundSetting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.name {
            Some(name) => f.write_str(name),
            None => write!(f, "{}", self.number),
        }
    }
}

impl Serialize for BoundSetting {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.name {
            Some(name) => serializer.serialize_str(name),
            None => serializer.serialize_u8(self.number),
        }
    }
}

/// Type of one bound: a number, or an enum of named values.
pub trait BoundValue: Copy + PartialEq + fmt::Debug + Send + Sync + 'static {
    /// Values with names, if this type is an enum: the first one stands for the number 0, the second one for 1,
    /// and so on. Empty if the values are plain numbers.
    const VALUES: &'static [NamedValue];

    /// Converts a number to a value of this type. The caller has to check that the number is within the range
    /// of the bound.
    fn from_number(number: u8) -> Self;

    /// Converts the value to its number. For a named value, this is the index in [`BoundValue::VALUES`].
    fn number(self) -> u8;
}

impl BoundValue for u8 {
    const VALUES: &'static [NamedValue] = &[];

    fn from_number(number: u8) -> u8 {
        number
    }

    fn number(self) -> u8 {
        self
    }
}

/// Bounds of a protocol: a struct whose fields can also be read and set by index. The macro
/// [`bounds!`](crate::bounds) defines such structs.
pub trait BoundSet: Clone + Default + PartialEq + std::fmt::Debug + Send + Sync + 'static {
    /// Descriptions of the bounds, in the order of the struct's fields. Empty if they are known only at run time.
    const SPECS: &'static [BoundSpec] = &[];

    /// Returns the descriptions of the bounds, even if they are known only at run time.
    fn specs(&self) -> &'static [BoundSpec] {
        Self::SPECS
    }

    /// Returns the values of all bounds, in the order of [`BoundSet::specs`].
    fn values(&self) -> Vec<u8>;

    /// Sets the bound with this index in [`BoundSet::specs`]. The caller has to check that the value is
    /// within the range of the bound.
    fn set(&mut self, index: usize, value: u8);
}

/// Defines the bounds of a protocol: a struct with a number for each bound, and with the summary, range and
/// default value of each. A bound that selects a variant is an enum instead, and users choose its values by
/// name.
///
/// ```
/// registry::bounds! {
///     /// The bounds of a coin.
///     pub struct Bounds {
///         /// tosses in a run
///         tosses: 0..=9 = 2,
///         /// what the coin is like
///         coin: Coin {
///             /// heads and tails
///             Fair = "fair",
///             /// heads only
///             Loaded = "loaded",
///         } = Fair,
///     }
/// }
/// assert_eq!(Bounds::default().tosses, 2);
/// assert_eq!(Bounds::default().coin, Coin::Fair);
/// ```
#[macro_export]
macro_rules! bounds {
    (
        $(#[$meta:meta])*
        pub struct $name:ident {
            $(
                #[doc = $summary:literal]
                $field:ident:
                $($min:literal..=$max:literal = $default:literal)?
                $($variants:ident {
                    $(#[doc = $meaning:literal] $variant:ident = $value:literal,)+
                } = $chosen:ident)?
                ,
            )*
        }
    ) => {
        $(#[$meta])*
        #[derive(Clone, Debug, PartialEq, Eq)]
        pub struct $name {
            $(#[doc = $summary] pub $field: $crate::bounds!(@type $($min)? $($variants)?),)*
        }

        impl Default for $name {
            fn default() -> Self {
                $name { $($field: $($default)? $($variants::$chosen)?,)* }
            }
        }

        impl $crate::BoundSet for $name {
            const SPECS: &'static [$crate::BoundSpec] = &[
                $($crate::BoundSpec {
                    name: stringify!($field),
                    summary: $summary.trim_ascii(),
                    // The smallest number of a named value is 0. This 0 is written as a product that is always 0,
                    // because a macro repetition has to contain one of its variables, here `$variant`.
                    min: $($min)? $(0 * $crate::bounds!(@count $($variant)+))?,
                    max: $($max)? $($crate::bounds!(@count $($variant)+) - 1)?,
                    values: <$crate::bounds!(@type $($min)? $($variants)?)
                        as $crate::BoundValue>::VALUES,
                },)*
            ];

            fn values(&self) -> Vec<u8> {
                vec![$($crate::BoundValue::number(self.$field),)*]
            }

            fn set(&mut self, index: usize, value: u8) {
                let setters: &[fn(&mut Self, u8)] = &[$(|bounds, value| {
                    bounds.$field = $crate::BoundValue::from_number(value);
                },)*];
                if let Some(set) = setters.get(index) {
                    set(self, value);
                }
            }
        }

        $($(
            #[doc = $summary]
            #[derive(Clone, Copy, Debug, PartialEq, Eq)]
            pub enum $variants {
                $(#[doc = $meaning] $variant,)+
            }

            impl $crate::BoundValue for $variants {
                const VALUES: &'static [$crate::NamedValue] = &[
                    $($crate::NamedValue {
                        name: $value,
                        summary: $meaning.trim_ascii(),
                    },)+
                ];

                fn from_number(number: u8) -> $variants {
                    let all = [$($variants::$variant,)+];
                    all[usize::from(number).min(all.len() - 1)]
                }

                fn number(self) -> u8 {
                    self as u8
                }
            }
        )?)*
    };
    (@type $number:literal) => { u8 };
    (@type $variants:ident) => { $variants };
    (@count $($variant:ident)+) => { [$(stringify!($variant),)+].len() as u8 };
}
