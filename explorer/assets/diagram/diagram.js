// The space-time diagram: a row for each step with its number, the lanes, and a description of the event.
// Only visible rows are drawn, so a long trace takes no more time than a short one.

import { html, classes, useEffect, useLayoutEffect, useMemo, useRef, useSize, useState } from '../common/preact-helpers.js';
import { LABEL_MOST, LOOP_BEGINS, eventY, laneLayout, laneX, rowAt, rowOffsets } from './layout.js';
import { eventShapes, laneShapes, messageShapes } from './shapes.js';
import { icon } from '../common/icons.js';
import { label, shorten } from '../common/text.js';
import { changesOf, culpritsOf } from '../trace/data.js';

const NARROW = 560;
const AROUND = 160;
// Space below the last row, in pixels.
const BELOW = 24;

/** Computes the layout of the diagram: lanes, rows, and the width of the column with numbers. */
export function diagramGeometry(trace, width, hidden = null) {
  const isNarrow = width < NARROW;
  const lanes = laneLayout(trace.names, isNarrow, hidden);
  const gutter = Math.max(isNarrow ? 32 : 44, 28 + 8 * trace.lastNumber.length);
  return { isNarrow, lanes, gutter, offsets: rowOffsets(trace, width - gutter - lanes.width - 12, hidden) };
}

/** Shows the diagram. `view` contains the selected row `at`, the pinned row `pin`, and the sets of rows
 * `past`, `found`, `forks` and `hidden`. */
export function Diagram({ trace, view, onSelect }) {
  const scroller = useRef(null);
  const { width, height } = useSize(scroller);
  const [, setTop] = useState(0);
  const geometry = useMemo(() => (width ? diagramGeometry(trace, width, view.hidden) : null), [trace, width, view.hidden]);
  // The new scroll position is computed first, so that only the rows are drawn that will be visible there.
  const wanted = useMemo(() => (geometry ? scrolledTo(scroller.current, geometry, view.at, trace) : 0), [geometry, height, view.at, trace]);
  const shown = useRef(null);
  const top = shown.current === wanted ? scroller.current.scrollTop : wanted?.top ?? 0;
  useLayoutEffect(() => {
    if (!wanted) return;
    if (scroller.current.scrollTop !== wanted.top) scroller.current.scrollTop = wanted.top;
    shown.current = wanted;
  }, [wanted]);
  const onScroll = () => setTop(scroller.current.scrollTop);
  const active = `row-${view.at}`;
  return html`<div class="diagram" ref=${scroller} onScroll=${onScroll} tabindex="0" role="listbox"
      aria-label="Steps, as a space-time diagram" aria-activedescendant=${geometry ? active : undefined}>
    ${geometry && html`<${Lanes} names=${trace.names} geometry=${geometry} hidden=${view.hidden} />`}
    ${geometry && html`<${Canvas} trace=${trace} view=${view} geometry=${geometry} top=${top} height=${height} onSelect=${onSelect} />`}
  </div>`;
}

// Returns the scroll position that shows a row and its neighbours, with as little scrolling as
// possible.
function scrolledTo(element, { offsets, lanes }, row, trace) {
  const { clientHeight, scrollTop } = element;
  const most = Math.max(0, offsets[trace.rows] + BELOW + lanes.header - clientHeight);
  const margin = Math.min(90, clientHeight / 5);
  const begin = offsets[row];
  const end = offsets[row + 1] + lanes.header;
  let top = scrollTop;
  if (begin - margin < top) top = begin - margin;
  else if (end + margin > top + clientHeight) top = row === trace.rows - 1 ? most : end + margin - clientHeight;
  return { top: Math.round(Math.max(0, Math.min(most, top))) };
}

function Lanes({ names, hidden, geometry: { lanes, gutter } }) {
  return html`<div class=${classes('lanes', lanes.isUpright && 'upright')} style=${{ height: `${lanes.header}px` }} aria-hidden="true">
    ${names.map((name, lane) => !hidden?.lanes.has(lane) && html`<span class="lane" key=${lane} title=${shorten(name, 200)}
      style=${{ left: `${gutter + laneX(lanes, lane)}px` }}>${label(name, 24)}</span>`)}
  </div>`;
}

function Canvas({ trace, view, geometry, top, height, onSelect }) {
  const { offsets, gutter, lanes } = geometry;
  const total = offsets[trace.rows] + BELOW;
  const from = Math.max(0, top - AROUND);
  const to = Math.min(total, top + height + AROUND);
  const first = rowAt(offsets, from);
  const last = rowAt(offsets, to);
  const rows = [];
  for (let row = first; row <= last; row += 1) {
    if (!view.hidden?.has(row)) rows.push(html`<${Row} key=${row} trace=${trace} row=${row} view=${view} geometry=${geometry} onSelect=${onSelect} />`);
  }
  const shapes = [
    ...laneShapes(trace, geometry, Math.max(from, eventY(offsets, 0)), to, view.hidden),
    ...messageShapes(trace, geometry, first, last, view),
    ...eventShapes(trace, geometry, first, last, view),
  ];
  return html`<div class="canvas" role="presentation" style=${{ height: `${total}px` }}>
    ${rows}
    <svg class="space-time" aria-hidden="true" focusable="false" width=${lanes.width} height=${to - from}
      style=${{ left: `${gutter}px`, top: `${from}px` }} viewBox=${`0 ${from} ${lanes.width} ${to - from}`}>
      ${shapes.map((shape, index) => html`<path key=${index} class=${shape.kind} d=${shape.d} />`)}
    </svg>
  </div>`;
}

function Row({ trace, row, view, geometry, onSelect }) {
  const { offsets, gutter, lanes } = geometry;
  const isViolation = row === trace.violation;
  const repeats = trace.loop !== null && row > trace.loop.first;
  const names = classes('row', row === view.at && 'now', isViolation && 'violation', row === view.pin && 'pinned',
    view.found?.has(row) && 'found', view.past && !view.past.has(row) && row !== 0 && 'aside',
    row > 0 && row === (trace.data.prefix_steps ?? 0) && 'script-end', repeats && 'repeats');
  const style = {
    top: `${offsets[row]}px`,
    height: `${offsets[row + 1] - offsets[row]}px`,
    gridTemplateColumns: `${gutter}px ${lanes.width}px minmax(0, 1fr)`,
  };
  const changes = trace.hasChanges ? shorten(changesOf(trace, row), LABEL_MOST) : '';
  const culprits = culpritsOf(trace, row);
  return html`<div class=${names} id=${`row-${row}`} role="option" style=${style} aria-selected=${row === view.at ? 'true' : 'false'}
      aria-posinset=${row + 1} aria-setsize=${trace.rows} onClick=${() => onSelect(row)}>
    <span class="number">${isViolation && icon(trace.words.icon)}${row === view.pin && icon('pin')}${view.forks?.has(row) && icon('branch')}<span>${trace.number(row)}</span></span>
    <span></span>
    <span class="what"><span class="event-label">${label(trace.label(row), LABEL_MOST)}</span>
      ${isViolation && html`<span class="sr">, ${trace.words.does} the property</span>`}
      ${repeats && html`<span class=${row === trace.loop.first + 1 ? 'loop-begins' : 'sr'}> ${row === trace.loop.first + 1 ? LOOP_BEGINS : '↻ repeats'}</span>`}
      ${changes && html`<span class="changes">${label(changes, LABEL_MOST)}</span>`}
      ${trace.note(row) && html`<span class="step-note">${trace.note(row)}</span>`}
      ${culprits && html`<span class="culprit">${icon('target')}<span>${label(culprits, LABEL_MOST)}</span></span>`}</span>
  </div>`;
}

/** Calls `next` at regular intervals while `isOn` is true, to play the trace. When `next` returns false,
 * calls `stop`. */
export function usePlaying(isOn, next, stop) {
  const latest = useRef(next);
  latest.current = next;
  useEffect(() => {
    if (!isOn) return undefined;
    const timer = setInterval(() => {
      if (!latest.current()) stop();
    }, 700);
    return () => clearInterval(timer);
  }, [isOn]);
}
