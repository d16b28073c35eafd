// Makes the calls of the test that clients/neighbours/README.md describes.

import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { Kvorum } from "../../src/index.ts";
import { outcomeOf } from "../scripted.js";

const clients = new Map([true, false].map((joinCalls) => [joinCalls, new Kvorum({ joinCalls })]));
const ms = (seconds) => (seconds === undefined ? undefined : 1000 * seconds);

function make(shop, { op, key, value, valueBytes, by, min, max, ttl, timeout, cancelAfter, ...rest }) {
  const call = {
    timeoutMs: ms(timeout),
    signal: cancelAfter === undefined ? undefined : AbortSignal.timeout(ms(cancelAfter)),
  };
  const write = { ...call, ifAbsent: rest.ifAbsent, ifExists: rest.ifExists, idempotencyKey: rest.idempotencyKey };
  if ("ifMatch" in rest) write.ifMatch = BigInt(rest.ifMatch);
  if (op === "get") return shop.get(key, call);
  if (op === "put")
    return shop.put(key, valueBytes ? Buffer.alloc(valueBytes, "x") : value, { ...write, ttlMs: ms(ttl) });
  if (op === "add") return shop.add(key, by ?? 1, { ...write, min, max, ttlMs: ms(ttl) });
  return op === "touch" ? shop.touch(key, ms(ttl), write) : shop.delete(key, write);
}

async function describe(shop, call) {
  const result = make(shop, call);
  const outcome = await outcomeOf(result);
  if (outcome === "ok" && call.op === "get") return `ok ${(await result).text.slice(0, 20)}`;
  return outcome === "ok" && call.op === "add" ? `ok ${await result}` : outcome;
}

for await (const line of createInterface({ input: process.stdin })) {
  const plan = JSON.parse(line);
  const shop = clients.get(plan.joins).keyspace(plan.keyspace);
  let isOver = false;
  const caller = async (calls) => {
    const results = [];
    for (const call of calls) {
      if (isOver) break;
      if (call.pause) await sleep(ms(call.pause));
      const began = performance.now();
      results.push({ outcome: await describe(shop, call), seconds: (performance.now() - began) / 1000 });
    }
    return results;
  };
  const healthy = Promise.all(plan.healthy.map(caller));
  const troubled = await Promise.all(plan.troubled.map(caller));
  isOver = true;
  console.log(JSON.stringify({ healthy: await healthy, troubled }));
}
