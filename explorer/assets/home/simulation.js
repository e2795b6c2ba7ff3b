// The latest simulation on the home page: its counters while it runs, and then its counterexample or what it has covered.

import { classes, html, useEffect, useRef, useState } from '../common/preact-helpers.js';
import { get, post } from '../common/api.js';
import { fact } from './runs.js';
import { icon } from '../common/icons.js';
import { capital, count, label, plural, seconds } from '../common/text.js';
import { verdictClass, verdictIcon } from '../trace/slider.js';

const LOOK_EVERY_MS = 300;

/** Follows the server's simulation. Returns it, or null, and the function that starts one. */
export function useSimulation(say) {
  const [latest, setLatest] = useState(null);
  useEffect(() => {
    if (latest && latest.status !== 'running') return undefined;
    const fail = (error) => (latest ? setLatest({ ...latest, status: 'failed', error: error.message }) : say(error));
    const timer = setTimeout(() => get('/simulation').then(setLatest, fail), latest ? LOOK_EVERY_MS : 0);
    return () => clearTimeout(timer);
  }, [latest]);
  // Each start takes the next seed, because the same one would repeat the runs.
  const start = (request) => post('/simulation', { ...request, seed: (latest?.request?.seed ?? -1) + 1 }).then(setLatest);
  return [latest?.request ? latest : null, start];
}

export function Simulation({ simulation, openTrace, say }) {
  const { request, report, status, counterexample } = simulation;
  const [isRunning, verdict] = [status === 'running', report?.verdict ?? status];
  const element = useRef(null);
  useEffect(() => {
    if (isRunning) element.current.scrollIntoView({ block: 'nearest' });
  }, [isRunning]);
  return html`<article ref=${element} class=${classes('run', 'simulation', verdict === 'violated' && 'bad')} data-status=${status}>
    <header><h3>${label(request.protocol, 40)} <span class="quiet">simulation${request.bug && html`, with ${label(request.bug, 60)}`}</span></h3>
      <span class=${classes('badge', verdictClass(verdict))}>${isRunning ? html`<span class="pulse"></span>` : verdictIcon(verdict)}${verdict.replace('-', ' ')}</span>
      ${isRunning && html`<button type="button" class="text-button" onClick=${() => post('/simulation/stop').catch(say)}>${icon('stop')} Stop</button>`}</header>
    ${simulation.error && html`<p class="problem">${label(simulation.error, 800)}</p>`}
    <div class="counters"><dl>${fact('runs', count(simulation.runs))}${fact('steps', count(simulation.steps))}
      ${fact('time', seconds(simulation.seconds))}${fact('seed', String(request.seed))}</dl></div>
    ${counterexample ? html`<${Violation} finding=${report.finding} open=${() => post('/traces', counterexample).then(openTrace, say)} />`
    : report && sentences(report).map((sentence) => html`<p key=${sentence}>${sentence}</p>`)}
  </article>`;
}

function Violation({ finding, open }) {
  return html`<p class="quiet">found in run ${count(finding.run)}, after ${plural(finding.original_steps, 'step')}</p>
    <div class="run-properties"><ul class="properties"><li class=${verdictClass('violated')}><span class="plain">
      ${verdictIcon('violated')}<span class="name">${label(finding.property, 120)}</span><span class="verdict">violated</span>
      <span class="quiet steps">${plural(finding.steps.length, 'step')}</span>
      <button type="button" class="text-button" onClick=${open}>open the trace</button></span></li></ul></div>`;
}

function sentences(report) {
  const listed = (title, names) => names.length > 0 && `${title}: ${names.join('; ')}.`;
  const event = (one) => [one.kind, one.message ?? one.timer ?? one.choice].join(' ').trim();
  const trend = report.late_behaviours > 0 ? 'was still appearing' : 'had stopped appearing';
  return [
    report.doubt && `${capital(report.doubt)}.`,
    report.finding && `Only a suspicion: after the faults of run ${count(report.finding.run)}, ${report.finding.suspicion}.`,
    `No violation in ${plural(report.runs, 'run')}, which is no proof. New behaviour ${trend}.`,
    listed('Not reached', report.not_reached),
    listed('Never fired', report.never_fired.map(event)),
    listed('Other bounds are needed for', report.not_checked),
    listed('Known limits of recovery', Object.keys(report.recovery.known_limits)),
  ].filter(Boolean);
}
