//! The traits with which a protocol declares how its logs are read, and how a line agrees with the model.

use registry::{Bug, Picture};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::cluster::servers::{Names, Server, Servers};
use crate::lines::observation::Observation;
use crate::lines::spool::Place;
use crate::logs::Format;
use crate::validation::search::Flaws;
use base::fields::Difference;

/// A protocol against whose model logs can be checked.
pub(crate) trait Protocol: Sync + 'static {
    /// A line of a log, whatever its format was. Anything but its server may be missing.
    type Line: Serialize + DeserializeOwned + 'static;
    /// Facts about all lines that are needed before the first line is judged, such as which kinds of lines exist.
    type Survey: Default + Sync;
    /// The state of the model while lines are explained.
    type Run<'a>: Run<Self::Line>;

    /// Name of the model.
    const NAME: &'static str;
    /// The formats of logs. A file has the first format that recognises it.
    const FORMATS: &'static [Format];

    /// The protocol's word for a term.
    const TERM: &'static str = "term";

    /// Returns words by which lines of the formats are found in a file whose beginning no format recognises.
    fn marks() -> Vec<&'static str> {
        Vec::new()
    }

    /// Returns the options of `check` with which the model recovers in a partial network, and the same in words.
    fn remedy(_network: &str) -> Option<(&'static str, &'static str)> {
        None
    }

    /// Returns the role and the vote that a line shows, for the account.
    fn observe(_line: &Self::Line) -> [Option<Observation>; 2] {
        [None; 2]
    }

    /// Returns all seeded bugs of the model, each with whether a step of a [`Run`] can have it.
    fn bugs() -> Vec<(&'static Bug, bool)>;

    /// Adds a line to the survey. The lines of each server come in their order.
    fn survey(survey: &mut Self::Survey, server: Server, place: Place, line: &Self::Line);

    /// Completes the survey of logs in the format with this name. Returns the number of variants of the model that
    /// have to be tried.
    ///
    /// # Errors
    /// The model cannot represent this cluster, as the text explains.
    fn conclude(survey: &mut Self::Survey, format: &str, names: &Names) -> Result<usize, String>;

    /// Says what the lines leave out, if the search may then miss the steps that explain one of them.
    fn hidden(_survey: &Self::Survey) -> Option<&'static str> {
        None
    }

    /// Returns the model before the first line.
    fn begin<'a>(survey: &'a Self::Survey, names: &'a Names, setup: Setup) -> Self::Run<'a>;
}

/// The assumptions of one pass over the logs.
#[derive(Clone, Copy, Debug, Default)]
pub struct Setup {
    /// The variant of the model, from 0.
    pub variant: usize,
    /// Servers without a log, whose messages are believed.
    pub believed: Servers,
    /// Name of a seeded bug that steps may have.
    pub suspect: Option<&'static str>,
    /// Whether the pass finds out which seeded bugs the logs could have shown.
    pub measures_coverage: bool,
}

/// The position of a line in the succession of leaders.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Stage {
    /// The term or epoch of the server after the line.
    pub term: u64,
    /// Whether the server leaves its term with this line, or crashes. Such a line waits until all other lines of
    /// earlier terms are explained, because they may need hidden steps of this server.
    pub is_leaving: bool,
}

/// One pass over the logs.
pub(crate) trait Run<L> {
    /// Returns the stage of the next line of a server, or of its present state if its log has ended.
    fn stage(&self, server: Server, line: Option<&L>) -> Stage;

    /// Explains a line by steps of the model, and returns whether that is possible now. Other servers may first have
    /// to say more. `is_last_resort` means that none of them can go on, so that steps may be guessed or flawed.
    fn explain(&mut self, server: Server, place: Place, line: &L, is_last_resort: bool) -> bool;

    /// Lets other servers take steps that their logs do not show, and that the next line of `server` needs. `next`
    /// has the next line of each server. Returns whether a server has said something new.
    fn help(&mut self, server: Server, next: &[Option<(Place, L)>]) -> bool;

    /// Describes why no step explains a line.
    fn mismatch(&mut self, server: Server, place: Place, line: &L) -> Mismatch;

    /// Returns the invariant that the line of the last [`Run::mismatch`] breaks.
    fn broken_invariant(&self) -> Option<&'static str> {
        None
    }

    /// Returns numbers that change whenever a field does in which the line `refused` differs from the model.
    fn value(&self, _server: Server, _field: &str, _refused: &L) -> Option<(u64, u64)> {
        None
    }

    /// Returns the flawed steps that the lines so far have needed.
    fn flaws(&self) -> Flaws;

    /// Returns how much of the model the lines so far have used.
    fn usage(&self) -> Usage;

    /// Describes a line in a few words, without its server.
    fn label(&self, line: &L) -> String;

    /// Returns the message that a line sends or receives.
    fn passage(&self, line: &L) -> Option<Passage>;

    /// Returns the variables of a server as pairs of name and value; `None` while the server is down.
    fn fields(&self, server: Server) -> Option<Vec<(String, String)>>;

    /// Returns a picture of these servers for the explorer.
    fn picture(&self, servers: &[Server]) -> Picture;

    /// Returns the index up to which a server knows that entries are committed.
    fn committed(&self, server: Server) -> u64;
}

/// A message in a line.
#[derive(Clone, Debug)]
pub struct Passage {
    /// The receiver if the line sends the message, and otherwise its sender.
    pub peer: Server,
    /// Whether the line sends the message.
    pub is_sent: bool,
    /// Kind of the message.
    pub kind: &'static str,
    /// The message in a few words.
    pub label: String,
}

/// The reason why no step explains a line.
#[derive(Clone, Debug, Default)]
pub struct Mismatch {
    /// The reason as a sentence.
    pub reason: String,
    /// Fields in which the line differs from the state of the model.
    pub fields: Vec<Difference>,
    /// Steps that come nearest to the line.
    pub nearest: Vec<NearStep>,
    /// Servers whose further messages might explain the line.
    pub waits_for: Servers,
    /// The latest term that these messages can have.
    pub term: u64,
}

/// A step of the model that does not explain a line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct NearStep {
    /// The step in a few words.
    pub step: String,
    /// The reason why the step is impossible, or why it does not lead to the line.
    pub fault: String,
}

/// The parts of the model that a pass has used.
#[derive(Clone, Debug, Default)]
pub struct Usage {
    /// All kinds of steps, with the number of times that each was taken.
    pub actions: Vec<Action>,
    /// Number of steps that the model has judged, without believing anything.
    pub judged_steps: u64,
    /// Names of the seeded bugs that would have changed a step, each with the first such line.
    pub shown: Vec<(&'static str, Place)>,
    /// Number of steps that the suspected bug would have changed, whether they had the bug or not.
    pub occasions: u64,
    /// Sentences about everything that was believed, or not judged.
    pub notes: Vec<String>,
    /// The reason why logs whose lines are all explained still get no verdict.
    pub why_inconclusive: Option<String>,
}

/// A kind of step of the model.
#[derive(Clone, Debug, Serialize)]
pub struct Action {
    /// Name of the kind.
    pub name: &'static str,
    /// Number of such steps that explain lines.
    pub steps: u64,
}
