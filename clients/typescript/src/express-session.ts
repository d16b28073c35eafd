import session, { type SessionData } from "express-session";
import type { Keyspace } from "./keyspace.ts";
import { nearestTtl } from "./operation.ts";

export interface KvorumStoreOptions {
  /** Comes before the id of each session: "sessions/" by default. */
  prefix?: string | undefined;
  /** How long an unused session stays if its cookie has no expiry: a day by default. */
  ttlMs?: number | undefined;
}

type Callback<T = unknown> = (error: unknown, result?: T) => void;

/** A store for express-session. A session above 1 MiB fails with the error `too-large`. */
export class KvorumStore extends session.Store {
  readonly #keyspace: Keyspace;
  readonly #prefix: string;
  readonly #ttlMs: number;

  constructor(keyspace: Keyspace, { prefix = "sessions/", ttlMs = 24 * 60 * 60 * 1000 }: KvorumStoreOptions = {}) {
    super();
    this.#keyspace = keyspace;
    this.#prefix = prefix;
    this.#ttlMs = ttlMs;
  }

  override get(id: string, callback: Callback<SessionData | null>): void {
    answer(callback, async () => {
      const entry = await this.#keyspace.get(this.#prefix + id);
      return entry ? (JSON.parse(entry.text) as SessionData) : null;
    });
  }

  override set(id: string, data: SessionData, callback?: Callback): void {
    this.#keepUntilExpiry(id, data, callback, (key, ttlMs) => this.#keyspace.put(key, JSON.stringify(data), { ttlMs }));
  }

  /** Changes only the TTL, so it neither undoes a concurrent change nor revives a destroyed session. */
  override touch(id: string, data: SessionData, callback?: Callback): void {
    this.#keepUntilExpiry(id, data, callback, (key, ttlMs) => this.#keyspace.touch(key, ttlMs));
  }

  override destroy(id: string, callback?: Callback): void {
    answer(callback, () => this.#keyspace.delete(this.#prefix + id));
  }

  override all(callback: Callback<Record<string, SessionData>>): void {
    answer(callback, async () => {
      const entries = await Array.fromAsync(this.#keyspace.scan({ prefix: this.#prefix }));
      return Object.fromEntries(
        entries.map(({ key, text }) => [key.slice(this.#prefix.length), JSON.parse(text) as SessionData]),
      );
    });
  }

  override length(callback: Callback<number>): void {
    answer(callback, async () => (await this.#keyspace.count({ prefix: this.#prefix })).count);
  }

  override clear(callback?: Callback): void {
    answer(callback, () => this.#keyspace.deleteRange({ prefix: this.#prefix }));
  }

  #keepUntilExpiry(
    id: string,
    { cookie }: SessionData,
    callback: Callback | undefined,
    keep: (key: string, ttlMs: number | "none") => Promise<unknown>,
  ): void {
    answer(callback, async () => {
      // A touch renews only the TTL, so the `expires` of a stored cookie may be long past.
      const ttlMs = cookie.originalMaxAge ?? this.#ttlMs;
      await (ttlMs > 0 ? keep(this.#prefix + id, nearestTtl(ttlMs)) : this.#keyspace.delete(this.#prefix + id));
    });
  }
}

/** Without a callback, an error is an unhandled rejection. */
function answer<T>(callback: Callback<T> | undefined, work: () => Promise<T>): void {
  void work().then((result) => callback?.(null, result), callback);
}
