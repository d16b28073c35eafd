// Numbers, sizes and times as people read them.

const WHOLE = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const SHORT = new Intl.NumberFormat("en", { maximumSignificantDigits: 2 });
const CLOCK = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" });
const DATE = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", timeStyle: "medium" });
/** @type {Record<string, string>} */
const ESCAPES = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/** "10,160", and "0.25" below ten. */
export function number(/** @type {number} */ value) {
  return (value < 10 ? SHORT : WHOLE).format(value);
}

/** "1 shard", "2 shards". */
export function count(/** @type {number} */ value, /** @type {string} */ one, many = `${one}s`) {
  return `${WHOLE.format(value)} ${value === 1 ? one : many}`;
}

/** "3.1 KiB". */
export function bytes(/** @type {number} */ value) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return `${number(value / 1024 ** power)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

/** "0.4 ms", "3.6 s", "12 min", "3 h", "7 d". */
export function duration(/** @type {number} */ millis) {
  if (millis < 1000) return `${number(millis)} ms`;
  if (millis < 90_000) return `${number(millis / 1000)} s`;
  if (millis < 90 * 60_000) return `${Math.round(millis / 60_000)} min`;
  if (millis < 48 * 3_600_000) return `${Math.round(millis / 3_600_000)} h`;
  return `${WHOLE.format(millis / 86_400_000)} d`;
}

/** "3 h ago", for an age. */
export function ago(/** @type {number} */ millis) {
  return millis < 2000 ? "just now" : `${duration(Math.round(millis / 1000) * 1000)} ago`;
}

/** "14:03:27", in the browser's time zone. */
export function clock(/** @type {number} */ epochMillis) {
  return CLOCK.format(epochMillis);
}

/** "29 Dec 2026, 14:03:27". */
export function dateTime(/** @type {number} */ epochMillis) {
  return DATE.format(epochMillis);
}

export function capital(/** @type {string} */ text) {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Gives a node's message a capital and a full stop. */
export function sentence(/** @type {string} */ text) {
  return capital(text) + (/[^.?!]$/.test(text) ? "." : "");
}

/** Makes control characters visible, and those that turn the direction of the text. */
export function printable(/** @type {string} */ text) {
  return text.replace(/[\p{Cc}\p{Cs}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu, (character) => {
    const hex = character.charCodeAt(0).toString(16).padStart(2, "0");
    return ESCAPES[character] ?? (hex.length > 2 ? `\\u${hex.padStart(4, "0")}` : `\\x${hex}`);
  });
}

/** A text with names that others chose: printable, and without words that fill the screen. */
export function readable(/** @type {string} */ text) {
  return printable(text).replace(/(\S{64})\S{2,}/gu, "$1…");
}
