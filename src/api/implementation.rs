//! Model-checks your own servers in Rust, inside `cargo test`.
//!
//! Implement [`Server`], and run a [`Check`]. The invariants follow from the fields that [`Server::state`] shows, or
//! are your own. Here, each server is meant to vote only once, but forgets its vote in a crash:
//!
//! ```
//! use quorate::implementation::{Check, Event, Outbox, Server, Value, json};
//!
//! struct Voter { name: String, all: Vec<String>, vote: Option<String>, is_leader: bool }
//!
//! impl Server for Voter {
//!     type Message = bool; // false asks for a vote, and true grants it
//!
//!     fn step(&mut self, event: Event<bool>, outbox: &mut Outbox<bool>) {
//!         match event {
//!             Event::Timeout(_) => {
//!                 self.vote = Some(self.name.clone());
//!                 self.all.iter().for_each(|server| outbox.send(server, false));
//!             }
//!             Event::Deliver(candidate, false) if self.vote.is_none() && candidate != self.name => {
//!                 self.vote = Some(candidate.clone());
//!                 outbox.send(candidate, true);
//!             }
//!             Event::Deliver(_, true) => self.is_leader = true,
//!             Event::Restart => (self.vote, self.is_leader) = (None, false),
//!             _ => {}
//!         }
//!     }
//!
//!     fn timers(&self) -> Vec<&'static str> {
//!         if self.vote.is_none() { vec!["Election"] } else { vec![] }
//!     }
//!
//!     fn state(&self) -> Value {
//!         json!({"current_term": 1, "role": if self.is_leader { "leader" } else { "follower" }})
//!     }
//!
//!     fn dump(&self) -> Value {
//!         json!(self.vote)
//!     }
//! }
//!
//! let check = || Check::of(|name, all| Voter { name: name.into(), all: all.into(), vote: None, is_leader: false });
//! check().set("crashes", 0).assert_holds();
//! assert_eq!(check().run()?.violated(), Some("election safety"));
//! # Ok::<(), quorate::implementation::Error>(())
//! ```

#[doc(inline)]
pub use ::adapter::{
    Cause, Check, CountedTimer, Error, Event, Facts, LargestField, Outbox, Outcome, Server, Stage,
    Unchecked,
};
#[doc(no_inline)]
pub use serde_json::{Value, json};
