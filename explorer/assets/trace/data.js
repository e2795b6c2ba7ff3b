// The data of a trace. State 0 is the initial one, and state i + 1 the one after step i. A *row* of the
// diagram is a state together with the step that led to it.

import { applyPatch } from './json-patch.js';

const FRAME = 64;
const REMEMBERED = 1024;
const MOST_CROSSING = 640;
// Largest number of rows for which the diagram shows the changes of each step. Nobody reads every row of a
// longer trace.
const MOST_ROWS_WITH_CHANGES = 2000;

/** The timers by which a model cuts a server off and connects it again. They are faults, and no timers of the server. */
export const PARTITION_TIMERS = ['Cut', 'Heal'];

/** Returns the parts that only some traces have, as `Initial` in trace/mod.rs defines them. Each may be null.
 * - `observed`: for a run of real servers, the `details` of its verdict. Such a run cannot be executed, so it has no
 *   branches, no other forms and no possible events.
 * - `loop`: the loop at the end of a trace about liveness, with the index of its `first` step.
 * - `scenario`: the lesson that the trace shows, with its `title`, `summary` and `notes`. */
export function specialParts(data) {
  const { observed = null, loop = null, scenario = null } = data?.initial ?? {};
  return { observed, loop, scenario };
}

/** A trace with everything that is computed from its JSON. */
export class Trace {
  constructor(data) {
    this.data = data;
    const { observed, loop, scenario } = specialParts(data);
    this.observed = observed;
    this.loop = loop;
    this.scenario = scenario;
    this.steps = data.steps;
    this.rows = data.steps.length + 1;
    this.names = data.lanes.map((lane) => lane.name);
    this.violation = data.violation === null || data.violation === undefined ? null : data.violation + 1;
    this.states = new Map();
    this.crashes = crashes(data);
    this.cuts = cutSpans(data);
    this.culprits = culprits(data.witness);
    this.routes = routes(data);
    this.within = placeWithin(this.routes);
    this.index = routeIndex(this.routes, this.rows);
    this.lowered = null;
    // Whether the trace ends in a loop that the outcome does not count as a violation, such as one that luck leaves.
    this.isTolerated = false;
  }

  /** Returns the state of a row, which is computed from the nearest earlier known state and the patches after
   * that. */
  state(row) {
    const patches = [];
    let at = row;
    let state = this.known(at);
    while (state === undefined) {
      patches.push(this.steps[at - 1].patch);
      at -= 1;
      state = this.known(at);
    }
    while (patches.length) {
      state = applyPatch(state, patches.pop());
      at += 1;
      this.remember(at, state);
    }
    return state;
  }

  known(row) {
    if (row === 0) return this.data.initial;
    const frame = row % FRAME === 0 ? this.data.keyframes?.[row] : undefined;
    return frame ?? this.states.get(row);
  }

  remember(row, state) {
    if (this.states.size >= REMEMBERED) this.states.delete(this.states.keys().next().value);
    this.states.set(row, state);
  }

  /** Returns the state `against` for a comparison with the state `row`. For a server that was down in
   * `against` and runs in `row`, it contains the server's state before the crash, so that the comparison
   * shows which data the crash has lost. */
  before(row, against = row - 1) {
    const [now, old] = [this.state(row), this.state(against)];
    const memory = now.actors.map((actor, lane) => (actor.crashed || !old.actors[lane].crashed ? null : this.lastUp(lane, against)));
    if (memory.every((known) => known === null)) return old;
    const of = (lane, part) => (memory[lane] === null ? null : part(this.state(memory[lane])));
    const actors = old.actors.map((actor, lane) => of(lane, (state) => state.actors[lane]) ?? actor);
    const { view } = old;
    // If the protocol provides a table with a row for each server, the rows have the same order as the lanes.
    const servers = view?.servers?.length === actors.length
      ? view.servers.map((server, lane) => of(lane, (state) => state.view.servers[lane]) ?? server) : null;
    const remembered = (row) => of(this.names.indexOf(row.name), (state) => state.table.rows.find(({ name }) => name === row.name) && inColumns(state.table, row.name, old.table.columns));
    const table = old.table && { ...old.table, rows: old.table.rows.map((row) => (this.names.includes(row.name) && remembered(row)) || row) };
    return { ...old, actors, view: servers ? { ...view, servers } : view, table, memory };
  }

  /** Returns the last row before the crash of a server that is down in `row`, or null if the server never
   * ran. */
  lastUp(lane, row) {
    const span = this.crashes[lane].find(([from, to]) => from <= row && row < to);
    return span && span[0] > 0 ? span[0] - 1 : null;
  }

  /** The explanation that names the actors that violate or reach the property. Null if the protocol provides
   * none, or if it would only repeat what the last step shows. */
  get witness() {
    const { witness } = this.data;
    const isTold = this.isExample && witness?.is_default && witness.places.length === 1 && witness.places[0].step === this.violation;
    return isTold ? null : witness ?? null;
  }

  /** Describes in a sentence what the trace shows. */
  get sentence() {
    return this.witness ? `${this.witness.sentence}.` : this.judgement;
  }

  /** Says in a sentence in which step the property is violated or reached. */
  get judgement() {
    const text = this.data.sentence ?? 'a trace';
    return this.isSuspicion ? text.replace('` is broken', `\` ${this.words.is}`) : text;
  }

  /** Whether a property is the one of a suspected livelock, whose violation proves nothing. */
  onlySuspects(name) {
    return this.data.protocol === 'implementation' && name === 'prompt progress';
  }

  get isSuspicion() {
    return this.violation !== null && this.onlySuspects(this.data.property);
  }

  /** The verdict, the words and the icon for the step that violates or reaches the property. */
  get words() {
    if (this.isExample) return { verdict: 'holds', name: 'Reached', is: 'is reached', does: 'shows', icon: 'target', place: 'the state that reaches the property' };
    if (this.isTolerated) return { name: 'Loop', is: 'is missed', does: 'misses', icon: 'flag', place: 'the end of the loop' };
    if (this.isSuspicion) return { verdict: 'inconclusive', name: 'Suspicion', is: 'is in doubt', does: 'casts doubt on', icon: 'question', place: 'the suspicious state' };
    return { verdict: 'violated', name: 'Violation', is: 'is broken', does: 'breaks', icon: 'flag', place: 'the violation' };
  }

  /** Returns the scenario's note on a row, or what a player did to the links after it; empty if there is none. */
  note(row) {
    const remarks = (this.data.remarks ?? []).filter(([at]) => at === row).map(([, text]) => text);
    return this.scenario?.notes[row - 1 - this.data.prefix_steps] ?? remarks.join(' ');
  }

  /** Whether the trace shows something desired (a `sometimes` property), and not a violation. */
  get isExample() {
    return this.data.kind === 'sometimes';
  }

  /** Explains why the trace ends earlier than the original one; null if it is complete. */
  get ending() {
    return this.data.ending ? `Without the bug, ${this.data.ending}` : null;
  }

  /** Returns the displayed number of a row: s1, s2, … in the scope's script, then 1, 2, … */
  number(row) {
    const prefix = this.data.prefix_steps ?? 0;
    if (row === 0) return '0';
    return row <= prefix ? `s${row}` : String(row - prefix);
  }

  /** Returns the description of a row's event. */
  label(row) {
    return row === 0 ? 'at the beginning' : this.steps[row - 1].label;
  }

  /** The displayed number of the last row, as in "step 3 of 10". */
  get lastNumber() {
    return this.number(this.rows - 1);
  }

  /** Returns the rows that causally precede a row, through messages and earlier steps of the same actor.
   * The function `has` of the result says whether a row is among them. Causes come before their effects, so
   * one pass backwards finds them, and `has` continues this pass only as far as necessary. */
  past(row) {
    const isPast = new Uint8Array(row + 1);
    isPast[row] = 1;
    let done = row + 1;
    const has = (one) => {
      while (done > Math.max(one, 1)) {
        done -= 1;
        if (isPast[done]) for (const cause of this.steps[done - 1].causes ?? []) isPast[cause + 1] = 1;
      }
      return isPast[one] === 1;
    };
    return { has };
  }

  /** Returns at most `most` messages whose arrows touch the rows from `first` to `last`. Messages that
   * begin or end there come first. */
  passing(first, last, most) {
    const { bySent, starts, crossing } = this.index;
    const near = [];
    const through = [];
    const take = (route) => {
      if ((route.row ?? route.sent) < first || route.sent > last) return;
      const isNear = route.sent >= first || (route.row !== null && route.row <= last);
      (isNear ? near : through).push(route);
    };
    const bucket = Math.floor(first / FRAME);
    for (const route of crossing[bucket] ?? []) take(route);
    const until = starts[Math.min(starts.length - 1, last + 1)];
    for (let place = starts[bucket * FRAME]; place < until; place += 1) take(bySent[place]);
    return [...near, ...through].slice(0, most);
  }

  /** Whether the diagram shows the changes of each step. */
  get hasChanges() {
    return this.rows <= MOST_ROWS_WITH_CHANGES;
  }

  /** Returns the rows that show a text, ignoring case: in the event, in its changes, or in the explanation
   * of the verdict. */
  search(text) {
    const wanted = text.trim().toLowerCase();
    if (!wanted) return [];
    this.lowered ??= this.steps.map((step, index) => [step.label, this.hasChanges && changesOf(this, index + 1), this.hasChanges && changedTo(this, index + 1), culpritsOf(this, index + 1)].filter(Boolean).join(' ').toLowerCase());
    const rows = [];
    this.lowered.forEach((label, index) => {
      if (label.includes(wanted)) rows.push(index + 1);
    });
    return rows;
  }

  /** Returns the verdict of a property in the state of a row. */
  verdict(property, row) {
    let verdict = property.spans[0]?.[1] ?? 'unknown';
    for (const [from, value] of property.spans) {
      if (from > row) break;
      verdict = value;
    }
    if (verdict === 'violated' && this.isTolerated) return 'missed';
    return verdict === 'violated' && this.onlySuspects(property.name) ? 'in doubt' : verdict;
  }

  /** Returns the events from the end of the script to a row, in the form that the server expects. */
  path(row = this.rows - 1) {
    return this.steps.slice(this.data.prefix_steps ?? 0, row).map((step) => step.action);
  }

  /** The instance that the trace belongs to, in the form that the server expects. */
  get instance() {
    const { protocol, scope, set, bug, property } = this.data;
    return { protocol, scope, set: set ?? {}, bug: bug ?? null, property: property ?? null };
  }
}

// Returns a map from rows to the actors that caused the violation in them, each with the statement about what
// the actor did. The marked steps, and that in which the seeded bug shows, are among them.
function culprits(witness) {
  const rows = new Map();
  for (const { actor, step, what } of witness?.places ?? []) {
    const known = rows.get(step) ?? [];
    if (!known.some((one) => one.actor === actor && one.what === what)) rows.set(step, [...known, { actor, what }]);
  }
  for (const one of [witness?.bug_effect ?? [], witness?.marks ?? []].flat()) {
    rows.set(one.step, [{ ...one, what: one.what.replaceAll('`', ''), isSentence: true }, ...(rows.get(one.step) ?? [])]);
  }
  return rows;
}

// Returns the row of an actor in a protocol's table, with its cells in the order of other columns.
function inColumns(table, actor, columns) {
  const { cells } = table.rows.find(({ name }) => name === actor);
  return { name: actor, cells: columns.slice(1).map((column) => cells[table.columns.indexOf(column) - 1]) };
}

// Returns for each lane the spans of rows in which its server is down. The end is infinite if it never
// restarts.
function crashes(data) {
  const down = data.lanes.map((_, lane) => (data.initial.actors[lane]?.crashed ? [[0, Infinity]] : []));
  data.steps.forEach((step, index) => {
    if (step.action.kind === 'lasting-network') endFaults(down, data.lanes, step.action.detail.down, index + 1);
    const spans = down[step.lane];
    if (!spans) return;
    if (step.action.kind === 'crash') spans.push([index + 1, Infinity]);
    if (step.action.kind === 'restart' && spans.length) spans[spans.length - 1][1] = index + 1;
  });
  return down;
}

// Returns for each lane the spans of rows in which a partition cuts its server off.
function cutSpans({ lanes, steps }) {
  const [cut, heal] = PARTITION_TIMERS;
  const spans = lanes.map(() => []);
  steps.forEach(({ lane, action: { kind, detail } }, index) => {
    const open = spans[lane]?.find(([, end]) => end === Infinity);
    if (kind === 'timeout' && detail === cut) spans[lane]?.push([index + 1, Infinity]);
    if (open && (detail === heal || kind === 'crash')) open[1] = index + 1;
  });
  return spans;
}

// Lets the servers in `names` go down for ever in the row that ends the faults, and restarts all others.
function endFaults(down, lanes, names, row) {
  down.forEach((spans, lane) => {
    const open = spans.find(([, end]) => end === Infinity);
    const staysDown = names.includes(lanes[lane].name);
    if (staysDown && !open) spans.push([row, Infinity]);
    if (!staysDown && open) open[1] = row;
  });
}

// Returns the arrows of all messages. Each goes from the row of the send to a row where the message, or a
// copy of it, arrives or is lost; for a message in flight, the end is null.
function routes(data) {
  const routes = [];
  for (const message of data.messages ?? []) {
    const start = { from: message.from, to: message.to, sent: message.sent + 1, message };
    for (const end of message.ends) routes.push({ ...start, row: end.step + 1, how: end.how });
    if (message.in_flight) routes.push({ ...start, row: null, how: 'flying' });
  }
  return routes;
}

// Builds an index that finds the visible arrows without checking all of them. The index has all arrows in the
// order of the rows in which they begin, and for every 64th row a list of the arrows that cross this row.
function routeIndex(all, rows) {
  const bySent = [...all].sort((one, other) => one.sent - other.sent);
  const starts = new Uint32Array(rows + 1);
  for (const { sent } of all) starts[sent + 1] += 1;
  for (let row = 0; row < rows; row += 1) starts[row + 1] += starts[row];
  const crossing = Array.from({ length: Math.ceil(rows / FRAME) }, () => []);
  for (const route of bySent) {
    const end = route.row ?? route.sent;
    for (let bucket = Math.floor(route.sent / FRAME) + 1; bucket * FRAME <= end; bucket += 1) {
      if (crossing[bucket].length < MOST_CROSSING) crossing[bucket].push(route);
    }
  }
  return { bySent, starts, crossing };
}

// Gives each message that is sent and arrives in the same row a vertical position of its own within the row.
// Returns the number of such messages for each row, from which the height of the row is computed.
function placeWithin(all) {
  const within = new Map();
  for (const route of all) {
    if (route.row !== route.sent) continue;
    route.place = within.get(route.row) ?? 0;
    within.set(route.row, route.place + 1);
  }
  return within;
}

/** Returns the fields of an actor's card: texts from the protocol or, without them, the top-level fields
 * of the state. */
export function cardFields(actor) {
  if (actor.fields) return actor.fields;
  const state = actor.state ?? actor.storage;
  if (state === null || typeof state !== 'object') return state === null ? [] : [['state', String(state)]];
  return Object.entries(state).map(([name, value]) => [
    name.replaceAll('_', ' '),
    typeof value === 'string' ? value : JSON.stringify(value),
  ]);
}

/** Returns the changed fields of an actor as [name, new text, old text]. The old text is undefined if the
 * field is new. */
export function changedFields(actor, before) {
  if (actor === before) return [];
  const old = new Map(before ? cardFields(before) : []);
  const now = cardFields(actor);
  const changed = now.filter(([name, text]) => old.get(name) !== text).map(([name, text]) => [name, text, old.get(name)]);
  const names = new Set(now.map(([name]) => name));
  for (const [name, text] of old) if (!names.has(name)) changed.push([name, undefined, text]);
  return changed;
}

/** Describes the changes of a step in one line, as the terminal does. For a restarting server, it lists
 * the differences from the state before the crash, with the old values. */
export function changesOf(trace, row) {
  if (row === 0) return '';
  const [now, before] = [trace.state(row), trace.before(row)];
  const parts = [];
  now.actors.forEach((actor, lane) => {
    const old = before.actors[lane];
    if (actor === old || actor.crashed) return;
    const hasRestarted = trace.state(row - 1).actors[lane].crashed;
    const fields = changedFields(actor, old).filter(([, text]) => hasRestarted || text !== undefined);
    const texts = fields.map(([name, text = 'gone', was]) => (hasRestarted && was !== undefined ? `${name} ${was} → ${text}` : `${name} ${text}`));
    if (hasRestarted && !old.crashed && !texts.length) texts.push('shows no change');
    if (texts.length) parts.push(`${actor.name}: ${texts.join(' · ')}`);
  });
  const answers = (trace.steps[row - 1].action.answers ?? []).map(({ from, label }) => `${from} answers ${label}`);
  return [...parts, ...answers].join('; ');
}

// Lists the changed fields with their new values, so that a search finds `accepted 0` as well as `1 → 0`.
function changedTo(trace, row) {
  const before = trace.before(row);
  const fields = trace.state(row).actors.flatMap((actor, lane) => (actor.crashed ? [] : changedFields(actor, before.actors[lane])));
  return fields.map(([name, text]) => `${name} ${text ?? 'gone'}`).join(' ');
}

/** Describes in one line what the verdict says about this row. */
export function culpritsOf(trace, row) {
  return (trace.culprits.get(row) ?? []).map(({ actor, what, isSentence }) => [actor, what].filter(Boolean).join(isSentence ? ' ' : ': ')).join('; ');
}
