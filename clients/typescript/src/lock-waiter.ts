import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import type { KeyWait } from "./call.ts";
import { waitMsAfter } from "./waits.ts";
import type { RetryAfters } from "./endpoints.ts";
import { type Data, requiredETag } from "./entry.ts";
import { checkNames, errorOf, hasCode, KvorumError, unknownAfter, warn } from "./errors.ts";
import { Failure } from "./failure.ts";
import { Lock, LockKey, RENEWAL_SHARE } from "./lock.ts";
import { invalid, ValidOperation } from "./operation.ts";
import type { RoutedTarget } from "./single.ts";
import { Backoff, eitherSignal, now, sleep, stopwatch } from "./time.ts";

const SLOWDOWN_MS_MAX = 30_000;

export interface LockOptions {
  /** The lock of a dead holder is free after this time: 15 s by default. */
  ttlMs?: number | undefined;
  /** Ends only the wait for the lock. */
  signal?: AbortSignal | undefined;
}

/** Takes a lock. It waits in the line of the lock's key, and polls where the cluster has no lines. */
export class LockWaiter {
  readonly #lockKey: LockKey;
  readonly #holder = `process ${process.pid} on ${hostname()} (${randomUUID()})`;
  readonly #put: ValidOperation;
  readonly #stopped: AbortSignal;
  readonly #retryAfters: RetryAfters = new Map();
  /** Is set once a request may have taken the lock although it has failed. */
  #inDoubt = false;

  constructor(target: RoutedTarget, key: Data, options: LockOptions) {
    checkNames(options, ["ttlMs", "signal"], "a lock");
    const { ttlMs = 15_000, signal } = options;
    this.#put = new ValidOperation("put", key, { value: this.#holder, ttlMs, ifAbsent: true });
    if (typeof ttlMs !== "number") throw invalid(this.#put.key, "a lock needs a TTL");
    this.#lockKey = new LockKey(target, this.#put.key, ttlMs);
    this.#stopped = eitherSignal(target.cluster.closed, signal);
  }

  /** Goes on through outages. Its requests may share a rate limit with the holder's renewals, so it backs off from that. */
  async acquire(): Promise<Lock> {
    const since = now();
    let [pauses, slowdownMs, polls] = [new Backoff(), 0, false];
    for (;;) {
      this.#throwIfStopped();
      const [began, ms] = [now(), waitMsAfter(since)];
      try {
        // A read costs less than a write that fails. It also frees a lock that a lost request of this waiter has taken.
        const isHeld = (polls || this.#inDoubt) && (await this.#isHeldByAnother());
        const lock =
          isHeld && polls ? undefined : await this.take(polls ? undefined : { ms, since, signal: this.#stopped });
        if (lock) return lock;
        slowdownMs -= slowdownMs / 8;
      } catch (error) {
        const failure = KvorumError.failureOf(error);
        this.#inDoubt ||= hasCode(error, "outcome-unknown");
        this.#throwIfStopped();
        if (!polls && failure?.isAnyOf("bad-parameter", "not-available")) polls = true;
        else if (!failure?.isTransient)
          throw this.#inDoubt ? unknownAfter("the lock may be taken until its TTL", error) : error;
        else if (failure.status === 429) slowdownMs = Math.min(Math.max(2 * slowdownMs, 2000), SLOWDOWN_MS_MAX);
        else warn(`no node has served the request for a lock, and the client keeps trying: ${String(failure)}`);
      }
      const freeInMs = this.#lockKey.target.cluster.endpoints.firstFreeInMs(this.#retryAfters);
      if (now() - began >= ms && freeInMs === 0)
        pauses = new Backoff(); // The next request keeps the place in the line.
      else await sleep(Math.max(pauses.next() + slowdownMs, freeInMs), this.#stopped);
    }
  }

  /** Returns undefined if the lock is held. It learns the outcome of its request even if the waiter is stopped meanwhile. */
  async take(wait?: KeyWait): Promise<Lock | undefined> {
    this.#throwIfStopped();
    let ageMs = stopwatch();
    const taken = await this.#lockKey.send(this.#put, { wait, retryAfters: this.#retryAfters });
    if (taken instanceof Failure) return undefined;
    try {
      const token = requiredETag(taken);
      // The client can't know when during a long wait it has got the lock, so it renews the lock first.
      if (ageMs() >= this.#lockKey.ttlMs * RENEWAL_SHARE) {
        ageMs = stopwatch();
        if (!(await this.#lockKey.renew(token))) return undefined;
      }
      if (!this.#stopped.aborted) return new Lock(this.#lockKey, token, ageMs);
      await this.#lockKey.free(token);
    } catch (error) {
      throw unknownAfter("the lock may be taken until its TTL", error);
    }
    this.#throwIfStopped();
    return undefined;
  }

  async #isHeldByAnother(): Promise<boolean> {
    const get = new ValidOperation("get", this.#lockKey.key, {});
    const found = await this.#lockKey.send(get, { signal: this.#stopped, retryAfters: this.#retryAfters });
    if (found instanceof Failure) return false;
    if (found.bytes.toString() !== this.#holder) return true;
    await this.#lockKey.free(found.etag);
    return false;
  }

  #throwIfStopped(): void {
    const stop = this.#lockKey.target.cluster.reasonToStop(this.#stopped);
    if (stop) throw errorOf({ stop, inDoubt: this.#inDoubt, signal: this.#stopped });
  }
}
