// Clocks, pauses and queues. All times in this package are milliseconds.

export const now = (): number => performance.now();

/**
 * Returns a function that tells the time since now. It believes the clock by which more time has passed, because the
 * monotonic one may stand still while the machine is suspended, and the date may be set back.
 */
export function stopwatch(): () => number {
  const [monotonic, date] = [now(), Date.now()];
  return () => Math.max(now() - monotonic, Date.now() - date);
}

/** Yields random pauses that grow from 20 ms to a second. */
export class Backoff {
  #limitMs = 10;

  next(): number {
    this.#limitMs = Math.min(2 * this.#limitMs, 1000);
    return this.#limitMs * (1 - Math.random() / 2);
  }
}

// A signal searches all its listeners for each new one. Thousands of calls may share a signal, so they share a listener.
const listenersOf = new WeakMap<AbortSignal, Set<() => void>>();

function callListeners(this: AbortSignal): void {
  listenersOf.get(this)?.forEach((listener) => listener());
}

/** Returns the function that removes the listener. If the signal is aborted already, the listener is called soon. */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (signal?.aborted) queueMicrotask(listener);
  if (!signal || signal.aborted) return () => {};
  const listeners = listenersOf.getOrInsertComputed(signal, () => new Set()).add(listener);
  if (listeners.size === 1) signal.addEventListener("abort", callListeners);
  return () => listeners.delete(listener) && listeners.size === 0 && signal.removeEventListener("abort", callListeners);
}

export const eitherSignal = (own: AbortSignal, given: AbortSignal | undefined): AbortSignal =>
  given ? AbortSignal.any([own, given]) : own;

/** Ends early, and without an error, when one of the signals is aborted. */
export async function sleep(ms: number, ...signals: (AbortSignal | undefined)[]): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const timer = setTimeout(resolve, Math.ceil(ms));
  const removals = signals.map((signal) => onAbort(signal, resolve));
  await promise;
  clearTimeout(timer);
  removals.forEach((remove) => remove());
}

/** Gives out a number of places, in the order of the requests for them. */
export class Semaphore {
  #free: number;
  readonly #waiters = new Set<() => void>();
  /** A new iterator would have to pass all the waiters that have left. */
  readonly #inOrder = this.#waiters.values();

  constructor(places: number) {
    this.#free = places;
  }

  get hasWaiters(): boolean {
    return this.#waiters.size > 0;
  }

  tryAcquire(): boolean {
    if (this.#free === 0) return false;
    this.#free--;
    return true;
  }

  /** Returns false if the time is over first, or the signal is aborted. */
  async acquire(timeoutMs: number, signal: AbortSignal | undefined): Promise<boolean> {
    if (signal?.aborted) return false;
    if (this.tryAcquire()) return true;
    return new Promise((resolve) => {
      const end = (hasPlace: boolean): void => {
        this.#waiters.delete(admit);
        clearTimeout(timer);
        stopListening();
        resolve(hasPlace);
      };
      const admit = (): void => end(true);
      const timer = setTimeout(end, Math.max(Math.ceil(timeoutMs), 1), false);
      const stopListening = onAbort(signal, () => end(false));
      this.#waiters.add(admit);
    });
  }

  release(): void {
    if (this.hasWaiters) this.#inOrder.next().value?.();
    else this.#free++;
  }
}
