// What the page has read: one page of the list, and the open key.
import { asProblem } from "../app/api.js";
import { live } from "../app/live.js";
import { redraw } from "../app/redraw.js";
import { session } from "../app/session.js";
import { may } from "./grants.js";
import { prefixOf } from "./place.js";
import { list, read } from "./store.js";

/** @typedef {import('./place.js').Place} Place */

const TYPING_MILLIS = 150;
const POLL_MILLIS = 2000;

/**
 * The outcome of the latest of several requests. The one before it stays until that is known.
 * @template T
 */
class Latest {
  /** @type {T | undefined} */
  value;
  /** @type {import('../app/api.js').Problem | undefined} */
  problem;
  /** The user waits for a request. */
  busy = false;
  /** @type {AbortController | undefined} */
  #running;

  load(/** @type {(signal: AbortSignal) => Promise<T>} */ ask) {
    this.#running?.abort();
    this.busy = true;
    redraw();
    return this.#run(ask);
  }

  /** Asks again without showing that, unless a request is on its way. */
  async poll(/** @type {(signal: AbortSignal) => Promise<T>} */ ask) {
    if (!this.#running) await this.#run(ask);
  }

  async #run(/** @type {(signal: AbortSignal) => Promise<T>} */ ask) {
    const { signal } = (this.#running = new AbortController());
    const outcome = await ask(signal).then(
      (value) => ({ value, problem: undefined }),
      (caught) => ({ value: undefined, problem: asProblem(caught) }),
    );
    if (signal.aborted) return;
    this.#running = undefined;
    Object.assign(this, outcome, { busy: false });
    redraw();
  }

  clear() {
    this.#running?.abort();
    this.#running = undefined;
    Object.assign(this, { value: undefined, problem: undefined, busy: false });
  }
}

/** @type {Latest<Awaited<ReturnType<typeof list>>>} */
export const listing = new Latest();

/** @type {Latest<Awaited<ReturnType<typeof read>>>} */
export const opened = new Latest();

/** @type {string[]} the cursors that led to the listed page */
export let cursors = [];

/** @type {Place | undefined} */
export let place;

setInterval(pollList, POLL_MILLIS);

/** Reads what differs from the place before. Without a place it forgets everything. */
export function moveTo(/** @type {Place | undefined} */ next) {
  const before = next?.keyspace === place?.keyspace ? place : undefined;
  place = next;
  const isSameFolder = before !== undefined && before.folder === next?.folder;
  if (!isSameFolder) listing.clear();
  if (!isSameFolder || before.search !== next?.search) {
    turnTo(history.state?.cursors ?? [], isSameFolder ? TYPING_MILLIS : 0);
  } else {
    rememberPage();
  }
  if (before === undefined || before.key !== next?.key) {
    opened.clear();
    readKey();
  }
}

export function turnTo(/** @type {string[]} */ pageCursors, delayMillis = 0) {
  cursors = pageCursors;
  if (!place) return;
  rememberPage();
  const { keyspace } = place;
  const prefix = prefixOf(place);
  // The node audits each refusal.
  if (!may("read", { keyspace, key: prefix })) return listing.clear();
  void listing.load(async (signal) => {
    await new Promise((resolve) => setTimeout(resolve, delayMillis));
    return list(keyspace, prefix, pageCursors.at(-1), signal);
  });
}

/** The entry of the browser's history keeps the page for a reload, and for Back. */
function rememberPage() {
  history.replaceState({ cursors }, "");
}

function pollList() {
  // The node audits each refusal, so the page doesn't repeat a refused request.
  const isRefused = session.refusal || listing.problem?.type === "forbidden";
  if (!place || document.hidden || live.paused || isRefused) return;
  const { keyspace } = place;
  const prefix = prefixOf(place);
  if (may("read", { keyspace, key: prefix })) {
    void listing.poll((signal) => list(keyspace, prefix, cursors.at(-1), signal));
  }
}

/** @param {'true'} [explain] */
export function readKey(explain) {
  const target = place;
  if (target?.key) void opened.load((signal) => read(target, { signal, explain }));
}

export function reload() {
  turnTo(cursors);
  readKey();
}
