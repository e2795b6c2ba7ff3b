//! Seeded bugs of Totem: deliberate mistakes in the algorithm, so that users can see how a search finds a
//! violation. Each bug is off unless the user names it with `--bug`.

use registry::seeded_bugs;

seeded_bugs! {
    /// Seeded bug: a deliberate mistake in the algorithm, which a search has to find.
    pub enum SeededBug;

    /// A processor that has not seen the token for too long creates a new one for the same ring, without
    /// asking the others.
    TwoTokens = "two-tokens", breaks "one token for a ring and a number", in "default";
    "a group whose time-out for a lost token is shorter than one rotation of the token under load"

    /// The holder of the token numbers its messages from the highest number that it has received, and not
    /// from the highest number in the token.
    CountsItself = "counts-itself", breaks "one order for all members of a ring", in "small";
    "systems in which only the holder of a lock may write, but every writer numbers its messages with a counter of \
     its own"

    /// A message is delivered as soon as it arrives, even if an earlier one is missing.
    BeyondGap = "beyond-gap", breaks "no message is delivered beyond a gap", in "small";
    "a receiver that delivers all messages that it has, up to the highest number, instead of stopping at the first \
     missing one"

    /// A processor delivers a message as safe when the token says for the first time that every member has
    /// it. Only a second time in a row would prove this.
    SafeAtOnce = "safe-at-once", breaks "safe messages reach every member", in "safe";
    "a group that delivers a message after one rotation of the token instead of two, when the members before the \
     sender have not confirmed the message yet"

    /// A new ring begins without the messages that only some members of the old ring have received.
    NothingRecovered = "nothing-recovered", breaks "who goes on together has delivered the same", in "default";
    "a group that installs its new list of members before all of them have received the messages of the old group"

    /// When a ring has ended, a processor delivers all messages that are left, even if an earlier message is
    /// missing on which they may depend.
    OrphansDelivered = "orphans-delivered", breaks "no message is delivered without its causes", in "orphans";
    "a group that delivers the second of two messages of a crashed member, although nobody has received the first"

    /// A processor does not write the highest ring number to disk. After a restart, it may give a new ring
    /// the identifier of an earlier one.
    RingForgotten = "ring-forgotten", breaks "who goes on together has delivered the same", in "join";
    "a server that numbers each new configuration of its group with a counter that is only in memory, and therefore \
     uses old numbers again after a restart"
}
