// What stands in the place of data: empty, loading, forbidden and failed.
import { live, retry } from "../app/live.js";
import { html, nothing } from "../lit.js";
import { button } from "./button.js";
import { sentence } from "./format.js";
import { icon } from "./icons.js";

/** @typedef {import('../app/api.js').Problem} Problem */

/** @param {{ icon: import('./icons.js').IconName, title: string, text?: unknown, action?: unknown }} options */
export function empty({ icon: name, title, text, action }) {
  return html`<div class="state">
    <span class="emblem">${icon(name)}</span><strong>${title}</strong>
    ${text ? html`<p>${text}</p>` : nothing} ${action}
  </div>`;
}

export function loading() {
  return html`<div class="skeleton" role="status">
    <span class="unseen">Loading</span><i></i><i></i><i></i><i></i>
  </div>`;
}

/** The forbidden state for a 403, and the failed state for any other problem. */
export function failed(/** @type {Problem} */ problem, /** @type {() => unknown} */ onRetry) {
  const isForbidden = problem.type === "forbidden";
  return html`<div class=${isForbidden ? "forbidden" : "failed"} role="alert">
    ${empty({
      icon: isForbidden ? "lock" : "danger",
      title: isForbidden ? "You may not see this" : problem.title,
      text: sentence(problem.message),
      action: button({ label: "Try again", icon: "refresh", onClick: onRetry }),
    })}
  </div>`;
}

/** Shows the view once there is an overview, and until then why there is none. */
export function withOverview(
  /** @type {(overview: import('../app/types.js').Overview) => unknown} */ view,
) {
  if (live.overview) return view(live.overview);
  return html`<div class="card">${live.problem ? failed(live.problem, retry) : loading()}</div>`;
}

/**
 * @param {import('./toast.js').Tone} tone
 * @param {string} title
 * @param {unknown} [text]
 */
export function notice(tone, title, text) {
  return html`<div class="notice ${tone}" role=${tone === "danger" ? "alert" : "status"}>
    ${icon(tone)}
    <div><strong>${title}</strong>${text ? html`<div>${text}</div>` : nothing}</div>
  </div>`;
}

/** Why a change failed. An unknown outcome is called unknown. */
export function problemNotice(/** @type {Problem} */ problem) {
  const detail = sentence(problem.message);
  // The titles of these statuses speak of bodies, parameters and conditions, which no user has typed.
  const title = [400, 412].includes(problem.status) ? "The node has refused this" : problem.title;
  return problem.unknown
    ? notice("warning", "The outcome is unknown", `The change may have been made. ${detail}`)
    : notice("danger", title, detail);
}
