// Runs ../../cases.json, as the other clients do.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { BatchError, Entry, Kvorum } from "../src/index.ts";
import { answerNamed, opsIn, outcomeOf, scripted, TABLE, until } from "./scripted.js";

const put = (key, settings) => ({ op: "put", key, value: "5", ...settings });

async function batch(shop, items, operations) {
  const sent = shop.batch(operations);
  const results = await sent.catch((error) => (assert.ok(error instanceof BatchError), error.results));
  items.push(...results.filter((result) => result instanceof Entry).map((entry) => entry.key));
  return sent;
}

async function watch(shop, items, options) {
  for await (const event of await shop.watch(options)) {
    items.push(event.entry?.key ?? event.type);
    if (items.at(-1) === "end") return true;
  }
  assert.fail("the watch has ended without an error");
}

const CALLS = {
  get: async (shop, _, signal) => (await shop.get("a", { signal }))?.text.match(/^5$/)[0],
  add: async (shop) => assert.equal(await shop.add("a", 1), 5n) ?? true,
  put: (shop) => shop.put("a", "5", { ifAbsent: true }),
  keyed: (shop) => shop.put("a", "5", { idempotencyKey: "k" }),
  delete: (shop) => shop.delete("a"),
  atomic: (shop) => shop.atomic([put("a")]),
  keeping: (shop) => shop.atomic([put("a", { ttlMs: "keep" })]),
  transact: (shop) => shop.transact(async (tx) => tx.put("a", (await tx.get("a")).text) ?? true),
  recreate: (shop) =>
    shop.transact(async (tx) => {
      const { text } = await tx.get("a");
      tx.delete("a");
      tx.put("a", "");
      tx.put("a", text);
      tx.delete("b");
      tx.put("b", text, { ttlMs: "keep" });
      return true;
    }),
  batch: (shop, items) => batch(shop, items, [put("a"), put("b")]),
  "large batch": (shop, items) =>
    batch(shop, items, [put("a"), put("large", { value: Buffer.alloc(2 ** 20 + 1) }), put("b")]),
  async scan(shop, items) {
    for await (const entry of shop.scan()) items.push(entry.key);
    return true;
  },
  watch: (shop, items) => watch(shop, items, { from: "c0" }),
  list: (shop, items) => watch(shop, items, { from: "start" }),
  changes: (shop, items) => watch(shop, items, { from: "start", allChanges: true }),
};

const scriptsOf = ([first, ...rest]) =>
  first === undefined ? [[]] : first.split("|").flatMap((name) => scriptsOf(rest).map((script) => [name, ...script]));

async function check(t, expected, call, script) {
  const answers = script.map((name) => TABLE.answers[`${name} ${call}`] ?? answerNamed(name));
  const config = { endpoints: expected.endpoints, timeoutMs: expected.timeout && 1000 * expected.timeout };
  const { shop, requests } = await scripted(t, answers, { ...config, headers: { "X-Gateway-Key": "open" } });
  const [items, began] = [[], Date.now()];
  if ("givesUpAfter" in expected) {
    const caller = new AbortController();
    const givenUp = assert.rejects(CALLS[call](shop, items, caller.signal), { code: "aborted" });
    await until(() => requests.length > 0);
    await sleep(1000 * expected.givesUpAfter);
    caller.abort();
    await givenUp;
  }
  const calls = "givesUpAfter" in expected ? script.length - 1 : 1;
  for (let made = 0; made < calls; made++) {
    const result = CALLS[call](shop, items);
    assert.equal((await outcomeOf(result)).slice(0, expected.outcome.length), expected.outcome);
    if (expected.names)
      await assert.rejects(result, { key: expected.names, message: new RegExp(`"${expected.names}"`) });
  }
  assert.ok(Date.now() - began >= 1000 * (expected.seconds ?? 0));
  assert.equal(requests.length, script.length);
  if (expected.items) assert.equal(items.join(" "), expected.items);
  if (call === "transact") assert.equal(requests[0].headers["kvorum-want-deadline"], "true");
  checkRequests(expected, requests);
}

function checkRequests(expected, requests) {
  const [first] = requests;
  for (const { headers, query } of requests) {
    assert.equal(headers["x-gateway-key"], "open");
    assert.match(headers["user-agent"], /^kvorum/);
    if (query.get("from") === "start") assert.equal(headers.prefer, "resumable-list");
  }
  const writerOf = ({ query }) =>
    !query.has("writer") ? "-" : query.get("writer") === first.query.get("writer") ? "w" : "?";
  const keysOf = ({ body }) => opsIn(body).map(({ key }) => key);
  const seen = {
    writer: () => requests.map(writerOf).join(""),
    cursors: () => requests.map(({ query }) => query.get("cursor") ?? query.get("from") ?? "-").join(" "),
    lines: () => requests.map(keysOf).join(" "),
  };
  for (const name in seen) if (expected[name]) assert.equal(seen[name](), expected[name]);
  const asked = requests.map(({ headers }) => (headers.host === first.headers.host ? "a" : "b")).join("");
  if (expected.asked) assert.match(asked, new RegExp(`^(?:${expected.asked})$`));
  for (const pattern of expected.sends ?? []) assert.match(requests.at(-1).body, new RegExp(pattern));
}

describe("the shared cases", { concurrency: 8 }, () => {
  for (const expected of TABLE.cases) {
    for (const call of expected.calls) {
      for (const script of scriptsOf(expected.answers)) {
        test(`${expected.why}: ${call}, ${script.join(", ")}`, (t) => check(t, expected, call, script));
      }
    }
  }
});

test("an application can't set a reserved header", () => {
  for (const name of TABLE.reservedHeaders) {
    assert.throws(() => new Kvorum({ headers: { [name]: "x" } }), { message: new RegExp(name) });
  }
});
