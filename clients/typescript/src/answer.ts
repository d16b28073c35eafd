import type { IncomingMessage } from "node:http";
import { Entry } from "./entry.ts";
import { Failure } from "./failure.ts";

const PROBLEM_PREFIX = "urn:kvorum:problem:";
const RETRY_AFTER_SECONDS_MAX = 24 * 60 * 60;

/** A line of a range or of routes, the result of a line of a batch, an event's data, or a problem. */
export type Row = Partial<
  Record<"type" | "title" | "detail" | "reason" | "etag" | "cursor" | "node" | "leader", string> &
    Record<"key" | "key64" | "value" | "value64" | "folder" | "folder64", string> &
    Record<"status" | "ttlMs" | "bytes" | "count" | "deleted" | "hashFrom" | "hashTo", number>
>;

/** Returns undefined for anything but a JSON object. */
export function parseRow(text: string): Row | undefined {
  try {
    return text.startsWith("{") ? (JSON.parse(text) as Row) : undefined;
  } catch {
    return undefined;
  }
}

export const dataOf = (text: string | undefined, base64: string | undefined): string | Buffer | undefined =>
  base64 === undefined ? text : Buffer.from(base64, "base64url");

export const entryOf = (row: Row, key = dataOf(row.key, row.key64) ?? ""): Entry =>
  new Entry(key, dataOf(row.value, row.value64) ?? row.bytes, parseETag(row.etag), row.ttlMs);

/** Returns 0 for one that no node sends. Proxies turn "7" into W/"7" or "7-gzip". */
export const parseETag = (text = ""): bigint =>
  BigInt(/^(?:W\/)?"?(\d+)(?:-+(?:gzip|br|zstd|deflate))?"?$/.exec(text)?.[1] ?? 0);

/** An answer may come from a proxy or a login page, so its status alone proves nothing. */
export class Answer {
  readonly endpoint: string;
  readonly message: IncomingMessage;
  readonly status: number;
  /** Empty for a stream. */
  body: Buffer = Buffer.alloc(0);

  constructor(endpoint: string, message: IncomingMessage) {
    this.endpoint = endpoint;
    this.message = message;
    this.status = message.statusCode ?? 0;
  }

  header(name: string): string | undefined {
    return this.message.headers[name]?.toString();
  }

  get isCompressed(): boolean {
    return (this.header("content-encoding")?.toLowerCase() ?? "identity") !== "identity";
  }

  hasType(mediaType: string): boolean {
    return this.header("content-type")?.split(";")[0]?.trim().toLowerCase() === mediaType && !this.isCompressed;
  }

  /** A node's error, if this is one. */
  get problem(): Failure | undefined {
    const row = this.status >= 400 ? parseRow(this.body.toString()) : undefined;
    return row?.title && String(row.type).startsWith(PROBLEM_PREFIX) ? this.failure(this.status, row) : undefined;
  }

  /** The failure for an answer that no node has made. */
  get foreign(): Failure {
    const target = Math.floor(this.status / 100) === 3 ? this.header("location") : undefined;
    const what = target
      ? `this is a redirect to ${JSON.stringify(target.slice(0, 200))}, which the client doesn't follow`
      : `this is not the answer of a Kvorum node, as it begins ${JSON.stringify(this.body.toString("utf8", 0, 200))}`;
    return this.failure(this.status, { detail: `${what}. Check the address and any proxy` });
  }

  failure(status: number, { type = "", detail = "" }: Row): Failure {
    const retryAfterMs = 1000 * Math.min(Number(this.header("retry-after")) || 0, RETRY_AFTER_SECONDS_MAX);
    return new Failure({
      endpoint: this.endpoint,
      status,
      type: type.replace(PROBLEM_PREFIX, ""),
      detail,
      retryAfterMs,
    });
  }

  /** Reads JSON lines, of which the answer must have at least so many. */
  rows(atLeast: number): Row[] | Failure {
    if ((this.status !== 200 && this.status !== 412) || !this.hasType("application/x-ndjson")) return this.foreign;
    const lines = this.body.toString().split("\n");
    const hasWholeLines = lines.pop() === "";
    const rows = lines.map(parseRow);
    if (hasWholeLines && rows.length >= atLeast && rows.every((row) => row !== undefined)) return rows;
    return new Failure({ endpoint: this.endpoint, detail: "its lines are incomplete" });
  }
}
