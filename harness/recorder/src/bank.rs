//! The bank of a recording: a few accounts that begin with equal balances, and transfers between them.

/// Number of accounts. With few of them, concurrent transfers often meet.
pub const ACCOUNTS: usize = 5;

/// The balance of an account that no transfer has touched yet. The total is 100, as in Jepsen.
pub const OPENING_BALANCE: i64 = 20;

/// The sum of all balances.
pub(crate) const TOTAL: i64 = ACCOUNTS as i64 * OPENING_BALANCE;

/// Largest amount of a transfer. Two such transfers overdraw a new account, unless the second one sees the first.
const MOST_MOVED: i64 = 15;

/// Moves money between two accounts, unless the first one has too little.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
pub struct Transfer {
    /// The account that pays, from 0.
    pub from: usize,
    /// The account that receives, which is another one.
    pub to: usize,
    /// The amount, which is above 0.
    pub amount: i64,
}

impl Transfer {
    pub(crate) fn random(random: &mut fastrand::Rng) -> Transfer {
        let from = random.usize(..ACCOUNTS);
        let to = (from + random.usize(1..ACCOUNTS)) % ACCOUNTS;
        Transfer { from, to, amount: random.i64(1..=MOST_MOVED) }
    }
}
