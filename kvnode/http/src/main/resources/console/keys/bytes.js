// A key is any bytes. The page holds it as a string with one character for each byte, which
// compares and slices as the key does.
import { printable } from "../ui/format.js";

/** @typedef {string} Key */

const UTF8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const CHARACTER = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[^]/g;

export function encode(/** @type {string} */ text) {
  return new TextEncoder().encode(text);
}

/** Why text can't be stored as it is: `encode` replaces half a surrogate pair by U+FFFD. */
export function encodingError(/** @type {string} */ text) {
  return /\p{Surrogate}/u.test(text)
    ? "The text has half a surrogate pair, as of an emoji that was cut in two."
    : undefined;
}

/** Undefined unless the bytes are UTF-8. */
export function decode(/** @type {Uint8Array} */ bytes) {
  try {
    return UTF8.decode(bytes);
  } catch {
    return undefined;
  }
}

/** @returns {Key} */
export function keyOf(/** @type {string} */ text) {
  return Array.from(encode(text), (byte) => String.fromCharCode(byte)).join("");
}

export function textOf(/** @type {Key} */ key) {
  return decode(Uint8Array.from(key, (byte) => byte.charCodeAt(0)));
}

/** The key's text, if a person can read it and type it again. */
export function plainTextOf(/** @type {Key} */ key) {
  const text = textOf(key);
  return text !== undefined && printable(text) === text ? text : undefined;
}

/** The key for people to read, with a byte that is no UTF-8 as `\xff`. */
export function shown(/** @type {Key} */ key) {
  const escaped = (/** @type {Key} */ bytes) =>
    bytes.replace(/[^]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16)}`);
  return printable(textOf(key) ?? key.replace(CHARACTER, (one) => textOf(one) ?? escaped(one)));
}

export function base64url(/** @type {Key} */ key) {
  return btoa(key).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** A member as the API has it: text under its name, or other bytes under the name with "64". */
export function member(/** @type {string} */ name, /** @type {Key} */ key) {
  const text = textOf(key);
  return text === undefined ? { [`${name}64`]: base64url(key) } : { [name]: text };
}

/** Reads such a member. It is empty if it is missing, or was mistyped in an address. */
export function memberOf(/** @type {Record<string, any>} */ object, /** @type {string} */ name) {
  if (object[name]) return keyOf(object[name]);
  try {
    return atob((object[`${name}64`] ?? "").replaceAll("-", "+").replaceAll("_", "/"));
  } catch {
    return "";
  }
}
