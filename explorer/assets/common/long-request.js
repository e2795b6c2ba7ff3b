// Requests for which the server works for many seconds, and which the visitor can stop.

import { useEffect, useRef, useState } from './preact-helpers.js';
import { post } from './api.js';

/** Returns `send`, `stop`, and the state of the latest request to `path`: `isBusy`, `isStopped`, and its `answer` or
 * `error`. A new request replaces the one that runs, and leaving the page stops it. */
export function useLongRequest(path) {
  const [state, setState] = useState({ isBusy: false });
  const running = useRef(null);
  const send = async (body) => {
    const ticket = crypto.randomUUID();
    running.current = ticket;
    setState({ isBusy: true });
    const result = await post(path, { ...body, ticket }).then((answer) => ({ answer }), (error) => ({ error }));
    if (running.current !== ticket) return;
    running.current = null;
    setState(({ isStopped }) => ({ isBusy: false, isStopped, ...result }));
  };
  // If the server has ended, the request itself fails and says so.
  const askToStop = () => running.current && post(`${path}/stop`, { ticket: running.current }).catch(() => {});
  const stop = () => {
    setState((now) => (now.isBusy ? { ...now, isStopped: true } : now));
    askToStop();
  };
  useEffect(() => askToStop, []);
  return { ...state, send, stop, forget: () => setState({ isBusy: false }) };
}
