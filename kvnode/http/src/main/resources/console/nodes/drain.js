import { request } from "../app/api.js";
import { nodeArgument, nodeName } from "../app/names.js";
import { lacksAdmin } from "../app/session.js";
import { html } from "../lit.js";
import { button } from "../ui/button.js";
import { kvAdmin } from "../ui/command.js";
import { openDialog } from "../ui/dialog.js";

const ACTIONS = {
  Drain: {
    effect:
      "Its replicas move to other nodes, and it takes no new ones. A replica stays until another node can take it. Clients go on meanwhile.",
    result: "is draining",
  },
  Undrain: { effect: "The node takes replicas again.", result: "takes replicas again" },
};

/** The warnings that say why replicas can't leave a node that is being drained. */
export function drainObstacles(
  /** @type {import('../app/types.js').ClusterNode} */ { id, membership },
  /** @type {import('../app/types.js').Overview} */ { shards, warnings },
) {
  if (!membership.endsWith("draining")) return [];
  const left = shards.filter(({ replicas }) => replicas.some(({ node }) => node === id));
  return warnings.filter(
    (warning) =>
      warning.name === "KvorumOperationBlocked" &&
      left.some((shard) => warning.shards.includes(shard.id)),
  );
}

export function drainButton(
  /** @type {import('../app/types.js').ClusterNode} */ { id, membership },
) {
  const label = membership.endsWith("draining") ? "Undrain" : "Drain";
  const verb = label.toLowerCase();
  const title = `${label} ${nodeName(id)}`;
  const onClick = () =>
    openDialog({
      title,
      body: () => html`<p>${ACTIONS[label].effect}</p>`,
      command: () => kvAdmin("nodes", verb, nodeArgument(id)),
      confirm: label,
      submit: async () => {
        await request("POST", `admin/nodes/${id}/${verb}`);
        return `${nodeName(id)} ${ACTIONS[label].result}.`;
      },
    });
  return button({ label, name: title, small: true, disabled: lacksAdmin("operate"), onClick });
}
