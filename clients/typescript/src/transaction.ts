import { sendAtomic } from "./batch.ts";
import { ATTEMPT_MS_MIN, Call, timeoutOf } from "./call.ts";
import { type Data, Entry, requiredETag } from "./entry.ts";
import { checkNames, errorOf, hasCode, KvorumError } from "./errors.ts";
import type { Lock } from "./lock.ts";
import { copyOf, type Members, ValidOperation } from "./operation.ts";
import type { PutSettings } from "./options.ts";
import { entryOrMissing } from "./part.ts";
import { type RoutedTarget, sendSingle } from "./single.ts";
import { Backoff, now, sleep } from "./time.ts";
import type { Turns } from "./turns.ts";

export interface TransactOptions {
  signal?: AbortSignal | undefined;
  /** Replaces the client's timeout. No further run begins after it. */
  timeoutMs?: number | undefined;
}

interface Read {
  get: ValidOperation;
  entry: Entry | undefined;
  /** Is set if the node has told the key's deadline. */
  ifDeadline?: string | undefined;
  /** Makes the members with which a put keeps the TTL that this read has found. */
  keepingTtl: () => Members;
}

export async function transact<T>(
  target: RoutedTarget,
  turns: Turns,
  run: (tx: Transaction) => T | Promise<T>,
  options: TransactOptions,
): Promise<T> {
  checkNames(options, ["signal", "timeoutMs"], "a transaction");
  const { signal } = options;
  const deadline = now() + timeoutOf(target.cluster, options);
  const pauses = new Backoff();
  using held = new DisposableStack();
  for (let runs = 0; ; runs++) {
    const tx = new Transaction(target, async (get, needsDeadline) => {
      const key = get.key.toString();
      if (runs === 0 && turns.has(key)) (await turns.take(key, (deadline - now()) / 2, signal))?.[Symbol.dispose]();
      return read(target, get, needsDeadline, options);
    });
    const [outcome] = await Promise.allSettled([Promise.try(run, tx)]);
    const conflict = await tx.commit(outcome, options);
    if (!conflict) return outcome.status === "fulfilled" ? outcome.value : Promise.reject(outcome.reason);
    if (runs === 0) held.use(await turns.take(conflict.key ?? "", deadline - now(), signal));
    else await sleep(pauses.next() / 8, signal);
    if (deadline - now() < ATTEMPT_MS_MIN) {
      const message = `the time is over, as others keep changing the keys of the transaction, such as ${JSON.stringify(conflict.key)}`;
      throw new KvorumError("precondition-failed", message, KvorumError.failureOf(conflict));
    }
    const stop = target.cluster.reasonToStop(signal);
    if (stop) throw errorOf({ stop, signal });
  }
}

/** Asks for the key's deadline until a node has said that the cluster keeps TTLs. Later reads can be joined. */
async function read(
  target: RoutedTarget,
  get: ValidOperation,
  needsDeadline: boolean,
  options: TransactOptions,
): Promise<Read> {
  const { cluster, name } = target;
  const keep = (): Members => ({ ttl: "keep" });
  if (cluster.keepsTtls && !needsDeadline)
    return { get, entry: entryOrMissing(await sendSingle(target, get, options)), keepingTtl: keep };
  const request = get.toRequest(name, [], { "kvorum-want-deadline": "true" });
  let ifDeadline: string | undefined; // Without it, the put could undo a touch that came after the read.
  const outcome = await new Call(target, { ...options, kind: "read", key: get.key }).run({
    ...request,
    onAnswer(answer) {
      cluster.keepsTtls ||= answer.header("kvorum-keeps-ttl") === "true";
      ifDeadline = answer.header("kvorum-deadline");
    },
  });
  const [entry, readAt] = [entryOrMissing(outcome), now()];
  const writeTimeLeft = (): Members =>
    entry?.ttlMs === undefined
      ? { ttl: "none", ifDeadline }
      : { ttlMs: Math.max(Math.ceil(entry.ttlMs - now() + readAt), 1), ifDeadline };
  return { get, entry, ifDeadline, keepingTtl: cluster.keepsTtls ? keep : writeTimeLeft };
}

/** Collects the reads and writes of one run of a transaction, on up to 512 keys. */
export class Transaction {
  readonly #target: RoutedTarget;
  readonly #read: (get: ValidOperation, needsDeadline: boolean) => Promise<Read>;
  readonly #reads = new Map<string, Promise<Read>>();
  readonly #ttlReads = new Map<string, Promise<Read>>();
  readonly #writes = new Map<string, ValidOperation>();
  /** A later put of such a key has no TTL to keep. */
  readonly #deleted = new Set<string>();
  readonly #locks: Lock[] = [];
  #hasEnded = false;

  /** @internal */
  constructor(target: RoutedTarget, readKey: (get: ValidOperation, needsDeadline: boolean) => Promise<Read>) {
    this.#target = target;
    this.#read = readKey;
  }

  /** Sees the transaction's own writes, whose entries have no ETag and no TTL yet. */
  async get(key: Data): Promise<Entry | undefined> {
    const get = this.#operation("get", key, {});
    const write = this.#writes.get(get.keyId);
    if (write) return write.op === "put" ? new Entry(write.key, copyOf(write.value), 0n) : undefined;
    return (await this.#reads.getOrInsertComputed(get.keyId, () => this.#read(get, false))).entry;
  }

  /**
   * Returns the time that a key had left before the transaction, or undefined if it is permanent or missing. Unlike after
   * `get`, the function then also runs again if another client changes that TTL.
   */
  async ttlMs(key: Data): Promise<number | undefined> {
    const get = this.#operation("get", key, {});
    const found = this.#ttlReads.getOrInsertComputed(get.keyId, () => this.#read(get, true));
    void this.#reads.getOrInsert(get.keyId, found);
    return (await found).entry?.ttlMs;
  }

  /** Sets a key at the commit. Without `ttlMs`, a key that the transaction has read and not deleted keeps its TTL. */
  put(key: Data, value: Data, settings: PutSettings = {}): void {
    checkNames(settings, ["ttlMs"], "a put in a transaction");
    const put = this.#operation("put", key, { ...settings, value });
    if (this.#deleted.has(put.keyId) && put.members.ttl === "keep") put.members = {};
    this.#writes.set(put.keyId, put);
  }

  /** Removes a key at the commit. The key need not exist. */
  delete(key: Data): void {
    const deletion = this.#operation("delete", key, {});
    this.#writes.set(deletion.keyId, deletion);
    this.#deleted.add(deletion.keyId);
  }

  /** Makes the transaction fail with `lock-lost` unless the lock is held at the commit. */
  require(lock: Lock): void {
    this.#checkOpen();
    if (lock.lockKey.target.name !== this.#target.name) {
      throw new KvorumError("rejected", "the lock is in another keyspace than the transaction");
    }
    this.#locks.push(lock);
  }

  #operation(...parts: ConstructorParameters<typeof ValidOperation>): ValidOperation {
    this.#checkOpen();
    return new ValidOperation(...parts);
  }

  #checkOpen(): void {
    if (this.#hasEnded)
      throw new KvorumError("rejected", "the function of this transaction has returned: is an await missing?");
  }

  /**
   * Returns the error of a conflict. A function that has failed writes nothing, but its reads are checked: it may have
   * failed because they were not of one moment. A failed read forbids the commit, even if the function has ignored it.
   * @internal
   */
  async commit(outcome: PromiseSettledResult<unknown>, options: TransactOptions): Promise<KvorumError | undefined> {
    this.#hasEnded = true;
    if (outcome.status === "rejected") {
      if (hasCode(outcome.reason, "outcome-unknown")) throw outcome.reason;
      this.#writes.clear();
    }
    for (const { lockKey, token } of this.#locks) {
      const get = new ValidOperation("get", lockKey.key, {});
      const { entry } = await this.#reads.getOrInsertComputed(get.keyId, () => this.#read(get, false));
      if (entry?.etag !== token) throw new KvorumError("lock-lost", "the lock that the transaction requires is lost");
    }
    const reads = await Promise.all(this.#reads.values());
    const ttlReads = await Promise.all(this.#ttlReads.values());
    if (this.#writes.size === 0 && new Set([...reads, ...ttlReads]).size < 2) return undefined; // A single read is of one moment.
    reads.forEach((each) => this.#requireUnchanged(each));
    // In this order, rivals fail at the same key and share its turn.
    const operations = [...this.#writes.values(), ...ttlReads.map(checkOfTtl)].toSorted((a, b) =>
      a.keyId < b.keyId ? -1 : 1,
    );
    try {
      await sendAtomic(this.#target, operations, options);
      return undefined;
    } catch (error) {
      if (hasCode(error, "precondition-failed")) return error;
      throw error;
    }
  }

  #requireUnchanged({ get, entry, keepingTtl }: Read): void {
    const check = checkOf(get, entry);
    const write = this.#writes.getOrInsert(get.keyId, check);
    const keepsTtl = write.op === "put" && !this.#deleted.has(get.keyId) && (write.members.ttl ?? "keep") === "keep";
    write.members = { ...(keepsTtl ? entry && keepingTtl() : write.members), ...check.members };
  }
}

function checkOf({ key }: ValidOperation, entry: Entry | undefined): ValidOperation {
  return new ValidOperation("check", key, entry ? { ifMatch: requiredETag(entry) } : { ifAbsent: true });
}

function checkOfTtl({ get, entry, ifDeadline }: Read): ValidOperation {
  const check = checkOf(get, entry);
  if (entry) check.members.ifDeadline = ifDeadline;
  return check;
}
