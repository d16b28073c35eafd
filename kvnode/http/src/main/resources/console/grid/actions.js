// What an operator can do to a shard.
import { requestJson } from "../app/api.js";
import { nodeArgument, nodeName, shardName } from "../app/names.js";
import { hasSecret, lacksAdmin, session } from "../app/session.js";
import { html } from "../lit.js";
import { button } from "../ui/button.js";
import { kvAdmin, shellWords } from "../ui/command.js";
import { openDialog } from "../ui/dialog.js";
import { select } from "../ui/field.js";
import { notice } from "../ui/states.js";
import { MARKS } from "./marks.js";

/**
 * @typedef {import('../app/types.js').Shard} Shard
 * @typedef {import('../app/types.js').Replica} Replica
 * @typedef {{ value: string, label: string }} Choice
 */

export function shardActions(
  /** @type {Shard} */ shard,
  /** @type {import('../app/types.js').Overview} */ { nodes },
) {
  const voters = shard.replicas.filter(({ role }) => role === "leader" || role === "follower");
  // A suspect may lead only where no voter is sound.
  const fit = voters.every(({ state }) => state === "suspect") ? "suspect" : "follower";
  const followers = voters.filter(({ role, state }) => role === "follower" && state === fit);
  const targets = nodes
    .filter(({ state, membership }) => state !== "silent" && membership === "member")
    .filter(({ id }) => shard.replicas.every(({ node }) => node !== id))
    .map(({ id, zone }) => ({ value: id, label: nodeName(id) + (zone && ` (zone ${zone})`) }));
  const unless = (/** @type {unknown} */ holds, /** @type {string} */ reason) =>
    lacksAdmin("operate") ?? (holds ? undefined : reason);
  const busy =
    unless(shard.spareVoters >= 0, "The shard has no majority.") ??
    unless(!shard.operation, "An operation is changing this shard.");
  return html`
    ${button({
      label: "Transfer leadership",
      disabled:
        unless(shard.leader, "The shard has no leader.") ??
        unless(followers.length, "No follower is up to date."),
      onClick: () => transfer(shard, followers.map(choiceOf)),
    })}
    ${button({
      label: "Move",
      disabled: busy ?? unless(targets.length, "No other node can take a replica."),
      onClick: () => move(shard, targets),
    })}
    ${button({ label: "Replace", disabled: busy ?? unless(shard.mode === "raft", "Leaderless replicas repair each other."), onClick: () => replace(shard) })}
  `;
}

function transfer(/** @type {Shard} */ { id }, /** @type {Choice[]} */ choices) {
  const to = picker("New leader", choices);
  const path = `admin/shards/${id}/leader`;
  openDialog({
    title: `Transfer leadership of ${shardName(id)}`,
    body: () =>
      html`<p>
          Writes wait for a moment. The cluster may later transfer it again, to spread leaders
          evenly.
        </p>
        ${to.view()}`,
    command: () => curl(path, { node: to.node }),
    confirm: "Transfer",
    submit: async () => {
      await requestJson("POST", path, { json: { node: to.node } });
      return `${nodeName(to.node)} was asked to lead ${shardName(id)}.`;
    },
  });
}

function move(/** @type {Shard} */ shard, /** @type {Choice[]} */ targets) {
  const from = picker("From", worstFirst(shard));
  const to = picker("To", targets);
  openDialog({
    title: `Move a replica of ${shardName(shard.id)}`,
    body: () =>
      html`<p>The new replica catches up before the old one is removed. Clients go on meanwhile.</p>
        ${from.view()}${to.view()}`,
    command: () =>
      kvAdmin(
        "shards",
        "move",
        shard.id,
        "--from",
        nodeArgument(from.node),
        "--to",
        nodeArgument(to.node),
      ),
    confirm: "Move",
    submit: () => begin(`admin/shards/${shard.id}/move`, { from: from.node, to: to.node }),
  });
}

function replace(/** @type {Shard} */ shard) {
  const on = picker("Replica on", worstFirst(shard));
  openDialog({
    title: `Replace a replica of ${shardName(shard.id)}`,
    body: () =>
      html`<p>The node gets a new copy from the leader, and then deletes its own.</p>
        ${on.view()}
        ${notice("warning", "The shard has one copy less until that is done", "Stop no other node meanwhile.")}`,
    command: () => kvAdmin("shards", "replace", shard.id, "--node", nodeArgument(on.node)),
    confirm: "Replace",
    danger: true,
    submit: () => begin(`admin/shards/${shard.id}/replace`, { node: on.node }),
  });
}

async function begin(/** @type {string} */ path, /** @type {object} */ json) {
  const { operation } = await requestJson("POST", path, { json });
  return `Operation ${operation} has begun.`;
}

/** A choice of a node, which begins at the first. */
function picker(/** @type {string} */ label, /** @type {Choice[]} */ choices) {
  const picked = {
    node: choices[0]?.value ?? "",
    view: () => select({ label, choices, value: picked.node, onInput: (id) => (picked.node = id) }),
  };
  return picked;
}

function worstFirst(/** @type {Shard} */ { replicas }) {
  const order = ["leader", "follower", "lagging", "silent", "suspect"];
  return replicas.toSorted((a, b) => order.indexOf(b.state) - order.indexOf(a.state)).map(choiceOf);
}

function choiceOf(/** @type {Replica} */ { node, state }) {
  return { value: node, label: `${nodeName(node)} (${MARKS[state].word.toLowerCase()})` };
}

/** kv has no command for this request. Behind kv console, the page's address is not a node's. */
function curl(/** @type {string} */ path, /** @type {object} */ json) {
  const credentials =
    '--cacert "$KVORUM_CA" -H "Authorization: Bearer $(cat "$KVORUM_TOKEN_FILE")"';
  const url = hasSecret()
    ? `"\${KVORUM_ADMIN%%,*}/${path}"`
    : shellWords(new URL(`../${path}`, location.href).href);
  const options = session.me?.access === "enforced" ? `${credentials} ` : "";
  return `curl ${options}-d ${shellWords(JSON.stringify(json))} ${url}`;
}
