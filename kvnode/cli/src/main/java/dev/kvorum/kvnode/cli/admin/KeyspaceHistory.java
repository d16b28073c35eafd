package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.client.http.DurationText;
import dev.kvorum.kvnode.backup.CutKeyspace;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a keyspace's history.
 *
 * @param keeps {@code keys}, {@code renewals} or {@code values}
 */
public record KeyspaceHistory(Duration length, String keeps) {

  /**
   * That of a restored keyspace: the backup's, but no less than increments have relied on so far.
   *
   * @param holder the keyspace that is replaced or filled
   */
  public static KeyspaceHistory restored(CutKeyspace saved, Optional<KeyspaceInfo> holder) {
    return forIncrements(holder)
        .filter(_ -> !saved.isLeaderless())
        .map(live -> live.covering(of(saved)))
        .orElse(of(saved));
  }

  /** Says if a restored keyspace gets another history than the backup has, or loses its own. */
  public static Optional<String> remark(CutKeyspace saved, KeyspaceInfo holder) {
    if (saved.isLeaderless()) {
      return forIncrements(Optional.of(holder))
          .map(
              _ ->
                  "keyspace %s is leaderless now, as in the backup, so increments leave it out"
                      .formatted(holder.name()));
    }
    return Optional.of(restored(saved, Optional.of(holder)))
        .filter(kept -> !kept.equals(of(saved)))
        .map(
            kept ->
                "keyspace %s keeps %s, so that increments go on; the backup has %s"
                    .formatted(holder.name(), kept.describe(), of(saved).describe()));
  }

  /** Empty for the default. The engine memory keeps no values. */
  public Optional<String> keepsSetting(String engine) {
    return Optional.of(engine.equalsIgnoreCase("memory") ? "renewals" : keeps)
        .filter(_ -> keepsRenewals());
  }

  private static KeyspaceHistory of(CutKeyspace saved) {
    return new KeyspaceHistory(Duration.ofMillis(saved.historyMillis()), saved.historyKeeps());
  }

  private static Optional<KeyspaceHistory> forIncrements(Optional<KeyspaceInfo> holder) {
    return holder
        .flatMap(
            live ->
                DurationText.parse(live.history())
                    .map(time -> new KeyspaceHistory(time, live.historyKeeps())))
        .filter(KeyspaceHistory::keepsRenewals);
  }

  private KeyspaceHistory covering(KeyspaceHistory other) {
    return new KeyspaceHistory(
        Collections.max(List.of(length, other.length)),
        other.keepsRenewals() && other.keeps.equals("values") ? other.keeps : keeps);
  }

  private boolean keepsRenewals() {
    return length.isPositive() && !keeps.equals("keys");
  }

  private String describe() {
    return length.isZero()
        ? "no history"
        : "a history of %s with %s".formatted(DurationText.of(length), keeps);
  }
}
