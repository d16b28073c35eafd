// An application that runs across a planned switch. `.ci/switch --help` says what it checks.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Kvorum } from "../../src/index.ts";

const orders = new Kvorum().keyspace("orders");
const idle = new Kvorum().keyspace("orders");
const COUNTER = "typescript/counter";
const LOCK = "typescript/lock";
let adds = 0n;

async function addUntilStopped() {
  while (!existsSync(process.env.STOP_FILE)) {
    await orders.add(COUNTER, 1);
    await orders.atomic([COUNTER, "typescript/twin"].map((key) => ({ op: "add", key, by: 1 })));
    adds += 2n;
    await sleep(50);
  }
}

/** Ends when the counter is deleted. */
async function countLists(watch) {
  let lists = 0;
  for await (const { type } of watch) {
    if (type === "delete") return lists;
    if (type === "listed") lists++;
  }
}

async function nextToken() {
  await using lock = await orders.lock(LOCK, { ttlMs: 15_000 });
  return BigInt(lock.token);
}

await Promise.all(Array.from({ length: 32 }, () => Array.fromAsync(idle.scan({ prefix: "typescript/" }))));
const lists = countLists(await orders.watch({ prefix: COUNTER, from: "start" }));
const gone = assert.rejects(Array.fromAsync(await orders.watch({ prefix: COUNTER })), { code: "history-gone" });
let token, waiter;
{
  await using lock = await orders.lock(LOCK, { ttlMs: 15_000 });
  [token, waiter] = [BigInt(lock.token), nextToken()];
  await Promise.all(Array.from({ length: 4 }, addUntilStopped));
  await orders.atomic([lock.check, { op: "add", key: "typescript/twin", by: 1 }]);
}
assert.ok((await waiter) > token);
assert.equal(await idle.add(COUNTER, 1), adds + 1n);
await gone;
await orders.delete(COUNTER);
assert.equal(await lists, 2);
