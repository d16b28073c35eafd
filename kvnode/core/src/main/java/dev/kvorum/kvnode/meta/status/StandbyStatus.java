package dev.kvorum.kvnode.meta.status;

import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.meta.standby.StandbyCut;
import dev.kvorum.kvnode.meta.standby.StandbySource;
import dev.kvorum.kvnode.text.TimeText;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Describes standbys for users. It computes all from the map and the date, so a standby whose
 * copier is dead can't look healthy (safety rule F12).
 */
public final class StandbyStatus {
  /** All values of {@link StandbyInfo#phase}. */
  public static final List<String> PHASES =
      List.of(
          "copying",
          "following",
          "switching",
          "stalled",
          "stopped",
          "promoting",
          "switched",
          "forced");

  /** Nothing else would notice that the two sides differ (safety rule F4). */
  private static final Duration UNCOMPARED_MAX = Duration.ofDays(3);

  private static final String START_COPIER = "start 'kv standby follow' again";

  private StandbyStatus() {}

  public static List<StandbyInfo> all(ClusterState state, long nowMillis) {
    return listed(state).stream().map(keyspace -> of(keyspace, nowMillis)).toList();
  }

  /** The standbys, and the keyspaces that were promoted and are not closed yet. */
  public static List<Keyspace> listed(ClusterState state) {
    return state.keyspaces().stream()
        .filter(
            keyspace ->
                keyspace.standby().phase() != Standby.Phase.NONE && !keyspace.settings().closed())
        .toList();
  }

  public static StandbyInfo of(Keyspace keyspace, long nowMillis) {
    Standby standby = keyspace.standby();
    StandbySource source = standby.source();
    Optional<StandbyCut> cut =
        Optional.of(standby.committed()).filter(_ -> standby.phase() != Standby.Phase.COPYING);
    Optional<String> stall = stall(keyspace, nowMillis);
    return new StandbyInfo(
        Long.toString(keyspace.id()),
        keyspace.plainName(),
        stall.isPresent() ? "stalled" : phase(standby),
        new StandbyInfo.Source(
            source.cluster().toString(), Long.toString(source.keyspace()), source.name()),
        cut.map(StandbyCut::atMillis),
        cut.filter(_ -> standby.isWaiting()).map(last -> last.ageMillisAt(nowMillis)),
        stall.or(() -> text(standby.problem())),
        standby.switchRequest().number(),
        text(standby.switchRequest().failure()));
  }

  /** The lag. During the first copy it is the time since that copy began. */
  public static long behindMillis(Standby standby, long nowMillis) {
    return standby.phase() == Standby.Phase.COPYING
        ? Math.abs(nowMillis - standby.heardAtMillis())
        : standby.committed().ageMillisAt(nowMillis);
  }

  private static String phase(Standby standby) {
    return standby.phase() == Standby.Phase.FOLLOWING && standby.switchRequest().isOpen()
        ? "switching"
        : standby.phase().name().toLowerCase(Locale.ROOT);
  }

  /** Why a standby that should get on doesn't. */
  private static Optional<String> stall(Keyspace keyspace, long nowMillis) {
    Standby standby = keyspace.standby();
    if (standby.phase() == Standby.Phase.COPYING && keyspace.isAbandonedAt(nowMillis)) {
      return Optional.of("its copier has ended during the first copy: " + START_COPIER);
    }
    if (standby.phase() != Standby.Phase.FOLLOWING) {
      return Optional.empty();
    }
    if (standby.lagsTooMuchAt(nowMillis)) {
      return Optional.of(causeOfLag(standby, nowMillis));
    }
    // A switch begins with a comparison.
    return !standby.switchRequest().isOpen()
            && nowMillis - standby.comparedAtMillis() > UNCOMPARED_MAX.toMillis()
        ? Optional.of(
            "its keys were last compared with the source's at %s: the output of its copier says why"
                .formatted(TimeText.date(standby.comparedAtMillis())))
        : Optional.empty();
  }

  private static String causeOfLag(Standby standby, long nowMillis) {
    if (Math.abs(nowMillis - standby.heardAtMillis()) <= Standby.LAG_MAX.toMillis()) {
      return text(standby.problem()).orElse("its copier is catching up with the source");
    }
    return "its copier has not reported since %s. Unless it is busy with many changes, %s"
            .formatted(TimeText.date(standby.heardAtMillis()), START_COPIER)
        + (standby.switchRequest().isOpen()
            ? ". A switch was under way, so the source may be retired"
            : "")
        + text(standby.problem()).map(last -> ". Its last problem: " + last).orElse("");
  }

  private static Optional<String> text(String stored) {
    return Optional.of(stored).filter(text -> !text.isEmpty());
  }
}
