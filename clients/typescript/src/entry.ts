import { isUtf8 } from "node:buffer";
import { inspect } from "node:util";
import { KvorumError } from "./errors.ts";

/** A key or a value. Text is stored as UTF-8. */
export type Data = string | Uint8Array;

/** A key with its value. */
export class Entry {
  /** The version of the key. Each write but a touch raises it. It is 0 if a proxy has removed it. */
  readonly etag: bigint;
  /** The time that is left. It is undefined if the key doesn't expire, and in a watch. */
  readonly ttlMs: number | undefined;
  readonly #key: string | Buffer;
  /** The number of its bytes if only that was read. */
  readonly #value: string | Buffer | number | undefined;

  /** @internal */
  constructor(key: string | Buffer, value: string | Buffer | number | undefined, etag: bigint, ttlMs?: number) {
    this.#key = key;
    this.#value = value;
    this.etag = etag;
    this.ttlMs = ttlMs;
  }

  /** Throws if the key is not UTF-8. */
  get key(): string {
    return textOf(this.#key, "a key is not UTF-8: use keyBytes");
  }

  get keyBytes(): Buffer {
    return bytesOf(this.#key);
  }

  /** The value as text. Throws if it is not UTF-8. */
  get text(): string {
    return textOf(this.#wholeValue, "a value is not UTF-8: use bytes");
  }

  get bytes(): Buffer {
    return bytesOf(this.#wholeValue);
  }

  /** The number of bytes in the value, also if the value was not read. */
  get size(): number {
    return typeof this.#value === "number" ? this.#value : Buffer.byteLength(this.#wholeValue);
  }

  /** The value as a counter. */
  get counter(): bigint {
    if (!/^-?\d+$/.test(this.text))
      throw new KvorumError("not-a-number", `the value of ${inspect(this.#key)} is no counter`);
    return BigInt(this.text);
  }

  /** @internal */
  withTtl(ttlMs: number | undefined): Entry {
    return new Entry(this.#key, this.#value, this.etag, ttlMs);
  }

  get #wholeValue(): string | Buffer {
    if (typeof this.#value === "string" || typeof this.#value === "object") return this.#value;
    throw new KvorumError("rejected", `this entry of ${inspect(this.#key)} came without a value`);
  }

  /** @internal */
  [inspect.custom](): object {
    const content = typeof this.#value === "number" ? { size: this.#value } : { value: readable(this.#value) };
    return { key: readable(this.#key), ...content, etag: this.etag, ttlMs: this.ttlMs };
  }
}

export function requiredETag({ etag }: Entry): bigint {
  if (etag === 0n) throw new KvorumError("rejected", "the answer has no ETag: a proxy must keep that header");
  return etag;
}

export const bytesOf = (data: string | Buffer): Buffer => (typeof data === "string" ? Buffer.from(data) : data);

const readable = <T>(data: T): T | string => (Buffer.isBuffer(data) && isUtf8(data) ? data.toString() : data);

/** A replacement character would turn a key into another one. */
export function textOf(data: string | Buffer, complaint: string): string {
  const text = readable(data);
  if (typeof text !== "string") throw new KvorumError("rejected", complaint);
  return text;
}
