import { Call, type Plan, type Target, timeoutOf } from "./call.ts";
import { idempotencyHeader } from "./batch.ts";
import type { Cluster } from "./cluster.ts";
import type { Entry } from "./entry.ts";
import type { Failure } from "./failure.ts";
import { JOINED_VALUE_BYTES_MAX } from "./lane.ts";
import { invalid, type ValidOperation } from "./operation.ts";
import { type PutOptions, queryOf, type ReadOptions, readQuery } from "./options.ts";
import { Routes } from "./routes.ts";
import { eitherSignal, now } from "./time.ts";

/** A call with less time than this doesn't wait for others. */
const JOINED_TIME_MS_MIN = 100;
const WAIT_MS_MAX = 5 * 60_000;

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
    const kind = !operation.isWrite ? "read" : idempotencyKey === undefined ? "write" : "idempotent write";
    const plan: Plan = { kind, key: operation.key, deadline, signal, explain };
    if (consistency !== "stale") plan.leader = lane.leader;
    if (waitMs !== undefined) {
      if (!(waitMs > 0 && waitMs <= WAIT_MS_MAX))
        throw invalid(operation.key, "waitMs must be above 0, and at most 5 minutes");
      plan.wait = { ms: waitMs, signal: eitherSignal(cluster.closed, signal) };
    }
    return new Call(target, plan).run(request);
  };
  const isJoinable =
    cluster.joinsCalls &&
    (explain ?? consistency ?? maxStalenessMs ?? replicas ?? idempotencyKey ?? waitMs) === undefined &&
    (operation.value?.length ?? 0) <= JOINED_VALUE_BYTES_MAX &&
    (operation.isWrite || !(operation.members.ifMatch ?? operation.members.ifNoneMatch)) &&
    timeoutMs >= JOINED_TIME_MS_MIN &&
    !cluster.reasonToStop(signal);
  return isJoinable ? lane.send(operation, deadline, signal, sendAlone) : sendAlone();
}
