package dev.kvorum.client.admin;

import java.util.List;
import java.util.Optional;

/**
 * A running or finished operation: {@code GET /admin/operations/ID}. Times are Unix milliseconds.
 *
 * @param kind {@code move} has {@code shard}, {@code to} and mostly {@code from}; {@code merge} has
 *     {@code receiver} and {@code donor}; {@code reshard} has {@code keyspace} and {@code shards}
 * @param replaces the id of the old replica, if a move rebuilds it on the node {@code to}
 * @param progress of a running operation
 * @param why it was aborted
 */
public record OperationInfo(
    String id,
    String kind,
    String state,
    Optional<String> shard,
    Optional<String> from,
    Optional<String> to,
    Optional<String> replaces,
    Optional<String> receiver,
    Optional<String> donor,
    Optional<String> keyspace,
    Optional<Integer> shards,
    String cause,
    String because,
    String phase,
    List<PhaseStart> phases,
    Optional<String> progress,
    Optional<List<Waiting>> waiting,
    Optional<String> why,
    Optional<Long> endedAtMillis,
    Optional<Long> tookMillis,
    Optional<Receipt> receipt) {

  OperationInfo(JsonMembers json) {
    this(
        json.text("id"),
        json.text("kind"),
        json.text("state"),
        json.optionalText("shard"),
        json.optionalText("from"),
        json.optionalText("to"),
        json.optionalText("replaces"),
        json.optionalText("receiver"),
        json.optionalText("donor"),
        json.optionalText("keyspace"),
        json.optionalInt("shards"),
        json.text("cause"),
        json.text("because"),
        json.text("phase"),
        json.list("phases", PhaseStart::new),
        json.optionalText("progress"),
        json.optionalList("waiting", Waiting::new),
        json.optionalText("why"),
        json.optionalLong("endedAtMillis"),
        json.optionalLong("tookMillis"),
        json.optional("receipt", Receipt::new));
  }

  public boolean isReshard() {
    return kind.equals("reshard");
  }

  public record PhaseStart(String phase, long atMillis) {

    PhaseStart(JsonMembers json) {
      this(json.text("phase"), json.longValue("atMillis"));
    }
  }

  /**
   * @param shards empty if it concerns all
   */
  public record Waiting(String why, List<String> shards) {

    Waiting(JsonMembers json) {
      this(json.text("why"), json.texts("shards"));
    }
  }

  /**
   * How the operation affected clients.
   *
   * @param sinceMillis empty if nothing was counted
   */
  public record Receipt(
      Optional<Long> sinceMillis,
      long requests,
      long failed,
      long longestPauseMillis,
      long bytesMoved) {

    Receipt(JsonMembers json) {
      this(
          json.optionalLong("sinceMillis"),
          json.longValue("requests"),
          json.longValue("failed"),
          json.longValue("longestPauseMillis"),
          json.longValue("bytesMoved"));
    }
  }
}
