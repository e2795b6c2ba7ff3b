// Icons of 16 by 16 pixels, in the colour of the surrounding text.

import { html } from './preact-helpers.js';

const PATHS = {
  first: 'M4 3v10M12.5 3.5 6.5 8l6 4.5z',
  previous: 'M11 3.5 5 8l6 4.5z',
  next: 'M5 3.5 11 8l-6 4.5z',
  last: 'M12 3v10M3.5 3.5l6 4.5-6 4.5z',
  play: 'M4.5 3v10l8-5z',
  pause: 'M5 3v10M11 3v10',
  flag: 'M4 14V2.5h8.5l-2 3 2 3H4',
  pin: 'M8 9.5V14M5 2.5h6M6 2.5v4L4 9.5h8l-2-3v-4',
  branch: 'M4.5 2v12M4.5 10.5c5 0 7-2 7-6.5M9 6l2.5-2.5L14 6',
  share: 'M6.5 9.5a3 3 0 0 0 4.2 0l2.3-2.3a3 3 0 0 0-4.2-4.2l-.9.9M9.5 6.5a3 3 0 0 0-4.2 0L3 8.8A3 3 0 0 0 7.2 13l.9-.9',
  download: 'M8 2v8M4.5 7 8 10.5 11.5 7M2.5 13.5h11',
  theme: 'M13 9.5A5.5 5.5 0 0 1 6.5 3 5.5 5.5 0 1 0 13 9.5z',
  help: 'M5.5 6a2.5 2.5 0 1 1 3.6 2.2C8.4 8.6 8 9 8 10M8 12.5v.5',
  search: 'M7 11.5a4.5 4.5 0 1 0 0-9 4.5 4.5 0 0 0 0 9zM10.5 10.5 14 14',
  close: 'M4 4l8 8M12 4l-8 8',
  check: 'M3 8.5 6.5 12 13 4.5',
  cross: 'M4 4l8 8M12 4l-8 8',
  ring: 'M8 13A5 5 0 1 0 8 3a5 5 0 0 0 0 10z',
  target: 'M8 13A5 5 0 1 0 8 3a5 5 0 0 0 0 10zM8 9.5a1.5 1.5 0 1 0 0-3 1.5 1.5 0 0 0 0 3z',
  question: 'M8 13.5A5.5 5.5 0 1 0 8 2.5a5.5 5.5 0 0 0 0 11zM8 5v3.5M8 10.5v.5',
  filter: 'M2.5 3.5h11L9.5 8.5v4l-3 1.5v-5.5z',
  warning: 'M8 2 14.5 13.5h-13zM8 6.5v3.5M8 11.8v.2',
  info: 'M8 13.5A5.5 5.5 0 1 0 8 2.5a5.5 5.5 0 0 0 0 11zM8 7.5v3.5M8 5.2v.1',
  up: 'M3.5 10 8 5.5l4.5 4.5',
  down: 'M3.5 6 8 10.5 12.5 6',
  plus: 'M8 3v10M3 8h10',
  minus: 'M3 8h10',
  past: 'M3 3v4h4M3.6 7A5 5 0 1 1 3.5 10',
  file: 'M4 1.5h5l3.5 3.5v9.5H4zM9 1.5V5h3.5',
  stop: 'M4 4h8v8H4z',
  envelope: 'M2 4h12v8.5H2zM2.5 4.5 8 9l5.5-4.5',
  clock: 'M8 13.5A5.5 5.5 0 1 0 8 2.5a5.5 5.5 0 0 0 0 11zM8 5v3l2 1.5',
  scissors: 'M4 6.5a2 2 0 1 0 0-4 2 2 0 0 0 0 4zM4 13.5a2 2 0 1 0 0-4 2 2 0 0 0 0 4zM5.6 5.7 14 12M5.6 10.3 14 4',
  home: 'M2.5 8 8 3l5.5 5M4 7v6.5h8V7',
};

/** Returns the icon with this name. Screen readers ignore it, so the element around it needs a text. */
export function icon(name) {
  return html`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true" focusable="false"><path d=${PATHS[name]} /></svg>`;
}

/** Returns the logo of Quorate: three servers, two of which agree. */
export function logo() {
  return html`<svg class="logo" viewBox="0 0 20 20" aria-hidden="true" focusable="false">
    <path d="M10 4 4 15h12z" /><circle cx="10" cy="4" r="3" class="full" /><circle cx="4" cy="15" r="3" class="full" /><circle cx="16" cy="15" r="3" />
  </svg>`;
}
