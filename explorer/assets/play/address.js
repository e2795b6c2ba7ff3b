// The URL of free play, which is the whole state of a game. Its parameters are the `bug`, any bounds, the `speed`,
// `paused`, and the `game` once it has begun. The bounds in `game` come first, then those that the bug needs.

import { useEffect, useRef } from '../common/preact-helpers.js';
import { get } from '../common/api.js';
import { decode, encode } from '../common/links.js';
import { Game } from './game.js';

/** Milliseconds for a step. */
export const PLAY_SPEEDS = { slow: 1600, normal: 700, fast: 150 };

const NOT_BOUNDS = ['bug', 'game', 'paused', 'speed'];

// Milliseconds before the URL follows a change. Browsers limit how often it may, and the fastest game is slower than this.
const ADDRESS_DELAY = 100;

/** Loads the game that a URL names, with the menus of all protocols. Its `settings` are the bounds that a player or a
 * lesson has chosen, and `needed` those that come with the bug. */
export async function loadPlay({ parts: [, protocol], query }) {
  const { hash } = location;
  const { protocols: menus, most_steps: mostSteps } = await get('/play');
  const menu = menus.find((one) => protocol === undefined || one.protocol === protocol);
  if (!menu) throw new Error(`${protocol ?? 'this program'} has no free play`);
  const bug = query.get('bug') || null;
  const pairs = bug ? new Map(menu.bugs).get(bug) : [];
  if (!pairs) throw new Error(`free play of ${menu.protocol} has no seeded bug ${bug}`);
  const needed = Object.fromEntries(pairs);
  const chosen = Object.fromEntries([...query].filter(([name]) => !NOT_BOUNDS.includes(name)));
  const { set = {}, path = [], cut = [], remarks = [] } = query.has('game') ? await decode(query.get('game')) : {};
  const first = await Game.load({ protocol: menu.protocol, bug, set: { ...chosen, ...needed, ...set }, path, cut, remarks });
  const settings = { ...chosen, ...Object.fromEntries(Object.entries(set).filter(([name]) => !(name in needed))) };
  const speed = Object.hasOwn(PLAY_SPEEDS, query.get('speed')) ? query.get('speed') : 'normal';
  return { hash, query, menus, menu, mostSteps, settings, needed, first, speed, isPaused: query.has('game') || query.has('paused') };
}

/** Returns the URL fragment of a game with these parameters. Empty ones are left out. */
export function linkOfPlay(protocol, parameters) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value));
  return `#/play/${protocol}${query.size > 0 ? `?${query}` : ''}`;
}

/** Returns the parameter `game`, for the bounds `set`, a `path`, the links that are `cut`, and the player's `remarks`. */
export function codeOfGame({ set, path, cut, remarks = [] }) {
  return encode({ set, path, cut, remarks });
}

/** Keeps the game in the URL. Returns a function that opens another game with the same speed, given its protocol and
 * parameters. Back then leads to this moment. */
export function useGameAddress(setup, { game, speed, isRunning }) {
  const { current: own } = useRef({ hash: setup.hash, writing: Promise.resolve() });
  const pace = { speed: speed !== 'normal' && speed, paused: !isRunning && '1' };
  const write = async () => {
    const code = game === setup.first ? setup.query.get('game') : await codeOfGame(game.moment);
    // This page lives on while the next one loads, and must not write into the URL of that one.
    if (location.hash !== own.hash) return;
    const parameters = { ...Object.fromEntries(setup.query), ...pace, game: code, ...code && { paused: null } };
    history.replaceState(history.state, '', linkOfPlay(setup.menu.protocol, parameters));
    own.hash = location.hash;
  };
  const writeInTurn = () => {
    own.writing = own.writing.then(write);
    return own.writing;
  };
  useEffect(() => {
    const timer = setTimeout(writeInTurn, ADDRESS_DELAY);
    return () => clearTimeout(timer);
  }, [game, speed, isRunning]);
  return async (protocol, parameters) => {
    await writeInTurn();
    location.hash = linkOfPlay(protocol, { ...pace, ...parameters });
  };
}
