// Locks and watches at nodes that misbehave.

import assert from "node:assert/strict";
import { once } from "node:events";
import { describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Kvorum } from "../src/index.ts";
import { answerNamed, connect, scripted, serve, until } from "./scripted.js";

const methodsOf = (requests) => requests.map(({ method }) => method).join(" ");
const answers = (...names) => names.map(answerNamed);
const HELD = "412 precondition-failed";

describe("waiting", { concurrency: true }, () => {
  test("a lock without renewals is lost before its TTL", async (t) => {
    const { shop } = await scripted(t, answers("ok put", ...Array(50).fill("silence")));
    const began = Date.now();
    const lock = await shop.lock("a", { ttlMs: 10_000 });
    await once(lock.signal, "abort");
    assert.ok(Date.now() - began >= 5900 && Date.now() - began < 10_000);
    await assert.rejects(lock.release(), { code: "lock-lost", message: /not renewed in time/ });
  });

  test("a waiter keeps its place in the line, and renews the lock after a long wait", async (t) => {
    const requests = [];
    const url = await serve(t, async (request) => {
      if (requests.push(request) === 2) await sleep(3100);
      request.socket.end(answerNamed([HELD, "ok put", "ok put"][requests.length - 1] ?? "ok delete"));
    });
    await (await connect(t, { endpoints: [url] }).lock("a")).release();
    assert.equal(methodsOf(requests), "PUT PUT PATCH DELETE");
    assert.equal(requests[1].query.get("wait"), "10000ms");
    assert.ok(Number.parseInt(requests[1].query.get("waited")) >= 10);
  });

  for (const stop of ["aborted", "closed"]) {
    test(`a waiter that is ${stop} frees the lock that its request has taken`, async (t) => {
      const { urls, requests } = await scripted(t, answers("silence", "ok put", "ok delete"));
      const [client, caller] = [new Kvorum({ endpoints: urls }), new AbortController()];
      const waiting = assert.rejects(client.keyspace().lock("a", { signal: caller.signal }), { code: stop });
      await until(() => requests.length === 1);
      await (stop === "closed" ? client.close() : (caller.abort(), waiting));
      assert.equal(methodsOf(requests), "PUT PUT DELETE");
      assert.equal(requests[1].query.get("writer"), requests[0].query.get("writer") ?? "none");
      await waiting;
    });
  }

  test("a waiter frees the lock that its lost request has taken", async (t) => {
    const requests = [];
    const url = await serve(t, (request) => {
      const own = answerNamed("ok get").replace(/5$/, (requests[0] ?? request).body);
      const script = [...answers("400 needs-raft", "break"), own, ...answers("ok delete", "ok put")];
      request.socket.end(script[requests.push(request) - 1]);
    });
    await connect(t, { endpoints: [url] }).lock("a");
    assert.equal(methodsOf(requests), "PUT PUT GET DELETE PUT");
  });

  test("a waiter polls where the cluster has no lines", async (t) => {
    const { shop, requests } = await scripted(
      t,
      answers("501 not-available", "ok get", "ok get", "404 key-not-found", "ok put"),
    );
    assert.equal((await shop.lock("a")).token, 7n);
    assert.equal(methodsOf(requests), "PUT GET GET GET PUT");
    assert.ok(!requests.at(-1).query.has("wait"));
  });

  test("a wait for a change goes on after the loss of its node", async (t) => {
    const { shop, requests } = await scripted(t, answers("break", "304 proxy", "ok get"));
    assert.equal((await shop.waitForChange("a", 6n)).etag, 7n);
    assert.equal(requests.at(-1).headers["if-none-match"], '"6"');
  });

  test("a put goes on waiting in line after the loss of its node, until its time is over", async (t) => {
    const { shop, requests } = await scripted(t, answers("break", HELD, "ok put", ...Array(50).fill(HELD)));
    assert.equal(await shop.put("a", "x", { ifAbsent: true, waitMs: 3_600_000 }), 7n);
    assert.deepEqual(
      requests.map(({ query }) => query.get("wait")),
      ["10000ms", "1ms", "10000ms"],
    );
    const began = performance.now();
    await assert.rejects(shop.put("a", "x", { ifAbsent: true, waitMs: 300 }), { code: "precondition-failed" });
    assert.ok(performance.now() - began >= 299);
  });

  test("a watch waits for a slow consumer, but leaves a frozen node", async (t) => {
    const follow = async (consumerMs, then) => {
      const cursors = [];
      const url = await serve(t, ({ socket, query }) => {
        if (cursors.push(query.get("from")) > 1) return socket.end(answerNamed("ok watch"));
        socket.write(answerNamed("change"));
        then(socket);
      });
      for await (const { entry } of await connect(t, { endpoints: [url] }).watch({ from: "c0" })) {
        if (entry.key === "end") return cursors;
        await sleep(consumerMs);
      }
    };
    const endLater = (socket) => setTimeout(() => socket.write(answerNamed("ok watch").split("\r\n\r\n")[1]), 16_000);
    assert.deepEqual(await Promise.all([follow(0, () => {}), follow(16_000, endLater)]), [["c0", "c1"], ["c0"]]);
  });

  test("a second loop over a watch goes on, and closing ends it without an error", async (t) => {
    const { shop, requests } = await scripted(t, answers("heartbeat", "page of a list", "silence"));
    const watch = await shop.watch();
    for await (const _ of watch) break;
    const rest = Array.fromAsync(watch);
    await until(() => requests.length === 3);
    await assert.rejects(Array.fromAsync(watch), /one loop at a time/);
    watch.close();
    assert.deepEqual(await rest, []);
    assert.deepEqual(
      requests.map(({ query }) => query.get("from")),
      ["now", "c1", "l1"],
    );
  });

  test("a watch that gets no position fails in time", async (t) => {
    const { shop } = await scripted(t, Array(50).fill(answerNamed("503 no-leader")), { timeoutMs: 300 });
    await assert.rejects(shop.watch(), { code: "unavailable" });
  });
});
