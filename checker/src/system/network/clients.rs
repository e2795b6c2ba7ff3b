//! Addresses the clients of a system. Clients are not actors: they send the commands of
//! [`Protocol::command`](crate::system::Protocol::command), and a message to them leaves the system at once.

use stateright::actor::{Actor, Id, Out};

/// Returns the `Id` that stands for all clients of a system with this number of actors. Commands come from this `Id`,
/// and [`Protocol::record`](crate::system::Protocol::record) sees it as the receiver of each answer.
pub fn client_id(actors: usize) -> Id {
    Id::from(actors)
}

/// Lets a handler answer a client, even if another actor has received the command.
pub trait SendToClient<M> {
    /// Sends a message to the clients. Unlike with [`client_id`], the handler need not know the number of actors.
    fn send_to_client(&mut self, message: M);
}

impl<A: Actor> SendToClient<A::Msg> for Out<A> {
    fn send_to_client(&mut self, message: A::Msg) {
        self.send(Id::from(PLACEHOLDER), message);
    }
}

/// Index that stands for [`client_id`] until the handler has returned.
const PLACEHOLDER: usize = usize::MAX;

/// Returns the receiver of a message that a handler has sent to `to`, in a system with this number of actors.
pub(crate) fn receiver(to: Id, actors: usize) -> Id {
    if usize::from(to) == PLACEHOLDER { client_id(actors) } else { to }
}
