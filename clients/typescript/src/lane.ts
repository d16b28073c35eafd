import { PART_BYTES_MAX } from "./batch-size.ts";
import type { Target } from "./call.ts";
import type { Endpoint } from "./endpoints.ts";
import { Entry } from "./entry.ts";
import type { Failure } from "./failure.ts";
import { JoinedCall, sendJoined } from "./joined.ts";
import type { ValidOperation } from "./operation.ts";

/** Encoding a larger value as JSON costs more than a request of its own. */
export const JOINED_VALUE_BYTES_MAX = 8 << 10;

/** Calls wait this long for the lane's latest request. The time doubles with each request that begins before any ends. */
const PATIENCE_MS = 10;
const DOUBLINGS_MAX = 7;

/**
 * Gathers the calls that may share a batch while its latest request is under way. Each shard has a lane for reads and
 * one for writes: a node answers a batch in order, so a slow line holds up the lines behind it.
 */
export class Lane {
  leader: Endpoint | undefined;

  readonly #target: Target;
  readonly #waiting: JoinedCall[] = [];
  #underWay = 0;
  /** Counts the requests that have begun since one last ended. */
  #begunInSilence = 0;
  /** Identifies the latest request, until it ends. */
  #latest: object | undefined;
  /** Is set when the waiting calls should not wait for the latest request any longer. */
  #isUrgent = false;
  #patience: NodeJS.Timeout | undefined;
  /** Is set while the shard returns large values, which would make the answers to batches huge. */
  #hasLargeValues = false;

  constructor(target: Target) {
    this.#target = target;
  }

  /** Carries out an operation, alone or in a batch. */
  send(
    operation: ValidOperation,
    deadline: number,
    signal: AbortSignal | undefined,
    sendAlone: () => Promise<Entry | Failure>,
  ): Promise<Entry | Failure> {
    const end = !this.#latest && this.#waiting.length === 0 && this.#begin();
    if (end) return this.#watch(sendAlone(), end);
    const call = new JoinedCall(operation, deadline, signal, sendAlone);
    this.#waiting.push(call);
    this.#dispatch();
    return call.result;
  }

  /** Counts a request, and returns the function for its end. Returns undefined if the client has no room for it. */
  #begin(): (() => void) | undefined {
    const { extraRequests } = this.#target.cluster;
    if (this.#underWay > 0 && !extraRequests.tryAcquire()) return undefined;
    this.#underWay++;
    this.#begunInSilence++;
    let hasEnded = false;
    const end = (): void => {
      if (hasEnded) return;
      hasEnded = true;
      if (--this.#underWay > 0) extraRequests.release();
      if (this.#latest === end) this.#latest = undefined;
      this.#begunInSilence = 0;
      this.#dispatch();
    };
    return (this.#latest = end);
  }

  #watch(result: Promise<Entry | Failure>, end: () => void): Promise<Entry | Failure> {
    const onResult = (outcome: Entry | Failure): void => {
      this.#hasLargeValues = outcome instanceof Entry && outcome.size > JOINED_VALUE_BYTES_MAX;
      end();
    };
    result.then(onResult, end);
    return result;
  }

  /** Starts the requests that are due. */
  #dispatch(): void {
    for (;;) {
      const firstOpen = this.#waiting.findIndex((call) => call.isOpen);
      if (firstOpen !== 0) this.#waiting.splice(0, firstOpen < 0 ? Infinity : firstOpen);
      const [first] = this.#waiting;
      if (!first) return this.#stopPatience();
      const size = this.#hasLargeValues ? 1 : this.#target.cluster.batchSize.calls;
      const end = (!this.#latest || this.#isUrgent || this.#waiting.length >= size) && this.#begin();
      if (!end) return this.#startPatience();
      this.#stopPatience();
      const calls = this.#take(size);
      if (calls.length === 1) void this.#watch(first.goAlone(), end);
      else void first.context.runInAsyncScope(() => this.#sendBatch(calls, end));
    }
  }

  async #sendBatch(calls: readonly JoinedCall[], end: () => void): Promise<void> {
    const answerBytes = await sendJoined(this.#target, calls, this.leader, end);
    this.#hasLargeValues = answerBytes / calls.length > JOINED_VALUE_BYTES_MAX;
    // The callers that have just got their results run first. Their next calls then get into the next batch.
    setImmediate(end);
  }

  /** Removes the calls of the next request. A batch with a writer has each key once, so further writes of a key wait. */
  #take(size: number): JoinedCall[] {
    const taken: JoinedCall[] = [];
    const passedOver: JoinedCall[] = [];
    const written = new Set<string>();
    let bytes = 0;
    for (const call of this.#waiting.splice(0, size)) {
      if (!call.isOpen) continue;
      const { operation } = call;
      const isDuplicate = operation.isWrite && written.size === written.add(operation.keyId).size;
      (isDuplicate || bytes >= PART_BYTES_MAX ? passedOver : taken).push(call);
      bytes += operation.length;
    }
    this.#waiting.unshift(...passedOver);
    // If most calls write one key, their requests overlap. Otherwise each would wait for the answer to the one before.
    this.#isUrgent = passedOver.length >= taken.length;
    return taken;
  }

  #startPatience(): void {
    const doublings = Math.min(Math.max(this.#begunInSilence - 1, 0), DOUBLINGS_MAX);
    this.#patience ??= setTimeout(() => {
      this.#patience = undefined;
      this.#isUrgent = true;
      this.#dispatch();
    }, PATIENCE_MS << doublings);
  }

  #stopPatience(): void {
    clearTimeout(this.#patience);
    this.#patience = undefined;
    this.#isUrgent = false;
  }
}
