// Requests to the node that served the page. Whatever goes wrong is thrown as a Problem.
import { queryString } from "./route.js";
import { askForToken, token } from "./session.js";

/**
 * @typedef {object} Options
 * @property {Record<string, string | undefined>} [query] empty parameters are left out
 * @property {Record<string, string>} [headers]
 * @property {unknown} [json] the body, as JSON
 * @property {BodyInit} [body]
 * @property {number} [timeoutMillis] 30 s by default
 * @property {AbortSignal} [signal]
 */

export class Problem extends Error {
  /**
   * @param {string} type as in docs/reference/errors.md, or `no-answer`
   * @param {string} title
   * @param {string} detail
   * @param {Response} [response]
   */
  constructor(type, title, detail, response) {
    super(detail);
    this.type = type;
    this.title = title;
    /** 0 without an answer */
    this.status = response?.status ?? 0;
    this.headers = response?.headers ?? new Headers();
    /** The request may have been carried out. */
    this.unknown = false;
  }
}

/**
 * Sends a request, and returns its response if that is a 2xx.
 * @param {string} method
 * @param {string} path as `admin/cluster` or `kv/default`
 * @param {Options} [options]
 */
export async function request(method, path, options = {}) {
  const headers = new Headers(options.headers);
  const bearer = token();
  if (bearer) headers.set("Authorization", `Bearer ${bearer}`);
  if (options.json !== undefined) headers.set("Content-Type", "application/json");
  const timeout = AbortSignal.timeout(options.timeoutMillis ?? 30_000);
  const response = await fetch(`../${path}${queryString(options.query)}`, {
    method,
    headers,
    body: options.json === undefined ? options.body : JSON.stringify(options.json),
    cache: "no-store",
    signal: options.signal ? AbortSignal.any([options.signal, timeout]) : timeout,
  }).catch(() => {
    throw noAnswer(method);
  });
  if (response.ok) return response;
  const problem = await problemOf(method, response);
  if (problem.status === 401) askForToken(problem);
  throw problem;
}

/**
 * Sends a request, and returns the JSON of its response.
 * @param {string} method
 * @param {string} path
 * @param {Options} [options]
 * @returns {Promise<any>}
 */
export async function requestJson(method, path, options) {
  const response = await request(method, path, options);
  return response.json().catch(() => {
    throw noAnswer(method);
  });
}

/** Returns what was caught if it is a Problem. Anything else is a bug, and is thrown again. */
export function asProblem(/** @type {unknown} */ caught) {
  if (caught instanceof Problem) return caught;
  throw caught;
}

function noAnswer(/** @type {string} */ method) {
  const detail =
    "Check that the node runs, and any kv console or port-forward before it. A port-forward ends with its pod.";
  const problem = new Problem("no-answer", "The node doesn’t answer", detail);
  problem.unknown = isWrite(method);
  return problem;
}

async function problemOf(/** @type {string} */ method, /** @type {Response} */ response) {
  const body = await response.json().catch(() => undefined);
  const type = /^urn:kvorum:problem:(.+)/.exec(body?.type)?.[1];
  const title = body?.title ?? `The answer was HTTP ${response.status}`;
  const problem = new Problem(type ?? "other", title, body?.detail ?? "", response);
  // A proxy's own 5xx doesn't say whether the node got the request.
  const isUnclear = response.status === 504 || (!type && response.status >= 500);
  problem.unknown =
    isWrite(method) && (isUnclear || response.headers.get("Kvorum-Outcome") === "unknown");
  return problem;
}

function isWrite(/** @type {string} */ method) {
  return method !== "GET" && method !== "HEAD";
}
