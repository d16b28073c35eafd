import type { Answer } from "./answer.ts";
import { checkedMs, type Cluster } from "./cluster.ts";
import type { Endpoint, RetryAfters } from "./endpoints.ts";
import { type Ending, errorOf, type Stop, unknownAfter, warn } from "./errors.ts";
import type { Limits, Request } from "./exchange.ts";
import { Failure } from "./failure.ts";
import type { ValidOperation } from "./operation.ts";
import { type CallOptions, millis } from "./options.ts";
import { Backoff, now, type Semaphore, sleep, stopwatch } from "./time.ts";

/** Nodes forget a writer or an idempotency key after about ten minutes, and would then apply a repeated write again. */
const DOUBT_MS_MAX = 5 * 60_000;
/** With less time than this, an attempt would only turn a refusal into an unknown outcome. */
export const ATTEMPT_MS_MIN = 50;
const LARGE_REQUEST_BYTES = 256 << 10;
const NODE_TIMEOUT_MS_MAX = 60_000;
const WITHOUT_WRITERS_MS = 60_000;

/** A keyspace as its calls see it. */
export interface Target {
  readonly cluster: Cluster;
  /** Escaped for a path. */
  readonly name: string;
  /** After a write has worked only without its writer, calls take none until this time. */
  withoutWritersUntil: number;
}

export interface Plan extends CallOptions {
  /** A plain write gets a writer, so that it can be repeated. An idempotent write needs no writer for that. */
  kind: "read" | "write" | "idempotent write" | "unrepeatable write";
  key?: string | Buffer;
  deadline?: number;
  /** For the first attempt. */
  leader?: Endpoint | undefined;
  /** Whether a wait for a rate limit doesn't count against the timeout. */
  outlastsRateLimits?: boolean;
  /** The requests of a lock wait behind no others, and still free their lock while the client closes. */
  isForLock?: boolean;
  wait?: KeyWait | undefined;
  retryAfters?: RetryAfters;
}

/** Lets a request wait for its key. Only the first attempt waits. Later attempts only ask for the first one's outcome. */
export interface KeyWait {
  ms: number;
  /** When a put has begun to wait, which keeps its place in the line from one call to the next. */
  since?: number | undefined;
  /** Ends only the first attempt. The node then takes the request out of the line. */
  signal?: AbortSignal | undefined;
}

/** A write that starts after a longer wait would likely end with an unknown outcome. */
export const queueMsBefore = (deadline: number): number => ((deadline - now()) * 3) / 4;

/** Leaves the time to try three nodes. */
export const silenceMsBefore = (deadline: number): number => Math.min(Math.max((deadline - now()) / 3, 500), 4000);

export const timeoutOf = (cluster: Cluster, { timeoutMs }: CallOptions): number =>
  timeoutMs === undefined ? cluster.timeoutMs : checkedMs("timeoutMs", timeoutMs);

export function kindOf(operations: readonly ValidOperation[], idempotencyKey?: string): Plan["kind"] {
  if (!operations.some(({ isWrite }) => isWrite)) return "read";
  return idempotencyKey === undefined ? "write" : "idempotent write";
}

export function orThrow<T>(outcome: T | Failure): T {
  if (outcome instanceof Failure) throw errorOf({ failure: outcome });
  return outcome;
}

/** Sends a request until it has a result, by the rules that ../../cases.json has for all clients. */
export class Call {
  /** After this time without an answer, a call that may be repeated goes to another node. */
  silenceMs: number;
  /** The number of calls of the application that this one carries. */
  carriedCalls = 1;
  /** The endpoint of the latest attempt. */
  endpoint: Endpoint | undefined;

  readonly #target: Target;
  readonly #cluster: Cluster;
  readonly #plan: Plan;

  readonly #retryAfters: RetryAfters;
  readonly #pauses = new Backoff();
  #deadline: number;
  /** Is undefined for a call that waits behind no others. */
  #places: Semaphore | undefined;
  #place: Semaphore | undefined;
  /** ID.N. It is undefined without a writer, and when a node has refused it. */
  #writerTag: string | undefined;
  #token: string | undefined;
  #sinceAttemptMs = (): number => 0;
  /** Is set while an attempt may have been applied. */
  #sinceDoubtMs: (() => number) | undefined;
  #isKeyLocked = false;
  #rateLimitedUntil = 0;

  constructor(target: Target, plan: Plan) {
    this.#target = target;
    this.#cluster = target.cluster;
    this.#plan = plan;

    this.#deadline = plan.deadline ?? now() + timeoutOf(target.cluster, plan);
    this.#retryAfters = plan.retryAfters ?? new Map();
    this.silenceMs = silenceMsBefore(this.#deadline);
    this.#places = plan.isForLock || plan.wait ? undefined : target.cluster.places;
  }

  /** Is for a request that succeeds or fails as a whole. It returns a failure that is a result, and throws any other. */
  async run<T>(request: Request<T>): Promise<T | Failure> {
    if (request.isStream) this.#places = undefined;
    if ((request.body?.length ?? 0) >= LARGE_REQUEST_BYTES) this.#places &&= this.#cluster.placesOfLargeRequests;
    let outcome!: T | Failure;
    const ending = await this.repeat(async () => {
      outcome = await this.attempt(request);
      const failure = outcome instanceof Failure && !outcome.isResult ? outcome : undefined;
      this.inDoubt = failure !== undefined && (this.inDoubt || (this.#plan.kind !== "read" && failure.mayHaveApplied));
      this.#isKeyLocked ||= failure?.type === "in-transaction";
      return failure;
    });
    if (ending) throw errorOf({ ...ending, inDoubt: this.inDoubt });
    return outcome;
  }

  /** As `run`, but throws every failure. */
  async succeed<T>(request: Request<T>): Promise<T> {
    return orThrow(await this.run(request));
  }

  /** Calls a function that makes an attempt and sets `inDoubt`, until it returns no failure or the call gives up. */
  async repeat(attempt: () => Promise<Failure | undefined>): Promise<Ending | undefined> {
    let stop = (await this.#takePlace()) || this.#reasonToStop();
    const takesWriter = !stop && this.#plan.kind === "write" && now() >= this.#target.withoutWritersUntil;
    const writer = takesWriter ? this.#cluster.borrowWriter() : undefined;
    this.#writerTag = writer && `${writer.id}.${++writer.number}`;
    try {
      let failure: Failure | undefined;
      while (!stop) {
        failure = await attempt();
        if (!failure) {
          if (writer && !this.#writerTag) this.#target.withoutWritersUntil = now() + WITHOUT_WRITERS_MS;
          return undefined;
        }
        const pauseMs = this.#pauseAfter(failure);
        if (pauseMs === undefined) return { failure, signal: this.#plan.signal };
        stop = (await this.#sleep(pauseMs)) || (await this.#takePlace()) || this.#reasonToStop();
      }
      return { stop, failure, signal: this.#plan.signal };
    } catch (error) {
      throw this.inDoubt ? unknownAfter("the outcome of the write is unknown", error) : error;
    } finally {
      if (writer) this.#cluster.returnWriter(writer);
      this.#leavePlace();
    }
  }

  get inDoubt(): boolean {
    return this.#sinceDoubtMs !== undefined;
  }

  set inDoubt(inDoubt: boolean) {
    this.#sinceDoubtMs = inDoubt ? (this.#sinceDoubtMs ?? this.#sinceAttemptMs) : undefined;
  }

  get isRepeatable(): boolean {
    return this.#plan.kind === "read" || this.#plan.kind === "idempotent write" || this.#writerTag !== undefined;
  }

  /** Gives further attempts all the remaining time, because each new attempt loses its place in the locked key's queue. */
  noteLockedKeys(): void {
    this.#isKeyLocked = true;
  }

  async attempt<T>(request: Request<T>): Promise<T | Failure> {
    const { leader, wait, key, explain } = this.#plan;
    const isFirst = !this.endpoint;
    const endpoint = this.#cluster.endpoints.choose(isFirst ? leader : undefined, this.endpoint, this.#retryAfters);
    const limits = this.#limits(isFirst ? wait : undefined);
    const query = [...request.query];
    if (this.#writerTag) query.push(`writer=${this.#writerTag}`);
    if (!request.isStream) query.push(`timeout=${millis(limits.nodeTimeoutMs)}`);
    if (wait) query.push(`wait=${millis(isFirst ? wait.ms : 1)}`);
    if (wait?.since) query.push(`waited=${millis(Math.max(now() - wait.since, 1))}`);
    if (explain) query.push("explain");
    this.endpoint = endpoint;
    this.#token = this.#cluster.token.get();
    this.#sinceAttemptMs = stopwatch();

    const onAnswer = explain ? (answer: Answer) => report(explain, answer) : request.onAnswer;
    const outcome = await this.#cluster.exchange(endpoint, { ...request, query, onAnswer }, limits, this.#token);
    if (wait && isFirst) this.#deadline += Math.min(this.#sinceAttemptMs(), wait.ms);
    const failure = outcome instanceof Failure ? outcome : undefined;
    this.#cluster.batchSize.learn(this.carriedCalls, failure);
    if (failure?.retryAfterMs) this.#retryAfters.set(endpoint, now() + failure.retryAfterMs);
    if (failure && key !== undefined) failure.key = key.toString();
    return outcome;
  }

  /** The node is told to give up shortly before the client would, so that its answer arrives. */
  #limits(wait: KeyWait | undefined): Limits & { nodeTimeoutMs: number } {
    const leftMs = Math.max(Math.min(this.#deadline - now(), NODE_TIMEOUT_MS_MAX), 1);
    const connectMs = Math.min(this.silenceMs, leftMs);
    const patienceMs = this.#isKeyLocked && !this.#plan.isForLock ? leftMs : connectMs;
    const nodeTimeoutMs = Math.max(patienceMs - Math.min(1000, patienceMs / 4), this.isRepeatable ? 1 : leftMs / 2);
    const waitMs = wait?.ms ?? 0;
    const silenceMs = (this.isRepeatable ? patienceMs : leftMs) + waitMs;
    const signal = wait?.signal ?? this.#plan.signal;
    return { deadline: this.#deadline + waitMs, connectMs, silenceMs, nodeTimeoutMs, waitsForKey: !!wait, signal };
  }

  /** Returns undefined if the failure ends the call. */
  #pauseAfter(failure: Failure): number | undefined {
    if (this.#writerTag && !this.inDoubt && failure.isAnyOf("needs-raft", "bad-parameter", "idempotency-table-full")) {
      this.#writerTag = undefined;
      return 0;
    }
    if (failure.status === 401 && this.#cluster.token.get(0) !== this.#token) return 0;
    if (!failure.isTransient || (this.inDoubt && !this.isRepeatable)) return undefined;
    const pauseMs = this.#pauses.next();
    if (failure.type === "rate-limited" && this.#plan.outlastsRateLimits) {
      // Waits for several nodes overlap, and count once.
      const from = Math.max(now() - this.#sinceAttemptMs(), this.#rateLimitedUntil);
      this.#rateLimitedUntil = Math.max(from, now() + Math.max(pauseMs, failure.retryAfterMs));
      this.#deadline += this.#rateLimitedUntil - from;
    }
    return pauseMs;
  }

  /** Lasts for the pause at least, and until an endpoint is free. */
  async #sleep(pauseMs: number): Promise<Stop | undefined> {
    const ms = Math.max(pauseMs, this.#cluster.endpoints.firstFreeInMs(this.#retryAfters));
    const stop = this.#reasonToStop(ms) ?? (this.#deadline - now() - ms < ATTEMPT_MS_MIN ? "timeout" : undefined);
    if (stop) return stop;
    // These waits may be long, and other calls would fail behind them.
    if (this.#isKeyLocked || now() < this.#rateLimitedUntil) this.#leavePlace();
    if (ms > 0) await sleep(ms, this.#plan.signal, this.#plan.isForLock ? undefined : this.#cluster.closed);
    return this.#reasonToStop();
  }

  #reasonToStop(afterMs = 0): Stop | undefined {
    if (this.#plan.signal?.aborted) return this.#cluster.reasonToStop(this.#plan.signal);
    if (this.#cluster.closed.aborted && !this.#plan.isForLock) return "closed";
    return this.#sinceDoubtMs && this.#sinceDoubtMs() + afterMs > DOUBT_MS_MAX ? "doubt" : undefined;
  }

  async #takePlace(): Promise<Stop | undefined> {
    if (this.#place || !this.#places) return undefined;
    const places = this.#isKeyLocked ? this.#cluster.placesOfLockedKeys : this.#places;
    if (!(await places.acquire(queueMsBefore(this.#deadline), this.#plan.signal)))
      return this.#reasonToStop() ?? "queue";
    this.#place = places;
    return undefined;
  }

  #leavePlace(): void {
    this.#place?.release();
    this.#place = undefined;
  }
}

/** An error of the application's function must not hide the outcome of a write. */
function report(explain: (serverTiming: string) => void, answer: Answer): void {
  Promise.try(explain, answer.header("server-timing") ?? "").catch((error: unknown) => {
    warn(`the function for explain has failed: ${String(error)}`);
  });
}
