// The layout of a state graph. A level has all states at the same distance from the first state. The graph
// shows it as a block of rows, or as a single bar if it is folded.

const CELL = 18;
const FOLDED_HEIGHT = 18;
const BETWEEN = 26;
// Largest number of states in a level that is open at first. Larger levels are folded until the visitor opens
// them.
const MOST_SEEN_AT_FIRST = 150;

/** A state graph, with indices that are computed from it. */
export class StateGraph {
  constructor(data) {
    this.data = data;
    this.states = data.states;
    this.levels = [];
    this.states.forEach(({ level }, place) => { (this.levels[level] ??= []).push(place); });
    this.children = this.states.map(() => []);
    this.states.forEach(({ parent }, place) => { if (parent !== null) this.children[parent].push(place); });
    this.leaving = this.states.map(() => []);
    for (const [from, to, label] of data.events) this.leaving[from].push([to, data.labels[label]]);
  }

  /** The levels that are folded when the page opens, because they have many states. */
  get large() {
    return new Set(this.levels.map((places, level) => (places.length > MOST_SEEN_AT_FIRST ? level : -1)).filter((level) => level >= 0));
  }

  /** Returns the states on the path from the first state to this one, as the search found it. */
  way(place) {
    const way = [];
    for (let at = place; at !== null; at = this.states[at].parent) way.unshift(at);
    return way;
  }

  /** Returns the instance and the events that lead to this state, in the form that a link contains. */
  path(place) {
    const steps = this.way(place).slice(1).map((at) => this.states[at]);
    const { protocol, scope, set, bug } = this.data;
    return { protocol, scope, set, bug, property: this.states[place].violates[0] ?? null, path: steps.map(({ action }) => action), fingerprints: steps.map(({ fingerprint }) => fingerprint) };
  }

  /** Computes the position and height of each level, and the centre of each state. */
  layout(width, folded) {
    const inRow = Math.max(1, Math.floor((width - CELL) / CELL));
    const points = new Array(this.states.length).fill(null);
    let top = 0;
    const levels = this.levels.map((places, level) => {
      const rows = folded.has(level) ? 0 : Math.ceil(places.length / inRow);
      const height = rows === 0 ? FOLDED_HEIGHT : rows * CELL;
      const first = top + BETWEEN;
      places.forEach((place, index) => {
        const row = Math.floor(index / inRow);
        const many = Math.min(inRow, places.length - row * inRow);
        const left = (width - many * CELL) / 2;
        points[place] = rows === 0 ? [width / 2, first + height / 2] : [left + ((index % inRow) + 0.5) * CELL, first + (row + 0.5) * CELL];
      });
      top = first + height;
      return { top: first, height, places };
    });
    return { levels, points, height: top + 12 };
  }
}
