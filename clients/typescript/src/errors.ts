import type { Failure } from "./failure.ts";

/** What has gone wrong. Only after `outcome-unknown` may the call have changed anything. */
export type ErrorCode =
  /** The write may have been applied, or may be later. */
  | "outcome-unknown"
  /** A condition did not hold, an atomic batch has touched a missing key, or others kept changing the keys of a transaction. */
  | "precondition-failed"
  /** The sum of an add would be beyond `min`, `max` or 64 bits. */
  | "out-of-range"
  /** The value of the key of an add is no counter. */
  | "not-a-number"
  /** The history no longer has the changes after the cursor of a watch. */
  | "history-gone"
  | "lock-lost"
  /** A key, a value, an atomic batch or a snapshot is above its limit. */
  | "too-large"
  /** The token is missing or wrong, or its user lacks a permission. */
  | "denied"
  /** No node has served the call in its time. */
  | "unavailable"
  /** The signal of the call was aborted. Its reason is the `cause`. */
  | "aborted"
  | "closed"
  /** Anything else that the client, a node or a proxy refuses. `type` may say more. */
  | "rejected";

/** The error of all calls. Tell its kinds apart with a `switch` on `code`. */
export class KvorumError extends Error {
  override readonly name: string = "KvorumError";
  readonly code: ErrorCode;
  /** A node's type of problem in the last attempt, such as "quota-exceeded". */
  readonly type: string | undefined;
  /** The HTTP status of the last attempt, if it had an answer. */
  readonly status: number | undefined;
  /** The key of the operation that has failed. */
  readonly key: string | undefined;
  readonly #failure: Failure | undefined;

  /** @internal */
  constructor(code: ErrorCode, message: string, failure?: Failure, cause: unknown = failure?.cause) {
    super(message, cause === undefined ? {} : { cause });
    this.code = code;
    this.type = failure?.type || undefined;
    this.status = failure?.status || undefined;
    this.key = failure?.key;
    this.#failure = failure;
  }

  /** @internal */
  static failureOf(error: unknown): Failure | undefined {
    return error instanceof KvorumError ? error.#failure : undefined;
  }
}

/** Why a call has made no further attempt, although its last failure would have allowed one. */
export type Stop = keyof typeof STOPS;

const STOPS = {
  aborted: ["aborted", "the call was aborted"],
  closed: ["closed", "the client is closed"],
  timeout: ["unavailable", "the time of the call is over"],
  queue: ["unavailable", "the call has waited too long behind other calls: use a batch, or a longer timeoutMs"],
  doubt: ["unavailable", "it is too late to repeat the write safely"],
} as const satisfies Record<string, [ErrorCode, string]>;

/** How a call or a line of a batch has ended without success. */
export interface Ending {
  stop?: Stop | undefined;
  failure?: Failure | undefined;
  inDoubt?: boolean;
  signal?: AbortSignal | undefined;
}

export function errorOf({ stop, failure, inDoubt, signal }: Ending): KvorumError {
  const [code, reason] = stop ? STOPS[stop] : [failure?.code ?? "rejected"];
  const message = [inDoubt && "the outcome of the write is unknown", reason, failure].filter(Boolean).join(": ");
  return new KvorumError(inDoubt ? "outcome-unknown" : code, message, failure, signal?.reason);
}

/** Makes the error of a later step say that earlier steps may have changed something. */
export function unknownAfter(done: string, error: unknown): KvorumError {
  return new KvorumError("outcome-unknown", `${done}: ${String(error)}`, KvorumError.failureOf(error), error);
}

export const hasCode = (error: unknown, code: ErrorCode): error is KvorumError =>
  error instanceof KvorumError && error.code === code;

/** Refuses a misspelled option. With `ttl` for `ttlMs`, a key would otherwise stay for ever. */
export function checkNames(options: object, known: readonly string[], what: string): void {
  if (typeof options !== "object" || !options)
    throw new KvorumError("rejected", `the options of ${what} must be an object`);
  if ("signal" in options && options.signal !== undefined && !(options.signal instanceof AbortSignal)) {
    throw new KvorumError("rejected", `the signal of ${what} must be an AbortSignal`);
  }
  for (const name in options) {
    if (!known.includes(name))
      throw new KvorumError("rejected", `${what} takes no "${name}", only ${known.join(", ")}`);
  }
}

export function warn(message: string): void {
  process.emitWarning(message, "KvorumWarning");
}
