// Needs the nodes of `.ci/clients typescript`.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { rootCertificates } from "node:tls";
import { configFromEnv, Folder } from "../../src/index.ts";
import { connect } from "../scripted.js";

const HOUR = 3_600_000;

/** The function gets a keyspace, and a prefix of its own. */
const withNodes = (name, run, keyspace) =>
  test(name, (t) => run(connect(t, undefined, keyspace), `${randomUUID()}/`, t));

withNodes("keys and values may have any byte", async (shop, prefix) => {
  const suffixes = ["/../b", "//", "naïve\u2028😀", "\ufeff", ...Array.from({ length: 256 }, (_, byte) => [byte])];
  const keys = suffixes
    .map((suffix) => Buffer.concat([Buffer.from(prefix), Buffer.from(suffix)]))
    .toSorted((a, b) => a.compare(b));
  await using watch = await shop.watch({ prefix });
  await Promise.all(keys.map((key) => shop.put(key, key)));
  for (const key of keys) assert.deepEqual((await shop.get(key)).bytes, key);
  const entries = await Array.fromAsync(shop.scan({ prefix }));
  assert.deepEqual(
    entries.map(({ keyBytes, bytes }) => [keyBytes, bytes]),
    keys.map((key) => [key, key]),
  );
  assert.throws(() => entries.at(-1).key, /use keyBytes/);
  const unseen = new Set(keys.map((key) => key.toString("hex")));
  for await (const { entry } of watch) {
    assert.deepEqual(entry.bytes, entry.keyBytes);
    if (unseen.delete(entry.keyBytes.toString("hex")) && unseen.size === 0) break;
  }
  for (const text of ["", "\ufeff\0\n😀", "\0".repeat(2 ** 20)]) {
    await shop.batch([{ op: "put", key: `${prefix}😀`, value: text }]);
    assert.ok((await shop.get(`${prefix}😀`)).text === text);
  }
});

withNodes("conditions and TTLs", async (shop, key) => {
  const etag = await shop.put(key, "a", { ifAbsent: true, ttlMs: HOUR });
  for (const condition of [{ ifAbsent: true }, { ifMatch: etag + 1n }]) {
    await assert.rejects(shop.put(key, "b", condition), { code: "precondition-failed", key });
  }
  await shop.put(key, "b", { ifMatch: etag, ttlMs: "keep" });
  assert.ok((await shop.get(key)).ttlMs > HOUR / 2);
  assert.equal(await shop.touch(key, "none", { ifExists: true }), true);
  assert.equal((await shop.get(key)).ttlMs, undefined);
  assert.deepEqual([await shop.delete(key), await shop.delete(key), await shop.touch(key, HOUR)], [true, false, false]);
});

withNodes("a counter has 64 bits, and a rate limit gets its TTL back after a reset", async (shop, key) => {
  assert.equal(await shop.add(key, 2n ** 63n - 2n), 2n ** 63n - 2n);
  assert.equal((await shop.atomic([{ op: "add", key, by: 1 }]))[0].counter, 2n ** 63n - 1n);
  await assert.rejects(shop.add(key, 1), { code: "out-of-range" });
  await shop.put(key, "100");
  await assert.rejects(shop.add(key, 1, { max: 100, ttlIfNoneMs: HOUR }), { code: "out-of-range" });
  assert.ok((await shop.get(key)).ttlMs > HOUR / 2);
  await shop.put(key, "many");
  await assert.rejects(shop.add(key, 1), { code: "not-a-number" });
});

withNodes("a session is read and renewed", async (shop, key) => {
  assert.equal(await shop.getAndTouch(key, HOUR), undefined);
  const etag = await shop.put(key, "ada", { ttlMs: 60_000 });
  const session = await shop.getAndTouch(key, HOUR);
  assert.deepEqual([session.text, session.etag, session.ttlMs], ["ada", etag, HOUR]);
  assert.ok((await shop.get(key)).ttlMs > HOUR / 2);
  await shop.put(key, Buffer.alloc(2 ** 20));
  assert.equal((await shop.getAndTouch(key, "none")).size, 2 ** 20);
});

withNodes("a read takes conditions, and may leave the value out", async (shop, key) => {
  assert.equal(await shop.head(key), undefined);
  const etag = await shop.put(key, "ada", { ttlMs: HOUR });
  await assert.rejects(async () => (await shop.head(key)).text, /without a value/);
  for (const read of ["get", "head"]) {
    const entry = await shop[read](key, { ifMatch: etag });
    assert.deepEqual([entry.size, entry.etag, entry.ttlMs > HOUR / 2], [3, etag, true]);
    for (const condition of [{ ifChanged: etag }, { ifMatch: etag + 1n }]) {
      await assert.rejects(shop[read](key, condition), { code: "precondition-failed" });
    }
  }
});

withNodes("a transaction that has read a TTL runs again after a touch", async (shop, key) => {
  await shop.put(key, "ada", { ttlMs: 60_000 });
  const seen = [];
  await shop.transact(async (tx) => {
    if (seen.push((await tx.ttlMs(key)) > HOUR / 2) === 1) await shop.touch(key, HOUR);
    tx.put(key, "bob");
  });
  assert.deepEqual([...seen, (await shop.get(key)).ttlMs > HOUR / 2], [false, true, true]);
});

withNodes("an atomic batch is applied whole, or not at all, and once for its idempotency key", async (shop, prefix) => {
  const [a, b] = [`${prefix}a`, `${prefix}b`];
  const add = { op: "add", key: a, by: 1 };
  await assert.rejects(shop.atomic([add, { op: "check", key: b, ifExists: true }]), {
    code: "precondition-failed",
    key: b,
  });
  await assert.rejects(shop.atomic([add, { op: "touch", key: b, ttlMs: HOUR }]), {
    code: "precondition-failed",
    key: b,
  });
  for (let round = 0; round < 2; round++)
    await shop.atomic([add, { op: "delete", key: b }], { idempotencyKey: prefix });
  const entries = await shop.atomic([a, b].map((key) => ({ op: "get", key })));
  assert.deepEqual(
    entries.map((entry) => entry?.counter),
    [1n, undefined],
  );
});

withNodes("a range is scanned, listed, counted and deleted", async (shop, prefix) => {
  const keys = Array.from({ length: 2500 }, (_, n) => `${prefix}${n % 2}/${String(n).padStart(4, "0")}`).toSorted();
  await shop.batch([...keys, `${prefix}top`].map((key) => ({ op: "put", key, value: "abc" })));
  const keysOf = (options) => Array.fromAsync(shop.scan({ prefix, end: `${prefix}2`, ...options }), ({ key }) => key);
  assert.deepEqual(await keysOf({}), keys);
  assert.deepEqual(await keysOf({ snapshot: true }), keys);
  assert.deepEqual(await keysOf({ snapshot: true, limit: 3 }), keys.slice(0, 3));
  assert.deepEqual(await keysOf({ reverse: true, limit: 1200, values: false }), keys.toReversed().slice(0, 1200));
  const items = await Array.fromAsync(shop.list({ prefix, values: false }));
  assert.deepEqual(
    items.map((item) => (item instanceof Folder ? item.name : item.size)),
    [`${prefix}0/`, `${prefix}1/`, 3],
  );
  assert.deepEqual(await shop.count({ prefix }), { count: 2501, bytes: 7503 });
  assert.deepEqual(await Array.fromAsync(shop.countFolders({ prefix }), ({ count }) => count), [1250, 1250]);
  for (const range of [{}, { prefix: "" }, { prefix: undefined }, { start: prefix }]) {
    await assert.rejects(shop.deleteRange(range), { code: "rejected" });
  }
  assert.equal(await shop.deleteRange({ prefix: `${prefix}0/` }), 1250);
  assert.equal((await shop.count({ prefix, snapshot: true })).count, 1251);
});

withNodes("the options of reads reach the nodes", async (shop, key) => {
  await shop.put(key, "a");
  const timings = [];
  assert.equal((await shop.get(key, { consistency: "lease", explain: (timing) => timings.push(timing) })).text, "a");
  assert.match(timings.join(), /^total;dur=/);
  await shop.get(key, { consistency: "stale", maxStalenessMs: 60_000 });
  await assert.rejects(shop.get(key, { maxStalenessMs: 60_000, consistency: "lease" }), { type: "bad-parameter" });
});

withNodes(
  "a leaderless keyspace takes writes",
  async (carts, prefix) => {
    await Promise.all(Array.from({ length: 300 }, (_, n) => carts.put(prefix + n, "a")));
    await carts.put(prefix, "b", { replicas: "quorum" });
    assert.equal((await carts.get(prefix, { replicas: "quorum" })).text, "b");
    await assert.rejects(carts.add(prefix, 1), { type: "needs-raft" });
  },
  "carts",
);

withNodes("a get waits for a change, and a put waits in line", async (shop, key) => {
  const created = shop.waitForChange(key, undefined);
  await sleep(100);
  const etag = await shop.put(key, "a");
  assert.equal((await created).etag, etag);
  await assert.rejects(shop.waitForChange(key, etag, { signal: AbortSignal.timeout(200) }), { code: "aborted" });
  const inLine = shop.put(key, "b", { ifAbsent: true, waitMs: 60_000 });
  await sleep(100);
  await shop.delete(key);

  const changed = shop.waitForChange(key, await inLine);
  await assert.rejects(shop.head(key, { ifChanged: await inLine, waitMs: 100 }), { code: "precondition-failed" });
  await shop.put(key, "c");
  assert.equal((await changed).text, "c");
});

withNodes("transactions on one key all commit, and keep its TTL", async (shop, key) => {
  await shop.put(key, "0", { ttlMs: HOUR });
  const increment = async (tx) => {
    tx.put(key, `${(await tx.get(key)).counter + 1n}`);
    return (await tx.get(key)).counter;
  };
  const sums = await Promise.all(Array.from({ length: 50 }, () => shop.transact(increment, { timeoutMs: 60_000 })));
  const { counter, ttlMs } = await shop.get(key);
  assert.deepEqual([new Set(sums).size, counter, ttlMs > HOUR / 2], [50, 50n, true]);
});

withNodes(
  "an error from reads of different moments is not returned, and another one writes nothing",
  async (shop, prefix) => {
    const [a, b] = [`${prefix}a`, `${prefix}b`];
    let runs = 0;
    const result = shop.transact(async (tx) => {
      const first = await tx.get(a);
      if (runs++ === 0) await shop.atomic([a, b].map((key) => ({ op: "put", key, value: "1" })));
      const second = await tx.get(b);
      tx.delete(a);
      throw new Error(`${first?.text} ${second?.text}`);
    });
    await assert.rejects(result, { message: "1 1" });
    assert.ok(await shop.get(a));
  },
);

withNodes("a lock outlasts its TTL, and fences a former holder", async (shop, key) => {
  const first = await shop.lock(key, { ttlMs: 5000 });
  const waiting = shop.lock(key);
  await sleep(6000);
  assert.equal(await shop.tryLock(key), undefined);
  await shop.atomic([first.check, { op: "put", key: `${key}text`, value: "a" }]);
  await shop.delete(key);
  await using second = await waiting;
  assert.ok(second.token > first.token);
  await assert.rejects(shop.atomic([first.check]), { code: "precondition-failed" });
  await assert.rejects(
    shop.transact((tx) => tx.require(first)),
    { code: "lock-lost" },
  );
  await shop.transact((tx) => (tx.require(second), tx.delete(`${key}text`)));
  if (!first.signal.aborted) await once(first.signal, "abort");
  await assert.rejects(first.release(), { code: "lock-lost" });
  assert.equal((await shop.get(key)).etag, second.token);
});

withNodes("a watch lists the keys, and resumes from a cursor", async (shop, prefix) => {
  await shop.put(`${prefix}a`, "1");
  const types = [];
  let from;
  for await (const event of await shop.watch({ prefix, from: "start", cursors: true })) {
    if ((from = event.cursor)) break;
    types.push(event.type);
  }
  await shop.put(`${prefix}a`, "2", { ttlMs: 1000 });
  for await (const { type } of await shop.watch({ prefix, from, allChanges: true })) {
    if (types.push(type) === 5) break;
  }
  assert.deepEqual(types, ["start", "put", "listed", "put", "expire"]);
});

test("TLS checks the CA and the name, and a CA's file may be saved by Windows", async (t) => {
  const config = { ...configFromEnv(), timeoutMs: 1000 };
  await assert.rejects(connect(t, { ...config, ca: rootCertificates[0] }).put("a", "x"), {
    code: "unavailable",
    message: /certificate/,
  });
  await assert.rejects(connect(t, { ...config, tlsName: "other" }).put("a", "x"), {
    code: "unavailable",
    message: /altnames/,
  });
  await assert.rejects(connect(t, { ...configFromEnv(), token: undefined }).get("a"), { code: "denied" });
  using folder = mkdtempDisposableSync(join(tmpdir(), "kvorum"));
  const caFile = join(folder.path, "ca.pem");
  for (const encoding of ["utf8", "utf16le"]) {
    writeFileSync(caFile, `\ufeff${config.ca.replaceAll("\n", "\r\n")}`, encoding);
    assert.equal(await connect(t, { ...configFromEnv(), ca: undefined, caFile }).get(randomUUID()), undefined);
  }
});
