package dev.kvorum.client.admin;

import java.util.List;
import java.util.Optional;

/**
 * From which surviving replicas the lost shards of a keyspace go on, or would: {@code GET
 * /admin/keyspaces/NAME/survivors}.
 *
 * @param parts tile the lost shards, in the order of their hashes
 * @param refused the replicas that can't be used
 * @param settled whether all lost shards are fenced, and their survivors have applied their logs.
 *     Until then the parts are a forecast
 * @param leaderless such a keyspace has no parts, as its shards can't go on from a survivor
 */
public record SurvivorInfo(
    List<Part> parts, List<Refusal> refused, boolean settled, boolean leaderless) {

  SurvivorInfo(JsonMembers json) {
    this(
        json.list("parts", Part::new),
        json.list("refused", Refusal::new),
        json.flag("settled"),
        json.flag("leaderless"));
  }

  /**
   * Some hashes of a lost shard, or all.
   *
   * @param source empty if no survivor has them
   * @param fill empty until their successor is asked for, and when its source is dead or damaged
   */
  public record Part(
      String shard, long hashFrom, long hashTo, Optional<Source> source, Optional<Fill> fill) {
    Part(JsonMembers json) {
      this(
          json.text("shard"),
          json.longValue("hashFrom"),
          json.longValue("hashTo"),
          json.optional("source", Source::new),
          json.optional("fill", Fill::new));
    }
  }

  /**
   * @param node its name
   * @param suspect whether it has differed from the other replicas in the last comparison
   * @param lastWriteAgeMs empty if it was never written, or doesn't answer
   * @param bytes of the part's keys and values, about
   */
  public record Source(
      String replica, String node, boolean suspect, Optional<Long> lastWriteAgeMs, long bytes) {
    Source(JsonMembers json) {
      this(
          json.text("replica"),
          json.text("node"),
          json.flag("suspect"),
          json.optionalLong("lastWriteAgeMs"),
          json.longValue("bytes"));
    }
  }

  /**
   * @param obstacle why it makes no progress, for people
   */
  public record Fill(long doneBytes, Optional<String> obstacle) {
    Fill(JsonMembers json) {
      this(json.longValue("doneBytes"), json.optionalText("obstacle"));
    }
  }

  /**
   * @param reason {@code suspect}, {@code damaged}, {@code log-damaged}, {@code incomplete}, {@code
   *     stuck} or {@code silent}
   */
  public record Refusal(String shard, String replica, String node, String reason) {
    Refusal(JsonMembers json) {
      this(json.text("shard"), json.text("replica"), json.text("node"), json.text("reason"));
    }
  }
}
