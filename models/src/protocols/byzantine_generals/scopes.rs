//! Scopes of the Byzantine generals: the finite instances that can be checked, and the bounds that define
//! them.

use registry::{Scope, bounds};

bounds! {
    /// Bounds of a scope of the Byzantine generals. Users see the comment of each field as the description of
    /// the bound.
    pub struct Bounds {
        /// number of generals; the first one is the commander
        generals: 2..=7 = 4,
        /// highest number of traitors, called m in the algorithms OM(m) and SM(m); any general can be a traitor
        traitors: 0..=2 = 1,
        /// whether messages are signed
        messages: Messages {
            /// not signed: a traitor can lie about the orders that others have given (the algorithm OM)
            Oral = "oral",
            /// signed: nobody can change what a loyal general has signed (the algorithm SM)
            Signed = "signed",
        } = Oral,
        /// 1: remove messages that can have no effect any more, so that the search has fewer states
        purge: 0..=1 = 1,
        /// number of generals that are traitors from the beginning: first the commander, then G2
        conspirators: 0..=2 = 0,
        /// 1: with oral messages, traitors also send orders that loyal generals have to ignore
        excess: 0..=1 = 0,
        /// 1: an order and all messages that follow from it are one event (an atomic round)
        rounds: 0..=1 = 0,
    }
}

impl Bounds {
    /// Returns whether agreement is possible. With oral messages, more than two thirds of the
    /// generals must be loyal, unless there is only one lieutenant or no traitor.
    ///
    /// If the commander is a traitor, more than two thirds of the lieutenants are enough: they tell each other their
    /// orders with OM(m - 1), and so make their decisions from the same orders.
    pub fn can_agree(&self) -> bool {
        let is_alone = self.generals == 2 || self.traitors == 0;
        let are_enough = match self.conspirators {
            0 => self.generals > 3 * self.traitors,
            _ => self.generals - 1 > 3 * (self.traitors - 1),
        };
        self.messages == Messages::Signed || is_alone || are_enough
    }
}

pub(super) fn scopes() -> Vec<Scope<Bounds>> {
    let four = Bounds::default();
    let signed = Bounds { messages: Messages::Signed, ..four.clone() };
    let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
    vec![
        scope(
            "default",
            "four generals with oral messages; one of them may be a traitor, and the loyal ones still agree",
            four.clone(),
        ),
        scope(
            "small",
            "three generals with signed messages; one of them may be a traitor, and the loyal ones \
             still agree",
            Bounds { generals: 3, ..signed.clone() },
        ),
        scope(
            "three",
            "three generals with oral messages; one of them may be a traitor, and then agreement \
             is impossible",
            Bounds { generals: 3, ..four.clone() },
        ),
        scope(
            "signed",
            "four generals with signed messages; two of them may be traitors, and the loyal ones still agree",
            Bounds { traitors: 2, ..signed.clone() },
        ),
        scope(
            "two-traitors",
            "five generals with oral messages; the commander and G2 are traitors, and the others still agree",
            Bounds { generals: 5, traitors: 2, conspirators: 2, rounds: 1, ..four.clone() },
        ),
        scope(
            "both-orders",
            "three generals with signed messages; the commander is a traitor, and can send both orders to a lieutenant",
            Bounds { generals: 3, conspirators: 1, ..signed },
        ),
        scope(
            "ignored-orders",
            "like `default`, but a traitor also changes its orders, and gives orders in the name of the commander",
            Bounds { excess: 1, ..four },
        ),
    ]
}
