// Polls /admin/overview each second while the page is visible.
import { asProblem, requestJson } from "./api.js";
import { collect } from "./history.js";
import { redraw } from "./redraw.js";
import { session } from "./session.js";

const POLL_MILLIS = 1000;
const STALE_MILLIS = 5000;
/** An administrator may change the user's rights while the page is open. */
const RIGHTS_MILLIS = 3000;
const TIMEOUT_MILLIS = 10_000;

export const live = {
  /** @type {import('./types.js').Overview | undefined} the last answer */
  overview: undefined,
  /** @type {import('./api.js').Problem | undefined} why the last poll failed */
  problem: undefined,
  /** When the last answer came, by the browser's clock. */
  answeredAtMillis: 0,
  paused: false,
};

let polling = false;
let rightsReadAtMillis = 0;

export function startPolling() {
  const tick = () => {
    if (document.hidden) return;
    // A slow answer redraws nothing, and the page must turn grey meanwhile.
    if (isStale()) redraw();
    if (!live.paused) void refresh();
  };
  setInterval(tick, POLL_MILLIS);
  document.addEventListener("visibilitychange", tick);
  void refresh();
}

/** Asks now, as after a change. */
export async function refresh() {
  // The node audits each refusal, so the page doesn't repeat a refused request.
  if (polling || session.refusal || isForbidden()) return;
  polling = true;
  try {
    if (!session.me || Date.now() - rightsReadAtMillis > RIGHTS_MILLIS) {
      session.me = await requestJson("GET", "admin/me", { timeoutMillis: TIMEOUT_MILLIS });
      rightsReadAtMillis = Date.now();
    }
    const query = { since: live.overview?.cursor };
    const overview = await requestJson("GET", "admin/overview", {
      query,
      timeoutMillis: TIMEOUT_MILLIS,
    });
    live.overview = overview;
    live.answeredAtMillis = Date.now();
    live.problem = undefined;
    collect(overview, live.answeredAtMillis);
  } catch (caught) {
    live.problem = asProblem(caught);
    if (isForbidden()) live.overview = session.me = undefined;
  } finally {
    polling = false;
    redraw();
  }
}

/** Asks again after a failure or a refusal. */
export function retry() {
  live.problem = undefined;
  redraw();
  void refresh();
}

export function togglePause() {
  live.paused = !live.paused;
  redraw();
  if (!live.paused) void refresh();
}

export function isStale() {
  return live.overview !== undefined && Date.now() - live.answeredAtMillis > STALE_MILLIS;
}

function isForbidden() {
  return live.problem?.type === "forbidden";
}
