// The position in a trace: buttons, a slider that marks the violation, and below it the verdicts of the
// properties over all steps, on the same scale.

import { html, classes, useMemo, useState } from '../common/preact-helpers.js';
import { icon } from '../common/icons.js';
import { label, plural } from '../common/text.js';

const UNITS = 1000;

/** Shows the buttons, the slider and the strip of properties. `go` is called with the row to select. */
export function TraceSlider({ trace, view, playing, go, play }) {
  const last = trace.rows - 1;
  return html`<section class="scrub" aria-label="Position in the trace">
    <div class="transport">
      <${StepButtons} trace=${trace} at=${view.at} playing=${playing} go=${go} play=${play} />
      <span class="position">${view.at === 0 ? html`at the <b>beginning</b>` : html`step <b>${trace.number(view.at)}</b>`} of ${trace.lastNumber}</span>
    </div>
    <div class="track">
      <${Marks} trace=${trace} view=${view} />
      <input type="range" min="0" max=${last} step="1" value=${view.at} aria-label="Step"
        aria-valuetext=${`${trace.number(view.at)} of ${trace.lastNumber}: ${trace.label(view.at).slice(0, 200)}`}
        onInput=${(event) => go(Number(event.target.value))} />
    </div>
    <${PropertyStrip} trace=${trace} at=${view.at} go=${go} />
  </section>`;
}

function StepButtons({ trace, at, playing, go, play }) {
  const last = trace.rows - 1;
  const button = (name, text, key, action, disabled) => html`<button type="button" class="icon-button" aria-label=${text}
    title=${`${text} (${key})`} disabled=${disabled} onClick=${action}>${icon(name)}</button>`;
  return html`<div class="buttons" role="group" aria-label="Steps">
    ${button('first', 'To the beginning', 'Home', () => go(0), at === 0)}
    ${button('previous', 'Previous step', 'k', () => go(at - 1), at === 0)}
    ${button(playing ? 'pause' : 'play', playing ? 'Pause' : 'Play', 'space', play, last === 0)}
    ${button('next', 'Next step', 'j', () => go(at + 1), at === last)}
    ${button('last', 'To the end', 'End', () => go(last), at === last)}
    ${trace.violation !== null && html`<button type="button" class="text-button to-violation" title=${`To ${trace.words.place} (v)`}
      onClick=${() => go(trace.violation)}>${icon(trace.words.icon)} ${trace.words.name}</button>`}
  </div>`;
}

function Marks({ trace, view }) {
  const last = Math.max(1, trace.rows - 1);
  const place = (row) => `${(row / last) * 100}%`;
  const ticks = trace.rows <= 61 ? Array.from({ length: trace.rows }, (_, row) => row) : [];
  const prefix = trace.data.prefix_steps ?? 0;
  return html`<div class="marks" aria-hidden="true">
    ${prefix > 0 && html`<span class="script" style=${{ width: place(prefix) }}></span>`}
    <span class="done" style=${{ width: place(view.at) }}></span>
    ${ticks.map((row) => html`<span class="tick" key=${row} style=${{ left: place(row) }}></span>`)}
    ${[...trace.culprits.keys()].map((row) => html`<span class="mark culprit" key=${`culprit-${row}`} style=${{ left: place(row) }}></span>`)}
    ${view.pin !== null && html`<span class="mark pin" style=${{ left: place(view.pin) }}></span>`}
    ${trace.violation !== null && html`<span class="mark violation" style=${{ left: place(trace.violation) }}>${icon(trace.words.icon)}</span>`}
  </div>`;
}

/** Whether the verdict of a property changes along the trace, or is a violation. */
function isEventful(property) {
  return property.spans.length > 1 || property.spans.some(([, verdict]) => verdict === 'violated');
}

// Selects at most four properties that are always visible: the property that the trace violates or reaches,
// and those whose verdict changes along the trace. What was reached once says nothing about liveness.
function propertiesToShowFirst({ properties, property, kind }) {
  const own = properties.filter((one) => one.name === property);
  const others = properties.filter((one) => one.name !== property && isEventful(one) && !(kind === 'liveness' && one.kind === 'sometimes'));
  const few = [...own, ...others].slice(0, 4);
  return few.length ? few : properties.slice(0, 1);
}

function PropertyStrip({ trace, at, go }) {
  const [all, setAll] = useState(false);
  const few = propertiesToShowFirst(trace.data);
  const shown = all ? trace.data.properties : few;
  const rest = trace.data.properties.length - few.length;
  return html`<div class=${classes('strip', all && 'all')}>
    <ul>${shown.map((property) => html`<${StripRow} key=${property.name} trace=${trace} property=${property} at=${at} go=${go} />`)}</ul>
    ${rest > 0 && html`<button type="button" class="link-button" aria-expanded=${String(all)} onClick=${() => setAll(!all)}>
      ${icon(all ? 'up' : 'down')} ${all ? 'fewer properties' : `${plural(rest, 'more property', 'more properties')}`}</button>`}
  </div>`;
}

function StripRow({ trace, property, at, go }) {
  const last = Math.max(1, trace.rows - 1);
  const bands = useMemo(() => stripBands(property, trace.rows), [property, trace]);
  const verdict = trace.verdict(property, at);
  const onClick = (event) => {
    const box = event.currentTarget.getBoundingClientRect();
    go(Math.round(((event.clientX - box.left) / box.width) * last));
  };
  return html`<li>
    <span class=${`name ${verdictClass(verdict)}`}>${verdictIcon(verdict)}<span>${label(property.name, 80)}</span><span class="sr">: ${verdict}</span></span>
    <svg class="bands" viewBox=${`0 0 ${UNITS} 10`} preserveAspectRatio="none" aria-hidden="true" focusable="false" onClick=${onClick}>
      ${bands.map(([kind, d]) => html`<path key=${kind} class=${`band ${verdictClass(kind)}`} d=${d} />`)}
      <path class="here" d=${`M${(at / last) * UNITS} 0v10`} />
    </svg>
  </li>`;
}

// Returns one SVG path for each verdict, which covers all its spans, to keep the number of elements small.
// Each state is centred at its mark on the slider, so a span begins and ends halfway between two marks.
function stripBands(property, rows) {
  const last = Math.max(1, rows - 1);
  const scale = (row) => Math.max(0, Math.min(UNITS, ((row - 0.5) / last) * UNITS));
  const paths = new Map();
  property.spans.forEach(([from, verdict], index) => {
    const until = property.spans[index + 1]?.[0] ?? rows;
    const [x0, x1] = [scale(from), scale(until)];
    const inset = verdict === 'violated' || verdict === 'reached' ? 0 : 3.5;
    const d = `M${x0} ${inset}H${Math.max(x1, x0 + 3)}V${10 - inset}H${x0}z`;
    paths.set(verdict, (paths.get(verdict) ?? '') + d);
  });
  return [...paths];
}

/** Returns the CSS class for the colours of a verdict. */
export function verdictClass(verdict) {
  return `verdict-${String(verdict).replaceAll(' ', '-')}`;
}

const VERDICT_ICONS = {
  holds: 'check', violated: 'cross', reached: 'target', 'not reached': 'ring', inconclusive: 'question',
  linearizable: 'check', 'not linearizable': 'cross', kept: 'check', broken: 'cross', unknown: 'question', 'not judged': 'ring',
};

/** Returns the icon of a verdict, by which users recognise it without distinguishing the colours. */
export function verdictIcon(verdict) {
  return icon(VERDICT_ICONS[verdict] ?? 'question');
}
