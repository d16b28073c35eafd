import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { test } from "node:test";
import { partitionHash } from "../src/routes.ts";
import { connect, opsIn, outcomeOf, serve, until } from "./scripted.js";

const problem = (status, type) => ({ status, type: `urn:kvorum:problem:${type}`, title: "T" });
const shardOf = (key) => partitionHash(key) >>> 31;
const keysIn = (shard, count) =>
  Array.from({ length: 4 * count + 20 }, (_, n) => `k${n}`)
    .filter((key) => shardOf(key) === shard)
    .slice(0, count);

/**
 * Two nodes, of which each leads one shard, and a client that has learned that. Each key's value is its name. `rowFor`
 * may return another row for an operation, and `hold` delays the answer to a request.
 */
async function warmClient(t, config = {}) {
  const node = { requests: [], rowFor: () => undefined, hold: () => undefined };
  const handler = (name) => async (request, response) => {
    const send = (rows) =>
      response
        .setHeader("content-type", "application/x-ndjson")
        .end(rows.map((row) => `${JSON.stringify(row)}\n`).join(""));
    if (request.query.has("routes")) {
      return send([
        { node: name },
        ...[0, 1].map((n) => ({ hashFrom: n * 2 ** 31, hashTo: (n + 1) * 2 ** 31, leader: `${n}` })),
      ]);
    }
    const isBatch = request.method === "POST";
    const ops = isBatch
      ? opsIn(request.body)
      : [{ op: request.method.toLowerCase(), key: request.url.match(/default\/([^?]*)/)[1] }];
    node.requests.push(Object.assign(request, { name, isBatch, keys: ops.map(({ key }) => key) }));
    await node.hold(request);
    const rows = ops.map(
      (op) => node.rowFor(op, request) ?? { status: 200, etag: '"7"', value: op.op === "get" ? op.key : "" },
    );
    if (isBatch) return send([...rows, { lines: rows.length }]);
    response.writeHead(rows[0].status, { etag: '"7"' }).end(rows[0].value ?? JSON.stringify(rows[0]));
  };
  const shop = connect(t, { endpoints: [await serve(t, handler("0")), await serve(t, handler("1"))], ...config });
  await Promise.all(Array.from({ length: 3000 }, (_, n) => shop.get(`warm${n}`)));
  await until(async () => {
    const keys = [...keysIn(0, 4), ...keysIn(1, 4)];
    for (const key of keys) await shop.get(key);
    return node.requests
      .splice(0)
      .slice(-keys.length)
      .every((request) => request.name === `${shardOf(request.keys[0])}`);
  });
  return { shop, node };
}

test("the hash is that of the nodes", () => {
  assert.equal(partitionHash("The quick brown fox jumps over the lazy dog"), 0x2e4ff723);
  assert.equal(partitionHash(Buffer.from([255, 255, 255, 255])), 0x76293b50);
  assert.equal(partitionHash("a{naïve}b{c}"), partitionHash(Buffer.from("naïve")));
  assert.notEqual(partitionHash("{}a{b}"), partitionHash("b"));
});

test("concurrent calls share requests to the leaders of their shards, and keep their results", async (t) => {
  const { shop, node } = await warmClient(t);
  const keys = [...keysIn(0, 30), ...keysIn(1, 30)];
  node.rowFor = ({ key }) =>
    key === keys[5] ? problem(403, "forbidden") : key === keys[6] ? problem(404, "key-not-found") : undefined;
  const results = await Promise.all(
    keys.map((key) =>
      shop.get(key).then(
        (entry) => entry?.text,
        (error) => error.code,
      ),
    ),
  );
  assert.deepEqual(results, keys.with(5, "denied").with(6, undefined));
  assert.ok(node.requests.length < 20, `${node.requests.length} requests`);
  for (const { name, keys: sent } of node.requests) assert.ok(sent.every((key) => `${shardOf(key)}` === name));
});

test("without joining, each call has its own request", async (t) => {
  const { shop, node } = await warmClient(t, { joinCalls: false });
  await Promise.all(keysIn(0, 30).map((key) => shop.put(key, "x")));
  assert.equal(node.requests.length, 30);
});

test("a batch has each written key once", async (t) => {
  const { shop, node } = await warmClient(t);
  await Promise.all(Array.from({ length: 5 }, () => keysIn(0, 10).map((key) => shop.put(key, "x"))).flat());
  assert.ok(node.requests.some(({ isBatch }) => isBatch));
  assert.equal(node.requests.flatMap(({ keys }) => [...new Set(keys)]).length, 50);
});

test("an aborted write is unknown only if it was sent, and leaves its batch to the others", async (t) => {
  const { shop, node } = await warmClient(t);
  const [first, unsent, sent, other] = keysIn(0, 4);
  const [early, late, answer] = [new AbortController(), new AbortController(), Promise.withResolvers()];
  node.hold = ({ isBatch }) => isBatch && (late.abort(), answer.promise);
  const signals = { [unsent]: early.signal, [sent]: late.signal };
  const calls = [first, unsent, sent, other].map((key) => outcomeOf(shop.put(key, "x", { signal: signals[key] })));
  early.abort();
  assert.equal(await calls[2], "unknown");
  answer.resolve();
  assert.deepEqual(await Promise.all(calls), ["ok", "not done: aborted", "unknown", "ok"]);
  assert.deepEqual(
    node.requests.map(({ keys }) => keys),
    [[first], [sent, other]],
  );
});

test("only the open lines of a batch are repeated, with the same writer", async (t) => {
  const { shop, node } = await warmClient(t);
  const keys = keysIn(0, 4);
  node.rowFor = ({ key }) => (key === keys[2] && node.requests.length === 2 ? { status: 504 } : undefined);
  await Promise.all(keys.map((key) => shop.put(key, "x")));
  const [, batch, repeat] = node.requests;
  assert.deepEqual([batch.keys, repeat.keys], [keys.slice(1), [keys[2]]]);
  assert.equal(repeat.query.get("writer"), batch.query.get("writer") ?? "none");
});

test("a value that is too large for a batch is read alone", async (t) => {
  const { shop, node } = await warmClient(t);
  const keys = keysIn(0, 4);
  node.rowFor = ({ key }, { isBatch }) => (isBatch && key === keys[2] ? problem(413, "body-too-large") : undefined);
  assert.deepEqual(
    (await Promise.all(keys.map((key) => shop.get(key)))).map(({ text }) => text),
    keys,
  );
  assert.deepEqual(node.requests.at(-1).keys, [keys[2]]);
});

test("a slow shard holds up no other", async (t) => {
  const { shop, node } = await warmClient(t, { maxCalls: 4, timeoutMs: 60_000 });
  const answer = Promise.withResolvers();
  node.hold = ({ name }) => name === "0" && answer.promise;
  const slow = Promise.all(keysIn(0, 3000).map((key) => shop.get(key)));
  await Promise.all(keysIn(1, 50).map((key) => shop.get(key, { timeoutMs: 3000 })));
  answer.resolve();
  await slow;
});

test("a call that waits too long in its lane fails unsent", async (t) => {
  const { shop, node } = await warmClient(t, { maxCalls: 1 });
  const [[first, second], answer] = [keysIn(0, 2), Promise.withResolvers()];
  node.hold = () => answer.promise;
  const held = shop.put(first, "x");
  await assert.rejects(shop.put(second, "x", { timeoutMs: 200 }), {
    code: "unavailable",
    message: /behind other calls/,
  });
  answer.resolve();
  await held;
  await shop.put(first, "x");
  assert.ok(node.requests.every(({ keys }) => !keys.includes(second)));
});

test("a request has the trace of its first call", async (t) => {
  const trace = new AsyncLocalStorage();
  const { shop, node } = await warmClient(t, { headers: () => ({ traceparent: trace.getStore() ?? "none" }) });
  await Promise.all(keysIn(0, 600).map((key) => trace.run(key, () => shop.get(key))));
  assert.ok(node.requests.some(({ isBatch }) => isBatch));
  for (const { keys, headers } of node.requests) assert.equal(headers.traceparent, keys[0]);
});

test("an error of the function for headers ends the calls, and spoils nothing", async (t) => {
  let error;
  const { shop } = await warmClient(t, { maxCalls: 2, headers: () => (error ? assert.fail(error) : {}) });
  error = new Error("no trace");
  for (const call of keysIn(0, 20).map((key) => shop.put(key, "x").catch((thrown) => thrown)))
    assert.equal(await call, error);
  error = undefined;
  await Promise.all(keysIn(0, 20).map((key) => shop.put(key, "x")));
});

for (const joinCalls of [true, false]) {
  test(`the end of a long queue takes time in proportion to its length, ${joinCalls ? "with" : "without"} joining`, async (t) => {
    const shop = connect(t, { endpoints: [await serve(t, () => {})], joinCalls, timeoutMs: 600_000 });
    const cpuForEach = async (count) => {
      const [caller, before] = [new AbortController(), process.threadCpuUsage()];
      const calls = Promise.allSettled(Array.from({ length: count }, () => shop.get("a", { signal: caller.signal })));
      caller.abort();
      await calls;
      return process.threadCpuUsage(before).user / count;
    };
    await cpuForEach(10_000);
    const [few, many] = [await cpuForEach(10_000), await cpuForEach(100_000)];
    t.diagnostic(`${few} and ${many} µs for each call`);
    assert.ok(many < 3 * few);
  });
}

test("only a few large values are under way at a time", async (t) => {
  const { shop, node } = await warmClient(t);
  const answer = Promise.withResolvers();
  node.hold = ({ method }) => method === "PUT" && answer.promise;
  const puts = Promise.all(keysIn(0, 10).map((key) => shop.put(key, Buffer.alloc(2 ** 20, "x"))));
  await until(() => node.requests.length >= 4);
  for (const key of keysIn(0, 20)) await shop.get(key);
  assert.equal(node.requests.length, 24);
  answer.resolve();
  await puts;
});
