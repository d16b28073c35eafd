// Run by .ci/watch-clients, which starts the node.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { EventSource } from "eventsource";

const { KVORUM_ENDPOINTS: node, TOKEN: token } = process.env;
const authorization = { Authorization: `Bearer ${token}` };
const docs = readFileSync("watch.md", "utf8");

async function write(method, key, body) {
  const response = await fetch(`${node}/kv/default/${key}`, {
    method,
    body,
    headers: authorization,
  });
  assert.ok(response.ok, await response.text());
}

// A fetch whose first stream ends with the event that has an id. The second one opens after `gap`
// and is followed by `reconnected`. All connections end with the test.
function interruptedFetch(context, gap, reconnected) {
  const end = new AbortController();
  context.after(() => end.abort());
  let connections = 0;
  return async (url, { headers }) => {
    if (end.signal.aborted) return new Response("", { status: 404 });
    if (++connections === 2) await gap();
    const response = await fetch(new URL(url, node), { headers, signal: end.signal });
    if (connections > 1) {
      await reconnected();
      return response;
    }
    let text = "";
    for await (const part of response.body.pipeThrough(new TextDecoderStream())) {
      text += part;
      if (text.includes("id: ") && text.endsWith("\n\n")) break;
    }
    return new Response(text, response);
  };
}

function eventSource(context, path, fetch) {
  const source = new EventSource(node + path, {
    fetch: (url, { headers }) => fetch(url, { headers: { ...headers, ...authorization } }),
  });
  context.after(() => source.close());
  return source;
}

test("eventsource gets a change from the time between two connections", async (context) => {
  const fetch = interruptedFetch(
    context,
    () => write("PUT", "missed", "Grüße"),
    () => write("PUT", "next", ""),
  );
  const source = eventSource(context, "/watch/default", fetch);

  const [event] = await once(source, "message");

  const { key, value } = JSON.parse(event.data);
  assert.deepEqual([key, value], ["missed", "Grüße"]);
});

test("the page of the docs works with a token, and resumes", async (context) => {
  await write("PUT", "orders/1", "paid");
  const fetch = interruptedFetch(
    context,
    () => write("DELETE", "orders/1"),
    () => write("PUT", "orders/2", "Grüße"),
  );
  const page = new EventEmitter();
  const drawn = [];
  const replaceChildren = (...lines) => {
    drawn.push(lines.map((line) => line.textContent).join());
    page.emit("drawn");
  };
  const document = { createElement: () => ({}), getElementById: () => ({ replaceChildren }) };
  const script = docs
    .match(/<script>(.*?)<\/script>/s)[1]
    .replace(/const source = .*/, docs.match(/`(const source = .*?)`/)[1]);

  new Function("fetch", "document", "token", script + docs.match(/```js\n(.*?)```/s)[1])(
    fetch,
    document,
    token,
  );
  while (drawn.length < 4) await once(page, "drawn");

  assert.deepEqual(drawn, ["orders/1: paid", "orders/1: paid", "", "orders/2: Grüße"]);
});

test("eventsource closes when a feed of all changes has a gap", async (context) => {
  const keep = (what) =>
    execFileSync("kv", ["keyspaces", "set", "default", "--history-keeps", what]);
  const fetch = interruptedFetch(
    context,
    async () => {
      keep("keys");
      await write("PUT", "missed", "");
      keep("values");
    },
    () => write("PUT", "next", ""),
  );
  const source = eventSource(context, "/watch/default?changes=all", fetch);
  const events = [];
  source.addEventListener("gone", () => events.push("gone"));

  const end = await new Promise((resolve) => {
    source.onmessage = (event) => resolve(event.data);
    source.onerror = (error) => source.readyState === source.CLOSED && resolve(error.code);
  });

  assert.deepEqual([...events, end], ["gone", 410]);
});
