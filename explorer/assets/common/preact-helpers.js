// The functions of the vendored library that the page uses. Text from a trace or a history only becomes
// text nodes and attributes, never markup, so it cannot inject code.

export const { html, render, useState, useEffect, useLayoutEffect, useMemo, useRef } = globalThis.htmPreact;

/** Joins class names, and skips those that are false or empty. */
export function classes(...names) {
  return names.filter(Boolean).join(' ');
}

/** Returns the size of an element's content box, and updates the component when the size changes. */
export function useSize(ref) {
  const [size, setSize] = useState({ width: 0, height: 0 });
  useLayoutEffect(() => {
    const element = ref.current;
    if (!element) return undefined;
    const measure = () => setSize((old) => {
      const { clientWidth: width, clientHeight: height } = element;
      return old.width === width && old.height === height ? old : { width, height };
    });
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return size;
}

/** Calls `handler` for pressed keys, unless the visitor types into a field or a dialog is open. */
export function useKeys(handler) {
  const latest = useRef(handler);
  latest.current = handler;
  // A layout effect runs before the page is painted, so a visible page already reacts to keys.
  useLayoutEffect(() => {
    const listen = (event) => {
      if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
      if (document.querySelector('dialog[open]')) return;
      const target = event.target;
      const typed = target.closest('input:not([type=range]):not([type=checkbox]), select, textarea');
      if (typed) return;
      const character = event.key.length === 1;
      if (character && event.key !== ' ' && !preference('shortcuts', true)) return;
      const onSlider = target.type === 'range' && /^(Arrow|Home|End|Page)/.test(event.key);
      const onButton = target.closest('button, a, summary') && (event.key === 'Enter' || event.key === ' ');
      const scrolls = target.closest('.inspector') && /^(ArrowUp|ArrowDown|Home|End|Page| )/.test(event.key);
      if (onSlider || onButton || scrolls) return;
      if (latest.current(event.key, event) === true) event.preventDefault();
    };
    document.addEventListener('keydown', listen);
    return () => document.removeEventListener('keydown', listen);
  }, []);
}

/** Cancels the rest of a double click. Call it when a click starts work, because the page may move before the second
 * click, which would then press something else. */
export function ignoreDoubleClick() {
  const cancel = (event) => {
    if (event.detail > 1) {
      event.preventDefault();
      event.stopPropagation();
    } else removeEventListener('click', cancel, true);
  };
  addEventListener('click', cancel, true);
}

/** Returns a setting that this browser has stored, or the default `otherwise`. */
export function preference(name, otherwise) {
  try {
    const text = localStorage.getItem(`quorate.${name}`);
    return text === null ? otherwise : JSON.parse(text);
  } catch {
    return otherwise;
  }
}

/** Stores a setting in this browser, if the browser permits it. */
export function setPreference(name, value) {
  try {
    localStorage.setItem(`quorate.${name}`, JSON.stringify(value));
  } catch {
    // A page that was opened from a file may have no storage. The setting then lasts until the page is
    // closed.
  }
}
