// What the user may do with keys. A user without an admin level can't ask, and the node decides.
import { session } from "../app/session.js";
import { keyOf } from "./bytes.js";

/** Whether one grant covers this key, or all keys with this prefix. */
export function may(
  /** @type {'read' | 'write'} */ right,
  /** @type {import('./store.js').Target} */ { keyspace, key },
) {
  const covers = (/** @type {{ keyspace: string, prefix: string }} */ grant) =>
    grant.keyspace === keyspace && key.startsWith(grant.prefix);
  return !session.me || granted(right, keyspace).some(covers);
}

/** The prefixes of all keyspaces. A grant for any keyspace is listed under the given one. */
export function granted(/** @type {'read' | 'write'} */ right, /** @type {string} */ keyspace) {
  return (session.me?.grants ?? [])
    .filter((grant) => grant.may.includes(right))
    .map((grant) => ({
      keyspace: grant.keyspace === "*" ? keyspace : grant.keyspace,
      prefix: keyOf(grant.prefix ?? ""),
    }));
}

/** Why the user may not write this key, for a button's `disabled`. */
export function lacksWrite(/** @type {import('./store.js').Target} */ target) {
  return may("write", target) ? undefined : "None of your grants allows writing this key.";
}

/** Why the user may not delete all keys with this prefix. One grant must have both rights. */
export function lacksRangeDelete(/** @type {import('./store.js').Target} */ { keyspace, key }) {
  const allows = (/** @type {import('../app/session.js').Grant} */ grant) =>
    [keyspace, "*"].includes(grant.keyspace) &&
    key.startsWith(keyOf(grant.prefix ?? "")) &&
    ["read", "write"].every((right) => grant.may.includes(right));
  return !session.me || session.me.grants.some(allows)
    ? undefined
    : "None of your grants allows both reading and writing all these keys.";
}

/** Why the user may not write any key of the keyspace. */
export function lacksAnyWrite(/** @type {string} */ keyspace) {
  return !session.me || granted("write", keyspace).some((grant) => grant.keyspace === keyspace)
    ? undefined
    : `None of your grants allows writing in ${keyspace}.`;
}
