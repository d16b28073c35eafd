// What nodes, keyspaces and shards are called.
import { printable, readable } from "../ui/format.js";
import { live } from "./live.js";

/** A node that has left the cluster has only its id. */
export function nodeName(/** @type {string} */ id) {
  return readable(nodeOf(id)?.name ?? `node ${id}`) + replacedMark(id);
}

export function replacedMark(/** @type {string} */ id) {
  return nodeOf(id)?.replaced ? " (replaced)" : "";
}

/** kv knows the names only of the nodes that it asks, and a copied command asks one. */
export function nodeArgument(/** @type {string} */ id) {
  return nodeOf(id)?.ordinal ?? id;
}

/** Meta knows no names, and says "node 3" by the ordinal. In kv local that is node4. */
export function withNames(/** @type {string} */ text) {
  return text.replace(/\bnode (\d+)\b/gi, (words, ordinal) => {
    const node = live.overview?.nodes.find(
      (each) => each.ordinal === Number(ordinal) && !each.replaced,
    );
    return node ? nodeName(node.id) : words;
  });
}

/**
 * The API adds "~" and the id to the name of a dropped keyspace, and "+" to that of a restored
 * keyspace or a standby.
 */
export function keyspaceName(/** @type {string} */ name) {
  const [, plain, mark, id] = /^(.*)([~+])(\d+)$/.exec(name) ?? [];
  if (!mark) return printable(name);
  const twins = live.overview?.keyspaces.filter((each) => each.name.startsWith(plain + mark)) ?? [];
  const isStandby = twins.some((each) => each.id === id && each.phase === "standby");
  const state = mark === "~" ? "dropped" : isStandby ? "standby" : "being restored";
  return `${printable(plain)} (${state}${twins.length > 1 ? `, id ${id}` : ""})`;
}

export function shardName(/** @type {string} */ id) {
  return id === "0" ? "the meta shard" : `shard ${id}`;
}

function nodeOf(/** @type {string} */ id) {
  return live.overview?.nodes.find((node) => node.id === id);
}
