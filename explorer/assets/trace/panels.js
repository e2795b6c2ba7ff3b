// Panels with details on the selected state: the step that led to it, its properties, the possible next
// events, and the messages in flight.

import { html, classes, useState } from '../common/preact-helpers.js';
import { icon } from '../common/icons.js';
import { count, label, plural } from '../common/text.js';
import { lostEntries } from './lost-entries.js';
import { ProtocolTable } from './protocol-table.js';
import { ProtocolView } from './protocol-views.js';
import { verdictClass, verdictIcon } from './slider.js';

const MOST_LISTED = 40;

/** Shows the step that led to the selected state, with its complete description. */
export function StepPanel({ trace, view, go, pin }) {
  const step = view.at > 0 ? trace.steps[view.at - 1] : null;
  const causes = (step?.causes ?? []).map((cause) => cause + 1);
  const isPinned = view.pin === view.at;
  const marks = (trace.culprits.get(view.at) ?? []).filter((one) => one.isSentence);
  return html`<section class=${classes('panel step-panel', view.at === trace.violation && 'violation')} aria-labelledby="step-title">
    <div class="panel-head"><h2 id="step-title">${step ? html`Step ${trace.number(view.at)} <span class="quiet">of ${trace.lastNumber}</span>` : 'The beginning'}</h2>
      ${step && html`<span class="quiet">${step.action.kind.replace('lasting-', 'after the faults: ')}</span>`}
      <button type="button" class="link-button" aria-pressed=${String(isPinned)} title="Compare other steps with this one (p)" onClick=${pin}>${icon('pin')} ${isPinned ? 'pinned' : 'pin to compare'}</button>
    </div>
    <p class="step-label">${label(trace.label(view.at), 12000)}</p>
    ${view.at === trace.violation && trace.data.property && html`<p class="breaks">${icon(trace.words.icon)} After this step <strong>${label(trace.data.property)}</strong> ${trace.loop && !trace.isExample ? 'is missed again in each pass through the loop' : trace.words.is}.</p>`}
    ${marks.map(({ actor, what }) => html`<p class="breaks">${icon('target')} ${label(`${actor} ${what}`, 400)}.</p>`)}
    ${causes.length > 0 && html`<p class="quiet">follows from ${causes.map((row, index) => html`${index > 0 ? ' and ' : ''}<button type="button" class="link-button" onClick=${() => go(row)}>step ${trace.number(row)}</button>`)}</p>`}
    ${step?.sends?.length > 0 && html`<p class="sends"><span class="quiet">sends</span> ${step.sends.slice(0, 8).map((id, index) => {
      const message = trace.data.messages[id];
      return message && html`${index > 0 ? ', ' : ''}${label(message.label, 120)} to ${label(trace.names[message.to], 30)}`;
    })}${step.sends.length > 8 && ` and ${count(step.sends.length - 8)} more`}</p>`}
  </section>`;
}

/** Shows the protocol's own picture of the selected state, compared with the pinned or the previous one. */
export function StatePicture({ trace, view: { at, pin } }) {
  const { table, view: picture } = trace.state(at);
  const before = at > 0 || pin !== null ? trace.before(at, pin ?? at - 1) : null;
  return table ? html`<${ProtocolTable} table=${table} before=${before?.table} />` : html`<${ProtocolView} view=${picture} before=${before?.view} lost=${lostEntries(trace, at)} />`;
}

/** Lists the properties with their verdicts in the selected state. */
export function PropertiesPanel({ trace, view }) {
  const [open, setOpen] = useState(null);
  return html`<section class="panel" aria-labelledby="properties-title">
    <div class="panel-head"><h2 id="properties-title">Properties</h2><span class="quiet">judged in this state</span></div>
    <ul class="properties">${trace.data.properties.map((property) => {
      const verdict = trace.verdict(property, view.at);
      const isOpen = open === property.name;
      return html`<li key=${property.name} class=${verdictClass(verdict)}>
        <button type="button" class="plain" aria-expanded=${String(isOpen)} onClick=${() => setOpen(isOpen ? null : property.name)}>
          ${verdictIcon(verdict)}<span class="name">${label(property.name, 120)}</span><span class="verdict">${verdict}</span></button>
        ${isOpen && html`<p class="statement"><span class="quiet">${property.kind}</span> ${label(property.statement, 600)}</p>`}
      </li>`;
    })}</ul>
  </section>`;
}

/** Lists the possible next events, with the properties that each would violate. `take` opens a branch that
 * begins with an event, and `raise` one with higher bounds. */
export function NextPanel({ next, trace, go, taken, take, raise, select }) {
  const events = next.events ?? [];
  const bad = events.filter((event) => broken(event).some((name) => !trace.onlySuspects(name))).length;
  const shown = events.slice(0, MOST_LISTED);
  const prefix = trace.data.prefix_steps ?? 0;
  // With `downtime` 0, a crashed server must restart before anything else happens. The panel explains
  // this, because it looks like a mistake.
  const isWaiting = trace.data.bounds?.downtime === 0 && events.length > 0 && events.every((event) => event.action?.kind === 'restart');
  return html`<section class="panel next-panel" aria-labelledby="next-title">
    <div class="panel-head"><h2 id="next-title">Possible next</h2>
      <span class="quiet">${next.status === 'known' ? html`${plural(events.length, 'event')}${bad > 0 ? `, ${bad} would break a property` : ''}` : next.message}</span></div>
    ${next.status === 'script' && html`<p class="quiet">The scope <b>${label(trace.data.scope ?? '', 60)}</b> begins with a script of ${plural(prefix, 'step')}, which are part of every path. No check of this scope visits a state that deviates from the script, so you can choose other events only after its end.
      <button type="button" class="link-button" onClick=${() => go(prefix)}>to the end of the script, ${trace.number(prefix)}</button></p>`}
    ${next.status === 'known' && events.length === 0 && html`<p class="quiet">No further event is possible within these bounds.</p>`}
    ${isWaiting && html`<p class="quiet downtime">With the bound <b>downtime 0</b>, a crashed server restarts before anything else happens: everything that the other servers could do in the meantime, they can also do before the crash. With <code>--set downtime=1</code>, the other servers continue while one is down.</p>`}
    <ul class="next">${shown.map((event, index) => {
      const isTaken = taken !== null && event.fingerprint === taken.fingerprint && event.label === taken.label;
      const inner = html`${icon(isTaken ? 'next' : 'branch')}<span class="event">${label(event.label, 400)}</span>
        ${isTaken && html`<span class="badge">taken</span>`}
        ${broken(event).map((name) => html`<span class="badge bad" key=${name}>${icon('cross')} ${trace.onlySuspects(name) ? 'casts doubt on' : 'breaks'} ${label(name, 80)}</span>`)}
        ${(event.reaches ?? []).map((name) => html`<span class="badge good" key=${name}>${icon('target')} reaches ${label(name, 80)}</span>`)}`;
      return html`<li key=${index}>${isTaken
        ? html`<button type="button" class="plain" onClick=${select}>${inner}</button>`
        : take
          ? html`<button type="button" class="plain" title="Choose this event instead, in a new branch" onClick=${() => take(event)}>${inner}</button>`
          : html`<span class="plain">${inner}</span>`}</li>`;
    })}</ul>
    ${events.length > MOST_LISTED && html`<p class="quiet">and ${count(events.length - MOST_LISTED)} more</p>`}
    ${raise && next.status === 'known' && html`<p><button type="button" name="raise" class=${isWaiting || events.length === 0 ? 'text-button primary' : 'link-button'}
      title="Opens a branch with higher bounds" onClick=${raise}>${isWaiting ? 'Let the others go on' : 'Raise the bounds that are in the way'}</button></p>`}
  </section>`;
}

// Returns the properties that an event would newly violate.
function broken(event) {
  return event.breaks ?? event.violates ?? [];
}

/** Lists the messages in flight in the selected state, each with its `buttons` or else the step that sent it. */
export function FlightPanel({ trace, view, buttons }) {
  const { network } = trace.state(view.at);
  const shown = network.slice(0, MOST_LISTED);
  return html`<section class="panel" aria-labelledby="flight-title">
    <div class="panel-head"><h2 id="flight-title">In flight</h2><span class="quiet">${plural(network.length, 'message')}</span></div>
    ${network.length === 0 && html`<p class="quiet">No message is in flight.</p>`}
    <ul class="flight">${shown.map((message, index) => {
      const known = trace.data.messages?.[message.id];
      const isNew = known !== undefined && view.at > 0 && known.sent + 1 === view.at;
      return html`<li key=${index} class=${isNew ? 'new' : ''}>
        <span class="ends">${label(message.from, 30)} ${icon('next')}<span class="sr">to</span> ${label(message.to, 30)}</span>
        <span class="event">${label(message.label, 300)}</span>
        ${buttons ? buttons(message) : known && html`<span class="quiet">sent ${known.sent < 0 ? 'at the beginning' : `in ${trace.number(known.sent + 1)}`}</span>`}
      </li>`;
    })}</ul>
    ${network.length > MOST_LISTED && html`<p class="quiet">and ${count(network.length - MOST_LISTED)} more</p>`}
  </section>`;
}
