// The way to open files: the field for them, and their upload, which the visitor can stop.

import { html, useEffect, useRef, useState } from '../common/preact-helpers.js';
import { ApiError, MOST_SENT, post } from '../common/api.js';
import { icon } from '../common/icons.js';
import { bytes, fileNames, label, shorten } from '../common/text.js';

/** Returns `open` for a list of files, `stop`, and the `names` of the files that are on their way, or null. Other files,
 * or leaving the page, stop an upload too, so that its late result replaces nothing. */
export function useUpload(openTrace, openResult, onError) {
  const [names, setNames] = useState(null);
  const running = useRef(null);
  const stop = () => {
    running.current?.abort();
    setNames(null);
  };
  const open = async (files) => {
    stop();
    running.current = new AbortController();
    const { signal } = running.current;
    setNames(shorten(files.map((file) => file.name).join(', '), 80));
    await openFiles(files, signal, openTrace, openResult).catch((error) => {
      if (signal.aborted) return;
      setNames(null);
      onError(error);
    });
  };
  useEffect(() => () => running.current?.abort(), []);
  return { names, open, stop };
}

// Opens a single file as a counterexample if it is one, and everything else as a recording.
async function openFiles(files, signal, openTrace, openResult) {
  const [file] = files;
  if (files.length === 1 && /\.json$/.test(file.name) && !(await looksLikeLines(file))) {
    try {
      return await openTrace(await post('/traces', await pathOnly(file), signal), signal);
    } catch (error) {
      // The header of a history has a schema, too.
      if (error.kind !== 'malformed') throw error;
      return openResult(await uploaded(files, signal).catch(() => Promise.reject(error)), signal);
    }
  }
  return openResult(await uploaded(files, signal), signal);
}

async function uploaded(files, signal) {
  const large = files.find(({ size }) => size > MOST_SENT);
  if (large) {
    throw new ApiError(0, { kind: 'too-much', message: `${shorten(large.name, 80)} has ${bytes(large.size)}, but a page can send at most ${bytes(MOST_SENT)}`, hint: 'The command line opens files of any size: quorate explore FILE' });
  }
  return post('/pages', new Blob([JSON.stringify(files.map(({ name, size }) => [name, size])), '\n', ...files]), signal);
}

// The server executes a saved counterexample again and ignores its states, which are most of its size.
// Large files are therefore sent without states.
async function pathOnly(file) {
  const text = await file.text();
  if (text.length < MOST_SENT / 16) return text;
  try {
    const saved = JSON.parse(text);
    return JSON.stringify({ ...saved, initial: null, steps: saved.steps.map(({ action }) => ({ action })) });
  } catch {
    // The text is no valid JSON, and is sent unchanged, because the server explains the error.
    return text;
  }
}

// Whether a file is a recorded history. The only other files that can be opened are counterexamples, which
// are a single JSON object with a schema.
async function looksLikeLines(file) {
  const head = (await file.slice(0, 4096).text()).trimStart();
  return !head.startsWith('{') || !head.includes('"schema"');
}

/** Shows the way to open a file. `upload` is that of `useUpload`, and `first` the content that the command line has opened. */
export function OpenFile({ upload: { names, open, stop }, first }) {
  const input = useRef(null);
  // An empty field reports the same files again, after a stop or an error.
  const onChange = ({ target }) => {
    if (target.files[0]) open([...target.files]);
    target.value = '';
  };
  const onDrop = (event) => {
    event.preventDefault();
    if (event.dataTransfer.files[0]) open([...event.dataTransfer.files]);
  };
  return html`<div class="way open-file" onDragOver=${(event) => event.preventDefault()} onDrop=${onDrop}>
    <input ref=${input} type="file" multiple class="sr" id="file" tabindex="-1" aria-label="A saved counterexample, a recorded history, or logs of servers" onChange=${onChange} />
    <button type="button" class="text-button" onClick=${() => input.current.click()}>${icon('file')} Choose a file</button>
    <span class="quiet">or drop it here: a counterexample, a history, logs of servers, or all files of a recording</span>
    ${names && html`<p class="uploading"><span role="status">Reading and judging ${label(names)}…</span>
      <button type="button" class="text-button" name="stop" onClick=${stop}>${icon('stop')} Stop</button></p>`}
    ${first && ['trace', 'history'].includes(first.kind) && html`<p class="opened"><a class="link-button" href=${`#/${first.kind}`}>${icon('file')} ${first.kind === 'trace' ? `A trace of ${first.name}` : label(fileNames(first.history.file), 80)}</a> <span class="quiet">which quorate explore was started with</span></p>`}
  </div>`;
}
