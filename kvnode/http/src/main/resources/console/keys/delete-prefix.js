// The dialog that counts the keys with a prefix, and then deletes them.
import { asProblem } from "../app/api.js";
import { redraw } from "../app/redraw.js";
import { html, nothing } from "../lit.js";
import { button } from "../ui/button.js";
import { kvKeys } from "../ui/command.js";
import { openDialog } from "../ui/dialog.js";
import { bytes, count } from "../ui/format.js";
import { failed, notice } from "../ui/states.js";
import { plainTextOf } from "./bytes.js";
import { readKey, turnTo } from "./data.js";
import { lacksRangeDelete } from "./grants.js";
import { prefixOf } from "./place.js";
import { countPart, deletePart } from "./store.js";
import { keyName } from "./value.js";

/** @typedef {import('./store.js').Target} Target its key is the prefix */

/** Nothing at the top of a keyspace: only a drop takes all keys, and that can be undone. */
export function deletePrefixButton(/** @type {import('./place.js').Place} */ place) {
  const target = { keyspace: place.keyspace, key: prefixOf(place) };
  if (!target.key) return nothing;
  return button({
    label: place.search ? "Delete the found keys" : "Delete this folder",
    icon: "trash",
    kind: "icon",
    disabled: lacksRangeDelete(target),
    onClick: () => open(target),
  });
}

class PrefixDeletion {
  /** The keys that the count has found so far, and the size of their values. */
  found = { keys: 0, bytes: 0 };
  isCounted = false;
  /** @type {import('../app/api.js').Problem | undefined} */
  countProblem;
  /** Over all attempts. */
  deleted = 0;
  isDeleting = false;
  #closed = new AbortController();

  constructor(/** @type {Target} */ target) {
    this.target = target;
  }

  async count() {
    this.found = { keys: 0, bytes: 0 };
    this.isCounted = false;
    this.countProblem = undefined;
    try {
      /** @type {string | undefined} */
      let cursor;
      do {
        redraw();
        const part = await countPart(this.target, cursor, this.#closed.signal);
        this.found.keys += part.keys;
        this.found.bytes += part.bytes;
        cursor = part.cursor;
      } while (cursor);
      this.isCounted = true;
    } catch (caught) {
      this.countProblem = asProblem(caught);
    }
    redraw();
  }

  /** Returns the text of a toast. After a failure it counts what is left. */
  async delete() {
    this.isDeleting = true;
    try {
      /** @type {string | undefined} */
      let cursor;
      do {
        const part = await deletePart(this.target, cursor);
        this.deleted += part.deleted;
        cursor = part.cursor;
        redraw();
      } while (cursor && !this.#closed.signal.aborted);
      const done = `Deleted ${count(this.deleted, "key")}`;
      return cursor ? `${done}, and stopped before the rest.` : `${done}.`;
    } catch (caught) {
      void this.count();
      throw caught;
    } finally {
      this.isDeleting = false;
    }
  }

  /** Ends the count at once, and the deletion after the request that is on its way. */
  stop() {
    this.#closed.abort();
  }
}

function open(/** @type {Target} */ target) {
  const deletion = new PrefixDeletion(target);
  openDialog({
    title: "Delete keys by prefix",
    body: () => html`
      <div class="field">
        <span>All keys in ${target.keyspace} that begin with</span>${keyName(target.key)}
      </div>
      ${progress(deletion)}
      <p>
        This includes the folders below it, and keys that are written before the deletion reaches
        them. It can’t be undone.
      </p>
    `,
    command: () => commandFor(target),
    confirm: () => (deletion.isCounted ? `Delete ${count(deletion.found.keys, "key")}` : "Delete"),
    danger: true,
    disabled: () => {
      if (!deletion.isCounted) return "The keys are not counted yet.";
      return deletion.found.keys ? undefined : "There is no key to delete.";
    },
    submit: () =>
      deletion.delete().finally(() => {
        turnTo([]);
        readKey();
      }),
    onClose: () => deletion.stop(),
  });
  void deletion.count();
}

function progress(/** @type {PrefixDeletion} */ deletion) {
  const { found, deleted, countProblem } = deletion;
  const keys = count(found.keys, "key");
  if (countProblem) return failed(countProblem, () => deletion.count());
  if (!deletion.isCounted) return notice("info", "Counting the keys", `${keys} so far.`);
  const gone = `${count(deleted, "key")} deleted so far.`;
  if (deletion.isDeleting) return notice("info", "Deleting", `${gone} Cancel stops it.`);
  return notice("warning", `${keys} with ${bytes(found.bytes)} of values`, deleted ? gone : "");
}

/** kv takes a prefix only as text. */
function commandFor(/** @type {Target} */ { keyspace, key }) {
  const text = plainTextOf(key);
  return text && kvKeys("delete", keyspace, `--prefix=${text}`);
}
