// A write on the condition that the key is as the user has seen it.
import { asProblem } from "../app/api.js";
import { live } from "../app/live.js";
import { afterRedraw } from "../app/redraw.js";
import { html, nothing } from "../lit.js";
import { kvKeys } from "../ui/command.js";
import { notice } from "../ui/states.js";
import { base64url, plainTextOf } from "./bytes.js";
import { read, send } from "./store.js";

/**
 * @typedef {import('./store.js').Stored} Stored
 * @typedef {'done' | 'found' | 'open'} Outcome `found`: a read shows what the user wanted
 */

export class Change {
  /** Somebody else has written or deleted the key, and `stored` is what they left. */
  conflict = false;
  /** An attempt may have been applied, or may still be. A later refusal doesn't end that doubt. */
  unknown = false;
  /** What the read after that attempt showed. */
  #finding = "";
  #refusedCondition = false;

  /**
   * @param {import('./store.js').Target} target
   * @param {Stored | undefined} stored what the key must have; undefined if it must not exist
   */
  constructor({ keyspace, key }, stored) {
    this.keyspace = keyspace;
    this.key = key;
    this.stored = stored;
  }

  /** Undefined for a user without an admin level. */
  get settings() {
    return live.overview?.keyspaces.find((keyspace) => keyspace.name === this.keyspace);
  }

  get isLeaderless() {
    return this.#refusedCondition || this.settings?.mode === "leaderless";
  }

  /**
   * Sends the write, and reads the key again unless its outcome is clear.
   * @param {'PUT' | 'PATCH' | 'DELETE'} method
   * @param {import('../app/api.js').Options} options
   * @param {(now: Stored | undefined) => boolean} isAsWanted
   * @returns {Promise<Outcome>}
   */
  async attempt(method, options, isAsWanted) {
    try {
      await send(method, this, { ...options, headers: this.#condition() });
      return "done";
    } catch (caught) {
      const problem = asProblem(caught);
      // A new TTL leaves the ETag as it is, so no read tells whether it has arrived.
      if (problem.unknown && method === "PATCH") throw problem;
      const isConflict = problem.status === 412 || problem.type === "key-not-found";
      if (problem.type === "needs-raft" && !this.isLeaderless) this.#refusedCondition = true;
      else if (!problem.unknown && !isConflict) throw problem;
      else if (await this.#readAgain(problem, isAsWanted)) return "found";
      // The main button now means something else, so a second Enter must not reach it.
      afterRedraw(() => document.getElementById("key-notices")?.focus());
      if (!document.getElementById("key-notices")) throw problem; // the dialog was closed meanwhile
      return "open";
    }
  }

  /** @returns {Record<string, string>} */
  #condition() {
    if (this.isLeaderless) return {};
    return this.stored ? { "If-Match": this.stored.etag } : { "If-None-Match": "*" };
  }

  async #readAgain(
    /** @type {import('../app/api.js').Problem} */ problem,
    /** @type {(now: Stored | undefined) => boolean} */ isAsWanted,
  ) {
    this.unknown ||= problem.unknown;
    try {
      const { stored } = await read(this);
      const isChanged = stored?.etag !== this.stored?.etag;
      if (isChanged && isAsWanted(stored)) return true;
      this.conflict ||= isChanged || !this.unknown;
      this.#finding = isChanged
        ? ""
        : "So far the key is unchanged, but the write may still arrive.";
      this.stored = stored;
    } catch (caught) {
      if (!this.unknown) throw problem;
      this.#finding = `Reading the key again has failed too: ${asProblem(caught).title}.`;
    }
    return false;
  }

  /**
   * @param {string} doubt the title for an unknown outcome
   * @param {[string, string]} conflict title and text
   */
  notices(doubt, conflict) {
    const again = this.isLeaderless
      ? "A second try can undo a later write."
      : "A second try is safe: only one can be applied.";
    const refused = this.#refusedCondition ? "The node has refused a conditional write. " : "";
    const leaderless = `${refused}This keyspace is leaderless, so nothing checks whether somebody has changed the key since you read it.`;
    return html`<div
      id="key-notices"
      class="stack"
      tabindex="-1"
      ?hidden=${!this.unknown && !this.conflict && !this.isLeaderless}
    >
      ${this.unknown ? notice("warning", doubt, `The node couldn’t confirm it. ${this.#finding} ${this.conflict ? "" : again}`) : nothing}
      ${this.conflict ? notice("warning", ...conflict) : nothing}
      ${this.isLeaderless ? notice("info", "The last write wins", leaderless) : nothing}
    </div>`;
  }

  /**
   * @param {'put' | 'delete'} verb
   * @param {string[]} options
   * @param {string[]} operands after the key
   */
  command(verb, options = [], operands = []) {
    const condition = this.stored
      ? ["--if-match", this.stored.etag.replaceAll('"', "")]
      : ["--if-absent"];
    // A terminal would obey the control characters in a pasted key.
    const text = plainTextOf(this.key);
    const words = text === undefined ? operands : [text, ...operands];
    return kvKeys(
      verb,
      this.keyspace,
      ...(this.isLeaderless ? [] : condition),
      ...options,
      ...(text === undefined ? [`--key64=${base64url(this.key)}`] : []),
      ...(words.some((word) => word.startsWith("-")) ? ["--", ...words] : words),
    );
  }
}
