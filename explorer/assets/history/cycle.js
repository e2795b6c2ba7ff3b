// The cycle of dependencies between transactions, as arrows between their bars. Computes only shapes, which the chart
// and the export draw.

import { textWidth } from '../diagram/layout.js';
import { endOf } from './data.js';
import { shorten } from '../common/text.js';

const ARROW_HEAD = 8;
// Distances from the top of a row to the edges of its bars.
const BAR_TOP = 12;
const BAR_BOTTOM = 32;
// Height of a line of labels.
const ARROW_LABEL = 13;

/** Returns the height of a row of the chart. A cycle needs room for its arrows. */
export function rowHeight(history) {
  return history.explanation?.cycle?.length > 0 ? 76 : 40;
}

/** Returns the path, the head and the label of each arrow whose transactions both have a row. `xOf` converts a time to
 * pixels, and `topOf` returns the top of a process's row, or null. */
export function cycleArrows(history, { width, xOf, topOf }) {
  const pixel = (time) => Math.min(width + 40, Math.max(-40, xOf(time)));
  const barOf = (one) => ({ left: pixel(one.call), right: pixel(Math.min(endOf(one), history.last)), top: topOf(one.process) });
  const arrows = [];
  for (const { from, to, kind, key } of history.explanation?.cycle ?? []) {
    const ends = [history.byId(from), history.byId(to)];
    if (ends.some((one) => !one || topOf(one.process) === null)) continue;
    const [first, second] = ends.map(barOf);
    const arrow = first.top === second.top ? arrowInRow(first, second) : arrowAcrossRows(first, second);
    const text = key === null ? kind.replace('-', ' ') : `${kind} ${shorten(key, 16)}`;
    const half = textWidth(text, 11, 600) / 2 + 2;
    if (arrow.x > 0 && arrow.x < width) arrow.x = Math.max(half, Math.min(width - half, arrow.x));
    const covers = (other) => Math.abs(other.x - arrow.x) < other.half + half && Math.abs(other.y - arrow.y) < ARROW_LABEL;
    while (arrows.some(covers)) arrow.y += ARROW_LABEL;
    arrows.push({ ...arrow, kind, text, half });
  }
  return arrows;
}

// Connects the nearest parts of two bars. Arrows that point down are further left than those that point up, so that two
// opposite ones stay apart.
function arrowAcrossRows(first, second) {
  const way = Math.sign(second.top - first.top);
  const share = way > 0 ? 0.25 : 0.75;
  const [from, to] = [Math.max(first.left, second.left), Math.min(first.right, second.right)];
  const [x0, x1] = [first, second].map(({ left, right }) => (to - from > 40 ? from + (to - from) * share : left + (right - left) * share));
  const [y0, y1] = way > 0 ? [first.top + BAR_BOTTOM, second.top + BAR_TOP] : [first.top + BAR_TOP, second.top + BAR_BOTTOM];
  const back = y1 - way * ARROW_HEAD;
  // The arrow runs sideways below the upper bar: lower if it goes to the right, so that opposite ones do not cross.
  const isStraight = Math.abs(x1 - x0) < 1;
  const y = Math.min(y0, y1) + 28 + 9 * (isStraight ? -way : Math.sign(x1 - x0));
  return { path: `M${x0} ${y0}V${y}H${x1}V${back}`, head: headAt(x1, y1, back), x: (x0 + x1) / 2, y: y + 4 };
}

// Within one row, an arrow that points forwards in time is close below the bars, and the other kind further below.
function arrowInRow(first, second) {
  const isForward = first.left < second.left;
  const inside = ({ left, right }, share) => left + (right - left) * share;
  const [x0, x1] = isForward ? [inside(first, 0.9), inside(second, 0.1)] : [inside(first, 0.5), inside(second, 0.5)];
  const y = first.top + BAR_BOTTOM;
  const low = y + (isForward ? 14 : 34);
  return { path: `M${x0} ${y}V${low}H${x1}V${y + ARROW_HEAD}`, head: headAt(x1, y, y + ARROW_HEAD), x: (x0 + x1) / 2, y: low + 4 };
}

function headAt(x, tip, back) {
  return `M${x} ${tip}L${x - 4} ${back}H${x + 4}z`;
}
