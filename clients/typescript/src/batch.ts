import { PART_BYTES_MAX, PART_LINES_MAX } from "./batch-size.ts";
import { Call, kindOf, type Target } from "./call.ts";
import type { Entry } from "./entry.ts";
import { type Ending, errorOf, KvorumError } from "./errors.ts";
import { Failure } from "./failure.ts";
import type { Headers } from "./headers.ts";
import { invalid, ValidOperation } from "./operation.ts";
import type { AtomicOptions, CallOptions, Operation } from "./options.ts";
import { batchRequest, entryOrMissing, Line, outcomeIn, Part } from "./part.ts";

/** Some operations of a batch have failed. The code is `outcome-unknown` if any has that, and else that of the first. */
export class BatchError extends KvorumError {
  override readonly name: string = "BatchError";
  /** For each operation its entry, undefined if its key is missing, or its error. */
  readonly results: readonly (Entry | undefined | KvorumError)[];

  /** @internal */
  constructor(results: BatchError["results"], worst: KvorumError) {
    const count = results.filter((result) => result instanceof KvorumError).length;
    super(
      worst.code,
      `${count} of ${results.length} operations have failed: ${worst.message}`,
      KvorumError.failureOf(worst),
    );
    this.results = results;
  }
}

export async function sendBatch(
  target: Target,
  operations: Iterable<Operation>,
  options: CallOptions,
): Promise<(Entry | undefined)[]> {
  const prepared = listOf(operations).map(lineOrError);
  const lines = prepared.filter((each) => each instanceof Line);
  if (lines.some(({ operation }) => operation.op === "check") && lines.some(({ operation }) => operation.isWrite)) {
    throw new KvorumError("rejected", "the writes of a batch don't depend on its checks: use atomic");
  }
  const keys = new Set<string>();
  for (const { operation } of lines) {
    if (keys.has(operation.keyId)) throw invalid(operation.key, "the batch has this key twice");
    keys.add(operation.keyId);
  }
  const settled = Promise.all(prepared.map(resultOrError));
  let ending: Ending | undefined;
  for (const part of partsOf(lines)) {
    if (ending) part.forEach((line) => line.fail({ ...ending }));
    else ending = await sendPart(target, part, options);
  }
  const results = await settled;
  const errors = results.filter((result) => result instanceof KvorumError);
  const [firstError] = errors;
  if (!firstError) return results as (Entry | undefined)[];
  throw new BatchError(results, errors.find(({ code }) => code === "outcome-unknown") ?? firstError);
}

function lineOrError(operation: Operation): Line | KvorumError {
  try {
    return new Line(ValidOperation.ofBatch(operation));
  } catch (error) {
    return asKvorumError(error);
  }
}

const resultOrError = async (line: Line | KvorumError): Promise<Entry | undefined | KvorumError> =>
  line instanceof Line ? line.result.then(entryOrMissing).catch(asKvorumError) : line;

const asKvorumError = (error: unknown): KvorumError =>
  error instanceof KvorumError ? error : new KvorumError("rejected", String(error), undefined, error);

function* partsOf(lines: readonly Line[]): Generator<Line[]> {
  let [part, size]: [Line[], number] = [[], 0];
  for (const line of lines) {
    part.push(line);
    size += line.operation.length;
    if (part.length < PART_LINES_MAX && size < PART_BYTES_MAX) continue;
    yield part;
    [part, size] = [[], 0];
  }
  if (part.length > 0) yield part;
}

/** Ends all the lines. Returns the ending if further parts would fail in the same way. */
async function sendPart(target: Target, lines: readonly Line[], options: CallOptions): Promise<Ending | undefined> {
  const part = new Part(target, lines, { ...options, outlastsRateLimits: true });
  const ending = await part.run(() => part.attempt());
  const { open } = part;
  const mayBeDueToOneLine = ending?.failure?.type === "bad-body" || ending?.failure?.code === "too-large";
  if (mayBeDueToOneLine && open.length > 1 && !part.call.inDoubt) {
    // Halves narrow down the line for which a node has rejected the whole part.
    const [first, second] = [open.slice(0, open.length / 2), open.slice(open.length / 2)];
    open.forEach((line) => (line.lastFailure = undefined));
    const firstEnding = await sendPart(target, first, options);
    if (!firstEnding) return sendPart(target, second, options);
    second.forEach((line) => line.fail(firstEnding));
    return firstEnding;
  }
  open.forEach((line) => line.fail({ ...ending }));
  return mayBeDueToOneLine ? undefined : ending;
}

export function idempotencyHeader(key: string | undefined): Headers {
  if (key === undefined) return {};
  if (typeof key === "string" && /^[!-~](?:[ -~]{0,62}[!-~])?$/.test(key)) return { "idempotency-key": key };
  throw new KvorumError("rejected", "an idempotency key must have 1 to 64 printable ASCII characters");
}

/** `Array.from` would take any other object for an empty list. */
export function listOf(operations: Iterable<Operation>): Operation[] {
  if (Symbol.iterator in Object(operations)) return [...operations];
  throw new KvorumError("rejected", "the operations must be an array, or another synchronous iterable");
}

export async function sendAtomic(
  target: Target,
  operations: readonly ValidOperation[],
  options: AtomicOptions,
): Promise<(Entry | undefined)[]> {
  if (operations.length === 0) return [];
  const body = operations.map((operation) => operation.toLine()).join("");
  const request = batchRequest(target, body, idempotencyHeader(options.idempotencyKey), (answer) => {
    const rows = answer.rows(operations.length + 1);
    if (rows instanceof Failure) return rows;
    const outcomes = operations.map((operation, index) => outcomeIn(answer, rows[index] ?? {}, operation));
    if (answer.status === 200) return { outcomes };
    const failures = outcomes.filter((outcome) => outcome instanceof Failure);
    const abortedBy = failures.find((failure) => !failure.isAnyOf("not-done", "key-not-found"));
    return abortedBy ? { outcomes, abortedBy } : answer.foreign;
  });
  const kind = kindOf(operations, options.idempotencyKey);
  const { outcomes, abortedBy } = await new Call(target, { ...options, kind }).succeed({
    ...request,
    query: ["atomic=true"],
  });
  if (abortedBy) throw errorOf({ failure: abortedBy });
  return outcomes.map((outcome) => entryOrMissing(outcome));
}
