// Drives Kvorum through the TypeScript client or plain fetch, or etcd through etcd3, and prints the figures as kvload does.

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { Etcd3 } from "etcd3";
import { Kvorum } from "kvorum";

/** Each call returns something true if it has worked. */
type Store = Record<"get" | "put", (key: string) => Promise<unknown>>;

// The options have one dash, as those of kvload. The last argument has the addresses, with commas between them.
const option = (name: string, usual: string): string =>
  process.argv.includes(`-${name}`) ? process.argv[process.argv.lastIndexOf(`-${name}`) + 1] : usual;
const addresses = process.argv[process.argv.length - 1].replace("etcd://", "").split(",");
const value = "x".repeat(Number(option("value", "100")));

const STORES: Record<string, () => Store> = {
  kvorum() {
    const endpoints = addresses.map((url) => url.split("/kv/")[0]);
    const keys = new Kvorum({ endpoints }).keyspace(addresses[0].split("/kv/")[1]);
    return { get: async (key) => (await keys.get(key))?.text, put: (key) => keys.put(key, value) };
  },
  fetch() {
    let turn = 0;
    const send = async (key: string, request?: RequestInit): Promise<boolean> => {
      const response = await fetch(`${addresses[turn++ % addresses.length]}/${key}`, request);
      await response.text();
      return response.ok;
    };
    return { get: send, put: (key) => send(key, { method: "PUT", body: value }) };
  },
  etcd3() {
    const etcd = new Etcd3({ hosts: addresses });
    return { get: (key) => etcd.get(key).string(), put: (key) => etcd.put(key).value(value).exec() };
  },
};

const send = STORES[option("client", "kvorum")]()[option("op", "put") as keyof Store];
const keyCount = Number(option("keys", "10000"));

/** Returns the sorted latencies. */
async function run(duration: string): Promise<Float64Array> {
  const end = performance.now() + 1000 * Number.parseFloat(duration);
  const latencies: number[] = [];
  const caller = async (): Promise<void> => {
    for (let start = performance.now(); start < end; start = performance.now()) {
      const key = `key${String(Math.floor(Math.random() * keyCount)).padStart(8, "0")}`;
      if (!(await send(key))) throw new Error(`the call for ${key} has failed`);
      latencies.push(performance.now() - start);
    }
  };
  await Promise.all(Array.from({ length: Number(option("connections", "1")) }, caller));
  return Float64Array.from(latencies).toSorted();
}

function cpuSecondsOfNodes(): number {
  const ticks = (option("pids", "").match(/\d+/g) ?? []).flatMap((pid) =>
    readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1].split(" ").slice(11, 13),
  );
  return ticks.reduce((sum, each) => sum + Number(each), 0) / Number(execFileSync("getconf", ["CLK_TCK"]));
}

await run(option("warmup", "3s"));
const [cpuBefore, began] = [cpuSecondsOfNodes(), performance.now()];
const latencies = await run(option("duration", "10s"));
const seconds = (performance.now() - began) / 1000;
const keys = latencies.length;
const quantile = (share: number): number => latencies[Math.floor(share * (keys - 1))];
const cpuMicros = (1e6 * (cpuSecondsOfNodes() - cpuBefore)) / keys;
const figures = {
  keys,
  perSecond: keys / seconds,
  cpuMicros,
  p50Ms: quantile(0.5),
  p99Ms: quantile(0.99),
  maxMs: quantile(1),
};
process.stdout.write(`${JSON.stringify(figures)}\n`, () => process.exit()); // etcd3 would keep the program running.
