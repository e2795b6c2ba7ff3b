// A check on the home page: its counters while it runs, and then its verdict with links to its traces.

import { html, classes, useEffect, useRef, useState } from '../common/preact-helpers.js';
import { icon } from '../common/icons.js';
import { encode } from '../common/links.js';
import { bytes, count, label, plural, seconds } from '../common/text.js';
import { verdictClass, verdictIcon } from '../trace/slider.js';

/** Shows a check. If `isNew`, scrolls it into view when it appears, and again when its results make it grow. */
export function Run({ run, samples, stop, isNew }) {
  const element = useRef(null);
  useEffect(() => {
    const box = element.current.getBoundingClientRect();
    if (isNew) element.current.scrollIntoView({ block: box.height > innerHeight ? 'start' : 'nearest' });
  }, [isNew, run.status]);
  const { progress } = run;
  const isRunning = run.status === 'running';
  const bad = run.verdict === 'violated';
  return html`<article ref=${element} class=${classes('run', bad && 'bad', run.verdict === 'holds' && 'good')} data-run=${run.id} data-status=${run.status}>
    <header><h3>${label(run.protocol, 40)} <span class="quiet">${label(run.scope, 40)}${run.bug && html`, with ${label(run.bug, 60)}`}</span></h3>
      <span class=${classes('badge', verdictClass(isRunning ? 'running' : run.verdict ?? run.status))}>${isRunning ? html`<span class="pulse"></span>running` : html`${verdictIcon(run.verdict)}${run.verdict ?? run.status}`}</span>
      ${isRunning && html`<button type="button" class="text-button" onClick=${() => stop(run.id)}>${icon('stop')} Stop</button>`}</header>
    ${run.error && html`<p class="problem">${label(run.error.message ?? run.error, 800)}</p>`}
    ${progress && html`<div class="counters"><dl>
        ${fact('distinct states', count(progress.distinct))}${fact('generated', count(progress.generated))}${fact('depth', count(progress.depth))}
        ${isRunning && progress.frontier !== undefined && progress.frontier !== null && fact('frontier', count(progress.frontier))}${fact('states/s', count(Math.round(progress.per_second ?? 0)))}
        ${progress.memory_bytes ? fact('memory', bytes(progress.memory_bytes)) : null}${fact('time', seconds(run.seconds ?? 0))}</dl>
      <${Sparkline} samples=${samples} /></div>`}
    ${run.limit_reached && html`<p class="quiet">ended early (${label(run.limit_reached, 60)}), so the properties marked inconclusive were not decided</p>`}
    ${run.not_reached.length > 0 && html`<p class="quiet">the changed bounds may be the reason why properties were not reached, so this is no violation</p>`}
    ${run.report?.ignored.map((sentence) => html`<p class="problem" key=${sentence}>${label(sentence, 400)}</p>`)}
    ${run.liveness && html`<${Liveness} run=${run} />`}
    <${RunProperties} run=${run} />
    ${!isRunning && !run.error && html`<p class="graph-link"><button type="button" class="link-button" onClick=${() => openGraph(run)}>${icon('branch')} state graph</button> <span class="quiet">${progress?.distinct > DRAWN_WHOLE ? 'of the first levels' : 'of all states'}</span></p>`}
  </article>`;
}

// Largest number of states in a state graph. The server has the same limit.
const DRAWN_WHOLE = 4000;

async function openGraph({ protocol, scope, set, bug }) {
  location.hash = `#/graph/${await encode({ protocol, scope, set: set ?? {}, bug })}`;
}

export function fact(name, value) {
  return html`<div><dt>${name}</dt><dd>${value}</dd></div>`;
}

function Liveness({ run: { id, status, verdict, liveness: { network, summary, properties } } }) {
  if (!network) return verdict === 'holds' && html`<p class="quiet liveness">Only safety was checked. For liveness, choose a network.</p>`;
  const isSkipped = status !== 'running' && properties.length === 0;
  return html`<div class="run-properties liveness"><p>Liveness in the network <strong>${label(network, 80)}</strong>: ${isSkipped ? 'not checked, because safety has to hold first' : label(summary, 300)}</p>
    <ul class="properties">${properties.map((property) => propertyRow(id, property))}</ul>
    <p>Safety and reachability, within the bounds of the scope:</p></div>`;
}

function propertyRow(id, property) {
  return html`<li key=${property.name} class=${verdictClass(property.verdict)}>
    <span class="plain" title=${property.statement}>${verdictIcon(property.verdict)}<span class="name">${label(property.name, 120)}</span>
    <span class="verdict">${property.outlook ?? property.verdict ?? 'not decided'}</span><span class="quiet steps">${property.steps === null || property.steps === undefined ? '' : plural(property.steps, 'step')}</span>
    ${property.trace ? html`<a class="text-button" href=${`#/run/${encodeURIComponent(id)}/${encodeURIComponent(property.name)}`} aria-label=${`Open the trace: ${property.name}`}>open the trace</a>` : html`<span></span>`}</span></li>`;
}

function RunProperties({ run }) {
  const [all, setAll] = useState(false);
  // A question that is never reached does not count as violated. With changed bounds, no such property does.
  const isExcused = (one) => run.not_reached.includes(one.name) || (one.question && one.verdict === 'violated' && !one.trace);
  const properties = run.properties.map((one) => (isExcused(one) ? { ...one, verdict: 'not reached' } : one));
  const decided = properties.filter((one) => one.trace || ['violated', 'not reached'].includes(one.verdict));
  const shown = all ? properties : decided;
  const rest = properties.length - decided.length;
  return html`<div class="run-properties"><ul class="properties">${shown.map((property) => propertyRow(run.id, property))}</ul>
    ${rest > 0 && html`<button type="button" class="link-button" aria-expanded=${String(all)} onClick=${() => setAll(!all)}>${icon(all ? 'up' : 'down')} ${all ? 'fewer' : plural(rest, decided.length ? 'more property' : 'property', decided.length ? 'more properties' : 'properties')}</button>`}
  </div>`;
}

function Sparkline({ samples }) {
  if (samples.length < 2) return null;
  const [first, last] = [samples[0], samples[samples.length - 1]];
  const time = Math.max(1e-6, last.seconds - first.seconds);
  const most = Math.max(1, ...samples.map((one) => one.distinct));
  const d = samples.map((one, index) => `${index ? 'L' : 'M'}${(((one.seconds - first.seconds) / time) * 160).toFixed(1)} ${(35 - (one.distinct / most) * 32).toFixed(1)}`).join('');
  return html`<svg class="sparkline" viewBox="0 0 160 36" preserveAspectRatio="none" role="img" aria-label="Distinct states over time"><path class="area" d=${`${d}L160 36L0 36z`} /><path d=${d} /></svg>`;
}
