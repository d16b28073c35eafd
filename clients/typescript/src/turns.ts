import { Semaphore } from "./time.ts";

/**
 * Pauses alone would starve the loser of a conflict, as the winner begins its next transaction at once. So the loser
 * takes the turn at that key, and first runs wait before they read it.
 */
export class Turns {
  readonly #taken = new Map<string, Semaphore>();

  has(key: string): boolean {
    return this.#taken.has(key);
  }

  /** Goes on without the turn when the time is over. */
  async take(key: string, timeoutMs: number, signal: AbortSignal | undefined): Promise<Disposable | undefined> {
    const turn = this.#taken.get(key) ?? new Semaphore(1);
    if (signal?.aborted) return undefined;
    this.#taken.set(key, turn);
    if (!(await turn.acquire(timeoutMs, signal))) return undefined;
    return { [Symbol.dispose]: () => (turn.hasWaiters ? turn.release() : void this.#taken.delete(key)) };
  }
}
