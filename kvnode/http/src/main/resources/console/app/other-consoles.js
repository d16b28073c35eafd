// Where the user can go on when the node that serves the page doesn't answer.
import { html, nothing } from "../lit.js";
import { commandLine, shellWords } from "../ui/command.js";
import { nodeName } from "./names.js";
import { hasSecret } from "./session.js";

/** @param {import('./types.js').Overview} overview the last one that came */
export function otherConsoles({ cluster, nodes, answeredBy }) {
  if (cluster.namespace) {
    const words = ["kubectl", "kv", "console", "-n", cluster.namespace, "--cluster", cluster.name];
    return html`<p>This opens the console of a pod that runs:</p>
      ${commandLine(shellWords(...words))}`;
  }
  const others = nodes.filter((node) => node.adminUrl && node.id !== answeredBy);
  // kv console moves to another node by itself.
  if (hasSecret() || !others.length) return nothing;
  return html`<p class="row">
    Open this page on another node:
    ${others.map(
      ({ id, adminUrl }) =>
        html`<a class="button small" href="${adminUrl}/console/${location.hash}"
          >${nodeName(id)}</a
        >`,
    )}
  </p>`;
}
