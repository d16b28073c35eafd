import type { Agent } from "node:http";
import { checkNames } from "./errors.ts";

/** Says where a cluster is and how to sign in.  */
export interface Config {
  /** The URLs of nodes or load balancers. One without a scheme speaks TLS if a CA, `tlsName` or an `https.Agent` is set. */
  endpoints?: readonly string[] | undefined;
  token?: string | undefined;
  /** Takes precedence over `token`, and may be replaced at any time. */
  tokenFile?: string | undefined;
  /** The cluster's CAs as PEM. Without it and `caFile`, the CAs of Node.js apply. */
  ca?: string | undefined;
  /** Takes precedence over `ca`, and may be replaced at any time. */
  caFile?: string | undefined;
  /** The name that a node's certificate must have, in place of the endpoint's host. */
  tlsName?: string | undefined;
  /** The time for a call with all its attempts: 10 s by default. */
  timeoutMs?: number | undefined;
  /** The number of requests under way, 64 by default. Further calls wait. Watches and waits for keys don't count. */
  maxCalls?: number | undefined;
  /** Whether concurrent calls for keys of the same shard share a request, as they do by default. */
  joinCalls?: boolean | undefined;
  /**
   * Further headers for each request, such as the key of a gateway. A function is called for each request, in the
   * asynchronous context of its call, so it can add a trace. A request for joined calls has the context of its first call.
   */
  headers?: Record<string, string> | (() => Record<string, string>) | undefined;
  /** Makes the connections, for example through a proxy or with a client certificate. It needs `keepAlive`. */
  agent?: Agent | undefined;
}

const CONFIG_NAMES = "endpoints token tokenFile ca caFile tlsName timeoutMs maxCalls joinCalls headers agent".split(
  " ",
);

/** Reads the variables that `kv` reads. The Secret of a KVUser has all that a pod needs of them. */
export function configFromEnv(): Config {
  const get = (name: string): string | undefined => process.env[`KVORUM_${name}`]?.trim() || undefined;
  return {
    endpoints: get("ENDPOINTS")?.match(/[^\s,]+/g) ?? undefined,
    // Generated clients need some text in this variable even for a cluster without authentication.
    token: get("TOKEN")?.includes("kvt_") ? get("TOKEN") : undefined,
    tokenFile: get("TOKEN_FILE"),
    ca: get("CA_PEM"),
    caFile: get("CA"),
    tlsName: get("TLS_NAME"),
  };
}

/** The credentials of the environment go only to the cluster of the environment. */
export function completed(config: Config): Config {
  checkNames(config, CONFIG_NAMES, "the configuration");
  if (config.endpoints) return config;
  const usual = configFromEnv();
  if (config.token) usual.tokenFile = undefined;
  if (config.ca) usual.caFile = undefined;
  return { ...usual, ...config, endpoints: usual.endpoints };
}
