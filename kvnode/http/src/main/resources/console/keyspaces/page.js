// The page Keyspaces: those in use, standbys, and dropped ones that can still be brought back.
import { href } from "../app/route.js";
import { lacksAdmin } from "../app/session.js";
import { html, nothing } from "../lit.js";
import { button } from "../ui/button.js";
import { badge, card, clipped, meter, table } from "../ui/content.js";
import { bytes, capital, count, duration, sentence } from "../ui/format.js";
import { withOverview } from "../ui/states.js";
import { openChange, openReshard } from "./change.js";
import { openCreate } from "./create.js";
import { openDrop, openUndrop, plainName } from "./drop.js";
import { standbysCard } from "./standbys.js";

/**
 * @typedef {import('../app/types.js').Keyspace} Keyspace
 * @typedef {import('../app/types.js').Overview} Overview
 * @typedef {import('../ui/content.js').Column<Keyspace>} Column
 */

/** @type {import('../app/frame.js').Page} */
export const keyspacesPage = {
  path: "keyspaces",
  title: "Keyspaces",
  icon: "keyspaces",
  view: () =>
    withOverview((overview) => [inUse(overview), standbysCard(overview), dropped(overview)]),
};

function inUse(/** @type {Overview} */ overview) {
  const keyspaces = overview.keyspaces.filter(
    ({ phase }) => phase !== "dropped" && phase !== "standby",
  );
  const shards = keyspaces.reduce((sum, keyspace) => sum + keyspace.shards, 0);
  const create = button({
    label: "New keyspace",
    icon: "plus",
    kind: "primary",
    disabled: lacksAdmin("operate"),
    onClick: () => openCreate(overview),
  });
  /** @type {Column[]} */
  const columns = [
    { title: "Name", cell: nameCell },
    { title: "State", cell: (keyspace) => stateCell(keyspace, overview) },
    { title: "Shards", cell: shardsCell },
    { title: "Size", cell: sizeCell },
    { title: "Default TTL", cell: (keyspace) => timeCell(keyspace.defaultTtl) },
    { title: "History", cell: (keyspace) => timeCell(keyspace.history) },
    { title: "Actions", kind: "actions", cell: actions },
  ];
  const note = count(shards, "shard");
  return card(
    { title: "In use", note, actions: create },
    table("Keyspaces in use", columns, keyspaces, (keyspace) => keyspace.id),
  );
}

function nameCell(/** @type {Keyspace} */ keyspace) {
  const { name, phase } = keyspace;
  const serves = ["active", "changing", "switching"].includes(phase);
  const title = serves
    ? html`<a href=${href(["keys", name])}>${clipped(name)}</a>`
    : clipped(plainName(keyspace));
  return html`<strong>${title}</strong>
    <small
      >${keyspace.mode} · ${keyspace.engine} ·
      ${count(keyspace.replicationFactor, "replica")}</small
    >`;
}

function stateCell(/** @type {Keyspace} */ keyspace, /** @type {Overview} */ overview) {
  const { name, phase } = keyspace;
  const shards = overview.shards.filter((shard) => shard.keyspace === name);
  const having = (/** @type {string} */ health) =>
    shards.filter((shard) => shard.health === health).length;
  const state = (/** @type {unknown} */ mark, text = "") =>
    html`${mark}${text ? html`<small class="cell-note">${text}</small>` : nothing}`;
  const reshard = overview.operations.running.find((operation) => operation.keyspace === name);
  if (phase === "retired") return state(badge("Retired"), "Closed for a standby; keeps its data");
  if (phase !== "active") return badge(capital(phase), "info");
  if (having("unavailable")) {
    return state(
      badge("Unavailable", "danger"),
      `${having("unavailable")} of ${count(shards.length, "shard")}`,
    );
  }
  if (keyspace.readOnly) return state(badge("Read-only", "info"), "Writes are refused");
  if (keyspace.full) return state(badge("Full", "danger"), "Puts are refused");
  if (having("at-risk")) return state(badge("At risk", "warning"), "No replica to spare");
  if (reshard) return state(badge("Resharding", "info"), sentence(reshard.progress ?? ""));
  return badge("Serving", "ok");
}

function shardsCell(/** @type {Keyspace} */ { name, shards, shardsWanted }) {
  const text = shards === shardsWanted ? `${shards}` : `${shards} → ${shardsWanted}`;
  const address = href(["overview"], { keyspace: name });
  return html`<a class="keyspace-shards" href=${address} aria-label="${text}: the shards of ${name}"
    >${text}</a
  >`;
}

function sizeCell(/** @type {Keyspace} */ keyspace) {
  const { bytes: size, quotaBytes, full } = keyspace;
  const used = size === undefined ? html`<span class="muted">unknown</span>` : bytes(size);
  if (!quotaBytes) return used;
  const share = (size ?? 0) / quotaBytes;
  return html`${used} <span class="muted">of ${bytes(quotaBytes)}</span>
    <div class="keyspace-quota">
      ${meter(share, full ? "danger" : share >= 0.9 ? "warning" : undefined)}
    </div>`;
}

function timeCell(/** @type {string} */ time) {
  return time === "0s" ? html`<span class="muted">none</span>` : time;
}

function actions(/** @type {Keyspace} */ keyspace) {
  const fixed =
    keyspace.mode === "leaderless"
      ? "A leaderless keyspace keeps its number of shards."
      : undefined;
  const kept = keyspace.name === "default" ? "The keyspace default can’t be dropped." : undefined;
  const retired = keyspace.phase === "retired" ? "A retired keyspace can’t be changed." : undefined;
  return [
    action("Change", keyspace, retired ?? lacksAdmin("operate"), openChange),
    action("Reshard", keyspace, retired ?? fixed ?? lacksAdmin("operate"), openReshard),
    action("Drop", keyspace, kept ?? lacksAdmin("all"), openDrop),
  ];
}

function dropped(/** @type {Overview} */ { keyspaces: all }) {
  const keyspaces = all.filter((keyspace) => keyspace.phase === "dropped");
  if (keyspaces.length === 0) return nothing;
  /** @type {Column[]} */
  const columns = [
    { title: "Name", cell: nameCell },
    { title: "Id", cell: (keyspace) => keyspace.id },
    { title: "Size", cell: (keyspace) => sizeCell({ ...keyspace, quotaBytes: 0 }) },
    {
      title: "Deleted",
      cell: ({ deletedInHours: hours }) => (hours ? `in ${duration(hours * 3_600_000)}` : "now"),
    },
    {
      title: "Actions",
      kind: "actions",
      cell: (keyspace) => [
        action("Undrop", keyspace, lacksAdmin("all"), () => openUndrop(keyspace, all)),
        action("Delete", keyspace, lacksAdmin("all"), openDrop),
      ],
    },
  ];
  return card(
    { title: "Dropped", note: "Undrop brings their keys back" },
    table("Dropped keyspaces", columns, keyspaces, (keyspace) => keyspace.id),
  );
}

/**
 * @param {string} label
 * @param {Keyspace} keyspace
 * @param {string | undefined} disabled
 * @param {(keyspace: Keyspace) => void} open
 */
function action(label, keyspace, disabled, open) {
  const name = `${label} ${keyspace.name}`;
  return button({ label, name, disabled, small: true, onClick: () => open(keyspace) });
}
