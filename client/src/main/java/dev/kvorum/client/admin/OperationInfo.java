package dev.kvorum.client.admin;

import java.util.List;
import java.util.Optional;

/**
 * A running or finished operation: {@code GET /admin/operations/ID}. Times are Unix milliseconds.
 *
 * @param kind {@code move} has {@code shard}, {@code to} and mostly {@code from}; {@code merge} has
 *     {@code receiver} and {@code donor}; {@code reshard} has {@code keyspace} and {@code shards}
 * @param progress of a running operation
 * @param why it was aborted
 */
public record OperationInfo(
    String id,
    String kind,
    String state,
    String shard,
    Optional<String> from,
    String to,
    String receiver,
    String donor,
    String keyspace,
    int shards,
    String cause,
    String because,
    String phase,
    List<PhaseStart> phases,
    Optional<String> progress,
    List<Waiting> waiting,
    Optional<String> why,
    Optional<Long> endedAtMillis,
    Optional<Long> tookMillis,
    Optional<Receipt> receipt) {

  public boolean isReshard() {
    return kind.equals("reshard");
  }

  public record PhaseStart(String phase, long atMillis) {}

  /**
   * @param shards empty if it concerns all
   */
  public record Waiting(String why, List<String> shards) {}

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
      long bytesMoved) {}
}
