// Exports the space-time diagram as an SVG file, with the same shapes as the page, colours for
// white paper, and the labels as text.

import { eventY, laneLayout, laneX, linesOf, roomWithin, textWidth } from './layout.js';
import { eventShapes, laneShapes, messageShapes } from './shapes.js';
import { shorten } from '../common/text.js';

const SVG = 'http://www.w3.org/2000/svg';
const LABEL_WIDTH = 520;
const LINE = 18;
const STYLE = `
text{font:13px Inter,Arial,sans-serif;fill:#1b2129}
.note{fill:#0b5394;font-style:italic}.name{font-weight:600}.number{fill:#56606b;text-anchor:end}.title{font-size:15px;font-weight:600}
path{fill:none;stroke:#3d4854;stroke-width:1.3}
.life{stroke:#b9c1ca}.down{fill:#d5dae0;stroke:none}.cut-off{fill:#fbeae3;stroke:#a8330e;stroke-dasharray:3 3}
.culprit{stroke:#a8330e;stroke-width:2}.event{fill:#fff}.deliver,.duplicate{fill:#3d4854}.crash{fill:#f6ddd4;stroke:#a8330e}.reach{stroke-dasharray:2 2}
.lost{stroke:#a8330e}.ignored{stroke:#b9c1ca}
.violation{fill:#f6ddd4;stroke:none}.reached{fill:#dcebd9;stroke:none}`;

/** Largest number of steps in one drawing. */
export const MOST_DRAWN = 5000;

/** Returns the first and last row to draw: all rows, or in a long trace those around the selected row
 * `at`. */
export function drawnRows(trace, at) {
  if (trace.rows <= MOST_DRAWN) return [0, trace.rows - 1];
  const first = Math.max(0, Math.min(trace.rows - MOST_DRAWN, at - MOST_DRAWN / 2));
  return [first, first + MOST_DRAWN - 1];
}

/** Returns the content of the SVG file. */
export function drawSvg(trace, at) {
  const [first, last] = drawnRows(trace, at);
  const lanes = laneLayout(trace.names.map((name) => shorten(name, 24)), false);
  const wrapped = Array.from({ length: last - first + 1 }, (_, index) => linesOfRow(trace, first + index));
  const geometry = { lanes, offsets: offsetsOf(trace, wrapped, first, last) };
  const { offsets } = geometry;
  const gutter = 48;
  const head = 40 + lanes.header;
  const width = gutter + lanes.width + LABEL_WIDTH + 24;
  const height = head + offsets[last + 1] + 24;
  const root = svgDocument(width, height, trace.sentence, STYLE);
  append(root, 'text', { class: 'title', x: 16, y: 24 }, shorten(trace.sentence, 120));
  drawNames(root, trace, lanes, gutter, head);
  const body = append(root, 'g', { transform: `translate(0 ${head})` });
  drawRows(body, trace, geometry, wrapped, first, gutter, width);
  const drawing = append(body, 'g', { transform: `translate(${gutter} 0)` });
  const shapes = [
    ...laneShapes(trace, geometry, eventY(offsets, first), offsets[last + 1]),
    ...messageShapes(trace, geometry, first, last, null, Infinity),
    ...eventShapes(trace, geometry, first, last, null),
  ];
  for (const shape of shapes) append(drawing, 'path', { class: shape.kind.trim(), d: shape.d });
  return svgText(root);
}

// Returns the vertical position of each row. Rows outside of the drawn range have no height.
function offsetsOf(trace, wrapped, first, last) {
  const offsets = new Float64Array(trace.rows + 1);
  for (let row = 0; row < trace.rows; row += 1) {
    const isDrawn = row >= first && row <= last;
    const high = isDrawn ? 10 + Math.max(wrapped[row - first].length * LINE, roomWithin(trace, row)) : 0;
    offsets[row + 1] = offsets[row] + high;
  }
  return offsets;
}

/** Creates an SVG document with a white background. */
export function svgDocument(width, height, title, style) {
  const root = node('svg', { xmlns: SVG, width, height, viewBox: `0 0 ${width} ${height}`, role: 'img' });
  append(root, 'title', {}, title);
  append(root, 'style', {}, style);
  append(root, 'rect', { width, height, fill: '#fff' });
  return root;
}

/** Returns the text of an SVG document, with an XML declaration. */
export function svgText(root) {
  // The serializer keeps characters that XML forbids.
  const text = new XMLSerializer().serializeToString(root).replace(/[^\t\n\r -\ufffd]/g, '\ufffd');
  return `<?xml version="1.0" encoding="UTF-8"?>\n${text}\n`;
}

function drawNames(root, trace, lanes, gutter, head) {
  trace.names.forEach((name, lane) => {
    const x = gutter + laneX(lanes, lane);
    const turned = lanes.isUpright ? { transform: `rotate(-90 ${x} ${head - 8})`, x: x + 4, y: head - 4 } : { x, y: head - 10, 'text-anchor': 'middle' };
    append(root, 'text', { class: 'name', ...turned }, shorten(name, 24));
  });
}

function drawRows(body, trace, { lanes, offsets }, wrapped, first, gutter, width) {
  wrapped.forEach((lines, place) => {
    const row = first + place;
    if (row === trace.violation) append(body, 'rect', { class: trace.isExample ? 'reached' : 'violation', x: 0, y: offsets[row], width, height: offsets[row + 1] - offsets[row] });
    append(body, 'text', { class: 'number', x: gutter - 8, y: offsets[row] + 18 }, trace.number(row));
    lines.forEach(({ line, kind }, index) => append(body, 'text', { class: kind, x: gutter + lanes.width + 8, y: offsets[row] + 18 + index * LINE }, line));
  });
}

function linesOfRow(trace, row) {
  const lines = (text, kind) => wrap(text).map((line) => ({ line, kind }));
  const note = trace.note(row) ? lines(trace.note(row), 'note') : [];
  return [...lines(shorten(trace.label(row), 300), 'label'), ...note];
}

// Splits a label into lines, because SVG does not break lines by itself.
function wrap(text) {
  const lines = [];
  let line = '';
  for (const word of text.split(' ').flatMap(pieces)) {
    const longer = line ? `${line} ${word}` : word;
    if (line && textWidth(longer, 13) > LABEL_WIDTH) {
      lines.push(line);
      line = word;
    } else line = longer;
  }
  return [...lines, line];
}

function pieces(word) {
  if (linesOf(word, LABEL_WIDTH, 13) === 1) return [word];
  return word.match(/.{1,40}/gsu) ?? [word];
}

function node(name, attributes, text) {
  const element = document.createElementNS(SVG, name);
  for (const [key, value] of Object.entries(attributes)) if (key !== 'xmlns') element.setAttribute(key, value);
  if (text !== undefined) element.textContent = withoutControls(text);
  return element;
}

/** Creates an SVG element and appends it to `parent`. */
export function append(parent, name, attributes, text) {
  return parent.appendChild(node(name, attributes, text));
}

// XML forbids most control characters, even as escapes, so they are replaced.
function withoutControls(text) {
  return text.replace(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g, '\ufffd');
}
