import { durationError, millisOf } from "../ui/duration.js";
import { duration } from "../ui/format.js";

const TTL_MIN = "1s";
const TTL_MAX = "3650d";

export function ttlError(/** @type {string} */ text) {
  return durationError(text, TTL_MIN, TTL_MAX);
}

/** "28 min". Only the node knows whether the key is gone: somebody may have renewed it. */
export function timeLeft(/** @type {number} */ expiresAtMillis) {
  const seconds = Math.ceil((expiresAtMillis - Date.now()) / 1000);
  return seconds > 0 ? duration(seconds * 1000) : "ran out";
}

/** The `ttl` with which a write leaves the key's life as it is. */
export function ttlUntil(/** @type {number} */ expiresAtMillis) {
  const left = expiresAtMillis - Date.now();
  return `${Math.min(millisOf(TTL_MAX), Math.max(millisOf(TTL_MIN), left))}ms`;
}
