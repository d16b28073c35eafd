import { Cluster } from "./cluster.ts";
import { completed, type Config } from "./config.ts";
import { KvorumError } from "./errors.ts";
import { Keyspace } from "./keyspace.ts";

const KEYSPACES_MAX = 1024;

/**
 * The client of a cluster. Make one in each thread or process, and share it. A call is repeated at other nodes until it
 * has a result or its time is over, and a write takes effect once. An idle client doesn't keep the program running.
 */
export class Kvorum implements AsyncDisposable {
  readonly #cluster: Cluster;
  /** They keep what they have learned about their shards. */
  readonly #keyspaces = new Map<string, Keyspace>();

  /** Without `endpoints`, the environment has all settings that are not given. The first call connects. */
  constructor(config: Config = {}) {
    this.#cluster = new Cluster(completed(config));
  }

  /** Sends no request. */
  keyspace(name = "default"): Keyspace {
    if (typeof name !== "string" || /^\.*$/.test(name))
      throw new KvorumError("rejected", "this is no name of a keyspace");
    if (this.#keyspaces.size > KEYSPACES_MAX) this.#keyspaces.clear();
    return this.#keyspaces.getOrInsertComputed(name, () => new Keyspace(this.#cluster, name));
  }

  /** Calls end after their present attempt, watches and waits fail with `closed`, and locks are lost. */
  close(): Promise<void> {
    return this.#cluster.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
