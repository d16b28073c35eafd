// What a resharding takes, as the node's planner says.
import { asProblem, requestJson } from "../app/api.js";
import { withNames } from "../app/names.js";
import { redraw } from "../app/redraw.js";
import { count, sentence } from "../ui/format.js";
import { SHARDS_MAX } from "./settings.js";

export class Forecast {
  text = "";
  /** Why the cluster would refuse this number of shards now. */
  refusal = "";
  #running = new AbortController();

  constructor(/** @type {import('../app/types.js').Keyspace} */ { id }) {
    this.path = `admin/keyspaces/${id}/reshard-plan`;
  }

  /** @param {string} typed the number of shards */
  async ask(typed) {
    this.#running.abort();
    const { signal } = (this.#running = new AbortController());
    const shards = Number(typed);
    const isValid = Number.isInteger(shards) && shards >= 1 && shards <= SHARDS_MAX;
    this.text = isValid ? "Asking the node what this takes…" : `1 to ${SHARDS_MAX}.`;
    this.refusal = "";
    if (!isValid) return;
    try {
      const query = { shards: `${shards}` };
      const plan = await requestJson("GET", this.path, { query, signal });
      if (!signal.aborted) this.text = describe(plan);
    } catch (caught) {
      const { type, title, message } = asProblem(caught);
      if (signal.aborted) return;
      this.text = `There is no forecast. ${sentence(title)}`;
      if (type === "change-refused") this.refusal = sentence(withNames(message));
    }
    redraw();
  }
}

/** @param {{ splits: number, merges: number, shardsAtMost: number }} plan */
function describe({ splits, merges, shardsAtMost }) {
  const steps = [splits && count(splits, "split"), merges && count(merges, "merge")].filter(
    Boolean,
  );
  if (!steps.length) return `It has these shards already. Choose from 1 to ${SHARDS_MAX}.`;
  const peak = splits && merges ? ` On the way it has up to ${shardsAtMost} shards.` : "";
  return `This takes ${steps.join(" and ")}.${peak}`;
}
