import type { KeyWait } from "./call.ts";
import type { Entry } from "./entry.ts";
import { Failure } from "./failure.ts";
import type { ValidOperation } from "./operation.ts";
import { Backoff, now, sleep } from "./time.ts";

/** Proxies give a request up after a minute. */
export const REQUEST_WAIT_MS_MAX = 50_000;

/** A request waits as long as its caller has waited so far. The first ones are short, to find a frozen node soon. */
export const waitMsAfter = (since: number): number => Math.min(Math.max(now() - since, 10_000), REQUEST_WAIT_MS_MAX);

/** Sends one waiting request after the other, until the key is as the operation wants it, or the time is over. */
export async function waitForKey(
  { op, members }: ValidOperation,
  waitMs: number,
  signal: AbortSignal,
  send: (wait: KeyWait) => Promise<Entry | Failure>,
): Promise<Entry | Failure> {
  const statusOfNoChange = op === "put" ? 412 : members.ifNoneMatch ? 304 : 404;
  const [since, pauses] = [now(), new Backoff()];
  const leftMs = (): number => since + waitMs - now();
  for (;;) {
    const [began, ms] = [now(), Math.max(Math.min(waitMsAfter(since), leftMs()), 1)];
    const outcome = await send({ ms, signal, since: op === "put" ? since : undefined });
    if (!(outcome instanceof Failure) || outcome.status !== statusOfNoChange || leftMs() < 1) return outcome;
    if (now() - began < ms) await sleep(Math.min(pauses.next(), leftMs()), signal); // A proxy or a failure has cut it short.
  }
}
