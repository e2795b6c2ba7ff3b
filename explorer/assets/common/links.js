// Links that contain a path and the fingerprints of its states. A visitor who opens such a link sees
// the same trace, or an error that names the first step that has changed.

/** Largest number of steps in a link. */
export const MOST_STEPS = 400;

/** Whether a trace is short enough for a link. */
export function fitsLink(trace) {
  return trace.steps.length <= MOST_STEPS;
}

// Largest number of steps in the URL of the page itself, which nobody has to paste: those of the longest game.
const MOST_STEPS_IN_ADDRESS = 2000;

/** Whether a trace is short enough for the URL of its page. */
export function fitsAddress(trace) {
  return trace.path().length <= MOST_STEPS_IN_ADDRESS;
}

/** Returns the URL fragment that opens this trace at a row. */
export async function linkOf(trace, row) {
  const code = await encode(linkContent(trace));
  return `#/path/${code}?at=${row}`;
}

/** Returns the content of a link: the instance, the events, and the fingerprint after each of them. */
export function linkContent(trace) {
  const steps = trace.steps.slice(trace.data.prefix_steps ?? 0);
  return {
    ...trace.instance,
    path: steps.map((step) => step.action),
    fingerprints: steps.map((step) => step.fingerprint),
    remarks: trace.data.remarks,
  };
}

/** Encodes a JSON value for a URL: compressed, in base64 without padding. */
export async function encode(value) {
  const packed = await through(new Blob([JSON.stringify(value)]), new CompressionStream('deflate-raw'));
  let text = '';
  for (const byte of packed) text += String.fromCharCode(byte);
  return btoa(text).replaceAll('+', '-').replaceAll('/', '_').replace(/=+$/, '');
}

/** Decodes a value that `encode` has written. Throws an error if the code is damaged. */
export async function decode(code) {
  try {
    const text = atob(code.replaceAll('-', '+').replaceAll('_', '/'));
    const packed = Uint8Array.from(text, (character) => character.charCodeAt(0));
    const bytes = await through(new Blob([packed]), new DecompressionStream('deflate-raw'));
    return JSON.parse(new TextDecoder().decode(bytes));
  } catch {
    throw new Error('this link is damaged, so its path cannot be read; was the link cut off?');
  }
}

async function through(blob, stream) {
  return new Uint8Array(await new Response(blob.stream().pipeThrough(stream)).arrayBuffer());
}

/** Splits the fragment of a URL into the parts of its path and its parameters. */
export function readRoute(hash) {
  const [path, query = ''] = hash.replace(/^#\/?/, '').split('?');
  const parts = path.split('/').filter(Boolean).map(decoded);
  return { parts, query: new URLSearchParams(query) };
}

function decoded(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

// Delay before the URL is updated, in milliseconds. Updating it is slower than showing a step, and
// browsers limit how often a page may do it.
const WRITTEN_AFTER = 120;
let unwritten = null;

/** Writes parameters into the URL. A list becomes several parameters of one name, and null removes a
 * parameter. With `isNew`, the Back button returns to the previous URL. */
export function setQuery(changes, isNew = false) {
  const [path] = location.hash.split('?');
  if (unwritten) clearTimeout(unwritten.timer);
  if (isNew) {
    if (unwritten) writeQuery();
    history.pushState(null, '', location.href);
    unwritten = { path, changes };
    writeQuery();
    return;
  }
  const all = unwritten?.path === path ? { ...unwritten.changes, ...changes } : changes;
  unwritten = { path, changes: all, timer: setTimeout(writeQuery, WRITTEN_AFTER) };
}

/** Calls `handler` whenever the URL changes by a link, by Back or by typing, until the returned function is called. */
export function onNewAddress(handler) {
  const listen = () => {
    // Parameters that are not written yet belong to the previous URL.
    clearTimeout(unwritten?.timer);
    unwritten = null;
    handler();
  };
  addEventListener('hashchange', listen);
  return () => removeEventListener('hashchange', listen);
}

function writeQuery() {
  const { path: meant, changes } = unwritten;
  unwritten = null;
  const [path, query = ''] = location.hash.split('?');
  // The visitor may have opened another page since the change was scheduled.
  if (path !== meant) return;
  const settings = new URLSearchParams(query);
  for (const [name, value] of Object.entries(changes)) {
    settings.delete(name);
    for (const one of [value].flat()) if (one !== null && one !== undefined) settings.append(name, String(one));
  }
  const text = settings.toString();
  history.replaceState(history.state, '', `${path || '#/'}${text ? `?${text}` : ''}`);
}
