import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Kvorum } from "kvorum";

const web = new Kvorum().keyspace("web");

async function start(t) {
  const env = { ...process.env, PORT: "0" };
  const instance = spawn(process.execPath, ["server.ts"], { env, stdio: ["ignore", "pipe", "inherit"] });
  t.after(() => instance.kill());
  const [said] = await once(instance.stdout, "data");
  return Object.assign(instance, { url: `http://127.0.0.1:${/\d+/.exec(said)[0]}/` });
}

async function until(holds) {
  while (!(await holds())) await sleep(500);
}

test("two instances share sessions, flags, the rate limit and the job", { timeout: 120_000 }, async (t) => {
  await web.deleteRange({ all: true });
  const instances = await Promise.all([start(t), start(t)]);
  const first = await fetch(instances[0].url);
  assert.deepEqual(await first.json(), { greeting: "hello", visits: 1 });
  const visit = () => fetch(instances[1].url, { headers: { cookie: first.headers.getSetCookie()[0].split(";")[0] } });
  assert.deepEqual(await (await visit()).json(), { greeting: "hello", visits: 2 });

  await web.put("flags/greeting", "hallo");
  await until(async () => (await (await visit()).json()).greeting === "hallo");
  const statuses = await Promise.all(Array.from({ length: 20 }, async () => (await visit()).status));
  assert.ok(statuses.includes(429));

  const reporter = async () => {
    const report = await web.get("report/text");
    return instances.find(({ pid }) => report?.text === `1 sessions, says ${pid}`);
  };
  await until(reporter);
  const killed = await reporter();
  killed.kill("SIGKILL");
  await until(async () => (await reporter()) === instances.find((instance) => instance !== killed));
});
