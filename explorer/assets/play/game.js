// A game of free play. The server answers each move with the steps that the cluster then takes by itself, and the page
// reveals them one by one. A further move discards those that are not revealed yet.

import { useRef, useState } from '../common/preact-helpers.js';
import { post } from '../common/api.js';
import { Trace } from '../trace/data.js';

const MOST_UNDONE = 50;

/** One moment of a game. Methods that change something return a new game. */
export class Game {
  /** `answer` continues the path of `request`. Its first `at` steps have happened. The request's `remarks` tell when the
   * player has cut or healed links. */
  constructor(request, answer, at) {
    this.request = request;
    this.answer = answer;
    this.at = at;
    this.trace = new Trace({ ...revealed(answer.trace, at), remarks: request.remarks });
    this.state = this.trace.state(at);
    this.position = answer.positions[at - request.path.length];
  }

  /** Asks how a game goes on. It shares its first `shared` steps with an `earlier` answer, if there is one. */
  static async load(request, earlier = null, shared = 0) {
    const remarks = request.remarks.map(([row, text]) => [Math.min(row, request.path.length), text]);
    const moments = (earlier?.moments ?? []).filter(({ steps }) => steps <= shared);
    const answer = await continued({ ...request, remarks: undefined }, earlier, moments.at(-1));
    const own = { handle: answer.handle, steps: request.path.length };
    return new Game({ ...request, remarks }, { ...answer, moments: [...moments, own].slice(-MOST_UNDONE) }, own.steps);
  }

  /** The request that leads to this moment. */
  get moment() {
    return { ...this.request, path: this.trace.path() };
  }

  /** The step that happens next if the player does nothing. */
  get upcoming() {
    return this.answer.trace.steps[this.at];
  }

  /** Whether the cluster waits for the player. An answer without further steps is at the limit on steps. */
  get rests() {
    return !this.upcoming && (this.answer.ending !== 'unfinished' || this.answer.positions.length === 1);
  }

  get invariants() {
    return this.trace.data.properties.filter(({ kind }) => kind === 'always');
  }

  /** Whether the last step is the first that violates an invariant. */
  get hasJustViolated() {
    return this.trace.violation === this.at;
  }

  /** Returns the possible events of a kind at an actor. */
  moves(kind, actor) {
    return this.position.moves.filter((move) => move.kind === kind && move.actor === actor);
  }

  /** Returns the event that delivers or drops a message in flight, if it is possible. */
  moveOf(kind, { from, to, message }) {
    return this.moves(kind, to).find((move) => move.from === from && JSON.stringify(move.message) === JSON.stringify(message));
  }

  isCut([one, other]) {
    return this.request.cut.some((link) => link.includes(one) && link.includes(other));
  }

  async stepped() {
    if (this.rests) return this;
    if (this.upcoming) return new Game(this.request, this.answer, this.at + 1);
    return (await this.changed({})).stepped();
  }

  changed(changes, shared = this.at) {
    return Game.load({ ...this.moment, ...changes }, this.answer, shared);
  }

  after(steps) {
    return this.changed({ path: [...this.trace.path(), ...steps] });
  }

  rewound(row = this.at) {
    if (row >= this.request.path.length) return new Game(this.request, this.answer, row);
    return this.changed({ path: this.trace.path(row) }, row);
  }

  withLinks(links, areCut) {
    const others = this.request.cut.filter((link) => !links.some((one) => String(one) === String(link)));
    const names = links.map((link) => link.map((lane) => this.trace.names[lane]).join('–')).join(', ');
    const remark = [this.at, `Then the player ${areCut ? 'cuts' : 'heals'} ${names}.`];
    return this.changed({ cut: areCut ? [...others, ...links] : others, remarks: [...this.request.remarks, remark] });
  }
}

// Sends only the steps after a `moment` of the `earlier` answer, so that a click costs the same in a long game.
async function continued(request, earlier, moment) {
  if (!moment) return post('/play', request);
  try {
    const answer = await post('/play', { ...request, after: moment.handle, path: request.path.slice(moment.steps) });
    return { ...answer, trace: joinedTrace(earlier.trace, moment.steps, answer.trace) };
  } catch (error) {
    // The server forgets old moments.
    if (error.status !== 404) throw error;
    return post('/play', request);
  }
}

// Returns the first `steps` of a trace, followed by the `rest`, which has only what is new.
function joinedTrace(old, steps, rest) {
  const messages = old.messages.filter(({ sent }) => sent < steps);
  for (const message of rest.messages) messages[message.id] = message;
  const keyframes = Object.entries(old.keyframes).filter(([row]) => row <= steps);
  return {
    ...rest,
    messages,
    steps: [...old.steps.slice(0, steps), ...rest.steps],
    keyframes: { ...Object.fromEntries(keyframes), ...rest.keyframes },
    witness: rest.violation !== null && rest.violation < steps ? old.witness : rest.witness,
  };
}

// Returns the JSON of a trace as it was after `at` steps.
function revealed(data, at) {
  const messages = data.messages.filter(({ sent }) => sent < at).map((message) => {
    const ends = message.ends.filter(({ step }) => step < at);
    return { ...message, ends, in_flight: ends.length === 0 };
  });
  const verdict = data.violation !== null && data.violation < at ? {} : { violation: null, witness: null, property: null };
  return { ...data, ...verdict, steps: data.steps.slice(0, at), messages };
}

/** Holds the current game. Changes wait for each other, so that no click is lost. */
export function useGame(first, onError) {
  const [game, setGame] = useState(first);
  const [waiting, setWaiting] = useState(0);
  const { current: own } = useRef({ game: first, earlier: [], queue: Promise.resolve() });
  const enqueue = (change) => {
    setWaiting((number) => number + 1);
    own.queue = own.queue.then(async () => {
      own.game = await change(own.game);
      setGame(own.game);
    }).catch(onError).finally(() => setWaiting((number) => number - 1));
  };
  const act = (change) => enqueue(async (now) => {
    const next = await change(now);
    if (next !== now) own.earlier = [...own.earlier, now].slice(-MOST_UNDONE);
    return next;
  });
  return {
    game,
    isBusy: waiting > 0,
    canUndo: own.earlier.length > 0,
    act,
    // `find` looks the event up when its turn comes, because an earlier click may have changed or removed it.
    take: (find) => act((now) => (find(now) ? now.after([find(now)]) : now)),
    tick: () => enqueue((now) => now.stepped()),
    undo: () => enqueue((now) => (own.earlier.length > 0 ? own.earlier.pop().rewound() : now)),
    reset: () => act((now) => Game.load({ ...now.request, path: [], cut: [], remarks: [] })),
  };
}
