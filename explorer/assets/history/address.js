// The view of a history in its URL, so that a reload, Back and a link show the same.

import { useEffect, useRef } from '../common/preact-helpers.js';
import { readRoute, setQuery } from '../common/links.js';
import { NO_KEY } from './data.js';

/** Reads the display settings from the parameters of a URL. An empty `key` stands for operations without a
 * key. */
export function historyLook(query) {
  const window = ['from', 'to'].map((name) => Number(query.get(name)));
  const isWindow = query.has('from') && window.every(Number.isFinite) && window[0] < window[1];
  return {
    op: query.get('op'), window: isWindow ? window : null, key: query.get('key'), isEveryKey: query.has('keys'), isAll: query.has('all'),
    hasStates: query.has('states'), text: query.get('q') ?? '', judged: query.getAll('judged'), marked: query.get('marked'),
  };
}

/** Writes the display settings into the URL whenever they change. */
export function useLook(history, { window: [from, to], key, isAll, query, hasStates }) {
  const isFirst = useRef(true);
  const marked = markedName(history);
  useEffect(() => {
    if (!isFirst.current) setQuery({ from: Number(from.toPrecision(14)), to: Number(to.toPrecision(14)), key, keys: key === null ? 'all' : null, all: isAll ? 1 : null, q: query || null, states: hasStates ? 1 : null, marked });
    isFirst.current = false;
  }, [from, to, key, isAll, query, hasStates, marked]);
}

// Names the violation that the chart marks. Returns null for the one that the page opens on.
function markedName(history) {
  const { finding, violation, original } = history;
  if (finding) return finding === history.firstFinding ? null : `guarantee.${finding.guarantee}`;
  if (violation === original) return history.firstFinding ? 'core' : null;
  return history.hasTransactions ? `anomaly.${history.anomalies.indexOf(violation)}` : `key.${violation.key ?? NO_KEY}`;
}

/** Marks the violation that a URL names, if the page knows it. */
export function markNamed(history, marked) {
  const [, kind, name] = /^(\w+)\.?(.*)$/s.exec(marked ?? '') ?? [];
  const violation = kind === 'core' ? history.original : kind === 'anomaly' ? history.anomalies[Number(name)] : kind === 'key' && history.cores.get(name);
  if (violation) history.showCore(violation);
  if (kind === 'guarantee') history.finding = history.findings.find(({ guarantee }) => guarantee === name) ?? history.finding;
}

/** Returns a link to an operation, or to the history if there is none. `hasParts` says that the page has other views. */
export function linkToOperation(history, operation, { hasServer, hasParts }) {
  const [, ...source] = readRoute(location.hash).parts;
  const query = new URLSearchParams([
    ...hasServer ? history.judged.keys().map((key) => ['judged', key]) : [],
    ...Object.entries({ view: hasParts && !hasServer ? 'history' : null, marked: markedName(history), op: operation?.id ?? null }).filter(([, value]) => value !== null),
  ]).toString();
  const path = hasServer ? ['#', 'history', ...source].join('/') : '#/';
  return new URL(query ? `${path}?${query}` : path, location.href).href;
}
