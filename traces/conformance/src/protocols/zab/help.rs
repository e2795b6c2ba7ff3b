//! Steps of other servers that no log shows, and that a line needs. ZooKeeper logs neither promises nor
//! acknowledgements, and its transaction logs do not even name the leaders. This file chooses a leader and a quorum
//! that agree with the next lines of all servers; the kernel then takes their steps, or refuses them.

use base::sort::SharedSort;

use super::kernel::Step;
use super::line::{Epoch, Event, Line, Standing, Zxid};
use super::run::Run;
use super::state::{Role, last_zxid};
use crate::cluster::log_tree::{Index, Log};
use crate::cluster::servers::{Server, Servers};
use crate::lines::spool::Place;

/// The steps of all servers on behalf of one line.
struct Helping<'a, 'r> {
    run: &'a mut Run<'r>,
    next: &'a [Option<(Place, Line)>],
    place: Place,
}

/// Lets servers take steps that the next line of `server` may need. Returns whether they have said something new.
pub(super) fn help(run: &mut Run<'_>, server: Server, next: &[Option<(Place, Line)>]) -> bool {
    let Some((place, line)) = &next[usize::from(server)] else { return false };
    let (goal, epoch) = (run.goal(server, line), line.epoch());
    let helping = &mut Helping { run, next, place: *place };
    let zxid = [goal.seen.last, goal.has, goal.seen.delivered]
        .into_iter()
        .flatten()
        .max()
        .unwrap_or_default();
    let supporters = if let Event::Supported(named) = line.event { named } else { Servers::NONE };
    let is_leading = goal.seen.role == Some(Standing::Established);
    // The epoch of the line's transaction comes first, because the server may have gone on to a later one.
    let epochs = [(zxid.epoch, zxid.counter > 0), (epoch, is_leading)];
    epochs
        .into_iter()
        .any(|(epoch, is_established)| helping.begin(epoch, is_established, (server, supporters)))
        || goal.seen.delivered.is_some_and(|zxid| helping.commit(zxid))
}

impl Helping<'_, '_> {
    fn take(&mut self, server: Server, step: Step) -> bool {
        self.run.take(server, self.place, step)
    }

    /// Runs some steps, and takes all of them back unless they succeed.
    fn attempt(&mut self, steps: impl FnOnce(&mut Self) -> bool) -> bool {
        let before = self.run.checkpoint();
        let has_succeeded = steps(self);
        if !has_succeeded {
            self.run.restore(before);
        }
        has_succeeded
    }

    fn line(&self, server: Server) -> Option<&Line> {
        self.next[usize::from(server)].as_ref().map(|(_, line)| line)
    }

    /// Returns whether a server may enter an epoch without a line, because its next line is not of an earlier one.
    fn may_enter(&self, server: Server, epoch: Epoch) -> bool {
        let is_later = self.line(server).is_none_or(|line| line.epoch() >= epoch);
        is_later && !self.run.survey.servers[usize::from(server)].shows_promises
    }

    /// Returns whether the next lines of a server allow that its disk has a history in an epoch.
    fn may_store(&self, server: Server, history: Log, epoch: Epoch) -> bool {
        let (surveyed, zxid) = (
            &self.run.survey.servers[usize::from(server)],
            last_zxid(&self.run.kernel.tree, history),
        );
        if surveyed.is_disk && !surveyed.shows_promises {
            let has_it = self.run.kernel.tree.contains(self.run.state(server).written, history);
            let is_replaced =
                self.line(server).is_some_and(|line| !matches!(line.event, Event::Stored(Some(_))));
            return has_it && self.run.state(server).written == history || is_replaced;
        }
        let lines = self.run.lines[usize::from(server)];
        let next = surveyed
            .elections
            .get(surveyed.elections.partition_point(|(position, _)| *position < lines));
        !surveyed.shows_promises
            && next.is_none_or(|(_, (last, current))| {
                *last >= zxid && current.is_none_or(|current| current >= epoch)
            })
    }

    /// Lets an epoch begin, up to the leader's offer or until the leader is established. `asking` is the server whose
    /// line needs the epoch, with the supporters that this line names.
    fn begin(
        &mut self,
        epoch: Epoch,
        is_established: bool,
        (asking, supporters): (Server, Servers),
    ) -> bool {
        let offer = self.run.network.offers(epoch).next().filter(|(offered, ..)| *offered == epoch);
        if Some(epoch) <= self.run.survey.believed.max(Some(0))
            || offer.is_some_and(|(.., led)| led.is_established || !is_established)
        {
            return false;
        }
        let known = offer.map(|(_, leader, _)| leader).or(self.run.survey.epoch(epoch).leader);
        let mut leaders: Vec<_> =
            known.map_or(self.run.names.all(), Servers::only).iter().collect();
        // A server without a log is the likeliest leader of an epoch of which no log tells.
        leaders.sort_cold_by_key(|leader| {
            let (state, has_log) =
                (self.run.state(*leader), self.run.survey.servers[usize::from(*leader)].lines > 0);
            (
                has_log,
                std::cmp::Reverse((state.current, last_zxid(&self.run.kernel.tree, state.written))),
            )
        });
        leaders.into_iter().any(|leader| {
            self.attempt(|helping| {
                (offer.is_some() || helping.discover(epoch, leader, (asking, supporters)))
                    && (!is_established || helping.establish(epoch, leader, supporters))
            })
        })
    }

    /// Returns the other servers, the supporters first.
    fn others(&self, leader: Server, supporters: Servers) -> Vec<Server> {
        supporters
            .iter()
            .chain(self.run.names.all().except(supporters).iter())
            .filter(|other| *other != leader)
            .collect()
    }

    fn discover(
        &mut self,
        epoch: Epoch,
        leader: Server,
        (asking, supporters): (Server, Servers),
    ) -> bool {
        if !self.may_enter(leader, epoch) {
            return false;
        }
        let before = self.run.survey.epoch(epoch).before;
        let has_log = self.run.survey.servers[usize::from(leader)].lines > 0;
        let guessed =
            (!has_log).then(|| last_zxid(&self.run.kernel.tree, self.run.state(asking).history));
        self.catch_up(leader, epoch, before.or(guessed));
        if before.is_some_and(|before| {
            !self.run.histories().ends_with(self.run.state(leader).written, before)
        }) {
            return false;
        }
        if !(self.take(leader, Step::Look) && self.take(leader, Step::Lead(epoch))) {
            return false;
        }
        let freshness = |run: &Run<'_>, server| {
            (run.state(server).current, last_zxid(&run.kernel.tree, run.state(server).written))
        };
        self.others(leader, supporters).into_iter().any(|other| {
            let may_promise = self.may_enter(other, epoch)
                && freshness(self.run, other) <= freshness(self.run, leader);
            may_promise && self.join(other, leader, epoch) && self.take(leader, Step::CountPromises)
        })
    }

    /// Lets a server follow the latest leader before an epoch, if that changes only its currentEpoch, or gives it the
    /// transaction `wanted`. A leader has to be at least as up to date as its quorum.
    fn catch_up(&mut self, server: Server, epoch: Epoch, wanted: Option<Zxid>) {
        let Some((latest, leader, led)) = self
            .run
            .network
            .offers(self.run.state(server).accepted)
            .take_while(|(earlier, ..)| *earlier < epoch)
            .last()
        else {
            let believed =
                wanted.filter(|_| self.run.survey.servers[usize::from(server)].lines == 0);
            believed.map(|last| self.take(server, Step::Believe(last.epoch, last)));
            return;
        };
        let own = self.run.state(server).written;
        let last = wanted
            .and_then(|wanted| self.run.histories().index(led.history, wanted))
            .unwrap_or(own.last);
        let history = self.run.kernel.tree.prefix(led.history, last);
        if history == own || self.may_store(server, history, latest) && wanted.is_some() {
            self.attempt(|helping| helping.store(server, (latest, leader), last));
        }
    }

    fn join(&mut self, follower: Server, leader: Server, epoch: Epoch) -> bool {
        let state = self.run.state(follower);
        let has_joined = matches!(state.role, Role::Promised(known) | Role::Following(known, _) if known == leader);
        has_joined && state.accepted == epoch
            || self.attempt(|helping| {
                helping.take(follower, Step::Look)
                    && helping.take(follower, Step::Promise(leader, epoch))
            })
    }

    /// Lets a server have a leader's history up to the index `last` on its disk.
    fn store(&mut self, server: Server, (epoch, leader): (Epoch, Server), last: Index) -> bool {
        if server != leader && self.join(server, leader, epoch) {
            self.take(server, Step::Synchronize { last, is_complete: true });
            self.take(server, Step::Accept(last));
        }
        self.take(server, Step::Write(last));
        let state = self.run.state(server);
        state.current == epoch && state.written.last >= last
    }

    fn establish(&mut self, epoch: Epoch, leader: Server, supporters: Servers) -> bool {
        let Some(led) = self.run.network.offer(epoch, leader) else { return false };
        let counted = if supporters.is_empty() { self.run.names.all() } else { supporters };
        let is_established = !self.run.survey.servers[usize::from(leader)].shows_promises
            && (self.take(leader, Step::Establish(counted))
                || self.others(leader, supporters).into_iter().any(|other| {
                    let may_follow =
                        self.may_enter(other, epoch) && self.may_store(other, led.initial, epoch);
                    may_follow
                        && self.attempt(|helping| {
                            helping.store(other, (epoch, leader), led.initial.last)
                        })
                        && self.take(leader, Step::Establish(counted))
                }));
        self.run.propose_unseen(leader, self.place);
        is_established
    }

    /// Lets the leader of a transaction commit it, after enough servers have stored it.
    fn commit(&mut self, zxid: Zxid) -> bool {
        let offers: Vec<_> = self.run.network.offers(zxid.epoch).take(1).collect();
        offers.into_iter().any(|(epoch, leader, led)| {
            let Some(index) = self
                .run
                .histories()
                .index(led.history, zxid)
                .filter(|index| *index > led.delivered)
            else {
                return false;
            };
            let (state, history) =
                (self.run.state(leader), self.run.kernel.tree.prefix(led.history, index));
            if (state.role, state.accepted) != (Role::Established, epoch)
                || self.run.survey.servers[usize::from(leader)].shows_promises
            {
                return false;
            }
            let mut servers = self.others(leader, Servers::NONE);
            // Servers that follow already come first, so that no other one has to enter the epoch.
            servers.sort_cold_by_key(|server| self.run.state(*server).current != epoch);
            self.take(leader, Step::Commit(index))
                || [leader].into_iter().chain(servers).any(|server| {
                    let may_follow =
                        self.may_enter(server, epoch) || self.run.state(server).current == epoch;
                    may_follow
                        && self.may_store(server, history, epoch)
                        && self.store(server, (epoch, leader), index)
                        && self.take(leader, Step::Commit(index))
                })
        })
    }
}
