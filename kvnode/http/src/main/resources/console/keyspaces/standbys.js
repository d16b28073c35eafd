// The card of the standbys that wait in this cluster, with their lag and what holds them up.
import { html, nothing } from "../lit.js";
import { badge, card, clipped, table } from "../ui/content.js";
import { bytes, capital, dateTime, duration, readable, sentence } from "../ui/format.js";

/**
 * @typedef {import('../app/types.js').Overview} Overview
 * @typedef {import('../app/types.js').Standby} Standby
 */

/** @type {Record<string, import('../ui/toast.js').Tone>} */
const TONES = { following: "ok", copying: "info", switching: "info", promoting: "warning" };

/** Nothing if the cluster has no standby. A promoted one is an ordinary keyspace. */
export function standbysCard(/** @type {Overview} */ { standbys = [], keyspaces }) {
  const waiting = standbys.filter(({ phase }) => phase !== "switched" && phase !== "forced");
  if (waiting.length === 0) return nothing;
  const size = (/** @type {Standby} */ { id }) => keyspaces.find((each) => each.id === id)?.bytes;
  /** @type {import('../ui/content.js').Column<Standby>[]} */
  const columns = [
    { title: "Name", cell: nameCell },
    { title: "State", cell: ({ phase }) => badge(capital(phase), TONES[phase] ?? "danger") },
    { title: "Lag", cell: lagCell },
    { title: "Size", cell: (standby) => bytes(size(standby) ?? 0) },
    { title: "Source", kind: "wide", cell: sourceCell },
  ];
  return card(
    { title: "Standbys", note: "They serve nothing until kv standby promotes them" },
    table("Standbys", columns, waiting, (standby) => standby.id),
  );
}

function nameCell(/** @type {Standby} */ { name, id }) {
  return html`<strong>${clipped(name)}</strong><small>id ${id}</small>`;
}

function lagCell(/** @type {Standby} */ { lagMillis, dataAtMillis }) {
  return lagMillis === undefined || dataAtMillis === undefined
    ? html`<span class="muted">no complete copy</span>`
    : html`${duration(lagMillis)}<small>data of ${dateTime(dataAtMillis)}</small>`;
}

/** A problem may quote the source's cluster, so it is text from outside. */
function sourceCell(/** @type {Standby} */ { source, problem, switchFailure }) {
  const remarks = [problem, switchFailure && `the last switch has failed: ${switchFailure}`];
  return html`${readable(source.name)} of cluster ${source.cluster.slice(0, 8)}
  ${remarks.map((text) =>
    text ? html`<small class="danger">${sentence(readable(text))}</small>` : nothing,
  )}`;
}
