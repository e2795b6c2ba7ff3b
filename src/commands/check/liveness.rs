//! `check --network`: chooses the network, and judges liveness in it after the search for violations of safety.

use std::time::Instant;

use checker::search::liveness::Starts;
use checker::{Limits, Options, Watch};
use models::registry::{Instance, Listed, Network, NetworkError, Request, instance_in_network};

use crate::args::{CheckArgs, FromArg};
use crate::output::check::result_data::NetworkRun;
use crate::progress;
use crate::runtime::error::{Failure, Kind};

/// Returns the network in which liveness is judged: the one that the user names, or that of a bug which breaks only
/// liveness.
pub(super) fn network_name<'a>(
    protocol: &dyn Listed,
    args: &'a CheckArgs,
) -> Result<Option<&'a str>, Failure> {
    let mut bugs = protocol.liveness_bugs().iter();
    let of_bug =
        bugs.find(|found| args.bug.as_deref() == Some(found.bug.name)).map(|found| found.network);
    let name = args.liveness.network.as_deref().or(of_bug);
    let refuse = |message: String, hint| Err(Failure::new(Kind::Usage, message).hint(hint));
    match (name, args.liveness.dependent_option()) {
        (None, Some(option)) => {
            refuse(format!("{option} is of no use without a network"), "name one with --network")
        }
        (Some(_), _) if args.example.is_some() => refuse(
            "--example is not possible in a network, where the loop is shown".to_owned(),
            "leave one of them out",
        ),
        (Some(_), _) if args.max_depth.is_some() || args.engine.contains("simulation") => refuse(
            "liveness needs all states of the scope, which --max-depth and random walks leave out"
                .to_owned(),
            "choose a smaller scope instead",
        ),
        _ => Ok(name),
    }
}

/// Creates the instance of a request and the network with this name, which starts in the states of `--from`.
pub(super) fn instance_and_network(
    protocol: &'static dyn Listed,
    (request, name): (&Request, &str),
    args: &CheckArgs,
) -> Result<(Box<dyn Instance>, Network), NetworkError> {
    let (instance, mut network) = instance_in_network(protocol, request, name)?;
    match args.liveness.from {
        Some(FromArg::Any) => network.question.starts = Starts::Any,
        Some(FromArg::Leader) if !instance.has_leader() => {
            return Err(NetworkError::Undefined(format!(
                "`{}` has no leader, so only `--from any` is possible",
                protocol.name()
            )));
        }
        _ => {}
    }
    Ok((instance, network))
}

/// Judges an instance in several networks. The limit on time counts from `began`.
pub(super) fn judge(
    instance: &dyn Instance,
    networks: Vec<Network>,
    args: &CheckArgs,
    (options, watch, began): (&Options, &Watch, Instant),
) -> Result<Vec<NetworkRun>, Failure> {
    let time = options.limits.time.map(|time| time.saturating_sub(began.elapsed()));
    let options = Options { limits: Limits { time, ..options.limits.clone() }, ..options.clone() };
    let questions: Vec<_> = networks.iter().map(|network| network.question.clone()).collect();
    let (max_distance, surely, began) =
        (args.liveness.distance(), args.liveness.surely, Instant::now());
    let judge = || instance.judge_liveness((&questions, max_distance), &options, watch);
    let verdicts = progress::searching(watch, &options.limits, judge)?;
    let seconds = began.elapsed().as_secs_f64();
    let run = |(network, goals)| NetworkRun { network, goals, max_distance, surely, seconds };
    Ok(networks.into_iter().zip(verdicts).map(run).collect())
}
