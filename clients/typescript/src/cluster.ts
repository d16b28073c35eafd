import { randomBytes } from "node:crypto";
import https from "node:https";
import { BatchSize } from "./batch-size.ts";
import type { Config } from "./config.ts";
import { Connections } from "./connections.ts";
import { Credential, parseCertificates, parseToken } from "./credentials.ts";
import { type Endpoint, Endpoints } from "./endpoints.ts";
import { KvorumError, type Stop } from "./errors.ts";
import { Exchange, type Limits, type Request } from "./exchange.ts";
import type { Failure } from "./failure.ts";
import { commonHeaders, type Headers } from "./headers.ts";
import { Semaphore } from "./time.ts";

const TIMEOUT_MS_MAX = 24 * 60 * 60 * 1000;

/** Serves one call at a time, and gives each call the next number. A shard recognises a repeat by both. */
export interface Writer {
  readonly id: string;
  number: number;
}

export function checkedMs(name: string, ms: number): number {
  if (typeof ms === "number" && ms > 0 && ms <= TIMEOUT_MS_MAX) return ms;
  throw new KvorumError("rejected", `${name} must be above 0 and at most a day, and not ${String(ms)}`);
}

/** What all calls of a client share: its settings, connections and limits. */
export class Cluster {
  readonly endpoints: Endpoints;
  readonly token: Credential;
  readonly timeoutMs: number;
  readonly joinsCalls: boolean;
  readonly batchSize = new BatchSize();
  /** Has a place for each request under way. */
  readonly places: Semaphore;
  /** Has the places of calls whose keys a transaction has locked, so that such a key can't stop all other calls. */
  readonly placesOfLockedKeys: Semaphore;
  /** Has the places of large requests. Many at once would crowd each other until all are late, and are sent again. */
  readonly placesOfLargeRequests: Semaphore;
  /** Has a place for each request of a lane beyond its first. So a slow shard leaves half of `places` to others. */
  readonly extraRequests: Semaphore;
  /** Is set once a node has said that all nodes take `ttl=keep`. */
  keepsTtls = false;

  readonly #connections = new Map<Endpoint, Connections>();
  readonly #connect: (endpoint: Endpoint) => Connections;

  readonly #headers: () => Headers;
  readonly #idleWriters: Writer[] = [];
  readonly #closing = new AbortController();
  readonly #unfinished = new Set<Promise<unknown>>();

  constructor(config: Config) {
    const { maxCalls = 64, timeoutMs = 10_000, joinCalls = true } = config;
    if (!Number.isInteger(maxCalls) || maxCalls < 1) throw new KvorumError("rejected", "maxCalls must be at least 1");
    // Without TLS the token would travel in the clear, although the application has named a CA.
    const wantsTls = config.ca || config.caFile || config.tlsName || config.agent instanceof https.Agent;

    this.endpoints = new Endpoints(config.endpoints, wantsTls ? "https" : "http");
    const usesTls = this.endpoints.all.some(({ url }) => url.protocol === "https:");
    const ca = usesTls ? new Credential("the CA", config.caFile, config.ca, parseCertificates) : undefined;
    const { agent, tlsName } = config;
    this.#connect = (endpoint) => new Connections(endpoint, { agent, tlsName }, ca);
    this.token = new Credential("the token", config.tokenFile, config.token, parseToken);
    this.#headers = commonHeaders(config.headers);
    this.timeoutMs = checkedMs("timeoutMs", timeoutMs);
    this.joinsCalls = joinCalls;
    this.places = new Semaphore(maxCalls);
    this.placesOfLockedKeys = new Semaphore(Math.ceil(maxCalls / 4));
    this.placesOfLargeRequests = new Semaphore(Math.ceil(maxCalls / 16));
    this.extraRequests = new Semaphore(Math.floor(maxCalls / 2));
  }

  /** Throws only if the application's function for headers does, and then sends nothing. */
  exchange<T>(endpoint: Endpoint, request: Request<T>, limits: Limits, token = this.token.get()): Promise<T | Failure> {
    const headers = token ? { ...this.#headers(), authorization: `Bearer ${token}` } : this.#headers();
    return new Exchange(endpoint, this.#connectionsTo(endpoint), request, limits).run(headers);
  }

  /** Makes the next request to an endpoint prefer another address than this one. */
  leave(endpoint: Endpoint, address: string | undefined): void {
    this.#connectionsTo(endpoint).leave(address, Infinity);
  }

  #connectionsTo(endpoint: Endpoint): Connections {
    return this.#connections.getOrInsertComputed(endpoint, this.#connect);
  }

  /** A shard keeps a record for each writer, so the one that was returned last is lent first. */
  borrowWriter(): Writer {
    return this.#idleWriters.pop() ?? { id: randomBytes(16).toString("base64url"), number: 0 };
  }

  returnWriter(writer: Writer): void {
    this.#idleWriters.push(writer);
  }

  get closed(): AbortSignal {
    return this.#closing.signal;
  }

  reasonToStop(signal: AbortSignal | undefined): Stop | undefined {
    return this.closed.aborted ? "closed" : signal?.aborted ? "aborted" : undefined;
  }

  /** Makes `close` wait for this work. */
  async finishBeforeClose<T>(work: Promise<T>): Promise<T> {
    this.#unfinished.add(work);
    try {
      return await work;
    } finally {
      this.#unfinished.delete(work);
    }
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.allSettled(this.#unfinished);
    this.#connections.forEach((each) => each.closeIdle());
  }
}
