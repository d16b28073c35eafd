import type { Data } from "./entry.ts";

export interface CallOptions {
  signal?: AbortSignal | undefined;
  /** Replaces the client's timeout. A range or a batch has it anew for each request. */
  timeoutMs?: number | undefined;
  /** Gets the `Server-Timing` of the answer: the stages of the request in the nodes. */
  explain?: ((serverTiming: string) => void) | undefined;
}

export interface ReadOptions extends CallOptions {
  /** With "stale" any replica answers, and the value may be old. The default is "linearizable". */
  consistency?: "linearizable" | "lease" | "stale" | undefined;
  /** How old the value of a stale read may be. */
  maxStalenessMs?: number | undefined;
  /** How many replicas must answer in a leaderless keyspace. */
  replicas?: "one" | "quorum" | undefined;
}

export interface GetOptions extends ReadOptions {
  /** The read fails with `precondition-failed` if the key has another ETag. */
  ifMatch?: bigint;
  /** The read fails with `precondition-failed` while the key has this ETag. */
  ifChanged?: bigint | undefined;
  /** Lets the read wait so long until the key exists, or with `ifChanged` until it changes. */
  waitMs?: number | undefined;
}

export interface AtomicOptions extends CallOptions {
  /** Lets you repeat the write after `outcome-unknown`, for nine minutes. It has 1 to 64 printable ASCII characters. */
  idempotencyKey?: string | undefined;
}

export interface WriteOptions extends AtomicOptions, Condition {
  /** How many replicas must confirm in a leaderless keyspace. */
  replicas?: "one" | "quorum" | undefined;
}

/** Unless it holds, a write fails with `precondition-failed`. A write takes one of these. */
export interface Condition {
  /** The key has this ETag. */
  ifMatch?: bigint;
  ifExists?: boolean | undefined;
  ifAbsent?: boolean | undefined;
}

/** From a second to 3,650 days. With "none" the key stays, also in a keyspace with a default TTL. */
export type Ttl = number | "none";

export interface PutSettings {
  /** With "keep" an existing key keeps its expiry. A put without a TTL removes an earlier one. */
  ttlMs?: Ttl | "keep" | undefined;
}

export interface PutOptions extends WriteOptions, PutSettings {
  /** Lets a put with `ifAbsent` wait so long in line until the key is free. With an idempotency key, 50 s at most. */
  waitMs?: number | undefined;
}

export interface AddSettings {
  /** The add fails with `out-of-range` if the sum is lower. */
  min?: bigint | number | undefined;
  /** The add fails with `out-of-range` if the sum is higher. */
  max?: bigint | number | undefined;
  /** Applies only if the add creates the key. */
  ttlMs?: Ttl | undefined;
  /** Applies also to an existing key that has no TTL, even if the sum is out of range. */
  ttlIfNoneMs?: number | undefined;
}

export interface AddOptions extends WriteOptions, AddSettings {}

/** An operation in a batch. A check changes nothing, and fails unless its condition holds. */
export type Operation =
  | { op: "get"; key: Data }
  | ({ op: "put"; key: Data; value: Data } & PutSettings & Condition)
  | ({ op: "add"; key: Data; by: bigint | number } & AddSettings & Condition)
  | ({ op: "touch"; key: Data; ttlMs: Ttl } & Condition)
  | ({ op: "delete"; key: Data } & Condition)
  | ({ op: "check"; key: Data } & Condition);

export const CALL_OPTIONS = ["signal", "timeoutMs", "explain"];
export const READ_OPTIONS = [...CALL_OPTIONS, "consistency", "maxStalenessMs", "replicas"];

export const millis = (ms: number): string => `${Math.ceil(ms)}ms`;

/** Returns the parameters of a query that have a value. */
export const queryOf = (parameters: Record<string, string | number | boolean | undefined>): string[] =>
  Object.entries(parameters).flatMap(([name, value]) =>
    value === undefined ? [] : `${name}=${encodeURIComponent(value)}`,
  );

export const readQuery = ({ consistency, maxStalenessMs, replicas }: ReadOptions): string[] =>
  queryOf({
    consistency,
    "max-staleness": maxStalenessMs === undefined ? undefined : millis(maxStalenessMs),
    r: replicas,
  });
