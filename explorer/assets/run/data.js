// A run of a cluster, prepared for its page: rows for the chart, entries for the logs, and the moments between them.
// A moment has a time `at`, and the value `until` that names it in the URL and for `replay --until`.

import { firstIn } from '../history/data.js';

// The links of five nodes. A row for each of more would make the chart too high.
const MOST_LINK_ROWS = 20;

/** Returns the moment that is only a time. */
export function momentAt(time) {
  const at = Math.round(time);
  return { at, until: `${(at / 1e9).toFixed(9).replace(/\.?0+$/, '')}s` };
}

/** Formats a time of the run, down to microseconds. */
export function runTime(at) {
  return `${(at / 1e9).toFixed(6)} s`;
}

/** The field `run` of a report, together with the operations of its history, if it has one. */
export class RunData {
  constructor(data, history) {
    this.data = data;
    this.hasTest = data.logs.some(([file]) => file === 'test/log');
    const zero = this.hasTest ? history?.data.clock.run_zero : '0';
    // What to add to a time of the history; null if it has a clock of its own.
    this.shift = history && zero ? Number(BigInt(history.data.clock.base) - BigInt(zero)) : null;
    this.operations = this.shift === null ? [] : Array.from({ length: history.count }, (_, place) => this.operationOf(history, place));
    this.lacksOperations = Boolean(history) && this.shift === null;
    this.omittedOperations = history?.data.omitted ?? 0;
    this.evidence = this.shift === null ? [] : this.evidenceOf(history);
    // Says by the letters of the evidence how a guarantee is broken.
    this.argument = history?.finding?.sentence ?? null;
    this.events = data.events.map((event) => ({ ...event, ...momentAt(event.from), ...event.until && { until: event.until } }));
    this.lines = data.lines.map((line) => ({ ...line, until: `${data.logs[line.log][0]}:${line.number}` }));
    this.entries = [...this.lines, ...this.events, ...this.endsOfFaults(), ...this.evidence].sort((one, other) => one.at - other.at);
    this.rows = [...data.lanes.flatMap((name, lane) => this.rowsOfLane(name, lane)), ...clientRows(this.operations)];
  }

  operationOf(history, place) {
    const one = history.at(place);
    const [from, to] = [one.call + this.shift, one.return === null ? null : one.return + this.shift];
    const about = [history.keys.length > 1 && `key ${one.key}`, one.node && `at ${one.node}`, one.outcome !== 'ok' && one.outcome];
    const text = [history.inBrief(one), ...about].filter(Boolean).join(', ');
    // The history of a test has several files, which the page does not know.
    const until = this.hasTest ? {} : { until: `history.jsonl:${one.line}` };
    return { ...momentAt(to ?? from), ...until, from, to, text, process: one.process, outcome: one.outcome, letter: null };
  }

  // Returns the operations and notifications that show the violation, with the letters that the history gives them.
  evidenceOf(history) {
    const letters = history.finding?.letters ?? history.letters;
    const marked = history.marked.map((one) => Object.assign(this.operations[one.place], { letter: letters.get(one.id), kind: 'evidence' }));
    const others = (history.finding?.rows ?? []).filter((row) => !row.operation && Number.isFinite(row.return));
    const notified = others.map(({ letter, text, return: at }) => ({ ...momentAt(at + this.shift), letter, text, kind: 'evidence' }));
    return [...marked, ...notified].sort((one, other) => one.letter.localeCompare(other.letter));
  }

  endsOfFaults() {
    const lasting = this.events.filter(({ kind, from, to }) => kind === 'fault' && to > from);
    return lasting.map(({ kind, name, lanes, to }) => ({ ...momentAt(to), kind, text: `${name} of ${lanes.map((lane) => this.data.lanes[lane]).join(', ')} ends` }));
  }

  // A row has a `name`, and `events`, `operations` or `ticks`. Each series of ticks has a `kind` and rising `times`.
  rowsOfLane(name, lane) {
    const { logs, syncs, traffic, lanes } = this.data;
    const lines = this.lines.filter((line) => logs[line.log][1] === lane);
    const sent = (to) => traffic.filter((one) => one.from === lane && (to === null || one.to === to)).map(({ times, is_cut: isCut }) => ({ kind: isCut ? 'cut' : 'sent', times }));
    const isCrowded = new Set(traffic.map(({ from, to }) => `${from} ${to}`)).size > MOST_LINK_ROWS;
    const links = isCrowded ? [{ name: 'sends', ticks: sent(null) }] : lanes.map((_, to) => ({ name: `to n${to + 1}`, ticks: sent(to) }));
    const details = [
      { name: 'log', ticks: lines.length > 0 ? [{ kind: 'logged', times: lines.map(({ at }) => at), moments: lines }] : [] },
      { name: 'syncs', ticks: syncs.filter((one) => one.lane === lane).map(({ times }) => ({ kind: 'synced', times })) },
      ...links,
    ];
    // The facts have the host names, which are too long for the chart.
    return [{ name: name.split(' ')[0], title: name, events: this.events.filter((event) => event.lanes.includes(lane)) }, ...details.filter(({ ticks }) => ticks.length > 0)];
  }

  /** The moment at which the page opens: the line or the event that shows the finding, or else the end. */
  get opening() {
    const { moment, place, span } = this.data;
    const last = this.evidence.find(({ at }) => at === moment);
    return this.momentNamed(place) ?? last ?? (moment === null ? this.entries.at(-1) ?? momentAt(span[0]) : momentAt(moment));
  }

  /** Returns the moment with a name, or null if the run has none such. */
  momentNamed(until) {
    const isNamed = (one) => one.until === until;
    const time = /^-?\d+(\.\d+)?s$/.test(until ?? '') ? momentAt(parseFloat(until) * 1e9) : null;
    return this.entries.find(isNamed) ?? this.operations.find(isNamed) ?? time;
  }

  /** Returns sentences about all that happens at a moment, or lasts over it. */
  happenings(moment) {
    const { at } = moment;
    const { lanes, syncs, traffic } = this.data;
    const hasIt = ({ times }) => times[firstIn(times, (time) => time >= at)] === at;
    const own = moment.number === undefined ? [] : [`${moment.until}  ${moment.text}`];
    return [
      ...own,
      ...this.events.filter(({ from, to }) => from <= at && at <= to).map(({ text }) => text),
      ...syncs.filter(hasIt).map(({ lane, file }) => `${lanes[lane]} has synced ${file ?? 'a mapping or its whole disk'}`),
      ...traffic.filter(hasIt).map(({ from, to, is_cut: isCut }) => `${lanes[from]} writes to ${lanes[to]}${isCut ? ', but the link is cut' : ''}`),
      ...this.operations.filter(({ from, to }) => from <= at && at <= (to ?? from)).map(({ text, from, to }) => `${text}; called at ${runTime(from)}${to === null ? '' : `, returned at ${runTime(to)}`}`),
      ...this.evidence.filter((one) => one.at === at && one.from === undefined).map(({ text }) => text),
    ];
  }
}

// A client goes on as a new process after an unknown outcome, so processes that follow each other share a row.
function clientRows(operations) {
  const rows = [];
  for (const own of Map.groupBy(operations, (one) => one.process).values()) {
    const free = rows.findIndex((row) => row.at(-1).at < own[0].from);
    if (free < 0) rows.push(own);
    else rows[free] = rows[free].concat(own);
  }
  return rows.map((own, index) => ({ name: `client ${index + 1}`, operations: own }));
}
