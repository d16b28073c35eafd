import { type Answer, entryOf, parseRow } from "./answer.ts";
import { Call, type Target } from "./call.ts";
import { AVOID_SILENT_MS, type RetryAfters } from "./endpoints.ts";
import type { Data, Entry } from "./entry.ts";
import { checkNames, errorOf, KvorumError, warn } from "./errors.ts";
import { eventsOf, type ServerEvent } from "./events.ts";
import { queryOf } from "./options.ts";
import { base64Of } from "./ranges.ts";
import { Backoff, now, sleep } from "./time.ts";

/** A kubelet may take over a minute to replace the file of a token. */
const UNAUTHENTICATED_MS_MAX = 2 * 60_000;

export interface WatchOptions {
  prefix?: Data | undefined;
  /** "now" by default. With "start", all existing keys come first. Anything else is the cursor of an earlier watch. */
  from?: string | undefined;
  /** Skips no state of a key. The history of the keyspace must keep values. */
  allChanges?: boolean | undefined;
  /** Adds the events of the type "cursor". */
  cursors?: boolean | undefined;
  signal?: AbortSignal | undefined;
}

export type WatchEvent =
  /** The entry of a deletion or an expiry has no value. */
  | { type: "put" | "delete" | "expire"; entry: Entry }
  /** All keys follow as puts, so a copy forgets what it has. This may come again. */
  | { type: "start" }
  /** All keys have come. */
  | { type: "listed" }
  /** Has the position after all events so far. */
  | { type: "cursor"; cursor: string };

/**
 * The changes of keys, for `for await`. It resumes at another node by itself, and a change may then come twice. If you
 * leave the loop and begin another one, that goes on where the first has stopped.
 */
export class Watch implements AsyncIterable<WatchEvent>, AsyncDisposable {
  readonly #target: Target;
  readonly #options: WatchOptions;
  readonly #closing = new AbortController();
  readonly #stopped: AbortSignal;
  readonly #retryAfters: RetryAfters = new Map();
  #cursor: string;
  /**
   * Is set while the cursor is "start", or the id of a listed key. The application never gets such an id, because a
   * watch that began there would not tell it that a list is under way.
   */
  #isInList: boolean;
  #hasStarted = false;
  #hasLoop = false;
  #connectedAt: number | undefined;

  /** @internal */
  static async open(target: Target, options: WatchOptions): Promise<Watch> {
    const watch = new Watch(target, options);
    if (watch.#cursor === "now") await watch.#fixPosition();
    return watch;
  }

  private constructor(target: Target, options: WatchOptions) {
    checkNames(options, ["prefix", "from", "allChanges", "cursors", "signal"], "a watch");
    this.#target = target;
    this.#options = options;
    this.#cursor = options.from ?? "now";
    this.#isInList = this.#cursor === "start";
    this.#stopped = AbortSignal.any([this.#closing.signal, target.cluster.closed, options.signal ?? []].flat());
  }

  /** Ends the loop over the events, without an error. */
  close(): void {
    this.#closing.abort();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return Promise.resolve(this.close());
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<WatchEvent, void> {
    // Two loops would move each other's position, and skip changes.
    if (this.#hasLoop) throw new KvorumError("rejected", "a watch serves one loop at a time: open another watch");
    this.#hasLoop = true;
    try {
      for await (const event of this.#follow(this.#stopped)) {
        if (event.type !== "cursor" || this.#options.cursors) yield event;
      }
    } catch (error) {
      if (!this.#closing.signal.aborted) throw error;
    } finally {
      this.#hasLoop = false;
    }
  }

  /** Takes the cursor of the first heartbeat, so that the watch misses no later write. */
  async #fixPosition(): Promise<void> {
    const inTime = AbortSignal.timeout(Math.ceil(this.#target.cluster.timeoutMs));
    try {
      for await (const event of this.#follow(AbortSignal.any([this.#stopped, inTime])))
        if (event.type === "cursor") return;
    } catch (error) {
      throw inTime.aborted && !this.#stopped.aborted
        ? errorOf({ stop: "timeout", failure: KvorumError.failureOf(error) })
        : error;
    }
  }

  /** Reads one stream after the other. */
  async *#follow(signal: AbortSignal): AsyncGenerator<WatchEvent, never> {
    const { cluster } = this.#target;
    let [pauses, servedAt] = [new Backoff(), now()];
    for (;;) {
      const began = now();
      try {
        yield* this.#readStream(signal);
      } catch (error) {
        const [failure, stop] = [KvorumError.failureOf(error), cluster.reasonToStop(signal)];
        if (stop) throw errorOf({ stop, failure, signal });
        const connectedAt = this.#connectedAt ?? -Infinity;
        const wasConnected = connectedAt >= began;
        if (wasConnected && now() - connectedAt > 1000) pauses = new Backoff();
        if (wasConnected || failure?.type !== "unauthenticated") servedAt = now();
        const awaitsToken =
          failure?.type === "unauthenticated" && this.#connectedAt && now() - servedAt < UNAUTHENTICATED_MS_MAX;
        if (failure?.type === "history-gone" && this.#mayListAgain) [this.#cursor, this.#isInList] = ["start", true];
        else if ((!failure?.isTransient && !awaitsToken) || (!wasConnected && this.#cursor === "now")) throw error;
        else if (!wasConnected) warn(`no node serves a watch, and the client keeps trying: ${String(failure)}`);
      }
      await sleep(Math.max(pauses.next(), cluster.endpoints.firstFreeInMs(this.#retryAfters)), signal);
    }
  }

  /** A consumer of all changes must learn that it has missed some. A copy just needs the keys again. */
  get #mayListAgain(): boolean {
    return this.#isInList || (this.#options.from === "start" && !this.#options.allChanges);
  }

  /** Sends no "Accept: text/event-stream", with which nodes hide a 503 and a 410. */
  async *#readStream(signal: AbortSignal): AsyncGenerator<WatchEvent, void> {
    const { prefix, allChanges } = this.#options;
    const call = new Call(this.#target, { kind: "read", signal, retryAfters: this.#retryAfters });
    const answer = await call.succeed({
      method: "GET",
      path: `/watch/${this.#target.name}`,
      query: queryOf({
        from: this.#cursor,
        prefix64: base64Of("prefix", prefix),
        changes: allChanges ? "all" : undefined,
      }),
      headers: this.#isInList ? { prefer: "resumable-list" } : {},
      isStream: true,
      read: (found) => (found.status === 200 && found.hasType("text/event-stream") ? found : found.foreign),
    });
    this.#connectedAt = now();
    const onSilence = (): void => {
      call.endpoint?.avoid(AVOID_SILENT_MS);
      if (call.endpoint) this.#target.cluster.leave(call.endpoint, answer.message.socket.remoteAddress);
    };
    let mustStart = this.#cursor === "start";
    let isListed = !this.#isInList;
    for await (const fields of eventsOf(answer, signal, onSilence)) {
      if (mustStart) {
        if (this.#hasStarted) warn(`a watch lists its keys again from the start, at ${answer.endpoint}`);
        [mustStart, this.#hasStarted] = [false, true];
        yield { type: "start" };
      }
      const event = eventOf(answer, fields);
      isListed ||= event?.type === "listed";
      // The position moves first, because the application may leave the loop at this event.
      const cursor = fields.id && fields.id !== this.#cursor ? fields.id : undefined;
      if (cursor) [this.#cursor, this.#isInList] = [cursor, !isListed && event?.type === "put"];
      if (event) yield event;
      if (cursor && !this.#isInList) yield { type: "cursor", cursor };
    }
  }
}

/** Returns undefined for heartbeats, and for the events of newer nodes. */
function eventOf(answer: Answer, { event: name, data }: ServerEvent): WatchEvent | undefined {
  if (name === "listed") return { type: "listed" };
  const row = parseRow(data ?? "");
  if (name === "gone") {
    throw errorOf({
      failure: answer.failure(410, { type: row?.reason ?? "history-gone", detail: "the watch can't go on" }),
    });
  }
  if (name || !data) return undefined;
  if (row?.type === "put" || row?.type === "delete" || row?.type === "expire")
    return { type: row.type, entry: entryOf(row) };
  // To skip it could hide a change.
  throw errorOf({ failure: answer.failure(answer.status, { detail: "an event of the watch is unreadable" }) });
}
