import { Call, type KeyWait, kindOf, type Target, timeoutOf } from "./call.ts";
import { idempotencyHeader } from "./batch.ts";
import type { Cluster } from "./cluster.ts";
import { Entry } from "./entry.ts";
import { Failure } from "./failure.ts";
import { JOINED_VALUE_BYTES_MAX } from "./lane.ts";
import { invalid, type ValidOperation } from "./operation.ts";
import { type PutOptions, queryOf, type ReadOptions, readQuery } from "./options.ts";
import { Routes } from "./routes.ts";
import { eitherSignal, now } from "./time.ts";
import { REQUEST_WAIT_MS_MAX, waitForKey } from "./waits.ts";

/** A call with less time than this doesn't wait for others. */
const JOINED_TIME_MS_MIN = 100;

export class RoutedTarget implements Target {
  readonly cluster: Cluster;
  readonly name: string;
  readonly routes: Routes = new Routes(this);
  withoutWritersUntil = 0;

  constructor(cluster: Cluster, name: string) {
    this.cluster = cluster;
    this.name = encodeURIComponent(name);
  }
}

/** Carries out one operation. It is joined with others if a line of a batch does the same as its own request. */
export function sendSingle(
  target: RoutedTarget,
  operation: ValidOperation,
  options: ReadOptions & PutOptions,
): Promise<Entry | Failure> {
  const { cluster } = target;
  const { signal, explain, consistency, maxStalenessMs, replicas, idempotencyKey, waitMs } = options;
  const timeoutMs = timeoutOf(cluster, options);
  const deadline = now() + timeoutMs;
  const lane = target.routes.laneOf(operation);
  const sendAlone = async (): Promise<Entry | Failure> => {
    const query = operation.isWrite ? queryOf({ w: replicas }) : readQuery(options);
    const request = operation.toRequest(target.name, query, idempotencyHeader(idempotencyKey));
    const leader = consistency === "stale" ? undefined : lane.leader;
    const plan = { kind: kindOf([operation], idempotencyKey), key: operation.key, leader, signal, explain, timeoutMs };
    if (waitMs === undefined) return new Call(target, { ...plan, deadline }).run(request);
    if (!(waitMs > 0)) throw invalid(operation.key, "waitMs must be above 0");
    const send = (wait: KeyWait): Promise<Entry | Failure> => new Call(target, { ...plan, wait }).run(request);
    const stopped = eitherSignal(cluster.closed, signal);
    // A shard remembers the 412 of an idempotency key, so a second request would not wait.
    if (idempotencyKey !== undefined) return send({ ms: Math.min(waitMs, REQUEST_WAIT_MS_MAX), signal: stopped });
    return waitForKey(operation, waitMs, stopped, send);
  };
  const isJoinable =
    cluster.joinsCalls &&
    [explain, consistency, maxStalenessMs, replicas, idempotencyKey, waitMs].every((option) => option === undefined) &&
    (operation.value?.length ?? 0) <= JOINED_VALUE_BYTES_MAX &&
    (operation.isWrite || !(operation.members.ifMatch ?? operation.members.ifNoneMatch)) &&
    timeoutMs >= JOINED_TIME_MS_MIN &&
    !cluster.reasonToStop(signal);
  return isJoinable ? lane.send(operation, deadline, signal, sendAlone) : sendAlone();
}

/** Returns undefined after any refusal. The answer to a HEAD has no body, so only a GET can tell the problem. */
export async function sendHead(target: Target, get: ValidOperation, options: ReadOptions): Promise<Entry | undefined> {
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
