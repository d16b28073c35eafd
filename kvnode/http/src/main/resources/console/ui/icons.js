import { html } from "../lit.js";

const RING = "M8 1.75a6.25 6.25 0 1 0 0 12.5 6.25 6.25 0 0 0 0-12.5z";

/** Strokes on a square of 16. */
const PATHS = {
  activity: "M1.5 8h3l2-5.5 3 11 2-5.5h3",
  back: "M10 3.5 5.5 8l4.5 4.5",
  bars: "M2 3.5h12M2 8h8M2 12.5h4",
  check: "M3 8.5 6.5 12 13 4.5",
  clock: `${RING}M8 4.5V8l2.5 1.5`,
  close: "M4 4l8 8M12 4l-8 8",
  copy: "M5.5 5.5h8v8h-8zM10.5 3.5v-1h-8v8h1",
  danger: "M5.4 1.75h5.2l3.65 3.65v5.2l-3.65 3.65H5.4L1.75 10.6V5.4zM8 4.8v3.7M8 11v.1",
  download: "M8 2v8M4.5 7 8 10.5 11.5 7M2.5 13.5h11",
  edit: "M2.5 13.5l.7-3.2L11 2.5 13.5 5l-7.8 7.8zM9.5 4 12 6.5",
  exit: "M6.5 2.5h-4v11h4M6.5 8H14M11 5l3 3-3 3",
  file: "M3.5 1.75h5.5l3.5 3.5v9h-9zM9 2v3.5h3.5",
  folder: "M1.75 3h4.5l1.5 2h6.5v8H1.75z",
  info: `${RING}M8 7.5V11M8 5v.1`,
  key: "M5 8a3 3 0 1 0 0 6 3 3 0 0 0 0-6zM7.2 8.8 13.5 2.5M11 5l2 2",
  keyspaces: "M2.5 4c0-3 11-3 11 0s-11 3-11 0v8c0 3 11 3 11 0V4M2.5 8c0 3 11 3 11 0",
  lock: "M3 7h10v7H3zM5 7V5a3 3 0 0 1 6 0v2",
  next: "M6 3.5 10.5 8 6 12.5",
  nodes: "M2 2.5h12V7H2zM2 9h12v4.5H2zM4.5 4.75h.1M4.5 11.25h.1",
  ok: `${RING}M5.3 8.2l1.9 1.9 3.5-3.9`,
  overview: "M2.5 2.5h4v4h-4zM9.5 2.5h4v4h-4zM2.5 9.5h4v4h-4zM9.5 9.5h4v4h-4z",
  pause: "M5.5 3.5v9M10.5 3.5v9",
  play: "M4.5 3v10L13 8z",
  plus: "M8 3v10M3 8h10",
  refresh: "M13.5 8a5.5 5.5 0 1 1-1.8-4.1L13.5 5.5M13.5 2v3.5H10",
  search: "M7 2.5a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9zM10.5 10.5 14 14",
  split: "M1.5 8H6l4-4h4M6 8l4 4h4",
  trash: "M2.5 4h11M6 4V2h4v2M4 4l.5 10h7L12 4",
  user: "M8 2a3 3 0 1 0 0 6 3 3 0 0 0 0-6zM2.5 14c.5-4.7 10.5-4.7 11 0",
  warning: "M8 2 14.5 13.5h-13zM8 6.5v3M8 11.5v.1",
};

/** @typedef {keyof typeof PATHS} IconName */

/** An icon in the colour of the text. It is decoration: a word must stand beside it. */
export function icon(/** @type {IconName} */ name) {
  return html`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
    <path d=${PATHS[name]} />
  </svg>`;
}

const LOGO = new URL("../logo.svg", import.meta.url).href;

export function logo() {
  return html`<img src=${LOGO} alt="" width="28" height="28" />`;
}
