// What the page of a history asks the server: descriptions of operations, matches of a search, and verdicts on keys.
// A request that fails is told as a failure, and never as an empty answer.

import { useEffect, useState } from '../common/preact-helpers.js';
import { get, post } from '../common/api.js';
import { NO_KEY } from './data.js';

// Largest number of operations that the server describes in one answer.
const MOST_DESCRIBED = 50_000;
// Milliseconds without a change before the server is asked, so that dragging and typing send few requests.
const DESCRIBED_AFTER = 30;
const SEARCHED_AFTER = 200;

/** Returns the URL of a request about the whole recording, which the server has. */
export function aboutRecording(history, what) {
  return `/histories/${encodeURIComponent(history.original.handle)}/${what}`;
}

/** Returns the operations with these ids as the server describes them, and stores their descriptions. */
export async function learnWords(history, ids) {
  let operations = [];
  for (let from = 0; history.handle && from < ids.length; from += MOST_DESCRIBED) {
    const answer = await post(aboutRecording(history, 'operations'), { ids: ids.slice(from, from + MOST_DESCRIBED) });
    operations = operations.concat(answer.operations);
  }
  history.learn(operations);
  return operations;
}

/** Loads the descriptions that were missing when the page was drawn. */
export function learnMissingWords(history) {
  const ids = [...history.unknown];
  history.unknown.clear();
  return learnWords(history, ids);
}

/** Keeps loading the descriptions of the visible operations. Calls `refresh` after an answer, and `fail` with an error. */
export function useWords(history, refresh, fail) {
  // Telling a failure draws the page again, which must not repeat the request.
  const [refused] = useState(() => new Set());
  useEffect(() => {
    if (!history.handle || history.unknown.isSubsetOf(refused)) return undefined;
    const timer = setTimeout(() => {
      const ids = [...history.unknown];
      learnMissingWords(history).then(refresh, (error) => {
        ids.forEach((id) => refused.add(id));
        fail(error);
      });
    }, DESCRIBED_AFTER);
    return () => clearTimeout(timer);
  });
}

/** Searches the descriptions that only the server has. Returns the `ids` of the matches, which are null if the page has
 * all descriptions, and a `status`: `done`, `searching` or `failed`. Calls `fail` with an error. */
export function useServerSearch(history, query, fail) {
  const [answer, setAnswer] = useState(null);
  const text = query.trim();
  const isNeeded = Boolean(history.handle && text);
  useEffect(() => {
    if (!isNeeded) return undefined;
    let isLatest = true;
    const timer = setTimeout(async () => {
      try {
        const { ids } = await get(aboutRecording(history, `find?text=${encodeURIComponent(text)}`));
        if (isLatest) setAnswer({ text, ids, status: 'done' });
      } catch (error) {
        if (!isLatest) return;
        setAnswer({ text, ids: null, status: 'failed' });
        fail(error);
      }
    }, SEARCHED_AFTER);
    return () => {
      isLatest = false;
      clearTimeout(timer);
    };
  }, [text]);
  if (!isNeeded) return { ids: null, status: 'done' };
  return answer?.text === text ? answer : { ids: null, status: 'searching' };
}

/** Has the server judge a single key, and stores the verdict. */
export async function judgeKey(history, key) {
  history.takeVerdict(await post(aboutRecording(history, 'judge'), { key: key === NO_KEY ? null : key }));
}
