// Formats texts and numbers for display.

import { html } from './preact-helpers.js';

/** Shortens a text to at most `most` characters. An ellipsis replaces the rest. */
export function shorten(text, most) {
  if (text.length <= most) return text;
  // A character outside of the basic plane consists of two UTF-16 units, which must not be separated.
  const end = /[\ud800-\udbff]/.test(text[most - 2]) ? most - 2 : most - 1;
  return `${text.slice(0, end)}…`;
}

/** Returns the names of files without their folders. Jepsen calls every recording `history`, so such a file keeps its
 * folder, and the name of the test if that folder is a date. */
export function fileNames(paths) {
  const name = (path) => {
    const parts = path.split('/').filter((part) => part && part !== '.' && part !== '..');
    const kept = !/^history\./.test(parts.at(-1)) ? 1 : /^(\d{8}|latest$|current$)/.test(parts.at(-2)) ? 3 : 2;
    return parts.slice(-kept).join('/');
  };
  return (paths ?? '').split(', ').map(name).filter(Boolean).join(', ');
}

const COUNT = new Intl.NumberFormat('en');

/** Formats a number with separators between thousands. */
export function count(number) {
  return COUNT.format(number);
}

/** Formats a number with its noun in the singular or plural. */
export function plural(number, one, many = `${one}s`) {
  return `${count(number)} ${number === 1 ? one : many}`;
}

/** Formats a number of bytes. */
export function bytes(number) {
  if (number < 1024) return `${number} B`;
  const units = ['KiB', 'MiB', 'GiB', 'TiB'];
  let unit = -1;
  let amount = number;
  while (amount >= 1024 && unit < units.length - 1) {
    amount /= 1024;
    unit += 1;
  }
  return `${amount.toFixed(1)} ${units[unit]}`;
}

/** Formats a duration. Long durations have fewer digits. */
export function seconds(number) {
  if (number < 10) return `${number.toFixed(2)} s`;
  if (number < 120) return `${number.toFixed(1)} s`;
  return `${Math.floor(number / 60)} min ${Math.round(number % 60)} s`;
}

/** Formats a time in a history. Nanoseconds get a unit that suits the visible time span; other times are
 * plain numbers. */
export function moment(time, unit, span, magnitude = Math.abs(time)) {
  // Rounding a time just before 0 gives -0, which would be shown with a minus sign.
  if (unit !== 'ns') return count(Math.round(time) || 0);
  const units = [[1e9, 's'], [1e6, 'ms'], [1e3, 'µs'], [1, 'ns']];
  const [size, name] = units.find(([size]) => Math.max(span, magnitude) >= size * 2) ?? units[3];
  const step = span / 8 / size;
  const digits = size === 1 ? 0 : Math.max(0, Math.min(9, Math.ceil(-Math.log10(step || 1))));
  return `${(time / size).toFixed(digits)} ${name}`;
}

/** Converts a sentence to text nodes. Names between grave accents become bold. */
export function sentence(text) {
  return text.split('`').map((part, index) => (index % 2 ? html`<strong>${part}</strong>` : part));
}

/** Shows a text from a trace or a history. The element `bdi` keeps text that runs from right to left from
 * reordering its surroundings. */
export function label(text, most = 400) {
  return html`<bdi>${shorten(String(text), most)}</bdi>`;
}

/** Returns a text with its first letter in upper case. */
export function capital(text) {
  return text ? text[0].toUpperCase() + text.slice(1) : text;
}
