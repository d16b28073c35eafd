// Nodes × shards as a picture. For keyboards and screen readers it is a list box of shards.
import { keyspaceName } from "../app/names.js";
import { afterRedraw } from "../app/redraw.js";
import { replace } from "../app/route.js";
import { css, html, nothing, repeat, svg } from "../lit.js";
import { nodeState } from "../nodes/state.js";
import { clipped } from "../ui/content.js";
import { count } from "../ui/format.js";
import { columnView } from "./column.js";
import { HEAD_HEIGHT, ROW_HEIGHT, groupsOf, rowsOf, serving } from "./layout.js";
import { selecting, selection } from "./selection.js";
import { INSET, availableWidth, follow } from "./viewport.js";

/**
 * @typedef {import('../app/types.js').Shard} Shard
 * @typedef {import('../app/types.js').ClusterNode} ClusterNode
 */

/**
 * @param {import('../app/types.js').Overview} overview
 * @param {Shard[]} shards those to show
 */
export function plotView({ nodes, operations }, shards) {
  const available = availableWidth();
  const rows = rowsOf(nodes);
  const rowOf = new Map(rows.map((node, index) => [node.id, index]));
  const { shard: wanted } = selection();
  const selected = available ? shards.find((shard) => shard.id === wanted)?.id : undefined;
  const groups = available ? groupsOf(shards, available, selected) : [];
  const columns = groups.flatMap((group) => group.columns);
  queueMicrotask(() => follow(columns.find(({ shard }) => shard.id === selected)));
  const width = Math.floor(Math.max(0, available, ...groups.map((group) => group.x + group.width)));
  /** @type {import('./column.js').Plot} */
  const plot = {
    yOf: (node) => HEAD_HEIGHT + ((rowOf.get(node) ?? 0) + 0.5) * ROW_HEIGHT,
    height: HEAD_HEIGHT + rows.length * ROW_HEIGHT,
    moves: operations.running.filter((operation) => operation.kind === "move"),
    selected,
    isDrawn: document.querySelector(".column") !== null,
  };
  const sizes = {
    "--row": `${ROW_HEIGHT}px`,
    "--head": `${HEAD_HEIGHT}px`,
    "--inset": `${INSET}px`,
  };
  return html`<div class="grid" ${css(sizes)}>
    <ul class="grid-nodes" aria-label="Nodes">
      ${rows.map(rowHead)}
    </ul>
    <div class="grid-scroll">
      <div class="grid-groups">${repeat(groups, (group) => group.keyspace, groupHead)}</div>
      <svg
        width=${width}
        height=${plot.height}
        role="listbox"
        tabindex="0"
        aria-label="Shards"
        aria-orientation="horizontal"
        aria-activedescendant=${selected ? `shard-${selected}` : nothing}
        @click=${onClick}
        @keydown=${(/** @type {KeyboardEvent} */ event) => onKey(event, shards)}
      >
        <marker
          id="arrowhead"
          viewBox="0 0 6 6"
          refX="4"
          refY="3"
          markerWidth="5"
          markerHeight="5"
          orient="auto"
        >
          <path d="M0 0 6 3 0 6z" />
        </marker>
        ${rows.map((node) => svg`<path class="rail ${node.state}" d="M0 ${plot.yOf(node.id)}h${width}" />`)}
        ${repeat(
          columns,
          (column) => column.shard.id,
          (column) => columnView(column, plot),
        )}
      </svg>
    </div>
  </div>`;
}

function rowHead(
  /** @type {ClusterNode} */ node,
  /** @type {number} */ index,
  /** @type {ClusterNode[]} */ rows,
) {
  const { word, tone } = nodeState(node);
  const beginsZone = node.zone !== (rows[index - 1]?.zone ?? "");
  return html`<li class=${beginsZone ? "begins-zone" : ""}>
    <div>
      ${clipped(node.name)}
      ${
        tone === "ok"
          ? html`<small class="clip">leads ${node.leaders} of ${node.replicas}</small>`
          : html`<small class="clip ${tone ?? ""}">${word}</small>`
      }
    </div>
    ${node.zone ? html`<small class="zone">${clipped(`zone ${node.zone}`)}</small>` : nothing}
  </li>`;
}

function groupHead(/** @type {import('./layout.js').Group} */ { keyspace, x, width, columns }) {
  const place = css({ left: `${x}px`, width: `${width}px` });
  if (!keyspace) return html`<span ${place} title="The shard that holds the map">meta</span>`;
  const name = keyspaceName(keyspace);
  const shards = serving(columns.map(({ shard }) => shard));
  return html`<a ${place} href=${selecting({ keyspace })} title="Show only ${name}">
    <span class="clip"
      ><bdi>${name}</bdi>
      ${width > 160 ? html`<small>${count(shards.length, "shard")}</small>` : nothing}</span
    ></a
  >`;
}

function onClick(/** @type {Event} */ event) {
  const column = /** @type {Element} */ (event.target).closest("[data-shard]");
  if (!column) return;
  replace(selecting({ shard: column.getAttribute("data-shard") ?? undefined }));
  // On a narrow screen the panel lies below the grid.
  afterRedraw(() =>
    document.querySelector("#panel > header")?.scrollIntoView({ block: "nearest" }),
  );
}

function onKey(/** @type {KeyboardEvent} */ event, /** @type {Shard[]} */ shards) {
  const index = shards.findIndex((shard) => shard.id === selection().shard);
  const last = shards.length - 1;
  const target = {
    ArrowLeft: index - 1,
    ArrowRight: index + 1,
    PageUp: index - 16,
    PageDown: index + 16,
    Home: 0,
    End: last,
    Enter: index,
    " ": index,
  }[event.key];
  if (target === undefined || event.altKey || event.metaKey || event.ctrlKey) return;
  event.preventDefault();
  replace(selecting({ shard: shards[Math.max(0, Math.min(last, target))]?.id }));
  if (event.key === "Enter") afterRedraw(() => document.getElementById("panel")?.focus());
}
