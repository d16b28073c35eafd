package dev.kvorum.client.admin;

import java.util.Optional;

/**
 * A keyspace: {@code GET /admin/keyspaces/NAME}, and the answer to most of its changes.
 *
 * @param defaultTtl as {@code 30m}; {@code 0s} for none, like {@code history}
 * @param historyKeeps {@code keys}, {@code renewals} or {@code values}
 * @param quotaBytes 0 for none
 * @param deletedInHours of a dropped keyspace
 * @param replicationPending its shards that have more or fewer replicas than the factor
 * @param bytes of all replicas, as a quota counts them; empty if the node can't reach the
 *     coordinator
 */
public record KeyspaceInfo(
    String name,
    String engine,
    int replicationFactor,
    int shards,
    int shardsWanted,
    String id,
    String phase,
    Optional<String> mode,
    String defaultTtl,
    long quotaBytes,
    String history,
    String historyKeeps,
    boolean logWrites,
    boolean readOnly,
    int replicationPending,
    Optional<Boolean> full,
    Optional<Long> deletedInHours,
    Optional<Long> bytes) {

  public KeyspaceInfo {
    defaultTtl = defaultTtl.isEmpty() ? "0s" : defaultTtl;
    history = history.isEmpty() ? "0s" : history;
    historyKeeps = historyKeeps.isEmpty() ? "keys" : historyKeeps;
  }

  KeyspaceInfo(JsonMembers json) {
    this(
        json.text("name"),
        json.text("engine"),
        json.intValue("replicationFactor"),
        json.intValue("shards"),
        json.intValue("shardsWanted"),
        json.text("id"),
        json.text("phase"),
        json.optionalText("mode"),
        json.text("defaultTtl"),
        json.longValue("quotaBytes"),
        json.text("history"),
        json.text("historyKeeps"),
        json.flag("logWrites"),
        json.flag("readOnly"),
        json.intValue("replicationPending"),
        json.optionalFlag("full"),
        json.optionalLong("deletedInHours"),
        json.optionalLong("bytes"));
  }
}
