//! Seeded bugs of the Byzantine generals: deliberate mistakes in the algorithm, so that users can see how a
//! search finds a violation. Each bug is off unless the user names it with `--bug`.

use registry::seeded_bugs;

seeded_bugs! {
    /// Seeded bug: a deliberate mistake in the algorithm, which a search has to find.
    pub enum SeededBug;

    /// A lieutenant obeys the commander without asking what the others were told.
    BelievesCommander = "believes-commander", breaks "agreement", in "default";
    "a node that trusts the leader without asking the rest of the cluster"

    /// A lieutenant decides when it has received two of three orders (from the commander and two other
    /// lieutenants), although the third could change the majority.
    DecidesEarly = "decides-early", breaks "obedience", in "default";
    "servers that decide with a simple majority of the answers, which tolerates crashes, but not \
     lies: of two answers, one may be a lie"

    /// Generals do not pass on an order that has come through as many generals as there may be traitors. A loyal
    /// lieutenant may then receive an order that only traitors have passed on, and not tell the other lieutenants.
    RoundMissing = "round-missing", breaks "agreement", in "signed";
    "protocols with as many rounds of messages as there may be faulty nodes, although one more \
     round is needed"

    /// Generals do not check signatures, so a traitor may change an order that it passes on.
    SignaturesUnchecked = "signatures-unchecked", breaks "obedience", in "small";
    "protocols that authenticate the sender of a message, but not the node whose order the sender passes on"

    /// A lieutenant without an order waits for one, although it should retreat.
    WaitsForOrder = "waits-for-order", breaks "every loyal lieutenant decides", in "small";
    "nodes without a default for the case that a faulty leader stays silent"
}
