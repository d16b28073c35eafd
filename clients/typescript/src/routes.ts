import type { Row } from "./answer.ts";
import type { Target } from "./call.ts";
import type { Endpoint } from "./endpoints.ts";
import { warn } from "./errors.ts";
import { Failure } from "./failure.ts";
import { Lane } from "./lane.ts";
import { keyIdOf, type ValidOperation } from "./operation.ts";
import { now } from "./time.ts";

/** A client asks for the routes after so many calls, but not more often than once in the interval. */
const CALLS_BETWEEN_REFRESHES = 100;
const REFRESH_INTERVAL_MS = 5000;
const REFRESH_TIMEOUT_MS = 1000;

interface Shard {
  readonly hashFrom: number;
  readonly hashTo: number;
  readonly reads: Lane;
  readonly writes: Lane;
}

/**
 * Knows the shards of a keyspace, and which endpoint leads each. Outdated routes cost only time, because any node takes
 * any request, and a batch may have keys of several shards.
 */
export class Routes {
  readonly #target: Target;
  /** Stands for each shard that is not known yet. */
  readonly #anyShard: Shard;
  #shards: readonly Shard[] = [];
  #calls = 0;
  #nextRefreshAt = 0;

  constructor(target: Target) {
    this.#target = target;
    this.#anyShard = this.#newShard(0, 2 ** 32);
  }

  /** Counts a call, and refreshes the routes of a busy client in the background. */
  laneOf({ key, isWrite }: ValidOperation): Lane {
    if (++this.#calls % CALLS_BETWEEN_REFRESHES === 0 && now() >= this.#nextRefreshAt) {
      this.#nextRefreshAt = now() + REFRESH_INTERVAL_MS;
      this.#refresh().catch((error: unknown) => warn(`the routes can't be read: ${String(error)}`));
    }
    const hash = partitionHash(key);
    const shard = this.#shards.find(({ hashFrom, hashTo }) => hashFrom <= hash && hash < hashTo) ?? this.#anyShard;
    return isWrite ? shard.writes : shard.reads;
  }

  /** Asks each endpoint which shards it leads. A shard that has not changed keeps its lanes. */
  async #refresh(): Promise<void> {
    const { endpoints, closed } = this.#target.cluster;
    if (closed.aborted) return;
    const answers = await Promise.all(endpoints.all.map((endpoint) => this.#ask(endpoint)));
    const described = answers.find((rows) => rows.length > 0);
    if (!described) return;
    this.#shards = described.slice(1).map(({ hashFrom = 0, hashTo = 0 }) => {
      const isSame = (other: Row): boolean => other.hashFrom === hashFrom && other.hashTo === hashTo;
      const shard = this.#shards.find(isSame) ?? this.#newShard(hashFrom, hashTo);
      const leader = answers.findIndex(([own, ...shards]) => own?.node && shards.find(isSame)?.leader === own.node);
      shard.reads.leader = shard.writes.leader = endpoints.all[leader];
      return shard;
    });
  }

  /** Returns no rows if the endpoint fails. */
  async #ask(endpoint: Endpoint): Promise<Row[]> {
    const { cluster, name } = this.#target;
    const ms = REFRESH_TIMEOUT_MS;
    const rows = await cluster.exchange(
      endpoint,
      { method: "GET", path: `/kv/${name}`, query: ["routes=true"], read: (answer) => answer.rows(1) },
      { deadline: now() + ms, connectMs: ms, silenceMs: ms, signal: cluster.closed },
    );
    return rows instanceof Failure ? [] : rows;
  }

  #newShard(hashFrom: number, hashTo: number): Shard {
    return { hashFrom, hashTo, reads: new Lane(this.#target), writes: new Lane(this.#target) };
  }
}

/** MurmurHash3 x86-32 of the key's hash tag, or of the whole key. */
export function partitionHash(key: string | Buffer): number {
  const whole = keyIdOf(key); // It has one character for each byte.
  const bytes = /^[^{]*\{([^}]+)\}/.exec(whole)?.[1] ?? whole;
  const rotate = (bits: number, by: number): number => (bits << by) | (bits >>> (32 - by));
  let hash = 0;
  for (let at = 0; at < bytes.length; at += 4) {
    let block = 0;
    for (let last = Math.min(at + 4, bytes.length) - 1; last >= at; last--)
      block = (block << 8) | bytes.charCodeAt(last);
    hash ^= Math.imul(rotate(Math.imul(block, 0xcc9e2d51), 15), 0x1b873593);
    if (at + 4 <= bytes.length) hash = (Math.imul(rotate(hash, 13), 5) + 0xe6546b64) | 0;
  }
  hash ^= bytes.length;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
