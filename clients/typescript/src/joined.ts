import { AsyncResource } from "node:async_hooks";
import { ATTEMPT_MS_MIN, queueMsBefore, silenceMsBefore, type Target } from "./call.ts";
import type { Endpoint } from "./endpoints.ts";
import type { Entry } from "./entry.ts";
import { type Ending, type Stop } from "./errors.ts";
import type { Failure } from "./failure.ts";
import type { ValidOperation } from "./operation.ts";
import { Line, Part } from "./part.ts";
import { now, onAbort } from "./time.ts";

/** With these preferences a locked key holds up the other lines of its batch only briefly, and a large value not at all. */
const PREFERENCES = { prefer: "short-lock-wait, small-values" };

/** A call of the application that waits in a lane, or for the answer to its batch. */
export class JoinedCall extends Line {
  readonly deadline: number;
  /** The caller's asynchronous context, which has its trace. */
  readonly context = new AsyncResource("KvorumCall");
  /** Is set when the call has got into a batch. */
  onWithdrawal: (() => void) | undefined;
  isUnderWay = false;

  readonly #sendAlone: () => Promise<Entry | Failure>;
  readonly #signal: AbortSignal | undefined;
  readonly #stopListening: () => void;
  #timer: NodeJS.Timeout;

  constructor(
    operation: ValidOperation,
    deadline: number,
    signal: AbortSignal | undefined,
    sendAlone: () => Promise<Entry | Failure>,
  ) {
    super(operation);
    this.deadline = deadline;
    this.#sendAlone = sendAlone;
    this.#signal = signal;
    this.#stopListening = onAbort(signal, () => this.withdraw("aborted"));
    this.#timer = setTimeout(() => this.#onQueueTimeOver(), Math.ceil(queueMsBefore(deadline)));
  }

  #onQueueTimeOver(): void {
    if (!this.onWithdrawal) return this.withdraw("queue");
    this.#timer = setTimeout(() => this.withdraw("timeout"), Math.max(Math.ceil(this.deadline - now()), 1));
  }

  /** Ends a call whose caller stops waiting. No later attempt has its line. */
  withdraw(stop: Stop): void {
    this.fail({ stop, signal: this.#signal, inDoubt: this.inDoubt || (this.isUnderWay && this.operation.isWrite) });
    this.onWithdrawal?.();
  }

  /** Gives the call a request of its own, and returns its result. */
  goAlone(): Promise<Entry | Failure> {
    this.end(this.context.runInAsyncScope(this.#sendAlone));
    return this.result;
  }

  override fail(ending: Ending): void {
    // A node or a proxy may reject a whole batch because of one line, or because it is a batch. A node also
    // leaves a large value out of a batch. The call then gets its own answer by a request of its own.
    const wasRejected = !ending.stop && !this.inDoubt && (ending.failure || this.lastFailure?.status === 413);
    if (wasRejected) void this.goAlone();
    else super.fail(ending);
  }

  override end(outcome: Entry | Failure | Promise<Entry | Failure>): void {
    clearTimeout(this.#timer);
    this.#stopListening();
    super.end(outcome);
  }
}

/**
 * Sends calls as one batch, ends them all, and returns the size of the answer. It calls `leaveLane` if only locked keys
 * are left, for which the lane's further calls needn't wait.
 */
export async function sendJoined(
  target: Target,
  calls: readonly JoinedCall[],
  leader: Endpoint | undefined,
  leaveLane: () => void,
): Promise<number> {
  const unwanted = new AbortController();
  const deadline = Math.max(...calls.map((call) => call.deadline));
  const part = new Part(target, calls, { deadline, leader, signal: unwanted.signal });
  for (const call of calls) call.onWithdrawal = () => part.open.length === 0 && unwanted.abort();
  const hasOnlyLockedKeys = (): boolean => part.open.every((call) => call.lastFailure?.type === "in-transaction");

  const attempt = async (): Promise<Failure | undefined> => {
    for (const call of part.open)
      if (call.lastFailure && call.deadline < now() + ATTEMPT_MS_MIN) call.withdraw("timeout");
    const sent = part.open;
    part.call.carriedCalls = sent.length;
    // So the most hurried call can still try another node.
    part.call.silenceMs = silenceMsBefore(Math.min(...sent.map((call) => call.deadline)));
    for (const call of sent) call.isUnderWay = true;
    const failure = await part.attempt(hasOnlyLockedKeys() ? {} : PREFERENCES);
    for (const call of sent) call.isUnderWay = false;
    if (failure && hasOnlyLockedKeys()) {
      part.call.noteLockedKeys();
      leaveLane();
    }
    return failure;
  };
  const ending = await part.run(attempt);
  part.open.forEach((call) => call.fail({ ...ending }));
  return part.answerBytes;
}
