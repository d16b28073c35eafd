// What the user has entered for a key, and how it is saved.
import { asProblem } from "../app/api.js";
import { live } from "../app/live.js";
import { printable } from "../ui/format.js";
import { encode, encodingError } from "./bytes.js";
import { Change } from "./change.js";
import { read } from "./store.js";
import { ttlError, ttlUntil } from "./ttl.js";
import { TEXT_BYTES_MAX } from "./value.js";

/** @typedef {import('./store.js').Stored} Stored */

const COMMAND_VALUE_MAX = 120;
/** From this feature level on, a put takes `ttl=keep`. */
const KEPT_TTLS_LEVEL = 8;

export class Draft {
  /** @type {{ name: string, value: Uint8Array<ArrayBuffer> } | undefined} takes the text's place */
  file;
  /** Why the chosen file was not taken. */
  fileError = "";
  /** Empty keeps the life of an edited key, and gives a new one the keyspace's default. */
  ttl = "";
  /** As it is typed. */
  keyText = "";
  /** After a conflict the user may type the first value again, to put it back. */
  #hasSentValue = false;

  /**
   * @param {import('./store.js').Target} target
   * @param {Stored} [original] none for a new key
   */
  constructor(target, original) {
    this.change = new Change(target, original);
    this.original = original;
    /** Why only a file can replace the value. */
    this.obstacle = original && obstacleOf(original);
    this.text = this.obstacle ? "" : (original?.text ?? "");
  }

  get value() {
    return this.file?.value ?? encode(this.text);
  }

  /** Otherwise the value is not sent: a write gives it a new ETag, and its holder loses a lock. */
  get writesValue() {
    const { original, file } = this;
    if (!original || this.#hasSentValue) return true;
    if (file) return !isSame(file.value, original.value);
    return !this.obstacle && this.text !== original.text;
  }

  get changesOnlyTtl() {
    return !this.writesValue && this.ttl !== "";
  }

  /** Whether the user would lose something if the dialog closed. */
  get hasEdits() {
    return this.ttl !== "" || (this.original ? this.writesValue : this.value.length > 0);
  }

  get textError() {
    return encodingError(this.keyText) ?? (this.file ? undefined : encodingError(this.text));
  }

  get ttlError() {
    if (this.ttl) return ttlError(this.ttl);
    // A key that has expired has no time left to keep.
    const hasExpired =
      !this.change.stored && (this.original?.expiresAtMillis ?? Infinity) < Date.now();
    return hasExpired ? "Give the key a new TTL, or none." : undefined;
  }

  /** @returns {Promise<import('./change.js').Outcome | 'unchanged'>} */
  async save() {
    const { change, ttl } = this;
    if (this.changesOnlyTtl) return change.attempt("PATCH", { query: { ttl } }, () => false);
    if (!this.writesValue) return "unchanged";
    this.#hasSentValue = true;
    if (this.#nodeKeepsTtl) {
      try {
        return await this.#put("keep");
      } catch (caught) {
        // A user without an admin level can't see the cluster's feature level.
        if (asProblem(caught).type !== "not-available") throw caught;
      }
    }
    // A renewal changes no ETag, so only a new read tells the time that is left.
    const latest = this.#keepsTtl ? (await read(change)).stored : undefined;
    return this.#put(this.#statedTtl(latest ?? change.stored));
  }

  /** kv has no verb that changes only a TTL. */
  command() {
    if (!this.writesValue) return undefined;
    const ttl = this.#nodeKeepsTtl ? "keep" : this.#statedTtl(this.change.stored);
    return this.change.command("put", ttl ? ["--ttl", ttl] : [], [this.#operand()]);
  }

  #put(/** @type {string | undefined} */ ttl) {
    const { change, value } = this;
    const isMine = (/** @type {Stored | undefined} */ now) =>
      change.unknown && now !== undefined && isSame(now.value, value);
    return change.attempt("PUT", { body: value, query: { ttl } }, isMine);
  }

  get #keepsTtl() {
    return this.original !== undefined && !this.ttl && !this.change.isLeaderless;
  }

  /** A key that is gone has no TTL that a node could keep. */
  get #nodeKeepsTtl() {
    const level = live.overview?.cluster.level ?? KEPT_TTLS_LEVEL;
    return this.#keepsTtl && this.change.stored !== undefined && level >= KEPT_TTLS_LEVEL;
  }

  /** The typed TTL, or else the time that the key has left. */
  #statedTtl(/** @type {Stored | undefined} */ stored) {
    if (this.change.isLeaderless) return undefined;
    if (this.ttl || !this.original) return this.ttl;
    const { expiresAtMillis } = stored ?? this.original;
    if (expiresAtMillis !== undefined) return ttlUntil(expiresAtMillis);
    // Without "none" the keyspace's default would apply.
    return "none";
  }

  /** kv takes "-" for standard input, and "@" for a file. */
  #operand() {
    const { text, file } = this;
    if (file) return `@${printable(file.name)}`;
    const isWord =
      text.length <= COMMAND_VALUE_MAX && printable(text) === text && !/^(@|-$)/.test(text);
    return isWord && !this.obstacle ? text : "@FILE";
  }
}

function isSame(/** @type {Uint8Array} */ one, /** @type {Uint8Array} */ other) {
  return one.length === other.length && one.every((byte, at) => byte === other[at]);
}

function obstacleOf(/** @type {Stored} */ { value, text }) {
  if (text === undefined) return "This value is not UTF-8 text.";
  if (value.length > TEXT_BYTES_MAX) return "This value is above 64 KiB.";
  return text.includes("\r")
    ? "This value has carriage returns, which an editor here would drop."
    : undefined;
}
