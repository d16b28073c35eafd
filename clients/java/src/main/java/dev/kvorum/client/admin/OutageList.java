package dev.kvorum.client.admin;

import java.util.List;
import java.util.Optional;

/**
 * The outages that have not yet counted against the TTLs of keys: {@code GET /admin/outages}.
 *
 * @param outages the oldest first
 * @param unknownShards the ids of shards whose leader has not answered; they may have outages too
 * @param lastCounted the last outage that has counted
 */
public record OutageList(
    List<Outage> outages, List<String> unknownShards, Optional<Outage> lastCounted) {

  OutageList(JsonMembers json) {
    this(
        json.list("outages", Outage::new),
        json.texts("unknownShards"),
        json.optional("lastCounted", Outage::new));
  }

  /** The outages that an administrator has to count or dismiss. */
  public List<Outage> undecided() {
    return outages.stream().filter(outage -> !outage.counting()).toList();
  }

  /**
   * @param fromMillis since 1970, as is {@code toMillis}
   * @param counting true while the TTLs are being shortened, false while the outage is undecided,
   *     and in {@link OutageList#lastCounted}
   * @param shards their ids
   * @param stepBackMillis how far the date had gone back before, if the outage may only undo that
   */
  public record Outage(
      long fromMillis,
      long toMillis,
      boolean counting,
      List<String> keyspaces,
      List<String> shards,
      Optional<Long> stepBackMillis) {

    Outage(JsonMembers json) {
      this(
          json.longValue("fromMillis"),
          json.longValue("toMillis"),
          json.flag("counting"),
          json.texts("keyspaces"),
          json.texts("shards"),
          json.optionalLong("stepBackMillis"));
    }

    public long millis() {
      return toMillis - fromMillis;
    }
  }
}
