import { type Answer, parseETag } from "./answer.ts";
import { bytesOf, type Data, Entry } from "./entry.ts";
import { checkNames, errorOf, type KvorumError } from "./errors.ts";
import type { Request } from "./exchange.ts";
import { Failure } from "./failure.ts";
import type { Headers } from "./headers.ts";
import {
  type AddSettings,
  type Condition,
  millis,
  type Operation,
  type PutSettings,
  queryOf,
  type Ttl,
} from "./options.ts";

export const KEY_BYTES_MAX = 1024;
export const VALUE_BYTES_MAX = 1 << 20;
const TTL_MS_MIN = 1000;
const TTL_MS_MAX = 3650 * 24 * 60 * 60 * 1000;

/** The shortest TTL that nodes take and that lasts so long. */
export const nearestTtl = (ms: number): Ttl => (ms > TTL_MS_MAX ? "none" : Math.max(ms, TTL_MS_MIN));

const CONDITIONS = ["ifMatch", "ifExists", "ifAbsent"];

/** For each kind of operation: the method of a request for it alone, and the settings that it takes. */
export const KINDS = {
  get: { method: "GET", settings: [] },
  put: { method: "PUT", settings: ["ttlMs", ...CONDITIONS] },
  add: { method: "PATCH", settings: ["min", "max", "ttlMs", "ttlIfNoneMs", ...CONDITIONS] },
  touch: { method: "PATCH", settings: CONDITIONS },
  delete: { method: "DELETE", settings: CONDITIONS },
  check: { method: "", settings: CONDITIONS },
} satisfies Record<Operation["op"], { method: string; settings: string[] }>;

const ARGUMENTS: Record<string, string[]> = { put: ["value"], add: ["by"], touch: ["ttlMs"] };

/** Proxies merge slashes, resolve dots, and decode twice. Only such a key goes into the path. */
const SURVIVES_PROXIES = /^[\w~:-][\w.~:-]*(?:\/[\w~:-][\w.~:-]*)*$/;

type Settings = Condition &
  PutSettings &
  Omit<AddSettings, "ttlMs"> & { value?: Data; by?: bigint | number; ifChanged?: bigint | undefined };

/** The members of a line of a batch, beside its kind, key and value. */
export type Members = Partial<
  Record<"ttl" | "ttlIfNone" | "by" | "min" | "max" | "ifMatch" | "ifNoneMatch" | "ifDeadline", string | undefined>
> & { ttlMs?: number };

/** Copies bytes, because a retry must send what the first attempt has sent. Returns undefined for anything else. */
export function copyOf(data: unknown): string | Buffer | undefined {
  if (typeof data === "string") return data.isWellFormed() ? data : undefined;
  return data instanceof Uint8Array ? Buffer.from(data) : undefined;
}

/** An operation that a node won't find malformed. A malformed line would make it reject the whole batch. */
export class ValidOperation {
  readonly op: Operation["op"];
  readonly key: string | Buffer;
  readonly value: string | Buffer | undefined;
  members: Members = {};

  static ofBatch(operation: Operation): ValidOperation {
    const { op, key } = operation;
    if (!Object.hasOwn(KINDS, op)) throw invalid(String(key), `op must be one of ${Object.keys(KINDS).join(", ")}`);
    checkNames(operation, ["op", "key", ...(ARGUMENTS[op] ?? []), ...KINDS[op].settings], `a ${op} in a batch`);
    return new ValidOperation(op, key, operation);
  }

  constructor(op: Operation["op"], key: Data, settings: Settings & { key?: Data }) {
    this.op = op;
    this.key = copyOf(key) ?? "";
    if (this.key.length === 0)
      throw invalid(String(key), "a key must be bytes or well-formed text, and not empty", "bad-key");
    if (Buffer.byteLength(this.key) > KEY_BYTES_MAX)
      throw invalid(this.key, "the key has over 1,024 bytes", "key-too-long", 414);
    if (op === "get" && settings.ifChanged === undefined && !("ifMatch" in settings)) return;
    if (op === "put") this.value = this.#valueOf(settings.value);
    this.members = { ...this.#conditionOf(settings), ...(op === "add" && this.#amountsOf(settings)) };
    if (settings.ttlMs !== undefined || op === "touch") this.members.ttl = this.#ttlOf(settings.ttlMs);
  }

  get isWrite(): boolean {
    return this.op !== "get" && this.op !== "check";
  }

  /** About the number of bytes in its key and value. */
  get length(): number {
    return this.key.length + (this.value?.length ?? 0);
  }

  /** Is the same for the text and for the bytes of a key. */
  get keyId(): string {
    return keyIdOf(this.key);
  }

  toLine(): string {
    const line: Record<string, unknown> = { op: this.op };
    for (const name of ["key", "value"] as const) {
      const data = this[name];
      if (typeof data === "object") line[`${name}64`] = data.toString("base64url");
      else line[name] = data;
    }
    return `${JSON.stringify(Object.assign(line, this.members))}\n`;
  }

  toRequest(keyspace: string, query: readonly string[] = [], headers: Headers = {}): Request<Entry> {
    const { ifMatch, ifNoneMatch, by, min, max, ttl, ttlIfNone } = this.members;
    const inPath = typeof this.key === "string" && SURVIVES_PROXIES.test(this.key) ? this.key : undefined;
    const key64 = inPath ? undefined : bytesOf(this.key).toString("base64url");
    return {
      method: KINDS[this.op].method,
      path: inPath ? `/kv/${keyspace}/${inPath}` : `/kv/${keyspace}`,
      query: [...queryOf({ key64, add: by, min, max, ttl, "ttl-if-none": ttlIfNone }), ...query],
      headers: {
        ...headers,
        ...(ifMatch && { "if-match": ifMatch }),
        ...(ifNoneMatch && { "if-none-match": ifNoneMatch }),
      },
      body: this.value,
      read: (answer) =>
        answer.status === 304 && this.op === "get" && ifNoneMatch
          ? answer.failure(304, { type: "precondition-failed", detail: "the key has not changed" })
          : (this.#entryIn(answer) ?? answer.foreign),
    };
  }

  /** Recognises a node's success by what proxies keep of it. */
  #entryIn(answer: Answer): Entry | undefined {
    const { status, body } = answer;
    const [tag, ttlMs] = [answer.header("etag"), answer.header("kvorum-ttl-ms")];
    const etag = parseETag(tag);
    if (etag === 0n && (tag !== undefined || answer.header("cache-control") !== "no-cache")) return undefined;
    const entry = new Entry(this.key, body, etag, ttlMs === undefined ? undefined : Number(ttlMs));
    if (this.op === "delete") return status === 204 ? entry : undefined;
    if (this.op === "get") {
      // Web pages can have numbers as ETags, too.
      const isValue = answer.hasType("application/octet-stream") || (etag !== 0n && !answer.hasType("text/html"));
      return status === 200 && isValue && !answer.isCompressed ? entry : undefined;
    }
    const hasExpectedBody = this.op === "add" ? /^-?\d+$/.test(body.toString()) : body.length === 0;
    return (status === 200 || status === 201) && hasExpectedBody ? entry : undefined;
  }

  #valueOf(given: unknown): string | Buffer {
    const value = copyOf(given);
    if (value === undefined) throw invalid(this.key, "a value must be bytes or well-formed text");
    if (Buffer.byteLength(value) > VALUE_BYTES_MAX)
      throw invalid(this.key, "the value has over 1 MiB", "body-too-large", 413);
    return value;
  }

  #conditionOf(condition: Settings): Members {
    const given: Members[] = [];
    const tagOf = (etag: unknown): string => {
      if (typeof etag === "bigint") return `"${etag}"`;
      throw invalid(this.key, "an ETag must be a bigint. For a missing key, use ifAbsent");
    };
    // `ifMatch: entry?.etag` must not turn into a write without a condition.
    if ("ifMatch" in condition) given.push({ ifMatch: tagOf(condition.ifMatch) });
    if (condition.ifChanged !== undefined) given.push({ ifNoneMatch: tagOf(condition.ifChanged) });
    if (condition.ifExists) given.push({ ifMatch: "*" });
    if (condition.ifAbsent) given.push({ ifNoneMatch: "*" });
    if (given.length > 1) throw invalid(this.key, "it has several conditions");
    if (given.length === 0 && this.op === "check") throw invalid(this.key, "a check needs a condition");
    return given[0] ?? {};
  }

  #amountsOf({ by, min, max, ttlMs, ttlIfNoneMs }: Settings): Members {
    const members: Members = { by: this.#integerOf("the amount", by) };
    if (min !== undefined) members.min = this.#integerOf("min", min);
    if (max !== undefined) members.max = this.#integerOf("max", max);
    if (min !== undefined && max !== undefined && min > max) throw invalid(this.key, "min is above max");
    if (ttlIfNoneMs === undefined) return members;
    if (ttlMs !== undefined || typeof ttlIfNoneMs !== "number") {
      throw invalid(this.key, "ttlIfNoneMs must be a number, and takes the place of ttlMs");
    }
    return { ...members, ttlIfNone: this.#ttlOf(ttlIfNoneMs) };
  }

  /** A larger `number` may have been rounded already. */
  #integerOf(name: string, given: bigint | number | undefined): string {
    if (typeof given === "bigint" ? BigInt.asIntN(64, given) === given : Number.isSafeInteger(given))
      return String(given);
    throw invalid(this.key, `${name} must be a bigint of 64 bits, or a whole number below 2^53, and not ${given}`);
  }

  #ttlOf(ttl: PutSettings["ttlMs"]): string {
    if (ttl === "none" || (ttl === "keep" && this.op === "put")) return ttl;
    if (typeof ttl === "number" && ttl >= TTL_MS_MIN && ttl <= TTL_MS_MAX) return millis(ttl);
    throw invalid(this.key, `a TTL must be from 1,000 ms to 3,650 days, and not ${ttl}`);
  }
}

export const keyIdOf = (key: string | Buffer): string =>
  typeof key === "string" && Buffer.byteLength(key) === key.length ? key : bytesOf(key).toString("latin1");

export function invalid(key: string | Buffer, detail: string, type = "bad-body", status = 400): KvorumError {
  return errorOf({ failure: new Failure({ status, type, detail }).withKey(key) });
}
