import { setTimeout as sleep } from "node:timers/promises";
import { Call, type Plan } from "./call.ts";
import type { Entry } from "./entry.ts";
import { KvorumError } from "./errors.ts";
import { Failure } from "./failure.ts";
import { ValidOperation } from "./operation.ts";
import type { Operation } from "./options.ts";
import type { RoutedTarget } from "./single.ts";
import { onAbort, stopwatch } from "./time.ts";

/** A holder gives its lock up after this share of the TTL without a renewal, which leaves it time to stop. */
const HELD_SHARE = 3 / 5;
export const RENEWAL_SHARE = 1 / 5;

/** The key of a lock. Its requests are never joined: nodes keep a reserve of the rate limit for single renewals. */
export class LockKey {
  readonly target: RoutedTarget;
  readonly key: string | Buffer;
  readonly ttlMs: number;

  constructor(target: RoutedTarget, key: string | Buffer, ttlMs: number) {
    this.target = target;
    this.key = key;
    this.ttlMs = ttlMs;
  }

  send(operation: ValidOperation, plan: Partial<Plan> = {}): Promise<Entry | Failure> {
    const { cluster, routes, name } = this.target;
    const timeoutMs = Math.min(
      cluster.timeoutMs,
      this.ttlMs * (HELD_SHARE - RENEWAL_SHARE),
      plan.timeoutMs ?? Infinity,
    );
    const { leader } = routes.laneOf(operation);
    const kind = operation.isWrite ? "write" : "read";
    return new Call(this.target, { kind, key: this.key, leader, isForLock: true, ...plan, timeoutMs }).run(
      operation.toRequest(name),
    );
  }

  /** Returns false if the lock is lost. It needs no writer, so it works while a shard has no room for writers. */
  async renew(token: bigint, plan: Partial<Plan> = {}): Promise<boolean> {
    const touch = new ValidOperation("touch", this.key, { ttlMs: this.ttlMs, ifMatch: token });
    return !((await this.send(touch, { ...plan, kind: "idempotent write" })) instanceof Failure);
  }

  /** Returns false if the lock was lost. */
  async free(token: bigint): Promise<boolean> {
    return !((await this.send(new ValidOperation("delete", this.key, { ifMatch: token }))) instanceof Failure);
  }
}

/**
 * A key with a TTL that is renewed until `release`. It is not reentrant, and it also excludes `kv lock` and the other
 * clients. A process may be paused, and go on after another has taken the lock. So fence writes with `check` or `token`.
 */
export class Lock implements AsyncDisposable {
  /** The fencing token: each holder has a higher one. */
  readonly token: bigint;
  /** Makes an atomic batch in the lock's keyspace fail unless the lock is still held. */
  readonly check: Operation;
  /** @internal */
  readonly lockKey: LockKey;

  readonly #ended = new AbortController();
  /** Counts from the sending of the last renewal. Otherwise a late answer would prolong a lock that another has by then. */
  #ageMs: () => number;
  #released: Promise<void> | undefined;

  /** @internal */
  constructor(lockKey: LockKey, token: bigint, ageMs: () => number) {
    this.lockKey = lockKey;
    this.token = token;
    this.check = { op: "check", key: lockKey.key, ifMatch: token };
    this.#ageMs = ageMs;
    void this.#keepRenewing();
  }

  /**
   * Is aborted by `release`, or with the error `lock-lost`: when the key was changed, or after three fifths of the TTL
   * without a renewal.
   */
  get signal(): AbortSignal {
    // After a pause, the application may run before the renewals.
    if (this.#leftMs <= 0) this.#lose("it was not renewed in time");
    return this.#ended.signal;
  }

  /** Frees the lock, and fails with `lock-lost` if it was lost before. Further calls have the same result. */
  release(): Promise<void> {
    return (this.#released ??= this.lockKey.target.cluster.finishBeforeClose(this.#release()));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  async #release(): Promise<void> {
    const loss: unknown = this.signal.reason;
    this.#ended.abort(new KvorumError("lock-lost", "the lock was released"));
    const wasHeld = await this.lockKey.free(this.token).catch((error: unknown) => Promise.reject(loss ?? error));
    if (loss || !wasHeld) throw loss ?? this.#lossBy(CHANGED);
  }

  /** The pauses between renewals don't keep the program running. Otherwise a forgotten lock would be held for ever. */
  async #keepRenewing(): Promise<void> {
    const { ttlMs, target } = this.lockKey;
    const { signal } = this.#ended;
    const stopListening = onAbort(target.cluster.closed, () => this.#lose("the client is closed"));
    for (let cause: unknown; !signal.aborted;) {
      try {
        const pauseMs = Math.max(ttlMs * RENEWAL_SHARE - this.#ageMs(), ttlMs / 50);
        await sleep(Math.min(pauseMs, Math.max(this.#leftMs, 1), 2 ** 31 - 1), undefined, { signal, ref: false });
        if (this.#leftMs <= 0) return this.#lose("it was not renewed in time", cause);
        const ageMs = stopwatch();
        if (await this.lockKey.renew(this.token, { signal, timeoutMs: Math.max(this.#leftMs, 1) })) this.#ageMs = ageMs;
        else this.#lose(CHANGED);
      } catch (error) {
        cause = error; // The next round tries again, or reports it as the cause of the loss.
      } finally {
        if (signal.aborted) stopListening();
      }
    }
  }

  get #leftMs(): number {
    return this.lockKey.ttlMs * HELD_SHARE - this.#ageMs();
  }

  #lose(why: string, cause?: unknown): void {
    if (!this.#ended.signal.aborted) this.#ended.abort(this.#lossBy(why, cause));
  }

  #lossBy(why: string, cause?: unknown): KvorumError {
    return new KvorumError(
      "lock-lost",
      `the lock ${JSON.stringify(this.lockKey.key.toString())} is lost: ${why}`,
      undefined,
      cause,
    );
  }
}

const CHANGED = "its key was deleted or changed, or has expired";
