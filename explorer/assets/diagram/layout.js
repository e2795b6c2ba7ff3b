// The layout of the diagram: heights of the rows and positions of the lanes. The height of a row follows
// from its text, which is measured without drawing it, so that the positions of 50,000 rows are known at
// once.

import { shorten } from '../common/text.js';
import { changesOf, culpritsOf } from '../trace/data.js';

export const LABEL_MOST = 240;
const LABEL_LINE = 18;
const CHANGES_LINE = 16;
const PADDING = 10;
const MOST_LABEL_LINES = 4;
// Vertical distance in pixels between messages that are sent and arrive in the same row.
export const WITHIN = 7;
// Largest number of messages that get vertical positions of their own within the row in which they are sent
// and arrive.
export const MOST_WITHIN = 12;
const MOST_CHANGES_LINES = 8;
const CULPRIT_ICON = 18;
// Width of the bar before a note, with its gap.
const NOTE_INDENT = 10;
export const LOOP_BEGINS = '↻ the loop begins here';

let context = null;
const advances = new Map();

// Returns the width of a text: the sum of the widths of its characters, which are cached for each font. This
// is fast enough for 50,000 labels. Kerning can only make the real text narrower.
function widthOf(text, font) {
  if (!advances.has(font)) advances.set(font, new Map());
  const known = advances.get(font);
  let width = 0;
  for (const character of text) {
    let advance = known.get(character);
    if (advance === undefined) {
      context ??= document.createElement('canvas').getContext('2d');
      context.font = font;
      advance = context.measureText(character).width;
      known.set(character, advance);
    }
    width += advance;
  }
  return width;
}

/** Returns the width of a text in the font of the page, in pixels. */
export function textWidth(text, size, weight = 400) {
  return widthOf(text, `${weight} ${size}px ${family()}`);
}

let pageFamily = null;
function family() {
  pageFamily ??= getComputedStyle(document.body).fontFamily;
  return pageFamily;
}

/** Returns the largest number of lines that a text can take. Browsers may break lines at more places than
 * this function does, so they never need more lines. */
export function linesOf(text, width, size, weight = 400) {
  const font = `${weight} ${size}px ${family()}`;
  if (widthOf(text, font) <= width) return 1;
  const space = widthOf(' ', font);
  let lines = 1;
  let used = 0;
  for (const word of text.split(' ')) {
    const wide = widthOf(word, font);
    if (used > 0 && used + space + wide <= width) {
      used += space + wide;
      continue;
    }
    if (used > 0) lines += 1;
    const broken = wide > width ? Math.ceil(wide / Math.max(1, width - size)) : 1;
    lines += broken - 1;
    used = broken > 1 ? width : wide;
  }
  return lines;
}

/** Returns the top of each row, and as last element the end of the last row. */
export function rowOffsets(trace, width, hidden = null) {
  const room = Math.max(40, width - 6);
  const offsets = new Float64Array(trace.rows + 1);
  for (let row = 0; row < trace.rows; row += 1) {
    if (hidden?.has(row)) {
      offsets[row + 1] = offsets[row];
      continue;
    }
    const lines = Math.min(MOST_LABEL_LINES, linesOf(shorten(trace.label(row), LABEL_MOST), room, 13));
    const changes = trace.hasChanges ? shorten(changesOf(trace, row), LABEL_MOST) : '';
    const more = changes ? Math.min(MOST_CHANGES_LINES, linesOf(changes, room, 12)) : 0;
    const culprits = shorten(culpritsOf(trace, row), LABEL_MOST);
    const named = culprits ? linesOf(culprits, room - CULPRIT_ICON, 12, 600) : 0;
    const loop = trace.loop?.first === row - 1 ? linesOf(LOOP_BEGINS, room, 13, 600) : 0;
    const note = trace.note(row) ? linesOf(trace.note(row), room - NOTE_INDENT, 13) : 0;
    const text = (lines + loop + note) * LABEL_LINE + (more + named) * CHANGES_LINE;
    offsets[row + 1] = offsets[row] + PADDING + Math.max(text, roomWithin(trace, row));
  }
  return offsets;
}

/** Returns the height that a row needs, below its event, for the messages that are sent and arrive in this
 * row. */
export function roomWithin(trace, row) {
  const many = Math.min(MOST_WITHIN, trace.within.get(row) ?? 0);
  return many ? LABEL_LINE + many * WITHIN : 0;
}

/** Returns the row at a vertical position, by binary search. */
export function rowAt(offsets, height) {
  let [low, high] = [0, offsets.length - 2];
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (offsets[middle] <= height) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** Computes the positions of the visible lanes, and whether their names are written vertically. */
export function laneLayout(all, isNarrow, hidden = null) {
  const names = all.filter((_, lane) => !hidden?.lanes.has(lane));
  const places = all.map((_, lane) => all.slice(0, lane).filter((_one, before) => !hidden?.lanes.has(before)).length);
  const wanted = names.length <= 3 ? 88 : names.length <= 5 ? 64 : names.length <= 8 ? 46 : 28;
  const pitch = isNarrow ? (names.length <= 3 ? 34 : names.length <= 6 ? 24 : 16) : wanted;
  const longest = Math.max(0, ...names.map((name) => textWidth(shorten(name, 24), 12, 600)));
  const isUpright = longest > pitch - 4;
  return { pitch, places, width: pitch * names.length + 8, isUpright, header: isUpright ? Math.min(150, longest + 16) : 30 };
}

/** Returns the horizontal centre of a lane. */
export function laneX(lanes, lane) {
  return 4 + lanes.pitch * (lanes.places[lane] + 0.5);
}

/** Returns the vertical position of a row's event, which is the middle of the first line of text. */
export function eventY(offsets, row) {
  return offsets[row] + PADDING / 2 + LABEL_LINE / 2;
}
