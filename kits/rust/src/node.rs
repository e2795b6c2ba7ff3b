//! All that one life of a server sees of the world.

use std::collections::BTreeMap;
use std::panic::Location;
use std::sync::{Arc, Mutex, MutexGuard};
use std::thread::{self, ThreadId};
use std::{fmt, mem};

use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::oneshot;

use crate::disk::{Contents, Disk};
use crate::format::{Effect, Json, decode, encode};
use crate::{failure, hazards, lock};

/// The network, the disk and the random numbers of one life of a server. Clones share them.
#[derive(Clone)]
pub struct Node(Arc<Shared>);

struct Shared {
    index: usize,
    names: Arc<[String]>,
    thread: ThreadId,
    world: Mutex<World>,
}

#[derive(Default)]
pub(crate) struct World {
    pub effects: Vec<Effect>,
    pub disk: Contents,
    pub random: Random,
    /// Whether the current step belongs to this life.
    pub has_turn: bool,
    /// By receiver and id.
    pub open_calls: BTreeMap<(usize, u64), oneshot::Sender<Json>>,
    last_calls: BTreeMap<usize, u64>,
}

impl Node {
    /// The position of this server in [`names`](Self::names), from 0.
    pub fn index(&self) -> usize {
        self.0.index
    }

    /// The name of this server in reports, such as `S1`.
    pub fn name(&self) -> &str {
        &self.0.names[self.0.index]
    }

    /// The names of all servers.
    pub fn names(&self) -> &[String] {
        &self.0.names
    }

    /// The indexes of the other servers.
    pub fn peers(&self) -> impl Iterator<Item = usize> + use<> {
        let me = self.index();
        (0..self.names().len()).filter(move |index| *index != me)
    }

    /// Sends a [`Server::Message`](crate::Server::Message) to the server with this index. It may never arrive.
    #[track_caller]
    pub fn send(&self, to: usize, message: &impl Serialize) {
        let effect = Effect::Message { to: self.name_of(to), message: encode(message) };
        self.own_world().effects.push(effect);
    }

    /// Sends a request at once, and returns a future of its [`Server::Reply`](crate::Server::Reply).
    ///
    /// The call can fail at any moment. To give it up, drop the future.
    #[track_caller]
    pub fn call<R: DeserializeOwned>(
        &self,
        to: usize,
        request: &impl Serialize,
    ) -> impl Future<Output = Result<R, NoReply>> + Send {
        let place = Location::caller();
        let reply = self.open_call(to, encode(request));
        async move { Ok(decode(reply.await.map_err(|_| NoReply)?.get(), Some(place))) }
    }

    /// The disk, which survives a crash.
    pub fn disk(&self) -> Disk {
        Disk(self.clone())
    }

    /// Returns a random number, which depends only on the name of this server and on its events.
    #[track_caller]
    pub fn random(&self) -> u64 {
        self.own_world().random.draw()
    }

    pub(crate) fn new(index: usize, names: Arc<[String]>, disk: Contents, random: Random) -> Self {
        let world = Mutex::new(World { disk, random, has_turn: true, ..World::default() });
        Self(Arc::new(Shared { index, names, thread: thread::current().id(), world }))
    }

    pub(crate) fn world(&self) -> MutexGuard<'_, World> {
        lock(&self.0.world)
    }

    /// Like `world`, for the code of the server, which must not act outside its own steps.
    #[track_caller]
    pub(crate) fn own_world(&self) -> MutexGuard<'_, World> {
        let world = self.world();
        if thread::current().id() != self.0.thread {
            failure::refuse(hazards::node_in_thread(Location::caller()));
        } else if !world.has_turn {
            failure::refuse(hazards::leaked_node(Location::caller()));
        }
        world
    }

    pub(crate) fn take_effects(&self) -> Vec<Effect> {
        let mut effects = mem::take(&mut self.world().effects);
        // Between two writes, the order of the receivers means nothing, and is often that of a `HashSet`.
        for messages in effects.split_mut(|effect| effect.receiver().is_none()) {
            messages.sort_by(|one, other| one.receiver().cmp(&other.receiver()));
        }
        effects
    }

    /// Loses each message that a later one repeats, among the effects from this index on. Such a call times out.
    pub(crate) fn lose_repetitions(&self, first_new: usize) {
        let mut world = self.world();
        let mut effects = mem::take(&mut world.effects);
        let new = effects.split_off(first_new);
        let forms: Vec<_> = new.iter().filter_map(Effect::form).collect();
        for effect in effects {
            if effect.form().is_none_or(|form| !forms.contains(&form)) {
                world.effects.push(effect);
            } else if let Effect::Call { to, call, .. } = effect {
                world
                    .open_calls
                    .retain(|(peer, open), _| (&self.names()[*peer], *open) != (&to, call));
            }
        }
        world.effects.extend(new);
    }

    pub(crate) fn has_clones(&self) -> bool {
        Arc::strong_count(&self.0) > 1
    }

    #[track_caller]
    fn open_call(&self, to: usize, message: Json) -> oneshot::Receiver<Json> {
        let name = self.name_of(to);
        let (sender, receiver) = oneshot::channel();
        let mut world = self.own_world();
        let call = *world.last_calls.entry(to).and_modify(|last| *last += 1).or_insert(1);
        world.open_calls.insert((to, call), sender);
        world.effects.push(Effect::Call { to: name, message, call });
        receiver
    }

    #[track_caller]
    fn name_of(&self, index: usize) -> String {
        let Some(name) = self.names().get(index) else {
            let last = self.names().len() - 1;
            failure::stop(format!(
                "{} sends to the index {index}, but servers have 0 to {last}",
                Location::caller()
            ))
        };
        name.clone()
    }
}

impl fmt::Debug for Node {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.debug_tuple("Node").field(&self.name()).finish()
    }
}

/// A call has timed out. Its request may have arrived, or may still arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct NoReply;

impl fmt::Display for NoReply {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.write_str("the call has timed out")
    }
}

impl std::error::Error for NoReply {}

/// SplitMix64. The hasher of the standard library may change, which would spoil saved counterexamples.
#[derive(Clone, Copy, Default)]
pub(crate) struct Random(u64);

impl Random {
    pub fn draw(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let bits = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        bits ^ (bits >> 31)
    }

    /// Makes all later numbers depend on `text`.
    pub fn stir(&mut self, text: &str) {
        for byte in text.bytes() {
            self.0 = self.draw() ^ u64::from(byte);
        }
    }
}
