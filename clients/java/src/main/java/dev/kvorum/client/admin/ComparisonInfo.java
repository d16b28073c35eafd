package dev.kvorum.client.admin;

import java.util.List;
import java.util.Optional;

/**
 * What comparisons of replicas have found: {@code GET /admin/comparison}. Times are Unix
 * milliseconds.
 *
 * @param verdict {@code equal}, {@code different} or {@code unknown}
 * @param round counts the requests for a comparison
 * @param running whether shards still wait for their turn
 * @param oldestAtMillis empty while a shard was never compared
 * @param shards empty in {@link ClusterInfo}
 */
public record ComparisonInfo(
    String verdict,
    Optional<String> reason,
    long round,
    boolean running,
    Optional<Long> oldestAtMillis,
    int shardsComparable,
    int shardsCompared,
    Optional<List<Shard>> shards) {

  ComparisonInfo(JsonMembers json) {
    this(
        json.text("verdict"),
        json.optionalText("reason"),
        json.longValue("round"),
        json.flag("running"),
        json.optionalLong("oldestAtMillis"),
        json.intValue("shardsComparable"),
        json.intValue("shardsCompared"),
        json.optionalList("shards", Shard::new));
  }

  public boolean isEqual() {
    return verdict.equals("equal");
  }

  public boolean isDifferent() {
    return verdict.equals("different");
  }

  /**
   * @param suspects the ids of their nodes
   * @param onlySuspects whether no majority of the voters agrees
   * @param failure why the last attempt had no result
   * @param keys only for the admin level {@code all}
   */
  public record Shard(
      String id,
      String keyspace,
      Optional<Long> round,
      Optional<Long> atMillis,
      List<String> suspects,
      Optional<Boolean> onlySuspects,
      Optional<String> failure,
      Optional<List<Key>> keys) {

    Shard(JsonMembers json) {
      this(
          json.text("id"),
          json.text("keyspace"),
          json.optionalLong("round"),
          json.optionalLong("atMillis"),
          json.texts("suspects"),
          json.optionalFlag("onlySuspects"),
          json.optionalText("failure"),
          json.optionalList("keys", Key::new));
    }
  }

  /**
   * The first 64 bytes of the key of a row that differs.
   *
   * @param key64 in place of {@code key}, if that isn't UTF-8
   */
  public record Key(String kind, Optional<String> key, Optional<String> key64) {
    Key(JsonMembers json) {
      this(json.text("kind"), json.optionalText("key"), json.optionalText("key64"));
    }
  }
}
