// The data of a history. Operations are stored as columns of numbers, sorted by the time of their
// calls, so that a page can hold and search a million of them. The *place* of an operation is its index
// in this order. Objects are created only for operations that are displayed, and their descriptions may
// be loaded later.

import { placedFinding } from './findings.js';

// Largest number of active processes that all have a row when the page opens. If there are more, only the
// processes whose operations contradict each other have a row.
const MOST_ROWS_AT_FIRST = 8;
// Number of operations that become visible when a key is selected.
const FIRST_OF_KEY = 40;
// Largest number of operations of a core that the page opens on. These are the last ones.
const MOST_CENTRAL = 40;
// Largest share of the chart that lies before the first or after the last event: room for the label of an operation.
const WIDEST_MARGIN = 0.15;

/** Name of a key that stands for all operations without a key. No real key has an empty name. If null is
 * selected instead of a key, all operations are shown. */
export const NO_KEY = '';

export const OUTCOMES = ['ok', 'failed', 'pending'];

/** A history with everything that is computed from it. `columns` comes from the server; without it, the
 * JSON in `data` must contain all operations. */
export class HistoryData {
  constructor(data, columns = null) {
    this.original = data;
    this.hasTransactions = data.object === 'transactions';
    this.isCounted = data.engine === 'counting';
    const order = processOrder(data);
    this.data = tidied(data, order);
    // Identifier of the recording on the server, for requests. Null if the page already has all operations.
    this.handle = columns ? data.handle : null;
    const all = columns ?? columnsOf(data);
    Object.assign(this, all);
    const places = new Int32Array(order.length);
    order.forEach((process, place) => { places[process] = place; });
    this.process = all.process.map((process) => places[process]);
    this.keys = this.data.keys.map(({ key }) => key);
    this.placeOfId = new Int32Array(this.id.reduce((most, id) => Math.max(most, id), -1) + 1).fill(-1);
    this.id.forEach((id, place) => { this.placeOfId[id] = place; });
    this.made = new Map();
    this.unknown = new Set();
    this.pointsOfKey = new Map();
    this.learn(data.operations);
    this.findings = (data.findings ?? []).map((finding) => placedFinding(finding, this));
    const found = this.findings.flatMap(({ times }) => times);
    this.begin = Math.min(this.call[0] ?? 0, data.latency?.span[0] ?? Infinity, ...found);
    this.last = Math.max(lastMoment(this), ...found);
    this.rows = rowsOf(this.process, order.length);
    this.lives = order.map((_, process) => this.lifeOf(process));
    // For each key with a contradiction, its `core` and `explanation`.
    this.cores = new Map();
    // For each key whose states are loaded, the states with their order.
    this.states = new Map();
    // For each key that the visitor has had judged, the answer of the server. A report has these in `judged`.
    this.judged = new Map();
    for (const verdict of data.judged ?? []) this.takeVerdict(verdict);
    if (data.core) this.cores.set(this.byId(data.core.operations[0])?.key, data);
    // The examples that the chart can mark for transactions. The first one gives the verdict.
    this.anomalies = this.hasTransactions && data.core ? [data, ...data.further ?? []] : [];
    this.showCore(data);
    // The broken guarantee that the chart marks in place of the core. Each has its own A and B.
    this.firstFinding = this.core.length > 0 && !this.breaksGuarantee ? null : this.findings[0] ?? null;
    this.finding = this.firstFinding;
  }

  /** Whether the verdict is about a guarantee of the store, and not about a level. */
  get breaksGuarantee() {
    return this.findings.length > 0 && this.data.level === this.findings[0].guarantee;
  }

  /** The operations that have letters in the chart. */
  get marked() {
    return this.finding?.operations ?? this.core;
  }

  /** Whether operations of the recording are missing, as in the report of a large one. */
  get isPartial() {
    return !this.handle && this.data.omitted > 0;
  }

  /** Returns the row of the marked finding that is about an operation, if there is one. */
  evidence(operation) {
    return this.finding?.rows.find((row) => row.operation === operation);
  }

  /** Returns the operation at a place, and creates its object when it is first needed. */
  at(place) {
    const known = this.made.get(place);
    if (known || place === undefined || place < 0 || place >= this.count) return known;
    const [key, node, order, end] = [this.key[place], this.node[place], this.order[place], this.end[place]];
    const made = {
      place, id: this.id[place], process: this.process[place], key: key < 0 ? NO_KEY : this.keys[key], node: node < 0 ? null : this.nodes[node],
      line: this.line[place], order: order < 0 ? null : order, outcome: OUTCOMES[this.outcome[place]], call: this.call[place],
      return: end === Infinity ? null : end, label: null, function: null, recorded: null, core: false, item: this.items?.[this.id[place]] ?? null,
    };
    this.made.set(place, made);
    return made;
  }

  /** Returns the operation with this index in the recording. */
  byId(id) {
    return this.at(this.placeOfId[id]);
  }

  /** Returns the description of an operation. If it is not known yet, returns an empty text and marks it
   * to be loaded. An operation of the marked finding has the words of its store, such as `delete`. */
  told(operation) {
    if (operation.label === null) this.unknown.add(operation.id);
    return (!this.hasTransactions && this.evidence(operation)?.text) || (operation.label ?? '');
  }

  /** Like `told`, but a long transaction of the example has only the steps that the argument uses. */
  inBrief(operation) {
    const row = this.hasTransactions && operation.core && this.groups.find(({ operations }) => operations[0] === operation);
    return row?.summary ?? this.told(operation);
  }

  /** Stores descriptions of operations that the server has sent. */
  learn(views) {
    for (const { id, label, function: name, recorded } of views) Object.assign(this.byId(id), { label, function: name, recorded });
  }

  /** Marks the operations of a violation that contradict each other, as `this.core`. If there are too many to be read,
   * marks those that the explanation names instead; operations that play one role in it share a letter. */
  showCore(violation) {
    const { core, explanation } = violation;
    this.violation = violation;
    for (const one of this.core ?? []) one.core = false;
    const known = (ids) => ids.map((id) => this.byId(id)).filter(Boolean);
    this.finding = null;
    this.data.core = core ?? null;
    this.explanation = explanation ?? null;
    this.isFolded = Boolean(explanation?.is_folded);
    this.groups = (explanation?.rows ?? []).map((row, index) => ({ ...row, letter: letterOf(index), operations: known(row.operations) })).filter((row) => row.operations.length > 0);
    const lettered = this.isFolded ? this.groups.flatMap(({ letter, operations }) => operations.map((one) => [one, letter]))
      : this.contradicting.map((one, index) => [one, this.hasTransactions ? `T${index + 1}` : letterOf(index)]);
    this.core = lettered.map(([one]) => one);
    this.letters = new Map(lettered.map(([one, letter]) => [one.id, letter]));
    for (const one of this.core) one.core = true;
    this.unordered = this.core.length ? this.groups.at(-1)?.operations.at(-1) ?? this.core.at(-1) : null;
    // The operations that the page opens on. From a group, this is the last one, unless it has long been pending.
    const lastOf = ({ operations }) => operations.slice(-1).filter((one) => operations.length === 1 || one.return !== null);
    this.central = this.isFolded ? this.groups.flatMap(lastOf) : this.core.slice(-MOST_CENTRAL);
    this.ofCore = new Set(this.central.map((one) => one.process));
  }

  /** The operations of the whole core, as far as the page has them. */
  get contradicting() {
    return (this.data.core?.operations ?? []).map((id) => this.byId(id)).filter(Boolean);
  }

  /** Stores the verdict of the server for a single key. */
  takeVerdict(answer) {
    const { key: name, verdict, reason, core, orders } = answer;
    const key = name ?? NO_KEY;
    const of = this.data.keys.find((one) => one.key === key);
    Object.assign(of, { verdict: spaced(verdict), reason });
    if (orders && !this.states.has(key)) this.takeOrders(key, orders);
    if (core) this.cores.set(key, answer);
    this.judged.set(key, answer);
  }

  /** Stores the states of a key. Their order replaces the known one, so that the chart agrees with the states. */
  takeStates(found) {
    const key = found.key ?? NO_KEY;
    const changes = found.changes.filter(([id]) => this.placeOfId[id] >= 0);
    this.states.set(key, { ...found, changes });
    this.takeOrders(key, [changes.map(([id]) => id)]);
  }

  takeOrders(key, orders) {
    const number = this.numberOf(key);
    this.key.forEach((one, place) => { if (one === number) this.order[place] = -1; });
    for (const order of orders) order.forEach((id, rank) => { this.order[this.placeOfId[id]] = rank; });
    this.pointsOfKey.delete(number);
    for (const one of this.made.values()) if (one.key === key) one.order = this.order[one.place] < 0 ? null : this.order[one.place];
  }

  /** Returns the number by which the column of keys refers to this key. */
  numberOf(key) {
    return key === NO_KEY ? -1 : this.keys.indexOf(key);
  }

  /** Returns the key to select together with an operation, or null if the history has only one key. */
  keyOf(operation) {
    return this.keys.length > 1 ? operation?.key ?? null : null;
  }

  /** Whether the page has any operation on this key. A report may contain only part of a recording. */
  hasKey(key) {
    return key === null || this.key.includes(this.numberOf(key));
  }

  /** The time from the first to the last event, with a margin on both sides. Its length is never 0. */
  get whole() {
    const span = Math.max(1e-9, this.last - this.begin);
    return [this.begin - span * 0.01, this.last + span * 0.03];
  }

  /** Returns the time within which a window of this length has to lie. A short window gets short margins, in which it
   * cannot get lost. */
  boundsFor(length) {
    const [begin, end] = this.whole;
    return [Math.max(begin, this.begin - length * WIDEST_MARGIN), Math.min(end, this.last + length * WIDEST_MARGIN)];
  }

  /** The calls and returns of the marked finding or of the core. */
  get markedTimes() {
    return this.finding?.times ?? this.central.flatMap((one) => [one.call, one.return ?? one.call]);
  }

  /** The time that the page shows first: that of the violation, or else all that the plot of latency has, or else that
   * of the first 200 operations. */
  get opening() {
    const times = this.markedTimes;
    if (times.length) {
      const from = Math.min(...times);
      const to = Math.max(...times);
      // A single response of a watch has no length, so it is shown among the operations around it.
      const around = Math.max(1, ((this.last - this.begin) / Math.max(10, this.count)) * 10);
      if (this.finding && from === to) return [from - around, to + around];
      const pad = Math.max(to - from, (this.last - this.begin) / 1e6, 1e-9) * 0.12;
      return [from - pad, to + pad];
    }
    if (this.count <= 200 || this.data.latency) return this.whole;
    const [first, last] = [this.call[0], this.call[199]];
    return [first - (last - first) * 0.02, last];
  }

  /** Returns the places of all operations of a process. */
  row(process) {
    return this.rows.places.subarray(this.rows.starts[process], this.rows.starts[process + 1]);
  }

  /** Returns the places of the operations of a process that are visible between two times. */
  visible(process, from, to) {
    const row = this.row(process);
    return row.subarray(firstIn(row, (place) => this.end[place] >= from), firstIn(row, (place) => this.call[place] > to));
  }

  // Returns the times of a process's first call and of its last call or return.
  lifeOf(process) {
    const row = this.row(process);
    if (!row.length) return [Infinity, -Infinity];
    const last = row[row.length - 1];
    return [this.call[row[0]], this.end[last] === Infinity ? this.call[last] : this.end[last]];
  }

  /** Returns the processes that are active during a time, sorted by name. In many recordings, a client that
   * gets no answer continues under a new process name. The old process then has only a pending call, and is
   * not active after this call. If there are too many processes, only those that use the key remain. */
  about([from, to], key = null) {
    const all = [];
    this.lives.forEach(([begin, end], process) => { if (begin <= to && end >= from) all.push(process); });
    if (key === null || all.length <= MOST_ROWS_AT_FIRST) return all;
    const users = new Set();
    const wanted = this.numberOf(key);
    const until = firstIn(this.call, (call) => call > to);
    for (let place = 0; place < until; place += 1) {
      if (this.key[place] !== wanted) continue;
      const end = this.end[place];
      if (this.call[place] >= from || (end >= from && end < Infinity)) users.add(this.process[place]);
    }
    return all.filter((process) => users.has(process));
  }

  /** Whether the page should open with the processes of the core only, because all of them would not fit. */
  get isCrowded() {
    return this.core.length > 0 && !this.finding && this.about(this.opening).length > MOST_ROWS_AT_FIRST;
  }

  /** Returns the time to show when a key is selected: the time of the core, if the core uses this key, or
   * else of the key's first operations. Returns null if an operation on the key is already called in the
   * visible time [from, to]. */
  timeOfKey(key, [from, to]) {
    const wanted = this.numberOf(key);
    const places = [];
    for (let place = 0; place < this.count; place += 1) {
      if (this.key[place] !== wanted) continue;
      if (this.call[place] >= from && this.call[place] <= to) return null;
      if (places.length < FIRST_OF_KEY) places.push(place);
    }
    if (this.core[0]?.key === key) return this.opening;
    const [first, last] = [this.call[places[0]], this.call[places[places.length - 1]]];
    const pad = Math.max(last - first, (this.last - this.begin) / 1e6) * 0.1;
    return [first - pad, last + pad];
  }

  /** Returns the first operation that is called in a window of time, or else the first one of the history. */
  firstAt([from, to]) {
    const place = firstIn(this.call, (call) => call >= from);
    return this.at(this.call[place] <= to ? place : 0);
  }

  /** Returns the first (`way` 1) or last (-1) operation on a key, or on any key for null. */
  outermost(key, way) {
    if (key === null) return this.at(way > 0 ? 0 : this.count - 1);
    return this.at(way > 0 ? this.key.indexOf(this.numberOf(key)) : this.key.lastIndexOf(this.numberOf(key)));
  }

  /** Returns the next (`way` 1) or previous (-1) operation of the same process, or the operation itself if
   * there is none. */
  alongside(operation, way) {
    const row = this.row(operation.process);
    return this.at(row[firstIn(row, (place) => place >= operation.place) + way]) ?? operation;
  }

  /** Returns an operation of the next process below (`way` 1) or above (-1) in the list `shown`: the one at
   * the same time as `operation`, or the nearest one. */
  across(operation, way, shown) {
    const middle = (operation.call + Math.min(endOf(operation), this.last)) / 2;
    for (let place = shown.indexOf(operation.process) + way; place >= 0 && place < shown.length; place += way) {
      const row = this.row(shown[place]);
      if (!row.length) continue;
      const after = Math.min(row.length - 1, firstIn(row, (one) => this.end[one] >= middle));
      const isBefore = this.call[row[after]] > middle && after > 0 && middle - this.end[row[after - 1]] < this.call[row[after]] - middle;
      return this.at(row[isBefore ? after - 1 : after]);
    }
    return operation;
  }

  /** Returns the time at which the linearization places an operation, or undefined if it contains no such
   * operation. */
  point(operation) {
    if (operation.order === null) return undefined;
    const key = this.key[operation.place];
    if (!this.pointsOfKey.has(key)) this.pointsOfKey.set(key, pointsOf(this, key));
    return this.pointsOfKey.get(key).get(operation.place);
  }
}

// Returns the letter of an operation of the core, by which the explanation refers to the operation: A, B and
// so on.
function letterOf(index) {
  return index < 26 ? String.fromCharCode(65 + index) : `${String.fromCharCode(65 + (index % 26))}${Math.floor(index / 26)}`;
}

// Returns the indices of the processes, sorted by name.
function processOrder({ processes }) {
  const compare = new Intl.Collator('en', { numeric: true }).compare;
  return processes.map((_, index) => index).sort((one, other) => compare(String(processes[one].name), String(processes[other].name)));
}

// Returns the data with sorted processes, and with blanks instead of hyphens in verdicts.
function tidied(data, order) {
  return {
    ...data,
    verdict: spaced(data.verdict),
    keys: (data.keys ?? []).map((key) => ({ ...key, key: key.key ?? NO_KEY, verdict: spaced(key.verdict) })),
    processes: order.map((process) => data.processes[process]),
  };
}

function spaced(verdict) {
  return String(verdict ?? 'unknown').replaceAll('-', ' ');
}

/** Returns the end of an operation. A pending one may take effect at any later time, so its end is
 * infinite. */
export function endOf(operation) {
  return operation.return ?? Infinity;
}

/** Returns the first index in a sorted list for which `isSo` is true, or the length of the list. Uses
 * binary search. */
export function firstIn(list, isSo) {
  let [low, high] = [0, list.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isSo(list[middle])) high = middle;
    else low = middle + 1;
  }
  return low;
}

// Converts the operations in the JSON to columns.
function columnsOf({ operations, keys, items }) {
  const sorted = [...operations].sort((one, other) => one.call - other.call || one.id - other.id);
  const numbers = new Map((keys ?? []).map(({ key }, index) => [key, index]));
  const nodes = [...new Set(sorted.map(({ node }) => node))].filter((node) => node !== null && node !== undefined);
  const column = (Kind, of) => Kind.from(sorted, of);
  const isPending = (one) => one.outcome === 'pending' || one.return === null;
  return {
    count: sorted.length, nodes, items,
    call: column(Float64Array, (one) => one.call), end: column(Float64Array, (one) => (isPending(one) ? Infinity : one.return)),
    id: column(Uint32Array, (one) => one.id), process: column(Uint32Array, (one) => one.process),
    key: column(Int32Array, ({ key }) => (key === null || key === undefined ? -1 : numbers.get(key) ?? -1)),
    node: column(Int32Array, ({ node }) => nodes.indexOf(node)), line: column(Uint32Array, (one) => one.line ?? 0),
    order: column(Int32Array, (one) => one.order ?? -1), outcome: column(Uint8Array, (one) => Math.max(0, OUTCOMES.indexOf(one.outcome))),
  };
}

// The columns in the order in which the server writes them: the widest numbers first, so that all are
// aligned.
const COLUMNS = [
  ['call', Float64Array], ['end', Float64Array], ['id', Uint32Array], ['process', Uint32Array], ['key', Int32Array],
  ['node', Int32Array], ['line', Uint32Array], ['order', Int32Array], ['outcome', Uint8Array],
];

/** Decodes the columns that the server sends: the length of a description, the description as JSON, and
 * the columns. */
export function columnsIn(buffer) {
  const length = new DataView(buffer).getUint32(0, true);
  const columns = JSON.parse(new TextDecoder().decode(new Uint8Array(buffer, 4, length)));
  let from = 4 + length;
  for (const [name, Kind] of COLUMNS) {
    columns[name] = new Kind(buffer, from, columns.count);
    from += columns[name].byteLength;
  }
  return columns;
}

function lastMoment({ data, call, end }) {
  let last = -Infinity;
  for (let place = 0; place < call.length; place += 1) last = Math.max(last, end[place] === Infinity ? call[place] : end[place]);
  for (const { from, to } of data.faults ?? []) last = Math.max(last, from, to ?? from);
  // The plot of latency also covers the operations that a report leaves out.
  if (data.omitted > 0) last = Math.max(last, data.latency?.span[1] ?? last);
  return Number.isFinite(last) ? last : 0;
}

// Groups the operations by process. Returns a list of operations, ordered by process, and the index at which
// each process begins in this list.
function rowsOf(process, many) {
  const starts = new Uint32Array(many + 1);
  for (const one of process) starts[one + 1] += 1;
  for (let one = 0; one < many; one += 1) starts[one + 1] += starts[one];
  const free = starts.slice();
  const places = new Uint32Array(process.length);
  process.forEach((one, place) => { places[free[one]] = place; free[one] += 1; });
  return { starts, places };
}

// Chooses a time for the linearization point of each operation on a key. Each point is as early as possible:
// not before the call of the operation, and not before the previous point. If the linearization is correct,
// no point is after the return.
function pointsOf(history, key) {
  const ordered = [];
  history.key.forEach((one, place) => { if (one === key && history.order[place] >= 0) ordered.push(place); });
  ordered.sort((one, other) => history.order[one] - history.order[other]);
  const at = new Map();
  let time = -Infinity;
  for (const place of ordered) {
    time = Math.max(time, history.call[place]);
    at.set(place, time);
  }
  spread(history, ordered, at);
  return at;
}

// Moves each point towards the next one, within its operation, because points at the same time would
// hide each other.
function spread(history, ordered, at) {
  let later = Infinity;
  for (let index = ordered.length - 1; index >= 0; index -= 1) {
    const place = ordered[index];
    const earliest = at.get(place);
    const latest = Math.min(history.end[place], later);
    const room = Number.isFinite(latest) ? latest - earliest : 0;
    at.set(place, earliest + Math.max(0, room) * 0.4);
    later = at.get(place);
  }
}
