// Exports of a trace as files: the saved counterexample, a picture, and formats for other tools.

import { postForText } from '../common/api.js';
import { MOST_DRAWN, drawSvg } from '../diagram/svg-export.js';
import { linkContent } from '../common/links.js';
import { outcomeLines } from '../common/outcome.js';
import { count } from '../common/text.js';
import { changesOf, culpritsOf } from './data.js';

// The export formats. Formats with `needsServer` are missing in a report. Formats with `needsViolation`
// need a trace that violates or reaches a property.
const FORMATS = [
  { id: 'json', name: 'JSON', what: 'the counterexample, for quorate replay', needsServer: false, needsViolation: true },
  { id: 'svg', name: 'SVG', what: 'the space-time diagram', needsServer: false },
  { id: 'mermaid', name: 'Mermaid', what: 'a sequence diagram', needsServer: true },
  { id: 'shiviz', name: 'ShiViz', what: 'a log with vector clocks', needsServer: true },
  { id: 'rust', name: 'Rust test', what: 'a regression test for the model', needsServer: true, needsViolation: true },
  { id: 'html', name: 'HTML', what: 'this page as one file, for a bug report', needsServer: true },
  { id: 'text', name: 'Text', what: 'the steps with their changes, as plain text', needsServer: false },
];

// Number of characters of a file name that the list of downloads can still show.
const LONGEST_NAME = 80;

const ENDINGS = { json: 'json', html: 'html', text: 'txt', svg: 'svg', mermaid: 'mmd', shiviz: 'log', rust: 'rs' };

/** Returns the formats that are possible for a trace, with descriptions that fit it. */
export function formatsOf(trace, hasServer, { asReport }) {
  const ofExample = (format) => (format.id === 'json' && trace.isExample ? { ...format, what: 'the example, for quorate replay' } : format);
  const ofCode = (format) => (format.id === 'rust' && trace.data.protocol === 'implementation'
    ? { ...format, name: 'Python test', what: 'a regression test that runs the adapter' } : format);
  const told = (format) => (format.id === 'svg' && trace.rows > MOST_DRAWN
    ? { ...format, what: `the diagram, ${count(MOST_DRAWN)} steps around this one; JSON contains all steps` } : format);
  // Some formats are only possible for a trace that violates or reaches a property, because their file must
  // name the property.
  const isShown = trace.violation !== null && !trace.observed;
  const canBeMade = (format) => hasServer || !format.needsServer || (format.id === 'html' && asReport);
  return FORMATS.filter((format) => canBeMade(format) && (isShown || !format.needsViolation) && !(trace.loop && format.id === 'rust')).map(told).map(ofExample).map(ofCode);
}

/** Creates the file of a format and starts its download. */
export async function exportTrace(trace, at, format, hasServer, result) {
  const made = await makeFile(trace, at, format, hasServer, result);
  save(made.name ?? `${fileStem(trace)}.${ENDINGS[format]}`, made.type ?? 'text/plain', made.text);
}

async function makeFile(trace, at, format, hasServer, { outcome, asReport }) {
  if (format === 'svg') return { type: 'image/svg+xml', text: drawSvg(trace, at) };
  if (format === 'text') return { text: traceText(trace, outcome) };
  if (format === 'html' && (trace.observed || trace.scenario)) return { type: 'text/html', text: await asReport() };
  if (format === 'json' && !hasServer) return { type: 'application/json', text: savedForm(trace) };
  // With the fingerprints, a server that has another model by now refuses the path.
  return postForText(`/export/${format}`, { ...linkContent(trace), outcome });
}

function fileStem(trace) {
  const { protocol, bug, property } = trace.data;
  return exportName(protocol, bug ?? property ?? trace.scenario?.name ?? 'trace');
}

/** Returns a name for an export, without extension: that of a protocol or a file, followed by `words`. The server names
 * its exports in the same way. */
export function exportName(path, words = '') {
  const stem = path.split('/').at(-1).replace(/\.gz$/, '').replace(/\.\w+$/, '');
  return `${stem} ${words}`.slice(0, LONGEST_NAME).toLowerCase().match(/[a-z0-9]+/g)?.join('-') ?? '';
}

// Returns the trace as the terminal prints it: the verdict, and the changes below each step.
function traceText(trace, outcome) {
  const { protocol, scope, bug, statement } = trace.data;
  const lines = [...outcomeLines(trace.observed && outcome), `${protocol}, scope ${scope}${bug ? `, with the bug ${bug}` : ''}`, '', plainText(trace.sentence)];
  if (trace.witness) lines.push(plainText(trace.judgement));
  if (statement) lines.push(`It says: ${statement}.`);
  if (trace.observed) lines.push(...trace.observed.details.map(plainText));
  if (trace.ending) lines.push(trace.ending);
  if (trace.witness?.hint) lines.push(plainText(`${trace.witness.hint}.`));
  lines.push('');
  const width = Math.max(4, trace.lastNumber.length + 2);
  for (let row = 0; row < trace.rows; row += 1) {
    const changes = [trace.hasChanges && changesOf(trace, row), trace.note(row), culpritsOf(trace, row) && `* ${culpritsOf(trace, row)}`].filter(Boolean);
    lines.push(`${trace.number(row).padStart(width)}  ${trace.label(row)}`, ...changes.map((text) => `${' '.repeat(width + 4)}${text}`));
  }
  return `${lines.join('\n')}\n`;
}

function plainText(text) {
  return text.replaceAll('`', '');
}

// Returns the counterexample as `check --save` writes it, without the fields that only this page uses.
function savedForm(trace) {
  const { schema, protocol, scope, bounds, bug, property, prefix_steps: prefix } = trace.data;
  const steps = trace.steps.map((step, index) => ({ action: step.action, state: savedState(trace.state(index + 1)) }));
  const saved = { schema, protocol, scope, bounds, bug, property, prefix_steps: prefix, initial: savedState(trace.state(0)), steps };
  return `${JSON.stringify(saved, null, 2)}\n`;
}

function savedState({ actors, network, history, spent }) {
  return {
    actors: actors.map(({ name, crashed, state, timers, storage }) => ({ name, crashed, state, timers, storage })),
    network: network.map(({ from, to, message, label }) => ({ from, to, message, label })),
    history,
    spent,
  };
}

/** Starts the download of a file with this content. */
export function save(name, type, text) {
  const address = URL.createObjectURL(new Blob([text], { type }));
  const link = document.createElement('a');
  link.href = address;
  link.download = name;
  document.body.append(link);
  link.click();
  link.remove();
  setTimeout(() => URL.revokeObjectURL(address), 10_000);
}
