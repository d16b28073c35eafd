import { listOf, sendAtomic, sendBatch } from "./batch.ts";

import { orThrow } from "./call.ts";
import type { Cluster } from "./cluster.ts";
import { type Data, Entry } from "./entry.ts";
import { checkNames, hasCode, KvorumError } from "./errors.ts";
import type { Failure } from "./failure.ts";
import { type LockOptions, LockWaiter } from "./lock-waiter.ts";
import type { Lock } from "./lock.ts";
import { KINDS, ValidOperation } from "./operation.ts";
import {
  type AddOptions,
  type AtomicOptions,
  CALL_OPTIONS,
  type CallOptions,
  type GetOptions,
  type Operation,
  type PutOptions,
  READ_OPTIONS,
  type Ttl,
  type WriteOptions,
} from "./options.ts";
import { entryOrMissing } from "./part.ts";
import * as ranges from "./ranges.ts";
import { RoutedTarget, sendHead, sendSingle } from "./single.ts";
import { transact, type Transaction, type TransactOptions } from "./transaction.ts";
import { Turns } from "./turns.ts";
import { Watch, type WatchOptions } from "./watch.ts";

const ATOMIC_OPTIONS = [...CALL_OPTIONS, "idempotencyKey"];
const WRITE_OPTIONS = [...ATOMIC_OPTIONS, "replicas"];
const OPTIONS = {
  get: [...READ_OPTIONS, "ifMatch", "ifChanged", "waitMs"],
  put: [...KINDS.put.settings, ...WRITE_OPTIONS, "waitMs"],
  add: [...KINDS.add.settings, ...WRITE_OPTIONS],
  touch: [...KINDS.touch.settings, ...WRITE_OPTIONS],
  delete: [...KINDS.delete.settings, ...WRITE_OPTIONS],
};

/** Reads and writes keys. A call that fails throws a `KvorumError`. Concurrent calls have no order. */
export class Keyspace {
  readonly #target: RoutedTarget;
  readonly #turns = new Turns();

  /** @internal */
  constructor(cluster: Cluster, name: string) {
    this.#target = new RoutedTarget(cluster, name);
  }

  /** Returns undefined if there is no such key. */
  async get(key: Data, options: GetOptions = {}): Promise<Entry | undefined> {
    return entryOrMissing(await this.#send("get", key, {}, options));
  }

  /** As `get`, but the entry has only the `size` of its value. A missing key takes two requests, and a wait fetches the value. */
  async head(key: Data, options: GetOptions = {}): Promise<Entry | undefined> {
    checkNames(options, OPTIONS.get, "head");
    const get = new ValidOperation("get", key, options);
    return (options.waitMs === undefined && (await sendHead(this.#target, get, options))) || this.get(key, options);
  }

  /** Returns the key's new ETag. */
  async put(key: Data, value: Data, options: PutOptions = {}): Promise<bigint> {
    return orThrow(await this.#send("put", key, { value }, options)).etag;
  }

  /** Returns false if there was no such key. */
  async delete(key: Data, options: WriteOptions = {}): Promise<boolean> {
    return entryOrMissing(await this.#send("delete", key, {}, options)) !== undefined;
  }

  /** Gives a key a new TTL, and keeps its ETag. Returns false if there is no such key. */
  async touch(key: Data, ttlMs: Ttl, options: WriteOptions = {}): Promise<boolean> {
    return entryOrMissing(await this.#send("touch", key, { ttlMs }, options)) !== undefined;
  }

  /** Adds to a counter, and returns the sum. A missing key counts as 0. */
  async add(key: Data, by: bigint | number, options: AddOptions = {}): Promise<bigint> {
    return orThrow(await this.#send("add", key, { by }, options)).counter;
  }

  /** Reads a key and gives it a new TTL, in one request. Returns undefined if there is no such key. */
  async getAndTouch(key: Data, ttlMs: Ttl, options: CallOptions = {}): Promise<Entry | undefined> {
    checkNames(options, CALL_OPTIONS, "getAndTouch");
    const operations = [new ValidOperation("get", key, {}), new ValidOperation("touch", key, { ttlMs })];
    try {
      const [entry] = await sendAtomic(this.#target, operations, options);
      return entry?.withTtl(ttlMs === "none" ? undefined : ttlMs);
    } catch (error) {
      if (hasCode(error, "precondition-failed")) return undefined; // The touch has found no key.
      if (!hasCode(error, "too-large")) throw error;
      // The value counts twice against the limit of an atomic batch.
      return (await this.touch(key, ttlMs, options)) ? this.get(key, options) : undefined;
    }
  }

  /**
   * Waits until a key no longer has this ETag, and returns its entry. For a missing key, both are undefined. Only the
   * signal limits the wait; the timeout limits an outage.
   */
  async waitForChange(key: Data, etag: bigint | undefined, options: CallOptions = {}): Promise<Entry | undefined> {
    checkNames(options, CALL_OPTIONS, "waitForChange");
    return this.get(key, { ...options, ifChanged: etag, waitMs: Infinity });
  }

  /**
   * Sends any number of operations on different keys in few requests, and returns an entry for each, or undefined for a
   * missing key. Each operation succeeds or fails by itself. If any fails, a `BatchError` has all results.
   */
  async batch(operations: Iterable<Operation>, options: CallOptions = {}): Promise<(Entry | undefined)[]> {
    checkNames(options, CALL_OPTIONS, "a batch");
    return sendBatch(this.#target, operations, options);
  }

  /** Applies up to 512 operations together, or none of them. It takes either gets or writes, and checks beside both. */
  async atomic(operations: Iterable<Operation>, options: AtomicOptions = {}): Promise<(Entry | undefined)[]> {
    checkNames(options, ATOMIC_OPTIONS, "an atomic batch");
    const valid = listOf(operations).map((operation) => ValidOperation.ofBatch(operation));
    if (valid.some(({ op }) => op === "get") && valid.some(({ isWrite }) => isWrite)) {
      // A repeat would return the values of that later time.
      throw new KvorumError("rejected", "an atomic batch takes gets or writes, not both: use transact");
    }
    return sendAtomic(this.#target, valid, options);
  }

  /**
   * Runs a function as if nobody else used its keys meanwhile, and returns its result. Its writes take effect together.
   * If a key that it has read has changed, it runs again, so it should have no other effects.
   */
  transact<T>(run: (tx: Transaction) => T | Promise<T>, options: TransactOptions = {}): Promise<T> {
    return transact(this.#target, this.#turns, run, options);
  }

  /** Yields the entries of a range in the order of their keys, and fetches pages as it needs them. */
  async *scan(options: ranges.ScanOptions = {}): AsyncGenerator<Entry, void> {
    for await (const item of ranges.scan(this.#target, options)) if (item instanceof Entry) yield item;
  }

  /** As `scan`, but yields one folder for all keys that have the delimiter after the prefix. */
  list({ delimiter = "/", ...options }: ranges.ScanOptions & ranges.FolderOptions = {}): AsyncGenerator<
    Entry | ranges.Folder,
    void
  > {
    return ranges.scan(this.#target, options, delimiter);
  }

  async count(options: ranges.CountOptions = {}): Promise<ranges.Count> {
    return (await ranges.count(this.#target, options).next()).value;
  }

  /** Yields the count of each folder that `list` would yield. */
  countFolders({
    delimiter = "/",
    ...options
  }: ranges.CountOptions & ranges.FolderOptions = {}): AsyncIterable<ranges.FolderCount> {
    return ranges.count(this.#target, options, delimiter);
  }

  /** Deletes keys step by step, and returns their number. It needs a `prefix`, both `start` and `end`, or `all`. */
  deleteRange(options: ranges.DeleteRangeOptions): Promise<number> {
    return ranges.deleteRange(this.#target, options);
  }

  /** Returns when the watch has its position, so that it misses no later write. The keyspace needs a history. */
  watch(options: WatchOptions = {}): Promise<Watch> {
    return Watch.open(this.#target, options);
  }

  /** Waits until it has the lock, through outages too. Waiters get the lock in the order of their arrival. */
  async lock(key: Data, options: LockOptions = {}): Promise<Lock> {
    return this.#target.cluster.finishBeforeClose(new LockWaiter(this.#target, key, options).acquire());
  }

  /** Returns undefined if the lock is held. */
  async tryLock(key: Data, options: LockOptions = {}): Promise<Lock | undefined> {
    return this.#target.cluster.finishBeforeClose(new LockWaiter(this.#target, key, options).take());
  }

  #send(
    op: keyof typeof OPTIONS,
    key: Data,
    given: object,
    options: GetOptions | PutOptions | AddOptions,
  ): Promise<Entry | Failure> {
    checkNames(options, OPTIONS[op], op);
    return sendSingle(this.#target, new ValidOperation(op, key, { ...options, ...given }), options);
  }
}
