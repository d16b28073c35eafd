import { dataOf, entryOf, parseRow, type Row } from "./answer.ts";
import { Call, type Target } from "./call.ts";
import { bytesOf, type Data, type Entry, textOf } from "./entry.ts";
import { checkNames, KvorumError, unknownAfter } from "./errors.ts";
import { copyOf } from "./operation.ts";
import { CALL_OPTIONS, type CallOptions, queryOf, READ_OPTIONS, type ReadOptions, readQuery } from "./options.ts";

const PAGE_ROWS = 1000;
const SNAPSHOT_ROWS_MAX = 10_000;
const BOUNDS = ["prefix", "start", "end"] as const;

/** Selects the keys that begin with `prefix`, and for which `start` ≤ key < `end`. A bound that is left out is open. */
export interface Range {
  prefix?: Data | undefined;
  start?: Data | undefined;
  end?: Data | undefined;
}

export interface CountOptions extends Range, ReadOptions {
  /** Reads all keys at one moment. That fails with `too-large` unless they fit into one answer. */
  snapshot?: boolean | undefined;
}

export interface ScanOptions extends CountOptions {
  reverse?: boolean | undefined;
  limit?: number | undefined;
  /** With false, an entry has only the `size` of its value. */
  values?: boolean | undefined;
}

export interface FolderOptions {
  /** Ends the name of a folder: "/" by default. */
  delimiter?: Data | undefined;
}

export interface DeleteRangeOptions extends Range, CallOptions {
  /** Deletes all keys of the keyspace. An empty prefix doesn't. */
  all?: boolean | undefined;
}

export interface Count {
  count: number;
  /** The sum of the values' sizes. */
  bytes: number;
}

/** Stands for the keys that have the delimiter after the prefix. Its name ends with the delimiter. */
export class Folder {
  readonly nameBytes: Buffer;

  /** @internal */
  constructor(name: string | Buffer) {
    this.nameBytes = bytesOf(name);
  }

  /** Throws if the name is not UTF-8. */
  get name(): string {
    return textOf(this.nameBytes, "the name of a folder is not UTF-8: use nameBytes");
  }
}

export interface FolderCount extends Count {
  folder: Folder;
}

const COUNT_OPTIONS = [...BOUNDS, ...READ_OPTIONS, "snapshot"];

export async function* scan(
  target: Target,
  options: ScanOptions,
  delimiter?: Data,
): AsyncGenerator<Entry | Folder, void> {
  checkNames(options, [...COUNT_OPTIONS, "reverse", "limit", "values"], "a scan");
  const { reverse, values, snapshot, limit = Infinity } = options;
  if (!(Number.isInteger(limit) || limit === Infinity) || limit < 0)
    throw new KvorumError("rejected", "limit must be a whole number");
  const query = queryOf({ values, delimiter64: base64Of("delimiter", delimiter) });
  let position: string[] | undefined = [...boundsOf(options), ...queryOf({ reverse })];
  for (let left = limit; position && left > 0;) {
    const size = Math.min(left, snapshot ? SNAPSHOT_ROWS_MAX : PAGE_ROWS);
    const { rows, next }: Page = await readPage(target, [...position, ...query, `limit=${size}`], options);
    left -= rows.length;
    if (next && snapshot && left > 0) throw incompleteSnapshot();
    for (const row of rows) yield folderOf(row) ?? entryOf(row);
    position = next;
  }
}

/** Yields the count of each folder if there is a delimiter, and returns the count of all keys. */
export async function* count(
  target: Target,
  options: CountOptions,
  delimiter?: Data,
): AsyncGenerator<FolderCount, Count> {
  checkNames(options, COUNT_OPTIONS, "a count");
  const query = queryOf({ count: true, delimiter64: base64Of("delimiter", delimiter) });
  const total = { count: 0, bytes: 0 };
  let latest: FolderCount | undefined; // The last folder of a page may go on in the next one.
  for (let position: string[] | undefined = boundsOf(options); position;) {
    const { rows, next }: Page = await readPage(target, [...position, ...query], options, 1);
    if (next && options.snapshot) throw incompleteSnapshot();
    for (const row of rows) {
      const folder = folderOf(row);
      if (folder && !latest?.folder.nameBytes.equals(folder.nameBytes)) {
        if (latest) yield latest;
        latest = { folder, count: 0, bytes: 0 };
      }
      const sum = folder && latest ? latest : total;
      sum.count += row.count ?? 0;
      sum.bytes += row.bytes ?? 0;
    }
    position = next;
  }
  if (latest) yield latest;
  return total;
}

/** A lost request is not repeated, because the repeat would delete keys that were written meanwhile. */
export async function deleteRange(target: Target, options: DeleteRangeOptions): Promise<number> {
  checkNames(options, [...BOUNDS, ...CALL_OPTIONS, "all"], "the deletion of a range");
  const bounds = [...boundsOf(options), ...queryOf({ all: options.all || undefined })];
  let deleted = 0;
  try {
    for (let cursor: string | undefined; ;) {
      const call = new Call(target, { ...options, kind: "unrepeatable write", outlastsRateLimits: true });
      const row: Row = await call.succeed({
        method: "DELETE",
        path: `/kv/${target.name}`,
        query: [...bounds, ...queryOf({ cursor })],
        read(answer) {
          const found = answer.status === 200 ? parseRow(answer.body.toString()) : undefined;
          return typeof found?.deleted === "number" ? found : answer.foreign;
        },
      });
      deleted += row.deleted ?? 0;
      cursor = row.cursor;
      if (!cursor) return deleted;
    }
  } catch (error) {
    throw deleted > 0 ? unknownAfter(`${deleted} keys of the range are deleted, and others may be left`, error) : error;
  }
}

interface Page {
  rows: Row[];
  /** The parameters that say where the next page begins. */
  next: string[] | undefined;
}

async function readPage(target: Target, query: string[], options: CountOptions, rowsMin = 0): Promise<Page> {
  const rows = await new Call(target, { ...options, kind: "read", outlastsRateLimits: true }).succeed({
    method: "GET",
    path: `/kv/${target.name}`,
    query: [...query, ...readQuery(options), ...queryOf({ snapshot: options.snapshot || undefined })],
    read: (answer) => answer.rows(rowsMin),
  });
  const cursor = rows.at(-1)?.cursor;
  return cursor ? { rows: rows.slice(0, -1), next: queryOf({ cursor }) } : { rows, next: undefined };
}

const incompleteSnapshot = (): KvorumError =>
  new KvorumError("too-large", "the snapshot doesn't fit into one answer, or into its time: choose a smaller range");

function folderOf(row: Row): Folder | undefined {
  const name = dataOf(row.folder, row.folder64);
  return name === undefined ? undefined : new Folder(name);
}

const boundsOf = (range: Range): string[] =>
  BOUNDS.flatMap((name) => queryOf({ [`${name}64`]: base64Of(name, range[name]) }));

export function base64Of(name: string, data: Data | undefined): string | undefined {
  if (data === undefined) return undefined;
  const copy = copyOf(data);
  if (copy === undefined) throw new KvorumError("rejected", `${name} must be bytes or well-formed text`);
  return bytesOf(copy).toString("base64url");
}
