import dns from "node:dns";
import http from "node:http";
import https from "node:https";
import { isIP, type LookupFunction } from "node:net";
import tls from "node:tls";
import type { Config } from "./config.ts";
import type { Credential } from "./credentials.ts";
import { AVOID_SILENT_MS, type Endpoint } from "./endpoints.ts";
import type { Headers } from "./headers.ts";
import { now } from "./time.ts";

const IDLE_MS_MAX = 60_000;

/** The connections to one endpoint. An idle one doesn't keep the program running. */
export class Connections {
  readonly #protocol: typeof http | typeof https;
  readonly #agent: http.Agent;
  readonly #options: https.RequestOptions & { autoSelectFamily: true };
  readonly #ca: Credential | undefined;
  readonly #basePath: string;
  readonly #freedAt = new WeakMap<object, number>();
  /** When each address of the endpoint's name has last failed. */
  readonly #failedAt = new Map<string, number>();

  constructor({ url }: Endpoint, { agent, tlsName }: Config, ca: Credential | undefined) {
    const isSecure = url.protocol === "https:";
    const identity: https.AgentOptions = tlsName
      ? {
          servername: isIP(tlsName) ? "" : tlsName,
          checkServerIdentity: (_, certificate) => tls.checkServerIdentity(tlsName, certificate),
        }
      : {};
    this.#protocol = isSecure ? https : http;
    this.#agent = agent ?? new this.#protocol.Agent({ keepAlive: true, timeout: IDLE_MS_MAX, ...identity });
    if (!agent) this.#agent.on("free", (socket: object) => this.#freedAt.set(socket, now()));
    this.#ca = isSecure ? ca : undefined;
    this.#basePath = url.pathname.replace(/\/+$/, "");
    const host = url.hostname.replace(/^\[|\]$/g, "");
    this.#options = { agent: this.#agent, host, port: url.port, lookup: this.#lookUp, autoSelectFamily: true };
  }

  /** The timeout is for a connection on which nothing happens. */
  request(method: string, target: string, headers: Headers, timeout: number): http.ClientRequest {
    const options = { ...this.#options, ca: this.#ca?.get(), method, path: this.#basePath + target, headers, timeout };
    return this.#protocol.request(options);
  }

  /**
   * Lets the next request find another node behind the same name or Service. The connections that have had an answer
   * since the failed request began lead to other nodes, and stay.
   */
  leave(address: string | undefined, since: number): void {
    if (address) this.#failedAt.set(address, now());
    this.closeIdle(since);
  }

  /** Leaves the application's own agent alone, which may serve other requests too. */
  closeIdle(idleSince = Infinity): void {
    for (const socket of Object.values(this.#agent.freeSockets).flat()) {
      if (socket && (this.#freedAt.get(socket) ?? Infinity) < idleSince) socket.destroy();
    }
  }

  /** Puts failed addresses last. The kernel of a frozen node accepts connections, so Node.js would return to it. */
  readonly #lookUp: LookupFunction = (host, options, callback) => {
    dns.lookup(host, { ...options, all: true }, (error, addresses) => {
      if (error) return callback(error, []);
      this.#failedAt.forEach((at, address) => now() - at > AVOID_SILENT_MS && this.#failedAt.delete(address));
      const failedAt = ({ address }: dns.LookupAddress): number => this.#failedAt.get(address) ?? 0;
      callback(
        null,
        addresses.toSorted((a, b) => failedAt(a) - failedAt(b)),
      );
    });
  };
}
