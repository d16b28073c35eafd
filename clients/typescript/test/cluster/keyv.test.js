import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { afterEach, beforeEach, describe, test } from "node:test";
import keyvTestSuite, { keyvIteratorTests } from "@keyv/test-suite";
import { Keyv } from "keyv";
import { expect } from "vitest";
import { Kvorum } from "../../src/index.ts";
import { KeyvKvorum } from "../../src/keyv.ts";

const shop = new Kvorum().keyspace();
const prefix = `${randomUUID()}/`;
const cache = (namespace) => new Keyv({ store: new KeyvKvorum(shop, { prefix }), namespace });

/** These tests are about Keyv 5 itself, and fail with every store under Keyv 6. */
const OUTDATED = [
  ".deleteMany([keys]) with nonexistent keys resolves to false",
  "value can be BigInt using other serializer/deserializer",
];

describe("the test suite of Keyv", () => {
  const it = (name, run) => test(name, { skip: OUTDATED.includes(name) }, () => run({ expect }));
  for (const suite of [keyvTestSuite, keyvIteratorTests]) {
    suite({ it, beforeEach, afterEach }, Keyv, () => new KeyvKvorum(shop, { prefix }));
  }
});

test("a value above the limit is a miss, and the older value is gone", async () => {
  const keyv = cache();
  await keyv.set("page", "old");
  assert.equal(await keyv.set("page", "x".repeat(2 ** 20)), false);
  assert.equal(await keyv.get("page"), undefined);
});

test("the calls for many keys keep their order, and the last value of a key wins", async () => {
  const keyv = cache("many");
  const keys = Array.from({ length: 2000 }, (_, n) => `${n}`);
  assert.ok((await keyv.setMany([...keys, "0"].map((key, value) => ({ key, value })))).every(Boolean));
  assert.deepEqual(await keyv.getMany(keys), keys.map(Number).with(0, 2000));
  assert.deepEqual(await keyv.deleteMany(["1", "none"]), [true, false]);
});

test("any key and any TTL work", async () => {
  const keyv = cache("any");
  const keys = ["x".repeat(5000), "x".repeat(5001), "\ud800", "\ud801", "../{a}"];
  await keyv.setMany(keys.map((key, index) => ({ key, value: index, ttl: 1e15 })));
  assert.deepEqual(await keyv.getMany(keys), [0, 1, 2, 3, 4]);
  await keyv.set("brief", "x", 60_000);
  assert.equal(Math.round((await shop.get(`${prefix}any:/brief`)).ttlMs / 60_000), 1);
  assert.equal(await keyv.set("brief", "x", 200), true);
  await keyv.clear();
  assert.deepEqual(await keyv.hasMany(keys), [false, false, false, false, false]);
});

test("clearing spares other namespaces and other keys", async () => {
  const caches = [undefined, "a", "a:", "a:/b", "ab"].map(cache);
  await shop.put(`${prefix}a`, "mine");
  for (const cleared of caches) {
    await Promise.all(caches.map((keyv) => keyv.set("b:/c", 1)));
    await cleared.clear();
    for (const keyv of caches) assert.equal(await keyv.has("b:/c"), keyv !== cleared);
  }
  assert.ok(await shop.get(`${prefix}a`));
});
