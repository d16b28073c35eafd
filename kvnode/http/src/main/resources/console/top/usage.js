// Polls /admin/top while its page is open and visible.
import { asProblem, requestJson } from "../app/api.js";
import { live } from "../app/live.js";
import { redraw } from "../app/redraw.js";
import { session } from "../app/session.js";

/**
 * @typedef {{ requests: number, bytes: number, refusals: number }} Counts
 * @typedef {object} Row
 * @property {string} name
 * @property {Counts} counts
 * @property {Record<string, number>} holds
 * @property {Record<string, number>} refusalsByLimit
 * @typedef {{ keyspace: string, key?: string, key64?: string, counts: Counts }} KeyRow
 * @typedef {object} Top
 * @property {number} seconds
 * @property {Row[]} users
 * @property {Row[]} keyspaces
 * @property {KeyRow[]} keys
 * @property {string[]} missingNodes their ordinals
 */

const POLL_MILLIS = 2000;

export const usage = {
  sort: "Requests",
  /** @type {Top | undefined} */
  top: undefined,
  /** @type {import('../app/api.js').Problem | undefined} why the last poll failed */
  problem: undefined,
};

let timer = 0;
let openRequests = 0;

export function startPolling() {
  stopPolling();
  timer = setInterval(() => {
    const isRefused = session.refusal || usage.problem?.type === "forbidden";
    if (!document.hidden && !live.paused && !isRefused && !openRequests) void refresh();
  }, POLL_MILLIS);
  void refresh();
}

export function stopPolling() {
  clearInterval(timer);
  usage.top = usage.problem = undefined;
}

export function sortBy(/** @type {string} */ sort) {
  usage.sort = sort;
  void refresh();
}

export async function refresh() {
  const { sort } = usage;
  openRequests++;
  try {
    const query = { sort: sort.toLowerCase() };
    const top = await requestJson("GET", "admin/top", { query, timeoutMillis: 10_000 });
    if (sort === usage.sort) usage.top = top;
    usage.problem = undefined;
  } catch (caught) {
    usage.problem = asProblem(caught);
  } finally {
    openRequests--;
    redraw();
  }
}
