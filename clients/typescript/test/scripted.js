// Servers that stand in for nodes.

import { once } from "node:events";
import { readFileSync } from "node:fs";
import http from "node:http";
import { buffer } from "node:stream/consumers";
import { Kvorum, KvorumError } from "../src/index.ts";

export const TABLE = JSON.parse(readFileSync(new URL("../../cases.json", import.meta.url), "utf8"));

/** Serves until the end of the test, and returns the URL. The handler gets the request with its `query` and `body`. */
export async function serve(t, handle, { host = "127.0.0.1", port = 0, server = http.createServer() } = {}) {
  server.on("request", async (request, response) => {
    const body = await buffer(request).then(String, () => undefined);
    const query = new URL(request.url, "http://node").searchParams;
    if (body !== undefined) handle(Object.assign(request, { query, body }), response);
  });
  await once(server.listen(port, host), "listening");
  t.after(() => server.close().closeAllConnections());
  return `http://${host}:${server.address().port}`;
}

/** The text of an answer of the table, or of one like "503 busy". */
export function answerNamed(name) {
  const [status, type] = name.split(" ");
  const pattern = TABLE.answers[`STATUS ${type}`] ?? TABLE.answers["STATUS TYPE"];
  return TABLE.answers[name] ?? pattern.replace("STATUS", status).replace("TYPE", type);
}

export const lines = (...rows) =>
  "HTTP/1.1 200 X\r\nConnection: close\r\nContent-Type: application/x-ndjson\r\n\r\n" +
  rows.map((row) => `${JSON.stringify(row)}\n`).join("");

/** Gives each request the next answer as it is written, and then closes the connection. */
export async function scripted(t, answers, { endpoints = 1, ...config } = {}) {
  const requests = [];
  const handle = (request) => {
    const answer = answers[requests.push(request) - 1] ?? answerNamed("400 unscripted");
    if (answer !== "silence") request.socket.end(answer);
  };
  const urls = await Promise.all(Array.from({ length: endpoints }, () => serve(t, handle)));
  return { requests, urls, shop: connect(t, { endpoints: urls, ...config }) };
}

export function connect(t, config, keyspace) {
  const client = new Kvorum(config);
  t.after(() => client.close());
  return client.keyspace(keyspace);
}

/** The outcome of a call, in the words of the shared tables. */
export async function outcomeOf(call) {
  try {
    const result = await call;
    return result === undefined || result === false ? "missing" : "ok";
  } catch (error) {
    if (!(error instanceof KvorumError)) throw error;
    return error.code === "outcome-unknown" ? "unknown" : `not done: ${error.type ?? error.code}`;
  }
}

export async function until(holds) {
  for (const end = Date.now() + 60_000; !(await holds()); await new Promise((resolve) => setTimeout(resolve, 5))) {
    if (Date.now() > end) throw new Error(`waited in vain for ${holds}`);
  }
}

export const opsIn = (body) =>
  body
    .split("\n")
    .filter(Boolean)
    .map((line) => JSON.parse(line));
