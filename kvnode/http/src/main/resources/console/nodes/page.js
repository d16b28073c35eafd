import { replacedMark, withNames } from "../app/names.js";
import { rowsOf } from "../grid/layout.js";
import { html, nothing } from "../lit.js";
import { commandLine, kvAdmin } from "../ui/command.js";
import { badge, card, clipped, meter, table } from "../ui/content.js";
import { bytes, count, duration, number, readable, sentence } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { withOverview } from "../ui/states.js";
import { drainButton, drainObstacles } from "./drain.js";
import { nodeState } from "./state.js";

/**
 * @typedef {import('../app/types.js').Overview} Overview
 * @typedef {import('../app/types.js').ClusterNode} ClusterNode
 */

const UNKNOWN = html`<span class="muted">–</span>`;

/** @type {import('../app/frame.js').Page} */
export const nodesPage = {
  path: "nodes",
  title: "Nodes",
  icon: "nodes",
  view: () => withOverview((overview) => html`${upgradeCard(overview)}${nodesCard(overview)}`),
};

function upgradeCard(/** @type {Overview} */ { upgrade }) {
  if (!upgrade) return nothing;
  const next = upgrade.obstacle
    ? sentence(`it can’t be finished yet: ${withNames(upgrade.obstacle)}`)
    : "Finish it to use the new features. After that, no node can go back to its former version.";
  return html`<section class="card finding info" aria-label="Upgrade">
    <span class="toned">${icon("info")}</span>
    <div>
      <strong
        >The upgrade from feature level ${upgrade.level} to ${upgrade.newestLevel} is open.</strong
      >
      <p class="muted">${next}</p>
    </div>
    ${upgrade.obstacle ? nothing : commandLine(kvAdmin("upgrade", "finish"))}
  </section>`;
}

function nodesCard(/** @type {Overview} */ overview) {
  const { nodes } = overview;
  const answering = nodes.filter(({ state }) => state !== "silent").length;
  return card(
    {
      title: "Members",
      note: `${answering} of ${count(nodes.length, "node")} answer${answering === 1 ? "s" : ""}`,
      actions: html`<small>Rates and latencies of the last minute</small>`,
    },
    table("Table of nodes", columnsOf(overview), rowsOf(nodes), ({ id }) => id),
  );
}

function columnsOf(/** @type {Overview} */ overview) {
  const { nodes, warnings } = overview;
  const isWarned = (/** @type {ClusterNode} */ { id }, /** @type {string} */ name) =>
    warnings.some((warning) => warning.name === name && warning.nodes.includes(id));
  /** @type {(import('../ui/content.js').Column<ClusterNode> | false)[]} */
  const columns = [
    {
      title: "Node",
      cell: (node) =>
        lines(
          html`<strong>${clipped(node.name + replacedMark(node.id))}</strong>`,
          clipped(node.address),
        ),
    },
    { title: "State", cell: (node) => stateCell(node, drainObstacles(node, overview)) },
    nodes.some(({ zone }) => zone) && {
      title: "Zone",
      cell: ({ zone }) => (zone ? clipped(zone) : UNKNOWN),
    },
    {
      title: "Version",
      cell: (node) =>
        lines(
          node.version,
          known(node.uptimeMillis, (millis) => `up ${duration(millis)}`),
        ),
    },
    {
      title: "Replicas",
      cell: (node) =>
        lines(
          node.replicas,
          html`<span title=${node.shouldNotLead ?? nothing}>leads ${node.leaders}</span>`,
        ),
    },
    { title: "Disk", cell: (node) => diskCell(node, isWarned(node, "KvorumDiskNearlyFull")) },
    {
      title: "Requests",
      cell: (node) => lines(known(node.requestsPerSecond, perSecond), undefined),
    },
    {
      title: "Latency, p99",
      cell: (node) =>
        lines(
          known(node.putP99Millis, (millis) => `put ${duration(millis)}`),
          known(node.getP99Millis, (millis) => `get ${duration(millis)}`),
        ),
    },
    {
      title: "Syncs, p99",
      cell: (node) =>
        lines(
          known(node.syncP99Millis, (millis) =>
            flagged(duration(millis), isWarned(node, "KvorumDiskSlow")),
          ),
          known(node.syncsPerSecond, perSecond),
        ),
    },
    nodes.some(({ certificate }) => certificate) && {
      title: "Certificate",
      cell: (node) => certificateCell(node, isWarned(node, "KvorumCertificateExpiring")),
    },
    { title: "Actions", kind: "actions", cell: drainButton },
  ];
  return columns.filter((column) => column !== false);
}

function stateCell(
  /** @type {ClusterNode} */ node,
  /** @type {import('../app/types.js').Warning[]} */ obstacles,
) {
  const { word, tone } = nodeState(node);
  if (obstacles.length) {
    // While other changes run, the node calls a wait only an info.
    const isStuck = word === "Draining" && obstacles.some(({ severity }) => severity !== "info");
    return html`${isStuck ? badge("Drain is blocked", "warning") : badge(word, tone)}
    ${obstacles.map(({ text }) => html`<small class="cell-note">${withNames(readable(text))}</small>`)}`;
  }
  const roundTrip = known(node.roundTripMillis, (millis) => `round trip ${duration(millis)}`);
  return lines(badge(word, tone), node.detail ? clipped(node.detail) : roundTrip);
}

function diskCell(/** @type {ClusterNode} */ { disk }, /** @type {boolean} */ isNearlyFull) {
  if (!disk?.sizeBytes) return UNKNOWN;
  const tone = disk.writable ? (isNearlyFull ? "warning" : undefined) : "danger";
  return html`${meter(1 - disk.freeBytes / disk.sizeBytes, tone)}
    <small class=${tone ?? ""}>${bytes(disk.freeBytes)} of ${bytes(disk.sizeBytes)} free</small>`;
}

function certificateCell(
  /** @type {ClusterNode} */ { certificate },
  /** @type {boolean} */ isExpiring,
) {
  if (!certificate) return UNKNOWN;
  const left = (/** @type {number} */ millis) =>
    millis > 0 ? `${duration(millis)} left` : "expired";
  return lines(
    flagged(left(certificate.expiresInMillis), isExpiring),
    certificate.problem
      ? html`<span class="toned warning">${clipped(certificate.problem)}</span>`
      : known(certificate.caExpiresInMillis, (millis) => `CA ${left(millis)}`),
  );
}

function lines(/** @type {unknown} */ first, /** @type {unknown} */ second) {
  return html`${first ?? UNKNOWN}${second === undefined ? nothing : html`<small>${second}</small>`}`;
}

function known(/** @type {number=} */ value, /** @type {(value: number) => unknown} */ format) {
  return value === undefined ? undefined : format(value);
}

function flagged(/** @type {string} */ text, /** @type {boolean} */ isTrouble) {
  return isTrouble ? badge(text, "warning") : text;
}

function perSecond(/** @type {number} */ rate) {
  return `${number(rate)}/s`;
}
