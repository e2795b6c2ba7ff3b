// Tables that protocols provide for their states: logs with terms, ballots by acceptors, or epochs. For a
// protocol without such a table, the page shows only the cards.

import { html, classes } from '../common/preact-helpers.js';
import { icon } from '../common/icons.js';
import { LogScroller, logCells, logHeads, logPlaces, tint } from './log-columns.js';
import { label } from '../common/text.js';

const MOST_ROWS = 24;

/** Shows the table for the state `view`, and marks the differences from the state `before`. `lost` has the
 * committed entries that no log has any more. */
export function ProtocolView({ view, before, lost = [] }) {
  const show = { logs: LogsView, ballots: BallotsView, epochs: EpochsView }[view?.kind];
  return show ? html`<${show} view=${view} lost=${lost} before=${before?.kind === view.kind ? before : null} />` : null;
}

// A table with a row for each server, and a numbered column for each index. `cells` returns those of the `columns`.
function LogTable({ name, view, before, columns, cells, describe }) {
  const places = logPlaces([...view.servers, ...before?.servers ?? []], view.servers.some(({ commit }) => Number.isInteger(commit)));
  return html`<${LogScroller} name=${name} state=${view}><table class="logs">
    <thead><tr><th scope="col">server</th><th scope="col">role</th>${columns.map((column) => html`<th scope="col" key=${column}>${column}</th>`)}
      ${logHeads(places)}<td class="rest"></td></tr></thead>
    <tbody>${view.servers.map((server, index) => {
      const old = before?.servers[index];
      return html`<tr key=${index}><th scope="row">${label(server.name, 24)}</th><td>${role(server, old)}${server.votes?.length > 0 && html`<span class="votes quiet">votes ${label(server.votes.join(' '), 60)}</span>`}</td>
        ${cells(server, old)}${logCells(places, server, old, describe)}<td class="rest"></td></tr>`;
    })}</tbody></table><//>`;
}

function role(server, old) {
  const isChanged = old && old.role !== server.role;
  // The text of the role can have remarks behind the role itself, separated by commas.
  const [name, ...remarks] = server.role.split(', ');
  return html`<span class=${classes('role', `role-${name}`, isChanged && 'new')}>${label(name, 60)}</span>${remarks.length > 0
    && html`<span class="votes quiet">${label(remarks.join(', '), 60)}</span>`}`;
}

function mark(value, old) {
  return html`<span class=${classes('mono', old !== undefined && old !== value && 'new')}>${value === null || value === undefined ? '–' : label(value, 24)}</span>`;
}

function lostLines(lost, verb) {
  return lost.map((entry) => html`<p class="lost-entry" key=${entry.key}>${icon('cross')} No log has entry ${entry.place}, ${label(entry.label, 60)}, which ${label(entry.server, 24)} had ${verb} in step ${entry.step}.</p>`);
}

function LogsView({ view, before, lost }) {
  // Whether at least one server has this field. Columns without any values are left out: for example, servers
  // have no commit index if each entry is committed on its own.
  const has = (name) => view.servers.some((server) => server[name] !== null && server[name] !== undefined);
  // Protocols without terms, such as two-phase commit, get no column for terms.
  const hasTerms = has('commit') || view.servers.some((server) => server.term > 0);
  const columns = has('commit') ? ['term', 'vote', 'commit'] : hasTerms ? ['term'] : [];
  const describe = (entry) => ({ number: entry.term ?? '', text: entry.label });
  const cell = (name, server, old) => html`<td key=${name}>${name === 'term'
    ? html`<span class=${classes('chip', tint(server.term))}>${mark(server.term, old?.term)}</span>` : mark(server[name], old?.[name])}</td>`;
  return html`<section class="panel protocol-view" aria-labelledby="view-title">
    <div class="panel-head"><h2 id="view-title">Logs</h2><span class="quiet">a column for each index; ${hasTerms && 'the small number of an entry is its term; '}a solid border means committed; a dot marks a change</span></div>
    <${LogTable} name="Logs" view=${view} before=${before} columns=${columns} describe=${describe} cells=${(server, old) => columns.map((name) => cell(name, server, old))} />
    ${lostLines(lost, 'committed')}
  </section>`;
}

function EpochsView({ view, before, lost }) {
  const describe = (entry) => ({ number: `${entry.epoch}.${entry.counter}`, text: entry.label });
  const epoch = (name, server, old) => html`<td><span class=${classes('chip', tint(server[name]))}>${mark(server[name], old?.[name])}</span></td>`;
  const cells = (server, old) => [epoch('accepted_epoch', server, old), epoch('current_epoch', server, old), html`<td>${mark(server.commit, old?.commit)}</td>`];
  return html`<section class="panel protocol-view" aria-labelledby="view-title">
    <div class="panel-head"><h2 id="view-title">Epochs and histories</h2><span class="quiet">the small numbers of an entry are its epoch and counter; a solid border means delivered; a dot marks a change</span></div>
    <${LogTable} name="Epochs" view=${view} before=${before} columns=${['accepted', 'current', 'delivered']} describe=${describe} cells=${cells} />
    ${lostLines(lost, 'delivered')}
  </section>`;
}

function BallotsView({ view, before }) {
  const oldRows = new Map((before?.rows ?? []).map((row) => [String(row.ballot), row]));
  const rows = view.rows.slice(-MOST_ROWS);
  const nothing = { promised: false, refuses: false, accepted: null };
  return html`<section class="panel protocol-view" aria-labelledby="view-title">
    <div class="panel-head"><h2 id="view-title">Ballots by acceptors</h2>
      <span class="quiet">chosen: ${view.chosen?.length ? label(view.chosen.map(chosenText).join(', '), 200) : 'nothing'}</span></div>
    <div class="scroll-x" tabindex="0" role="group" aria-label="Ballots by acceptors"><table class="ballots"><thead><tr><th scope="col">ballot</th><th scope="col">proposed</th>${view.columns.map((name) => html`<th scope="col" key=${name}>${label(name, 24)}</th>`)}<th scope="col">chosen</th></tr></thead>
    <tbody>${rows.map((row) => {
      const old = before ? oldRows.get(String(row.ballot)) ?? {} : null;
      return html`<tr key=${row.ballot}><th scope="row"><span class=${classes('chip', tint(parseInt(row.ballot, 10) || 0))}>${label(row.ballot, 16)}</span></th>
      <td class=${classes(old && String(old.proposed ?? '') !== String(row.proposed ?? '') && 'new')}>${row.proposed?.length ? label(row.proposed.join(', '), 60) : '–'}</td>
      ${row.cells.map((cell, index) => html`<${BallotCell} key=${index} cell=${cell} old=${old ? old.cells?.[index] ?? nothing : undefined} />`)}
      <td class=${classes(row.chosen !== null && row.chosen !== undefined && 'chosen', old && (old.chosen ?? null) !== (row.chosen ?? null) && 'new')}>${row.chosen === null || row.chosen === undefined ? '–' : html`<b>${label(row.chosen, 24)}</b>`}</td></tr>`;
    })}
    ${rows.length === 0 && html`<tr><td colspan=${view.columns.length + 3} class="quiet">no ballot yet</td></tr>`}</tbody></table></div>
    <ul class="signs quiet"><li>${icon('ring')} has promised this ballot</li><li>${icon('minus')} refuses this ballot, because it has promised a higher one</li><li>${icon('check')} has accepted the value</li>${rows.some((row) => row.cells.some((cell) => cell.overwritten)) && html`<li><del>7</del> had accepted this value, but no longer stores this vote</li>`}</ul>
  </section>`;
}

function BallotCell({ cell, old }) {
  const isNew = old !== undefined && ['promised', 'refuses', 'accepted'].some((name) => (old[name] || null) !== (cell[name] || null));
  const accepted = cell.accepted !== null && cell.accepted !== undefined;
  const sign = accepted ? html`${icon('check')}<b>${label(cell.accepted, 24)}</b>`
    : cell.refuses ? html`<span class="quiet">${icon('minus')}</span><span class="sr">refuses</span>`
      : cell.promised ? html`${icon('ring')}<span class="sr">promised</span>` : html`<span class="quiet" aria-hidden="true">·</span><span class="sr">nothing</span>`;
  const before = cell.overwritten?.length > 0 && html`<del title="accepted earlier, but no longer stored"><span class="sr">before: </span>${label(cell.overwritten.join(', '), 24)}</del> `;
  return html`<td class=${classes(accepted && 'accepted', isNew && 'new')}>${before}${before && !accepted && !cell.refuses && !cell.promised ? null : sign}</td>`;
}

function chosenText(chosen) {
  return typeof chosen === 'string' ? chosen : JSON.stringify(chosen);
}
