import type { Failure } from "./failure.ts";
import { now } from "./time.ts";

/** A node takes so many lines under one number of a writer. */
export const PART_LINES_MAX = 256;
export const PART_BYTES_MAX = 1 << 20;

/**
 * The number of calls that may be joined into one request.
 *
 * A node admits a batch of any size while the user's rate limit has anything left, and then refuses all requests until
 * the excess is paid off. At 10 requests a second, a batch of 200 calls would make all calls fail for 20 s. So a batch
 * has at most a quarter of the calls that nodes have admitted within one second, and each 429 starts that count again.
 */
export class BatchSize {
  #proven = 0;
  #admitted = 0;
  #since = 0;

  get calls(): number {
    return Math.min(Math.max(this.#proven, 1), PART_LINES_MAX);
  }

  /** Takes the end of an attempt that has carried so many calls. */
  learn(calls: number, failure: Failure | undefined): void {
    if (!failure || failure.isResult) {
      if (now() - this.#since > 1000) [this.#since, this.#admitted] = [now(), 0];
      this.#admitted += calls;
      this.#proven = Math.max(this.#proven, Math.floor(this.#admitted / 4));
    } else if (failure.status === 429) {
      this.#admitted = this.#proven = 0;
    }
  }
}
