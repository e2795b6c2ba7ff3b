//! Parameters of an experiment, and the values that users give them.

use std::fmt;

use base::nearest_name::nearest;

use super::Experiment;
use crate::bounds::{BoundValue, NamedValue};

/// A parameter of an experiment. Unlike a bound of a model, it can have large values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Parameter {
    /// Name of the parameter for `--set`.
    pub name: &'static str,
    /// Text for users that says what the parameter means.
    pub summary: &'static str,
    /// Smallest allowed value.
    pub min: u32,
    /// Largest allowed value.
    pub max: u32,
    /// Value if the user does not set the parameter.
    pub default: u32,
    /// Values with names, if the parameter selects a variant: the first one stands for the number 0, the second
    /// one for 1, and so on. Empty if the values are plain numbers.
    pub values: &'static [NamedValue],
}

impl Parameter {
    /// Creates a parameter that is a whole number from `min` to `max`.
    pub const fn number(
        name: &'static str,
        summary: &'static str,
        (min, max): (u32, u32),
        default: u32,
    ) -> Parameter {
        Parameter { name, summary, min, max, default, values: &[] }
    }

    /// Creates a parameter that selects one of the named values of `T`. The first value is the default.
    pub const fn choice<T: BoundValue>(name: &'static str, summary: &'static str) -> Parameter {
        let values = T::VALUES;
        Parameter { name, summary, min: 0, max: values.len() as u32 - 1, default: 0, values }
    }

    /// Returns a value as users write it: its name if it has one, and else the number.
    pub fn text(&self, value: u32) -> String {
        let named = self.values.get(value as usize);
        named.map_or_else(|| value.to_string(), |value| value.name.to_owned())
    }

    fn value_of(&self, text: &str) -> Option<u32> {
        let named = self.values.iter().position(|value| value.name == text);
        let number = named
            .map(|place| place as u32)
            .or_else(|| self.values.is_empty().then(|| text.parse().ok()).flatten())?;
        (self.min..=self.max).contains(&number).then_some(number)
    }

    /// Describes the allowed values in words, for error messages.
    fn range(&self) -> String {
        let names: Vec<_> = self.values.iter().map(|value| format!("`{}`", value.name)).collect();
        match names.as_slice() {
            [] => format!("a whole number from {} to {}", self.min, self.max),
            [most @ .., last] => format!("{} or {last}", most.join(", ")),
        }
    }
}

/// A value for each parameter of an experiment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Settings {
    parameters: &'static [Parameter],
    values: Vec<u32>,
}

impl Settings {
    /// Returns the settings in which every parameter has its default value.
    pub fn default_of(parameters: &'static [Parameter]) -> Settings {
        let values = parameters.iter().map(|parameter| parameter.default).collect();
        Settings { parameters, values }
    }

    /// Returns the value of a parameter.
    ///
    /// # Panics
    /// The experiment has no parameter with this name.
    pub fn number(&self, name: &str) -> u32 {
        let place = self.parameters.iter().position(|parameter| parameter.name == name);
        self.values[place.unwrap_or_else(|| panic!("the experiment has no parameter `{name}`"))]
    }

    /// Returns the value of a parameter that selects a variant.
    ///
    /// # Panics
    /// The experiment has no parameter with this name.
    pub fn choice<T: BoundValue>(&self, name: &str) -> T {
        T::from_number(self.number(name) as u8)
    }

    /// Returns the name of each parameter, with its value as users write it.
    pub fn texts(&self) -> impl Iterator<Item = (&'static str, String)> {
        let values = self.parameters.iter().zip(&self.values);
        values.map(|(parameter, value)| (parameter.name, parameter.text(*value)))
    }
}

/// Reason why the settings of a user are not possible.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WrongSetting {
    /// Whether the user wrote a name that does not exist.
    pub is_unknown: bool,
    message: String,
    nearest: Option<String>,
}

impl WrongSetting {
    fn new(message: String) -> WrongSetting {
        WrongSetting { is_unknown: false, message, nearest: None }
    }

    /// Creates the error for a name that does not exist. Its hint is the most similar of the `known` names.
    pub(crate) fn unknown(message: String, name: &str, known: Vec<&str>) -> WrongSetting {
        let nearest = nearest(name, known).map(str::to_owned);
        WrongSetting { is_unknown: true, message, nearest }
    }

    /// Suggests the name that the user probably meant.
    pub fn hint(&self) -> Option<String> {
        self.nearest.as_ref().map(|nearest| format!("did you mean `{nearest}`?"))
    }
}

impl fmt::Display for WrongSetting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for WrongSetting {}

/// Largest number of combinations of values that one command measures.
const MOST_SETTINGS: usize = 100;

/// Returns the settings that a user asks for in pairs of name and value. A value may be a list, such as
/// `1,2,5`, or a range, such as `1-5`. The result has one element for each combination of the values.
///
/// # Errors
/// A name does not exist, a value is out of its range, values are impossible together, or there are more than
/// a hundred combinations.
pub fn settings(
    experiment: &dyn Experiment,
    set: &[(String, String)],
) -> Result<Vec<Settings>, WrongSetting> {
    let all = combined(experiment.parameters(), set)?;
    let wrong = all.iter().find_map(|settings| experiment.validate(settings).err());
    wrong.map_or(Ok(all), |reason| {
        Err(WrongSetting::new(format!("these settings are impossible: {reason}")))
    })
}

fn combined(
    parameters: &'static [Parameter],
    set: &[(String, String)],
) -> Result<Vec<Settings>, WrongSetting> {
    let mut all = vec![Settings::default_of(parameters)];
    for (index, (name, text)) in set.iter().enumerate() {
        if set[..index].iter().any(|(earlier, _)| earlier == name) {
            let message = format!("the parameter `{name}` is set twice");
            return Err(WrongSetting::new(message));
        }
        let place = parameters.iter().position(|parameter| parameter.name == name);
        let place = place.ok_or_else(|| unknown(parameters, name))?;
        let values = values(&parameters[place], text)?;
        if all.len() * values.len() > MOST_SETTINGS {
            let message = format!(
                "the values have more than {MOST_SETTINGS} combinations, too many for one command"
            );
            return Err(WrongSetting::new(message));
        }
        let with = |settings: &Settings, value: u32| {
            let mut settings = settings.clone();
            settings.values[place] = value;
            settings
        };
        all = all.iter().flat_map(|one| values.iter().map(|v| with(one, *v))).collect();
    }
    Ok(all)
}

fn unknown(parameters: &[Parameter], name: &str) -> WrongSetting {
    let known: Vec<_> = parameters.iter().map(|parameter| parameter.name).collect();
    let message = format!("there is no parameter `{name}`; available: {}", known.join(", "));
    WrongSetting::unknown(message, name, known)
}

/// Parses the text for a parameter: a value, a list of values, or a range.
fn values(parameter: &Parameter, text: &str) -> Result<Vec<u32>, WrongSetting> {
    let mut values = Vec::new();
    for part in text.split(',').map(str::trim) {
        // Names are tried before ranges, because a name can contain a hyphen, too.
        if let Some(value) = parameter.value_of(part) {
            values.push(value);
            continue;
        }
        let ends = part.split_once('-').and_then(|(first, last)| {
            Some((parameter.value_of(first.trim())?, parameter.value_of(last.trim())?))
        });
        let range = ends.filter(|(first, last)| first <= last && parameter.values.is_empty());
        let Some((first, last)) = range else {
            let (name, range) = (parameter.name, parameter.range());
            let message = format!("the parameter `{name}` cannot be `{part}`; it must be {range}");
            let names = parameter.values.iter().map(|value| value.name).collect();
            return Err(WrongSetting {
                is_unknown: false,
                ..WrongSetting::unknown(message, part, names)
            });
        };
        // A range that is too long is cut off after one value more than allowed. The caller then reports that
        // there are too many values.
        values.extend((first..=last).take(MOST_SETTINGS + 1));
    }
    Ok(values)
}

#[cfg(test)]
mod tests {
    use super::*;

    crate::bounds! {
        /// Bounds that exist only to define the type `Coin` for these tests.
        #[allow(dead_code, reason = "only the type of its bound is needed")]
        pub struct Bounds {
            /// what the coin is like
            coin: Coin {
                /// heads and tails
                Fair = "fair",
                /// heads slightly more often than tails; the hyphen in the name must not be read as a range
                NearlyFair = "nearly-fair",
            } = Fair,
        }
    }

    const PARAMETERS: &[Parameter] = &[
        Parameter::number("nodes", "how many", (2, 10_000), 1_000),
        Parameter::choice::<Coin>("coin", "which"),
    ];

    fn asked(set: &[(&str, &str)]) -> Result<Vec<String>, String> {
        let set: Vec<_> = set.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect();
        let found = combined(PARAMETERS, &set).map_err(|error| error.to_string())?;
        let text = |one: &Settings| one.texts().map(|(_, text)| text).collect::<Vec<_>>().join(" ");
        Ok(found.iter().map(text).collect())
    }

    #[test]
    fn lists_and_ranges_give_one_setting_for_each_combination() {
        assert_eq!(asked(&[]), Ok(vec!["1000 fair".to_owned()]));
        let all = asked(&[("nodes", "2-4,9"), ("coin", "nearly-fair,fair")]).expect("settings");
        assert_eq!(all.len(), 8);
        assert_eq!([&all[0], &all[7]], ["2 nearly-fair", "9 fair"]);
        let set = [("coin".to_owned(), "nearly-fair".to_owned())];
        let one = &combined(PARAMETERS, &set).expect("settings")[0];
        assert_eq!((one.number("nodes"), one.choice::<Coin>("coin")), (1_000, Coin::NearlyFair));
    }

    #[test]
    fn errors_name_the_wrong_parameter_or_value() {
        for (set, said) in [
            (&[("node", "2")][..], "there is no parameter `node`; available: nodes, coin"),
            (&[("nodes", "1")], "cannot be `1`; it must be a whole number from 2 to 10000"),
            (&[("nodes", "9-3")], "cannot be `9-3`"),
            (&[("nodes", "")], "cannot be ``"),
            (&[("coin", "1")], "cannot be `1`; it must be `fair` or `nearly-fair`"),
            (&[("nodes", "2"), ("nodes", "3")], "the parameter `nodes` is set twice"),
            (&[("nodes", "2-200")], "more than 100 combinations"),
        ] {
            let message = asked(set).expect_err("wrong");
            assert!(message.contains(said), "{message}");
        }
    }
}
