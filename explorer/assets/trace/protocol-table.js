// The table in which a protocol shows its state in its own words, with rings if it has any.

import { html, classes } from '../common/preact-helpers.js';
import { LogScroller, logCells, logHeads, logPlaces, tint } from './log-columns.js';
import { label, shorten } from '../common/text.js';

const RING_RADIUS = 36;
const RING_MEMBER = 13;
const RING_SIZE = 2 * (RING_RADIUS + RING_MEMBER + 2);

/** Shows a table, and marks the differences from the table `before`. */
export function ProtocolTable({ table, before }) {
  const [actor, ...columns] = table.columns;
  const oldCell = (name, column) => {
    const row = before?.rows.find((one) => one.name === name);
    return row && (row.cells[before.columns.indexOf(column) - 1] ?? { text: '', remark: '', entries: [] });
  };
  // For each column with entries, the indices of the columns that it becomes.
  const places = columns.map((column, index) => {
    const logs = table.rows.flatMap(({ name, cells }) => [cells[index], oldCell(name, column)].filter((cell) => cells[index]?.entries && cell?.entries));
    return logs.length > 0 ? logPlaces(logs, false) : null;
  });
  return html`<section class="panel protocol-view" aria-labelledby="view-title">
    <div class="panel-head"><h2 id="view-title">${label(table.title, 80)}</h2><span class="quiet">${label(table.legend, 300)}</span></div>
    ${table.rings.length > 0 && html`<div class="rings">${table.rings.map((ring) => html`<${Ring} key=${ring.name} ring=${ring} />`)}</div>`}
    <${LogScroller} name=${shorten(table.title, 80)} state=${table}><table class="logs own"><thead><tr><th scope="col">${label(actor, 40)}</th>
      ${columns.map((name, index) => [html`<th scope="col" class=${places[index] && 'before-places'} key=${name}>${label(name, 40)}</th>`, places[index] && logHeads(places[index])])}</tr></thead>
    <tbody>${table.rows.map(({ name, cells }) => html`<tr key=${name}><th scope="row">${label(name, 24)}</th>
      ${cells.map((cell, index) => html`<${TableCell} key=${index} cell=${cell} old=${oldCell(name, columns[index])} places=${places[index]} />`)}</tr>`)}</tbody></table><//>
  </section>`;
}

function TableCell({ cell: { text, remark, tint: number, entries }, old, places }) {
  const describe = (entry) => ({ number: entry.term ?? '', text: entry.label });
  if (places) return [html`<td>${text}</td>`, logCells(places, { entries: entries ?? [] }, old && { entries: old.entries ?? [] }, describe)];
  const isNew = Boolean(old) && (old.text !== text || old.remark !== remark);
  const value = html`<span class=${classes(isNew && 'new', !text && 'quiet')}>${text ? label(text, 120) : '–'}</span>`;
  return html`<td>${number === null ? value : html`<span class=${classes('chip', tint(number))}>${value}</span>`}${remark && html`<span class="remark quiet">${label(remark, 120)}</span>`}</td>`;
}

// Draws the members of a ring clockwise on a circle. The token is a dot on the arc before its receiver.
function Ring({ ring: { name, members, absent, token_to: tokenTo, token, other_tokens: others = [] } }) {
  const tokens = [[tokenTo, token], ...others];
  // Tokens on one link lie beside each other.
  const places = tokens.map(([to], index) => {
    const beside = (some) => some.filter(([other]) => other === to).length;
    return members.indexOf(to) - 0.5 + (beside(tokens.slice(index + 1)) - beside(tokens.slice(0, index))) * 0.025 * members.length;
  });
  const at = (place) => {
    const angle = (2 * Math.PI * place) / members.length;
    return { cx: (RING_SIZE / 2 + RING_RADIUS * Math.sin(angle)).toFixed(1), cy: (RING_SIZE / 2 - RING_RADIUS * Math.cos(angle)).toFixed(1) };
  };
  const member = (one, place) => html`<g key=${one} class=${classes('member', absent.includes(one) && 'absent')}><circle ...${at(place)} r=${RING_MEMBER} /><text x=${at(place).cx} y=${at(place).cy}>${shorten(one, 3)}</text></g>`;
  return html`<figure class="ring"><svg width=${RING_SIZE} height=${RING_SIZE} role="img" aria-label=${`${name}: ${members.join(', ')}`}>
      <circle class="track-of-token" cx=${RING_SIZE / 2} cy=${RING_SIZE / 2} r=${RING_RADIUS} />
      ${members.map(member)}
      ${tokens.map(([to], index) => members.includes(to) && html`<circle key=${index} class="token" ...${at(places[index])} r="5" />`)}
    </svg><figcaption><b>${label(name, 40)}</b>${tokens.map(([to, text], index) => html`<span key=${index}>${to !== null && html`<span class="token-sign" aria-hidden="true"></span>`}${label(text, 120)}</span>`)}
      ${absent.length > 0 && html`<span class="quiet">not working on it: ${label(absent.join(' '), 80)}</span>`}</figcaption></figure>`;
}
