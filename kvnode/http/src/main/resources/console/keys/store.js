// The requests for keys. Keys travel as key64: browsers and proxies rewrite "." and ".." in paths.
import { Problem, asProblem, request, requestJson } from "../app/api.js";
import { base64url, decode, memberOf } from "./bytes.js";

/**
 * @typedef {import('./bytes.js').Key} Key
 * @typedef {{ keyspace: string, key: Key }} Target
 * @typedef {{ key: Key, isFolder: boolean, bytes?: number, expiresAtMillis?: number }} Row
 * @typedef {object} Stored
 * @property {Uint8Array<ArrayBuffer>} value
 * @property {string | undefined} text the value, if it is UTF-8
 * @property {string} etag with its quotes
 * @property {number | undefined} expiresAtMillis by the browser's clock
 * @property {number} readAtMillis
 */

/** In a leaderless keyspace each large folder takes a request to every shard. */
const PAGE_ROWS = 50;
/** A count or a deletion of many keys answers after this time with a cursor, and can be stopped. */
const PART_TIMEOUT = "3s";

/**
 * @param {string} keyspace
 * @param {Key} prefix
 * @param {string | undefined} cursor
 * @param {AbortSignal} signal
 * @returns {Promise<{ rows: Row[], cursor?: string }>}
 */
export async function list(keyspace, prefix, cursor, signal) {
  const form = { delimiter: "/", values: "false", format: "json", limit: `${PAGE_ROWS}` };
  const query = { prefix64: base64url(prefix), cursor, ...form };
  const askedAtMillis = Date.now();
  const page = await requestJson("GET", `kv/${keyspace}`, { query, signal });
  const rows = page.rows.map((/** @type {Record<string, any>} */ row) => ({
    key: memberOf(row, "key") || memberOf(row, "folder"),
    isFolder: row.bytes === undefined,
    bytes: row.bytes,
    expiresAtMillis: deadline(askedAtMillis, row.ttlMs),
  }));
  return { rows, cursor: page.cursor };
}

/**
 * @param {Target} target its key is the prefix
 * @param {string | undefined} cursor
 * @param {AbortSignal} signal
 * @returns {Promise<{ keys: number, bytes: number, cursor?: string }>}
 */
export async function countPart({ keyspace, key }, cursor, signal) {
  const form = { count: "true", format: "json", timeout: PART_TIMEOUT };
  const query = { prefix64: base64url(key), cursor, ...form };
  const page = await requestJson("GET", `kv/${keyspace}`, { query, signal });
  return { keys: page.rows[0].count, bytes: page.rows[0].bytes, cursor: page.cursor };
}

/**
 * @param {Target} target its key is the prefix
 * @param {string | undefined} cursor
 * @returns {Promise<{ deleted: number, cursor?: string }>}
 */
export function deletePart({ keyspace, key }, cursor) {
  const query = { prefix64: base64url(key), cursor, timeout: PART_TIMEOUT };
  return requestJson("DELETE", `kv/${keyspace}`, { query });
}

/**
 * @param {Target} target
 * @param {{ signal?: AbortSignal, explain?: string }} [options]
 * @returns {Promise<{ stored?: Stored, timing: string | null }>} without `stored` there is no such key
 */
export async function read(target, { signal, explain } = {}) {
  const askedAtMillis = Date.now();
  try {
    const response = await send("GET", target, { query: { explain }, signal });
    const value = new Uint8Array(await response.arrayBuffer().catch(cutOff));
    const stored = {
      value,
      text: decode(value),
      // A proxy that compresses makes the tag weak, and If-Match takes no weak tag.
      etag: response.headers.get("ETag")?.replace(/^W\//, "") ?? "",
      expiresAtMillis: deadline(askedAtMillis, response.headers.get("Kvorum-Ttl-Ms")),
      readAtMillis: Date.now(),
    };
    return { stored, timing: response.headers.get("Server-Timing") };
  } catch (caught) {
    const problem = asProblem(caught);
    if (problem.type !== "key-not-found") throw problem;
    return { timing: problem.headers.get("Server-Timing") };
  }
}

/**
 * @param {string} method
 * @param {Target} target
 * @param {import('../app/api.js').Options} options
 */
export function send(method, { keyspace, key }, options) {
  const query = { key64: base64url(key), ...options.query };
  return request(method, `kv/${keyspace}`, { ...options, query });
}

/**
 * Counts from when the request was sent. A later write with the time that is left also needs a
 * while to reach the node, and the two delays cancel out.
 * @param {number} askedAtMillis
 * @param {string | number | null | undefined} ttlMillis
 */
function deadline(askedAtMillis, ttlMillis) {
  return ttlMillis == null ? undefined : askedAtMillis + Number(ttlMillis);
}

/** @returns {never} */
function cutOff() {
  throw new Problem("no-answer", "The value was cut off", "The connection broke in the middle.");
}
