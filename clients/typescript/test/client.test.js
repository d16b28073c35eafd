import assert from "node:assert/strict";
import dns from "node:dns";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { Agent } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { inspect } from "node:util";
import { crc32 } from "node:zlib";
import { Kvorum } from "../src/index.ts";
import { answerNamed, connect, lines, outcomeOf, scripted, serve } from "./scripted.js";

function tokenOf(letter) {
  const body = `kvt_${letter.repeat(78)}`;
  return body + crc32(body).toString(16).padStart(8, "0");
}

test("bad input sends nothing", async (t) => {
  const { shop, requests } = await scripted(t, []);
  const calls = [
    [() => shop.get(""), /not empty/],
    [() => shop.get(17), /bytes or well-formed text/],
    [() => shop.get("\ud800"), /well-formed/],
    [() => shop.get("ä".repeat(513)), /over 1,024 bytes/],
    [() => shop.get("a", { timeoutMs: NaN }), /timeoutMs/],
    [() => shop.put("a", { name: "Ada" }), /bytes or well-formed text/],
    [() => shop.put("a", "x", { ttl: 60 }), /no "ttl", only ttlMs/],
    [() => shop.put("a", "x", { ttlMs: 60 }), /from 1,000 ms/],
    [() => shop.put("a", "x", 60_000), /an object/],
    [() => shop.put("a", "x", { ifMatch: undefined }), /use ifAbsent/],
    [() => shop.put("a", "x", { ifMatch: 7n, ifAbsent: true }), /several conditions/],
    [() => shop.put("a", "x", { idempotencyKey: "" }), /1 to 64/],
    [() => shop.touch("a"), /a TTL/],
    [() => shop.add("a", 1, { idempotencyKey: null }), /1 to 64/],
    [() => shop.add("a"), /the amount/],
    [() => shop.get("a", { signal: new AbortController() }), /an AbortSignal/],
    [() => shop.atomic({ op: "delete", key: "a" }), /an array/],
    [() => shop.batch((async function* () {})()), /an array/],
    [
      () =>
        shop.batch([
          { op: "check", key: "a", ifAbsent: true },
          { op: "delete", key: "b" },
        ]),
      /use atomic/,
    ],
    [() => shop.list("users/").next(), /takes no/],
    [async () => (await shop.transact((tx) => tx)).require({}), /has returned/],
    [() => shop.add("a", 2 ** 53), /below 2\^53/],
    [() => shop.add("a", 2n ** 63n), /64 bits/],
    [() => shop.add("a", 0.5), /whole number/],
    [() => shop.add("a", 1, { min: 2, max: 1n }), /min is above max/],
    [() => shop.atomic([{ op: "check", key: "a" }]), /needs a condition/],
    [() => shop.atomic([{ op: "set", key: "a" }]), /op must be/],
    [
      () =>
        shop.atomic([
          { op: "get", key: "a" },
          { op: "delete", key: "b" },
        ]),
      /use transact/,
    ],
    [
      () =>
        shop.batch([
          { op: "delete", key: "ä" },
          { op: "get", key: Buffer.from("ä") },
        ]),
      /twice/,
    ],
    [() => shop.scan("users/").next(), /an object/],
    [() => shop.count({ prefx: "a" }), /no "prefx"/],
    [() => shop.lock("a", { ttlMs: "none" }), /needs a TTL/],
    [() => shop.put("a", "x", { signal: AbortSignal.abort() }), /aborted/],
  ];
  for (const [call, message] of calls) await assert.rejects(call, { name: "KvorumError", message });
  assert.equal(requests.length, 0);
});

test("a bad configuration is refused, and its error shows no secret", () => {
  const token = tokenOf("a");
  const configs = [
    { endpoints: "http://a" },
    { endpoints: [`http://ada:${token}@host`] },
    { endpoint: "http://a" },
    { token: token.slice(0, -1) },
    { tokenFile: token },
    { endpoints: ["host:8443"], ca: "no PEM" },
    { headers: { [`Key: ${token}`]: "" } },
    { headers: { Key: `${token}\n` } },
    { maxCalls: 0 },
    { timeoutMs: -1 },
  ];
  for (const config of configs) {
    assert.throws(
      () => new Kvorum(config),
      (error) => error.code === "rejected" && !inspect(error).includes("aaaa"),
    );
  }
  const client = new Kvorum({ token });
  assert.doesNotMatch(inspect([client, client.keyspace()], { depth: null, showHidden: true }), /aaaa/);
});

test("an endpoint without a scheme speaks TLS if a TLS name is set", async (t) => {
  const { urls, requests } = await scripted(t, []);
  const shop = connect(t, { endpoints: [new URL(urls[0]).host], tlsName: "kv", token: tokenOf("a"), timeoutMs: 300 });
  await assert.rejects(shop.put("a", "x"), { code: "unavailable", message: /https:/ });
  assert.equal(requests.length, 0);
});

test("a replaced token is read after a 401, however its file was saved", async (t) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "kvorum"));
  const tokenFile = join(folder.path, "token");
  for (const encoding of ["utf8", "utf16le"]) {
    writeFileSync(tokenFile, tokenOf("a"));
    const { shop, requests } = await scripted(t, ["401 unauthenticated", "ok get"].map(answerNamed), { tokenFile });
    writeFileSync(tokenFile, `\ufeffBearer ${tokenOf("b")}\r\n`, encoding);
    await shop.get("a");
    assert.equal(requests[1].headers.authorization, `Bearer ${tokenOf("b")}`);
  }
});

test("a write that has reached no node is not in doubt", async (t) => {
  const shop = connect(t, { endpoints: ["http://127.0.0.1:1"], timeoutMs: 300 });
  await assert.rejects(shop.put("a", "x"), { code: "unavailable", message: /ECONNREFUSED/ });
});

test("a name fails over from its frozen address, and stays away from it", async (t) => {
  let frozenRequests = 0;
  const { port } = new URL(await serve(t, () => frozenRequests++));
  await serve(t, ({ socket }) => socket.end(answerNamed("ok put")), { host: "127.0.0.2", port });
  t.mock.method(dns, "lookup", (_, __, done) =>
    done(
      null,
      [1, 2].map((n) => ({ address: `127.0.0.${n}`, family: 4 })),
    ),
  );
  const shop = connect(t, { endpoints: [`kv.test:${port}`], timeoutMs: 6000 });
  for (let round = 0; round < 3; round++) await shop.put("a", "x");
  assert.equal(frozenRequests, 1);
});

test("a write in doubt is not repeated after the machine has slept", async (t) => {
  let requests = 0;
  t.mock.timers.enable({ apis: ["Date"] });
  const url = await serve(t, ({ socket }) => {
    requests++;
    t.mock.timers.setTime(6 * 60_000);
    socket.destroy();
  });
  await assert.rejects(connect(t, { endpoints: [url] }).add("a", 1), { code: "outcome-unknown", message: /too late/ });
  assert.equal(requests, 1);
});

test("a retry sends the bytes that the call was given", async (t) => {
  const { shop, requests } = await scripted(t, ["break", "ok put"].map(answerNamed));
  const value = Buffer.from("first");
  const put = shop.put("a", value);
  value.fill("x");
  await put;
  assert.deepEqual(
    requests.map(({ body }) => body),
    ["first", "first"],
  );
});

test("the deletion of a range follows cursors, and repeats no lost request", async (t) => {
  const part = lines({ deleted: 2, cursor: "c1" });
  const whole = await scripted(t, [part, answerNamed("503 busy"), lines({ deleted: 3 })]);
  assert.equal(await whole.shop.deleteRange({ prefix: "a" }), 5);
  assert.deepEqual(
    whole.requests.map(({ query }) => query.get("cursor")),
    [null, "c1", "c1"],
  );
  for (const answers of [[""], [part, answerNamed("403 forbidden")]]) {
    const { shop, requests } = await scripted(t, answers);
    assert.equal(await outcomeOf(shop.deleteRange({ prefix: "a" })), "unknown");
    assert.equal(requests.length, answers.length);
  }
});

test("a count adds up its pages, and a folder that spans two", async (t) => {
  const first = lines(
    { folder: "a/", count: 1, bytes: 2 },
    { folder: "b/", count: 1, bytes: 2 },
    { count: 3, bytes: 6 },
    { cursor: "c1" },
  );
  const second = lines({ folder: "b/", count: 4, bytes: 8 }, { count: 4, bytes: 8 });
  const { shop } = await scripted(t, [
    first,
    "",
    second,
    lines({ count: 3, bytes: 6 }, { cursor: "c1" }),
    lines({ count: 4, bytes: 8 }),
  ]);
  const folders = await Array.fromAsync(
    shop.countFolders(),
    ({ folder, count, bytes }) => `${folder.name} ${count} ${bytes}`,
  );
  assert.deepEqual(folders, ["a/ 1 2", "b/ 5 10"]);
  assert.deepEqual(await shop.count(), { count: 7, bytes: 14 });
});

test("an incomplete snapshot fails before its first entry", async (t) => {
  const { shop } = await scripted(t, ["first page", "first page"].map(answerNamed));
  await assert.rejects(shop.scan({ snapshot: true }).next(), { code: "too-large" });
  await assert.rejects(shop.count({ snapshot: true }), { code: "too-large" });
});

test("no ETag is rounded", async (t) => {
  const etag = 2n ** 64n - 1n;
  const { shop, requests } = await scripted(t, [
    lines({ key: "a", value: "", etag: `"${etag}"` }),
    answerNamed("ok delete"),
  ]);
  const [entry] = await Array.fromAsync(shop.scan());
  await shop.delete("a", { ifMatch: entry.etag });
  assert.equal(requests[1].headers["if-match"], `"${etag}"`);
});

test("a transaction doesn't commit after a failed read, even if its function ignores that", async (t) => {
  const { shop, requests } = await scripted(t, [answerNamed("403 forbidden")]);
  await assert.rejects(
    shop.transact(async (tx) => tx.put("b", await tx.get("a").catch(() => "x"))),
    { code: "denied" },
  );
  assert.equal(requests.length, 1);
});

test("a call that gets no socket of the application's agent ends in time, and unsent", async (t) => {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const { shop, requests } = await scripted(t, ["silence"], { agent });
  const caller = new AbortController();
  const first = assert.rejects(shop.get("a", { signal: caller.signal }), { code: "aborted" });
  await assert.rejects(shop.put("b", "x", { timeoutMs: 300 }), { code: "unavailable" });
  caller.abort();
  await first;
  assert.deepEqual(
    requests.map(({ method }) => method),
    ["GET"],
  );
});

test("the options reach the node, and an error of explain hides no outcome", async (t) => {
  const { shop, requests } = await scripted(t, ["ok get", "ok put"].map(answerNamed));
  await shop.get("a", { consistency: "stale", maxStalenessMs: 1500, replicas: "one" });
  assert.equal(await shop.put("a", "x", { replicas: "one", ttlMs: 1000.5, explain: assert.fail }), 7n);
  assert.match(requests[0].url, /\?consistency=stale&max-staleness=1500ms&r=one&/);
  assert.match(requests[1].url, /\?ttl=1001ms&w=one&.*&explain$/);
});

test("the environment completes a configuration, unless that has endpoints", async (t) => {
  const { urls, requests } = await scripted(t, ["ok get", "ok get"].map(answerNamed));
  t.mock.property(process, "env", { KVORUM_ENDPOINTS: urls[0], KVORUM_TOKEN: tokenOf("a") });
  for (const config of [{ timeoutMs: 5000 }, { endpoints: urls }]) await connect(t, config).get("a");
  assert.deepEqual(
    requests.map(({ headers }) => headers.authorization),
    [`Bearer ${tokenOf("a")}`, undefined],
  );
});
