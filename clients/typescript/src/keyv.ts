import { createHash } from "node:crypto";
import { EventEmitter } from "node:events";
import { type KeyvStorageCapability, keyvStorageCapability, type KeyvStorageEntry } from "keyv";
import type { Entry } from "./entry.ts";
import { KvorumError } from "./errors.ts";
import type { Keyspace } from "./keyspace.ts";
import { KEY_BYTES_MAX, nearestTtl, VALUE_BYTES_MAX } from "./operation.ts";
import type { Operation } from "./options.ts";

export interface KeyvKvorumOptions {
  /** Comes before all keys: "keyv/" by default. */
  prefix?: string | undefined;
}

/** A store for Keyv. */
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
    const write = this.#writeOf({ key, value, expires });
    await (write.op === "put" ? this.#keyspace.put(write.key, write.value, { ttlMs: write.ttlMs }) : this.delete(key));
    return fits(value);
  }

  async delete(key: string): Promise<boolean> {
    return this.#keyspace.delete(this.#keyOf(key));
  }

  async has(key: string): Promise<boolean> {
    return (await this.#keyspace.get(this.#keyOf(key))) !== undefined;
  }

  async getMany(keys: string[]): Promise<(string | undefined)[]> {
    return (await this.#batch(keys.map((key) => ({ op: "get", key: this.#keyOf(key) })))).map((entry) => entry?.text);
  }

  async setMany(entries: KeyvStorageEntry<unknown>[]): Promise<boolean[]> {
    await this.#batch(entries.map((entry) => this.#writeOf(entry)));
    return entries.map(({ value }) => fits(value));
  }

  async deleteMany(keys: string[]): Promise<boolean[]> {
    return (await this.#batch(keys.map((key) => ({ op: "delete", key: this.#keyOf(key) })))).map(Boolean);
  }

  async hasMany(keys: string[]): Promise<boolean[]> {
    return (await this.getMany(keys)).map((text) => text !== undefined);
  }

  async clear(): Promise<void> {
    await this.#keyspace.deleteRange({ prefix: this.#folder });
  }

  /** Leaves out the keys that were too long to store as they are. */
  async *iterator(): AsyncGenerator<[string, string], void> {
    const prefix = `${this.#folder}/`;
    for await (const { key, text } of this.#keyspace.scan({ prefix })) yield [key.slice(prefix.length), text];
  }

  /** If a key comes twice, only its last operation is sent. */
  async #batch(operations: Operation[]): Promise<(Entry | undefined)[]> {
    const last = [...new Map(operations.map((operation) => [operation.key, operation])).values()];
    const entries = new Map((await this.#keyspace.batch(last)).map((entry, index) => [last[index]?.key, entry]));
    return operations.map(({ key }) => entries.get(key));
  }

  #writeOf({ key, value, expires = Infinity }: KeyvStorageEntry<unknown>): Operation {
    const ttlMs = expires - Date.now();
    if (fits(value) && ttlMs > 0) return { op: "put", key: this.#keyOf(key), value, ttlMs: nearestTtl(ttlMs) };
    return { op: "delete", key: this.#keyOf(key) };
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

function fits(value: unknown): value is string {
  if (typeof value === "string") return Buffer.byteLength(value) <= VALUE_BYTES_MAX;
  throw new KvorumError("rejected", "the store takes only text: keep Keyv's serialization on");
}
