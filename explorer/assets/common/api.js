// The client of the server's API: requests under /api/v1, JSON, and errors in one common form.

/** Largest body of a request that the server accepts, in bytes. */
export const MOST_SENT = 67108864;

// Milliseconds between two questions whether the server still runs.
const ASKED_EVERY = 2000;

/** An error that the server has returned, with its kind, message and hint. */
export class ApiError extends Error {
  constructor(status, error) {
    super(error.message);
    this.status = status;
    this.kind = error.kind;
    this.hint = error.hint ?? null;
    this.step = error.step ?? null;
  }
}

async function failure(response) {
  try {
    return new ApiError(response.status, (await response.json()).error);
  } catch {
    const message = `the server answered ${response.status} ${response.statusText}`.trim();
    return new ApiError(response.status, { kind: 'internal', message });
  }
}

async function request(method, path, body, signal) {
  const options = { method, headers: {}, signal };
  if (body !== undefined) {
    options.headers['content-type'] = 'application/json';
    options.body = typeof body === 'string' || body instanceof Blob ? body : JSON.stringify(body);
  }
  const size = options.body?.size ?? options.body?.length ?? 0;
  if (size > MOST_SENT) {
    // Does not send a request that is too large. The server would close the connection during the upload, and
    // the page would wrongly report that the server has stopped.
    const message = `this request is larger than the ${MOST_SENT / 1048576} MiB that a page can send`;
    throw new ApiError(0, { kind: 'too-much', message, hint: 'The command line opens files of any size: quorate explore FILE' });
  }
  let response;
  try {
    response = await fetch(`/api/v1${path}`, options);
  } catch {
    const message = 'the server does not answer; is `quorate explore` still running?';
    throw new ApiError(0, { kind: 'unreachable', message });
  }
  if (!response.ok) throw await failure(response);
  return response;
}

/** Sends a GET request and returns the JSON of the answer. */
export async function get(path) {
  return (await request('GET', path)).json();
}

/** Sends a GET request and returns the bytes of the answer. */
export async function getBytes(path) {
  return (await request('GET', path)).arrayBuffer();
}

/** Sends a POST request and returns the JSON of the answer. It fails once `signal` is aborted. */
export async function post(path, body = {}, signal = null) {
  return (await request('POST', path, body, signal)).json();
}

/** Sends a POST request. Returns the text of the answer, its type, and the file name that the server
 * suggests. */
export async function postForText(path, body) {
  const response = await request('POST', path, body);
  const disposition = response.headers.get('content-disposition') ?? '';
  const name = /filename="([^"]+)"/.exec(disposition)?.[1] ?? null;
  return { name, type: response.headers.get('content-type'), text: await response.text() };
}

/** Calls `onChange` again and again with whether the server answers, until the returned function is called. It keeps no
 * connection open, because a browser allows only six to one server, for all its windows. */
export function watchServer(onChange) {
  const ask = () => document.hidden || fetch('/', { method: 'HEAD' }).then(() => onChange(true), () => onChange(false));
  const timer = setInterval(ask, ASKED_EVERY);
  return () => clearInterval(timer);
}

/** Follows the progress of a check, until it ends or the returned function is called. Calls `onLost` if the server has
 * ended, or does not know the check any more. */
export function followRun(id, onProgress, onFinished, onLost) {
  const path = `/runs/${encodeURIComponent(id)}`;
  const source = new EventSource(`/api/v1${path}/events`);
  source.addEventListener('progress', (event) => onProgress(JSON.parse(event.data)));
  source.addEventListener('finished', (event) => {
    source.close();
    onFinished(JSON.parse(event.data));
  });
  // If only the stream has broken, the browser connects again.
  source.addEventListener('error', () => get(path).catch(() => {
    source.close();
    onLost();
  }));
  return () => source.close();
}
