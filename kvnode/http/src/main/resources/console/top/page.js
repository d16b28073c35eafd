import { keyspaceName, withNames } from "../app/names.js";
import { memberOf, shown } from "../keys/bytes.js";
import { addressOf, folderOf } from "../keys/place.js";
import { html, nothing } from "../lit.js";
import { segmented } from "../ui/button.js";
import { badge, card, clipped, table } from "../ui/content.js";
import { bytes, number, readable } from "../ui/format.js";
import { empty, failed, loading, notice } from "../ui/states.js";
import { refresh, sortBy, startPolling, stopPolling, usage } from "./usage.js";

/**
 * @typedef {import('./usage.js').Top} Top
 * @typedef {import('./usage.js').Row} Row
 * @typedef {import('./usage.js').KeyRow} KeyRow
 */

/** @type {import('../app/frame.js').Page} */
export const topPage = {
  path: "top",
  title: "Top",
  icon: "bars",
  enter: startPolling,
  leave: stopPolling,
  view() {
    const { top, problem } = usage;
    if (problem || !top) {
      return html`<div class="card">${problem ? failed(problem, refresh) : loading()}</div>`;
    }
    return html`${missingNotice(top)}${top.users.length ? cards(top) : idle()}`;
  },
};

function missingNotice(/** @type {Top} */ { missingNodes }) {
  if (!missingNodes.length) return nothing;
  const names = readable(missingNodes.map((node) => withNames(`node ${node}`)).join(", "));
  return notice("warning", `Not counted: ${names}`, "Such a node doesn’t answer.");
}

function idle() {
  return html`<div class="card">
    ${empty({ icon: "bars", title: "No requests in the last minute" })}
  </div>`;
}

function cards(/** @type {Top} */ top) {
  const actions = segmented("Sort by", ["Requests", "Bytes", "Refusals"], usage.sort, sortBy);
  return [
    card({ title: "Users", note: "in the last minute", actions }, rowTable("User", top.users, top)),
    refusalCard(top),
    card({ title: "Keyspaces" }, rowTable("Keyspace", top.keyspaces, top)),
    top.keys.length
      ? card({ title: "Keys", note: "with at least these counts" }, keyTable(top))
      : nothing,
  ];
}

function rowTable(/** @type {string} */ title, /** @type {Row[]} */ rows, /** @type {Top} */ top) {
  /** @type {import('../ui/content.js').Column<Row>[]} */
  const columns = [
    { title, cell: ({ name }) => html`<strong>${clipped(name)}</strong>` },
    { title: "Holds", kind: "wide", cell: holdsCell },
    ...countColumns(top),
  ];
  return table(`Table of ${title.toLowerCase()}s`, columns, rows, ({ name }) => name);
}

function refusalCard(/** @type {Top} */ { users }) {
  const rows = users.flatMap(({ name, refusalsByLimit }) =>
    Object.entries(refusalsByLimit).map(([limit, count]) => ({ name, limit, count })),
  );
  if (!rows.length) return nothing;
  /** @type {import('../ui/content.js').Column<(typeof rows)[number]>[]} */
  const columns = [
    { title: "User", cell: ({ name }) => html`<strong>${clipped(name)}</strong>` },
    { title: "Limit", cell: ({ limit }) => limit },
    { title: "Refusals", kind: "number", cell: ({ count }) => badge(number(count), "warning") },
  ];
  return card(
    { title: "Limits", note: "at which requests were refused" },
    table("Table of limits", columns, rows, ({ name, limit }) => `${name} ${limit}`),
  );
}

function keyTable(/** @type {Top} */ top) {
  /** @type {import('../ui/content.js').Column<KeyRow>[]} */
  const columns = [
    { title: "Key", cell: keyCell },
    { title: "Keyspace", kind: "wide", cell: ({ keyspace }) => clipped(keyspaceName(keyspace)) },
    ...countColumns(top),
  ];
  return table("Table of keys", columns, top.keys, (row) => top.keys.indexOf(row));
}

/** @returns {import('../ui/content.js').Column<Row | KeyRow>[]} */
function countColumns(/** @type {Top} */ { seconds }) {
  return [
    { title: "Requests", kind: "number", cell: ({ counts }) => number(counts.requests) },
    {
      title: "Requests/s",
      kind: "number",
      cell: ({ counts }) => number(counts.requests / seconds),
    },
    {
      title: "Bytes/s",
      kind: "number",
      cell: ({ counts }) => bytes(Math.ceil(counts.bytes / seconds)),
    },
    {
      title: "Refusals",
      kind: "number",
      cell: ({ counts }) => (counts.refusals ? badge(number(counts.refusals), "warning") : "0"),
    },
  ];
}

function holdsCell(/** @type {Row} */ { holds }) {
  const amounts = Object.entries(holds).map(
    ([pool, amount]) => `${pool} ${pool.endsWith("bytes") ? bytes(amount) : number(amount)}`,
  );
  return amounts.join(", ") || html`<span class="muted">–</span>`;
}

function keyCell(/** @type {KeyRow} */ row) {
  const key = memberOf(row, "key");
  if (!key) return html`<span class="muted">A key that you may not read</span>`;
  const address = addressOf({ keyspace: row.keyspace, folder: folderOf(key), key });
  return html`<a href=${address}>${clipped(shown(key))}</a>`;
}
