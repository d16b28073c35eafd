// One sentence on health, and each warning with its next step.
import { isStale } from "../app/live.js";
import { nodeName } from "../app/names.js";
import { redraw } from "../app/redraw.js";
import { selecting } from "../grid/selection.js";
import { html, nothing, repeat } from "../lit.js";
import { button } from "../ui/button.js";
import { commandLine } from "../ui/command.js";
import { toneOf } from "../ui/content.js";
import { bytes, count, readable } from "../ui/format.js";
import { icon } from "../ui/icons.js";

/** @typedef {import('../app/types.js').Warning} Warning */

/** More would push the grid off the screen. */
const FOLDED_MAX = 3;
const SHARD_LINKS_MAX = 6;

let isUnfolded = false;

export function healthCard(/** @type {import('../app/types.js').Overview} */ overview) {
  const { health, warnings } = overview;
  // The sentence is that of the worst warning.
  const worst = health.severity === "ok" ? undefined : warnings[0];
  const others = warnings.filter((warning) => warning !== worst);
  const tone = toneOf(health.severity);
  const isFirstWithCommand = (/** @type {Warning} */ warning) =>
    warning === warnings.find(({ command }) => command && command === warning.command);
  const fold = () => {
    isUnfolded = !isUnfolded;
    redraw();
  };
  return html`<section class="card health" aria-label="Health">
    <div class="finding headline ${tone}">
      <span class="emblem">${icon(isStale() ? "clock" : tone)}</span>
      <div>
        <h2 aria-live="polite">${isStale() ? "Last known: " : ""}${readable(health.text)}</h2>
        <p class="muted">${worst ? nextStep(worst) : inventory(overview)}</p>
      </div>
      ${worst?.command ? commandLine(worst.command) : nothing}
    </div>
    ${repeat(
      isUnfolded ? others : others.slice(0, FOLDED_MAX),
      (warning) => `${warning.name} ${warning.nodes} ${warning.shards}`,
      (warning) =>
        html`<div class="finding ${toneOf(warning.severity)}">
          <span class="toned" role="img" aria-label=${warning.severity} title=${warning.name}
            >${icon(toneOf(warning.severity))}</span
          >
          <p>
            <strong>${readable(warning.text)}</strong>
            <span class="muted">${nextStep(warning)}</span>
          </p>
          ${isFirstWithCommand(warning) ? commandLine(warning.command ?? "") : nothing}
        </div>`,
    )}
    ${
      others.length > FOLDED_MAX
        ? html`<footer>
            ${button({
              label: isUnfolded
                ? "Show fewer"
                : `Show ${count(others.length - FOLDED_MAX, "more warning")}`,
              kind: "quiet",
              small: true,
              onClick: fold,
            })}
          </footer>`
        : nothing
    }
  </section>`;
}

function nextStep(/** @type {Warning} */ { next, shards }) {
  if (!shards.length) return readable(next);
  const more = shards.length - SHARD_LINKS_MAX;
  return html`<span class="before-chips">${readable(next)}</span>
    <span class="chips">
      ${shards.length === 1 ? "Shard" : "Shards"}
      ${shards
        .toSorted((a, b) => Number(a) - Number(b))
        .slice(0, SHARD_LINKS_MAX)
        .map(
          (shard) =>
            html`<a href=${selecting({ shard, keyspace: undefined })} aria-label="Shard ${shard}"
              >${shard}</a
            >`,
        )}
      ${more > 0 ? `and ${more} more` : nothing}
    </span>`;
}

function inventory(/** @type {import('../app/types.js').Overview} */ overview) {
  const { keyspaces, nodes, answeredBy } = overview;
  const versions = new Set(nodes.flatMap((node) => node.version ?? []));
  const stored = keyspaces.reduce((sum, keyspace) => sum + (keyspace.bytes ?? 0), 0);
  return [
    count(
      keyspaces.filter(({ phase }) => phase !== "dropped" && phase !== "standby").length,
      "keyspace",
    ),
    `${bytes(stored)} in all replicas`,
    `version ${[...versions].join(" and ")}`,
    `seen from ${nodeName(answeredBy)}`,
  ].join(" · ");
}
