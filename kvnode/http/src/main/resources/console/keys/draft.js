// What the user has entered for a key, and how it is saved.
import { live } from "../app/live.js";
import { printable } from "../ui/format.js";
import { encode, encodingError } from "./bytes.js";
import { Change } from "./change.js";
import { read } from "./store.js";
import { ttlUntil } from "./ttl.js";
import { TEXT_BYTES_MAX } from "./value.js";

/** @typedef {import('./store.js').Stored} Stored */

const COMMAND_VALUE_MAX = 120;

export class Draft {
  /** @type {{ name: string, value: Uint8Array<ArrayBuffer> } | undefined} takes the text's place */
  file;
  /** Why the chosen file was not taken. */
  fileError = "";
  /** Empty keeps the life of an edited key, and gives a new one the keyspace's default. */
  ttl = "";
  /** As it is typed. */
  keyText = "";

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

  /** A value that can't be edited is written again as it is, as to change only its TTL. */
  get value() {
    return (
      this.file?.value ?? (this.obstacle && this.original ? this.original.value : encode(this.text))
    );
  }

  get textError() {
    return encodingError(this.keyText) ?? (this.file ? undefined : encodingError(this.text));
  }

  /** A key that has expired has no time left to keep. */
  get ttlError() {
    const hasExpired =
      !this.change.stored && (this.original?.expiresAtMillis ?? Infinity) < Date.now();
    return hasExpired && !this.ttl.trim() ? "Give the key a new TTL, or none." : undefined;
  }

  async save() {
    const { change, value } = this;
    const keepsTtl = this.original && !this.ttl.trim() && !change.isLeaderless;
    // A renewal changes no ETag, so only a new read tells the time that is left.
    const latest = keepsTtl ? (await read(change)).stored : undefined;
    const options = { body: value, query: { ttl: this.#ttl(latest ?? change.stored) } };
    const isMine = (/** @type {Stored | undefined} */ now) =>
      change.unknown &&
      now?.value.length === value.length &&
      now.value.every((byte, at) => byte === value[at]);
    return change.attempt("PUT", options, isMine);
  }

  command() {
    const ttl = this.#ttl(this.change.stored);
    return this.change.command("put", ttl ? ["--ttl", ttl] : [], [this.#operand()]);
  }

  #ttl(/** @type {Stored | undefined} */ stored) {
    if (this.change.isLeaderless) return undefined;
    if (this.ttl.trim() || !this.original) return this.ttl.trim();
    const { expiresAtMillis } = stored ?? this.original;
    if (expiresAtMillis !== undefined) return ttlUntil(expiresAtMillis);
    // Without "none" the keyspace's default would apply. Feature level 1 has neither.
    return live.overview?.cluster.level === 1 ? undefined : "none";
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

function obstacleOf(/** @type {Stored} */ { value, text }) {
  if (text === undefined) return "This value is not UTF-8 text.";
  if (value.length > TEXT_BYTES_MAX) return "This value is above 64 KiB.";
  return text.includes("\r")
    ? "This value has carriage returns, which an editor here would drop."
    : undefined;
}
