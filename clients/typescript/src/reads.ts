// The reads that no line of a batch can do.

import { Call, type Target } from "./call.ts";
import { Entry } from "./entry.ts";
import { Failure } from "./failure.ts";
import type { ValidOperation } from "./operation.ts";
import { type CallOptions, type ReadOptions, readQuery } from "./options.ts";
import { entryOrMissing } from "./part.ts";
import { Backoff, eitherSignal, now, sleep } from "./time.ts";

/** Returns undefined if it takes a GET to tell the result. An answer to a HEAD has no body that names its problem. */
export async function head(target: Target, get: ValidOperation, options: ReadOptions): Promise<Entry | undefined> {
  const request = get.toRequest(target.name, readQuery(options));
  return new Call(target, { ...options, kind: "read", key: get.key }).succeed({
    ...request,
    method: "HEAD",
    read(answer) {
      const [outcome, size] = [request.read(answer), answer.header("content-length")];
      if (outcome instanceof Failure) return outcome.isTransient ? outcome : undefined;
      return size === undefined ? undefined : new Entry(get.key, Number(size), outcome.etag, outcome.ttlMs);
    },
  });
}

/**
 * A request waits as long as its caller has waited so far, within limits. The lower one finds a frozen node soon, and
 * the upper one stays below the minute after which proxies give up.
 */
export const waitMsAfter = (since: number): number => Math.min(Math.max(now() - since, 10_000), 50_000);

/** Sends one waiting get after the other, until the key differs from the get's condition, or exists if it has none. */
export async function waitForChange(
  target: Target,
  get: ValidOperation,
  options: CallOptions,
): Promise<Entry | undefined> {
  const unchanged = get.members.ifNoneMatch ? 304 : 404;
  const signal = eitherSignal(target.cluster.closed, options.signal);
  const [since, pauses] = [now(), new Backoff()];
  for (;;) {
    const [began, ms] = [now(), waitMsAfter(since)];
    const call = new Call(target, { ...options, kind: "read", key: get.key, wait: { ms, signal } });
    const outcome = await call.run(get.toRequest(target.name));
    if (!(outcome instanceof Failure && outcome.status === unchanged)) return entryOrMissing(outcome);
    if (now() - began < ms) await sleep(pauses.next(), signal); // A proxy has cut the wait short.
  }
}
