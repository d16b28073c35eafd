import { KvorumError } from "./errors.ts";
import { now } from "./time.ts";

/** An endpoint counts as silent when attempts have waited this long for it since its last answer. */
export const SILENT_AFTER_MS = 1000;
export const AVOID_SILENT_MS = 30_000;

const LOCAL = ["http://127.0.0.1:8081", "http://127.0.0.1:8082", "http://127.0.0.1:8083"];

/** A node or a load balancer, with what the client knows about its health. */
export class Endpoint {
  readonly url: URL;
  /** The URL without a slash at its end. */
  readonly name: string;
  attempts = 0;
  #waitedMs = 0;
  #waitingSince = 0;
  #failedAt = 0;
  #avoidMs = 0;

  constructor(url: URL) {
    this.url = url;
    this.name = url.href.replace(/\/+$/, "");
  }

  beginAttempt(): void {
    if (this.attempts++ === 0) this.#waitingSince = now();
    this.#failedAt = now(); // If the endpoint has failed, other calls avoid it while this one learns whether it is back.
  }

  endAttempt(): void {
    this.#waitedMs = this.#silenceMs;
    this.#waitingSince = now();
    this.attempts--;
  }

  /** Notes that an answer, or a part of one, has arrived. */
  heard(): void {
    this.#waitedMs = 0;
    this.#waitingSince = now();
  }

  /** Makes calls prefer other endpoints for a time. A time of 0 ends that. */
  avoid(ms: number): void {
    this.#failedAt = now();
    this.#avoidMs = ms;
  }

  get isSilent(): boolean {
    return this.#silenceMs >= SILENT_AFTER_MS;
  }

  get avoidedForMs(): number {
    if (this.attempts > 0 && this.isSilent) return AVOID_SILENT_MS;
    return Math.max(0, this.#failedAt + this.#avoidMs - now());
  }

  /** The time that attempts have waited since the last answer. Overlapping waits count once. */
  get #silenceMs(): number {
    return this.#waitedMs + (this.attempts > 0 ? now() - this.#waitingSince : 0);
  }
}

/** The times until which endpoints have asked a caller to wait. */
export type RetryAfters = Map<Endpoint, number>;

const freeInMs = (endpoint: Endpoint, waits: RetryAfters): number => Math.max(0, (waits.get(endpoint) ?? 0) - now());

/** Chooses the endpoint for each attempt. */
export class Endpoints {
  readonly all: readonly Endpoint[];
  /** Lets equally good endpoints take turns. */
  #turn = Math.floor(Math.random() * 1000);

  constructor(texts: readonly string[] | undefined, defaultScheme: string) {
    if (typeof texts === "string") throw new KvorumError("rejected", "endpoints must be an array");
    this.all = (texts?.length ? texts : LOCAL).map((text, index) => {
      const url = URL.parse(text.includes("://") ? text : `${defaultScheme}://${text}`);
      if (!url || !/^https?:$/.test(url.protocol) || /[@?#]/.test(text)) {
        throw new KvorumError("rejected", `endpoint ${index + 1} is no URL like https://kv.example.org:8443`);
      }
      return new Endpoint(url);
    });
  }

  /** Prefers the leader of the key's shard, and takes the endpoint of the call's previous attempt last. */
  choose(leader: Endpoint | undefined, previous: Endpoint | undefined, waits: RetryAfters): Endpoint {
    const rank = (endpoint: Endpoint): number => (endpoint === previous ? 1 : endpoint === leader ? -1 : 0);
    const compare = (a: Endpoint, b: Endpoint): number =>
      freeInMs(a, waits) - freeInMs(b, waits) ||
      a.avoidedForMs - b.avoidedForMs ||
      rank(a) - rank(b) ||
      a.attempts - b.attempts;
    const first = this.#turn++ % this.all.length;
    const inTurn = [...this.all.slice(first), ...this.all.slice(0, first)];
    return inTurn.reduce((best, next) => (compare(next, best) < 0 ? next : best));
  }

  /** The time until the first endpoint takes a request again. */
  firstFreeInMs(waits: RetryAfters): number {
    return Math.min(...this.all.map((endpoint) => freeInMs(endpoint, waits)));
  }
}
