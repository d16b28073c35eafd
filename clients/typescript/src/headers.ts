import type { Config } from "./config.ts";
import { KvorumError } from "./errors.ts";

export type Headers = Record<string, string>;

const VERSION = "0.8.0";

/** These headers would change what a request does, or how its answer is read. */
const RESERVED =
  `accept accept-encoding authorization connection content-encoding content-length content-type expect host
  idempotency-key if-match if-none-match last-event-id prefer trailer transfer-encoding upgrade x-idempotency-key`.split(
    /\s+/,
  );

/** Returns the function that makes the headers which each request has. */
export function commonHeaders(given: Config["headers"] = {}): () => Headers {
  if (typeof given === "function") return () => withDefaults(given());
  const fixed = withDefaults(given);
  return () => fixed;
}

/** An error never quotes a value, which may be a secret. Nor does it quote a bad name, which may be a whole line. */
function withDefaults(given: Headers): Headers {
  const headers: Headers = { "user-agent": `kvorum-typescript/${VERSION}`, "accept-encoding": "identity" };
  for (const [name, value] of Object.entries(given)) {
    if (!/^[-!#$%&'*+.^_`|~\w]+$/.test(name)) {
      throw new KvorumError("rejected", "the name of a header is empty, or has a character such as a blank or a colon");
    }
    if (RESERVED.includes(name.toLowerCase()))
      throw new KvorumError("rejected", `an application can't set the header ${name}`);
    if (typeof value !== "string" || /[^ -~]/.test(value)) {
      throw new KvorumError("rejected", `the value of the header ${name} is not printable ASCII`);
    }
    headers[name.toLowerCase()] = value;
  }
  return headers;
}
