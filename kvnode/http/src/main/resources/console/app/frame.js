// What all pages share: the side bar, the top bar, and the place of dialogs and toasts.
import { html, keyed, nothing, render } from "../lit.js";
import { button } from "../ui/button.js";
import { clipped, toneOf } from "../ui/content.js";
import { closeDialog, dialogView } from "../ui/dialog.js";
import { clock } from "../ui/format.js";
import { icon, logo } from "../ui/icons.js";
import { empty, notice } from "../ui/states.js";
import { toastsView } from "../ui/toast.js";
import { isStale, live, startPolling, togglePause } from "./live.js";
import { otherConsoles } from "./other-consoles.js";
import { afterRedraw, drawWith, redraw } from "./redraw.js";
import { currentRoute, href } from "./route.js";
import { hasSecret, session, signOut, takeSecret, token } from "./session.js";
import { signInView } from "./sign-in.js";

/**
 * @typedef {import('./route.js').Route} Route
 * @typedef {object} Page
 * @property {string} path the first part of its address
 * @property {string} title
 * @property {import('../ui/icons.js').IconName} icon
 * @property {(route: Route) => unknown} view runs at each redraw, and sends no request
 * @property {(route: Route) => void} [enter] runs at each new address of the page
 * @property {() => void} [leave] runs when another page is opened
 */

/** @param {Page[]} pages in the order of the side bar; the first is the home page */
export function start(pages) {
  /** @type {Page | undefined} */
  let page;
  const navigate = () => {
    takeSecret();
    const route = currentRoute();
    const next = route.page ? pages.find((each) => each.path === route.page) : pages[0];
    if (page && next !== page) {
      page.leave?.();
      closeDialog();
      afterRedraw(focusMain);
    }
    page = next;
    document.title = `${page?.title ?? "No such page"} · Kvorum`;
    page?.enter?.(route);
    redraw();
  };
  document.getElementById("loading")?.remove();
  drawWith(() =>
    render(session.refusal ? signInView(session.refusal) : frame(pages, page), document.body),
  );
  addEventListener("hashchange", navigate);
  navigate();
  startPolling();
}

function focusMain() {
  document.querySelector("main")?.focus({ preventScroll: true });
  scrollTo(0, 0);
}

function frame(/** @type {Page[]} */ pages, /** @type {Page | undefined} */ page) {
  const missing = () =>
    empty({ icon: "search", title: "No such page", text: "Choose one from the menu." });
  return html`
    <div class="frame ${isStale() ? "stale" : ""}">
      <header class="side">
        <button class="skip button" @click=${focusMain}>Skip to content</button>
        <a class="brand" href="#/">${logo()}Kvorum</a>
        <nav aria-label="Pages">
          ${pages.map(
            (each) => html`
              <a href=${href([each.path])} aria-current=${each === page ? "page" : nothing}>
                ${icon(each.icon)}${each.title}${each === pages[0] ? troubleMark() : nothing}
              </a>
            `,
          )}
        </nav>
        ${user()}
      </header>
      <main tabindex="-1">
        <div class="top">
          ${clusterName()}
          <h1>${page?.title ?? "Kvorum"}</h1>
          ${freshness()}
        </div>
        ${whyStale()}
        ${keyed(page, html`<div class="page">${page ? page.view(currentRoute()) : missing()}</div>`)}
      </main>
    </div>
    ${dialogView()} ${toastsView()}
  `;
}

function freshness() {
  if (!live.overview) return nothing;
  const since = clock(live.answeredAtMillis);
  const [state, text] = live.paused
    ? ["paused", `Paused at ${since}`]
    : isStale()
      ? ["lost", `No answer since ${since}. This is old data.`]
      : ["live", "Live"];
  return html`
    <span class="freshness ${state}" role="status" title=${live.problem?.title ?? nothing}>
      ${state === "lost" ? icon("warning") : html`<i></i>`}${text}
    </span>
    ${button({
      label: live.paused ? "Resume" : "Pause",
      icon: live.paused ? "play" : "pause",
      small: true,
      onClick: togglePause,
    })}
  `;
}

function whyStale() {
  const { overview, problem, paused } = live;
  if (!overview || !problem || paused || !isStale()) return nothing;
  const text = html`${problem.message}${otherConsoles(overview)}`;
  return html`<div class="why-stale">${notice("warning", problem.title, text)}</div>`;
}

function user() {
  const { me } = session;
  const isSignedIn = token() && !hasSecret();
  if (!me && !isSignedIn) return nothing;
  const isOpen = me && me.access !== "enforced";
  return html`
    <div class="user">
      ${icon("user")}
      <div>
        ${clipped(isOpen ? "Open access" : (me?.name ?? "Signed in"))}
        <small>${isOpen ? "No sign-in is needed" : `Admin level: ${me?.admin ?? "none"}`}</small>
      </div>
      ${isSignedIn ? button({ label: "Sign out", icon: "exit", kind: "icon", onClick: signOut }) : nothing}
    </div>
  `;
}

function clusterName() {
  const { overview } = live;
  if (!overview) return nothing;
  return html`<span class="cluster" title="Cluster ${overview.cluster.id}">
    ${clipped(overview.cluster.name)}${icon("next")}
  </span>`;
}

/** Shows on each page that the overview has something to say. */
function troubleMark() {
  const health = live.overview?.health;
  if (!health || health.severity === "ok" || isStale()) return nothing;
  const tone = toneOf(health.severity);
  return html`<span
    class="trouble toned ${tone}"
    role="img"
    aria-label=${health.severity}
    title=${health.text}
    >${icon(tone)}</span
  >`;
}
