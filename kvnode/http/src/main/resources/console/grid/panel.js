// The side panel of the selected shard. The grid stays in use beside it.
import { operationView } from "../activity/operations.js";
import { past } from "../app/history.js";
import { keyspaceName, nodeName, shardName } from "../app/names.js";
import { afterRedraw } from "../app/redraw.js";
import { href, replace } from "../app/route.js";
import { html, nothing } from "../lit.js";
import { button } from "../ui/button.js";
import { clipped, facts } from "../ui/content.js";
import { ago, bytes, capital, clock, count, number, readable } from "../ui/format.js";
import { empty } from "../ui/states.js";
import { shardActions } from "./actions.js";
import { MARKS, healthBadge, markIcon } from "./marks.js";
import { selecting, selection } from "./selection.js";

/**
 * @typedef {import('../app/types.js').Overview} Overview
 * @typedef {import('../app/types.js').Shard} Shard
 */

/** @type {Element | null} */
let opener = null;
/** @type {string | undefined} */
let shown;

/** A link moves the focus into the panel. The grid keeps it, for its arrow keys. */
export function followSelection() {
  const { shard } = selection();
  if (shard && shard !== shown) {
    opener = document.activeElement;
    if (opener?.getAttribute("role") !== "listbox") {
      afterRedraw(() => document.getElementById("panel")?.focus());
    }
  }
  shown = shard;
}

addEventListener("keydown", (event) => {
  if (event.key === "Escape" && selection().shard && !document.querySelector("dialog")) close();
});

function close() {
  replace(selecting({ shard: undefined }));
  const target = opener?.isConnected ? opener : document.querySelector("[role=listbox]");
  /** @type {HTMLElement | null} */ (target)?.focus();
}

export function panelView(/** @type {Overview} */ overview) {
  const id = selection().shard;
  if (!id) return nothing;
  const shard = overview.shards.find((each) => each.id === id);
  const gone = () =>
    empty({
      icon: "search",
      title: "No such shard",
      text: "It may have been merged into another.",
    });
  return html`<section id="panel" class="card panel" aria-labelledby="panel-title" tabindex="-1">
    <header>
      <h2 id="panel-title" class="clip">${capital(shardName(id))}</h2>
      ${shard ? healthBadge(shard) : nothing}
      ${button({ label: "Close", icon: "close", kind: "icon", onClick: close })}
    </header>
    ${shard ? details(shard, overview) : gone()}
  </section>`;
}

function details(/** @type {Shard} */ shard, /** @type {Overview} */ overview) {
  const operation = overview.operations.running.find(({ id }) => id === shard.operation);
  const events = past.events
    .filter((event) => event.shard === shard.id)
    .slice(-6)
    .reverse();
  return html`
    <div>${summary(shard)}</div>
    <div>
      <h3>Replicas</h3>
      <ul class="members">
        ${shard.replicas.map(member)}
      </ul>
      <div class="row">${shardActions(shard, overview)}</div>
    </div>
    ${
      operation
        ? html`<div>
            <h3>Operation</h3>
            ${operationView(operation)}
          </div>`
        : nothing
    }
    <div>
      <h3>Events <a href=${href(["activity"], { shard: shard.id })}>Show all</a></h3>
      ${events.length ? nothing : html`<p class="muted">The nodes remember none for this shard.</p>`}
      <ul class="recent">
        ${events.map((event) => html`<li><small>${clock(event.atMillis)}</small><span>${readable(event.text)}</span></li>`)}
      </ul>
    </div>
  `;
}

function summary(/** @type {Shard} */ shard) {
  const { keyspace, hashFrom, hashTo, spareVoters, sweepAgeMillis } = shard;
  const hex = (/** @type {number} */ hash) => hash.toString(16).padStart(8, "0");
  const share = number(((hashTo - hashFrom) / 2 ** 32) * 100);
  const sweep = sweepAgeMillis === undefined ? "Not known" : ago(sweepAgeMillis);
  return facts([
    keyspace
      ? ["Keyspace", clipped(keyspaceName(keyspace))]
      : ["Holds", "The map of all other shards"],
    [
      "Hashes",
      keyspace
        ? html`<code>${hex(hashFrom)}–${hex(hashTo - 1)}</code>
            <span class="muted">${share} %</span>`
        : undefined,
    ],
    ["Size", shard.bytes === undefined ? undefined : bytes(shard.bytes)],
    [
      "Majority",
      spareVoters < 0
        ? `Lacks ${count(-spareVoters, "replica")}`
        : `${count(spareVoters, "replica")} to spare`,
    ],
    ["Term", shard.term],
    ["Last sweep", shard.mode === "leaderless" ? sweep : undefined],
    ["Phase", shard.phase === "active" ? undefined : capital(shard.phase)],
  ]);
}

function member(/** @type {import('../app/types.js').Replica} */ replica) {
  const { node, role, state, lag } = replica;
  const words = [
    MARKS[state].word,
    state !== role && role !== "follower" && role !== "replica" && role,
    lag && `${count(lag, "entry", "entries")} behind`,
  ];
  return html`<li>
    ${markIcon(state)}
    <div>${clipped(nodeName(node))}<small>${words.filter(Boolean).join(" · ")}</small></div>
    <span class="muted">${replica.bytes === undefined ? "" : bytes(replica.bytes)}</span>
  </li>`;
}
