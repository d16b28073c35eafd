// Checks durations as nodes read them, so that a mistake is shown at its field.

/** @type {Record<string, number>} */
const MILLIS = { ns: 1e-6, us: 1e-3, ms: 1, s: 1e3, m: 60e3, h: 3600e3, d: 86_400e3 };
const PART = /(\d+(?:\.\d+)?)(ns|us|ms|s|m|h|d)/g;

/** NaN unless the text is a duration such as 30s or 1h30m. */
export function millisOf(/** @type {string} */ text) {
  if (!text || text.replace(PART, "")) return NaN;
  return [...text.matchAll(PART)].reduce(
    (sum, [, number, unit]) => sum + Number(number) * MILLIS[unit],
    0,
  );
}

/**
 * What is wrong with a typed duration. An empty text and "none" are right.
 * @param {string} text
 * @param {string} min
 * @param {string} max
 */
export function durationError(text, min, max) {
  if (text === "" || text === "none") return undefined;
  const millis = millisOf(text);
  if (Number.isNaN(millis)) return "Write a number with its unit, as 90s, 15m or 7d, or none.";
  return millis < millisOf(min) || millis > millisOf(max)
    ? `Choose a time from ${min} to ${max}.`
    : undefined;
}
