package dev.kvorum.kvnode.shard.machine.result;

import java.util.Locale;
import java.util.stream.Stream;

/**
 * The limits at which a node refuses a request, roughly in the order in which a request meets them.
 * Clients, metrics and logs see the {@link #label}, and other nodes the {@link #number}, so never
 * change either. docs/reference/refusals.md has the same texts.
 */
public enum Limit {
  CONNECTIONS(
      1,
      "The node has no room for another connection.",
      "Ask another node, close idle connections and watches, or give the node more memory."),
  USER_REQUEST_RATE(
      2,
      "The user has sent more requests a second than its limit allows.",
      "Wait as long as Retry-After says. If a KVUser manages the user, its spec.limits changes the limit; otherwise 'kv users limit' does."),
  USER_BYTE_RATE(
      3,
      "The user has moved more bytes a second than its limit allows.",
      "Wait as long as Retry-After says. If a KVUser manages the user, its spec.limits changes the limit; otherwise 'kv users limit' does."),
  PROCESSOR_TIME(
      4,
      "The node is overloaded, and this user has more load than others.",
      "Send fewer requests at a time, or give the nodes more processors."),
  REQUESTS_IN_FLIGHT(
      5,
      "The port is answering as many requests at a time as it may.",
      "Send fewer requests at a time, join them in batches, or spread them over all nodes."),
  ADMIN_PORT_KEY_REQUESTS(
      6, "The admin ports answer only a few requests for /kv at a time.", "Use the client port."),
  REQUEST_MEMORY(
      7,
      "The node's memory for requests is used up.",
      "Split a large batch into smaller ones, send fewer large values at a time, or give the node more memory."),
  WATCH_MEMORY(
      8,
      "The node's memory for watches is used up.",
      "Ask another node, end some watches, or give the node more memory."),
  BATCH_TIME(
      9,
      "The time of the batch was over before this line began.",
      "Send the line again. Smaller batches or a longer timeout prevent this."),
  BATCH_ORDER(
      10,
      "An earlier line of this key may still be applied.",
      "Send the lines of this key again, from that line on."),
  LARGE_WRITES(
      11,
      "Several users share the node, and it has as many large writes under way as it may.",
      "Send fewer large values at a time, or spread them over all nodes."),
  SHARD_WRITES(
      12,
      "Several users share the node, and the shard gets more writes than it can apply without delay.",
      "Send fewer writes at a time, or give the keyspace more shards and the cluster more nodes."),
  USER_RETRY_RECORDS(
      13,
      "Room for idempotency keys and writers is short, and the rest is kept for users that have few.",
      "Send the request later: records are forgotten after ten minutes. One writer needs less room than many idempotency keys. Leave out an idempotency key or writer only if no earlier attempt may have been applied."),
  SCAN_MEMORY(
      14,
      "The node's memory for the pages of scans is used up.",
      "Run fewer scans of large values at a time, or give the node more memory."),
  TRANSACTION_MEMORY(
      15,
      "The node is coordinating as many transactions across shards as it may.",
      "Run fewer at a time, spread them over all nodes, or keep the keys of a transaction in one partition."),
  OPEN_SNAPSHOTS(
      16,
      "The keyspace has as many snapshots open through this node as it may.",
      "Read each snapshot to its end without delay, take fewer at a time, or ask another node."),
  SNAPSHOT_PAUSES(
      17,
      "A snapshot pauses the writes of its keyspace, and the pauses have used up their share of the time, or a shard is too far behind with its writes.",
      "Take fewer snapshots, write less at a time, give the request a longer timeout, or scan without a snapshot."),
  SNAPSHOT_READ(
      18,
      "A node could not read its part of the snapshot or backup, for lack of time or memory, or because of its disk.",
      "Send the request again. If this lasts, look in 'kv status' for a silent or sick node, or give the nodes more memory."),
  ENGINE_READS(
      19,
      "Too many reads are waiting for a node's disk.",
      "Send fewer reads at a time, or give the nodes faster disks or more memory for their caches."),
  PEER_QUEUE(
      20,
      "Too many requests or bytes are waiting to go from this node to another.",
      "Send fewer large values at a time, or give the nodes more memory. 'kv status' shows whether a node is slow."),
  REPLICA_QUEUE(
      21,
      "Too many requests are waiting for the shard.",
      "Send fewer requests at a time, or give the keyspace more shards. 'kv status' shows whether a node is slow."),
  LOG_MEMORY(
      22,
      "Clients write faster than a node's disk or its followers can take the writes.",
      "Write less at a time, or give the nodes faster disks or more memory."),
  LOG_SIZE(
      23,
      "The shard's log is as long as it may be, because the engine has not saved the writes yet.",
      "Write less at a time, or give the nodes faster disks. 'kv status' shows whether a node is sick."),
  BORROWED_MEMORY(
      24,
      "Requests in flight have borrowed the memory that this write would keep.",
      "Send the request again a little later. If this lasts, give the nodes more memory."),
  LOCK_QUEUE(
      25,
      "Too many writes are waiting for keys that transactions have locked.",
      "Run fewer transactions on the same keys at a time. 'kv status' names a shard that locks wait for."),
  LOCK_TABLE(
      26,
      "The shard has no room for the locks of another transaction.",
      "Run fewer or smaller transactions at a time, or give the keyspace more shards."),
  RETRY_RECORDS(
      27,
      "The shard, or the memory of one of its nodes, has no room for more idempotency keys, writers or locks.",
      "Send the request later. More memory for the nodes makes room, and for idempotency keys so do more shards. Leave out an idempotency key or writer only if no earlier attempt may have been applied."),
  KEYSPACE_QUOTA(
      28,
      "The keyspace is above its quota.",
      "Reads and deletions go on. Raise the quota, in the KVKeyspace if there is one, or else by 'kv keyspaces set'. Or delete keys, and shorten the history if the keyspace has one."),
  MEMORY_ENGINE(
      29,
      "Keyspaces with the engine memory have used up their share of a node's heap.",
      "Reads and deletions go on. Give the nodes more memory, use an engine on disk, or delete keys. A dropped keyspace counts until 'kv keyspaces drop ID --keep 0h'."),
  DISK_SPACE(
      30,
      "A node of the shard has too little free disk space.",
      "Reads go on. Give the nodes larger volumes, or delete keys."),
  KEY_CONTENTION(
      31,
      "Other clients kept changing the key until the timeout.",
      "Send the request again. A condition with a single ETag needs only one try."),
  SHARD_SPLIT(
      32, "A split has divided the keys of these lines among two shards.", "Send the lines again."),
  VERSION_CLOCK(
      33,
      "The node can't give a leaderless write its version: it is still checking its date, or its disk is slow.",
      "Ask another node. If this lasts, 'kv status' shows a wrong date or a sick disk."),
  FEATURE_LEVEL(
      34,
      "The cluster has just begun to use a new feature level, and this node is not prepared for it yet.",
      "Send the request again a little later, or ask another node."),
  USER_CHANGES(
      35,
      "Other changes of users and tokens have kept this change waiting until its timeout.",
      "Change fewer users at a time."),
  RESTORE_BODIES(
      36,
      "The node is loading as many parts of restores at a time as it may.",
      "Run fewer restores at a time."),
  NODE_WAS_AWAY(
      37,
      "The node was paused or asleep for over a minute, and this write may have waited for it since then.",
      "Send the write again on a new connection, a little later or to another node."),
  WAITERS(
      38,
      "A node's memory for waiting requests is used up, or this user's part of it.",
      "Ask another node, let fewer requests wait at a time, or give the nodes more memory."),
  UNKNOWN(
      0,
      "Another node has too much to do, and has not said which limit it has reached.",
      "Send the request again a little later.");

  private final int number;
  private final String cause;
  private final String remedy;
  private final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');

  Limit(int number, String cause, String remedy) {
    this.number = number;
    this.cause = cause;
    this.remedy = remedy;
  }

  /** A number that only a later version knows is {@link #UNKNOWN}. */
  public static Limit ofNumber(int number) {
    return Stream.of(values()).filter(limit -> limit.number == number).findAny().orElse(UNKNOWN);
  }

  public int number() {
    return number;
  }

  public String label() {
    return label;
  }

  /** What has happened, in whole sentences. */
  public String cause() {
    return cause;
  }

  /** What the client or the administrator can do, in whole sentences. */
  public String remedy() {
    return remedy;
  }
}
