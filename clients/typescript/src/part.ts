import { type Answer, entryOf, type Row } from "./answer.ts";
import { Call, kindOf, orThrow, type Plan, type Target } from "./call.ts";
import type { Entry } from "./entry.ts";
import { type Ending, errorOf } from "./errors.ts";
import type { Request } from "./exchange.ts";
import { Failure } from "./failure.ts";
import type { Headers } from "./headers.ts";
import type { ValidOperation } from "./operation.ts";

/** An operation in a batch. */
export class Line {
  readonly operation: ValidOperation;
  /** Why the line is still open after an attempt. */
  lastFailure: Failure | undefined;
  /** Is set while an attempt may have applied the line. */
  inDoubt = false;
  isOpen = true;
  readonly #resolvers = Promise.withResolvers<Entry | Failure>();

  constructor(operation: ValidOperation) {
    this.operation = operation;
  }

  /** A failure in it is a result, as "key-not-found" is. */
  get result(): Promise<Entry | Failure> {
    return this.#resolvers.promise;
  }

  end(outcome: Entry | Failure | Promise<Entry | Failure>): void {
    this.isOpen = false;
    this.#resolvers.resolve(outcome);
  }

  fail(ending: Ending): void {
    const failure = (this.lastFailure ?? ending.failure)?.withKey(this.operation.key);
    this.end(Promise.reject(errorOf({ inDoubt: this.inDoubt, ...ending, failure })));
  }

  noteFailure(failure: Failure): void {
    this.lastFailure = failure;
    this.inDoubt ||= this.operation.isWrite && failure.mayHaveApplied;
  }
}

export function batchRequest<T>(target: Target, body: string, headers: Headers, read: Request<T>["read"]): Request<T> {
  headers = { ...headers, "content-type": "application/x-ndjson" };
  return { method: "POST", path: `/kv/${target.name}`, query: [], headers, body, read };
}

export function outcomeIn(answer: Answer, row: Row, { key }: ValidOperation): Entry | Failure {
  const { status = 0 } = row;
  if (status >= 200 && status < 300) return entryOf(row, key);
  // Nodes leave out the type and the detail of a 504 in a batch.
  const problem =
    status === 504 && !row.type ? { type: "outcome-unknown", detail: "it was not confirmed in time" } : row;
  return answer.failure(status, problem).withKey(key);
}

/** A call that sends independent lines as one batch. Each attempt has the lines that are still open. */
export class Part<L extends Line> {
  readonly call: Call;
  answerBytes = 0;
  readonly #target: Target;
  #lines: readonly L[];

  /** If any line is a write, all must have different keys. */
  constructor(target: Target, lines: readonly L[], plan: Omit<Plan, "kind">) {
    this.call = new Call(target, { ...plan, kind: kindOf(lines.map((line) => line.operation)) });
    this.#target = target;
    this.#lines = lines;
  }

  get open(): readonly L[] {
    return (this.#lines = this.#lines.filter((line) => line.isOpen));
  }

  /** Returns the ending of the lines that are still open. An error of the function for headers ends them at once. */
  async run(attempt: () => Promise<Failure | undefined>): Promise<Ending | undefined> {
    try {
      return await this.call.repeat(attempt);
    } catch (error) {
      this.open.forEach((line) => line.end(Promise.reject(error)));
      return undefined;
    }
  }

  /** Returns no failure if no line is open any more. */
  async attempt(headers: Headers = {}): Promise<Failure | undefined> {
    const sent = this.open;
    if (sent.length === 0) return undefined;
    let hasRows = false;
    const read = (answer: Answer): Failure | undefined => {
      const rows = answer.rows(sent.length + 1);
      this.answerBytes = answer.body.length;
      hasRows = !(rows instanceof Failure);
      return rows instanceof Failure ? rows : this.#readRows(answer, rows, sent);
    };
    const body = sent.map((line) => line.operation.toLine()).join("");
    const failure = await this.call.attempt(batchRequest(this.#target, body, headers, read));
    if (failure && !hasRows) sent.forEach((line) => line.noteFailure(failure));
    const { open } = this;
    this.call.inDoubt = open.some((line) => line.inDoubt);
    return open.length > 0 ? failure : undefined;
  }

  /** Returns the worst failure among the lines that stay open. */
  #readRows(answer: Answer, rows: readonly Row[], sent: readonly L[]): Failure | undefined {
    let worst: Failure | undefined;
    sent.forEach((line, index) => {
      if (!line.isOpen) return;
      const outcome = outcomeIn(answer, rows[index] ?? {}, line.operation);
      if (!(outcome instanceof Failure) || outcome.isResult) return line.end(outcome);
      line.noteFailure(outcome);
      if (!outcome.isTransient || (line.inDoubt && !this.call.isRepeatable)) line.fail({});
      else if (!worst || outcome.mayHaveApplied) worst = outcome;
    });
    return worst;
  }
}

/** Turns a missing key into undefined, and throws any other failure. */
export function entryOrMissing<T>(outcome: T | Failure): T | undefined {
  return outcome instanceof Failure && outcome.type === "key-not-found" ? undefined : orThrow(outcome);
}
