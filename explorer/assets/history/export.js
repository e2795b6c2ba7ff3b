// Exports a history: as a recording, as a picture, as text, or only the operations that contradict each
// other.

import { outcomeLines } from '../common/outcome.js';
import { NO_KEY } from './data.js';
import { idsForReport } from './report-part.js';
import { learnMissingWords, learnWords } from './requests.js';
import { drawHistory } from './svg-export.js';
import { fileNames, plural } from '../common/text.js';
import { exportName, save } from '../trace/export.js';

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
  if (history.isPartial) return null;
  if (history.count <= MOST_WRITTEN) return history.count;
  const ofKey = key === null ? Infinity : history.data.keys[history.numberOf(key)].operations;
  return ofKey <= MOST_WRITTEN ? ofKey : null;
}

function placesJudgedAlone(history, { key }) {
  const all = Array.from({ length: history.count }, (_, place) => place);
  return history.count <= MOST_WRITTEN ? all : all.filter((place) => history.key[place] === history.numberOf(key));
}

/** Creates the file of a format and starts its download. */
export async function exportHistory(history, view, format, { outcome, asReport }) {
  const stem = exportName((history.data.file ?? '').split(', ')[0]) || 'history';
  if (format === 'html') save(`${stem}.html`, 'text/html', await asReport(view));
  else if (format === 'text') save(`${stem}.txt`, 'text/plain', await withAllWords(history, () => reasonOf(history, outcome)));
  else if (format === 'svg') save(`${stem}.svg`, 'image/svg+xml', await withAllWords(history, () => drawHistory(history, view, outcome?.headline ?? historyTitle(history))));
  else if (format === 'core') save(`${stem}-core.jsonl`, 'application/jsonl', await recordingOf(history, history.contradicting, []));
  else save(`${stem}.jsonl`, 'application/jsonl', await recordingOf(history, placesJudgedAlone(history, view).map((place) => history.at(place)), history.data.recorded.faults));
}

// Returns the text that `write` makes. A first call finds out which descriptions have to be loaded for it.
async function withAllWords(history, write) {
  write();
  await learnMissingWords(history);
  return write();
}

/** Returns the history for a report, with the verdicts on all keys that were judged. Of a large recording, it has only
 * as many operations as a report may have. */
export async function historyForReport(history, view) {
  const shown = { ...history.original, handle: null, states: [...history.states.values()], judged: [...history.judged.values()] };
  if (!history.handle) return shown;
  const ids = idsForReport(history, view, MOST_WRITTEN);
  const items = Object.fromEntries(ids.filter((id) => history.items?.[id]).map((id) => [id, history.items[id]]));
  return { ...shown, operations: await learnWords(history, ids), omitted: history.count - ids.length, items };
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
  const others = history.anomalies.filter((one) => one !== history.violation);
  if (others.length > 0) lines.push('', 'Further anomalies:', ...others.map(({ explanation }) => `  ${explanation.sentence}`));
  const judged = history.judged.size > 0 ? history.data.keys.filter((one) => history.judged.has(one.key) || history.cores.has(one.key)) : [];
  if (judged.length > 0) lines.push('', 'Keys that were judged:', ...judged.map((one) => `  ${one.key || 'no key'}: ${one.verdict}`));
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
