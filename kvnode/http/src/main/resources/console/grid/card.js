// The centre of the overview: all replicas, as a grid or as a table.
import { keyspaceName, nodeName } from "../app/names.js";
import { replace } from "../app/route.js";
import { html, nothing } from "../lit.js";
import { segmented } from "../ui/button.js";
import { card, clipped, table } from "../ui/content.js";
import { select } from "../ui/field.js";
import { bytes, count } from "../ui/format.js";
import { serving } from "./layout.js";
import { MARKS, healthBadge, legend, markIcon } from "./marks.js";
import { plotView } from "./plot.js";
import { selecting, selection } from "./selection.js";

/** @type {import('../ui/content.js').Column<import('../app/types.js').Shard>[]} */
const COLUMNS = [
  { title: "Shard", cell: ({ id }) => html`<a href=${selecting({ shard: id })}>Shard ${id}</a>` },
  { title: "Keyspace", cell: ({ keyspace }) => clipped(keyspaceName(keyspace) || "meta") },
  { title: "Health", cell: healthBadge },
  {
    title: "Replicas",
    kind: "wide",
    cell: ({ replicas }) =>
      html`<ul class="replica-list">
        ${replicas.map(
          ({ node, state }) =>
            html`<li>
              ${markIcon(state)}${clipped(nodeName(node))}<small>${MARKS[state].word}</small>
            </li>`,
        )}
      </ul>`,
  },
  {
    title: "Size",
    kind: "number",
    cell: (shard) => (shard.bytes === undefined ? "–" : bytes(shard.bytes)),
  },
];

export function gridCard(/** @type {import('../app/types.js').Overview} */ overview) {
  const { keyspace, as } = selection();
  const alone = overview.keyspaces.find(({ name }) => name === keyspace)?.name;
  const shards = overview.shards.filter((shard) => !alone || shard.keyspace === alone);
  const keyspaceChoice = select({
    label: "Keyspace",
    hideLabel: true,
    value: alone ?? "",
    choices: [
      { value: "", label: "All keyspaces" },
      ...overview.keyspaces.map(({ name }) => ({ value: name, label: keyspaceName(name) })),
    ],
    onInput: (name) => replace(selecting({ keyspace: name })),
  });
  const actions = html`${alone || overview.keyspaces.length > 1 ? keyspaceChoice : nothing}
  ${segmented("Show shards as", ["Grid", "Table"], as === "table" ? "Table" : "Grid", (choice) =>
    replace(selecting({ as: choice === "Table" ? "table" : undefined })),
  )}`;
  return card(
    { title: "Shards", note: noteOn(shards, overview.nodes.length), actions },
    as === "table"
      ? html`<div class="shard-table">
          ${table("Table of shards", COLUMNS, shards, ({ id }) => id)}
        </div>`
      : html`${plotView(overview, shards)}${legend(shards)}`,
  );
}

function noteOn(
  /** @type {import('../app/types.js').Shard[]} */ shards,
  /** @type {number} */ nodes,
) {
  const inUse = serving(shards).length;
  const merged = shards.filter(({ phase }) => phase === "absorbed").length;
  const coming = shards.length - inUse - merged;
  return [
    `${count(inUse, "shard")} on ${count(nodes, "node")}`,
    coming && `${coming} more being created`,
    merged && `${merged} merged and being removed`,
  ]
    .filter(Boolean)
    .join(", ");
}
