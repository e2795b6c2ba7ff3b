//! `check --network`: chooses the network, and judges liveness in it after the search for violations of safety.

use std::time::Instant;

use checker::search::liveness::Starts;
use checker::{Limits, Options, Watch};
use registry::{Instance, Listed, Network, NetworkError, Request, instance_in_network};

use super::plan::Plan;
use super::report::NetworkRun;
use crate::protocols::args::FromArg;
use crate::shared::progress;
use crate::shared::runtime::error::Failure;

/// Creates the instance of a request and the network with this name, which starts in the states of `--from`.
pub(super) fn instance_and_network(
    protocol: &'static dyn Listed,
    (request, name): (&Request, &str),
    plan: &Plan<'_>,
) -> Result<(Box<dyn Instance>, Network), NetworkError> {
    let (instance, mut network) = instance_in_network(protocol, request, name)?;
    match (plan.asked.liveness.from, &plan.asked.liveness.leader) {
        (Some(FromArg::Any), Some(_)) => {
            return Err(NetworkError::Invalid(
                "--leader is not possible with `--from any`".to_owned(),
            ));
        }
        (Some(FromArg::Any), None) => network.question.starts = Starts::Any,
        (Some(FromArg::Leader), _) | (_, Some(_)) if !instance.has_leader() => {
            let name = protocol.name();
            return Err(NetworkError::Undefined(format!(
                "`{name}` has no leader, so only `--from any` is possible"
            )));
        }
        (_, Some(leader)) => network.choose_leader(leader)?,
        (_, None) => {}
    }
    Ok((instance, network))
}

/// Judges an instance in several networks. The limit on time counts from `began`.
pub(super) fn judge(
    instance: &dyn Instance,
    networks: Vec<Network>,
    plan: &Plan<'_>,
    (options, watch, began): (&Options, &Watch, Instant),
) -> Result<Vec<NetworkRun>, Failure> {
    let time = options.limits.time.map(|time| time.saturating_sub(began.elapsed()));
    let options = Options { limits: Limits { time, ..options.limits.clone() }, ..options.clone() };
    let questions: Vec<_> = networks.iter().map(|network| network.question.clone()).collect();
    let (max_distance, surely, began) =
        (plan.asked.liveness.distance(), plan.asked.liveness.surely, Instant::now());
    let judge = || instance.judge_liveness((&questions, max_distance), &options, watch);
    let verdicts = progress::searching(watch, &options.limits, judge)?;
    let seconds = began.elapsed().as_secs_f64();
    let run = |(network, goals)| NetworkRun { network, goals, max_distance, surely, seconds };
    Ok(networks.into_iter().zip(verdicts).map(run).collect())
}
