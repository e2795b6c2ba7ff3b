// The page for measurements: a form to start them, and the results as tables and curves.

import { html, classes, ignoreDoubleClick, useEffect, useKeys, useState } from './common/preact-helpers.js';
import { HelpDialog, Notice, TopBar, toggleTheme } from './common/dialogs.js';
import { VerdictHead } from './common/outcome.js';
import { icon } from './common/icons.js';
import { setQuery } from './common/links.js';
import { useLongRequest } from './common/long-request.js';
import { capital, count, label, plural, sentence } from './common/text.js';

// Each curve has its own pattern of dashes, so that colour is not the only difference.
const DASHES = ['', '6 3', '2 3', '9 3 2 3', '12 4'];
const WIDE = 640;
const HIGH = 200;

/** The page with a form. `models` lists the protocols and their experiments; `wanted` is the experiment in
 * the URL, with its settings. */
export function MeasurePage({ models, wanted }) {
  const measuring = useLongRequest('/measure');
  const [help, setHelp] = useState(false);
  const measurable = models.protocols.filter((one) => one.experiments.length > 0);
  const protocol = measurable.find((one) => one.name === wanted.protocol) ?? measurable[0];
  const experiment = protocol.experiments.find((one) => one.name === wanted.experiment) ?? protocol.experiments[0];
  const [form, setForm] = useState(() => formOf(experiment, wanted.query));
  useKeys(pageKeys(() => setHelp(true)));
  const run = (published) => {
    ignoreDoubleClick();
    const set = Object.fromEntries(Object.entries(form.set).filter(([, value]) => value.trim() !== ''));
    setQuery({ ...Object.fromEntries(experiment.parameters.map(({ name }) => [name, set[name] ?? null])), runs: form.runs, published: published ? 1 : null });
    measuring.send({ protocol: protocol.name, experiment: experiment.name, set: published ? {} : set, published, runs: Number(form.runs) || null });
  };
  useEffect(() => { run(wanted.query.has('published')); }, []);
  const choose = (value) => {
    const [one, other] = value.split(' ');
    location.hash = `#/measure/${one}/${other}`;
  };
  return html`<${TopBar} place="how fast a protocol is, and what it costs" hasServer=${true} help=${() => setHelp(true)} />
    ${measuring.error && html`<${Notice} kind="bad" text=${measuring.error.message} hint=${measuring.error.hint} close=${measuring.forget} />`}
    <main class="home measure">
      <section class="start" aria-labelledby="measure-title"><h1 id="measure-title">Measure a protocol</h1>
        <form onSubmit=${(event) => { event.preventDefault(); run(false); }}>
          <div class="fields"><label>Experiment<select name="experiment" value=${`${protocol.name} ${experiment.name}`} onChange=${(event) => choose(event.target.value)}>
            ${measurable.flatMap((one) => one.experiments.map((other) => html`<option key=${`${one.name} ${other.name}`} value=${`${one.name} ${other.name}`}>${one.name}: ${other.name}</option>`))}</select></label></div>
          <p class="explain">${capital(experiment.summary)}.</p>
          <div class="fields">${experiment.parameters.map((one) => html`<label key=${one.name} title=${one.summary}>${one.name}
            <input name=${one.name} value=${form.set[one.name] ?? ''} placeholder=${one.default} list=${one.values.length ? `values-${one.name}` : undefined} onInput=${(event) => setForm({ ...form, set: { ...form.set, [one.name]: event.target.value } })} />
            ${one.values.length > 0 && html`<datalist id=${`values-${one.name}`}>${one.values.map((value) => html`<option key=${value} value=${value} />`)}</datalist>`}</label>`)}
            <label title="number of simulated runs for each combination of settings">runs<input name="runs" type="number" min="1" max="1000000" value=${form.runs} onInput=${(event) => setForm({ ...form, runs: event.target.value })} /></label></div>
          <p class="explain quiet">To measure several values, write for example 1,2,5 or 1-5.</p>
          <div class="go"><button type="submit" class="text-button primary">${icon('play')} Measure</button>
            ${experiment.published.length > 0 && html`<button type="button" class="text-button" name="published" onClick=${() => run(true)}>${icon('file')} Repeat the tables of the paper</button>`}
            ${measuring.isBusy && html`<button type="button" class="text-button" name="stop" onClick=${measuring.stop}>${icon('stop')} Stop</button>`}</div>
        </form>
      </section>
      <section class="measured" aria-labelledby="measured-title" aria-busy=${String(measuring.isBusy)}><h2 id="measured-title">Measured</h2>
        ${measuring.answer ? html`<${Measured} data=${measuring.answer} heading="h3" />` : html`<p class="quiet">${measuring.isBusy ? 'Simulating…' : 'No results yet.'}</p>`}</section>
    </main>
    ${help && html`<${HelpDialog} close=${() => setHelp(false)} />`}`;
}

/** The page of a report on a measurement. */
export function MeasuredReport({ data, outcome }) {
  const [help, setHelp] = useState(false);
  useKeys(pageKeys(() => setHelp(true)));
  const title = html`${capital(data.protocol)}: ${label(data.summary, 300)}`;
  return html`<${TopBar} place=${`${data.protocol}: ${data.experiment}`} hasServer=${false} help=${() => setHelp(true)} />
    <main class="measured alone">${outcome ? html`<${VerdictHead} outcome=${outcome} own=${{ reason: outcome.verdict !== 'holds' && title }} />` : html`<h1>${title}</h1>`}
      <${Measured} data=${data} heading="h2" /></main>
    ${help && html`<${HelpDialog} close=${() => setHelp(false)} />`}`;
}

/** Returns the handler for the keys of a page that has only the help and the theme. */
export function pageKeys(openHelp) {
  return (key) => {
    if (key === '?') openHelp();
    else if (key === 't') toggleTheme();
    else return false;
    return true;
  };
}

function formOf({ parameters }, query) {
  const set = Object.fromEntries(parameters.map(({ name }) => [name, query.get(name) ?? '']));
  return { set, runs: query.get('runs') ?? '1000' };
}

function Measured({ data, heading }) {
  return html`${!data.complete && html`<p class="incomplete">${icon('warning')} ${runsMade(data)}</p>`}
    ${tablesOf(data).map((cases, index) => html`<${Cases} key=${index} data=${data} cases=${cases} Heading=${heading} />`)}
    <p class="quiet">${plural(data.runs, 'run')}${data.cases.length > 1 && ' for each row'}${!data.complete && ' were requested'}, with seed ${data.seed}. ± is the margin at a confidence of 95 %.</p>
    <p class="quiet">${sentence(data.method)}</p>`;
}

function runsMade({ cases, runs }) {
  const made = cases.reduce((sum, one) => sum + one.runs, 0);
  return `The time ran out, or the measurement was stopped, after ${count(made)} of ${plural(runs * cases.length, 'run')}.`;
}

// Groups the results by the table in a paper with which they are compared.
function tablesOf({ cases }) {
  const tables = new Map();
  for (const one of cases) {
    const title = one.table?.title ?? '';
    tables.set(title, [...(tables.get(title) ?? []), one]);
  }
  return [...tables.values()];
}

function Cases({ data, cases, Heading }) {
  const names = Object.keys(cases[0].settings);
  const varied = names.filter((name) => cases.some((one) => one.settings[name] !== cases[0].settings[name]));
  const same = names.filter((name) => !varied.includes(name)).map((name) => `${name} ${cases[0].settings[name]}`).join(', ');
  const { table } = cases[0];
  return html`<article class="panel">${table && html`<${Heading}>${table.title}<//><p class="quiet">${label(table.source, 300)}</p>`}
    <p class="quiet">${same}</p>
    <div class="scroll-x" tabindex="0" role="group" aria-label="Results"><table class="quantities"><thead><tr>${cases.length > 1 && html`<th scope="col"><span class="sr">line</span></th>`}${varied.map((name) => html`<th scope="col" key=${name}>${name}</th>`)}
      ${!data.complete && html`<th scope="col">runs</th>`}
      ${data.quantities.map((one) => html`<th scope="col" key=${one.name} title=${one.summary}>${one.name}${one.unit && ` (${one.unit})`}</th>`)}</tr></thead>
    <tbody>${cases.map((one, index) => html`<tr key=${index}>${cases.length > 1 && html`<td><svg class="swatch" viewBox="0 0 28 8" aria-hidden="true"><path class=${lineClass(index)} stroke-dasharray=${DASHES[index % DASHES.length]} d="M0 4h28" /></svg></td>`}
      ${varied.map((name) => html`<th scope="row" key=${name}>${one.settings[name]}</th>`)}
      ${!data.complete && html`<td class="runs-made">${count(one.runs)}</td>`}
      ${one.values.length === 0 && data.quantities.map(({ name }) => html`<td key=${name}>–</td>`)}
      ${one.values.map((value, place) => html`<td key=${place} class=${classes(value.agrees === false && 'disagrees')}>${measuredText(value)}${value.printed && html` <span class="quiet">paper: ${value.printed}</span>`}${value.agrees === false && html` ${icon('cross')}<span class="sr">disagrees with the paper</span>`}</td>`)}</tr>`)}</tbody></table></div>
    ${table?.remark && html`<p class="quiet">${table.remark}</p>`}
    <${Curves} data=${data} cases=${cases} /></article>`;
}

function lineClass(index) {
  return `curve line-${index % 5}`;
}

// Rounds a mean to the first significant digit of its margin, or to the second if the first is 1 or 2.
function measuredText({ mean, margin }) {
  const number = margin || Math.abs(mean);
  const isWhole = !margin && Number.isInteger(mean);
  const magnitude = Math.floor(Math.log10(number));
  const significant = !margin ? 4 : number / 10 ** magnitude < 3 ? 2 : 1;
  const digits = isWhole || number === 0 ? 0 : Math.min(9, Math.max(0, significant - 1 - magnitude));
  return margin ? `${mean.toFixed(digits)} ±${margin.toFixed(digits)}` : mean.toFixed(digits);
}

function Curves({ data, cases }) {
  const { share, unit, step } = data.curve;
  const end = Math.max(1, ...cases.map(({ points }) => points.findIndex((point) => points[points.length - 1] - point < 0.005)));
  const d = ({ points }) => {
    const shown = points.slice(0, end + 1);
    const drawn = shown.map((point, index) => `${index ? 'L' : 'M'}${((index / end) * WIDE).toFixed(1)} ${((1 - point) * HIGH).toFixed(1)}`);
    return shown.length ? `${drawn.join('')}H${WIDE}` : '';
  };
  return html`<figure class="curves"><figcaption>${capital(share)}, by ${unit}</figcaption>
    <div class="axes"><div class="shares" aria-hidden="true"><span>100 %</span><span>50 %</span><span>0 %</span></div>
      <svg viewBox=${`0 0 ${WIDE} ${HIGH}`} preserveAspectRatio="none" role="img" aria-label=${`${share}, by ${unit}: the curves end at ${cases.map(lastShare).join(', ')}`}>
        <path class="grid" d=${`M0 0H${WIDE}M0 ${HIGH / 2}H${WIDE}M0 ${HIGH}H${WIDE}`} />
        ${cases.map((one, index) => html`<path key=${index} class=${lineClass(index)} stroke-dasharray=${DASHES[index % DASHES.length]} d=${d(one)} />`)}</svg>
      <div class="time" aria-hidden="true"><span>0</span><span>${count(Math.round((end * step) / 2))}</span><span>${count(end * step)}</span></div></div></figure>`;
}

function lastShare({ points }) {
  return `${((points[points.length - 1] ?? 0) * 100).toFixed(1)} %`;
}
