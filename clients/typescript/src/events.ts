import type { Answer } from "./answer.ts";
import { errorOf } from "./errors.ts";
import { Failure } from "./failure.ts";
import { onAbort } from "./time.ts";

/** A node is silent for 8 s while a shard has no leader. */
const SILENCE_MS_MAX = 15_000;
const EVENT_LENGTH_MAX = 8 << 20;

export type ServerEvent = Partial<Record<"event" | "id" | "data", string>>;

/**
 * Yields the whole server-sent events of an answer, and then throws why there are no more. Only the wait for an event
 * keeps the program running, and only that time counts as the node's silence.
 */
export async function* eventsOf(
  { message, endpoint }: Answer,
  signal: AbortSignal,
  onSilence: () => void,
): AsyncGenerator<ServerEvent, never> {
  const { socket } = message;
  const chunks = message.setEncoding("utf8")[Symbol.asyncIterator]() as AsyncIterator<string>;
  const stopListening = onAbort(signal, () => message.destroy());
  const broken = (detail: string): Error => errorOf({ failure: new Failure({ endpoint, detail }) });
  try {
    for (let rest = ""; !signal.aborted && rest.length <= EVENT_LENGTH_MAX;) {
      const timer = setTimeout(() => {
        onSilence();
        message.destroy(new Error("it is silent"));
      }, SILENCE_MS_MAX);
      const chunk = await chunks
        .next()
        .catch((error: unknown) => Promise.reject(broken(String(error))))
        .finally(() => clearTimeout(timer));
      if (chunk.done) break;
      if (!message.complete) socket.unref(); // The socket of a complete answer may serve another request by now.
      const blocks = (rest + chunk.value).split("\n\n");
      rest = blocks.pop() ?? "";
      for (const block of blocks) if (!signal.aborted) yield fieldsOf(block);
    }
    throw broken("the stream of events has ended");
  } finally {
    stopListening();
    message.destroy();
  }
}

function fieldsOf(block: string): ServerEvent {
  const fields: ServerEvent = {};
  for (const line of block.split("\n")) {
    const [start = "", name] = /^(event|id|data): ?/.exec(line) ?? [];
    if (name) fields[name as keyof ServerEvent] = line.slice(start.length);
  }
  return fields;
}
