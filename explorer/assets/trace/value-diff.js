// The differences between two JSON values: finds the leaves of the new value that have changed.

import { html } from '../common/preact-helpers.js';
import { label } from '../common/text.js';

const MOST_LINES = 160;

/** Converts a value to lines with `depth`, `key`, the `text` of a leaf, and the old value `was` if it
 * differs. */
export function treeLines(value, before, compare) {
  const lines = [];
  walk(lines, 0, '', value, compare ? before : value);
  return lines;
}

function walk(lines, depth, key, value, before) {
  if (lines.length > MOST_LINES) return;
  const isBranch = value !== null && typeof value === 'object';
  if (!isBranch || isShort(value)) {
    const text = JSON.stringify(value);
    const was = JSON.stringify(before);
    lines.push({ depth, key, text, was: text === was ? null : was ?? 'nothing' });
    return;
  }
  const isAlike = before !== null && typeof before === 'object' && Array.isArray(before) === Array.isArray(value);
  if (key !== '') lines.push({ depth, key, text: null, was: isAlike ? null : JSON.stringify(before) ?? 'nothing' });
  const inner = key === '' ? depth : depth + 1;
  for (const [name, child] of Object.entries(value)) walk(lines, inner, name, child, isAlike ? before[name] : undefined);
  if (!isAlike) return;
  for (const [name, child] of Object.entries(before)) {
    if (!(name in value)) lines.push({ depth: inner, key: name, text: null, was: JSON.stringify(child), isGone: true });
  }
}

// Small values of at most 36 characters are shown in one line.
function isShort(value) {
  const text = JSON.stringify(value);
  return text.length <= 36 && Object.values(value).every((child) => child === null || typeof child !== 'object');
}

/** Shows a value as a tree. Changed leaves are marked, with their old value from `before` beside them. */
export function ValueTree({ value, before, compare }) {
  const lines = treeLines(value, before, compare);
  return html`<ul class="tree">
    ${lines.slice(0, MOST_LINES).map((line) => html`
      <li class=${line.was === null ? '' : 'changed'} style=${{ paddingLeft: `${4 + line.depth * 12}px` }}>
        <span class="key">${label(line.key, 60)}</span>
        ${line.text !== null && html`<span class="value">${label(line.text, 160)}</span>`}
        ${line.was !== null && html`<del>${label(line.was, 120)}</del>`}
      </li>`)}
    ${lines.length > MOST_LINES && html`<li class="quiet">and more, which is not shown</li>`}
  </ul>`;
}
