// A web service with sessions, a rate limit, live flags, and a job that only one of its instances runs.

import { randomUUID } from "node:crypto";
import type { AddressInfo } from "node:net";
import { setInterval, setTimeout } from "node:timers/promises";
import express from "express";
import session from "express-session";
import { Kvorum, KvorumError } from "kvorum";
import { KvorumStore } from "kvorum/express-session";

declare module "express-session" {
  interface SessionData {
    visits: number;
  }
}

const CALLS_A_MINUTE = 20;
const web = new Kvorum().keyspace("web");

let flags = new Map<string, string>();

/** Keeps the flags up to date. After a long outage the watch lists them again, and the old ones serve meanwhile. */
async function followFlags(onListed: () => void): Promise<void> {
  let latest = flags;
  for await (const event of await web.watch({ prefix: "flags/", from: "start" })) {
    if (event.type === "start") latest = new Map();
    if (event.type === "put") latest.set(event.entry.key, event.entry.text);
    if (event.type === "delete" || event.type === "expire") latest.delete(event.entry.key);
    if (event.type === "listed") {
      flags = latest;
      onListed();
    }
  }
}

/** Writes a report each second while this instance has the lock. The others wait in line. */
async function runJob(): Promise<never> {
  for (;;) {
    try {
      await using lock = await web.lock("report/lock");
      for await (const _ of setInterval(1000, undefined, { signal: lock.signal })) {
        const { count } = await web.count({ prefix: "sessions/" });
        await web.atomic([
          lock.check,
          { op: "put", key: "report/text", value: `${count} sessions, says ${process.pid}` },
        ]);
      }
    } catch (error) {
      console.error("the job waits for its lock again:", error);
      await setTimeout(1000);
    }
  }
}

/** The first instance chooses the secret that signs the cookies of all. */
const secret = await web.transact(async (tx) => {
  const value = (await tx.get("secret"))?.text ?? randomUUID();
  tx.put("secret", value);
  return value;
});

const app = express();
app.use(async (request, response, next) => {
  try {
    await web.add(`calls/${request.ip}`, 1, { max: CALLS_A_MINUTE, ttlIfNoneMs: 60_000 });
    next();
  } catch (error) {
    if (!(error instanceof KvorumError && error.code === "out-of-range")) throw error;
    response.sendStatus(429);
  }
});
app.use(session({ store: new KvorumStore(web), secret, resave: false, saveUninitialized: false }));
app.get("/", (request, response) => {
  request.session.visits = (request.session.visits ?? 0) + 1;
  response.json({ greeting: flags.get("flags/greeting") ?? "hello", visits: request.session.visits });
});

await new Promise<void>((resolve) => void followFlags(resolve));
const server = app.listen(Number(process.env.PORT ?? 3000), process.env.HOST ?? "127.0.0.1", (error) => {
  if (error) throw error;
  console.log(`listening on port ${(server.address() as AddressInfo).port}`);
});
await runJob();
