package dev.kvorum.client.admin;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The busiest users, keyspaces and keys: {@code GET /admin/top}.
 *
 * @param seconds the time that the counts cover, about a minute
 * @param missingNodes the ordinals of nodes whose requests are not counted
 */
public record TopInfo(
    int seconds,
    List<Row> users,
    List<Row> keyspaces,
    List<KeyRow> keys,
    List<String> missingNodes) {
  TopInfo(JsonMembers json) {
    this(
        json.intValue("seconds"),
        json.list("users", Row::new),
        json.list("keyspaces", Row::new),
        json.list("keys", KeyRow::new),
        json.texts("missingNodes"));
  }

  /**
   * A user or a keyspace.
   *
   * @param holds what it has of each pool now: bytes if the pool's name ends so, else places
   * @param refusalsByLimit those of its refusals that came from a limit, by the limit's name
   */
  public record Row(
      String name, Counts counts, Map<String, Long> holds, Map<String, Long> refusalsByLimit) {
    /** A row that has met no limit. */
    public Row(String name, Counts counts, Map<String, Long> holds) {
      this(name, counts, holds, Map.of());
    }

    Row(JsonMembers json) {
      this(
          json.text("name"),
          new Counts(json.object("counts")),
          json.longsByName("holds"),
          json.longsByName("refusalsByLimit"));
    }
  }

  /**
   * A key. It has no name if the caller may not read it.
   *
   * @param key64 in place of a key that isn't UTF-8
   * @param counts lower bounds
   */
  public record KeyRow(
      String keyspace, Optional<String> key, Optional<String> key64, Counts counts) {
    KeyRow(JsonMembers json) {
      this(
          json.text("keyspace"),
          json.optionalText("key"),
          json.optionalText("key64"),
          new Counts(json.object("counts")));
    }
  }

  /**
   * @param requests each line of a batch is one
   * @param bytes of the bodies of requests and responses
   * @param refusals the requests that got 403, 429, 503 or 507
   */
  public record Counts(long requests, long bytes, long refusals) {
    public static final Counts ZERO = new Counts(0, 0, 0);

    Counts(JsonMembers json) {
      this(json.longValue("requests"), json.longValue("bytes"), json.longValue("refusals"));
    }

    public Counts plus(Counts other) {
      return new Counts(requests + other.requests, bytes + other.bytes, refusals + other.refusals);
    }
  }
}
