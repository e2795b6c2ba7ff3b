// Exports a history: as a recording, as a picture, as text, or only the operations that contradict each
// other.

import { post } from '../common/api.js';
import { outcomeLines } from '../common/outcome.js';
import { NO_KEY, firstIn } from './data.js';
import { drawHistory } from './svg-export.js';
import { fileNames, plural } from '../common/text.js';
import { save } from '../trace/export.js';

// Largest number of operations in an exported recording.
const MOST_WRITTEN = 50_000;

/** Returns the formats in which the history can be exported. */
export function historyFormats(history, view, hasServer) {
  // An export has no watches and revisions, so it would lose a verdict that rests on them.
  const recorded = !history.breaksGuarantee && history.data.recorded;
  const many = judgedAlone(history, view);
  const inCore = history.data.core?.operations.length ?? 0;
  return [
    recorded && many !== null && { id: 'jsonl', name: 'JSON lines', what: `${many === history.count ? 'a recording of' : 'a recording of the selected key:'} ${plural(many, 'operation')}, for quorate validate` },
    // Without their writers, the reads of a few transactions would return values that nobody wrote.
    recorded && !history.hasTransactions && !history.isCounted && inCore > 0 && inCore <= MOST_WRITTEN && { id: 'core', name: 'Core', what: `the ${plural(inCore, 'operation')} that contradict each other, as a recording` },
    { id: 'svg', name: 'SVG', what: 'a picture of the visible part' },
    hasServer && { id: 'html', name: 'HTML', what: 'this page as one file, for a bug report' },
    { id: 'text', name: 'Text', what: 'the verdict with its reason, as plain text' },
  ].filter(Boolean);
}

// Returns the number of operations in an exported recording: all of them or, if these are too many, all on
// the selected key. Any smaller part could have another verdict than the whole recording. Returns null if the
// selected key has too many operations as well.
function judgedAlone(history, { key }) {
  if (!history.handle && history.data.omitted > 0) return null;
  if (history.count <= MOST_WRITTEN) return history.count;
  const ofKey = key === null ? Infinity : history.data.keys[history.numberOf(key)].operations;
  return ofKey <= MOST_WRITTEN ? ofKey : null;
}

function placesJudgedAlone(history, { key }) {
  const all = Array.from({ length: history.count }, (_, place) => place);
  return history.count <= MOST_WRITTEN ? all : all.filter((place) => history.key[place] === history.numberOf(key));
}

// Selects the operations for a report: all of them if they are few enough. Otherwise, the operations on the
// selected key, beginning at the time that the chart shows.
function writtenPlaces(history, { key, window: [from] }) {
  if (history.count <= MOST_WRITTEN) return Array.from({ length: history.count }, (_, place) => place);
  const wanted = key === null ? null : history.numberOf(key);
  const places = [];
  for (let place = firstIn(history.call, (call) => call >= from); place < history.count && places.length < MOST_WRITTEN; place += 1) {
    if (wanted === null || history.key[place] === wanted) places.push(place);
  }
  return places;
}

/** Creates the file of a format and starts its download. */
export async function exportHistory(history, view, format, { outcome, asReport }) {
  const stem = (history.data.file ?? 'history').split(/[/,]/).pop().replace(/\.(jsonl?|edn|log|gz)\b/g, '').replace(/[^A-Za-z0-9-]+/g, '-').slice(0, 60) || 'history';
  if (format === 'html') save(`${stem}.html`, 'text/html', await asReport(view));
  else if (format === 'text') save(`${stem}.txt`, 'text/plain', reasonOf(history, outcome));
  else if (format === 'svg') save(`${stem}.svg`, 'image/svg+xml', drawHistory(history, view, outcome?.headline ?? historyTitle(history)));
  else if (format === 'core') save(`${stem}-core.jsonl`, 'application/jsonl', await recordingOf(history, history.contradicting, []));
  else save(`${stem}.jsonl`, 'application/jsonl', await recordingOf(history, placesJudgedAlone(history, view).map((place) => history.at(place)), history.data.recorded.faults));
}

/** Returns the history for a report. Of a large recording, it has only as many operations as a report may have. */
export async function historyForReport(history, view) {
  let shown = { ...history.original, states: [...history.states.values()] };
  if (history.handle) {
    const ids = [...new Set([...history.core.map((one) => one.id), ...history.findings.flatMap(({ letters }) => [...letters.keys()]), ...writtenPlaces(history, view).map((place) => history.id[place])])];
    const { operations } = await post(`/histories/${encodeURIComponent(history.handle)}/operations`, { ids: ids.slice(0, MOST_WRITTEN) });
    shown = { ...shown, operations, omitted: history.count - operations.length };
  }
  return { ...shown, handle: null };
}

function reasonOf(history, outcome) {
  const { core } = history.data;
  const key = history.core[0]?.key ?? NO_KEY;
  const lines = outcome ? outcomeLines(outcome) : [historyTitle(history), ''];
  if (key !== NO_KEY) lines.push(`On key ${key}:`);
  const line = (one) => `  ${history.letters.get(one.id)}  ${history.told(one)} (process ${history.data.processes[one.process].name}, line ${one.line}${one.item ? `, item ${one.item}` : ''})`;
  if (history.explanation) lines.push(history.explanation.sentence, '');
  if (history.isFolded) lines.push(...history.groups.map(({ letter, summary, operations }) => (summary ? `  ${letter}  ${summary}` : line(operations[0]))));
  else history.core.forEach((one) => lines.push(line(one)));
  if (core && !history.isFolded) lines.push('', ...[core.sentences].flat().map((sentence) => `  ${sentence}`));
  for (const { guarantee, rows, sentence } of history.findings) {
    lines.push('', `Breaks ${guarantee}:`, ...rows.map((row) => `  ${row.letter}  ${row.text} (${row.whereabouts})`), `  ${sentence}`);
  }
  return `${lines.join('\n')}\n`;
}

function historyTitle({ data }) {
  return `${fileNames(data.file) || 'a history'}: ${data.verdict}`;
}

async function recordingOf(history, operations, faults) {
  await learnWords(history, operations.filter((one) => one.recorded === null).map((one) => one.id));
  const inFile = [...operations].sort((one, other) => one.id - other.id);
  return [history.data.recorded.header, ...faults, ...inFile.map((one) => one.recorded)].map((line) => `${line}\n`).join('');
}

/** Loads the descriptions of these operations from the server. */
export async function learnWords(history, ids) {
  if (!ids.length || !history.handle) return;
  const { operations } = await post(`/histories/${encodeURIComponent(history.handle)}/operations`, { ids });
  history.learn(operations);
}
