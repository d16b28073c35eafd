// The settings that a keyspace gets when it is created, and that can change later.
import { ttlError } from "../keys/ttl.js";
import { html, nothing } from "../lit.js";
import { durationError, millisOf } from "../ui/duration.js";
import { field } from "../ui/field.js";

/**
 * As typed, and as kv takes them. Empty means none.
 * @typedef {{ ttl: string, history: string, quota: string }} Settings
 */

export const KEYSPACE_NAME = /^[a-z][a-z0-9-]{0,62}$/;
export const SHARDS_MAX = 256;

const UNITS = ["", "Ki", "Mi", "Gi", "Ti"];

/** What is wrong with a typed setting. Nodes take a time of zero for none. */
const ERRORS = {
  ttl: (/** @type {string} */ text) => (text === "0s" ? undefined : ttlError(text)),
  history: (/** @type {string} */ text) =>
    millisOf(text) === 0 ? undefined : durationError(text, "1m", "7d"),
  quota: (/** @type {string} */ text) =>
    Number.isSafeInteger(bytesOf(text || "none"))
      ? undefined
      : "A quota is a whole number with Ki, Mi, Gi or Ti, as 512Mi.",
};

/**
 * @param {import('../app/types.js').Keyspace} [keyspace] none for a new one
 * @returns {Settings}
 */
export function settingsOf(keyspace) {
  const time = (text = "0s") => (text === "0s" ? "" : text);
  const bytes = keyspace?.quotaBytes ?? 0;
  const power = UNITS.findLastIndex((_, each) => bytes % 1024 ** each === 0);
  return {
    ttl: time(keyspace?.defaultTtl),
    history: time(keyspace?.history),
    quota: bytes ? `${bytes / 1024 ** power}${UNITS[power]}` : "",
  };
}

export function settingsFields(/** @type {Settings} */ settings, /** @type {string} */ mode) {
  const setting = (
    /** @type {keyof Settings} */ name,
    /** @type {string} */ label,
    /** @type {string} */ hint,
  ) =>
    field({
      label,
      hint,
      error: ERRORS[name](settings[name]),
      placeholder: "None",
      value: settings[name],
      onInput: (value) => (settings[name] = value.trim()),
    });
  return html`${
    mode === "raft"
      ? html`<div class="pair">
          ${setting("ttl", "Default TTL", "For later writes without a TTL, as 30m or 7d.")}
          ${setting("history", "History", "How long watches can look back: 1m to 7d.")}
        </div>`
      : nothing
  }
  ${setting("quota", "Quota", "For all replicas together, as 512Mi or 10Gi. Above it puts are refused.")}`;
}

export function settingsError(/** @type {Settings} */ settings, /** @type {string} */ mode) {
  return namesFor(mode)
    .map((name) => ERRORS[name](settings[name]))
    .find(Boolean);
}

/**
 * Only what the user has changed is sent, so that another user's change of the rest stays.
 * @param {Settings} before
 * @param {Settings} now
 * @param {string} mode
 */
export function difference(before, now, mode) {
  const changed = namesFor(mode)
    .filter((name) => now[name] !== before[name])
    .map((name) => [name, now[name] || "none"]);
  const { ttl, history, quota } = Object.fromEntries(changed);
  return {
    json: { defaultTtl: ttl, history, quotaBytes: quota && bytesOf(quota) },
    options: changed.flatMap(([name, value]) => [`--${name}`, value]),
  };
}

/** @returns {(keyof Settings)[]} */
function namesFor(/** @type {string} */ mode) {
  return mode === "raft" ? ["ttl", "history", "quota"] : ["quota"];
}

function bytesOf(/** @type {string} */ size) {
  const [, number, unit = ""] = /^(\d+)([KMGT]i)?$/.exec(size) ?? [];
  return size === "none" ? 0 : Number(number) * 1024 ** UNITS.indexOf(unit);
}
