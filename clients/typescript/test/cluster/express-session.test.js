import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { test } from "node:test";
import { promisify } from "node:util";
import express from "express";
import session from "express-session";
import { KvorumStore } from "../../src/express-session.ts";
import { connect, until } from "../scripted.js";

const HOUR = 3_600_000;

/** Starts an application, and returns a browser with one cookie. */
async function start(t, cookie) {
  const [shop, prefix, errors] = [connect(t), `${randomUUID()}/`, []];
  const store = new KvorumStore(shop, { prefix });
  const app = express().use(session({ store, cookie, secret: "s", resave: false, saveUninitialized: false }));
  app.get("/visit", (request, response) => response.json((request.session.visits = (request.session.visits ?? 0) + 1)));
  app.get("/look", (request, response) => response.json(request.session.visits ?? 0));
  app.get("/hoard", (request, response) => response.json((request.session.hoard = "x".repeat(2 ** 20)).length));
  app.get("/leave", (request, response) => request.session.destroy(() => response.json(0)));
  app.use((error, _request, _response, _next) => errors.push(error));
  const server = app.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => server.close().closeAllConnections());
  const headers = {};
  const open = async (path) => {
    const response = await fetch(`http://127.0.0.1:${server.address().port}${path}`, { headers });
    headers.cookie ??= response.headers.getSetCookie()[0].split(";")[0];
    return response.json();
  };
  const stored = async () => (await Array.fromAsync(shop.scan({ prefix })))[0];
  return { shop, prefix, errors, open, stored, ask: (name, ...words) => promisify(store[name].bind(store))(...words) };
}

test("a session is kept, renewed without a new version, and destroyed", async (t) => {
  const { shop, open, stored } = await start(t, { maxAge: HOUR });
  assert.deepEqual([await open("/visit"), await open("/visit")], [1, 2]);
  const { key, etag } = await stored();
  await shop.touch(key, 60_000);
  assert.equal(await open("/look"), 2);
  const renewed = await stored();
  assert.deepEqual([renewed.etag, renewed.ttlMs > HOUR / 2, renewed.ttlMs <= HOUR], [etag, true, true]);
  await open("/leave");
  assert.deepEqual([await open("/look"), await stored()], [0, undefined]);
});

test("a session that only touches have kept alive survives a save", async (t) => {
  const { ask, stored } = await start(t, {});
  await ask("set", "a", { cookie: { originalMaxAge: HOUR, expires: new Date(0) } });
  assert.ok((await stored()).ttlMs > HOUR / 2);
});

test("a session above the limit is a clear error, and the stored one stays", async (t) => {
  const { open, errors, stored } = await start(t, {});
  await open("/visit");
  assert.ok((await stored()).ttlMs > 23 * HOUR);
  await open("/hoard");
  await until(() => errors.length > 0);
  assert.deepEqual([errors[0].code, await open("/look")], ["too-large", 1]);
});

test("the store lists, counts and clears only its own sessions, and revives none", async (t) => {
  const { shop, prefix, ask } = await start(t, {});
  const data = { cookie: {}, name: "ada" };
  await shop.put(prefix.slice(0, -1), "mine");
  await Promise.all([ask("set", "a", data), ask("set", "b", data), ask("touch", "c", data)]);
  await ask("set", "b", { cookie: { originalMaxAge: -1 } });
  assert.deepEqual([await ask("all"), await ask("length")], [{ a: data }, 1]);
  await ask("clear");
  assert.equal(await ask("get", "a"), null);
  assert.ok(await shop.get(prefix.slice(0, -1)));
});
