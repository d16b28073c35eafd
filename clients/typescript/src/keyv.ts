import { createHash } from "node:crypto";
import { EventEmitter } from "node:events";
import { type KeyvStorageCapability, keyvStorageCapability, type KeyvStorageEntry } from "keyv";
import { KvorumError } from "./errors.ts";
import type { Keyspace } from "./keyspace.ts";
import { KEY_BYTES_MAX, nearestTtl, VALUE_BYTES_MAX } from "./operation.ts";

export interface KeyvKvorumOptions {
  /** Comes before all keys: "keyv/" by default. */
  prefix?: string | undefined;
}

/** A store for Keyv. The client joins the concurrent calls of the methods for many keys. */
export class KeyvKvorum extends EventEmitter {
  /** Keyv sets it. */
  namespace: string | undefined;
  readonly #keyspace: Keyspace;
  readonly #prefix: string;

  constructor(keyspace: Keyspace, { prefix = "keyv/" }: KeyvKvorumOptions = {}) {
    super();
    this.#keyspace = keyspace;
    this.#prefix = prefix;
  }

  get capabilities(): KeyvStorageCapability {
    return keyvStorageCapability(this);
  }

  async get(key: string): Promise<string | undefined> {
    return (await this.#keyspace.get(this.#keyOf(key)))?.text;
  }

  /** A value above the limit is not stored. The key is deleted then, so that no older value is served. */
  async set(key: string, value: unknown, expires?: number): Promise<boolean> {
    if (typeof value !== "string")
      throw new KvorumError("rejected", "the store takes only text: keep Keyv's serialization on");
    const ttlMs = expires === undefined ? Infinity : expires - Date.now();
    const fits = Buffer.byteLength(value) <= VALUE_BYTES_MAX;
    if (fits && ttlMs > 0) await this.#keyspace.put(this.#keyOf(key), value, { ttlMs: nearestTtl(ttlMs) });
    else await this.delete(key);
    return fits;
  }

  async delete(key: string): Promise<boolean> {
    return this.#keyspace.delete(this.#keyOf(key));
  }

  async has(key: string): Promise<boolean> {
    return (await this.#keyspace.get(this.#keyOf(key))) !== undefined;
  }

  async getMany(keys: string[]): Promise<(string | undefined)[]> {
    return Promise.all(keys.map((key) => this.get(key)));
  }

  /** If a key comes twice, its last entry wins. */
  async setMany(entries: KeyvStorageEntry<unknown>[]): Promise<boolean[]> {
    const last = new Map(entries.map((entry) => [entry.key, entry]));
    const results = new Map(last.values().map(({ key, value, expires }) => [key, this.set(key, value, expires)]));
    return Promise.all(entries.map(async ({ key }) => (await results.get(key)) === true));
  }

  async deleteMany(keys: string[]): Promise<boolean[]> {
    return Promise.all(keys.map((key) => this.delete(key)));
  }

  async hasMany(keys: string[]): Promise<boolean[]> {
    return Promise.all(keys.map((key) => this.has(key)));
  }

  async clear(): Promise<void> {
    await this.#keyspace.deleteRange({ prefix: this.#folder });
  }

  /** Leaves out the keys that were too long to store as they are. */
  async *iterator(): AsyncGenerator<[string, string], void> {
    const prefix = `${this.#folder}/`;
    for await (const { key, text } of this.#keyspace.scan({ prefix })) yield [key.slice(prefix.length), text];
  }

  /** A namespace can't reach into the folder of another one, because its colons are escaped. */
  get #folder(): string {
    return `${this.#prefix}${encodeURIComponent(this.namespace ?? "")}:`;
  }

  #keyOf(key: string): string {
    const whole = `${this.#folder}/${key}`;
    if (Buffer.byteLength(whole) <= KEY_BYTES_MAX && whole.isWellFormed()) return whole;
    return `${this.#folder}~${createHash("sha256").update(key, "utf16le").digest("base64url")}`;
  }
}
