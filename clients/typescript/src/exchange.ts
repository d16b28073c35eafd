import type { ClientRequest, IncomingMessage } from "node:http";
import { Answer } from "./answer.ts";
import type { Connections } from "./connections.ts";
import { AVOID_SILENT_MS, type Endpoint, SILENT_AFTER_MS } from "./endpoints.ts";
import { Failure } from "./failure.ts";
import type { Headers } from "./headers.ts";
import { now, onAbort } from "./time.ts";

const AVOID_REFUSING_MS = 1000;
/** More than a batch of gets returns. */
const ANSWER_BYTES_MAX = 512 << 20;

/** What all attempts of a call send, and how their answers are read. */
export interface Request<T> {
  method: string;
  path: string;
  /** Escaped, each as name=value. */
  query: readonly string[];
  headers?: Headers;
  body?: string | Buffer | undefined;
  /** Whether the answer has server-sent events, which `read` takes over before they arrive. */
  isStream?: boolean;
  /** Sees each answer, also an error. */
  onAnswer?: ((answer: Answer) => void) | undefined;
  /** Takes each answer that isn't a node's error. */
  read(answer: Answer): T | Failure;
}

export interface Limits {
  deadline: number;
  connectMs: number;
  silenceMs: number;
  /** After this time the node gives up, if the request names one. */
  nodeTimeoutMs?: number;
  /** Whether the request waits for a key. The node's silence then says nothing about its health. */
  waitsForKey?: boolean;
  signal?: AbortSignal | undefined;
}

/** One attempt of a call: a request to one endpoint, and its answer. It notes what that shows about the endpoint. */
export class Exchange<T> {
  readonly #endpoint: Endpoint;
  readonly #connections: Connections;
  readonly #request: Request<T>;
  readonly #limits: Limits;
  #began = 0;
  #isSent = false;
  /** The client or its caller has stopped waiting. */
  #wasGivenUp = false;
  #address: string | undefined;

  constructor(endpoint: Endpoint, connections: Connections, request: Request<T>, limits: Limits) {
    this.#endpoint = endpoint;
    this.#connections = connections;
    this.#request = request;
    this.#limits = limits;
  }

  async run(commonHeaders: Headers): Promise<T | Failure> {
    const { method, path, query, headers, body } = this.#request;
    const { deadline, connectMs, waitsForKey, signal } = this.#limits;
    const target = `${path}?${query.join("&")}`;
    const outgoing = this.#connections.request(method, target, { ...commonHeaders, ...headers }, Math.ceil(connectMs));
    const began = (this.#began = now());
    // A request that still waits for a socket of its agent would report no error of `destroy`.
    const end = (why: string): void => {
      outgoing.emit("error", new Error(why));
      outgoing.destroy();
    };
    const giveUp = (why: string): void => {
      this.#wasGivenUp = true;
      if (!waitsForKey && now() - began >= SILENT_AFTER_MS) this.#connections.leave(this.#address, this.#began);
      end(why);
    };
    const timer = setTimeout(giveUp, Math.max(Math.ceil(deadline - began), 1), "it is too slow");
    const stopListening = onAbort(signal, () => giveUp("the client has stopped waiting"));
    // A node must answer when the time of a wait is over. So this silence is a failure of the node, and no limit of the caller.
    outgoing.on("timeout", () => (waitsForKey ? end("it is silent") : giveUp("it is silent")));
    if (!waitsForKey) this.#endpoint.beginAttempt();
    try {
      const answer = await this.#receive(outgoing.end(body));
      if (answer instanceof Answer) this.#request.onAnswer?.(answer);
      const outcome = answer instanceof Failure ? answer : (answer.problem ?? this.#request.read(answer));
      this.#judgeEndpoint(outcome instanceof Failure ? outcome : undefined);
      return outcome;
    } finally {
      clearTimeout(timer);
      stopListening();
      if (!waitsForKey) this.#endpoint.endAttempt();
    }
  }

  #receive(outgoing: ClientRequest): Promise<Answer | Failure> {
    const { promise, resolve } = Promise.withResolvers<Answer | Failure>();
    const fail = (cause: Error): void => {
      // The error for several addresses has no message of its own.
      const detail = cause instanceof AggregateError ? cause.errors.join(", ") : cause.message;
      resolve(new Failure({ endpoint: this.#endpoint.name, detail, cause, isUnsent: !this.#isSent }));
    };
    outgoing.on("error", fail);
    outgoing.on("socket", (socket) => {
      const onConnected = (): void => {
        this.#isSent = true;
        this.#address = socket.remoteAddress;
        socket.setTimeout(Math.ceil(this.#limits.silenceMs));
      };
      if (!socket.connecting) return onConnected();
      socket.once("connect", () => (this.#address = socket.remoteAddress));
      socket.once("encrypted" in socket ? "secureConnect" : "connect", onConnected);
    });
    outgoing.on("response", (message) => {
      const answer = new Answer(this.#endpoint.name, message.on("error", fail));
      this.#endpoint.heard();
      if (this.#request.isStream && answer.status === 200 && answer.hasType("text/event-stream")) {
        message.socket.setTimeout(0);
        resolve(answer);
      } else {
        this.#readBody(message, (body) => resolve(Object.assign(answer, { body })));
      }
    });
    return promise;
  }

  #readBody(message: IncomingMessage, onEnd: (body: Buffer) => void): void {
    const chunks: Buffer[] = [];
    let size = 0;
    message.on("data", (chunk: Buffer) => {
      this.#endpoint.heard();
      chunks.push(chunk);
      size += chunk.length;
      if (size > ANSWER_BYTES_MAX) message.destroy(new Error("its answer is too long"));
    });
    message.on("end", () => onEnd(Buffer.concat(chunks, size)));
  }

  /** Blames the endpoint for a failure, unless a caller's short limit explains the failure. */
  #judgeEndpoint(failure: Failure | undefined): void {
    if (!failure?.isTransient) return this.#endpoint.avoid(0);
    if (this.#wasGivenUp && !this.#endpoint.isSilent) return;
    const hadLittleTime = (this.#limits.nodeTimeoutMs ?? Infinity) < SILENT_AFTER_MS;
    if (hadLittleTime && failure.isAnyOf("outcome-unknown", "no-leader", "no-quorum", "in-transaction")) return;
    const askedMs = failure.status === 0 ? Infinity : Math.max(failure.retryAfterMs, AVOID_REFUSING_MS);
    this.#endpoint.avoid(Math.min(askedMs, AVOID_SILENT_MS));
    if (failure.isOutage) this.#connections.leave(this.#address, this.#began);
  }
}
