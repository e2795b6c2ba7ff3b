// Panels beside the chart of a history: the operations that cannot be ordered, the isolation levels, and the selected
// operation.

import { html, classes, useEffect, useState } from '../common/preact-helpers.js';
import { endOf } from './data.js';
import { icon } from '../common/icons.js';
import { count, label, moment, plural } from '../common/text.js';

// Number of operations that a list shows at first. These are the last ones, because a contradiction is at the end.
const LISTED_LAST = 20;

const lineOf = ({ line, item }) => (item ? `${count(line)}, item ${count(item)}` : count(line));

/** Shows the operations that the reason names. Operations that play one role in it are folded into one row. */
export function CorePanel({ history, view, select, toCore: go }) {
  const { core } = history.data;
  if (!core) return null;
  const { isFolded, groups } = history;
  const list = (operations) => html`<${OperationList} history=${history} operations=${operations} view=${view} select=${select} />`;
  const row = ({ letter, summary, operations }) => (summary
    ? html`<li key=${letter}><${Fold} letter=${letter} summary=${summary} content=${() => list(operations)} /></li>`
    : html`<${OperationRow} key=${letter} history=${history} operation=${operations[0]} view=${view} select=${select} />`);
  return html`<section class="panel core-panel violation" aria-labelledby="core-title">
    <div class="panel-head"><h2 id="core-title">${history.hasTransactions ? 'Why these transactions break the level' : history.isCounted ? 'What these operations show' : 'Why these operations cannot be ordered'}</h2>
      <button type="button" class="link-button" onClick=${go}>${icon('flag')} show</button></div>
    ${isFolded ? html`<ol class="core">${groups.map(row)}</ol>` : list(history.core)}
    ${!isFolded && [core.sentences ?? core.sentence ?? []].flat().map((text, index) => html`<p key=${index}>${label(text, 2000)}</p>`)}
    ${isFolded && html`<${Fold} summary=${`the whole core: ${plural(core.operations.length, 'operation')}`} content=${() => list(history.contradicting)} />`}
    ${core.minimal === false && html`<p class="quiet">There was no time to find out whether the contradiction needs all operations of the core.</p>`}
  </section>`;
}

/** Lists an example of each anomaly but the marked one. `show` marks one in the chart. */
export function AnomaliesPanel({ history, show }) {
  const others = history.anomalies.filter((one) => one !== history.violation);
  if (others.length === 0) return null;
  const row = (one) => html`<li key=${history.anomalies.indexOf(one)}><button type="button" class="plain" onClick=${() => show(one)}>
    <span class="event">${label(one.title ?? one.explanation.sentence)}${one.title && html`<span class="quiet">; breaks ${one.level}</span>`}</span></button></li>`;
  return html`<section class="panel anomalies" aria-labelledby="anomalies-title">
    <div class="panel-head"><h2 id="anomalies-title">Further anomalies</h2></div>
    <ul class="core">${others.map(row)}</ul>
  </section>`;
}

/** Shows the verdicts for all isolation levels. They come in three groups: alone, with sessions, and with real time. */
export function LevelsPanel({ levels }) {
  const many = levels.length / 3;
  const cell = ({ level, verdict }) => html`<td key=${level} class=${verdict} title=${level}>${verdict}</td>`;
  const row = ({ level }, index) => html`<tr key=${level}><th scope="row">${level}</th>${[0, 1, 2].map((group) => cell(levels[group * many + index]))}</tr>`;
  return html`<section class="panel levels" aria-labelledby="levels-title">
    <div class="panel-head"><h2 id="levels-title">Isolation levels</h2></div>
    <table><thead><tr>${['level', 'alone', 'sessions', 'real time'].map((name) => html`<th key=${name} scope="col">${name}</th>`)}</tr></thead>
      <tbody>${levels.slice(0, many).map(row)}</tbody></table>
  </section>`;
}

// Shows a summary that opens. `content` is called only then, because it may need descriptions from the server.
function Fold({ letter, summary, content }) {
  const [isOpen, setOpen] = useState(false);
  return html`<div class="fold"><button type="button" class="plain" aria-expanded=${String(isOpen)} onClick=${() => setOpen(!isOpen)}>
    ${letter && html`<b>${letter}</b>`}<span class="event">${label(summary, 200)}</span>${icon(isOpen ? 'up' : 'down')}</button>${isOpen && content()}</div>`;
}

function OperationList({ history, operations, view, select }) {
  const [many, setMany] = useState(LISTED_LAST);
  const before = operations.length - many;
  // Lets the page load the descriptions that this list has just asked for.
  useEffect(() => { if (history.unknown.size > 0) view.refresh(); }, [many]);
  return html`${before > 0 && html`<button type="button" class="link-button" onClick=${() => setMany(many * 5)}>${icon('up')} ${plural(before, 'operation')} before them</button>`}
    <ol class="core">${operations.slice(-many).map((operation) => html`<${OperationRow} key=${operation.id} history=${history} operation=${operation} view=${view} select=${select} />`)}</ol>`;
}

function OperationRow({ history, operation, view, select }) {
  return html`<li class=${classes(operation === view.selected && 'now', operation === history.unordered && !history.hasTransactions && 'unordered')}>
    <button type="button" class="plain" onClick=${() => select(operation)}><b>${history.letters.get(operation.id)}</b><span class="event">${label(history.inBrief(operation), history.hasTransactions ? 4000 : 200)}</span>
    <span class="quiet">${label(history.data.processes[operation.process]?.name ?? '', 40)}${operation.line ? `, line ${lineOf(operation)}` : ''}</span></button></li>`;
}

/** Shows the selected operation. `children` stand below its description. */
export function OperationPanel({ history, operation, children }) {
  if (!operation) return html`<section class="panel"><div class="panel-head"><h2>Operation</h2></div><p class="quiet">Click the bar of an operation, or go from one operation to the next with the keys j and k.</p></section>`;
  const { unit } = history.data.clock ?? {};
  const span = Math.max(1, Math.min(endOf(operation), history.last) - operation.call);
  const rows = [
    ['process', history.data.processes[operation.process]?.name], ['key', operation.key], ['function', history.evidence(operation) ? null : operation.function],
    ['called', moment(operation.call, unit, span)], ['returned', operation.return === null ? 'never' : moment(operation.return, unit, span)],
    ['outcome', operation.outcome], ['node', operation.node], ['line', operation.line ? lineOf(operation) : null],
    ['place in order', operation.order === null || operation.order === undefined ? null : count(operation.order + 1)],
  ].filter(([, value]) => value !== null && value !== undefined && value !== '');
  return html`<section class=${classes('panel', operation.core && 'violation')} aria-labelledby="operation-title">
    <div class="panel-head"><h2 id="operation-title">Operation</h2>${operation.core && html`<span class="badge bad">${icon('flag')} ${operation === history.unordered && !history.hasTransactions && !history.isCounted ? 'cannot be ordered' : history.isFolded ? 'in the reason' : 'in the core'}</span>`}</div>
    <p class="step-label">${label(history.told(operation), 4000)}</p>
    ${children}
    <dl class="facts">${rows.map(([name, value]) => html`<div key=${name}><dt>${name}</dt><dd>${label(value, 200)}</dd></div>`)}</dl>
  </section>`;
}

/** Shows the answers that break each guarantee of the store, and what was not checked. `show` marks a finding in the
 * chart, and perhaps selects one of its operations. */
export function GuaranteesPanel({ history, outcome, show }) {
  // An outcome has these too, at the head of the page.
  const unchecked = outcome ? [] : history.data.not_checked ?? [];
  const row = (finding, { letter, text, whereabouts, operation }) => html`<li key=${letter}><b>${letter}</b>
    <button type="button" class="link-button" onClick=${() => show(finding, operation)}>${label(text)}</button>
    <div class="quiet">${label(whereabouts)}</div></li>`;
  return html`${history.findings.map((finding) => html`<section class=${classes('panel violation guarantee', finding === history.finding && 'marked')} key=${finding.guarantee}>
      <div class="panel-head"><h2>Breaks ${finding.guarantee}</h2>
        <button type="button" class="link-button" onClick=${() => show(finding)}>${icon('flag')} show</button></div>
      <ul>${finding.rows.map((one) => row(finding, one))}</ul>
      <p>${finding.sentence}</p>
    </section>`)}
    ${unchecked.length > 0 && html`<p class="panel quiet">Not checked: ${unchecked.join('; ')}.</p>`}`;
}
