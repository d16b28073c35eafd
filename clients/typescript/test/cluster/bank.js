// Runs a bank, counters and a lock while `.ci/clients faults` disturbs the nodes. All must be exact.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Kvorum } from "../../src/index.ts";

const shop = new Kvorum({ timeoutMs: 60_000 }).keyspace();
const ACCOUNTS = Array.from({ length: 8 }, (_, n) => `typescript/account/${n}`);
const COUNTER = "typescript/counter";
const expected = new Map();

const acknowledge = (key, by) => expected.set(key, (expected.get(key) ?? 0n) + by).get(key);

async function repeat(round) {
  for (let n = 0; !existsSync(process.env.STOP_FILE); n++) await round(n);
}

async function transfer(n) {
  const amounts = [
    [ACCOUNTS[n % 8], -3n],
    [ACCOUNTS[(n + 1 + (n % 7)) % 8], 3n],
  ];
  await shop.transact(async (tx) => {
    for (const [key, by] of amounts) tx.put(key, `${((await tx.get(key))?.counter ?? 0n) + by}`);
  });
  await shop.add(COUNTER, 1);
  await shop.batch([COUNTER, "typescript/twin"].map((key) => ({ op: "add", key, by: 1 })));
  for (const [key, by] of [...amounts, [COUNTER, 2n], ["typescript/twin", 1n]]) acknowledge(key, by);
  const accounts = await shop.atomic(ACCOUNTS.map((key) => ({ op: "get", key })));
  assert.equal(
    accounts.reduce((sum, entry) => sum + (entry?.counter ?? 0n), 0n),
    0n,
  );
}

async function joinedAdds() {
  const keys = Array.from({ length: 32 }, (_, n) => `typescript/joined/${n}`);
  assert.deepEqual(
    await Promise.all(keys.map((key) => shop.add(key, 1))),
    keys.map((key) => acknowledge(key, 1n)),
  );
}

/** A put that was aborted may be unknown. One that is called "not done" must not be there. */
const notDone = [];
async function abortedPuts(n) {
  const put = async (key) => {
    const error = await shop.put(key, "x", { signal: AbortSignal.timeout(n % 20) }).catch((thrown) => thrown);
    if (error.code === "aborted") notDone.push(key);
    else if (error instanceof Error && error.code !== "outcome-unknown") throw error;
  };
  await Promise.all([sleep(50), ...["a", "b", "c", "d"].map((name) => put(`typescript-aborted/${n}${name}`))]);
}

/** Only the lock keeps this increment from undoing another one. */
async function incrementUnderLock() {
  const key = "typescript/locked";
  await using lock = await shop.lock("typescript-lock", { ttlMs: 120_000 });
  await shop.atomic([lock.check, { op: "put", key, value: `${((await shop.get(key))?.counter ?? 0n) + 1n}` }]);
  acknowledge(key, 1n);
}

async function countChanges(watch) {
  let count = 0n;
  for await (const { type, entry } of watch) {
    if (type !== "put") return count;
    if (entry.counter === count + 1n) count++; // It stays before a gap.
  }
}

const watched = countChanges(await shop.watch({ prefix: COUNTER, allChanges: true }));
await Promise.all([transfer, transfer, joinedAdds, abortedPuts, incrementUnderLock, incrementUnderLock].map(repeat));
const stored = await Array.fromAsync(shop.scan({ prefix: "typescript/" }), ({ key, counter }) => [key, counter]);
assert.deepEqual(new Map(stored), expected);
assert.ok(notDone.length > 0);
assert.deepEqual((await shop.batch(notDone.map((key) => ({ op: "get", key })))).filter(Boolean), []);
await shop.delete(COUNTER);
assert.equal(await watched, expected.get(COUNTER));
