import type { ErrorCode } from "./errors.ts";

const CODES: readonly ErrorCode[] = ["precondition-failed", "not-a-number", "out-of-range", "history-gone"];

/** Why one attempt has failed, and what follows from that. It is no Error, because most failures reach no caller. */
export class Failure {
  /** Empty if the client has found an operation invalid. The status and type are then those that a node would answer. */
  endpoint = "";
  /** 0 without an answer. */
  status = 0;
  /** A node's type of problem. It is empty for the answer of a proxy. */
  type = "";
  detail = "";
  key: string | undefined;
  cause: unknown;
  retryAfterMs = 0;
  /** No connection was made, so the request has reached nobody. */
  isUnsent = false;

  constructor(known: Partial<Failure>) {
    Object.assign(this, known);
  }

  withKey(key: string | Buffer): Failure {
    return Object.assign(new Failure(this), { key: key.toString() });
  }

  /** Whether a node has carried out the request. Only that, or a success, ends the doubt about earlier attempts. */
  get isResult(): boolean {
    return this.isAnyOf("key-not-found", "precondition-failed", "not-a-number", "out-of-range");
  }

  get mayHaveApplied(): boolean {
    if (this.status === 0) return !this.isUnsent;
    // A proxy may have rewritten a success, or lost its node.
    if (this.type === "") return this.status < 300 || this.status >= 500;
    return this.type === "superseded" || (this.isTransient && this.status !== 429 && this.status !== 503);
  }

  get isTransient(): boolean {
    if (this.status === 501 || this.status === 507) return this.type === "";
    return this.status === 0 || this.status === 429 || this.status >= 500;
  }

  /** Whether the node may be dead, frozen or cut off, and is not just loaded. */
  get isOutage(): boolean {
    return this.isTransient && this.status !== 429 && !this.isAnyOf("busy", "in-transaction", "idempotency-table-full");
  }

  isAnyOf(...types: string[]): boolean {
    return types.includes(this.type);
  }

  get code(): ErrorCode {
    const named = CODES.find((type) => type === this.type);
    if (named) return named;
    if (this.status === 413 || this.status === 414) return "too-large";
    if (this.status === 401 || this.status === 403) return "denied";
    return this.isTransient ? "unavailable" : "rejected";
  }

  toString(): string {
    const key = this.key === undefined ? "" : ` for ${JSON.stringify(this.key.slice(0, 200))}`;
    if (this.endpoint === "") return `the operation${key} is invalid: ${this.detail}`;
    if (this.status === 0) return `no answer from ${this.endpoint}${key}: ${this.detail}`;
    return `${this.endpoint} answered ${`${this.status} ${this.type}`.trim()}${key}: ${this.detail}`;
  }
}
