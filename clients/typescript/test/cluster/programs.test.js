// Runs whole programs, with the package installed outside the checkout.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { connect, until } from "../scripted.js";

const root = join(import.meta.dirname, "../..");
const cwd = mkdtempSync(join(tmpdir(), "kvorum"));
const execute = async (...[command, ...words]) =>
  (await promisify(execFile)(command, words, { cwd, timeout: 120_000 })).stdout.trim();
after(() => rmSync(cwd, { recursive: true }));

writeFileSync(join(cwd, "package.json"), '{"type":"module"}');
await execute(
  "npm",
  "install",
  "--offline",
  "--no-audit",
  (await execute("npm", "pack", "--silent", root)).split("\n").at(-1),
);
for (const name of ["@types", "express", "express-session", "keyv"]) {
  symlinkSync(join(root, "node_modules", name), join(cwd, "node_modules", name));
}

function run(text, key = "") {
  const file = `${randomUUID()}.js`;
  writeFileSync(
    join(cwd, file),
    `import { Kvorum } from "kvorum"; const shop = new Kvorum().keyspace(), key = "${key}";\n${text}`,
  );
  return execute(process.execPath, file);
}

for (const page of ["typescript-client.md", "adapters.md"]) {
  test(`the code of ${page} has the right types, and prints what it says`, async (t) => {
    await connect(t, undefined, "web").deleteRange({ all: true });
    const text = readFileSync(join(root, "../../docs/develop", page), "utf8");
    const blocks = Array.from(text.matchAll(/^```ts\n([^]*?)^```/gm), ([, code]) => code);
    const program = blocks.map((code) => (code.startsWith("import") ? code : `{\n${code}}\n`)).join("");
    writeFileSync(join(cwd, "page.ts"), program.replace('keyspace("default")', 'keyspace("web")'));
    await execute(
      join(root, "node_modules/.bin/tsc"),
      "--strict",
      "--noEmit",
      "--types",
      "node",
      "--lib",
      "esnext",
      "--module",
      "nodenext",
      "page.ts",
    );
    const printed = Array.from(program.matchAll(/console\.log.*; \/\/ (.*)/g), ([, line]) => line);
    assert.ok(printed.length > 0);
    assert.equal(await execute(process.execPath, "page.ts"), printed.join("\n"));
  });
}

test("CommonJS can require the package", async () => {
  assert.equal(
    await execute(process.execPath, "--input-type=commonjs", "--print", 'require("kvorum").Kvorum.name'),
    "Kvorum",
  );
});

test("a program ends without closing its client, its lock or its watch", async () => {
  const text = `
    await Promise.all(Array.from({ length: 500 }, (_, n) => shop.put(key + n, "x")));
    await shop.lock(key);
    await (await shop.watch({ prefix: key, from: "start" }))[Symbol.asyncIterator]().next();
    const done = Date.now();
    process.on("exit", () => console.log(Date.now() - done));`;
  assert.ok(Number(await run(text, randomUUID())) < 2000);
});

test("a program goes on while it waits for a watch or a lock", async (t) => {
  const [shop, key] = [connect(t), randomUUID()];
  const lock = await shop.lock(key);
  const programs = Promise.all([
    run('await shop.add(key + "waiting", 1); await using lock = await shop.lock(key); console.log("locked");', key),
    run(
      `const watch = await shop.watch({ prefix: key + "news" });
         await shop.add(key + "waiting", 1);
         for await (const { entry } of watch) { console.log(entry.text); break; }`,
      key,
    ),
  ]);
  await until(async () => (await shop.get(`${key}waiting`))?.counter === 2n);
  await sleep(3000);
  await Promise.all([lock.release(), shop.put(`${key}news`, "seen")]);
  assert.deepEqual(await programs, ["locked", "seen"]);
});

test("worker threads and the processes of node:cluster count exactly", async (t) => {
  const key = randomUUID();
  await run(
    `
    import cluster from "node:cluster";
    import { isMainThread, Worker } from "node:worker_threads";
    await Promise.all(Array.from({ length: 200 }, () => shop.add(key, 1)));
    if (cluster.isWorker) cluster.worker.disconnect();
    else if (isMainThread) for (let n = 0; n < 2; n++) cluster.fork(), new Worker(import.meta.filename);`,
    key,
  );
  assert.equal((await connect(t).get(key)).counter, 1000n);
});
