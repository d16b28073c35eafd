package dev.kvorum.client.admin;

import java.util.List;

/**
 * The outages that have not yet counted against the TTLs of keys: {@code GET /admin/outages}.
 *
 * @param outages the oldest first
 * @param unknownShards the ids of shards whose leader has not answered; they may have outages too
 */
public record OutageList(List<Outage> outages, List<String> unknownShards) {

  OutageList(JsonMembers json) {
    this(json.list("outages", Outage::new), json.texts("unknownShards"));
  }

  /** The outages that an administrator has to count or dismiss. */
  public List<Outage> undecided() {
    return outages.stream().filter(outage -> !outage.counting()).toList();
  }

  /**
   * @param fromMillis since 1970, as is {@code toMillis}
   * @param counting true while the TTLs are being shortened, false while the outage is undecided
   * @param shards their ids
   */
  public record Outage(
      long fromMillis,
      long toMillis,
      boolean counting,
      List<String> keyspaces,
      List<String> shards) {

    Outage(JsonMembers json) {
      this(
          json.longValue("fromMillis"),
          json.longValue("toMillis"),
          json.flag("counting"),
          json.texts("keyspaces"),
          json.texts("shards"));
    }

    public long millis() {
      return toMillis - fromMillis;
    }
  }
}
