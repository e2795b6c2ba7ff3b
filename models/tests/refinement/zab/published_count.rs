//! Tests our statement of `Zab.tla` against a run of TLC that its authors have published, in
//! `protocol-spec/verification-statistics.md` of Disalg-ICS-NJU/zookeeper-tla-spec: two servers, two transactions, two
//! timeouts and no restart.

use std::collections::{BTreeSet, HashSet};

use super::specification::Action;
use super::variables::{Epoch, Message, Sid, State, Variables, ZabState, Zxid};

const SERVERS: usize = 2;
const MAX_TRANSACTION_NUM: usize = 2;
const MAX_TIMEOUT_FAILURES: u8 = 2;

/// The published results are 19,980 states and a diameter of 38. The table does not say which states it counts;
/// the number is that of the generated ones, with the symmetric servers that the `doc.md` beside `Zab.tla` asks for.
#[test]
#[ignore = "slow"]
fn thorough_search_of_the_specification_finds_the_published_number_of_states() {
    let init = Recorded { vars: Variables::init(SERVERS), recorder: Recorder::default() };
    let first_steps = init.successors().len();
    let mut seen = HashSet::new();
    let mut level = vec![init];
    let mut steps = 0;
    let mut diameter = 0;
    while !level.is_empty() {
        diameter += 1;
        level = level.iter().flat_map(Recorded::successors).collect();
        steps += level.len();
        level.retain(|state| seen.insert(state.clone()));
    }
    // In every state but the first, the oracle names a server. So it has a mirror image, which TLC does not expand.
    let generated = 1 + first_steps + (steps - first_steps) / 2;
    assert_eq!((generated, diameter), (19_980, 38));
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct Recorded {
    vars: Variables,
    recorder: Recorder,
}

/// The variables that only record a run, by which TLC also tells states apart.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Recorder {
    pc: Option<(&'static str, Action)>,
    n_timeout: u8,
    n_transaction: usize,
    n_client_request: u8,
    epoch_leader: BTreeSet<(Epoch, Sid)>,
    proposal_msgs_log: BTreeSet<(Sid, Epoch, Zxid, u8)>,
}

impl Recorded {
    fn successors(&self) -> Vec<Recorded> {
        let mut actions =
            Vec::from_iter(self.vars.msgs.keys().map(|(j, i)| Action::Process(*i, *j)));
        for (i, j) in [(0, 1), (1, 0)] {
            actions.extend([
                Action::UpdateLeader(i),
                Action::FollowLeader(i),
                Action::ConnectAndFollowerSendCepoch(i, j),
                Action::LeaderBroadcastPropose(i),
            ]);
            if self.recorder.n_timeout < MAX_TIMEOUT_FAILURES {
                actions.push(Action::Timeout(i, j));
            }
            if self.recorder.n_transaction < MAX_TRANSACTION_NUM {
                actions.push(Action::LeaderProcessRequest(i, self.recorder.n_client_request));
            }
        }
        actions.into_iter().filter_map(|action| self.after(action)).collect()
    }

    fn after(&self, action: Action) -> Option<Recorded> {
        let mut vars = self.vars.clone();
        let name = vars.take(action).ok()?;
        let mut recorder = Recorder { pc: Some((name, action)), ..self.recorder.clone() };
        match action {
            Action::Timeout(..) => recorder.n_timeout += 1,
            Action::LeaderProcessRequest(..) => {
                recorder.n_client_request += 1;
                recorder.n_transaction =
                    vars.servers.iter().map(|server| server.history.len()).max()?;
            }
            _ => recorder.note_leaders_and_proposals(&vars),
        }
        Some(Recorded { vars, recorder })
    }
}

impl Recorder {
    fn note_leaders_and_proposals(&mut self, vars: &Variables) {
        for (i, server) in vars.servers.iter().enumerate() {
            if server.state == State::Leading && server.zab_state != ZabState::Discovery {
                self.epoch_leader.insert((server.current_epoch, i));
            }
        }
        for (&(source, _), channel) in &vars.msgs {
            let epoch = vars.servers[source].current_epoch;
            match channel.last() {
                Some(Message::NewLeader(_, history)) => {
                    let proposals = history.iter().map(|txn| (source, epoch, txn.zxid, txn.value));
                    self.proposal_msgs_log.extend(proposals);
                }
                Some(Message::Propose(zxid, value)) => {
                    self.proposal_msgs_log.insert((source, epoch, *zxid, *value));
                }
                _ => {}
            }
        }
    }
}
